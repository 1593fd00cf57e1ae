/**
 * PinSketch (Dodis et al. 2004), as in minisketch. A sketch of capacity c is the size of c elements, and can recover
 * any set of up to c elements. XORing two sketches gives the sketch of their symmetric difference.
 * The sketch consists of c "syndromes": the sums of the elements' 1st, 3rd, 5th ... powers in GF(2^bits), the finite
 * field in which addition is XOR.
 *
 * The syndromes live in `space`, the memory that the field arithmetic works on. Names that end in `At` are byte
 * addresses in it. Memory is allocated for an owner, which can be any object, and is freed by releasing that owner.
 */
import { checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { throwDisposed, refuseUnknown } from "../misuse.js";
import { checkBits, ELEMENT_BYTES, Field, type FieldBits } from "./field.js";
import { idArray, inBlocks, type Ids } from "./id-set.js";
import { decodeSyndromes } from "./sketch-decoder.js";

/** Decoding takes about 100 c^2 field multiplications: 1 s at capacity 1024 (measured), so 4 s at this limit. */
export const CAPACITY_MAX = 2048;
const NIBBLES_PER_BYTE = 2;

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
  #fieldUntilDisposed: Field | undefined;
  /** The `capacity` syndromes. Each takes ELEMENT_BYTES (8) in memory, little-endian, whatever `bits` is. */
  readonly #syndromesAt: number;

  /**
   * An empty sketch.
   * @throws InputError naming the option
   */
  constructor(options: PinSketchOptions) {
    refuseUnknown("PinSketch", options, ["capacity", "bits", "backend"]);
    const { capacity, bits = 64, backend = "wasm" } = options;
    this.capacity = checkNumber("capacity", capacity, { min: 1, max: CAPACITY_MAX, integer: true });
    this.bits = checkBits(bits);
    this.backend = backend;
    this.#fieldUntilDisposed = Field.of(bits, backend);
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
    const field = this.#field;
    inBlocks(field.space, list, (at, count) =>
      field.addSyndromes(this.#syndromesAt, this.capacity, at, count),
    );
  }

  /**
   * Adds the other sketch. Elements that are in both cancel out.
   * @throws InputError unless both sketches have the same options
   */
  merge(other: PinSketch): void {
    if (other.#fieldUntilDisposed === undefined) throwDisposed("sketch");
    for (const option of ["backend", "bits", "capacity"] as const) {
      if (this[option] !== other[option]) {
        throw new InputError(
          `both sketches must have the same ${option}, got ${this[option]} and ${other[option]}`,
        );
      }
    }
    const { u32 } = this.#field.space;
    // XOR the syndromes as 32-bit words, two for each. `>>> 2` turns a byte address into an index of `u32`.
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
    const failed = count < 0;
    const bytes = failed ? undefined : space.u8.slice(at, at + count * ELEMENT_BYTES);
    space.release(owner);
    return bytes === undefined ? undefined : new BigUint64Array(bytes.buffer).sort();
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
    this.#eachNibble(from, end, (inMessage, inMemory) => {
      orNibble(bytes, 0, inMessage, readNibble(u8, this.#syndromesAt, inMemory));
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
      throw new InputError(`sketch must be ${wanted} bytes long, got ${bytes.length}`);
    }
    const { u8 } = this.#field.space;
    this.#eachNibble(from, end, (inMessage, inMemory) => {
      orNibble(u8, this.#syndromesAt, inMemory, readNibble(bytes, 0, inMessage));
    });
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#fieldUntilDisposed?.space.release(this);
    this.#fieldUntilDisposed = undefined;
  }

  get #field(): Field {
    return this.#fieldUntilDisposed ?? throwDisposed("sketch");
  }

  /**
   * Calls `visit` for each nibble (4 bits) of the syndromes from .. end - 1, with its index in a message and its index
   * among the syndromes in memory. A message packs the syndromes without gaps: at 12 bits, each takes 3 nibbles there,
   * but 16 in memory.
   */
  #eachNibble(
    from: number,
    end: number,
    visit: (inMessage: number, inMemory: number) => void,
  ): void {
    checkNumber("end", end, { min: 0, max: this.capacity, integer: true });
    checkNumber("from", from, { min: 0, max: end, integer: true });
    const nibblesPerSyndrome = this.bits / 4;
    let inMessage = 0;
    for (let syndrome = from; syndrome < end; syndrome++) {
      const firstInMemory = syndrome * ELEMENT_BYTES * NIBBLES_PER_BYTE;
      for (let nibble = 0; nibble < nibblesPerSyndrome; nibble++) {
        visit(inMessage++, firstInMemory + nibble);
      }
    }
  }
}

/** Nibble 0 is the low half of bytes[start], nibble 1 its high half, and so on. */
function readNibble(bytes: Uint8Array, start: number, index: number): number {
  return (bytes[start + (index >>> 1)]! >>> (4 * (index & 1))) & 0xf;
}

function orNibble(bytes: Uint8Array, start: number, index: number, value: number): void {
  bytes[start + (index >>> 1)]! |= value << (4 * (index & 1));
}

/** Bytes of a sketch of `capacity` elements: bits * capacity bits. */
export function sketchBytes(bits: number, capacity: number): number {
  return Math.ceil((bits * capacity) / 8);
}

/** Bits that CPISync (Minsky, Trachtenberg, Zippel 2003) needs for the same capacity: (bits + 1) * capacity. */
export function cpisyncBits(bits: number, capacity: number): number {
  return (bits + 1) * capacity;
}
