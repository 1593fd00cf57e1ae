/** Maps the directives of redis.conf and valkey.conf to the model's parameters, following each project's config.c. */
import type { System } from "../system.js";

const keys = { "cluster-node-timeout": { sets: "nodeTimeout" } };

const unmodelled = [
  "cluster-replica-validity-factor",
  "cluster-slave-validity-factor",
  "cluster-replica-no-failover",
  "cluster-slave-no-failover",
  "cluster-ping-interval",
  "cluster-require-full-coverage",
  "hz",
];

export const systems: readonly System[] = [
  { name: "Redis", keys, unmodelled },
  {
    name: "Valkey",
    presets: ["valkey"],
    unmodelled,
    keys: {
      ...keys,
      // Since Valkey 9.1: 1 to 100 % of the nodes. The model takes the nearest whole divisor.
      "cluster-message-gossip-perc": {
        sets: "gossipDivisor",
        default: 10,
        accepts: [1, 100],
        convert: (percent) => Math.round(100 / percent),
      },
    },
  },
];
