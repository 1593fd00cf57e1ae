/**
 * The steps of the hash function XXH64, shared by the kernels that hash. XXH64 reads its input in stripes of 32 bytes.
 * Each of a stripe's four 64-bit words goes into its own accumulator, a "lane". Shorter input is mixed straight into
 * the hash, which then starts at PRIME_5 plus the input's length.
 * The parameters p1 to p4 are PRIME_1 to PRIME_4, passed in so that a loop can keep them in registers.
 * The TypeScript backend's version is src/kernels/xxh64-steps.ts.
 */

export const PRIME_1: u64 = 0x9e3779b185ebca87;
export const PRIME_2: u64 = 0xc2b2ae3d27d4eb4f;
export const PRIME_3: u64 = 0x165667b19e3779f9;
export const PRIME_4: u64 = 0x85ebca77c2b2ae63;
export const PRIME_5: u64 = 0x27d4eb2f165667c5;

/** XXH64 of 8 bytes, seed 0. @inline */
export function hash8(a: u64, p1: u64, p2: u64, p3: u64, p4: u64): u64 {
  return finished(absorbed8(PRIME_5 + 8, a, p1, p2, p4), p2, p3);
}

/** XXH64 of 16 bytes, seed 0. */
export function hash16(a: u64, b: u64, p1: u64, p2: u64, p3: u64, p4: u64): u64 {
  return finished(absorbed8(absorbed8(PRIME_5 + 16, a, p1, p2, p4), b, p1, p2, p4), p2, p3);
}

/** XXH64 of a multiple of 32 bytes, seed 0. */
export function hashStripes(at: u32, bytes: u32): u64 {
  let a: u64 = PRIME_1 + PRIME_2, b: u64 = PRIME_2, c: u64 = 0, d: u64 = 0 - PRIME_1;
  for (const end = at + bytes; at < end; at += 32) {
    a = round(a, load<u64>(at));
    b = round(b, load<u64>(at, 8));
    c = round(c, load<u64>(at, 16));
    d = round(d, load<u64>(at, 24));
  }
  return finished(lanesMerged(a, b, c, d) + bytes, PRIME_2, PRIME_3);
}

/** hashStripes for a constant of 32 or 128 bytes. Without a call or a loop, the processor overlaps consecutive hashes. @inline */
export function hashUnrolled(at: u32, bytes: u32): u64 {
  let a = round(PRIME_1 + PRIME_2, load<u64>(at));
  let b = round(PRIME_2, load<u64>(at, 8));
  let c = round(0, load<u64>(at, 16));
  let d = round(0 - PRIME_1, load<u64>(at, 24));
  if (bytes == 128) {
    a = round(round(round(a, load<u64>(at, 32)), load<u64>(at, 64)), load<u64>(at, 96));
    b = round(round(round(b, load<u64>(at, 40)), load<u64>(at, 72)), load<u64>(at, 104));
    c = round(round(round(c, load<u64>(at, 48)), load<u64>(at, 80)), load<u64>(at, 112));
    d = round(round(round(d, load<u64>(at, 56)), load<u64>(at, 88)), load<u64>(at, 120));
  }
  return finished(lanesMerged(a, b, c, d) + bytes, PRIME_2, PRIME_3);
}

/** Mixes one word of a stripe into its lane. */
export function round(lane: u64, word: u64): u64 {
  return rotl<u64>(lane + word * PRIME_2, 31) * PRIME_1;
}

/** Combines the four lanes into one hash. @inline */
export function lanesMerged(a: u64, b: u64, c: u64, d: u64): u64 {
  const sum = rotl<u64>(a, 1) + rotl<u64>(b, 7) + rotl<u64>(c, 12) + rotl<u64>(d, 18);
  return merged(merged(merged(merged(sum, a), b), c), d);
}

function merged(hash: u64, lane: u64): u64 {
  return (hash ^ round(0, lane)) * PRIME_1 + PRIME_4;
}

/** Mixes 8 bytes of input into the hash. */
export function absorbed8(hash: u64, word: u64, p1: u64, p2: u64, p4: u64): u64 {
  return rotl<u64>(hash ^ (rotl<u64>(word * p2, 31) * p1), 27) * p1 + p4;
}

/** The final avalanche of XXH64. */
export function finished(hash: u64, p2: u64, p3: u64): u64 {
  let h = (hash ^ (hash >>> 33)) * p2;
  h = (h ^ (h >>> 29)) * p3;
  return h ^ (h >>> 32);
}
