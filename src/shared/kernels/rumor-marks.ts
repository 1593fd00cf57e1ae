/**
 * A summary of the bitmap of informed nodes, for when that bitmap exceeds the cache. Early and late in an epidemic,
 * most groups of nodes are "plain": all uninformed, or all informed. One mark bit per group flags the others, so
 * contacting a plain group avoids a cache miss.
 * TypeScript version of assembly/kernels/rumor-marks.ts, which documents the memory layout.
 */
import { u32 } from "./memory.js";

/** Word 0 of the summary holds `groupShift`, and word 1 holds `plain`. The mark bits follow this header. */
const HEADER_WORDS = 4;

/**
 * Computes words [from, to) of the mark bitmap.
 * @param groupShift log2 of the nodes of a group, 6 or more
 * @param plain      each word of a plain group: 0 (all uninformed) or 0xffffffff (all informed)
 */
export function markGroups(
  informedAt: number,
  nodes: number,
  marksAt: number,
  groupShift: number,
  plain: number,
  from: number,
  to: number,
): void {
  const words = u32;
  const marksWord = marksAt >>> 2;
  words[marksWord] = groupShift;
  words[marksWord + 1] = plain;
  const groupWords = 2 ** (groupShift - 5);
  const end = (informedAt >>> 2) + Math.ceil(nodes / 64) * 2;
  let group = (informedAt >>> 2) + from * 32 * groupWords;
  for (let word = from; word < to; word++) {
    let marks = 0;
    for (let bit = 0; bit < 32 && group < end; bit++) {
      let differingBits = 0;
      for (const stop = Math.min(group + groupWords, end); group < stop; group++) {
        differingBits |= words[group]! ^ plain;
      }
      if (differingBits !== 0) marks |= 1 << bit;
    }
    words[marksWord + HEADER_WORDS + word] = marks;
  }
}

/**
 * Pushes the rumor for 32 nodes: sets each caller's peer in `next`, unless its group is known to be informed.
 * @param calls   word index of a u32[32], the peer of each node; `next` and `marksWord` are word indexes too
 * @param callers bit i: node i pushes
 */
export function pushMarked(next: number, calls: number, callers: number, marksWord: number): void {
  if (callers === 0) return;
  const isPlainInformed = u32[marksWord + 1] !== 0;
  pushEach(next, calls, isPlainInformed ? callers & marksOf(calls, marksWord) : callers);
}

/** Pushes as pushMarked does, and returns which of the 32 peers are informed. */
export function pullMarked(
  informed: number,
  next: number,
  calls: number,
  callers: number,
  marksWord: number,
): number {
  const words = u32;
  const plain = words[marksWord + 1]! | 0;
  const marks = marksOf(calls, marksWord);
  let answers = plain & ~marks;
  for (let rest = marks; rest !== 0; rest &= rest - 1) {
    const i = 31 - Math.clz32(rest & -rest);
    const peer = words[calls + i]!;
    answers |= ((words[informed + (peer >>> 5)]! >>> peer) & 1) << i;
  }
  pushEach(next, calls, plain !== 0 ? callers & marks : callers);
  return answers;
}

function pushEach(next: number, calls: number, callers: number): void {
  const words = u32;
  for (let rest = callers; rest !== 0; rest &= rest - 1) {
    const peer = words[calls + 31 - Math.clz32(rest & -rest)]!;
    words[next + (peer >>> 5)]! |= 1 << peer;
  }
}

/** Bit i of the result: the group of peer i is marked. */
function marksOf(calls: number, marksWord: number): number {
  const words = u32;
  const shift = words[marksWord]!;
  const bits = marksWord + HEADER_WORDS;
  let marks = 0;
  for (let i = 0; i < 32; i++) {
    const group = words[calls + i]! >>> shift;
    marks |= ((words[bits + (group >>> 5)]! >>> group) & 1) << i;
  }
  return marks;
}
