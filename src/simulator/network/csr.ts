/**
 * Builds graphs in compressed sparse row (CSR) form from edge arrays, without allocating an object per edge. A node's
 * row lists its neighbours in ascending order. A "listed" edge is one from the input, and a "mirrored" edge is its
 * reverse. `callers` has a bit per entry, which is set if that neighbour dialled (opened the link to) the row's node.
 */
import { componentsOf } from "../../library/views/components.js";
import type { Csr } from "./network.js";

/** Edges as parallel arrays: edge e goes from sources[e] to targets[e]. */
export interface Edges {
  /** Nodes 0 .. nodes - 1; 1 .. 2^32 - 2. */
  readonly nodes: number;
  readonly sources: Uint32Array;
  readonly targets: Uint32Array;
  /** One-way ms of each edge, where known. */
  readonly latencyMs?: Float32Array | undefined;
}

/** Rows under construction. Each holds the node's listed edges, then the mirrored edges from `middles[node]` on. */
interface Rows extends Required<Omit<Csr, "latencyMs">> {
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
 * An edge's source counts as having dialled its target. If both directions are listed, `dialsFirst` decides.
 * @param edges not modified; all node ids must be below `nodes`
 */
export function buildCsr(edges: Edges, options: { readonly symmetric: boolean }): Csr {
  const { nodes, sources, targets } = edges;
  const offsets = rowOffsets(nodes, options.symmetric ? [sources, targets] : [sources]);
  const entries = offsets[nodes]!;
  const rows: Rows = {
    offsets,
    targets: new Uint32Array(entries),
    callers: new Uint8Array(Math.ceil(entries / 8)),
    middles: offsets.slice(),
  };
  distribute(rows.targets, rows.middles, sources, targets);
  if (options.symmetric) distribute(rows.targets, rows.middles.slice(), targets, sources);
  const kept = mergeRows(rows);
  // The rows stay in memory as long as the network, so they are copied when many entries were removed.
  const isWorthCopying = kept < entries * FITTED_SHARE;
  const fitted = isWorthCopying ? rows.targets.slice(0, kept) : rows.targets.subarray(0, kept);
  const csr = { offsets, targets: fitted, callers: rows.callers };
  if (edges.latencyMs === undefined) return csr;
  const latencyMs = new Float32Array(kept);
  // Mirrored edges are written first, so that a listed edge's own latency overwrites theirs.
  if (options.symmetric) writeLatencies(latencyMs, csr, targets, sources, edges.latencyMs);
  writeLatencies(latencyMs, csr, sources, targets, edges.latencyMs);
  return { ...csr, latencyMs };
}

/**
 * Appends each target to the row of its source.
 * @param next the first free entry of each row; it is advanced
 */
function distribute(
  rows: Uint32Array,
  next: Uint32Array,
  sources: Uint32Array,
  targets: Uint32Array,
): void {
  for (let edge = 0; edge < sources.length; edge++) rows[next[sources[edge]!]!++] = targets[edge]!;
}

/** Sorts a part of a row. Mirrored edges are nearly always in order already. */
function sortRange(list: Uint32Array, first: number, end: number): void {
  for (let entry = first + 1; entry < end; entry++) {
    const key = list[entry]!;
    if (list[entry - 1]! <= key) continue;
    if (end - first > INSERTED_MAX) return void list.subarray(first, end).sort();
    let place = entry;
    for (; place > first && list[place - 1]! > key; place--) list[place] = list[place - 1]!;
    list[place] = key;
  }
}

/**
 * Merges the listed and the mirrored entries of each row in place, without loops and repeats, and marks the callers.
 * @returns the number of entries that are kept
 */
function mergeRows({ offsets, targets, callers, middles }: Rows): number {
  let listed = new Int32Array(INSERTED_MAX);
  let kept = 0;
  for (let node = 0, first = 0; node + 1 < offsets.length; node++) {
    // `| 0` keeps values in 32-bit signed integer arithmetic.
    const middle = middles[node]! | 0;
    const end = offsets[node + 1]! | 0;
    sortRange(targets, first, middle);
    sortRange(targets, middle, end);
    // Copy the listed entries, because the merge may overwrite them. NO_NODE marks their end.
    if (listed.length <= middle - first) listed = new Int32Array(2 * (middle - first));
    for (let entry = first; entry < middle; entry++) listed[entry - first] = targets[entry]!;
    listed[middle - first] = NO_NODE;
    let lastPeer = -1;
    // Merge the two sorted lists. Each step takes the smaller of the next listed peer, which this node dialled, and the
    // next mirrored peer, which called it. Bit operations replace a branch that the CPU could not predict.
    for (let nextListed = 0, nextMirrored = middle, left = end - first; left > 0; left--) {
      const dialled = listed[nextListed]!;
      const caller = nextMirrored < end ? targets[nextMirrored]! | 0 : NO_NODE;
      const isCaller = (caller - dialled) >>> 31; // caller < dialled ? 1 : 0
      const peer = dialled ^ ((dialled ^ caller) & -isCaller); // isCaller ? caller : dialled
      nextMirrored += isCaller;
      nextListed += isCaller ^ 1;
      if (peer === lastPeer) {
        // Drop the repeat. If it is mirrored and this node is not the one to dial, mark the kept entry as a caller.
        if (isCaller === 1 && !dialsFirst(node, peer))
          callers[(kept - 1) >> 3]! |= 1 << ((kept - 1) & 7);
      } else if (peer !== node) {
        // Keep the peer as entry number `kept`, with the bit of the same number in `callers`.
        callers[kept >> 3]! |= isCaller << (kept & 7);
        targets[kept++] = lastPeer = peer;
      }
    }
    offsets[node + 1] = kept;
    first = end;
  }
  return kept;
}

/**
 * Whether `node` dialled `peer`, for an edge that is listed in both directions. The lower id dials if the sum of the ids
 * is even, so that each node dials about half of such peers.
 */
function dialsFirst(node: number, peer: number): boolean {
  const lowerIdDials = ((node + peer) & 1) === 0;
  const hasLowerId = node < peer;
  return hasLowerId === lowerIdDials;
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
    // Binary search for the target in the source's row.
    let entry = csr.offsets[source]!;
    for (let count = csr.offsets[source + 1]! - entry; count > 1; count -= count >>> 1) {
      if (csr.targets[entry + (count >>> 1)]! <= target) entry += count >>> 1;
    }
    byEntry[entry] = byEdge[edge]!;
  }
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
  readonly parts: number;
  /** Number of nodes in the largest component. A rumor that starts there cannot reach more. */
  readonly largestComponent: number;
}

export function components({ offsets, targets }: Csr): Components {
  const { count, largest } = componentsOf(offsets, targets);
  return { parts: count, largestComponent: largest };
}

/**
 * The graph without nodes that no edge touches.
 * @returns kept: u8[nodes], 1 where a node stays; undefined when all stay
 */
export function withoutIsolated(csr: Csr): { csr: Csr; kept: Uint8Array | undefined } {
  const { offsets, targets } = csr;
  const nodes = offsets.length - 1;
  if (firstDeadEnd(csr) === undefined) return { csr, kept: undefined };
  const kept = new Uint8Array(nodes);
  for (let entry = 0; entry < targets.length; entry++) kept[targets[entry]!] = 1;
  for (let node = 0; node < nodes; node++) if (offsets[node] !== offsets[node + 1]) kept[node] = 1;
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

/** u32[nodes + 1]: where each node's entries begin when those of `lists` are grouped by node. */
function rowOffsets(nodes: number, lists: readonly Uint32Array[]): Uint32Array {
  const result = new Uint32Array(nodes + 1);
  for (const list of lists) {
    for (let entry = 0; entry < list.length; entry++) result[list[entry]! + 1]!++;
  }
  for (let node = 0; node < nodes; node++) result[node + 1]! += result[node]!;
  return result;
}
