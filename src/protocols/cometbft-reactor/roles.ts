/** Node roles that a fault can target, based on each validator's current height and round. */
import type { Roles, RoleState } from "../protocol.js";

function proposes({ node, nodes, parameters, known }: RoleState): boolean {
  const { height, round } = known();
  return (Number(height) + Number(round)) % Math.min(nodes, parameters["validators"]!) === node;
}

export const roles: Roles = {
  leader: proposes,
  proposer: proposes,
  validators: ({ node, parameters }) => node < parameters["validators"]!,
};
