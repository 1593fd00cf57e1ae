/**
 * XXH64 on pairs of 32-bit integers, the form for engines that allocate every BigInt. xxhash-bigint.ts documents the
 * exports, and xxh64-steps.ts explains the stages.
 * A 64-bit value is `low` and `high`. A function returns the low half of its result, and leaves the other in `lastHigh`.
 */
import { bytesView, getU8, mulHigh, u32 } from "./memory.js";

// The primes of the XXH64 specification.
const P1_HIGH = 0x9e3779b1 | 0;
const P1_LOW = 0x85ebca87 | 0;
const P2_HIGH = 0xc2b2ae3d | 0;
const P2_LOW = 0x27d4eb4f;
const P3_HIGH = 0x165667b1;
const P3_LOW = 0x9e3779f9 | 0;
const P4_HIGH = 0x85ebca77 | 0;
const P4_LOW = 0xc2b2ae63 | 0;
const P5_HIGH = 0x27d4eb2f;
const P5_LOW = 0x165667c5;

const STRIPE_BYTES = 32;
/** The halves of the four lanes for the seed 0: P1 + P2, P2, 0 and -P1. */
const START = Int32Array.of(0xadc0b5d6, 0x60ea27ee, P2_LOW, P2_HIGH, 0, 0, 0x7a143579, 0x61c8864e);
/** By how many bits each lane is rotated when the lanes are merged. */
const MERGE_TURNS = Int32Array.of(1, 7, 12, 18);

let lastHigh = 0;
/** The low and the high half of each lane. */
const lanes = new Int32Array(8);

export function xxh64(at: number, bytes: number, seedLow: number, seedHigh: number): number {
  if (bytes < STRIPE_BYTES)
    return hashTail(sum(seedLow, seedHigh, P5_LOW, P5_HIGH), lastHigh, at, bytes, bytes);
  const tailBytes = bytes % STRIPE_BYTES;
  const tailAt = at + bytes - tailBytes;
  startLanes(seedLow, seedHigh);
  absorb(at, tailAt);
  return hashTail(mergeLanes(), lastHigh, tailAt, tailBytes, bytes);
}

export function xxh64Start(stateAt: number, seedLow: number, seedHigh: number): void {
  startLanes(seedLow, seedHigh);
  u32.set(lanes, stateAt >>> 2);
}

export function xxh64Absorb(stateAt: number, at: number, bytes: number): void {
  loadLanes(stateAt);
  absorb(at, at + bytes);
  u32.set(lanes, stateAt >>> 2);
}

export function xxh64End(stateAt: number, at: number, rest: number, bytes: number): number {
  loadLanes(stateAt);
  return hashTail(mergeLanes(), lastHigh, at, rest, bytes);
}

export function xxh64Of8(low: number, high: number, seedLow: number, seedHigh: number): number {
  const start = sum(seedLow, seedHigh, P5_LOW + 8, P5_HIGH);
  return finish(mixIn(start, lastHigh, low | 0, high | 0, true), lastHigh) >>> 0;
}

export function xxh64Of16(low0: number, high0: number, low1: number, high1: number): number {
  return hashPair(low0 | 0, high0 | 0, low1 | 0, high1 | 0) >>> 0;
}

export function xxh64High(): number {
  return lastHigh >>> 0;
}

export function hashCells(at: number, from: number, count: number): void {
  if (count === 2) {
    u32[2 * at] = hashTwoCells(from, from + 1);
  } else {
    for (let half = 0; half < 8; half++) lanes[half] = START[half]!;
    absorb(8 * from, 8 * (from + count));
    u32[2 * at] = finish(sum(mergeLanes(), lastHigh, 8 * count, 0), lastHigh);
  }
  u32[2 * at + 1] = lastHigh;
}

export function addItemHash(at: number, key: number, version: number): void {
  addToCell(at, hashTwoCells(key, version), lastHigh);
}

export function removeItemHash(at: number, key: number, version: number): void {
  const low = hashTwoCells(key, version);
  // In two's complement, -x is ~x + 1.
  addToCell(at, sum(~low, ~lastHigh, 1, 0), lastHigh);
}

function addToCell(at: number, low: number, high: number): void {
  u32[2 * at] = sum(low, high, u32[2 * at]! | 0, u32[2 * at + 1]! | 0);
  u32[2 * at + 1] = lastHigh;
}

function hashTwoCells(first: number, second: number): number {
  const words = u32;
  const a = 2 * first;
  const b = 2 * second;
  return hashPair(words[a]! | 0, words[a + 1]! | 0, words[b]! | 0, words[b + 1]! | 0);
}

/** The hash of 16 bytes with the seed 0. It stays signed, because an engine holds a number from 2^31 on as a double. */
function hashPair(low0: number, high0: number, low1: number, high1: number): number {
  const first = mixIn(P5_LOW + 16, P5_HIGH, low0, high0, true);
  return finish(mixIn(first, lastHigh, low1, high1, true), lastHigh);
}

function startLanes(seedLow: number, seedHigh: number): void {
  for (let half = 0; half < 8; half += 2) {
    lanes[half] = sum(seedLow, seedHigh, START[half]!, START[half + 1]!);
    lanes[half + 1] = lastHigh;
  }
}

function loadLanes(stateAt: number): void {
  for (let half = 0; half < 8; half++) lanes[half] = u32[(stateAt >>> 2) + half]!;
}

// The next three functions spell out `product`, because Firefox does not inline it, and then takes three times as long.
// For a prime whose low half has the 16-bit digits H and L, the high half of (low, high) * prime is:
//
//     middle = (low >>> 16) * L + ((low & 0xffff) * L >>> 16)
//     top    = ((low & 0xffff) * H + (middle & 0xffff) >>> 16) + (low >>> 16) * H + (middle >>> 16)
//     top + low * P_HIGH + high * P_LOW
//
// The digits are 0x85eb and 0xca87 for P1, 0x27d4 and 0xeb4f for P2, and 0x9e37 and 0x79f9 for P3.

/** For each 64-bit word between the two addresses: lane = rotl(lane + word * P2, 31) * P1. */
function absorb(at: number, end: number): void {
  const view = bytesView;
  for (let p = at, lane = 0; p < end; p += 8, lane = (lane + 2) & 7) {
    const word = view.getInt32(p, true);
    let middle = (Math.imul(word >>> 16, 0xeb4f) + (Math.imul(word & 0xffff, 0xeb4f) >>> 16)) | 0;
    let top = (Math.imul(word & 0xffff, 0x27d4) + (middle & 0xffff)) >>> 16;
    top += Math.imul(word >>> 16, 0x27d4) + (middle >>> 16) + Math.imul(word, P2_HIGH);
    const before = lanes[lane]!;
    const added = Math.imul(word, P2_LOW);
    const low = (before + added) | 0;
    const carry = ((before & added) | ((before | added) & ~low)) >>> 31;
    const high =
      (top + Math.imul(view.getInt32(p + 4, true), P2_LOW) + lanes[lane + 1]! + carry) | 0;

    const turned = (low << 31) | (high >>> 1);
    middle = (Math.imul(turned >>> 16, 0xca87) + (Math.imul(turned & 0xffff, 0xca87) >>> 16)) | 0;
    top = (Math.imul(turned & 0xffff, 0x85eb) + (middle & 0xffff)) >>> 16;
    top += Math.imul(turned >>> 16, 0x85eb) + (middle >>> 16) + Math.imul(turned, P1_HIGH);
    lanes[lane] = Math.imul(turned, P1_LOW);
    lanes[lane + 1] = (top + Math.imul((high << 31) | (low >>> 1), P1_LOW)) | 0;
  }
}

/** (hash ^ rotl(word * P2, 31) * P1) * P1 + P4, for a lane. For a word of the tail, the bracket is rotated by 27. */
function mixIn(
  hashLow: number,
  hashHigh: number,
  low: number,
  high: number,
  isTail: boolean,
): number {
  // (a, b) = word * P2
  let middle = (Math.imul(low >>> 16, 0xeb4f) + (Math.imul(low & 0xffff, 0xeb4f) >>> 16)) | 0;
  let top = (Math.imul(low & 0xffff, 0x27d4) + (middle & 0xffff)) >>> 16;
  top += Math.imul(low >>> 16, 0x27d4) + (middle >>> 16) + Math.imul(low, P2_HIGH);
  let b = (top + Math.imul(high, P2_LOW)) | 0;
  let a = Math.imul(low, P2_LOW);

  // (a, b) = hash ^ rotl((a, b), 31) * P1
  low = (a << 31) | (b >>> 1);
  middle = (Math.imul(low >>> 16, 0xca87) + (Math.imul(low & 0xffff, 0xca87) >>> 16)) | 0;
  top = (Math.imul(low & 0xffff, 0x85eb) + (middle & 0xffff)) >>> 16;
  top += Math.imul(low >>> 16, 0x85eb) + (middle >>> 16) + Math.imul(low, P1_HIGH);
  b = hashHigh ^ (top + Math.imul((b << 31) | (a >>> 1), P1_LOW));
  a = hashLow ^ Math.imul(low, P1_LOW);

  // (a, b) * P1 + P4
  low = isTail ? (a << 27) | (b >>> 5) : a;
  high = isTail ? (b << 27) | (a >>> 5) : b;
  middle = (Math.imul(low >>> 16, 0xca87) + (Math.imul(low & 0xffff, 0xca87) >>> 16)) | 0;
  top = (Math.imul(low & 0xffff, 0x85eb) + (middle & 0xffff)) >>> 16;
  top += Math.imul(low >>> 16, 0x85eb) + (middle >>> 16) + Math.imul(low, P1_HIGH);
  return sum(Math.imul(low, P1_LOW), (top + Math.imul(high, P1_LOW)) | 0, P4_LOW, P4_HIGH);
}

/** The avalanche. */
function finish(low: number, high: number): number {
  // hash = (hash ^ hash >>> 33) * P2
  low ^= high >>> 1;
  let middle = (Math.imul(low >>> 16, 0xeb4f) + (Math.imul(low & 0xffff, 0xeb4f) >>> 16)) | 0;
  let top = (Math.imul(low & 0xffff, 0x27d4) + (middle & 0xffff)) >>> 16;
  top += Math.imul(low >>> 16, 0x27d4) + (middle >>> 16) + Math.imul(low, P2_HIGH);
  high = (top + Math.imul(high, P2_LOW)) | 0;
  low = Math.imul(low, P2_LOW);

  // hash = (hash ^ hash >>> 29) * P3, and then hash ^ hash >>> 32
  low ^= (low >>> 29) | (high << 3);
  middle = (Math.imul(low >>> 16, 0x79f9) + (Math.imul(low & 0xffff, 0x79f9) >>> 16)) | 0;
  top = (Math.imul(low & 0xffff, 0x9e37) + (middle & 0xffff)) >>> 16;
  top += Math.imul(low >>> 16, 0x9e37) + (middle >>> 16) + Math.imul(low, P3_HIGH);
  lastHigh = (top + Math.imul(high ^ (high >>> 29), P3_LOW)) | 0;
  return Math.imul(low, P3_LOW) ^ lastHigh;
}

function mergeLanes(): number {
  let low = 0;
  lastHigh = 0;
  for (let lane = 0; lane < 4; lane++) {
    const turn = MERGE_TURNS[lane]!;
    const a = lanes[2 * lane]!;
    const b = lanes[2 * lane + 1]!;
    low = sum(low, lastHigh, (a << turn) | (b >>> (32 - turn)), (b << turn) | (a >>> (32 - turn)));
  }
  for (let half = 0; half < 8; half += 2)
    low = mixIn(low, lastHigh, lanes[half]!, lanes[half + 1]!, false);
  return low;
}

/** Completes a hash: adds the total length, mixes in the tail in pieces of 8, 4 and 1 bytes, and scrambles the bits. */
function hashTail(
  hashLow: number,
  hashHigh: number,
  at: number,
  tailBytes: number,
  totalBytes: number,
): number {
  const end = at + tailBytes;
  let p = at;
  let low = sum(hashLow, hashHigh, totalBytes | 0, 0);
  for (; p + 8 <= end; p += 8)
    low = mixIn(low, lastHigh, bytesView.getInt32(p, true), bytesView.getInt32(p + 4, true), true);
  if (p + 4 <= end) {
    const high = lastHigh;
    low ^= product(bytesView.getInt32(p, true), 0, P1_LOW, P1_HIGH);
    low = sum(turnedProduct(low, high ^ lastHigh, 23, P2_LOW, P2_HIGH), lastHigh, P3_LOW, P3_HIGH);
    p += 4;
  }
  for (; p < end; p++) {
    const high = lastHigh;
    low ^= product(getU8(p, 0), 0, P5_LOW, P5_HIGH);
    low = turnedProduct(low, high ^ lastHigh, 11, P1_LOW, P1_HIGH);
  }
  return finish(low, lastHigh) >>> 0;
}

function sum(aLow: number, aHigh: number, bLow: number, bHigh: number): number {
  const low = (aLow + bLow) | 0;
  // The top bits carry if both are set, or if one is set and that of the sum is not.
  const carry = ((aLow & bLow) | ((aLow | bLow) & ~low)) >>> 31;
  lastHigh = (aHigh + bHigh + carry) | 0;
  return low;
}

function product(low: number, high: number, byLow: number, byHigh: number): number {
  lastHigh = (mulHigh(low, byLow) + Math.imul(low, byHigh) + Math.imul(high, byLow)) | 0;
  return Math.imul(low, byLow);
}

/** rotl(value, turn) times a factor, for a turn of 1 to 31 bits. */
function turnedProduct(
  low: number,
  high: number,
  turn: number,
  byLow: number,
  byHigh: number,
): number {
  const back = 32 - turn;
  return product((low << turn) | (high >>> back), (high << turn) | (low >>> back), byLow, byHigh);
}
