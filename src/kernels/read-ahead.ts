/**
 * Prefetches node state by reading one word per cache line in a tight loop, so that the cache misses overlap. The
 * functions return the XOR of those words only to keep the loads from being optimised away.
 * TypeScript version of assembly/kernels/read-ahead.ts.
 */
import { u32 } from "./memory.js";

const LINE_BYTES = 64;

/**
 * Prefetches the rows of `count` listed nodes.
 * @param rows address of an array with one row per node
 * @param bytes size of a row
 * @param nodes address of the list: u32 node ids, `step` bytes apart
 */
export function readRows(
  rows: number,
  bytes: number,
  nodes: number,
  step: number,
  count: number,
): number {
  const memory = u32;
  const end = (nodes + step * count) >>> 2;
  if (count >= 32) {
    // A list that seems to ascend, with a node for most lines: reading all lines in order takes fewer loads.
    const first = memory[nodes >>> 2]!;
    const span = (memory[end - (step >>> 2)]! - first) >>> 0;
    const toMiddle = memory[(nodes + step * (count >>> 1)) >>> 2]! - first;
    const isEven = (toMiddle - (span >>> 2)) >>> 0 <= span >>> 1;
    if (isEven && span * bytes <= count * 96)
      return readLines(rows + first * bytes, rows + (first + span + 1) * bytes);
  }
  let checksum = 0;
  if (bytes <= LINE_BYTES && (bytes & (bytes - 1)) === 0) {
    // A short row whose size is a power of two lies within one line, so its first word is enough.
    for (let at = nodes >>> 2; at < end; at += step >>> 2)
      checksum ^= memory[(rows + Math.imul(memory[at]!, bytes)) >>> 2]!;
    return checksum >>> 0;
  }
  if (bytes <= LINE_BYTES) {
    // A row whose size is not a power of two may end in the next line, so read its last word too.
    const lastWordOffset = (bytes - 1) & ~3;
    for (let at = nodes >>> 2; at < end; at += step >>> 2) {
      const row = rows + Math.imul(memory[at]!, bytes);
      checksum ^= memory[row >>> 2]! ^ memory[(row + lastWordOffset) >>> 2]!;
    }
    return checksum >>> 0;
  }
  // A long row covers several lines.
  for (let at = nodes >>> 2; at < end; at += step >>> 2) {
    const row = rows + memory[at]! * bytes;
    for (let line = 0; line < bytes; line += LINE_BYTES) checksum ^= memory[(row + line) >>> 2]!;
  }
  return checksum >>> 0;
}

/** Prefetches the cache lines of [first, end): the first and the last word, and the two words at every second border of lines. */
export function readLines(first: number, end: number): number {
  if (first >= end) return 0;
  const memory = u32;
  let checksum = memory[first >>> 2]! ^ memory[(end - 1) >>> 2]!;
  for (let at = ((first >>> 6) << 4) + 15, last = (end >>> 2) - 2; at <= last; at += 32)
    checksum ^= memory[at]! ^ memory[at + 1]!;
  return checksum >>> 0;
}

/** Prefetches the word at each address in the u32[count] at `addresses`. */
export function readAddresses(addresses: number, count: number): number {
  const memory = u32;
  const end = (addresses >>> 2) + count;
  let checksum = 0;
  for (let at = addresses >>> 2; at < end; at++) checksum ^= memory[memory[at]! >>> 2]!;
  return checksum >>> 0;
}
