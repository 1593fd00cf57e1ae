/** Builds each network once for all scenarios that differ in other settings. */
import { buildNetwork, type NetworkSpec } from "./build.js";
import type { Network } from "./network.js";

export type BuildNetwork = typeof buildNetwork;

/** Returns the same network for the same settings. Loss is only a number, so it is set for each scenario. */
export function networkBuilder(): BuildNetwork {
  const built = new Map<string, Promise<Network>>();
  return async (spec: NetworkSpec, nodes: number, seed: number) => {
    const { lossRatio } = spec;
    const key = JSON.stringify([{ ...spec, lossRatio: 0 }, nodes, seed]);
    const network = built.get(key) ?? buildNetwork(spec, nodes, seed);
    built.set(key, network);
    const { description, ...rest } = await network;
    return { ...rest, lossRatio, description: { ...description, lossRatio } };
  };
}
