/**
 * Fills parallel u32 arrays (columns) that describe a batch of messages.
 * Parameters that end in `At` are byte addresses, and `>>> 2` turns one into an index of `u32`.
 * TypeScript version of assembly/kernels/columns.ts.
 */
import { getU8, setU8, u32 } from "./memory.js";

/**
 * Lists a message to each of a node's peers for each entry (index << 16) + payload, and returns their number. The
 * columns of senders, receivers and payloads are `columnBytes` apart.
 */
export function listFanout(
  entriesAt: number,
  count: number,
  nodesAt: number,
  peersAt: number,
  fanout: number,
  columnsAt: number,
  columnBytes: number,
): number {
  const words = u32;
  const entries = entriesAt >>> 2;
  const nodes = nodesAt >>> 2;
  const peers = peersAt >>> 2;
  const column = columnBytes >>> 2;
  const slots = fanout | 0;
  let next = columnsAt >>> 2;
  // `| 0` saves V8 the check of each sum for overflow.
  for (let at = entries, end = (entries + count) | 0; at < end; at = (at + 1) | 0) {
    const entry = words[at]! | 0;
    const node = words[(nodes + (entry >>> 16)) | 0]! | 0;
    const payload = entry & 0xffff;
    let slot = (peers + Math.imul(entry >>> 16, slots)) | 0;
    for (const last = (slot + slots) | 0; slot < last; slot = (slot + 1) | 0) {
      const peer = words[slot]! | 0;
      // Unused slots come last and hold a marker that is negative as a signed word.
      if (peer < 0) break;
      const receiver = (next + column) | 0;
      words[next] = node;
      words[receiver] = peer;
      words[(receiver + column) | 0] = payload;
      next = (next + 1) | 0;
    }
  }
  return next - (columnsAt >>> 2);
}

/** The least of u32[count] and `bound`. */
export function leastOf(wordsAt: number, count: number, bound: number): number {
  const words = u32;
  let least = bound >>> 0;
  for (let at = wordsAt >>> 2, end = (at + count) | 0; at < end; at = (at + 1) | 0)
    if (words[at]! < least) least = words[at]!;
  return least;
}

/**
 * Unpacks u32[count] into two columns: the high 16 bits plus `base`, and the low 16 bits. For example, a message fits
 * in one word as its receiver's offset from the node `base`, and a 16-bit payload.
 */
export function splitHalves(
  wordsAt: number,
  count: number,
  base: number,
  highsAt: number,
  lowsAt: number,
): void {
  const words = u32;
  const from = wordsAt >>> 2;
  const highs = highsAt >>> 2;
  const lows = lowsAt >>> 2;
  for (let i = 0; i < count; i = (i + 1) | 0) {
    const word = words[(from + i) | 0]! | 0;
    words[(highs + i) | 0] = base + (word >>> 16);
    words[(lows + i) | 0] = word & 0xffff;
  }
}

/** Adds members[i] to the set of nodes[i]. Writes a byte for each, 1 if the member is new, and returns their sum. */
export function addToSets(
  setsAt: number,
  rowBytes: number,
  nodesAt: number,
  membersAt: number,
  count: number,
  resultAt: number,
): number {
  const words = u32;
  let added = 0;
  for (let i = 0; i < count; i++) {
    const member = words[(membersAt >>> 2) + i]!;
    const at = (setsAt + Math.imul(words[(nodesAt >>> 2) + i]!, rowBytes) + (member >>> 3)) >>> 0;
    const before = getU8(at, 0);
    const isNew = (~before >>> (member & 7)) & 1;
    setU8(at, 0, before | (1 << (member & 7)));
    setU8(resultAt, i, isNew);
    added += isNew;
  }
  return added;
}

/** Moves the entries of two columns whose flag, a byte, is 1 to the front, and returns their number. */
export function keepFlagged(
  flagsAt: number,
  count: number,
  firstAt: number,
  secondAt: number,
): number {
  const words = u32;
  const first = firstAt >>> 2;
  const second = secondAt >>> 2;
  let kept = 0;
  for (let i = 0; i < count; i++) {
    words[first + kept] = words[first + i]!;
    words[second + kept] = words[second + i]!;
    kept += getU8(flagsAt, i);
  }
  return kept;
}
