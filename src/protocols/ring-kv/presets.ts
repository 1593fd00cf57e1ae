/** Presets for Loki, Mimir and Tempo. */
import type { Preset, Presets } from "../../simulator/settings/preset.js";
import { DATA_CENTRE } from "../shared/presets.js";

/** Settings that all presets share. A parameter that a preset leaves out keeps dskit's default. */
const RING = {
  network: DATA_CENTRE,
  usualNodes: 30,
} satisfies Partial<Preset>;

export const presets: Presets = {
  // dskit: ring/lifecycler.go and kv/memberlist.
  loki: {
    summary: "Loki's ring of ingesters: heartbeats every 5 s, 128 tokens, exchanges every 30 s",
    ...RING,
    parameters: { heartbeatInterval: 5000, tokens: 128, pushPullInterval: 30_000 },
  },
  // Loki: pkg/util/ring/ring_config.go.
  "loki-common": {
    summary: "Loki's ring with a common.ring block: heartbeats every 15 s",
    ...RING,
    parameters: { heartbeatInterval: 15_000 },
  },
  // Mimir: pkg/ingester/ingester_ring.go.
  mimir: {
    summary: "Mimir's ring of ingesters: heartbeats every 15 s, 128 tokens",
    ...RING,
    parameters: { heartbeatInterval: 15_000, tokens: 128, pushPullInterval: 30_000 },
  },
  // The chart mimir-distributed: values.yaml, and pull requests 6860 and 16332 of grafana/mimir.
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
  // Tempo 2.9: modules/ingester/config.go and cmd/tempo/app/config.go.
  tempo: {
    summary: "Tempo's ring of ingesters: gossip to 2 nodes every second, unhealthy after 5 min",
    ...RING,
    parameters: { gossipInterval: 1000, fanout: 2, retransmitMult: 2, heartbeatTimeout: 300_000 },
  },
};
