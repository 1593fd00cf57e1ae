/**
 * Seeded randomness for ordinary TypeScript code, such as that which builds networks: xoshiro128++ (Blackman, Vigna
 * 2021, Scrambled Linear Pseudorandom Number Generators). The steps of a protocol use kernels/random instead.
 */

/** One stream of random words; each (seed, purpose) has its own. */
export class SeededStream {
  private a: number;
  private b: number;
  private c: number;
  private d: number;

  /** @param state the generator's four u32 words, not all zero */
  constructor(state: readonly [number, number, number, number]) {
    [this.a, this.b, this.c, this.d] = state;
  }

  /** The next word, 0 .. 2^32 - 1. */
  nextU32(): number {
    // The paper's steps, with each state word written only once. `(x << n) | (x >>> (32 - n))` rotates x left by n.
    //   result = rotl(a + d, 7) + a;  t = b << 9;  c ^= a;  d ^= b;  b ^= c;  a ^= d;  c ^= t;  d = rotl(d, 11)
    const { a, b, d } = this;
    const c = this.c ^ a;
    const sum = (a + d) | 0;
    this.c = c ^ (b << 9);
    this.a = a ^ b ^ d;
    this.b = b ^ c;
    this.d = ((d ^ b) << 11) | ((d ^ b) >>> 21);
    return (((sum << 7) | (sum >>> 25)) + a) >>> 0;
  }

  /**
   * A uniform integer in 0 .. bound - 1. Rejection sampling avoids modulo bias.
   * @param bound 1 .. 2^32
   */
  below(bound: number): number {
    if (bound === 2 ** 32) return this.nextU32();
    // The `>>> 0` shifts make V8 use integer division, because floating-point remainder is slow.
    const divisor = bound >>> 0;
    for (;;) {
      const word = this.nextU32() >>> 0;
      const remainder = (word % divisor) >>> 0;
      // The 2^32 words form groups of `divisor` consecutive values. An incomplete last group would favour small
      // remainders, so a word is accepted only if its group starts at 2^32 - divisor (`-divisor >>> 0`) or earlier.
      const groupStart = (word - remainder) >>> 0;
      if (groupStart <= -divisor >>> 0) return remainder;
    }
  }

  /** One of the values, each with the same chance. */
  pick<T>(values: readonly T[]): T {
    return values[this.below(values.length)]!;
  }

  /** Uniform over [0, 1), with 53 random bits. */
  unit(): number {
    const high = this.nextU32() >>> 5;
    return (high * 2 ** 26 + (this.nextU32() >>> 6)) * 2 ** -53;
  }
}

/** Number of words that are discarded after seeding, so that similar seeds give different streams. */
const WARM_UP_WORDS = 16;
/** 2^32 / golden ratio: the usual odd constant to separate two words. */
const GOLDEN = 0x9e3779b9;

/**
 * The stream of (seed, purpose); different pairs give different states, as mixing is a bijection.
 * @param seed u32
 * @param purpose u32, what the random values are for
 */
export function seededStream(seed: number, purpose: number): SeededStream {
  const stream = new SeededStream([
    mixed(seed),
    mixed(purpose),
    mixed((seed + GOLDEN) | 0),
    mixed((purpose + GOLDEN) | 0),
  ]);
  for (let word = 0; word < WARM_UP_WORDS; word++) stream.nextU32();
  return stream;
}

/** Finalizer of MurmurHash3 (Appleby 2011): a bijection of 32-bit words in which all bits mix. */
export function mixed(word: number): number {
  let hash = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
