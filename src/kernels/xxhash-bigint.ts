/**
 * XXH64 with BigInts, the form for V8. xxh64-steps.ts explains the stages. 64-bit values are passed as two 32-bit
 * halves: a function returns the low half of its hash, and xxh64High then gives the high half. `at` and `stateAt` are
 * byte addresses. The "tail" is the input after the last whole stripe.
 * V8 allocates a BigInt that lives across a loop or a call, so the arithmetic is inlined and kept in typed arrays.
 */
import { bytesView, getU8, u64, u8 } from "./memory.js";
import {
  absorbStripes,
  finish,
  hashPair,
  hashStripes,
  mergeLanes,
  PRIME_1,
  PRIME_2,
  PRIME_3,
  PRIME_4,
  PRIME_5,
} from "./xxh64-steps.js";

const STRIPE_BYTES = 32;

/** The hash that is being computed or was computed last, and its two halves. */
const hash = new BigUint64Array(1);
const halves = new Uint32Array(hash.buffer);
const lanes = new BigUint64Array(4);
/** Input that is not at an aligned address is copied here, to be read as 64-bit words. */
const aligned = new BigUint64Array(128);
const alignedBytes = new Uint8Array(aligned.buffer);

/** Hash of `bytes` bytes at `at`, which needs no alignment. */
export function xxh64(at: number, bytes: number, seedLow: number, seedHigh: number): number {
  const tailBytes = bytes % STRIPE_BYTES;
  const tailAt = at + bytes - tailBytes;
  if (bytes >= STRIPE_BYTES) {
    startLanes(seedLow, seedHigh);
    absorb(at, tailAt);
    mergeLanes(hash, 0, lanes);
  } else {
    hash[0] = BigInt.asUintN(64, BigInt(seedLow >>> 0) + (BigInt(seedHigh >>> 0) << 32n) + PRIME_5);
  }
  return hashTail(tailAt, tailBytes, bytes);
}

/**
 * Starts a streaming hash. The total input must be at least 32 bytes.
 * @param stateAt u64[4], aligned to 8, which holds the lanes between calls
 */
export function xxh64Start(stateAt: number, seedLow: number, seedHigh: number): void {
  startLanes(seedLow, seedHigh);
  u64.set(lanes, stateAt >>> 3);
}

/** Absorbs one more piece; `bytes` is a multiple of 32. */
export function xxh64Absorb(stateAt: number, at: number, bytes: number): void {
  loadLanes(stateAt);
  absorb(at, at + bytes);
  u64.set(lanes, stateAt >>> 3);
}

/**
 * Finishes a streaming hash with the last `rest` bytes (fewer than 32) at `at`.
 * @param bytes the total length
 */
export function xxh64End(stateAt: number, at: number, rest: number, bytes: number): number {
  loadLanes(stateAt);
  mergeLanes(hash, 0, lanes);
  return hashTail(at, rest, bytes);
}

/** Hash of the 8 bytes of one little-endian 64-bit word; equals xxh64 over them. */
export function xxh64Of8(low: number, high: number, seedLow: number, seedHigh: number): number {
  const seed = BigInt.asUintN(64, BigInt(seedLow >>> 0) + (BigInt(seedHigh >>> 0) << 32n));
  // As in hashTail, mix the word into the starting hash, seed + PRIME_5 + length. The last three steps are `finish`.
  let h = BigInt.asUintN(64, (BigInt(low >>> 0) + (BigInt(high >>> 0) << 32n)) * PRIME_2);
  h = BigInt.asUintN(64, (seed + PRIME_5 + 8n) ^ (((h << 31n) | (h >> 33n)) * PRIME_1));
  h = BigInt.asUintN(64, ((h << 27n) | (h >> 37n)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (h >> 33n)) * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (h >> 29n)) * PRIME_3);
  hash[0] = BigInt.asUintN(64, h ^ (h >> 32n));
  return halves[0]!;
}

/** Hash of the 16 bytes of two little-endian 64-bit words, seed 0; equals xxh64 over them. */
export function xxh64Of16(low0: number, high0: number, low1: number, high1: number): number {
  aligned[0] = BigInt.asUintN(64, BigInt(low0 >>> 0) + (BigInt(high0 >>> 0) << 32n));
  aligned[1] = BigInt.asUintN(64, BigInt(low1 >>> 0) + (BigInt(high1 >>> 0) << 32n));
  hashPair(hash, 0, aligned, 0, 1);
  return halves[0]!;
}

/** High half of the preceding hash on this thread. */
export function xxh64High(): number {
  return halves[1]!;
}

/** Hashes `count` cells (indexes of `u64`), from `from` on, into the cell `at`. `count` is 2 or a multiple of 4. */
export function hashCells(at: number, from: number, count: number): void {
  if (count === 2) hashPair(u64, at, u64, from, from + 1);
  else hashStripes(u64, at, from, count);
}

/**
 * Adds the hash of the cells `key` and `version` to the cell `at`. It and removeItemHash repeat hashPair, because with
 * a call, a branch or a factor for the sign, V8 takes a quarter longer or more to fill or to update a tree.
 */
export function addItemHash(at: number, key: number, version: number): void {
  const cells = u64;
  const a = BigInt.asUintN(64, cells[key]! * PRIME_2);
  const b = BigInt.asUintN(64, cells[version]! * PRIME_2);
  let h = BigInt.asUintN(64, (PRIME_5 + 16n) ^ (((a << 31n) | (a >> 33n)) * PRIME_1));
  h = BigInt.asUintN(64, ((h << 27n) | (h >> 37n)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, h ^ (((b << 31n) | (b >> 33n)) * PRIME_1));
  h = BigInt.asUintN(64, ((h << 27n) | (h >> 37n)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (h >> 33n)) * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (h >> 29n)) * PRIME_3);
  cells[at] = BigInt.asUintN(64, cells[at]! + (h ^ (h >> 32n)));
}

/** Undoes addItemHash. */
export function removeItemHash(at: number, key: number, version: number): void {
  const cells = u64;
  const a = BigInt.asUintN(64, cells[key]! * PRIME_2);
  const b = BigInt.asUintN(64, cells[version]! * PRIME_2);
  let h = BigInt.asUintN(64, (PRIME_5 + 16n) ^ (((a << 31n) | (a >> 33n)) * PRIME_1));
  h = BigInt.asUintN(64, ((h << 27n) | (h >> 37n)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, h ^ (((b << 31n) | (b >> 33n)) * PRIME_1));
  h = BigInt.asUintN(64, ((h << 27n) | (h >> 37n)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (h >> 33n)) * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (h >> 29n)) * PRIME_3);
  cells[at] = BigInt.asUintN(64, cells[at]! - (h ^ (h >> 32n)));
}

function startLanes(seedLow: number, seedHigh: number): void {
  const seed = BigInt.asUintN(64, BigInt(seedLow >>> 0) + (BigInt(seedHigh >>> 0) << 32n));
  lanes[0] = BigInt.asUintN(64, seed + PRIME_1 + PRIME_2);
  lanes[1] = BigInt.asUintN(64, seed + PRIME_2);
  lanes[2] = seed;
  lanes[3] = BigInt.asUintN(64, seed - PRIME_1);
}

function loadLanes(stateAt: number): void {
  for (let lane = 0; lane < 4; lane++) lanes[lane] = u64[(stateAt >>> 3) + lane]!;
}

/** Absorbs the whole stripes between the addresses `at` and `end` into the lanes. */
function absorb(at: number, end: number): void {
  if ((at & 7) === 0) {
    absorbStripes(lanes, u64, at >>> 3, end >>> 3);
    return;
  }
  for (let p = at; p < end; p += alignedBytes.length) {
    const bytes = Math.min(alignedBytes.length, end - p);
    alignedBytes.set(u8.subarray(p, p + bytes));
    absorbStripes(lanes, aligned, 0, bytes >>> 3);
  }
}

/** Completes `hash`: adds the total length, mixes in the tail in pieces of 8, 4 and 1 bytes, and scrambles the bits. */
function hashTail(at: number, tailBytes: number, totalBytes: number): number {
  const end = at + tailBytes;
  let p = at;
  hash[0] = BigInt.asUintN(64, hash[0]! + BigInt(totalBytes >>> 0));
  for (; p + 8 <= end; p += 8) {
    const word = BigInt.asUintN(64, bytesView.getBigUint64(p, true) * PRIME_2);
    const h: bigint = BigInt.asUintN(64, hash[0] ^ (((word << 31n) | (word >> 33n)) * PRIME_1));
    hash[0] = BigInt.asUintN(64, ((h << 27n) | (h >> 37n)) * PRIME_1 + PRIME_4);
  }
  if (p + 4 <= end) {
    const h = BigInt.asUintN(64, hash[0] ^ (BigInt(bytesView.getUint32(p, true)) * PRIME_1));
    hash[0] = BigInt.asUintN(64, ((h << 23n) | (h >> 41n)) * PRIME_2 + PRIME_3);
    p += 4;
  }
  for (; p < end; p++) {
    const h: bigint = BigInt.asUintN(64, hash[0] ^ (BigInt(getU8(p, 0)) * PRIME_5));
    hash[0] = BigInt.asUintN(64, ((h << 11n) | (h >> 53n)) * PRIME_1);
  }
  finish(hash, 0);
  return halves[0]!;
}
