/** Directives of redis.conf and valkey.conf: src/config.c of each. */
import type { System } from "../system.js";

const keys = { "cluster-node-timeout": { sets: "nodeTimeout" } };

export const systems: readonly System[] = [
  { name: "Redis", keys },
  {
    name: "Valkey",
    presets: ["valkey"],
    keys: {
      ...keys,
      // Since Valkey 9.1: 1 to 100 % of the nodes. The model takes the nearest whole divisor.
      "cluster-message-gossip-perc": {
        sets: "gossipDivisor",
        accepts: [1, 100],
        convert: (percent) => Math.round(100 / percent),
      },
    },
  },
];
