/**
 * Keyed permutations of 0 .. size - 1 that need no table (Black, Rogaway 2002, Ciphers with Arbitrary Finite Domains,
 * section 5). They are not cryptographically secure.
 *
 * An index is split into a pair: index = left * rightRange + right, where both ranges are about sqrt(size). A Feistel
 * network scrambles the pair. Each round adds a keyed hash of one side to the other side, modulo that side's range,
 * and so can be undone. The key of round r is key0 + r * (key1 | 1).
 *
 * There may be more pairs than indices: size 10 has 4 * 3 pairs. A result of 10 or 11 is then scrambled again, until it
 * is in range. This is called cycle walking.
 *
 * A node's key is the two words of one random draw: `threefry` returns key0, and `threefrySecond` then returns key1.
 * Twin: src/kernels/permutation.ts.
 */
import { threefry, threefrySecond } from "./random";

/** Random stream id for permutation keys. Each (epoch, node) pair has its own key. */
const ORDER: u32 = 0xd0000000;
/** Feistel rounds, half for each side. With this many, the images of two indices pass a chi-square test (measured). */
const ROUNDS: u32 = 8;
const SMALL_SIZE_ROUNDS: u32 = 16;
/** Smaller sizes need SMALL_SIZE_ROUNDS. */
const SMALL_SIZE: u32 = 64;

/**
 * Image of `index` under the permutation of (key0, key1).
 * @param size  1 .. 2^32 - 1
 * @param index 0 .. size - 1
 */
export function permute(index: u32, size: u32, key0: u32, key1: u32): u32 {
  const leftRange = leftRangeOf(size);
  return cycleWalk(index, size, leftRange, (size - 1) / leftRange + 1, key0, key1);
}

/**
 * Images of the `count` indices from `first` on, four at a time.
 * @param outAt u32[count rounded up to 4]
 * @param first first + count is at most `size`
 */
export function permuteRun(
  outAt: u32, first: u32, count: u32, size: u32, key0: u32, key1: u32,
): void {
  const leftRange = leftRangeOf(size);
  const rightRange = (size - 1) / leftRange + 1;
  if (size < SMALL_SIZE) {
    for (let k: u32 = 0; k < count; k++) {
      store<u32>(outAt + (k << 2), cycleWalk(first + k, size, leftRange, rightRange, key0, key1));
    }
    return;
  }
  // First split the indices into pairs. Each output word holds a pair: 16 bits of left above 16 bits of right.
  const rightRanges = i32x4.splat(rightRange);
  const end = outAt + (count << 2);
  for (let k: u32 = 0; k < count; k += 4) {
    const firstLeft = (first + k) / rightRange;
    const right = i32x4.add(i32x4.splat(first + k - firstLeft * rightRange), i32x4(0, 1, 2, 3));
    // Where `right` overflows its range, carry 1 into `left`. A true lane is -1, so subtracting it adds 1.
    const left = i32x4.sub(i32x4.splat(firstLeft), i32x4.ge_u(right, rightRanges));
    v128.store(outAt + (k << 2), v128.or(i32x4.shl(left, 16), wrapAroundLanes(right, rightRanges)));
  }
  // Run each round over all pairs before the next. The CPU can overlap the work on different pairs, but not the rounds
  // of one pair. Each round swaps the halves of a word, so that the side to change is always the high half.
  for (let round: u32 = 0; round < ROUNDS; round++) {
    const keys = i32x4.splat(key0 + round * (key1 | 1));
    const bounds = i32x4.splat((round & 1) == 0 ? leftRange : rightRange);
    for (let at = outAt; at < end; at += 16) {
      // (high, low) becomes (low, high + hash of low).
      const lowShiftedUp = i32x4.shl(v128.load(at), 16);
      const high: v128 = i32x4.shr_u(v128.load(at), 16);
      const low: v128 = i32x4.shr_u(lowShiftedUp, 16);
      const sum = i32x4.add(high, hashBelowLanes(i32x4.add(low, keys), bounds));
      v128.store(at, v128.or(lowShiftedUp, wrapAroundLanes(sum, bounds)));
    }
  }
  // Turn the pairs back into indices, and then cycle-walk the few that are out of range.
  for (let at = outAt; at < end; at += 16) {
    const pairs = v128.load(at);
    v128.store(at, i32x4.add(i32x4.mul(i32x4.shr_u(pairs, 16), rightRanges), v128.and(pairs, i32x4.splat(0xffff))));
  }
  for (let at = outAt; at < end; at += 4) {
    const image = load<u32>(at);
    if (image >= size) store<u32>(at, cycleWalk(image, size, leftRange, rightRange, key0, key1));
  }
}

/** The index whose image under the permutation of (key0, key1) is `image`. */
export function permuteInverse(image: u32, size: u32, key0: u32, key1: u32): u32 {
  const leftRange = leftRangeOf(size);
  return cycleWalkBack(image, size, leftRange, (size - 1) / leftRange + 1, key0, key1);
}

/**
 * For each node, the peer at `position` in its own permutation of all other nodes.
 * @param outAt    u32[count], for nodes from .. from + count - 1
 * @param bound    nodes - 1, at least 1
 * @param epoch    number of the pass through all peers; each uses a different permutation
 * @param position 0 .. bound - 1
 */
export function orderedPeers(
  outAt: u32, from: u32, count: u32, bound: u32, seed: u32, epoch: u32, position: u32,
): void {
  const leftRange = leftRangeOf(bound);
  const rightRange = (bound - 1) / leftRange + 1;
  for (let i: u32 = 0; i < count; i++) {
    const node = from + i;
    const key0 = threefry(seed, ORDER, epoch, node);
    const rank = cycleWalk(position, bound, leftRange, rightRange, key0, threefrySecond());
    // A rank counts only the other nodes, so skip the node itself.
    store<u32>(outAt + (i << 2), rank + u32(rank >= node));
  }
}

/**
 * Like orderedPeers, for a list of nodes that are each at a different position. Handles four nodes at a time.
 * @param turnsAt u32[count rounded up to 4]: each node's turn, which is epoch * bound + position. The turns are
 *                 overwritten with the peers.
 * @param nodesAt  u32[count rounded up to 4]
 */
export function orderedPeersOf(turnsAt: u32, nodesAt: u32, count: u32, bound: u32, seed: u32): void {
  const leftRange = leftRangeOf(bound);
  const rightRange = (bound - 1) / leftRange + 1;
  for (let k: u32 = 0; k < count; k += 4) {
    const at = turnsAt + (k << 2);
    const nodes = v128.load(nodesAt + (k << 2));
    const ranks = rankLanes(at, nodesAt + (k << 2), bound, leftRange, rightRange, seed);
    if (bound >= SMALL_SIZE && i32x4.all_true(i32x4.lt_u(ranks, i32x4.splat(bound)))) {
      // Skip the node itself. A true lane is -1, so subtracting it adds 1.
      v128.store(at, i32x4.sub(ranks, i32x4.ge_u(ranks, nodes)));
      continue;
    }
    // A small size needs more rounds, and an out-of-range rank needs cycle walking: redo the four nodes one by one.
    for (let i = k; i < min<u32>(count, k + 4); i++) {
      const turn = load<u32>(turnsAt + (i << 2));
      orderedPeers(turnsAt + (i << 2), load<u32>(nodesAt + (i << 2)), 1, bound, seed, turn / bound, turn % bound);
    }
  }
}

/**
 * Scrambles the positions of four nodes once, each with its own key. The results are ranks (indices among the other
 * nodes). There is no cycle walking, so they may be out of range.
 */
function rankLanes(turnsAt: u32, nodesAt: u32, bound: u32, leftRange: u32, rightRange: u32, seed: u32): v128 {
  let left = i32x4.splat(0);
  let right = left;
  let keys = left;
  let keySteps = left;
  for (let offset: u32 = 0; offset < 16; offset += 4) {
    const turn = load<u32>(turnsAt + offset);
    left = shiftIn(left, (turn % bound) / rightRange);
    right = shiftIn(right, (turn % bound) % rightRange);
    keys = shiftIn(keys, threefry(seed, ORDER, turn / bound, load<u32>(nodesAt + offset)));
    keySteps = shiftIn(keySteps, threefrySecond() | 1);
  }
  return feistelLanes(left, right, i32x4.splat(leftRange), i32x4.splat(rightRange), keys, keySteps);
}

/** Drops the first lane, and appends a word. */
function shiftIn(lanes: v128, word: u32): v128 {
  return v128.shuffle<i32>(lanes, i32x4.splat(word), 1, 2, 3, 4);
}

/**
 * Like orderedPeers, for graph neighbours. The epoch is `index` / degree, and the position is the remainder.
 * @param outAt     u32[count]; receives `none` for a node without neighbours
 * @param offsetsAt u32[nodes + 1], where each node's neighbours start in `targetsAt`
 * @param targetsAt u32[offsets[nodes]]
 * @param index     0 .. 2^32 - 1
 */
export function orderedNeighbours(
  outAt: u32, from: u32, count: u32, offsetsAt: u32, targetsAt: u32, seed: u32, index: u32,
  none: u32,
): void {
  for (let i: u32 = 0; i < count; i++) {
    const node = from + i;
    const start = load<u32>(offsetsAt + (node << 2));
    const degree = load<u32>(offsetsAt + (node << 2), 4) - start;
    let peer = none;
    if (degree != 0) {
      const epoch = index / degree;
      const key0 = threefry(seed, ORDER, epoch, node);
      const rank = permute(index - epoch * degree, degree, key0, threefrySecond());
      peer = load<u32>(targetsAt + ((start + rank) << 2));
    }
    store<u32>(outAt + (i << 2), peer);
  }
}

/** How many values the left side has. The right side has ceil(size / leftRange), so few pairs are out of range. */
function leftRangeOf(size: u32): u32 {
  return <u32>Math.ceil(Math.sqrt(<f64>size));
}

/** Applies the Feistel network until the result is below `size`. An index is left * rightRange + right. */
function cycleWalk(index: u32, size: u32, leftRange: u32, rightRange: u32, key0: u32, key1: u32): u32 {
  const keyStep = key1 | 1;
  const rounds = size < SMALL_SIZE ? SMALL_SIZE_ROUNDS : ROUNDS;
  do {
    let left = index / rightRange;
    let right = index - left * rightRange;
    let key = key0;
    for (let round: u32 = 0; round < rounds; round += 2) {
      left = wrapAround(left + hashBelow(right + key, leftRange), leftRange);
      key += keyStep;
      right = wrapAround(right + hashBelow(left + key, rightRange), rightRange);
      key += keyStep;
    }
    index = left * rightRange + right;
  } while (index >= size);
  return index;
}

/** One iteration of cycleWalk for four pairs, for sizes from SMALL_SIZE on. */
function feistelLanes(left: v128, right: v128, leftRange: v128, rightRange: v128, keys: v128, keySteps: v128): v128 {
  for (let round: u32 = 0; round < ROUNDS; round += 2) {
    left = wrapAroundLanes(i32x4.add(left, hashBelowLanes(i32x4.add(right, keys), leftRange)), leftRange);
    keys = i32x4.add(keys, keySteps);
    right = wrapAroundLanes(i32x4.add(right, hashBelowLanes(i32x4.add(left, keys), rightRange)), rightRange);
    keys = i32x4.add(keys, keySteps);
  }
  return i32x4.add(i32x4.mul(left, rightRange), right);
}

/** The steps of cycleWalk in reverse. */
function cycleWalkBack(image: u32, size: u32, leftRange: u32, rightRange: u32, key0: u32, key1: u32): u32 {
  const keyStep = key1 | 1;
  const rounds = size < SMALL_SIZE ? SMALL_SIZE_ROUNDS : ROUNDS;
  do {
    let left = image / rightRange;
    let right = image - left * rightRange;
    let key = key0 + keyStep * (rounds - 1);
    for (let round: u32 = 0; round < rounds; round += 2) {
      right = wrapAround(right + rightRange - hashBelow(left + key, rightRange), rightRange);
      key -= keyStep;
      left = wrapAround(left + leftRange - hashBelow(right + key, leftRange), leftRange);
      key -= keyStep;
    }
    image = left * rightRange + right;
  } while (image >= size);
  return image;
}

/** `sum` modulo `size`, for a sum below 2 * size, without a branch. */
function wrapAround(sum: i32, size: i32): u32 {
  const less = sum - size;
  // `less >> 31` is all ones if `less` is negative, which adds `size` back.
  return less + (size & (less >> 31));
}

/** `wrapAround` for four sums. Below its size, a sum is the minimum, because the unsigned difference is huge. */
function wrapAroundLanes(sums: v128, sizes: v128): v128 {
  return i32x4.min_u(sums, i32x4.sub(sums, sizes));
}

/** `hashBelow` for four words. */
function hashBelowLanes(words: v128, bounds: v128): v128 {
  let mixed = i32x4.mul(v128.xor(words, i32x4.shr_u(words, 16)), i32x4.splat(0x7feb352d));
  mixed = i32x4.mul(v128.xor(mixed, i32x4.shr_u(mixed, 15)), i32x4.splat(0x846ca68b));
  mixed = v128.xor(mixed, i32x4.shr_u(mixed, 16));
  // Compute (mixed * bound) >>> 32: two 64-bit products per vector, whose upper halves are the odd 32-bit lanes.
  const low = i64x2.extmul_low_i32x4_u(mixed, bounds);
  const high = i64x2.extmul_high_i32x4_u(mixed, bounds);
  return v128.shuffle<i32>(low, high, 1, 3, 5, 7);
}

/** A value below `bound`; the word is mixed by lowbias32 (Wellons 2018, Hash Prospector). */
function hashBelow(word: u32, bound: u32): u32 {
  word = (word ^ (word >>> 16)) * 0x7feb352d;
  word = (word ^ (word >>> 15)) * 0x846ca68b;
  return <u32>((<u64>(word ^ (word >>> 16)) * <u64>bound) >>> 32);
}
