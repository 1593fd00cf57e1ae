/**
 * A sorted set with range fingerprints. A fingerprint is a 16-byte hash of the range's size and of two sums (modulo
 * 2^64) of id hashes. negentropy sums the ids directly, because its ids are already 256-bit hashes.
 */
import type { Workspace } from "../../shared/kernels/workspace.js";
import { wordsOf } from "./id-set.js";
import type { MessageReader, MessageWriter } from "./message.js";

export const FINGERPRINT_BYTES = 16;
/** High seed words of the two hashes of an id. */
const SEEDS_HIGH = [3, 4] as const;
/** The size of the hash's input: two sums and a count, 8 bytes each. */
const HASHED_BYTES = 24;

/** An upper bound greater than every id. */
export const BOUND_END = 2n ** 64n;
/** The length byte that encodes BOUND_END. Other bounds have at most 8 bytes. */
const END_LENGTH = 9;

export class FingerprintedSet {
  readonly ids: BigUint64Array;
  readonly #space: Workspace;
  /** Prefix sums of the id hashes: for each index 0 .. ids.length, two 64-bit sums as four words, low first. */
  readonly #sums: Uint32Array;
  readonly #hashInputAt: number;

  constructor(space: Workspace, ids: BigUint64Array) {
    this.#space = space;
    this.ids = ids;
    this.#sums = prefixSums(space, ids);
    this.#hashInputAt = space.allocate(this, HASHED_BYTES);
  }

  /** Fingerprint of ids[from .. end - 1]. */
  fingerprint(from: number, end: number): Uint8Array {
    const { u32, kernels } = this.#space;
    const words = this.#hashInputAt >>> 2;
    // Each of the range's two sums is a 64-bit difference of prefix sums, computed in 32-bit words.
    for (let lowWord = 0; lowWord < 4; lowWord += 2) {
      const low = this.#sums[4 * from + lowWord]!;
      const endLow = this.#sums[4 * end + lowWord]!;
      u32[words + lowWord] = endLow - low;
      const borrow = endLow < low ? 1 : 0;
      u32[words + lowWord + 1] =
        this.#sums[4 * end + lowWord + 1]! - this.#sums[4 * from + lowWord + 1]! - borrow;
    }
    // The range's size, as a u64.
    u32[words + 4] = end - from;
    u32[words + 5] = 0;
    // The fingerprint is two XXH64 hashes of that input. The index of each one's low word, 0 or 2, is also its seed.
    const result = new Uint32Array(4);
    for (let lowWord = 0; lowWord < 4; lowWord += 2) {
      result[lowWord] = kernels.xxh64(this.#hashInputAt, HASHED_BYTES, lowWord, 0);
      result[lowWord + 1] = kernels.xxh64High();
    }
    return new Uint8Array(result.buffer);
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
  const words = wordsOf(ids);
  const sums = new Uint32Array(4 * (ids.length + 1));
  for (let i = 0; i < ids.length; i++) {
    for (const whichSum of [0, 1] as const) {
      // A 64-bit addition with carry. The same sum for the next index is four words on.
      const at = 4 * i + 2 * whichSum;
      const low = kernels.xxh64Of8(words[2 * i]!, words[2 * i + 1]!, 0, SEEDS_HIGH[whichSum]) >>> 0;
      const sum = sums[at]! + low;
      sums[at + 4] = sum;
      sums[at + 5] = sums[at + 1]! + (kernels.xxh64High() >>> 0) + (sum > 0xffffffff ? 1 : 0);
    }
  }
  return sums;
}

/** Returns the shortest byte prefix of `id`, zero-padded, that is greater than `previousId`. */
export function boundBetween(previousId: bigint, id: bigint): bigint {
  for (let shift = 56n; shift > 0n; shift -= 8n) {
    const prefix = (id >> shift) << shift;
    if (prefix > previousId) return prefix;
  }
  return id;
}

/** Writes a length byte, and then that many leading bytes. The other bytes are 0. */
export function writeBound(writer: MessageWriter, bound: bigint): void {
  if (bound === BOUND_END) {
    writer.byte(END_LENGTH);
    return;
  }
  let length = 8;
  while (length > 0 && ((bound >> BigInt(64 - 8 * length)) & 0xffn) === 0n) length--;
  writer.byte(length);
  for (let i = 0; i < length; i++) writer.byte(Number((bound >> BigInt(56 - 8 * i)) & 0xffn));
}

export function readBound(reader: MessageReader): bigint {
  const length = reader.byte();
  if (length === END_LENGTH) return BOUND_END;
  let bound = 0n;
  for (let i = 0; i < length; i++) bound |= BigInt(reader.byte()) << BigInt(56 - 8 * i);
  return bound;
}
