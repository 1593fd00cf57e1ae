/**
 * Stores the payloads of messages in flight, in power-of-two blocks. A block holds an optional header, the payload
 * padded to whole words, and one spare word. The block's byte offset, `place`, identifies the payload.
 */
import { bytesOf, copy, type Bytes } from "./bytes.js";

const BLOCK_SHIFT_MIN = 4;
const START_BYTES = 2 ** 14;
/** The hash multiplier: a prime close to 2^32 divided by the golden ratio. */
const GOLDEN = 0x9e3779b1;

export class Payloads {
  /** The buffer that holds all blocks. It is reallocated to grow. */
  kept = bytesOf(new ArrayBuffer(START_BYTES));
  readonly #headBytes: number;
  /** The offset at which the next new block begins. */
  #end = 0;
  /** The offsets of the free blocks, indexed by log2 of the block size. */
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
    // Zero the last word, because `hash` reads the padding too.
    this.kept.words[(place + this.#headBytes + length) >>> 2] = 0;
    return place;
  }

  /** Stores a 32-bit tag in the spare word after the payload. `markOf` reads it back. */
  mark(place: number, length: number, value: number): void {
    this.kept.words[(place + this.#headBytes + length + 3) >>> 2] = value;
  }

  markOf(place: number, length: number): number {
    return this.kept.words[(place + this.#headBytes + length + 3) >>> 2]!;
  }

  /** Copies a payload into a node's memory. */
  copyTo(to: Bytes, at: number, place: number, length: number): void {
    copy(to, at, this.kept, place + this.#headBytes, length);
  }

  free(place: number, length: number): void {
    this.#free[shiftOf(this.#headBytes + length)]!.push(place);
  }

  /** Adds a payload to a running hash. */
  hash(state: number, place: number, length: number): number {
    let hash = state;
    const { words } = this.kept;
    const end = (place + this.#headBytes + length + 3) >>> 2;
    for (let word = place >>> 2; word < end; word++) {
      hash = Math.imul(hash ^ words[word]!, GOLDEN);
      hash ^= hash >>> 15;
    }
    return hash;
  }

  #allocate(length: number): number {
    const shift = shiftOf(length);
    const free = this.#free[shift]!.pop();
    if (free !== undefined) return free;
    const place = this.#end;
    this.#end += 2 ** shift;
    const { bytes } = this.kept;
    if (this.#end > bytes.length) {
      const wider = bytesOf(new ArrayBuffer(Math.max(2 * bytes.length, 2 * this.#end)));
      wider.bytes.set(bytes);
      this.kept = wider;
    }
    return place;
  }
}

/** log2 of the block size, which leaves room for one word after the payload. */
function shiftOf(length: number): number {
  return Math.max(BLOCK_SHIFT_MIN, 32 - Math.clz32(length + 3));
}
