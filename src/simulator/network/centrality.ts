/**
 * Centrality scores for the nodes of a graph: f64[nodes], all positive. They are computed once per
 * network on the host, from the edges alone (and the seed, where sources are sampled).
 */
import { invariant } from "../../shared/errors.js";
import type { Csr } from "./network.js";
import { seededStream } from "../../shared/seeded.js";

/** The random stream that samples source nodes. The "reachable" graph of topology.ts uses the same number. */
const SOURCES_PURPOSE = 4;
/** Damping of Brin and Page 1998. */
const DAMPING = 0.85;
/** The passes end when all ranks together change by less than this share, or after PAGERANK_PASSES. */
const PAGERANK_CHANGE = 1e-6;
const PAGERANK_PASSES = 60;

/** Number of neighbours, at least 1. */
export function degrees({ offsets }: Csr): Float64Array {
  return Float64Array.from({ length: offsets.length - 1 }, (_, node) =>
    Math.max(1, offsets[node + 1]! - offsets[node]!),
  );
}

/**
 * Coreness: the largest k such that the node belongs to a subgraph in which every node has at least k neighbours; at
 * least 1. O(edges) by bins: Batagelj, Zaversnik 2003, An O(m) Algorithm for Cores Decomposition.
 * @param csr with every edge in both directions
 */
export function coreness({ offsets, targets }: Csr): Float64Array {
  const nodes = offsets.length - 1;
  const remainingDegrees = Uint32Array.from(
    { length: nodes },
    (_, v) => offsets[v + 1]! - offsets[v]!,
  );
  const degreeMax = remainingDegrees.reduce((max, degree) => Math.max(max, degree), 0);
  // `order` sorts nodes by remaining degree, starts[d] is where degree d begins, and `places` inverts `order`.
  const starts = new Uint32Array(degreeMax + 2);
  for (const degree of remainingDegrees) starts[degree + 1]!++;
  for (let d = 0; d <= degreeMax; d++) starts[d + 1]! += starts[d]!;
  const next = starts.slice();
  const order = new Uint32Array(nodes);
  const places = new Uint32Array(nodes);
  for (let node = 0; node < nodes; node++) {
    const place = next[remainingDegrees[node]!]!++;
    places[node] = place;
    order[place] = node;
  }
  // Remove the nodes, lowest remaining degree first. A node's remaining degree at its removal is its coreness.
  for (let place = 0; place < nodes; place++) {
    const node = order[place]!;
    for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
      const peer = targets[edge]!;
      const degree = remainingDegrees[peer]!;
      if (degree <= remainingDegrees[node]!) continue;
      // The peer loses a neighbour. Swap it to the front of its bin, and move the bin's start past it.
      const start = starts[degree]!;
      const other = order[start]!;
      order[places[peer]!] = other;
      places[other] = places[peer]!;
      order[start] = peer;
      places[peer] = start;
      starts[degree] = start + 1;
      remainingDegrees[peer] = degree - 1;
    }
  }
  return Float64Array.from(remainingDegrees, (core) => Math.max(1, core));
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
 * 1 + betweenness, estimated from shortest paths that start at `sources` nodes sampled without repetition and scaled to
 * all: Brandes 2001, A Faster Algorithm for Betweenness Centrality; Brandes, Pich 2007, Centrality Estimation in Large
 * Networks. O(sources * edges). Adding 1 lets leaf nodes, whose betweenness is 0, be chosen too.
 */
export function betweenness(csr: Csr, sources: number, seed: number): Float64Array {
  const nodes = csr.offsets.length - 1;
  const count = Math.min(sources, nodes);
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
  /** Nodes in order of distance. */
  readonly #order: Uint32Array;
  /** Distance + 1, 0 = not reached. */
  readonly #levels: Uint32Array;
  /** For each node, the number of shortest paths from the source to it. */
  readonly #pathCounts: Float64Array;
  /** Brandes' dependency: the share of shortest paths that pass through a node, summed over all targets. */
  readonly #dependencies: Float64Array;

  constructor(csr: Csr) {
    const nodes = csr.offsets.length - 1;
    this.#csr = csr;
    this.#order = new Uint32Array(nodes);
    this.#levels = new Uint32Array(nodes);
    this.#pathCounts = new Float64Array(nodes);
    this.#dependencies = new Float64Array(nodes);
  }

  addFrom(source: number, scores: Float64Array): void {
    const reached = this.#search(source);
    const { offsets, targets } = this.#csr;
    // Accumulate dependencies from the farthest nodes back towards the source.
    for (let index = reached - 1; index >= 0; index--) {
      const node = this.#order[index]!;
      let dependency = 0;
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
        const peer = targets[edge]!;
        if (this.#levels[peer] !== this.#levels[node]! + 1) continue;
        dependency +=
          (this.#pathCounts[node]! / this.#pathCounts[peer]!) * (1 + this.#dependencies[peer]!);
      }
      this.#dependencies[node] = dependency;
      if (node !== source) scores[node]! += dependency;
    }
  }

  /** Fills in the order, levels and path counts for one source, and returns the number of nodes reached. */
  #search(source: number): number {
    const { offsets, targets } = this.#csr;
    this.#levels.fill(0);
    this.#levels[source] = 1;
    this.#pathCounts[source] = 1;
    this.#order[0] = source;
    let end = 1;
    for (let head = 0; head < end; head++) {
      const node = this.#order[head]!;
      const nextLevel = this.#levels[node]! + 1;
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
        const peer = targets[edge]!;
        if (this.#levels[peer] === 0) {
          this.#levels[peer] = nextLevel;
          this.#pathCounts[peer] = 0;
          this.#order[end++] = peer;
        }
        if (this.#levels[peer] === nextLevel) this.#pathCounts[peer]! += this.#pathCounts[node]!;
      }
    }
    invariant(end <= this.#order.length, "a search met more nodes than there are");
    return end;
  }
}
