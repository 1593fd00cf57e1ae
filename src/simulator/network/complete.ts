/** The complete network: every node can send to every other node, and a message takes one round. */
import type { Network } from "./network.js";

/** The same as buildNetwork with { topology: "complete", latency: "round", lossRatio }. */
export function completeNetwork(nodes: number, lossRatio = 0): Network {
  return {
    topology: { kind: "complete", nodes },
    latency: { kind: "round" },
    lossRatio,
    description: { topology: "complete", latency: "round", lossRatio },
    order: "id",
  };
}
