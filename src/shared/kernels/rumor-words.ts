/**
 * Helpers for bitmap-based rumor rounds that process 32 calling nodes at once. Bit i of a word belongs to caller i,
 * whose peer is element i of the u32[32] at `calls`.
 * TypeScript version of assembly/kernels/rumor-words.ts.
 */
import { NEIGHBOUR } from "../../../assembly/runtime/peers/peer-words.js";
import { mulHigh, u32 } from "./memory.js";
import { drawBelow, rejectBelow } from "./random.js";

/** Whether all 1024 nodes in the bitmap block at `at` are uninformed. */
export function isBlank(at: number): boolean {
  const first = at >>> 2;
  let any = 0;
  for (let i = first; i < first + 32; i++) any |= u32[i]!;
  return any === 0;
}

/** Returns a mask in which bit i is set if random word i is less than the loss threshold `below`. */
export function lossMask(at: number, below: number): number {
  const first = at >>> 2;
  let mask = 0;
  for (let i = 0; i < 32; i++) {
    if (u32[first + i]! < below) mask |= 1 << i;
  }
  return mask;
}

/** Returns a mask in which bit i is set if peer i is in both bitmaps. */
export function peersInBoth(oneAt: number, otherAt: number, calls: number): number {
  const words = u32;
  const one = oneAt >>> 2;
  const other = otherAt >>> 2;
  const first = calls >>> 2;
  let bits = 0;
  for (let i = 0; i < 32; i++) {
    const peer = words[first + i]!;
    bits |= (((words[one + (peer >>> 5)]! & words[other + (peer >>> 5)]!) >>> peer) & 1) << i;
  }
  return bits;
}

/**
 * Replaces the random words of a block of 1024 nodes by neighbours. A node that does not call gets 0.
 * @param callersAt bits[1024], then a spare word. A node with no neighbour left for this slot loses its bit.
 * @param startsAt, endsAt u32[1024]: the neighbours of a node are these words at `targetsAt`
 * @param slot which of each node's `fanout` calls this is
 * @param first the first node of the block
 */
export function pickNeighbours(
  wordsAt: number,
  callersAt: number,
  startsAt: number,
  endsAt: number,
  targetsAt: number,
  slot: number,
  fanout: number,
  seed: number,
  round: number,
  first: number,
): void {
  const words = u32;
  const peers = wordsAt >>> 2;
  const callers = callersAt >>> 2;
  // The first loop replaces each word by the index of its neighbour, or of this zero word. The second loads from there.
  const zero = callers + 32;
  words[zero] = 0;
  for (let i = 0; i < 1024; i++) {
    const word = words[peers + i]!;
    words[peers + i] = zero;
    if (((words[callers + (i >>> 5)]! >>> i) & 1) === 0) continue;
    const start = words[(startsAt >>> 2) + i]!;
    const degree = words[(endsAt >>> 2) + i]! - start;
    if (degree <= slot) {
      words[callers + (i >>> 5)]! ^= 1 << i;
      continue;
    }
    // A node with no more neighbours than the fanout calls each in turn.
    let place = degree <= fanout ? slot : mulHigh(word, degree);
    // The rejection threshold is below `degree`, so testing `degree` first usually avoids a division.
    const lowProduct = Math.imul(word, degree) >>> 0;
    if (degree > fanout && lowProduct < degree && lowProduct < rejectBelow(degree)) {
      place = drawBelow(seed, NEIGHBOUR | slot, round, first + i, degree);
    }
    words[peers + i] = (targetsAt >>> 2) + start + place;
  }
  // These loads miss the cache. A separate loop lets them overlap.
  for (let at = peers; at < peers + 1024; at++) words[at] = words[words[at]!]!;
}
