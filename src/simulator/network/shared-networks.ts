/**
 * Caches networks, so that scenarios with the same network settings share one. In some networks each trial has its own
 * random graph, which `network.graphs.of(seed)` builds. These graphs are cached too.
 */
import { buildRunNetwork } from "./build.js";
import type { Graph, Network } from "./network.js";

export type BuildNetwork = typeof buildRunNetwork;

/**
 * The size limit of the per-trial graph cache. Every scenario requests the same seeds in the same order, so nothing is
 * evicted: once the cache is full, later graphs are rebuilt each time.
 */
const CACHE_BYTES_MAX = 2 ** 27;
/** The estimated overhead of a graph, excluding its arrays. */
const GRAPH_BYTES = 1024;

/**
 * Returns a memoised `build`. The loss ratio does not affect the graph, so it is left out of the cache key
 * and set on each result.
 */
export function networkBuilder(build = buildRunNetwork): BuildNetwork {
  const networksByKey = new Map<string, Promise<Network>>();
  // The size of the cached graphs of all networks together.
  let cachedBytes = 0;
  const withGraphCache = (network: Network): Network => {
    const { graphs } = network;
    if (graphs === undefined) return network;
    const graphsBySeed = new Map<number, Graph>();
    const graphOfSeed = (seed: number): Graph => {
      const cached = graphsBySeed.get(seed);
      if (cached !== undefined) return cached;
      const graph = graphs.of(seed);
      if (cachedBytes > CACHE_BYTES_MAX) return graph;
      graphsBySeed.set(seed, graph);
      cachedBytes += bytesOf(graph);
      return graph;
    };
    return { ...network, graphs: { ...graphs, of: graphOfSeed } };
  };
  return async (spec, nodes, seed, options) => {
    const { lossRatio } = spec;
    const key = JSON.stringify([{ ...spec, lossRatio: 0 }, nodes, seed]);
    const network =
      networksByKey.get(key) ?? build(spec, nodes, seed, options).then(withGraphCache);
    networksByKey.set(key, network);
    const { description, ...rest } = await network;
    return { ...rest, lossRatio, description: { ...description, lossRatio } };
  };
}

function bytesOf({ topology, selection }: Graph): number {
  if (topology.kind === "complete") return GRAPH_BYTES;
  const { csr, views } = topology;
  const table = selection && "table" in selection.rule ? selection.rule.table : undefined;
  const arrays = [csr.offsets, csr.targets, csr.callers, views?.rows, table];
  return arrays.reduce((bytes, array) => bytes + (array?.byteLength ?? 0), GRAPH_BYTES);
}
