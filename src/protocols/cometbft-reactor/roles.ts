/** Node roles that a fault can target, based on each validator's current height and round. */
import type { Roles, RoleState } from "../protocol.js";

function proposes({ node, nodes, parameters, member }: RoleState): boolean {
  const validators = Math.min(nodes, parameters["validators"]!);
  return node < validators && (member("height") + member("round")) % validators === member("turn");
}

export const roles: Roles = {
  leader: proposes,
  proposer: proposes,
  validators: ({ node, parameters }) => node < parameters["validators"]!,
};
