/**
 * Pseudorandom permutations of 0 .. size - 1 that need no table, only a key of two words. They let each node go through
 * its peers in its own random order. One pass through all peers is an "epoch".
 *
 * The permutation is a Feistel network. It splits an index into two halves, index = left * rightRange + right, and adds
 * a hash of each half to the other in turn, which can be undone. The result may be `size` or more. The network is then
 * applied again, until the result is in range ("cycle walking").
 *
 * Names that end in `At` are byte addresses, and `>>> 2` turns one into an index of `u32`.
 * TypeScript version of assembly/kernels/permutation.ts. The halves are at most 2^16, so products are exact.
 */
import { u32 } from "./memory.js";
import { threefry, threefrySecond } from "./random.js";

/**
 * Random stream id for keys. Each (epoch, node) pair has its own key: threefry(seed, ORDER, epoch, node) returns its
 * first word, and threefrySecond() then returns the second.
 */
const ORDER = 0xd0000000;
/** Each round changes one half. This many are enough for pairs of positions to pass a chi-square test. */
const ROUNDS = 8;
const SMALL_SIZE_ROUNDS = 16;
/** Smaller sizes need SMALL_SIZE_ROUNDS. */
const SMALL_SIZE = 64;
const TWO_TO_MINUS_32 = 2 ** -32;

/**
 * Image of `index` under the permutation of (key0, key1).
 * @param size  1 .. 2^32 - 1
 * @param index 0 .. size - 1
 */
export function permute(index: number, size: number, key0: number, key1: number): number {
  const leftRange = leftRangeOf(size);
  return cycleWalk(index, size, leftRange, Math.ceil(size / leftRange), key0, key1);
}

/**
 * Images of the `count` indices from `first` on.
 * @param outAt u32[count rounded up to 4]
 * @param first first + count is at most `size`
 */
export function permuteRun(
  outAt: number,
  first: number,
  count: number,
  size: number,
  key0: number,
  key1: number,
): void {
  const leftRange = leftRangeOf(size);
  const rightRange = Math.ceil(size / leftRange);
  const words = u32;
  const out = outAt >>> 2;
  for (let k = 0; k < count; k++) {
    words[out + k] = cycleWalk(first + k, size, leftRange, rightRange, key0, key1);
  }
}

/** The index whose image under the permutation of (key0, key1) is `image`. */
export function permuteInverse(image: number, size: number, key0: number, key1: number): number {
  const leftRange = leftRangeOf(size);
  return cycleWalkBack(image, size, leftRange, Math.ceil(size / leftRange), key0, key1);
}

/**
 * For each node, the peer at `position` in its own permutation of all other nodes.
 * @param outAt    u32[count], for nodes from .. from + count - 1
 * @param bound    the number of other nodes, at least 1
 * @param epoch    each epoch uses a different permutation
 * @param position 0 .. bound - 1
 */
export function orderedPeers(
  outAt: number,
  from: number,
  count: number,
  bound: number,
  seed: number,
  epoch: number,
  position: number,
): void {
  const leftRange = leftRangeOf(bound);
  const rightRange = Math.ceil(bound / leftRange);
  const words = u32;
  const out = outAt >>> 2;
  for (let i = 0; i < count; i++) {
    const node = from + i;
    const key0 = threefry(seed, ORDER, epoch, node);
    const rank = cycleWalk(position, bound, leftRange, rightRange, key0, threefrySecond());
    // A rank counts only the other nodes, so skip the node itself. `+` of a boolean avoids a branch.
    words[out + i] = rank + +(rank >= node);
  }
}

/**
 * Like orderedPeers, for a list of nodes that are each at a different position.
 * @param placesAt u32[count rounded up to 4]: epoch * bound + position; overwritten with the peers
 * @param nodesAt  u32[count rounded up to 4]
 */
export function orderedPeersOf(
  placesAt: number,
  nodesAt: number,
  count: number,
  bound: number,
  seed: number,
): void {
  for (let i = 0; i < count; i++) {
    const place = u32[(placesAt >>> 2) + i]!;
    const node = u32[(nodesAt >>> 2) + i]!;
    const epoch = (place / bound) >>> 0;
    const position = place % bound;
    orderedPeers(placesAt + 4 * i, node, 1, bound, seed, epoch, position);
  }
}

/**
 * Like orderedPeers, for graph neighbours. The epoch is `index` / degree, and the position is the remainder.
 * @param outAt     u32[count]; receives `none` for a node without neighbours
 * @param offsetsAt u32[nodes + 1], where each node's neighbours start in `targetsAt`
 * @param targetsAt u32[offsets[nodes]]
 * @param index     0 .. 2^32 - 1
 */
export function orderedNeighbours(
  outAt: number,
  from: number,
  count: number,
  offsetsAt: number,
  targetsAt: number,
  seed: number,
  index: number,
  none: number,
): void {
  const words = u32;
  const out = outAt >>> 2;
  const offsets = offsetsAt >>> 2;
  const targets = targetsAt >>> 2;
  for (let i = 0; i < count; i++) {
    const node = from + i;
    const row = words[offsets + node]!;
    const degree = words[offsets + node + 1]! - row;
    let peer = none;
    if (degree !== 0) {
      const epoch = (index / degree) >>> 0;
      const key0 = threefry(seed, ORDER, epoch, node);
      const rank = permute(index - epoch * degree, degree, key0, threefrySecond());
      peer = words[targets + row + rank]!;
    }
    words[out + i] = peer;
  }
}

/** The range of the left half. A near-square split leaves few out-of-range pairs for cycle walking to skip. */
function leftRangeOf(size: number): number {
  return Math.ceil(Math.sqrt(size));
}

/** Applies the Feistel network until the result is below `size`. Round r hashes with key0 + r * keyStep. */
function cycleWalk(
  index: number,
  size: number,
  leftRange: number,
  rightRange: number,
  key0: number,
  key1: number,
): number {
  const keyStep = key1 | 1;
  const rounds = size < SMALL_SIZE ? SMALL_SIZE_ROUNDS : ROUNDS;
  let value = index;
  do {
    let left = (value / rightRange) | 0;
    let right = (value - left * rightRange) | 0;
    let roundKey = key0 | 0;
    for (let round = 0; round < rounds; round += 2) {
      left = wrapAround((left + hashBelow((right + roundKey) | 0, leftRange)) | 0, leftRange);
      roundKey = (roundKey + keyStep) | 0;
      right = wrapAround((right + hashBelow((left + roundKey) | 0, rightRange)) | 0, rightRange);
      roundKey = (roundKey + keyStep) | 0;
    }
    value = left * rightRange + right;
  } while (value >= size);
  return value;
}

/** The steps of cycleWalk in reverse. */
function cycleWalkBack(
  image: number,
  size: number,
  leftRange: number,
  rightRange: number,
  key0: number,
  key1: number,
): number {
  const keyStep = key1 | 1;
  const rounds = size < SMALL_SIZE ? SMALL_SIZE_ROUNDS : ROUNDS;
  let value = image;
  do {
    let left = (value / rightRange) | 0;
    let right = (value - left * rightRange) | 0;
    let roundKey = (key0 + Math.imul(keyStep, rounds - 1)) | 0;
    for (let round = 0; round < rounds; round += 2) {
      right = wrapAround(
        (right + rightRange - hashBelow((left + roundKey) | 0, rightRange)) | 0,
        rightRange,
      );
      roundKey = (roundKey - keyStep) | 0;
      left = wrapAround(
        (left + leftRange - hashBelow((right + roundKey) | 0, leftRange)) | 0,
        leftRange,
      );
      roundKey = (roundKey - keyStep) | 0;
    }
    value = left * rightRange + right;
  } while (value >= size);
  return value;
}

/** `sum` modulo `size`, for a sum below 2 * size, without a branch. */
function wrapAround(sum: number, size: number): number {
  const less = (sum - size) | 0;
  return (less + (size & (less >> 31))) | 0;
}

/** A value below `bound`; the word is mixed by lowbias32 (Wellons 2018, Hash Prospector). */
function hashBelow(word: number, bound: number): number {
  let mixed = Math.imul(word ^ (word >>> 16), 0x7feb352d);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x846ca68b);
  return (((mixed ^ (mixed >>> 16)) >>> 0) * bound * TWO_TO_MINUS_32) | 0;
}
