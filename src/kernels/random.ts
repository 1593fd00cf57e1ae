/**
 * Counter-based random numbers. Threefry hashes (seed, purpose, tick, node) into single values, and seeds four
 * interleaved xoshiro128++ lanes for bulk output. A "purpose" is an id that keeps different uses independent.
 * A node may choose several peers in a tick. The "slot" says which of them is being chosen, counting from 0.
 *
 * A random 32-bit word becomes an integer below `bound` by Lemire's method (2019). The high word of the 64-bit product
 * `word * bound` is the result. A low word below rejectBelow(bound) would bias it, so that sample is drawn again.
 *
 * A name that is `at` or ends in `At` is a byte address in the shared memory; `>>> 2` turns it into an index of `u32`.
 * TypeScript version of assembly/kernels/random.ts.
 */
import { mulHigh, u32 } from "./memory.js";

/** Random words per block. Node v uses word v % BLOCK_WORDS of block v / BLOCK_WORDS. */
export const BLOCK_WORDS = 1024;
/**
 * Purpose of the random value that replaces a rejected or repeated peer. Its low bits are filled in as follows:
 *
 *     bits 27 .. 18        bits 17 .. 8           bits 7 .. 0
 *     salt (see redraw)    attempt of drawBelow   slot
 */
const REDRAW = 0x20000000;
/** Purpose of the random blocks for peers. The low byte holds the slot. */
const PEER = 0x10000000;
/**
 * A margin for the rounding error of multiplying two words as doubles, which is at most 2^10. The error can only carry
 * into the high word of the product if the low word is within this margin of 2^32.
 */
export const ROUNDING = 2048;
const TWO_TO_MINUS_32 = 2 ** -32;

/** Second output word of the last Threefry call. Kept signed, because V8 would heap-allocate a value above 2^31. */
let secondWord = 0;

/** First output word of Threefry-2x32-13 with key (key0, key1) and counter (counter0, counter1). */
export function threefry(key0: number, key1: number, counter0: number, counter1: number): number {
  return signedThreefry(key0, key1, counter0, counter1) >>> 0;
}

/** Like threefry, but signed. */
function signedThreefry(key0: number, key1: number, counter0: number, counter1: number): number {
  const key2 = 0x1bd11bda ^ key0 ^ key1;
  let x0 = (counter0 + key0) | 0;
  let x1 = (counter1 + key1) | 0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 13) | (x1 >>> 19)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 15) | (x1 >>> 17)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 26) | (x1 >>> 6)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 6) | (x1 >>> 26)) ^ x0;
  x0 = (x0 + key1) | 0;
  x1 = (x1 + key2 + 1) | 0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 17) | (x1 >>> 15)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 29) | (x1 >>> 3)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 16) | (x1 >>> 16)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 24) | (x1 >>> 8)) ^ x0;
  x0 = (x0 + key2) | 0;
  x1 = (x1 + key0 + 2) | 0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 13) | (x1 >>> 19)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 15) | (x1 >>> 17)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 26) | (x1 >>> 6)) ^ x0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 6) | (x1 >>> 26)) ^ x0;
  x0 = (x0 + key0) | 0;
  x1 = (x1 + key1 + 3) | 0;
  x0 = (x0 + x1) | 0;
  x1 = ((x1 << 17) | (x1 >>> 15)) ^ x0;
  secondWord = x1;
  return x0;
}

/** Second output word of the preceding threefry call on this thread. */
export function threefrySecond(): number {
  return secondWord >>> 0;
}

/**
 * Both words of threefry(seed, purpose, tick, node) for each node of a list.
 * @param firstAt, secondAt, nodesAt u32[count], count a multiple of 4
 */
export function threefryOfNodes(
  firstAt: number,
  secondAt: number,
  nodesAt: number,
  count: number,
  seed: number,
  purpose: number,
  tick: number,
): void {
  for (let k = 0; k < count; k++) {
    u32[(firstAt >>> 2) + k] = threefry(seed, purpose, tick, u32[(nodesAt >>> 2) + k]!);
    u32[(secondAt >>> 2) + k] = threefrySecond();
  }
}

/** Lemire's rejection threshold, 2^32 mod `bound`. A sample is rejected if the low word of its product is below it. */
export function rejectBelow(bound: number): number {
  return ((-bound >>> 0) % (bound >>> 0)) >>> 0;
}

/**
 * Unbiased random integer below `bound` for one node, independent of the block streams.
 * @param purpose the purpose of the value; bits 8..17 are used here to count attempts
 * @param bound 1 .. 2^32 - 1
 */
export function drawBelow(
  seed: number,
  purpose: number,
  tick: number,
  node: number,
  bound: number,
): number {
  for (let attempt = 0; ; attempt++) {
    const word = signedThreefry(seed, purpose | (attempt << 8), tick, node);
    const low = Math.imul(word, bound) >>> 0;
    // The threshold is always below `bound`, so testing `bound` first usually avoids a slow division.
    if (low >= bound || low >= rejectBelow(bound)) return mulHigh(word, bound);
  }
}

/**
 * Fills u32[1024] at `at` with the raw words of one block.
 * @param tick the tick that the values are for
 * @param block index of the block of nodes
 */
export function rawBlock(
  at: number,
  seed: number,
  purpose: number,
  tick: number,
  block: number,
): void {
  rawWords(at, BLOCK_WORDS, seed, purpose, tick, block);
}

/**
 * Fills u32[count] at `at` with the first words of a stream; rawBlock gives its first 1024.
 * @param count  a multiple of 4
 * @param stream which of the streams of (seed, purpose, tick), 0 .. 2^29 - 1
 */
export function rawWords(
  at: number,
  count: number,
  seed: number,
  purpose: number,
  tick: number,
  stream: number,
): void {
  rawLanes(at, count, 0b1111, seed, purpose, tick, stream);
}

/**
 * Like rawWords, but writes only the words of some lanes. Word i belongs to lane i mod 4.
 * @param lanes a bit for each lane
 */
export function rawLanes(
  at: number,
  count: number,
  lanes: number,
  seed: number,
  purpose: number,
  tick: number,
  stream: number,
): void {
  const words = u32;
  const first = at >>> 2;
  const end = (first + count) | 0;
  // Handles one lane after another, so that the state of a lane stays in registers. Two lanes at once take 50 % longer.
  for (let lane = 0; lane < 4; lane++) {
    if (((lanes >>> lane) & 1) === 0) continue;
    // Two Threefry calls seed the lane's xoshiro128++ state a, b, c, d. Each stream thus owns 4 * 2 counter values.
    const counter = (stream << 3) | (lane << 1);
    let a = signedThreefry(seed, purpose, tick, counter) | 0;
    let b = secondWord | 0;
    let c = signedThreefry(seed, purpose, tick, counter | 1) | 0;
    let d = secondWord | 0;
    for (let p = (first + lane) | 0; p < end; p = (p + 4) | 0) {
      const sum = (a + d) | 0;
      words[p] = (((sum << 7) | (sum >>> 25)) + a) | 0;
      const t = b << 9;
      c ^= a;
      d ^= b;
      b ^= c;
      a ^= d;
      c ^= t;
      d = (d << 11) | (d >>> 21);
    }
  }
}

/**
 * Fills u32[1024] at `at` with one peer per node of the block: uniform over all other nodes.
 * Peers of slot k differ from those of slots 0..k-1, whose blocks directly precede `at`.
 * @param nodes 2 .. 2^32 - 1
 * @param slot  which of the node's `fanout` peers, 0 .. 63
 */
export function peerBlock(
  at: number,
  nodes: number,
  seed: number,
  slot: number,
  tick: number,
  block: number,
): void {
  const bound = (nodes - 1) >>> 0;
  const reject = rejectBelow(bound);
  const firstNode = block * BLOCK_WORDS;
  rawBlock(at, seed, PEER | slot, tick, block);
  const words = u32;
  const start = at >>> 2;
  const ratio = bound * TWO_TO_MINUS_32;
  const slowPathBelow = (reject + ROUNDING) >>> 0;
  for (let i = 0; i < BLOCK_WORDS; i++) {
    const cell = (start + i) | 0;
    const node = (firstNode + i) >>> 0;
    const word = words[cell]!;
    const low = Math.imul(word, bound);
    // The high word of word * bound, computed quickly with doubles.
    let peer = (word * ratio) >>> 0;
    // One comparison detects two rare cases. If `low` is below `reject`, the sample is biased. If `low` is within
    // ROUNDING of 2^32, the sum wraps around to a small value; the double may then have rounded up.
    if ((low + ROUNDING) >>> 0 < slowPathBelow) {
      const isRejected = low >>> 0 < reject;
      const exactPeer = isRejected
        ? drawBelow(seed, REDRAW | slot, tick, node, bound)
        : mulHigh(word, bound);
      peer = exactPeer >>> 0;
    }
    // Skipping the node itself keeps the choice uniform over the others. `+` of a boolean avoids a branch.
    words[cell] = peer + +(peer >= node);
  }
  if (hasRepeats(start, slot)) makeDistinct(start, bound, seed, slot, tick, firstNode);
}

/** Draws another peer for `node`. Each `salt`, 0 .. 1023, gives an independent one. */
function redraw(
  seed: number,
  slot: number,
  tick: number,
  node: number,
  bound: number,
  salt: number,
): number {
  const peer = drawBelow(seed, REDRAW | (salt << 18) | slot, tick, node, bound);
  return peer >= node ? peer + 1 : peer;
}

/** Replaces each peer that its node already has in an earlier slot. The peers of `slot` begin at u32[start]. */
function makeDistinct(
  start: number,
  bound: number,
  seed: number,
  slot: number,
  tick: number,
  firstNode: number,
): void {
  for (let i = 0; i < BLOCK_WORDS; i++) {
    let salt = 1;
    while (isRepeated(start + i, slot)) {
      u32[start + i] = redraw(seed, slot, tick, firstNode + i, bound, salt++);
    }
  }
}

/** Whether any node's peer duplicates an earlier slot. A cheap pre-check: duplicates are rare in large networks. */
function hasRepeats(start: number, slot: number): boolean {
  const words = u32;
  // A node's peer in an earlier slot lies a whole number of blocks before `cell`.
  for (let distance = slot * BLOCK_WORDS; distance > 0; distance -= BLOCK_WORDS) {
    for (let cell = start; cell < start + BLOCK_WORDS; cell++) {
      if (words[cell] === words[cell - distance]) return true;
    }
  }
  return false;
}

function isRepeated(cell: number, slot: number): boolean {
  const peer = u32[cell]!;
  for (let earlier = 1; earlier <= slot; earlier++) {
    if (u32[cell - earlier * BLOCK_WORDS] === peer) return true;
  }
  return false;
}

/**
 * Sets out[i] to a cheap hash of a[i] and b[i], with the two words `first` and `second` as its key. The three arrays
 * are u32[count]. This is the batch form of `mixed` in assembly/runtime/numbers/short-random.ts.
 */
export function mixWords(
  outAt: number,
  aAt: number,
  bAt: number,
  count: number,
  first: number,
  second: number,
): void {
  const words = u32;
  const out = outAt >>> 2;
  const a = aAt >>> 2;
  const b = bAt >>> 2;
  for (let i = 0; i < count; i++) {
    let h = words[a + i]! ^ first;
    h = Math.imul(h ^ (h >>> 16), 0x7feb352d);
    h = Math.imul(h ^ (h >>> 15) ^ Math.imul(words[b + i]!, 0x9e3779b1) ^ second, 0x846ca68b);
    h = Math.imul(h ^ (h >>> 16), 0x7feb352d);
    words[out + i] = h ^ (h >>> 16);
  }
}
