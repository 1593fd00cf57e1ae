/**
 * Arithmetic in the finite field GF(2^bits), for the set reconciliation method PinSketch. An element is a u64, and a
 * polynomial is an array of elements, lowest coefficient first. Names that end in `At` are workspace byte addresses.
 *
 * Squaring and multiplying by a fixed factor both use a lookup table. The kernel `gfMap` applies such a table to each
 * element of an array: it looks up every four bits of the element, and XORs the results.
 */
import { InputError } from "../../shared/errors.js";
import { workspace, type Workspace } from "../../kernels/backend/workspace.js";
import type { BackendName } from "../../kernels/backend/backend.js";

/** The supported element sizes. They are multiples of four, because the tables work on four bits at a time. */
export const FIELD_BITS = [12, 32, 64] as const;
export type FieldBits = (typeof FIELD_BITS)[number];

export function checkBits(bits: number): FieldBits {
  const found = FIELD_BITS.find((each) => each === bits);
  if (found === undefined) {
    throw new InputError(`bits must be one of ${FIELD_BITS.join(", ")}, got ${String(bits)}`);
  }
  return found;
}

export const ELEMENT_BYTES = 8;
/** A table has 16 entries for each of the 16 four-bit groups of a u64. */
const TABLE_BYTES = 16 * 16 * ELEMENT_BYTES;

export class Field {
  readonly bits: FieldBits;
  readonly space: Workspace;
  /** The lookup table for squaring, built once. */
  readonly #squareTableAt: number;
  /** The lookup table for multiplying by one factor, rebuilt for each factor. */
  readonly #timesTableAt: number;
  /** Scratch for one element. */
  readonly #elementAt: number;

  private constructor(bits: FieldBits, space: Workspace) {
    this.bits = bits;
    this.space = space;
    this.#squareTableAt = space.allocate(this, 2 * TABLE_BYTES + ELEMENT_BYTES);
    this.#timesTableAt = this.#squareTableAt + TABLE_BYTES;
    this.#elementAt = this.#timesTableAt + TABLE_BYTES;
    space.kernels.gfSquareTable(this.#squareTableAt, bits);
  }

  /** The shared instance for this number of bits and this backend. */
  static of(bits: FieldBits, backend: BackendName): Field {
    const name = `${backend}${bits}`;
    const existing = fields.get(name);
    if (existing !== undefined) return existing;
    const field = new Field(bits, workspace(backend));
    fields.set(name, field);
    return field;
  }

  /**
   * Adds `count` non-zero elements to a sketch. A sketch consists of `capacity` sums, called syndromes. An element e
   * adds e to the first, e^3 to the second, e^5 to the third, and so on.
   */
  addSyndromes(syndromesAt: number, capacity: number, elementsAt: number, count: number): void {
    const { gfSyndromes } = this.space.kernels;
    gfSyndromes(
      syndromesAt,
      capacity,
      elementsAt,
      count,
      this.bits,
      this.#timesTableAt,
      this.#squareTableAt,
      this.#elementAt,
    );
  }

  /** to[i] = from[i]^2. */
  square(toAt: number, fromAt: number, count: number): void {
    this.space.kernels.gfMap(toAt, fromAt, count, this.#squareTableAt);
  }

  /** to[i] = from[i] * factor. */
  scale(toAt: number, fromAt: number, count: number, factorAt: number): void {
    const { gfTimesTable, gfMap } = this.space.kernels;
    gfTimesTable(this.#timesTableAt, factorAt, this.bits);
    gfMap(toAt, fromAt, count, this.#timesTableAt);
  }

  /** to[i] += from[i] * factor. */
  addScaled(toAt: number, fromAt: number, count: number, factorAt: number): void {
    const { gfTimesTable, gfMapAdd } = this.space.kernels;
    gfTimesTable(this.#timesTableAt, factorAt, this.bits);
    gfMapAdd(toAt, fromAt, count, this.#timesTableAt);
  }

  /** Writes the sum of a[i] * b[last - i] to `outAt`: `b` is read backwards from `bLastAt`. */
  dot(outAt: number, aAt: number, bLastAt: number, count: number): void {
    this.space.kernels.gfDot(outAt, aAt, bLastAt, count, this.bits);
  }

  /** Writes 1 / a to `outAt`. The element `a` must not be 0. */
  invert(outAt: number, aAt: number): void {
    this.space.kernels.gfInvert(outAt, aAt, this.bits, this.#squareTableAt);
  }

  /**
   * Divides a polynomial of `length` coefficients in place. Its lowest `degree` coefficients become the remainder, and
   * the rest the quotient. The divisor has this `degree`, and its leading coefficient is 1, which is not stored.
   */
  divide(polyAt: number, length: number, divisorAt: number, degree: number): void {
    const { gfDivide } = this.space.kernels;
    gfDivide(polyAt, length, divisorAt, degree, this.bits, this.#timesTableAt);
  }

  isZero(at: number): boolean {
    const { u32 } = this.space;
    return (u32[at >>> 2]! | u32[(at >>> 2) + 1]!) === 0;
  }

  set(at: number, low: number, high: number): void {
    const { u32 } = this.space;
    u32[at >>> 2] = low;
    u32[(at >>> 2) + 1] = high;
  }
}

const fields = new Map<string, Field>();
