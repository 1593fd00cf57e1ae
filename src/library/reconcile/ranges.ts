/**
 * A sorted set with range fingerprints. A fingerprint is a 16-byte hash of the range's size and of two sums (modulo
 * 2^64) of id hashes. negentropy sums the ids directly, because its ids are already 256-bit hashes.
 *
 * The hash is XXH64. Its kernels return the low 32 bits of a hash, and `xxh64High()` then returns the high 32 bits.
 */
import type { Workspace } from "../../kernels/backend/workspace.js";
import { wordsOf } from "./id-set.js";
import type { MessageReader, MessageWriter } from "../message.js";

export const FINGERPRINT_BYTES = 16;
/** Each id is hashed once for each sum. These are the high halves of the two 64-bit seeds. */
const SEEDS_HIGH = [3, 4] as const;
/** The size of the hash's input: two sums and a count, 8 bytes each. */
const HASHED_BYTES = 24;
/** The two 64-bit sums take four 32-bit words: [first low, first high, second low, second high]. */
const ROW_WORDS = 4;

/** A "bound" is the exclusive upper limit of the ids in a range. This one is greater than every id. */
export const BOUND_END = 2n ** 64n;
/** The length byte that encodes BOUND_END. Other bounds have at most 8 bytes. */
const END_LENGTH = 9;

export class FingerprintedSet {
  readonly ids: BigUint64Array;
  readonly #space: Workspace;
  /** Prefix sums, in ids.length + 1 rows of ROW_WORDS. Row i holds the two sums over the ids before index i. */
  readonly #sums: Uint32Array;
  /** The byte address, in the memory of the kernels, at which `fingerprint` assembles the input of its hash. */
  readonly #hashInputAt: number;

  constructor(space: Workspace, ids: BigUint64Array) {
    this.#space = space;
    this.ids = ids;
    this.#sums = prefixSums(space, ids);
    this.#hashInputAt = space.allocate(this, HASHED_BYTES);
  }

  /** Fingerprint of ids[from .. end - 1]. */
  fingerprint(from: number, end: number): Uint8Array {
    this.#writeHashInput(from, end);
    // The fingerprint is two hashes of that input, with the seeds 0 and 2.
    const { kernels } = this.#space;
    const result = new Uint32Array(4);
    result[0] = kernels.xxh64(this.#hashInputAt, HASHED_BYTES, 0, 0);
    result[1] = kernels.xxh64High();
    result[2] = kernels.xxh64(this.#hashInputAt, HASHED_BYTES, 2, 0);
    result[3] = kernels.xxh64High();
    return new Uint8Array(result.buffer);
  }

  /** Writes the two sums and the size of ids[from .. end - 1] to `#hashInputAt`. */
  #writeHashInput(from: number, end: number): void {
    const { u32 } = this.#space;
    const sums = this.#sums;
    const input = this.#hashInputAt >>> 2; // As an index of `u32`.
    const fromRow = ROW_WORDS * from;
    const endRow = ROW_WORDS * end;
    // Each sum of the range is a 64-bit difference of prefix sums, computed in a low and a high word.
    for (let low = 0; low < ROW_WORDS; low += 2) {
      const high = low + 1;
      const borrow = sums[endRow + low]! < sums[fromRow + low]! ? 1 : 0;
      u32[input + low] = sums[endRow + low]! - sums[fromRow + low]!;
      u32[input + high] = sums[endRow + high]! - sums[fromRow + high]! - borrow;
    }
    // The range's size follows as a u64.
    u32[input + ROW_WORDS] = end - from;
    u32[input + ROW_WORDS + 1] = 0;
  }

  /** Binary search for the first id >= `bound`, starting at index `from`. */
  indexOf(bound: bigint, from: number): number {
    let low = from;
    let high = this.ids.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.ids[middle]! < bound) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  dispose(): void {
    this.#space.release(this);
  }
}

function prefixSums({ kernels }: Workspace, ids: BigUint64Array): Uint32Array {
  const idWords = wordsOf(ids);
  const sums = new Uint32Array(ROW_WORDS * (ids.length + 1));
  for (let i = 0; i < ids.length; i++) {
    const idLow = idWords[2 * i]!;
    const idHigh = idWords[2 * i + 1]!;
    for (const whichSum of [0, 1] as const) {
      const hashLow = kernels.xxh64Of8(idLow, idHigh, 0, SEEDS_HIGH[whichSum]) >>> 0;
      const hashHigh = kernels.xxh64High() >>> 0;
      // The sum in the next row is the sum in this row plus the hash: a 64-bit addition with carry.
      const current = ROW_WORDS * i + 2 * whichSum;
      const next = current + ROW_WORDS;
      const lowSum = sums[current]! + hashLow;
      const carry = lowSum > 0xffffffff ? 1 : 0;
      sums[next] = lowSum;
      sums[next + 1] = sums[current + 1]! + hashHigh + carry;
    }
  }
  return sums;
}

/**
 * A bound that separates two adjacent ids and is short to write: the shortest byte prefix of `id`, zero-padded, that is
 * greater than `previousId`. Between 0x1234... and 0x1256..., it is 0x1256000000000000.
 */
export function boundBetween(previousId: bigint, id: bigint): bigint {
  for (let shift = 56n; shift > 0n; shift -= 8n) {
    const prefix = (id >> shift) << shift;
    if (prefix > previousId) return prefix;
  }
  return id;
}

/**
 * Writes a length byte, and then the bound's bytes, highest first, without the trailing zero bytes. For example,
 * 0x1256000000000000 becomes 02 12 56.
 */
export function writeBound(writer: MessageWriter, bound: bigint): void {
  if (bound === BOUND_END) {
    writer.byte(END_LENGTH);
    return;
  }
  let length = 8;
  while (length > 0 && byteOf(bound, length - 1) === 0) length--;
  writer.byte(length);
  for (let i = 0; i < length; i++) writer.byte(byteOf(bound, i));
}

/** Byte `index` of a 64-bit bound, where byte 0 is the highest. */
function byteOf(bound: bigint, index: number): number {
  return Number((bound >> BigInt(56 - 8 * index)) & 0xffn);
}

export function readBound(reader: MessageReader): bigint {
  const length = reader.byte();
  if (length === END_LENGTH) return BOUND_END;
  let bound = 0n;
  for (let i = 0; i < length; i++) bound |= BigInt(reader.byte()) << BigInt(56 - 8 * i);
  return bound;
}
