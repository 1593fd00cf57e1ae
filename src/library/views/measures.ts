/**
 * Graph metrics over an overlay's live nodes. In-degree uses directed links. Clustering, path length and components
 * treat links as undirected, following Jelasity et al. 2007 (section 5).
 *
 * The graph stores its links in flat arrays. Node v links to outTargets[outOffsets[v] .. outOffsets[v + 1]), the live
 * peers in its view. `inSources` and `inOffsets` list the nodes that link to v in the same way.
 */
import { popcount } from "../../kernels/memory.js";
import { componentsOf, type Components } from "./components.js";
import type { OutGraph, ViewGraph } from "./graph.js";

/** One search serves this many sources, with a bit for each. */
const SEARCH_SOURCES = 32;
const NO_NODE = -1;

export interface InDegree {
  readonly mean: number;
  /** Standard deviation over the nodes. */
  readonly sd: number;
  readonly min: number;
  readonly max: number;
  /** histogram[d] = the number of live nodes that are in the views of d live nodes. */
  readonly histogram: readonly number[];
  /** Share of nodes whose in-degree is within 5 % of the mean. */
  readonly shareWithin5Percent: number;
}

export interface PathLength {
  /** The mean distance from the sampled sources to all nodes that they reach. */
  readonly mean: number;
  /** The mean distance from a sampled source to the farthest node that it reaches. */
  readonly eccentricityMean: number;
  readonly sources: number;
}

export function inDegree({ live, inOffsets }: ViewGraph): InDegree {
  const histogram: number[] = [];
  let sum = 0;
  for (const node of live) {
    const degree = inOffsets[node + 1]! - inOffsets[node]!;
    histogram[degree] = (histogram[degree] ?? 0) + 1;
    sum += degree;
  }
  const mean = sum / live.length;
  let squares = 0;
  let nearMeanCount = 0;
  let min = Infinity;
  for (let degree = 0; degree < histogram.length; degree++) {
    const count = (histogram[degree] ??= 0);
    squares += count * (degree - mean) ** 2;
    if (Math.abs(degree - mean) <= 0.05 * mean) nearMeanCount += count;
    if (count > 0 && degree < min) min = degree;
  }
  const sd = Math.sqrt(squares / live.length);
  const max = histogram.length - 1;
  return { mean, sd, min, max, histogram, shareWithin5Percent: nearMeanCount / live.length };
}

/**
 * The mean clustering coefficient of the nodes in `sample` that have at least two neighbours. A node's coefficient is
 * the share of the pairs of its neighbours that are linked to each other.
 */
export function clustering(graph: ViewGraph, sample: Uint32Array): number {
  const { outOffsets, outTargets } = graph;
  // For each node, the latest sampled node that has it as a neighbour. This needs no clearing between sampled nodes.
  const neighbourOf = new Int32Array(graph.nodes).fill(NO_NODE);
  const neighbours: number[] = [];
  let sum = 0;
  let counted = 0;
  for (const node of sample) {
    neighbours.length = 0;
    eachNeighbour(graph, node, (peer) => {
      if (neighbourOf[peer] === node) return;
      neighbourOf[peer] = node;
      neighbours.push(peer);
    });
    if (neighbours.length < 2) continue;
    let linksAmongNeighbours = 0;
    for (const peer of neighbours) {
      for (let entry = outOffsets[peer]!; entry < outOffsets[peer + 1]!; entry++) {
        const other = outTargets[entry]!;
        if (neighbourOf[other] !== node) continue;
        // Count a mutual link only once, from the node with the lower id.
        if (other > peer || !hasLink(graph, other, peer)) linksAmongNeighbours++;
      }
    }
    const pairs = (neighbours.length * (neighbours.length - 1)) / 2;
    sum += linksAmongNeighbours / pairs;
    counted++;
  }
  return counted === 0 ? 0 : sum / counted;
}

/** Breadth-first search over undirected links from every node of `sources`. */
export function pathLength(graph: ViewGraph, sources: Uint32Array): PathLength {
  let sum = 0;
  let reached = 0;
  let eccentricitySum = 0;
  for (let first = 0; first < sources.length; first += SEARCH_SOURCES) {
    const some = sources.subarray(first, first + SEARCH_SOURCES);
    for (const [at, { pairs, sourceBits }] of searchLevels(graph, some).entries()) {
      sum += (at + 1) * pairs;
      reached += pairs;
      // A source reaches new nodes at each distance up to its eccentricity.
      eccentricitySum += popcount(sourceBits);
    }
  }
  return {
    mean: reached === 0 ? 0 : sum / reached,
    eccentricityMean: eccentricitySum / sources.length,
    sources: sources.length,
  };
}

/** For each distance from 1 on: the number of pairs of a source and a node that far apart, and those pairs' sources. */
function searchLevels(graph: ViewGraph, sources: Uint32Array) {
  // For each node, the sources that have reached it before the current distance, and those that have reached it by now.
  const before = new Int32Array(graph.nodes);
  const seen = new Int32Array(graph.nodes);
  // The nodes at which these two differ, and the difference.
  const queue = new Uint32Array(graph.live.length);
  const frontier = new Uint32Array(graph.live.length);
  const frontierBits = new Int32Array(graph.live.length);
  let queued = 0;
  const reach = (nodes: Uint32Array, from: number, to: number, bits: number): void => {
    for (let at = from; at < to; at++) {
      const node = nodes[at]!;
      const known = seen[node]!;
      if (known === before[node] && (bits & ~known) !== 0) queue[queued++] = node;
      seen[node] = known | bits;
    }
  };
  const { outOffsets, outTargets, inOffsets, inSources } = graph;
  const levels: { pairs: number; sourceBits: number }[] = [];
  for (let at = 0; at < sources.length; at++) reach(sources, at, at + 1, 1 << at);
  for (let pairsLeft = sources.length * graph.live.length; queued > 0;) {
    const count = queued;
    const level = { pairs: 0, sourceBits: 0 };
    for (let at = 0; at < count; at++) {
      const node = (frontier[at] = queue[at]!);
      const bits = (frontierBits[at] = seen[node]! & ~before[node]!);
      before[node] = seen[node]!;
      level.pairs += popcount(bits);
      level.sourceBits |= bits;
    }
    levels.push(level);
    pairsLeft -= level.pairs;
    queued = 0;
    for (let at = 0; at < count && pairsLeft > 0; at++) {
      const node = frontier[at]!;
      reach(outTargets, outOffsets[node]!, outOffsets[node + 1]!, frontierBits[at]!);
      reach(inSources, inOffsets[node]!, inOffsets[node + 1]!, frontierBits[at]!);
    }
  }
  return levels.slice(1);
}

/** Connected components of live nodes. */
export function components({ live, outOffsets, outTargets }: OutGraph): Components {
  return componentsOf(outOffsets, outTargets, live);
}

/** Calls `onPeer` for every link to or from a node. A link in both directions is visited twice. */
function eachNeighbour(graph: ViewGraph, node: number, onPeer: (peer: number) => void): void {
  const { outOffsets, outTargets, inOffsets, inSources } = graph;
  for (let entry = outOffsets[node]!; entry < outOffsets[node + 1]!; entry++) {
    onPeer(outTargets[entry]!);
  }
  for (let entry = inOffsets[node]!; entry < inOffsets[node + 1]!; entry++) {
    onPeer(inSources[entry]!);
  }
}

function hasLink({ outOffsets, outTargets }: ViewGraph, node: number, peer: number): boolean {
  for (let entry = outOffsets[node]!; entry < outOffsets[node + 1]!; entry++) {
    if (outTargets[entry] === peer) return true;
  }
  return false;
}
