/** Caches networks, so that scenarios with the same network settings share one. */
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
 * Returns a memoised `buildRunNetwork`. The loss ratio does not affect the graph, so it is left out of the cache key
 * and set on each result.
 */
export function networkBuilder(): BuildNetwork {
  const built = new Map<string, Promise<Network>>();
  let cachedBytes = 0;
  const withGraphCache = (network: Network): Network => {
    const { graphs } = network;
    if (graphs === undefined) return network;
    const graphsBySeed = new Map<number, Graph>();
    const of = (seed: number): Graph => {
      const graph = graphsBySeed.get(seed) ?? graphs.of(seed);
      if (graphsBySeed.has(seed) || cachedBytes > CACHE_BYTES_MAX) return graph;
      graphsBySeed.set(seed, graph);
      cachedBytes += bytesOf(graph);
      return graph;
    };
    return { ...network, graphs: { ...graphs, of } };
  };
  return async (spec, nodes, seed, label) => {
    const { lossRatio } = spec;
    const key = JSON.stringify([{ ...spec, lossRatio: 0 }, nodes, seed]);
    const network =
      built.get(key) ?? buildRunNetwork(spec, nodes, seed, label).then(withGraphCache);
    built.set(key, network);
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
