/** PBFT roles that a fault can target, based on each validator's current view. */
import type { Roles, RoleState } from "../protocol.js";

/** Whether the node leads its current view. Returns undefined for a node that is not a validator. */
function leads({ node, nodes, parameters, known, member }: RoleState): boolean | undefined {
  const { view } = known();
  if (view === undefined) return undefined;
  return Number(view) % Math.min(nodes, parameters["validators"]!) === member("turns", node);
}

export const roles: Roles = {
  leader: (state) => leads(state) === true,
  primary: (state) => leads(state) === true,
  backups: (state) => leads(state) === false,
};
