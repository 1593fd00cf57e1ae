/** Presets for Loki, Mimir and Tempo. */
import type { Preset, Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

/** Settings that all presets share. A parameter that a preset leaves out keeps dskit's default. */
const RING = {
  network: DATA_CENTRE,
  usualNodes: 30,
} satisfies Partial<Preset>;

export const presets: Presets = {
  // The source of each value of these rings: docs/systems/ring-kv.md.
  loki: {
    summary: "Loki's ring of ingesters: heartbeats every 5 s, 128 tokens, exchanges every 30 s",
    ...RING,
    parameters: { heartbeatInterval: 5000, tokens: 128, pushPullInterval: 30_000 },
  },
  "loki-common": {
    summary: "Loki's ring with a common.ring block: heartbeats every 15 s",
    ...RING,
    parameters: { heartbeatInterval: 15_000 },
  },
  mimir: {
    summary: "Mimir's ring of ingesters: heartbeats every 15 s, 128 tokens",
    ...RING,
    parameters: { heartbeatInterval: 15_000, tokens: 128, pushPullInterval: 30_000 },
  },
  "mimir-helm": {
    summary:
      "Mimir's ring with the Helm chart's settings: heartbeats every 2 min, unhealthy after 10 min, 512 tokens",
    ...RING,
    parameters: {
      heartbeatInterval: 120_000,
      heartbeatTimeout: 600_000,
      tokens: 512,
      rejoinInterval: 60_000,
    },
  },
  tempo: {
    summary: "Tempo's ring of ingesters: gossip to 2 nodes every second, unhealthy after 5 min",
    ...RING,
    parameters: { gossipInterval: 1000, fanout: 2, retransmitMult: 2, heartbeatTimeout: 300_000 },
  },
};
