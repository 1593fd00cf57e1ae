/**
 * Stores the payloads of messages in flight, each in a block whose size is a power of two:
 *
 *     | header (optional) | payload of `length` bytes | zeros up to a whole word | mark (1 word) | unused |
 *     ^ place
 *
 * The block's byte offset, `place`, identifies the payload. The mark is a number that the caller may attach to it.
 */
import { bytesOf, copy, type Bytes } from "./bytes.js";

/** A block of size class n has 2^n bytes, so the smallest has 16. */
const SIZE_CLASS_MIN = 4;
const MARK_BYTES = 4;
const START_BYTES = 2 ** 14;
/** The hash multiplier: a prime close to 2^32 divided by the golden ratio. */
const GOLDEN = 0x9e3779b1;

export class Payloads {
  /** The buffer that holds all blocks. It is reallocated to grow. */
  kept = bytesOf(new ArrayBuffer(START_BYTES));
  readonly #headBytes: number;
  /** The offset at which the next new block begins. */
  #end = 0;
  /** The offsets of the free blocks, by size class. */
  readonly #free: number[][] = Array.from({ length: 32 }, () => []);

  /** @param headBytes the size of a header before each payload: whole words, not included in `length` */
  constructor(headBytes = 0) {
    this.#headBytes = headBytes;
  }

  /** Keeps a copy of `length` bytes of a node's memory; returns their place, a multiple of 16. */
  keep(from: Bytes, at: number, length: number): number {
    const place = this.reserve(length);
    copy(this.kept, place + this.#headBytes, from, at, length);
    return place;
  }

  /** Allocates a block for the caller to fill. */
  reserve(length: number): number {
    const place = this.#allocate(this.#headBytes + length);
    // Zero the padding, because `hash` reads it too. It lies in the word that holds the first byte after the payload.
    this.kept.words[(place + this.#headBytes + length) >>> 2] = 0;
    return place;
  }

  mark(place: number, length: number, value: number): void {
    this.kept.words[this.#wordAfterPayload(place, length)] = value;
  }

  markOf(place: number, length: number): number {
    return this.kept.words[this.#wordAfterPayload(place, length)]!;
  }

  /** Copies a payload into a node's memory. */
  copyTo(to: Bytes, at: number, place: number, length: number): void {
    copy(to, at, this.kept, place + this.#headBytes, length);
  }

  free(place: number, length: number): void {
    this.#free[sizeClassOf(this.#headBytes + length)]!.push(place);
  }

  /** Mixes a payload and its header into the running hash `state`, and returns the new hash. */
  hash(state: number, place: number, length: number): number {
    let hash = state;
    const { words } = this.kept;
    const end = this.#wordAfterPayload(place, length);
    for (let word = place >>> 2; word < end; word++) {
      hash = Math.imul(hash ^ words[word]!, GOLDEN);
      hash ^= hash >>> 15;
    }
    return hash;
  }

  /** The index of the first word after the payload and its padding: the end offset divided by 4, rounded up. */
  #wordAfterPayload(place: number, length: number): number {
    return (place + this.#headBytes + length + 3) >>> 2;
  }

  /** Reuses a free block or appends a new one, and returns its place. */
  #allocate(contentBytes: number): number {
    const sizeClass = sizeClassOf(contentBytes);
    const freePlace = this.#free[sizeClass]!.pop();
    if (freePlace !== undefined) return freePlace;
    const place = this.#end;
    this.#end += 2 ** sizeClass;
    const { bytes } = this.kept;
    if (this.#end > bytes.length) {
      const wider = bytesOf(new ArrayBuffer(Math.max(2 * bytes.length, 2 * this.#end)));
      wider.bytes.set(bytes);
      this.kept = wider;
    }
    return place;
  }
}

/** The smallest size class that fits a header and payload of `contentBytes` in total, and the mark. */
function sizeClassOf(contentBytes: number): number {
  const neededBytes = contentBytes + MARK_BYTES;
  const log2RoundedUp = 32 - Math.clz32(neededBytes - 1);
  return Math.max(SIZE_CLASS_MIN, log2RoundedUp);
}
