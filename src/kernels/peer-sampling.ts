/**
 * Samples k peers per node, among all other nodes or among graph neighbours. A node's peers fill its "slots",
 * 0 .. k - 1. Nodes are handled in "strips" of 128 consecutive nodes, and each slot of a strip has a random stream with
 * one word per node.
 *
 * The high half of the 64-bit product word * n chooses one of n candidates. A word whose low half is below
 * rejectBelow(n) would bias the choice (Lemire 2019). It is rejected, and drawBelow makes a new choice.
 *
 * A candidate's index is its "rank". Distinct peers come from the first k steps of a Fisher-Yates shuffle of the ranks.
 * Slot s chooses a "place" >= s in the array, takes the rank there, and moves the rank at place s into the gap:
 *
 *     slot   array        place   rank taken   rank moved
 *     0      0 1 2 3 4    3       3            0
 *     1      . 1 2 0 4    3       0            1
 *
 * The array is never stored. Each slot records only its place and the rank that it moved there, so a place holds its
 * own number unless an earlier slot has recorded it. In the code, `start` is the first place that a slot may choose:
 * s for distinct peers, and otherwise 0.
 *
 * Names that end in `At` are byte addresses, and `>>> 2` turns one into an index of `u32`, such as `placesIndex`.
 * TypeScript version of assembly/kernels/peer-sampling.ts.
 */
import { mulHigh, u32 } from "./memory.js";
import { ROUNDING, drawBelow, rawLanes, rawWords, rejectBelow } from "./random.js";

export const STRIP_NODES = 128;
/** Maximum peers per node, because the slot number must fit in the low byte of the stream id. */
export const SLOTS_MAX = 256;
/** Result for a node that has no peer. */
export const NO_PEER = 0xffffffff;

/** Random stream ids for first attempts, retries and single-node samples. The low byte is the slot. */
const STREAM = 0x80000000;
const REDRAW = 0xb0000000;
const SINGLE = 0xc0000000;
const TWO_TO_MINUS_32 = 2 ** -32;

const STRIP_SHIFT = 7;
const STRIP_BYTES = STRIP_NODES * 4;
/** A stream interleaves four generators, its "lanes". The node at offset i of a strip uses lane i mod 4. */
const ALL_LANES = 0b1111;

/** Node offsets within a strip: all of them, or the one of uniformPeersOf. */
const WHOLE_STRIP = Uint8Array.from({ length: STRIP_NODES }, (_, index) => index);
const selectedOffsets = new Uint8Array(1);

/**
 * Samples uniform peers for every node in a range of strips.
 * @param outAt     u32[strips * STRIP_NODES * k]
 * @param strip     the first of the `strips` strips
 * @param bound     the number of candidates: all nodes but the one that chooses
 * @param distinct  1: the k peers of a node differ, k <= bound; 0: each is sampled from all
 * @param scratchAt u32[2 * k * STRIP_NODES]
 */
export function uniformPeers(
  outAt: number,
  strip: number,
  strips: number,
  bound: number,
  k: number,
  distinct: number,
  seed: number,
  tick: number,
  scratchAt: number,
): void {
  for (let stripIndex = 0; stripIndex < strips; stripIndex++) {
    const firstNode = (strip + stripIndex) * STRIP_NODES;
    const stripOutAt = outAt + stripIndex * k * STRIP_BYTES;
    sampleStrip(
      stripOutAt,
      firstNode,
      WHOLE_STRIP,
      STRIP_NODES,
      ALL_LANES,
      bound,
      k,
      distinct,
      seed,
      tick,
      scratchAt,
    );
  }
}

/** Samples the same distinct peers as uniformPeers, for one node. */
export function uniformPeersOf(
  outAt: number,
  node: number,
  bound: number,
  k: number,
  seed: number,
  tick: number,
  scratchAt: number,
): void {
  const offset = node & (STRIP_NODES - 1);
  selectedOffsets[0] = offset;
  const lane = 1 << (offset & 3);
  sampleStrip(outAt, node - offset, selectedOffsets, 1, lane, bound, k, 1, seed, tick, scratchAt);
}

/**
 * Samples k distinct uniform peers for each listed node, from a hash of the node and `tag | slot`.
 * @returns the index of the first node that has a word that may be biased, or a peer twice; or `count`
 */
export function hashedPeers(
  outAt: number,
  nodesAt: number,
  count: number,
  bound: number,
  k: number,
  first: number,
  second: number,
  tag: number,
  _scratchAt: number,
): number {
  const words = u32;
  const nodes = nodesAt >>> 2;
  const slots = k | 0;
  for (let i = 0, out = outAt >>> 2; i < count; i = (i + 1) | 0, out = (out + slots) | 0) {
    const node = words[(nodes + i) | 0]!;
    const keyed = node ^ first;
    const start = Math.imul(keyed ^ (keyed >>> 16), 0x7feb352d);
    const ofNode = start ^ (start >>> 15) ^ second;
    for (let slot = 0; slot < slots; slot++) {
      let h = Math.imul(ofNode ^ Math.imul(tag | slot, 0x9e3779b1), 0x846ca68b);
      h = Math.imul(h ^ (h >>> 16), 0x7feb352d);
      const word = (h ^ (h >>> 16)) >>> 0;
      if (Math.imul(word, bound) >>> 0 < bound) return i;
      const rank = mulHigh(word, bound);
      const peer = rank + +(rank >= node);
      for (let earlier = 0; earlier < slot; earlier++)
        if (words[(out + earlier) | 0] === peer) return i;
      words[(out + slot) | 0] = peer;
    }
  }
  return count;
}

/**
 * Samples peers for the listed nodes of one strip, generating only the random lanes that they need.
 * @param firstNode first node of the strip
 * @param offsets the offsets of `count` nodes within the strip
 * @param lanes a bit for each lane to generate
 * @param scratchAt two tables with a row of STRIP_NODES words for each slot. The first holds the places. A row of the
 *   second holds the slot's random words, until placesToPeers replaces them with the moved ranks.
 */
function sampleStrip(
  outAt: number,
  firstNode: number,
  offsets: Uint8Array,
  count: number,
  lanes: number,
  bound: number,
  k: number,
  distinct: number,
  seed: number,
  tick: number,
  scratchAt: number,
): void {
  for (let slot = 0; slot < k; slot++) {
    const placesIndex = (scratchAt >>> 2) + slot * STRIP_NODES;
    const randomIndex = placesIndex + k * STRIP_NODES;
    const wordsNeeded = offsets[count - 1]! + 1;
    rawLanes(
      4 * randomIndex,
      wordsNeeded,
      lanes,
      seed,
      STREAM | slot,
      tick,
      firstNode >>> STRIP_SHIFT,
    );
    const start = distinct !== 0 ? slot : 0;
    const candidateCount = bound - start;
    // choosePlaces does nearly all the work, but stops at a word that needs exact treatment and returns its i. The
    // loop body handles that one word, and the loop's update lets choosePlaces continue after it.
    let i = choosePlaces(placesIndex, randomIndex, offsets, 0, count, candidateCount, start);
    for (
      ;
      i < count;
      i = choosePlaces(placesIndex, randomIndex, offsets, i + 1, count, candidateCount, start)
    ) {
      const word = u32[randomIndex + offsets[i]!]!;
      const isRejected = Math.imul(word, candidateCount) >>> 0 < rejectBelow(candidateCount);
      const node = firstNode + offsets[i]!;
      u32[placesIndex + i] =
        start +
        (isRejected
          ? drawBelow(seed, REDRAW | slot, tick, node, candidateCount)
          : mulHigh(word, candidateCount));
    }
    placesToPeers((outAt >>> 2) + slot, placesIndex, start, k, firstNode, offsets, count);
  }
}

/**
 * The fast way to map random words to places start .. start + candidateCount - 1. It computes the high half of the
 * product as a double. The loop makes no calls, so its values stay in registers.
 * @returns the first index from `from` on whose word needs exact treatment, or `count`
 */
function choosePlaces(
  placesIndex: number,
  randomIndex: number,
  offsets: Uint8Array,
  from: number,
  count: number,
  candidateCount: number,
  start: number,
): number {
  const words = u32;
  const ratio = candidateCount * TWO_TO_MINUS_32;
  const factor = candidateCount | 0;
  // A word needs exact treatment if the product's low half is below rejectBelow, or within ROUNDING of 2^32, where the
  // double may round up. Adding ROUNDING wraps the second case around to a small number, so one comparison finds both.
  const slowPathBelow = (rejectBelow(candidateCount) + ROUNDING) >>> 0;
  for (let i = from; i < count; i++) {
    const word = words[(randomIndex + offsets[i]!) | 0]!;
    if ((Math.imul(word, factor) + ROUNDING) >>> 0 < slowPathBelow) return i;
    words[(placesIndex + i) | 0] = ((word * ratio) | 0) + start;
  }
  return count;
}

/**
 * Turns one slot's places into peers, with one step of the shuffle for each listed node.
 * @param outIndex where the first node's peer goes; the next node's is k words further on
 * @param placesIndex this slot's row in the scratch of sampleStrip
 * @param start the place whose rank is moved. This many earlier slots are part of the same shuffle.
 */
function placesToPeers(
  outIndex: number,
  placesIndex: number,
  start: number,
  k: number,
  firstNode: number,
  offsets: Uint8Array,
  count: number,
): void {
  const words = u32;
  // The distance from a slot's place, in the first table of the scratch, to its moved rank in the second.
  const movedOffset = k << STRIP_SHIFT;
  const baseNode = firstNode | 0;
  for (let i = 0, at = outIndex | 0; i < count; i++, at = (at + k) | 0) {
    const cell = (placesIndex + i) | 0;
    const place = words[cell]!;
    let rank = place;
    let moved = start;
    // Find the ranks now at `place` and `start`: go through the earlier slots in order, so that the latest move wins.
    for (let slotsBack = start; slotsBack > 0; slotsBack--) {
      const earlierCell = (cell - (slotsBack << STRIP_SHIFT)) | 0;
      const earlierPlace = words[earlierCell]!;
      if (earlierPlace === place) rank = words[(earlierCell + movedOffset) | 0]!;
      if (earlierPlace === start) moved = words[(earlierCell + movedOffset) | 0]!;
    }
    if (k > 1) words[(cell + movedOffset) | 0] = moved;
    // A rank counts only the other nodes, so add 1 from the node's own id on. `+` of a boolean avoids a branch.
    words[at] = rank + +(rank >= (baseNode + offsets[i]!) >>> 0);
  }
}

/**
 * Samples graph neighbours for every node in a range of strips. With `distinct`, a node with at most k neighbours
 * receives all of them in random order. Unfilled slots are set to NO_PEER.
 * @param outAt     u32[strips * STRIP_NODES * k]
 * @param offsetsAt u32[nodes + 1], where each node's neighbours start in `targetsAt`
 * @param targetsAt u32[offsets[nodes]]
 * @param scratchAt u32[k * (STRIP_NODES + 2)]: a row of random words per slot, then 2 * k words for shuffleStep
 */
export function neighbourPeers(
  outAt: number,
  strip: number,
  strips: number,
  nodes: number,
  offsetsAt: number,
  targetsAt: number,
  k: number,
  distinct: number,
  seed: number,
  tick: number,
  scratchAt: number,
): void {
  for (let index = 0; index < strips; index++) {
    const count = Math.min(STRIP_NODES, nodes - (strip + index) * STRIP_NODES);
    neighboursOfStrip(
      outAt + index * k * STRIP_BYTES,
      strip + index,
      0,
      count,
      offsetsAt,
      targetsAt,
      k,
      distinct,
      seed,
      tick,
      scratchAt,
    );
  }
}

/** Like neighbourPeers with distinct peers, but only for the listed nodes, u32[count], ascending. */
export function neighbourPeersOf(
  outAt: number,
  nodesAt: number,
  count: number,
  offsetsAt: number,
  targetsAt: number,
  k: number,
  seed: number,
  tick: number,
  scratchAt: number,
): void {
  const nodes = nodesAt >>> 2;
  for (let next = 0; next < count;) {
    const from = next;
    const strip = u32[nodes + next]! >>> STRIP_SHIFT;
    while (next < count && u32[nodes + next]! >>> STRIP_SHIFT === strip) next++;
    neighboursOfStrip(
      outAt + 4 * k * from,
      strip,
      nodesAt + 4 * from,
      next - from,
      offsetsAt,
      targetsAt,
      k,
      1,
      seed,
      tick,
      scratchAt,
    );
  }
}

/** @param nodesAt a list of the strip's nodes, or 0 for its first `count` */
function neighboursOfStrip(
  outAt: number,
  strip: number,
  nodesAt: number,
  count: number,
  offsetsAt: number,
  targetsAt: number,
  k: number,
  distinct: number,
  seed: number,
  tick: number,
  scratchAt: number,
): void {
  const words = u32;
  const scratch = scratchAt >>> 2;
  const rowStarts = offsetsAt >>> 2;
  for (let slot = 0; slot < k; slot++) {
    rawWords(scratchAt + slot * STRIP_BYTES, STRIP_NODES, seed, STREAM | slot, tick, strip);
  }
  const firstNode = strip * STRIP_NODES;
  let outIndex = outAt >>> 2;
  for (let index = 0; index < count; index++) {
    const i = nodesAt === 0 ? index : words[(nodesAt >>> 2) + index]! - firstNode;
    const row = words[rowStarts + firstNode + i]!;
    const degree = words[rowStarts + firstNode + i + 1]! - row;
    const targets = (targetsAt >>> 2) + row;
    for (let slot = 0; slot < k; slot++) {
      const start = distinct !== 0 ? slot : 0;
      if (start >= degree) {
        words[outIndex++] = NO_PEER;
        continue;
      }
      const candidateCount = degree - start;
      const word = words[scratch + slot * STRIP_NODES + i]!;
      const low = Math.imul(word, candidateCount) >>> 0;
      // The high half of the product: subtracting the exact low half and rounding removes the error of the double.
      let choice = ((word * candidateCount - low) * TWO_TO_MINUS_32 + 0.5) >>> 0;
      // rejectBelow is less than candidateCount, so the first test nearly always saves its division.
      if (low < candidateCount && low < rejectBelow(candidateCount)) {
        choice = drawBelow(seed, REDRAW | slot, tick, firstNode + i, candidateCount);
      }
      choice += start;
      // The shuffle turns the chosen place into a rank among the neighbours. Without one, the two are equal.
      if (distinct !== 0 && k > 1) choice = shuffleStep(scratch + k * STRIP_NODES, slot, choice, k);
      words[outIndex++] = words[targets + choice]!;
    }
  }
}

/**
 * One step of the shuffle for a single node: returns the rank now at `place`, and moves the rank at `slot` there.
 * @param placesIndex the start of 2 * k words: the place that each slot chose, then the rank that each moved there
 */
function shuffleStep(placesIndex: number, slot: number, place: number, k: number): number {
  const words = u32;
  let rank = place;
  let moved = slot;
  const end = placesIndex + slot;
  for (let at = placesIndex; at < end; at++) {
    if (words[at] === place) rank = words[at + k]!;
    if (words[at] === slot) moved = words[at + k]!;
  }
  words[end] = place;
  words[end + k] = moved;
  return rank;
}

/**
 * Chooses `k` numbers for one node from 0 .. candidates + excluded - 1, avoiding the excluded ones. They are distinct
 * unless `distinct` is 0.
 * @param outAt      u32[k]; k <= candidates where they are distinct
 * @param candidates how many numbers are not excluded, at least 1
 * @param excludedAt u32[excluded], ascending
 * @param scratchAt  u32[2 * k]
 */
export function ranksExcept(
  outAt: number,
  node: number,
  candidates: number,
  k: number,
  distinct: number,
  excludedAt: number,
  excluded: number,
  seed: number,
  tick: number,
  scratchAt: number,
): void {
  const words = u32;
  const list = excludedAt >>> 2;
  for (let slot = 0; slot < k; slot++) {
    const start = distinct !== 0 ? slot : 0;
    let rank = start + drawBelow(seed, SINGLE | slot, tick, node, candidates - start);
    if (distinct !== 0) rank = shuffleStep(scratchAt >>> 2, slot, rank, k);
    // The result is the rank plus the count of excluded numbers below the result, which a binary search finds. With 1
    // and 2 excluded, the ranks 0, 1, 2 give 0, 3, 4.
    let from = 0;
    let to = excluded;
    while (from < to) {
      const middle = (from + to) >>> 1;
      const candidatesBelow = words[list + middle]! - middle;
      if (candidatesBelow <= rank) from = middle + 1;
      else to = middle;
    }
    words[(outAt >>> 2) + slot] = rank + from;
  }
}
