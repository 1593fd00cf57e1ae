/**
 * Builds graphs in compressed sparse row (CSR) form from edge arrays, without allocating an object per edge. The "row"
 * of node v is `targets[offsets[v] .. offsets[v + 1])`. Its entries are v's neighbours, in ascending order.
 *
 * A graph also records which end opened each link. `callers` has a bit for each entry, which is set if that neighbour
 * called the row's node. For the edges 0 -> 1 and 2 -> 0, made symmetric:
 *
 *     node      0      1   2
 *     targets   1  2 | 0 | 0      offsets: 0, 2, 3, 4
 *     callers   0  1 | 1 | 0
 */
import { componentsOf } from "../../library/views/components.js";
import type { Csr } from "./network.js";

/** Edges as parallel arrays: edge e goes from sources[e] to targets[e]. */
export interface Edges {
  /** The number of nodes, from 1 to 2^32 - 2. Their ids begin at 0. */
  readonly nodes: number;
  readonly sources: Uint32Array;
  readonly targets: Uint32Array;
  /** One-way ms of each edge, where known. */
  readonly latencyMs?: Float32Array | undefined;
}

/**
 * Rows under construction. Each has two parts. The "listed" part holds the edges of the input that start at the node.
 * The "mirrored" part holds the reverses of those that end at it, and is empty unless the graph is made symmetric.
 */
interface Rows {
  readonly offsets: Uint32Array;
  readonly targets: Uint32Array;
  readonly callers: Uint8Array;
  /** For each node, the entry at which its mirrored part begins. */
  readonly middles: Uint32Array;
}

/** Larger than all ids of a graph that fits into memory. */
const NO_NODE = 0x7fff_ffff;
/** The longest row to sort by insertion. Longer rows use the built-in sort. */
const INSERTED_MAX = 48;
/** If at least this share of the entries survives deduplication, the array is not copied to a smaller one. */
const FITTED_SHARE = 15 / 16;

/**
 * Builds the graph, dropping self-loops and keeping the first of any duplicate edges. With `symmetric`, missing reverse
 * edges are added with the same latency.
 *
 * An edge's source counts as its caller. If the input has both directions, `callsFirst` decides.
 * @param edges not modified; all node ids must be below `nodes`
 */
export function buildCsr(edges: Edges, options: { readonly symmetric: boolean }): Csr {
  const { sources, targets } = edges;
  const rows = unsortedRows(edges, options.symmetric);
  const entries = rows.targets.length;
  const kept = mergeRows(rows);
  // The rows stay in memory as long as the network, so they are copied when many entries were removed.
  const isWorthCopying = kept < entries * FITTED_SHARE;
  const fitted = isWorthCopying ? rows.targets.slice(0, kept) : rows.targets.subarray(0, kept);
  const csr = { offsets: rows.offsets, targets: fitted, callers: rows.callers };
  if (edges.latencyMs === undefined) return csr;
  const latencyMs = new Float32Array(kept);
  // Mirrored edges are written first, so that a listed edge's own latency overwrites theirs.
  if (options.symmetric) writeLatencies(latencyMs, csr, targets, sources, edges.latencyMs);
  writeLatencies(latencyMs, csr, sources, targets, edges.latencyMs);
  return { ...csr, latencyMs };
}

/** Groups the edges into rows, which may still hold self-loops and duplicates. */
function unsortedRows({ nodes, sources, targets }: Edges, symmetric: boolean): Rows {
  const offsets = rowOffsets(nodes, symmetric ? [sources, targets] : [sources]);
  const entries = new Uint32Array(offsets[nodes]!);
  const callers = new Uint8Array(Math.ceil(entries.length / 8));
  const nextFree = offsets.slice();
  appendEdges(entries, nextFree, sources, targets);
  // Each row is now filled up to the end of its listed part.
  const middles = nextFree;
  if (symmetric) appendEdges(entries, middles.slice(), targets, sources);
  return { offsets, targets: entries, callers, middles };
}

/**
 * Appends each target to the row of its source.
 * @param nextFree the first free entry of each row; it is advanced
 */
function appendEdges(
  entries: Uint32Array,
  nextFree: Uint32Array,
  sources: Uint32Array,
  targets: Uint32Array,
): void {
  for (let edge = 0; edge < sources.length; edge++) {
    const entry = nextFree[sources[edge]!]!++;
    entries[entry] = targets[edge]!;
  }
}

/** Sorts a part of a row. A part that is in order already, as mirrored ones nearly always are, is only scanned. */
function sortRange(list: Uint32Array, first: number, end: number): void {
  for (let entry = first + 1; entry < end; entry++) {
    const key = list[entry]!;
    if (list[entry - 1]! <= key) continue;
    if (end - first > INSERTED_MAX) {
      list.subarray(first, end).sort();
      return;
    }
    let place = entry;
    for (; place > first && list[place - 1]! > key; place--) list[place] = list[place - 1]!;
    list[place] = key;
  }
}

/**
 * Sorts each row in place, drops self-loops and duplicates, and marks the callers. The rows move towards the front of
 * `targets` as entries are dropped, and `offsets` is updated.
 * @returns the number of entries that are kept
 */
function mergeRows(rows: Rows): number {
  const { offsets, targets, middles } = rows;
  let listed = new Int32Array(INSERTED_MAX);
  let kept = 0;
  // The row's listed part is [first, middle), and its mirrored part is [middle, end).
  let first = 0;
  for (let node = 0; node + 1 < offsets.length; node++) {
    // `| 0` keeps values in 32-bit signed integer arithmetic.
    const middle = middles[node]! | 0;
    const end = offsets[node + 1]! | 0;
    sortRange(targets, first, middle);
    sortRange(targets, middle, end);
    // Copy the listed part, because the merge may overwrite it.
    const listedCount = middle - first;
    if (listed.length <= listedCount) listed = new Int32Array(2 * listedCount);
    for (let entry = first; entry < middle; entry++) listed[entry - first] = targets[entry]!;
    listed[listedCount] = NO_NODE;
    kept = mergeParts(rows, node, listed, listedCount, kept);
    offsets[node + 1] = kept;
    first = end;
  }
  return kept;
}

/**
 * Merges the two sorted parts of one row, and writes the result to `targets` from the entry `writeFrom` on.
 * @param listed a copy of the listed part, followed by NO_NODE
 * @returns the entry after the last one written
 */
function mergeParts(
  { offsets, targets, callers, middles }: Rows,
  node: number,
  listed: Int32Array,
  listedCount: number,
  writeFrom: number,
): number {
  const middle = middles[node]! | 0;
  const end = offsets[node + 1]! | 0;
  let nextListed = 0;
  let nextMirrored = middle;
  let nextWritten = writeFrom;
  let lastPeer = -1;
  for (let remaining = listedCount + (end - middle); remaining > 0; remaining--) {
    // Take the smaller of the next two peers. Bit operations replace a branch that the CPU could not predict.
    const listedPeer = listed[nextListed]!;
    const mirroredPeer = nextMirrored < end ? targets[nextMirrored]! | 0 : NO_NODE;
    // mirroredPeer < listedPeer ? 1 : 0
    const isMirrored = (mirroredPeer - listedPeer) >>> 31;
    // isMirrored ? mirroredPeer : listedPeer
    const peer = listedPeer ^ ((listedPeer ^ mirroredPeer) & -isMirrored);
    nextMirrored += isMirrored;
    nextListed += isMirrored ^ 1;
    if (peer === lastPeer) {
      // Drop the duplicate. If the input has the edge in both directions, the listed one came first and was kept as if
      // this node had called. Correct that if the peer is the one to call.
      if (isMirrored === 1 && !callsFirst(node, peer)) addBit(callers, nextWritten - 1, 1);
    } else if (peer !== node) {
      // The peer of a mirrored edge is that edge's source in the input, so it is a caller.
      addBit(callers, nextWritten, isMirrored);
      targets[nextWritten++] = peer;
      lastPeer = peer;
    }
  }
  return nextWritten;
}

/** Sets bit number `index` of a bit set if `bit` is 1. */
function addBit(bits: Uint8Array, index: number, bit: number): void {
  bits[index >> 3]! |= bit << (index & 7);
}

/**
 * Whether `node` called `peer`, for an edge that is listed in both directions. The lower id calls if the sum of the ids
 * is even, so that each node calls about half of such peers.
 */
function callsFirst(node: number, peer: number): boolean {
  const lowerIdCalls = ((node + peer) & 1) === 0;
  const hasLowerId = node < peer;
  return hasLowerId === lowerIdCalls;
}

/** Copies each edge's latency to its CSR entry. Iterates backwards, so that the first of any duplicates wins. */
function writeLatencies(
  byEntry: Float32Array,
  csr: Csr,
  sources: Uint32Array,
  targets: Uint32Array,
  byEdge: Float32Array,
): void {
  for (let edge = sources.length - 1; edge >= 0; edge--) {
    const source = sources[edge]!;
    const target = targets[edge]!;
    if (source === target) continue;
    byEntry[entryOf(csr, source, target)] = byEdge[edge]!;
  }
}

/** Finds the entry of an existing edge, by binary search in its source's row. */
function entryOf({ offsets, targets }: Csr, source: number, target: number): number {
  // The target is always among the `count` entries from `first` on.
  let first = offsets[source]!;
  let count = offsets[source + 1]! - first;
  while (count > 1) {
    const half = count >>> 1;
    if (targets[first + half]! <= target) first += half;
    count -= half;
  }
  return first;
}

/** Bytes of a graph's rows, which a builder checks before it allocates them. */
export function csrBytes(nodes: number, entries: number): number {
  return 4 * (nodes + 1 + entries);
}

/** First node with an empty row, undefined when every node has a neighbour to send to. */
export function firstDeadEnd({ offsets }: Csr): number | undefined {
  for (let node = 0; node + 1 < offsets.length; node++) {
    if (offsets[node] === offsets[node + 1]) return node;
  }
  return undefined;
}

/** The connected components of a graph, with directions ignored. */
export interface Components {
  /** The number of components. */
  readonly parts: number;
  /** Number of nodes in the largest component. A rumor that starts there cannot reach more. */
  readonly largestComponent: number;
}

export function components({ offsets, targets }: Csr): Components {
  const { count, largest } = componentsOf(offsets, targets);
  return { parts: count, largestComponent: largest };
}

/**
 * Removes the nodes that no edge touches, and renumbers the others in the same order.
 * @returns the new graph, and `kept`, which holds 1 for each old id that stays. It is undefined if no row is empty
 */
export function withoutIsolated(csr: Csr): { csr: Csr; kept: Uint8Array | undefined } {
  const { offsets, targets } = csr;
  const nodes = offsets.length - 1;
  if (firstDeadEnd(csr) === undefined) return { csr, kept: undefined };
  const kept = new Uint8Array(nodes);
  for (let entry = 0; entry < targets.length; entry++) kept[targets[entry]!] = 1;
  for (let node = 0; node < nodes; node++) if (offsets[node] !== offsets[node + 1]) kept[node] = 1;
  // A removed node has no entries, so all entries stay where they are. Only the offsets and the ids change.
  const newIds = new Uint32Array(nodes);
  let count = 0;
  const keptOffsets = new Uint32Array(nodes + 1);
  for (let node = 0; node < nodes; node++) {
    if (kept[node] === 0) continue;
    newIds[node] = count;
    keptOffsets[count++] = offsets[node]!;
  }
  keptOffsets[count] = targets.length;
  return {
    csr: {
      ...csr,
      offsets: keptOffsets.slice(0, count + 1),
      targets: targets.map((node) => newIds[node]!),
    },
    kept,
  };
}

/** The offsets of rows in which each node has one entry for each time that it occurs in `lists`. */
function rowOffsets(nodes: number, lists: readonly Uint32Array[]): Uint32Array {
  const result = new Uint32Array(nodes + 1);
  for (const list of lists) {
    for (let entry = 0; entry < list.length; entry++) result[list[entry]! + 1]!++;
  }
  for (let node = 0; node < nodes; node++) result[node + 1]! += result[node]!;
  return result;
}

/** The most hops from node 0 to a node that it can reach. */
export function farthestHops({ offsets, targets }: Csr): number {
  const isReached = new Uint8Array(offsets.length - 1).fill(1, 0, 1);
  for (let hops = 0, front = [0]; ; hops++) {
    const next: number[] = [];
    for (const node of front) {
      for (const peer of targets.subarray(offsets[node], offsets[node + 1])) {
        if (isReached[peer] === 0) next.push(peer);
        isReached[peer] = 1;
      }
    }
    if (next.length === 0) return hops;
    front = next;
  }
}
