/** Synchronous SHA-256 (FIPS 180-4) in any engine. Browsers have only an asynchronous one. */

let implementation: ((bytes: Uint8Array) => Uint8Array) | undefined;

/** Uses node:crypto where it exists, and loads it at the first call. */
export function sha256Bytes(bytes: Uint8Array): Uint8Array {
  if (implementation === undefined) {
    const crypto = globalThis.process?.getBuiltinModule?.("node:crypto");
    implementation = crypto ? (data) => crypto.hash("sha256", data, "buffer") : plainSha256;
  }
  return implementation(bytes);
}

const BLOCK_BYTES = 64;
const ROUNDS = 64;

let constants: { readonly initial: Int32Array; readonly rounds: Int32Array } | undefined;
const schedule = new Int32Array(ROUNDS);

/** The first 32 fractional bits of the roots of the first primes (sections 4.2.2 and 5.3.3). */
function rootsOfPrimes(count: number, root: (prime: number) => number): Int32Array {
  const primes: number[] = [];
  for (let candidate = 2; primes.length < count; candidate++) {
    if (primes.every((prime) => candidate % prime !== 0)) primes.push(candidate);
  }
  return Int32Array.from(primes, (prime) => (root(prime) % 1) * 2 ** 32);
}

export function plainSha256(bytes: Uint8Array): Uint8Array {
  constants ??= { initial: rootsOfPrimes(8, Math.sqrt), rounds: rootsOfPrimes(ROUNDS, Math.cbrt) };
  // Section 5.1.1: pad with a one bit, zeros, and the length in bits as a u64. That takes at least 9 bytes.
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / BLOCK_BYTES) * BLOCK_BYTES);
  const view = new DataView(padded.buffer);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  view.setBigUint64(padded.length - 8, BigInt(bytes.length * 8));
  const state = constants.initial.slice();
  for (let at = 0; at < padded.length; at += BLOCK_BYTES) {
    expand(view, at);
    compress(state, constants.rounds);
  }
  // The digest is the state in big-endian order. `padded` is no longer needed, so it is reused to write it.
  state.forEach((word, index) => view.setInt32(4 * index, word));
  return padded.slice(0, state.byteLength);
}

function rotate(word: number, bits: number): number {
  return (word >>> bits) | (word << (32 - bits));
}

/** Fills `schedule` from the block at `at` (section 6.2.2, step 1). */
function expand(view: DataView, at: number): void {
  for (let t = 0; t < 16; t++) schedule[t] = view.getInt32(at + 4 * t);
  for (let t = 16; t < ROUNDS; t++) {
    const early = schedule[t - 15]!;
    const late = schedule[t - 2]!;
    const sigma0 = rotate(early, 7) ^ rotate(early, 18) ^ (early >>> 3);
    const sigma1 = rotate(late, 17) ^ rotate(late, 19) ^ (late >>> 10);
    schedule[t] = sigma1 + schedule[t - 7]! + sigma0 + schedule[t - 16]!;
  }
}

/** Mixes `schedule` into the state (section 6.2.2, steps 2 to 4). */
function compress(state: Int32Array, rounds: Int32Array): void {
  let [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = state;
  for (let t = 0; t < ROUNDS; t++) {
    const sum0 = rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22);
    const sum1 = rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25);
    const choice = (e & f) ^ (~e & g);
    const majority = (a & b) ^ (a & c) ^ (b & c);
    const mixed = (h + sum1 + choice + rounds[t]! + schedule[t]!) | 0;
    h = g;
    g = f;
    f = e;
    e = (d + mixed) | 0;
    d = c;
    c = b;
    b = a;
    a = (mixed + sum0 + majority) | 0;
  }
  [a, b, c, d, e, f, g, h].forEach((word, index) => (state[index]! += word));
}
