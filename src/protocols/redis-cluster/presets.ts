/** Presets for Redis Cluster and Valkey. The timeout is the default of config.c. The replica and the latency are assumptions. */
import type { Preset, Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

const REDIS_CLUSTER = {
  parameters: { nodeTimeout: 15_000, replicas: 1 },
  network: DATA_CENTRE,
  clock: { tickMs: 10 },
} satisfies Partial<Preset>;

export const presets: Presets = {
  "redis-cluster": {
    summary: "a Redis Cluster in one data centre: the defaults of its config.c",
    ...REDIS_CLUSTER,
  },
  valkey: {
    summary: "a Valkey 9.1 cluster in one data centre",
    ...REDIS_CLUSTER,
    parameters: { ...REDIS_CLUSTER.parameters, failInCron: "on", fastElection: "on" },
    usualNodes: 6,
  },
};
