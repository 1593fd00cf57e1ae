/** Node roles that a fault can target. A leader that was cut off counts until it steps down. */
import type { Roles } from "../protocol.js";

export const roles: Roles = {
  leader: ({ known }) => known()["role"] === "leader",
  followers: ({ known }) => known()["role"] === "follower",
  learners: ({ known }) => known()["role"] === undefined,
};
