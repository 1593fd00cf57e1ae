/**
 * Centrality scores, one for each node of a graph. They serve as weights when nodes choose peers, so all are positive.
 *
 * A graph is a `Csr` (compressed sparse rows): the neighbours of node v are `targets[offsets[v] .. offsets[v + 1])`.
 */
import { invariant } from "../../shared/errors.js";
import type { Csr } from "./network.js";
import { seededStream } from "../../shared/seeded.js";

/**
 * A seed gives many independent random streams, which are told apart by a "purpose" number. This one samples the
 * sources of `betweenness`. The "reachable" graph of topology.ts uses the same number.
 */
const SOURCES_PURPOSE = 4;
/** Damping of Brin and Page 1998. */
const DAMPING = 0.85;
/** The passes end when all ranks together change by less than this share, or after PAGERANK_PASSES. */
const PAGERANK_CHANGE = 1e-6;
const PAGERANK_PASSES = 60;
/** The level of a node that a breadth-first search has not reached. */
const UNREACHED = 0;

/** Number of neighbours, at least 1. */
export function degrees({ offsets }: Csr): Float64Array {
  return Float64Array.from({ length: offsets.length - 1 }, (_, node) =>
    Math.max(1, offsets[node + 1]! - offsets[node]!),
  );
}

/**
 * Coreness: the largest k such that the node belongs to a subgraph in which every node has at least k neighbours; at
 * least 1. The nodes are removed one by one, lowest remaining degree first. A node's remaining degree at its removal is
 * its coreness. Takes O(edges): Batagelj, Zaversnik 2003, An O(m) Algorithm for Cores Decomposition.
 * @param csr with every edge in both directions
 */
export function coreness({ offsets, targets }: Csr): Float64Array {
  const nodes = offsets.length - 1;
  const remainingDegrees = Uint32Array.from(
    { length: nodes },
    (_, v) => offsets[v + 1]! - offsets[v]!,
  );
  const bins = sortByDegree(remainingDegrees);
  for (let place = 0; place < nodes; place++) {
    const node = bins.order[place]!;
    for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
      const peer = targets[edge]!;
      const degree = remainingDegrees[peer]!;
      // The peer loses a neighbour, but its coreness cannot fall below that of a node that is removed before it.
      if (degree <= remainingDegrees[node]!) continue;
      moveToLowerBin(bins, peer, degree);
      remainingDegrees[peer] = degree - 1;
    }
  }
  return Float64Array.from(remainingDegrees, (core) => Math.max(1, core));
}

/** Nodes in order of degree. The nodes with the same degree form a "bin". */
interface DegreeBins {
  readonly order: Uint32Array;
  /** For each node, its index in `order`. */
  readonly places: Uint32Array;
  /** For each degree, the index in `order` at which its bin begins. */
  readonly starts: Uint32Array;
}

/** A counting sort. */
function sortByDegree(degreeByNode: Uint32Array): DegreeBins {
  const nodes = degreeByNode.length;
  const degreeMax = degreeByNode.reduce((max, degree) => Math.max(max, degree), 0);
  // Count the nodes of each degree, and then add up the counts to get the starts.
  const starts = new Uint32Array(degreeMax + 2);
  for (const degree of degreeByNode) starts[degree + 1]!++;
  for (let degree = 0; degree <= degreeMax; degree++) starts[degree + 1]! += starts[degree]!;
  const nextFree = starts.slice();
  const order = new Uint32Array(nodes);
  const places = new Uint32Array(nodes);
  for (let node = 0; node < nodes; node++) {
    const place = nextFree[degreeByNode[node]!]!++;
    places[node] = place;
    order[place] = node;
  }
  return { order, places, starts };
}

/** Moves a node from the bin of `degree` to the one before: swaps it to the front, and lets the bin start after it. */
function moveToLowerBin({ order, places, starts }: DegreeBins, node: number, degree: number): void {
  const front = starts[degree]!;
  const frontNode = order[front]!;
  order[places[node]!] = frontNode;
  places[frontNode] = places[node]!;
  order[front] = node;
  places[node] = front;
  starts[degree] = front + 1;
}

/** PageRank with a mean of 1. A node without neighbours gives its rank to all nodes equally. */
export function pagerank({ offsets, targets }: Csr): Float64Array {
  const nodes = offsets.length - 1;
  let ranks = new Float64Array(nodes).fill(1);
  let next = new Float64Array(nodes);
  for (let pass = 0; pass < PAGERANK_PASSES; pass++) {
    next.fill(0);
    let danglingRank = 0;
    for (let node = 0; node < nodes; node++) {
      const degree = offsets[node + 1]! - offsets[node]!;
      if (degree === 0) danglingRank += ranks[node]!;
      const share = ranks[node]! / degree;
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++)
        next[targets[edge]!]! += share;
    }
    // Every node gets the rank of random jumps, and its part of the rank of the nodes without neighbours.
    const base = 1 - DAMPING + (DAMPING * danglingRank) / nodes;
    let change = 0;
    for (let node = 0; node < nodes; node++) {
      next[node] = base + DAMPING * next[node]!;
      change += Math.abs(next[node]! - ranks[node]!);
    }
    [ranks, next] = [next, ranks];
    if (change < PAGERANK_CHANGE * nodes) break;
  }
  return ranks;
}

/**
 * Betweenness: how many shortest paths between other nodes pass through a node. It is estimated from the paths that
 * start at a random sample of source nodes, and scaled up to all nodes. The score is 1 higher, so that leaf nodes,
 * whose betweenness is 0, can be chosen too.
 *
 * Takes O(sourceCount * edges): Brandes 2001, A Faster Algorithm for Betweenness Centrality; Brandes, Pich 2007,
 * Centrality Estimation in Large Networks.
 */
export function betweenness(csr: Csr, sourceCount: number, seed: number): Float64Array {
  const nodes = csr.offsets.length - 1;
  const count = Math.min(sourceCount, nodes);
  const scores = new Float64Array(nodes);
  const paths = new ShortestPaths(csr);
  const stream = seededStream(seed, SOURCES_PURPOSE);
  const sampled = new Set<number>();
  while (sampled.size < count) sampled.add(stream.below(nodes));
  for (const source of sampled) paths.addFrom(source, scores);
  return scores.map((score) => 1 + (score * nodes) / count);
}

/** Breadth-first searches that add up how many shortest paths lead through each node. */
class ShortestPaths {
  readonly #csr: Csr;
  /** The reached nodes in order of their distance from the source. This is also the queue of the search. */
  readonly #order: Uint32Array;
  /** For each node, its level in the search: 1 for the source, 2 for its neighbours, and so on, or UNREACHED. */
  readonly #levels: Uint32Array;
  /** For each node, the number of shortest paths from the source to it. */
  readonly #pathCounts: Float64Array;
  /** For each node, the share of the source's shortest paths that pass through it, summed over all destinations. */
  readonly #dependencies: Float64Array;

  constructor(csr: Csr) {
    const nodes = csr.offsets.length - 1;
    this.#csr = csr;
    this.#order = new Uint32Array(nodes);
    this.#levels = new Uint32Array(nodes);
    this.#pathCounts = new Float64Array(nodes);
    this.#dependencies = new Float64Array(nodes);
  }

  /** Adds to each node's score its dependency for this source. */
  addFrom(source: number, scores: Float64Array): void {
    const reached = this.#search(source);
    const { offsets, targets } = this.#csr;
    // Accumulate dependencies from the farthest nodes back towards the source.
    for (let index = reached - 1; index >= 0; index--) {
      const node = this.#order[index]!;
      let dependency = 0;
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
        const peer = targets[edge]!;
        const isOneHopFarther = this.#levels[peer] === this.#levels[node]! + 1;
        if (!isOneHopFarther) continue;
        // The node carries this share of the paths to the peer itself (the 1), and of those that lead on through it.
        const shareViaNode = this.#pathCounts[node]! / this.#pathCounts[peer]!;
        dependency += shareViaNode * (1 + this.#dependencies[peer]!);
      }
      this.#dependencies[node] = dependency;
      if (node !== source) scores[node]! += dependency;
    }
  }

  /** Fills in the order, levels and path counts for one source, and returns the number of nodes reached. */
  #search(source: number): number {
    const { offsets, targets } = this.#csr;
    this.#levels.fill(UNREACHED);
    this.#levels[source] = 1;
    this.#pathCounts[source] = 1;
    this.#order[0] = source;
    let end = 1;
    for (let head = 0; head < end; head++) {
      const node = this.#order[head]!;
      const nextLevel = this.#levels[node]! + 1;
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
        const peer = targets[edge]!;
        if (this.#levels[peer] === UNREACHED) {
          this.#levels[peer] = nextLevel;
          this.#pathCounts[peer] = 0;
          this.#order[end++] = peer;
        }
        if (this.#levels[peer] === nextLevel) this.#pathCounts[peer]! += this.#pathCounts[node]!;
      }
    }
    invariant(end <= this.#order.length, "a search visited more nodes than the graph has");
    return end;
  }
}
