/** Node roles that a fault can target. Leaders are the stores that lead at least one range; other stores are followers. */
import type { Roles, RoleState } from "../protocol.js";

export const ROLES = ["follower", "candidate", "leader"];

function leads({ node, parameters, member }: RoleState): boolean {
  if (node >= parameters["stores"]!) return false;
  for (let range = 0; range < parameters["ranges"]!; range++) {
    for (let place = 0; place < parameters["replicas"]!; place++) {
      const ofReplica = (name: string): number => member("groups", range, place, name);
      if (ofReplica("store") === node && ROLES[ofReplica("role")] === "leader") return true;
    }
  }
  return false;
}

export const roles: Roles = {
  leaders: leads,
  followers: (state) => state.node < state.parameters["stores"]! && !leads(state),
};
