/** Presets for CometBFT. */
import type { Presets } from "../../simulator/settings/preset.js";

export const presets: Presets = {
  cometbft: {
    summary:
      "CometBFT's validators with the defaults of config.toml: 10 outbound peers, 40 ms latency",
    network: {
      topology: "k-out",
      degree: 10,
      latency: "lognormal",
      latencyMs: 40,
      latencySigma: 0.6,
    },
    usualNodes: 30,
  },
};
