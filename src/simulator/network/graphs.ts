/**
 * Selects the random graph of a trial from the trial's seed. If all trials shared one graph, their
 * confidence interval would miss the variance between graphs.
 */
import type { Network } from "./network.js";

/** Whether the network already has the graph for this seed. */
export function isOfTrial({ graphs }: Network, seed: number): boolean {
  return graphs === undefined || graphs.seed === seed;
}

/** The network of the trial with this seed. */
export function networkOfTrial(network: Network, seed: number): Network {
  if (isOfTrial(network, seed)) return network;
  const { of } = network.graphs!;
  return { ...network, ...of(seed), graphs: { seed, of } };
}
