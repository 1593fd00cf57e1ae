/**
 * Generates synthetic graphs. All are undirected. Each builder lists every edge once, as sources[edge] and
 * targets[edge]. buildCsr then adds the other direction, and returns the graph in compressed sparse rows (CSR).
 * Callers have checked the arguments (build.ts). The same seed gives the same bytes.
 */
import { buildCsr, type Edges } from "./csr.js";
import type { Csr } from "./network.js";
import { seededStream, type SeededStream } from "../../shared/seeded.js";

/** Each builder has its own random stream, which these ids select. */
const K_OUT_PURPOSE = 1;
const SMALL_WORLD_PURPOSE = 2;
const SCALE_FREE_PURPOSE = 3;
const REACHABLE_PURPOSE = 4;

/**
 * Each node picks `degree` distinct others uniformly; neighbours are those it picked and those that
 * picked it, so the mean degree is just below 2 * degree (a pair that picks each other is one edge).
 * @param degree 1 .. nodes - 1
 */
export function kOut(nodes: number, degree: number, seed: number): Csr {
  const stream = seededStream(seed, K_OUT_PURPOSE);
  const edges = emptyEdges(nodes, nodes * degree);
  const { sources, targets } = edges;
  for (let node = 0, edge = 0; node < nodes; node++) {
    for (const firstEdge = edge; edge < firstEdge + degree; edge++) {
      let peer: number;
      do peer = randomOtherNode(stream, nodes, node);
      while (includesIn(targets, firstEdge, edge, peer)); // Retry if the node has already picked this peer.
      sources[edge] = node;
      targets[edge] = peer;
    }
  }
  return buildCsr(edges, { symmetric: true });
}

/**
 * A ring in which each node links to the `degree` nearest nodes on either side.
 * @param degree 1 .. nodes / 2
 */
export function ring(nodes: number, degree: number): Csr {
  return buildCsr(ringEdges(nodes, degree), { symmetric: true });
}

/**
 * A ring in which each edge, with probability `rewire`, keeps its first end and moves the other to
 * a uniform node that is not yet a neighbour: Watts, Strogatz 1998, Collective dynamics of
 * small-world networks. The number of edges stays nodes * degree.
 * @param degree neighbours on either side before rewiring, 1 .. (nodes - 1) / 2
 * @param rewire 0 .. 1
 */
export function smallWorld(nodes: number, degree: number, rewire: number, seed: number): Csr {
  const stream = seededStream(seed, SMALL_WORLD_PURPOSE);
  const edges = ringEdges(nodes, degree);
  const { targets } = edges;
  const degrees = new Uint32Array(nodes).fill(2 * degree);
  // Node v lists its edges from index v * degree on. A pair is linked when either lists the other.
  const linked = (one: number, other: number): boolean =>
    includesIn(targets, one * degree, (one + 1) * degree, other) ||
    includesIn(targets, other * degree, (other + 1) * degree, one);
  for (let step = 0; step < degree; step++) {
    for (let node = 0; node < nodes; node++) {
      const keepsEdge = stream.unit() >= rewire;
      const isLinkedToAll = degrees[node] === nodes - 1;
      if (keepsEdge || isLinkedToAll) continue;
      let peer: number;
      do peer = randomOtherNode(stream, nodes, node);
      while (linked(node, peer));
      const edge = node * degree + step;
      degrees[targets[edge]!]!--;
      degrees[peer]!++;
      targets[edge] = peer;
    }
  }
  return buildCsr(edges, { symmetric: true });
}

/**
 * Starts from degree + 1 nodes that all know each other; every further node links to `degree`
 * distinct earlier ones, each chosen in proportion to its number of links: Barabasi, Albert 1999,
 * Emergence of scaling in random networks. Choosing a random end of a random edge does that:
 * Batagelj, Brandes 2005, Efficient generation of large random networks. Low ids are the hubs.
 * @param degree 1 .. nodes - 1
 */
export function scaleFree(nodes: number, degree: number, seed: number): Csr {
  const stream = seededStream(seed, SCALE_FREE_PURPOSE);
  const coreNodes = degree + 1;
  const edgeCount = scaleFreeEdges(nodes, degree);
  // Both ends of every edge, in one array: first all sources, then all targets.
  const ends = new Uint32Array(2 * edgeCount);
  const sources = ends.subarray(0, edgeCount);
  const targets = ends.subarray(edgeCount);
  const pickedIndices = new Uint32Array(degree);
  const pickedNodes = new Uint32Array(degree);
  let edge = 0;
  // Link each core node to all the others.
  for (let node = 1; node < coreNodes; node++) {
    for (let other = 0; other < node; other++, edge++) {
      sources[edge] = node;
      targets[edge] = other;
    }
  }
  for (let node = coreNodes; node < nodes; node++) {
    const firstEdge = edge;
    // Pick as many peers as are missing. Duplicates are dropped, so this may take several passes.
    while (edge < firstEdge + degree) {
      const missing = firstEdge + degree - edge;
      for (let k = 0; k < missing; k++) {
        pickedIndices[k] = randomEndIndex(stream, firstEdge, edgeCount);
      }
      // These loads miss the cache. In a loop of their own, the processor can overlap them.
      for (let k = 0; k < missing; k++) pickedNodes[k] = ends[pickedIndices[k]!]!;
      for (let k = 0; k < missing; k++) {
        if (includesIn(targets, firstEdge, edge, pickedNodes[k]!)) continue;
        sources[edge] = node;
        targets[edge++] = pickedNodes[k]!;
      }
    }
  }
  return buildCsr({ nodes, sources, targets }, { symmetric: true });
}

/**
 * Picks a random end of one of the first `edgesSoFar` edges, and returns its index in scaleFree's `ends`:
 *
 *     | sources so far | gap | targets so far | gap |
 *     0                      edgeCount
 */
function randomEndIndex(stream: SeededStream, edgesSoFar: number, edgeCount: number): number {
  const pick = stream.below(2 * edgesSoFar);
  const gap = edgeCount - edgesSoFar;
  // A pick among the targets must skip the gap. The mask avoids a branch: it is all ones if pick >= edgesSoFar, else 0.
  const targetMask = (edgesSoFar - 1 - pick) >> 31;
  return pick + (gap & targetMask);
}

/** The number of edges of scaleFree: those of the core, then `degree` per further node. */
export function scaleFreeEdges(nodes: number, degree: number): number {
  return (degree * (degree + 1)) / 2 + (nodes - degree - 1) * degree;
}

/**
 * A node stops looking for a peer that has not dialled it after this many attempts per reachable node. If there is such
 * a peer, the chance of missing it is e^-20.
 */
const ATTEMPTS_MAX = 20;

/**
 * Models overlays such as Bitcoin's, where most nodes are behind NAT. Each node dials `degree` distinct reachable
 * nodes, which are evenly spaced by id. It avoids peers that have already dialled it, unless no others are left; the
 * two then share one link.
 * @param reachable how many can be dialled, 2 * degree + 1 .. nodes
 */
export function reachableOverlay(
  nodes: number,
  degree: number,
  reachable: number,
  seed: number,
): Csr {
  const stream = seededStream(seed, REACHABLE_PURPOSE);
  const edges = emptyEdges(nodes, nodes * degree);
  const { sources, targets } = edges;
  for (let node = 0, edge = 0; node < nodes; node++) {
    for (const firstEdge = edge; edge < firstEdge + degree; edge++) {
      // Only earlier nodes have dialled yet. A peer's edges start at index peer * degree.
      const wasDialledBy = (peer: number): boolean =>
        peer < node && includesIn(targets, peer * degree, (peer + 1) * degree, node);
      let peer: number;
      let attempts = 0;
      for (;;) {
        peer = Math.floor((stream.below(reachable) * nodes) / reachable);
        const isSelfOrRepeat = peer === node || includesIn(targets, firstEdge, edge, peer);
        if (isSelfOrRepeat) continue;
        const mayShareLink = attempts >= ATTEMPTS_MAX * reachable;
        if (mayShareLink || !wasDialledBy(peer)) break;
        attempts++;
      }
      sources[edge] = node;
      targets[edge] = peer;
    }
  }
  return buildCsr(edges, { symmetric: true });
}

/**
 * Nodes in rows of round(sqrt(nodes)), the last row may be shorter; neighbours are left, right, above, below. As a
 * torus each row and each column closes on itself.
 */
export function grid(nodes: number, options: { readonly torus: boolean }): Csr {
  const width = Math.round(Math.sqrt(nodes));
  const edges = emptyEdges(nodes, 2 * nodes);
  const { sources, targets } = edges;
  for (let node = 0; node < nodes; node++) {
    const column = node % width;
    const rowStart = node - column;
    const atRowEnd = column === width - 1 || node === nodes - 1;
    const atColumnEnd = node + width >= nodes;
    // Without a torus, the last node of a row or column gets a self-loop, which buildCsr drops.
    const afterRowEnd = options.torus ? rowStart : node;
    const afterColumnEnd = options.torus ? column : node;
    sources[2 * node] = node;
    targets[2 * node] = atRowEnd ? afterRowEnd : node + 1;
    sources[2 * node + 1] = node;
    targets[2 * node + 1] = atColumnEnd ? afterColumnEnd : node + width;
  }
  return buildCsr(edges, { symmetric: true });
}

/** Links each node v to v + 1 .. v + degree. These edges are stored in that order, from index v * degree on. */
function ringEdges(nodes: number, degree: number): Edges {
  const edges = emptyEdges(nodes, nodes * degree);
  const { sources, targets } = edges;
  for (let node = 0, edge = 0; node < nodes; node++) {
    for (let step = 1; step <= degree; step++, edge++) {
      sources[edge] = node;
      targets[edge] = (node + step) % nodes;
    }
  }
  return edges;
}

/** Picks uniformly among all nodes but `node`. */
function randomOtherNode(stream: SeededStream, nodes: number, node: number): number {
  let other = stream.below(nodes - 1);
  if (other >= node) other++;
  return other;
}

function emptyEdges(nodes: number, edges: number): Edges {
  return { nodes, sources: new Uint32Array(edges), targets: new Uint32Array(edges) };
}

/** Whether list[from .. to) contains `value`. A linear search is enough, as ranges have at most 64 entries. */
function includesIn(list: Uint32Array, from: number, to: number, value: number): boolean {
  for (let index = from; index < to; index++) if (list[index] === value) return true;
  return false;
}
