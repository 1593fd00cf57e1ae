/**
 * PinSketch (Dodis et al. 2004), as in minisketch. A sketch of capacity c is the size of c elements, and can recover
 * any set of up to c elements. XORing two sketches gives the sketch of their symmetric difference.
 * The sketch consists of c "syndromes": the sums of the elements' 1st, 3rd, 5th ... powers in GF(2^bits).
 */
import { checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../shared/kernels/backend.js";
import { throwDisposed, warnOfUnknown } from "../misuse.js";
import { checkBits, ELEMENT_BYTES, Field, type FieldBits } from "./field.js";
import { idArray, type Ids } from "./id-set.js";
import { decodeSyndromes } from "./sketch-decoder.js";

/** Decoding takes about 100 c^2 field multiplications: 1 s at capacity 1024 (measured), so 4 s at this limit. */
export const CAPACITY_MAX = 2048;

export interface PinSketchOptions {
  /** Maximum number of elements that can be decoded, 1 .. 2048. */
  readonly capacity: number;
  /** Bits of an element; default 64. */
  readonly bits?: FieldBits;
  /** Default wasm. */
  readonly backend?: BackendName;
}

export class PinSketch {
  readonly backend: BackendName;
  readonly capacity: number;
  readonly bits: FieldBits;
  /** The field arithmetic and its workspace; undefined after `dispose`. */
  #open: Field | undefined;
  /** u64[capacity]: sums of the powers 1, 3, 5 .. of all elements. */
  readonly #syndromesAt: number;

  /**
   * An empty sketch.
   * @throws InputError naming the option
   */
  constructor(options: PinSketchOptions) {
    warnOfUnknown("PinSketch", options, ["capacity", "bits", "backend"]);
    const { capacity, bits = 64, backend = "wasm" } = options;
    this.capacity = checkNumber("capacity", capacity, { min: 1, max: CAPACITY_MAX, integer: true });
    this.bits = checkBits(bits);
    this.backend = backend;
    this.#open = Field.of(bits, backend);
    this.#syndromesAt = this.#field.space.allocate(this, capacity * ELEMENT_BYTES);
  }

  /**
   * Adds elements 1 .. 2^bits - 1; adding one twice removes it.
   * @throws InputError naming the element that is out of range; the sketch is then unchanged
   */
  add(elements: Ids): void {
    const list = idArray("elements", elements);
    const max = (1n << BigInt(this.bits)) - 1n;
    const wrong = list.findIndex((element) => element === 0n || element > max);
    if (wrong !== -1) {
      throw new InputError(
        `elements[${wrong}] must be from 1 to 2^${this.bits} - 1, got ${list[wrong]}`,
      );
    }
    const { space } = this.#field;
    const owner = {};
    const at = space.allocate(owner, list.byteLength);
    space.u8.set(new Uint8Array(list.buffer, list.byteOffset, list.byteLength), at);
    this.#field.addSyndromes(this.#syndromesAt, this.capacity, at, list.length);
    space.release(owner);
  }

  /**
   * Adds the other sketch. Elements that are in both cancel out.
   * @throws InputError unless both sketches have the same options
   */
  merge(other: PinSketch): void {
    if (other.#open === undefined) throwDisposed("sketch");
    for (const option of ["backend", "bits", "capacity"] as const) {
      if (this[option] !== other[option]) {
        throw new InputError(
          `both sketches must have the same ${option}, got ${this[option]} and ${other[option]}`,
        );
      }
    }
    const { u32 } = this.#field.space;
    const own = this.#syndromesAt >>> 2;
    const theirs = other.#syndromesAt >>> 2;
    for (let i = 0; i < this.capacity * 2; i++) u32[own + i]! ^= u32[theirs + i]!;
  }

  /** The elements, ascending; undefined when there are more than the capacity. */
  decode(): BigUint64Array | undefined {
    const { space } = this.#field;
    const owner = {};
    const at = space.allocate(owner, this.capacity * ELEMENT_BYTES);
    const count = decodeSyndromes(this.#field, this.#syndromesAt, this.capacity, at);
    const bytes = space.u8.slice(at, at + Math.max(0, count) * ELEMENT_BYTES);
    space.release(owner);
    return count < 0 ? undefined : new BigUint64Array(bytes.buffer).sort();
  }

  /** The syndromes without a header, `bits` bits each, lowest first: sketchBytes(bits, capacity) bytes. */
  serialise(): Uint8Array {
    return this.syndromes(0, this.capacity);
  }

  /**
   * A sketch from the bytes of `serialise`.
   * @throws InputError if `bytes` has the wrong length
   */
  static load(bytes: Uint8Array, options: PinSketchOptions): PinSketch {
    const sketch = new PinSketch(options);
    sketch.setSyndromes(0, sketch.capacity, bytes);
    return sketch;
  }

  /** The syndromes from .. end - 1. They extend a sketch of capacity `from` to capacity `end`. */
  syndromes(from: number, end: number): Uint8Array {
    const bytes = new Uint8Array(sketchBytes(this.bits, end - from));
    const { u8 } = this.#field.space;
    this.#eachNibble(from, end, (i, at, shift) => {
      bytes[i >>> 1]! |= ((u8[at]! >>> shift) & 15) << (4 * (i & 1));
    });
    return bytes;
  }

  /**
   * Loads the syndromes from .. end - 1, which must still be zero.
   * @throws InputError if `bytes` has the wrong length
   */
  setSyndromes(from: number, end: number, bytes: Uint8Array): void {
    const wanted = sketchBytes(this.bits, end - from);
    if (bytes.length !== wanted) {
      throw new InputError(`sketch must have ${wanted} bytes, got ${bytes.length}`);
    }
    const { u8 } = this.#field.space;
    this.#eachNibble(from, end, (i, at, shift) => {
      u8[at]! |= ((bytes[i >>> 1]! >>> (4 * (i & 1))) & 15) << shift;
    });
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#open?.space.release(this);
    this.#open = undefined;
  }

  get #field(): Field {
    return this.#open ?? throwDisposed("sketch");
  }

  /**
   * Calls `visit` with the index, byte address and bit shift of each nibble in the given syndromes. Serialising works
   * in nibbles because a 12-bit syndrome does not fill whole bytes.
   */
  #eachNibble(
    from: number,
    end: number,
    visit: (i: number, at: number, shift: number) => void,
  ): void {
    checkNumber("end", end, { min: 0, max: this.capacity, integer: true });
    checkNumber("from", from, { min: 0, max: end, integer: true });
    const nibblesPerElement = this.bits / 4;
    let i = 0;
    for (let element = from; element < end; element++) {
      const at = this.#syndromesAt + element * ELEMENT_BYTES;
      for (let nibble = 0; nibble < nibblesPerElement; nibble++) {
        visit(i++, at + (nibble >>> 1), 4 * (nibble & 1));
      }
    }
  }
}

/** Bytes of a sketch of `capacity` elements: bits * capacity bits. */
export function sketchBytes(bits: number, capacity: number): number {
  return Math.ceil((bits * capacity) / 8);
}

/** Bits that CPISync (Minsky, Trachtenberg, Zippel 2003) needs for the same capacity: (bits + 1) * capacity. */
export function cpisyncBits(bits: number, capacity: number): number {
  return (bits + 1) * capacity;
}
