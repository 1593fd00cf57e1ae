/** Node roles that a fault can target. `acceptors` excludes the leader. */
import type { Roles } from "../protocol.js";

export const roles: Roles = {
  leader: ({ known }) => known()["role"] === "leader",
  acceptors: ({ known }) => known()["role"] === "acceptor",
};
