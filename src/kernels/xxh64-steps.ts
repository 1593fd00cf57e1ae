/**
 * Building blocks of the XXH64 hash, for xxhash-bigint.ts. A "word" has 64 bits here. The primes and rotation
 * counts come from the XXH64 specification, which hashes 32 bytes or more in these stages:
 *
 * 1. Start four accumulators, the "lanes", from the seed.
 * 2. Absorb the input in "stripes" of four words, one per lane: lane = rotl(lane + word * PRIME_2, 31) * PRIME_1.
 * 3. Merge the lanes into one hash, and add the length of the input in bytes.
 * 4. Mix in any input that is left, and apply the "avalanche", which spreads every bit over the whole hash.
 *
 * V8 compiles BigInt.asUintN(64, …) to machine arithmetic, provided that no BigInt lives across a loop or a call;
 * otherwise every operation allocates. The code is therefore inlined by hand: `(x << 31n) | (x >> 33n)` is rotl(x, 31).
 * Values pass through typed arrays. This is up to three times as fast as using pairs of 32-bit integers.
 */

export const PRIME_1 = 0x9e3779b185ebca87n;
export const PRIME_2 = 0xc2b2ae3d27d4eb4fn;
export const PRIME_3 = 0x165667b19e3779f9n;
export const PRIME_4 = 0x85ebca77c2b2ae63n;
export const PRIME_5 = 0x27d4eb2f165667c5n;

/** Absorbs words `from` .. `end` - 1 into the four lanes. The range must consist of whole stripes. */
export function absorbStripes(
  lanes: BigUint64Array,
  words: BigUint64Array,
  from: number,
  end: number,
): void {
  for (let p = from; p < end; p += 4) {
    const a = BigInt.asUintN(64, lanes[0]! + words[p]! * PRIME_2);
    const b = BigInt.asUintN(64, lanes[1]! + words[p + 1]! * PRIME_2);
    const c = BigInt.asUintN(64, lanes[2]! + words[p + 2]! * PRIME_2);
    const d = BigInt.asUintN(64, lanes[3]! + words[p + 3]! * PRIME_2);
    lanes[0] = BigInt.asUintN(64, ((a << 31n) | (a >> 33n)) * PRIME_1);
    lanes[1] = BigInt.asUintN(64, ((b << 31n) | (b >> 33n)) * PRIME_1);
    lanes[2] = BigInt.asUintN(64, ((c << 31n) | (c >> 33n)) * PRIME_1);
    lanes[3] = BigInt.asUintN(64, ((d << 31n) | (d >> 33n)) * PRIME_1);
  }
}

/** Writes the hash of the lanes, before the length is added, to `out[at]`. */
export function mergeLanes(out: BigUint64Array, at: number, lanes: BigUint64Array): void {
  let a = lanes[0]!;
  let b = lanes[1]!;
  let c = lanes[2]!;
  let d = lanes[3]!;
  let h = BigInt.asUintN(64, ((a << 1n) | (a >> 63n)) + ((b << 7n) | (b >> 57n)));
  h = BigInt.asUintN(64, h + ((c << 12n) | (c >> 52n)) + ((d << 18n) | (d >> 46n)));
  a = BigInt.asUintN(64, a * PRIME_2);
  b = BigInt.asUintN(64, b * PRIME_2);
  c = BigInt.asUintN(64, c * PRIME_2);
  d = BigInt.asUintN(64, d * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (((a << 31n) | (a >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (((b << 31n) | (b >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (((c << 31n) | (c >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  out[at] = BigInt.asUintN(64, (h ^ (((d << 31n) | (d >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
}

/** Applies the final avalanche to the hash at `out[at]`. */
export function finish(out: BigUint64Array, at: number): void {
  let h = out[at]!;
  h = BigInt.asUintN(64, (h ^ (h >> 33n)) * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (h >> 29n)) * PRIME_3);
  out[at] = BigInt.asUintN(64, h ^ (h >> 32n));
}

/**
 * Writes the XXH64 of `words[first]` and `words[second]`, seed 0, to `out[at]`. An input this short uses no lanes: the
 * hash starts as PRIME_5 plus the length of 16 bytes, and goes straight to stage 4.
 */
export function hashPair(
  out: BigUint64Array,
  at: number,
  words: BigUint64Array,
  first: number,
  second: number,
): void {
  const a = BigInt.asUintN(64, words[first]! * PRIME_2);
  const b = BigInt.asUintN(64, words[second]! * PRIME_2);
  let h = BigInt.asUintN(64, (PRIME_5 + 16n) ^ (((a << 31n) | (a >> 33n)) * PRIME_1));
  h = BigInt.asUintN(64, ((h << 27n) | (h >> 37n)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, h ^ (((b << 31n) | (b >> 33n)) * PRIME_1));
  h = BigInt.asUintN(64, ((h << 27n) | (h >> 37n)) * PRIME_1 + PRIME_4);
  // Avalanche.
  h = BigInt.asUintN(64, (h ^ (h >> 33n)) * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (h >> 29n)) * PRIME_3);
  out[at] = BigInt.asUintN(64, h ^ (h >> 32n));
}

const stripeLanes = new BigUint64Array(4);

/** Hashes the `count` words that begin at `words[from]`, with seed 0, into `words[at]`. `count` is a multiple of 4. */
export function hashStripes(words: BigUint64Array, at: number, from: number, count: number): void {
  if (count === 16) return hashSixteen(words, at, from);
  if (count === 4) return hashFour(words, at, from);
  const lanes = stripeLanes;
  lanes[0] = BigInt.asUintN(64, PRIME_1 + PRIME_2);
  lanes[1] = PRIME_2;
  lanes[2] = 0n;
  lanes[3] = BigInt.asUintN(64, 0n - PRIME_1);
  absorbStripes(lanes, words, from, from + count);
  mergeLanes(words, at, lanes);
  const byteLength = count << 3;
  words[at] = BigInt.asUintN(64, words[at]! + BigInt(byteLength));
  finish(words, at);
}

/**
 * hashStripes for 16 words, the usual node of a Merkle tree. Unrolled so that the lanes stay in registers. It cannot
 * share code with hashFour, because V8 also allocates a BigInt that lives across a branch.
 */
function hashSixteen(words: BigUint64Array, at: number, from: number): void {
  // Start the lanes a .. d, and absorb four stripes. A stripe's rotation shares a line with the next stripe's addition.
  let a = BigInt.asUintN(64, PRIME_1 + PRIME_2 + words[from]! * PRIME_2);
  let b = BigInt.asUintN(64, PRIME_2 + words[from + 1]! * PRIME_2);
  let c = BigInt.asUintN(64, words[from + 2]! * PRIME_2);
  let d = BigInt.asUintN(64, words[from + 3]! * PRIME_2 - PRIME_1);
  a = BigInt.asUintN(64, ((a << 31n) | (a >> 33n)) * PRIME_1 + words[from + 4]! * PRIME_2);
  b = BigInt.asUintN(64, ((b << 31n) | (b >> 33n)) * PRIME_1 + words[from + 5]! * PRIME_2);
  c = BigInt.asUintN(64, ((c << 31n) | (c >> 33n)) * PRIME_1 + words[from + 6]! * PRIME_2);
  d = BigInt.asUintN(64, ((d << 31n) | (d >> 33n)) * PRIME_1 + words[from + 7]! * PRIME_2);
  a = BigInt.asUintN(64, ((a << 31n) | (a >> 33n)) * PRIME_1 + words[from + 8]! * PRIME_2);
  b = BigInt.asUintN(64, ((b << 31n) | (b >> 33n)) * PRIME_1 + words[from + 9]! * PRIME_2);
  c = BigInt.asUintN(64, ((c << 31n) | (c >> 33n)) * PRIME_1 + words[from + 10]! * PRIME_2);
  d = BigInt.asUintN(64, ((d << 31n) | (d >> 33n)) * PRIME_1 + words[from + 11]! * PRIME_2);
  a = BigInt.asUintN(64, ((a << 31n) | (a >> 33n)) * PRIME_1 + words[from + 12]! * PRIME_2);
  b = BigInt.asUintN(64, ((b << 31n) | (b >> 33n)) * PRIME_1 + words[from + 13]! * PRIME_2);
  c = BigInt.asUintN(64, ((c << 31n) | (c >> 33n)) * PRIME_1 + words[from + 14]! * PRIME_2);
  d = BigInt.asUintN(64, ((d << 31n) | (d >> 33n)) * PRIME_1 + words[from + 15]! * PRIME_2);
  a = BigInt.asUintN(64, ((a << 31n) | (a >> 33n)) * PRIME_1);
  b = BigInt.asUintN(64, ((b << 31n) | (b >> 33n)) * PRIME_1);
  c = BigInt.asUintN(64, ((c << 31n) | (c >> 33n)) * PRIME_1);
  d = BigInt.asUintN(64, ((d << 31n) | (d >> 33n)) * PRIME_1);
  // Merge the lanes, as mergeLanes does.
  let h = BigInt.asUintN(64, ((a << 1n) | (a >> 63n)) + ((b << 7n) | (b >> 57n)));
  h = BigInt.asUintN(64, h + ((c << 12n) | (c >> 52n)) + ((d << 18n) | (d >> 46n)));
  a = BigInt.asUintN(64, a * PRIME_2);
  b = BigInt.asUintN(64, b * PRIME_2);
  c = BigInt.asUintN(64, c * PRIME_2);
  d = BigInt.asUintN(64, d * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (((a << 31n) | (a >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (((b << 31n) | (b >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (((c << 31n) | (c >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (((d << 31n) | (d >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  // Add the length of 128 bytes, and apply the avalanche.
  h = BigInt.asUintN(64, h + 128n);
  h = BigInt.asUintN(64, (h ^ (h >> 33n)) * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (h >> 29n)) * PRIME_3);
  words[at] = BigInt.asUintN(64, h ^ (h >> 32n));
}

/** Like hashSixteen, for a single stripe. */
function hashFour(words: BigUint64Array, at: number, from: number): void {
  let a = BigInt.asUintN(64, PRIME_1 + PRIME_2 + words[from]! * PRIME_2);
  let b = BigInt.asUintN(64, PRIME_2 + words[from + 1]! * PRIME_2);
  let c = BigInt.asUintN(64, words[from + 2]! * PRIME_2);
  let d = BigInt.asUintN(64, words[from + 3]! * PRIME_2 - PRIME_1);
  a = BigInt.asUintN(64, ((a << 31n) | (a >> 33n)) * PRIME_1);
  b = BigInt.asUintN(64, ((b << 31n) | (b >> 33n)) * PRIME_1);
  c = BigInt.asUintN(64, ((c << 31n) | (c >> 33n)) * PRIME_1);
  d = BigInt.asUintN(64, ((d << 31n) | (d >> 33n)) * PRIME_1);
  let h = BigInt.asUintN(64, ((a << 1n) | (a >> 63n)) + ((b << 7n) | (b >> 57n)));
  h = BigInt.asUintN(64, h + ((c << 12n) | (c >> 52n)) + ((d << 18n) | (d >> 46n)));
  a = BigInt.asUintN(64, a * PRIME_2);
  b = BigInt.asUintN(64, b * PRIME_2);
  c = BigInt.asUintN(64, c * PRIME_2);
  d = BigInt.asUintN(64, d * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (((a << 31n) | (a >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (((b << 31n) | (b >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (((c << 31n) | (c >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  h = BigInt.asUintN(64, (h ^ (((d << 31n) | (d >> 33n)) * PRIME_1)) * PRIME_1 + PRIME_4);
  // Add the length of 32 bytes, and apply the avalanche.
  h = BigInt.asUintN(64, h + 32n);
  h = BigInt.asUintN(64, (h ^ (h >> 33n)) * PRIME_2);
  h = BigInt.asUintN(64, (h ^ (h >> 29n)) * PRIME_3);
  words[at] = BigInt.asUintN(64, h ^ (h >> 32n));
}
