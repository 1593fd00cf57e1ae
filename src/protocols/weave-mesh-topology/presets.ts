/** Presets for Weave. */
import type { Presets } from "../../simulator/settings/preset.js";

export const presets: Presets = {
  weave: {
    summary:
      "a Weave mesh with three links per peer: changes are broadcast after 1 s, the full topology every 30 s",
    parameters: { gossipInterval: 30_000, broadcast: "on" },
    network: {
      topology: "k-out",
      degree: 3,
      latency: "lognormal",
      latencyMs: 5,
      latencySigma: 0.6,
    },
  },
};
