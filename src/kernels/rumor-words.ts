/**
 * Helpers for rumor rounds on bitmaps with one bit per node. They handle either the 32 nodes of one bitmap word, or a
 * block of 1024 nodes. Arrays are passed as byte addresses; `>>> 2` turns one into an index of `u32`.
 * TypeScript version of assembly/kernels/rumor-words.ts.
 */
import { NEIGHBOUR } from "../../assembly/runtime/peers/peer-words.js";
import { mulHigh, u32 } from "./memory.js";
import { drawBelow, rejectBelow } from "./random.js";

/** Whether all 1024 nodes in the bitmap block at `at` are uninformed. */
export function isBlank(at: number): boolean {
  const first = at >>> 2;
  let any = 0;
  for (let i = first; i < first + 32; i++) any |= u32[i]!;
  return any === 0;
}

/** Decides which of 32 messages are lost: bit i is set if word i of the random u32[32] at `at` is less than `below`. */
export function lossMask(at: number, below: number): number {
  const first = at >>> 2;
  let mask = 0;
  for (let i = 0; i < 32; i++) {
    if (u32[first + i]! < below) mask |= 1 << i;
  }
  return mask;
}

/** Returns a mask in which bit i is set if peer i of the u32[32] at `calls` is in both bitmaps. */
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
 * Picks the neighbour that each node of a block calls. A node with more than `fanout` neighbours picks one at random.
 * Any other node calls its neighbours in turn, one per slot.
 * @param wordsAt u32[1024]: on entry a random word per node; on return its neighbour, or 0 if it does not call
 * @param callersAt bits[1024], the nodes that call, followed by one word of scratch space. The bit of a node with no
 *   neighbour left for this slot is cleared.
 * @param startsAt, endsAt, targetsAt u32 arrays: node i of the block has the neighbours targets[starts[i] .. ends[i])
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
  const zeroCell = callers + 32;
  words[zeroCell] = 0;
  // Pass 1 stores, for each node, the index of the cell that holds its result. That is `zeroCell` if it does not call.
  for (let i = 0; i < 1024; i++) {
    const random = words[peers + i]!;
    words[peers + i] = zeroCell;
    if (((words[callers + (i >>> 5)]! >>> i) & 1) === 0) continue;
    const start = words[(startsAt >>> 2) + i]!;
    const degree = words[(endsAt >>> 2) + i]! - start;
    if (degree <= slot) {
      words[callers + (i >>> 5)]! ^= 1 << i;
      continue;
    }
    // Lemire's method: the high word of random * degree is a uniform position in the list of neighbours, unless the low
    // word is below rejectBelow(degree). That threshold is below `degree`, so testing `degree` first saves a division.
    let place = degree <= fanout ? slot : mulHigh(random, degree);
    const lowProduct = Math.imul(random, degree) >>> 0;
    if (degree > fanout && lowProduct < degree && lowProduct < rejectBelow(degree)) {
      place = drawBelow(seed, NEIGHBOUR | slot, round, first + i, degree);
    }
    words[peers + i] = (targetsAt >>> 2) + start + place;
  }
  // Pass 2 replaces each index by the contents of its cell. These loads miss the cache; a tight loop lets them overlap.
  for (let at = peers; at < peers + 1024; at++) words[at] = words[words[at]!]!;
}
