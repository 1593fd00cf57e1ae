/**
 * A summary of the bitmap of informed nodes, for when that bitmap exceeds the cache. The summary has one bit, a "mark",
 * for each group of consecutive nodes. Early in an epidemic, most groups are entirely uninformed, and late in it most
 * are entirely informed. A group in that prevailing state is "plain", and every other group is marked. The state of a
 * peer in a plain group is thus known without a cache miss.
 *
 * Shift counts are taken modulo 32, so `1 << peer` is the peer's bit within its word of a bitmap.
 * TypeScript version of assembly/kernels/rumor-marks.ts.
 */
import { u32 } from "./memory.js";

// The summary begins with a header that holds two arguments of markGroups, at these word offsets. The marks follow it.
const GROUP_SHIFT = 0;
const PLAIN = 1;
const HEADER_WORDS = 4;

/**
 * Writes the header of the summary, and words [from, to) of its marks. Each word covers 32 groups.
 * @param informedAt byte address of the bitmap of informed nodes, which is padded to a multiple of 64 bits
 * @param summaryAt  byte address of the summary
 * @param groupShift log2 of the nodes of a group, 6 or more
 * @param plain      each word of a plain group: 0 (all uninformed) or 0xffffffff (all informed)
 */
export function markGroups(
  informedAt: number,
  nodes: number,
  summaryAt: number,
  groupShift: number,
  plain: number,
  from: number,
  to: number,
): void {
  const words = u32;
  const summary = summaryAt >>> 2;
  words[summary + GROUP_SHIFT] = groupShift;
  words[summary + PLAIN] = plain;
  const groupWords = 2 ** (groupShift - 5);
  const end = (informedAt >>> 2) + Math.ceil(nodes / 64) * 2;
  // The index of the next word to read from the bitmap of informed nodes.
  let cursor = (informedAt >>> 2) + from * 32 * groupWords;
  for (let word = from; word < to; word++) {
    let marks = 0;
    for (let bit = 0; bit < 32 && cursor < end; bit++) {
      let differingBits = 0;
      const groupEnd = Math.min(cursor + groupWords, end);
      for (; cursor < groupEnd; cursor++) differingBits |= words[cursor]! ^ plain;
      if (differingBits !== 0) marks |= 1 << bit;
    }
    words[summary + HEADER_WORDS + word] = marks;
  }
}

/**
 * Pushes the rumor from 32 nodes to their peers. It skips a peer whose group is known to be informed.
 * @param receivers word index of the bitmap in which the receivers of pushes are set
 * @param peers     word index of a u32[32], the peer of each node
 * @param pushers   bit i: node i pushes
 * @param summary   word index of the summary
 */
export function pushMarked(
  receivers: number,
  peers: number,
  pushers: number,
  summary: number,
): void {
  if (pushers === 0) return;
  const isPlainInformed = u32[summary + PLAIN] !== 0;
  pushEach(receivers, peers, isPlainInformed ? pushers & marksOf(peers, summary) : pushers);
}

/**
 * Pushes as pushMarked does, and also asks all 32 peers whether they are informed.
 * @param informed word index of the bitmap of informed nodes
 * @returns bit i: peer i is informed
 */
export function pullMarked(
  informed: number,
  receivers: number,
  peers: number,
  pushers: number,
  summary: number,
): number {
  const words = u32;
  const plain = words[summary + PLAIN]! | 0;
  const marks = marksOf(peers, summary);
  // An unmarked peer has the plain state. The loop looks up the marked ones: `i` is the lowest set bit of `rest`.
  let answers = plain & ~marks;
  for (let rest = marks; rest !== 0; rest &= rest - 1) {
    const i = 31 - Math.clz32(rest & -rest);
    const peer = words[peers + i]!;
    answers |= ((words[informed + (peer >>> 5)]! >>> peer) & 1) << i;
  }
  pushEach(receivers, peers, plain !== 0 ? pushers & marks : pushers);
  return answers;
}

/** Sets peer i in `receivers` for each set bit i of `pushers`. */
function pushEach(receivers: number, peers: number, pushers: number): void {
  const words = u32;
  for (let rest = pushers; rest !== 0; rest &= rest - 1) {
    const lowestBit = rest & -rest;
    const peer = words[peers + 31 - Math.clz32(lowestBit)]!;
    words[receivers + (peer >>> 5)]! |= 1 << peer;
  }
}

/** Bit i of the result: the group of peer i is marked. */
function marksOf(peers: number, summary: number): number {
  const words = u32;
  const shift = words[summary + GROUP_SHIFT]!;
  const bits = summary + HEADER_WORDS;
  let marks = 0;
  for (let i = 0; i < 32; i++) {
    const group = words[peers + i]! >>> shift;
    marks |= ((words[bits + (group >>> 5)]! >>> group) & 1) << i;
  }
  return marks;
}
