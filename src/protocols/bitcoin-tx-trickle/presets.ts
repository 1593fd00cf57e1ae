/** Presets for Bitcoin. */
import type { Presets } from "../../simulator/settings/preset.js";

export const presets: Presets = {
  // 8 full-relay links: MAX_OUTBOUND_FULL_RELAY_CONNECTIONS of net.h. Reachable nodes: 10,000 of 110,000, as in Hyperion's
  // published runs. Latency and rates are assumptions: the median between cities, a common home line, and a small server for
  // a reachable node with its 88 inbound peers. A message is dropped when it would wait for more than a minute.
  bitcoin: {
    summary:
      "Bitcoin's network: 9 % of the nodes are reachable, and each node dials 8 of them; 20 and 100 Mbit/s",
    network: {
      topology: "reachable",
      degree: 8,
      reachable: 0.0909,
      latency: "lognormal",
      latencyMs: 60,
      latencySigma: 0.6,
    },
    environment: { uplinkKbps: 20_000, reachableKbps: 100_000 },
  },
};
