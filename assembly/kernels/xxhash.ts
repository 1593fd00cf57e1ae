/**
 * XXH64 (xxHash specification 0.1.1, doc/xxhash_spec.md): a fast hash of bytes, not a cryptographic one.
 * A result is two words: functions return the low one, `xxh64High` reads the high one right after.
 * Twin: src/kernels/xxhash.ts.
 */
import { PRIME_1, PRIME_2, PRIME_3, PRIME_4, PRIME_5, absorbed8, finished, hash16, lanesMerged, round } from "../xxh64-steps";

/** High word of the last hash of this instance; read right after it, never across calls. */
let highWord: u32 = 0;

/**
 * Hash of `bytes` bytes at `at`, which needs no alignment.
 * @returns low word; the high word through xxh64High
 */
export function xxh64(at: u32, bytes: u32, seedLow: u32, seedHigh: u32): u32 {
  const seed = word64(seedLow, seedHigh);
  const rest = bytes & 31;
  const restAt = at + bytes - rest;
  if (bytes < 32) return finalHash(seed + PRIME_5, restAt, rest, bytes);
  let a = seed + PRIME_1 + PRIME_2, b = seed + PRIME_2, c = seed, d = seed - PRIME_1;
  for (; at < restAt; at += 32) {
    a = round(a, load<u64>(at));
    b = round(b, load<u64>(at, 8));
    c = round(c, load<u64>(at, 16));
    d = round(d, load<u64>(at, 24));
  }
  return finalHash(lanesMerged(a, b, c, d), restAt, rest, bytes);
}

/**
 * Starts a streaming hash. The total input must be at least 32 bytes.
 * @param stateAt u64[4], aligned to 8: the hash so far
 */
export function xxh64Start(stateAt: u32, seedLow: u32, seedHigh: u32): void {
  const seed = word64(seedLow, seedHigh);
  store<u64>(stateAt, seed + PRIME_1 + PRIME_2);
  store<u64>(stateAt, seed + PRIME_2, 8);
  store<u64>(stateAt, seed, 16);
  store<u64>(stateAt, seed - PRIME_1, 24);
}

/** Absorbs one more piece; `bytes` is a multiple of 32. */
export function xxh64Absorb(stateAt: u32, at: u32, bytes: u32): void {
  let a = load<u64>(stateAt), b = load<u64>(stateAt, 8);
  let c = load<u64>(stateAt, 16), d = load<u64>(stateAt, 24);
  for (const end = at + bytes; at < end; at += 32) {
    a = round(a, load<u64>(at));
    b = round(b, load<u64>(at, 8));
    c = round(c, load<u64>(at, 16));
    d = round(d, load<u64>(at, 24));
  }
  store<u64>(stateAt, a);
  store<u64>(stateAt, b, 8);
  store<u64>(stateAt, c, 16);
  store<u64>(stateAt, d, 24);
}

/**
 * Finishes a streaming hash with the last `rest` bytes (fewer than 32) at `at`.
 * @param bytes the total length
 * @returns low word; the high word through xxh64High
 */
export function xxh64End(stateAt: u32, at: u32, rest: u32, bytes: u32): u32 {
  const a = load<u64>(stateAt), b = load<u64>(stateAt, 8);
  const c = load<u64>(stateAt, 16), d = load<u64>(stateAt, 24);
  return finalHash(lanesMerged(a, b, c, d), at, rest, bytes);
}

/** Hash of the 8 bytes of one little-endian 64-bit word; equals xxh64 over them. */
export function xxh64Of8(low: u32, high: u32, seedLow: u32, seedHigh: u32): u32 {
  const hash = word64(seedLow, seedHigh) + PRIME_5 + 8;
  return splitWords(finished(absorbed8(hash, word64(low, high), PRIME_1, PRIME_2, PRIME_4), PRIME_2, PRIME_3));
}

/** Hash of the 16 bytes of two little-endian 64-bit words, seed 0; equals xxh64 over them. */
export function xxh64Of16(low0: u32, high0: u32, low1: u32, high1: u32): u32 {
  return splitWords(hash16(word64(low0, high0), word64(low1, high1), PRIME_1, PRIME_2, PRIME_3, PRIME_4));
}

/** High word of the preceding hash on this thread. */
export function xxh64High(): u32 {
  return highWord;
}

function word64(low: u32, high: u32): u64 {
  return <u64>low | (<u64>high << 32);
}

/** Adds the length, absorbs the last bytes (fewer than 32), and mixes. */
function finalHash(hash: u64, at: u32, rest: u32, bytes: u32): u32 {
  const end = at + rest;
  let p = at;
  hash += <u64>bytes;
  for (; p + 8 <= end; p += 8) hash = absorbed8(hash, load<u64>(p), PRIME_1, PRIME_2, PRIME_4);
  if (p + 4 <= end) {
    hash = rotl<u64>(hash ^ (<u64>load<u32>(p) * PRIME_1), 23) * PRIME_2 + PRIME_3;
    p += 4;
  }
  for (; p < end; p++) hash = rotl<u64>(hash ^ (<u64>load<u8>(p) * PRIME_5), 11) * PRIME_1;
  return splitWords(finished(hash, PRIME_2, PRIME_3));
}

/** Returns the low word of a hash, and keeps the high word for xxh64High. */
function splitWords(hash: u64): u32 {
  highWord = <u32>(hash >>> 32);
  return <u32>hash;
}
