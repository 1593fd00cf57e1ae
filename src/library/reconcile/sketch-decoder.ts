/**
 * Decodes the syndromes of a PinSketch, as minisketch does. Berlekamp-Massey finds the polynomial whose roots are the
 * elements. Berlekamp's trace algorithm finds the roots. Polynomials are monic and stored without their leading 1, so
 * the factors fit into the memory of their product.
 */
import { ELEMENT_BYTES, type Field } from "./field.js";

/** The address of word `index` in the u64 array at `at`. */
function cell(at: number, index: number): number {
  return at + index * ELEMENT_BYTES;
}

/**
 * Writes the distinct elements to `outAt`, in no particular order.
 * @param syndromesAt u64[capacity]: the sums of the odd powers
 * @param outAt u64[capacity]
 * @returns their number, or -1 when no set of up to `capacity` elements has these syndromes
 */
export function decodeSyndromes(
  field: Field,
  syndromesAt: number,
  capacity: number,
  outAt: number,
): number {
  const owner = {};
  try {
    const degree = findLocator(field, owner, syndromesAt, capacity, outAt);
    // Nothing is left to factor: decoding failed, the set is empty, or the only coefficient is the root.
    if (degree <= 1) return degree;
    return new RootFinder(field, owner, outAt, degree).split() ? degree : -1;
  } finally {
    field.space.release(owner);
  }
}

/**
 * Finds the locator polynomial with Berlekamp-Massey (Massey 1969). In a binary field, the even power sums are squares
 * of earlier ones and their discrepancies are 0, so every second step is skipped.
 * @returns the degree of the polynomial written to `outAt`, or -1 if it would exceed the capacity
 */
function findLocator(
  field: Field,
  owner: object,
  syndromesAt: number,
  capacity: number,
  outAt: number,
): number {
  const { space } = field;
  const polynomialCells = capacity + 1;
  // One allocation holds the power sums, three polynomials and four single elements, of which the last is spare.
  const powerSumsAt = space.allocate(
    owner,
    (2 * capacity + 3 * polynomialCells + 4) * ELEMENT_BYTES,
  );
  for (let i = 0; i < 2 * capacity; i++) {
    // Entry i is the sum of the elements to the power i + 1.
    if (i % 2 === 0) copy(field, cell(powerSumsAt, i), cell(syndromesAt, i / 2), 1);
    else field.square(cell(powerSumsAt, i), cell(powerSumsAt, (i - 1) / 2), 1);
  }
  // `connection` is the current polynomial, of degree `length`. `former` is its value before the length last grew,
  // `shift` steps ago. The discrepancy is the error with which the polynomial predicts the next power sum.
  const connectionAt = cell(powerSumsAt, 2 * capacity);
  const formerAt = cell(connectionAt, polynomialCells);
  const copyAt = cell(formerAt, polynomialCells);
  const discrepancyAt = cell(copyAt, polynomialCells);
  const formerDiscrepancyAt = cell(copyAt, polynomialCells + 1);
  const factorAt = cell(copyAt, polynomialCells + 2);
  for (const at of [connectionAt, formerAt, formerDiscrepancyAt]) setToOne(field, at);
  let length = 0;
  let formerLength = 0;
  let shift = 1;
  for (let n = 0; n < 2 * capacity; n += 2) {
    field.dot(discrepancyAt, connectionAt, cell(powerSumsAt, n), length + 1);
    if (!field.isZero(discrepancyAt)) {
      const grows = 2 * length <= n;
      if (grows && n + 1 - length > capacity) return -1;
      if (grows) copy(field, copyAt, connectionAt, length + 1);
      // connection += (discrepancy / formerDiscrepancy) * x^shift * former
      field.invert(factorAt, formerDiscrepancyAt);
      field.scale(factorAt, factorAt, 1, discrepancyAt);
      field.addScaled(cell(connectionAt, shift), formerAt, formerLength + 1, factorAt);
      if (grows) {
        copy(field, formerAt, copyAt, length + 1);
        copy(field, formerDiscrepancyAt, discrepancyAt, 1);
        formerLength = length;
        length = n + 1 - length;
        shift = 0;
      }
    }
    shift += 2;
  }
  // A leading 0 would be a root 0, which is not a valid element.
  if (field.isZero(cell(connectionAt, length))) return -1;
  // The locator is the connection polynomial with its coefficients reversed.
  for (let i = 0; i < length; i++) copy(field, cell(outAt, i), cell(connectionAt, length - i), 1);
  return length;
}

function copy({ space }: Field, toAt: number, fromAt: number, count: number): void {
  space.u8.copyWithin(toAt, fromAt, fromAt + count * ELEMENT_BYTES);
}

function setToOne(field: Field, at: number): void {
  field.set(at, 1, 0);
}

interface Factor {
  readonly at: number;
  readonly degree: number;
}

/** Splits a polynomial into linear factors in place: afterwards `at` holds its roots. */
class RootFinder {
  readonly #field: Field;
  readonly #at: number;
  readonly #degree: number;
  /** x^(2^i) modulo the polynomial, i < bits: u64[degree] each. */
  readonly #powersAt: number;
  /** The trace polynomial and two scratch polynomials: u64[2 * degree + 2] each. */
  readonly #traceAt: number;
  readonly #leftAt: number;
  readonly #rightAt: number;
  /** Scratch for one element. */
  readonly #elementAt: number;

  constructor(field: Field, owner: object, at: number, degree: number) {
    this.#field = field;
    this.#at = at;
    this.#degree = degree;
    const polynomialCells = 2 * degree + 2;
    const elements = field.bits * degree + 3 * polynomialCells + 1;
    this.#powersAt = field.space.allocate(owner, elements * ELEMENT_BYTES);
    this.#traceAt = cell(this.#powersAt, field.bits * degree);
    this.#leftAt = cell(this.#traceAt, polynomialCells);
    this.#rightAt = cell(this.#leftAt, polynomialCells);
    this.#elementAt = cell(this.#rightAt, polynomialCells);
  }

  /** False when the polynomial has fewer distinct roots than its degree. */
  split(): boolean {
    if (!this.#splitsInField()) return false;
    let factors: Factor[] = [{ at: this.#at, degree: this.#degree }];
    for (let bit = 0; factors.some(({ degree }) => degree > 1); bit++) {
      this.#writeTrace(bit);
      factors = factors.flatMap((factor) =>
        factor.degree > 1 ? this.#splitFactor(factor) : [factor],
      );
    }
    return true;
  }

  /** Fills in the powers; all roots are distinct and in the field when x^(2^bits) = x. */
  #splitsInField(): boolean {
    const field = this.#field;
    const degree = this.#degree;
    // The first power is x itself. Each further one is the square of the previous one, which lies `degree` cells back.
    setToOne(field, cell(this.#powersAt, 1));
    for (let i = 1; i < field.bits; i++) {
      const powerAt = cell(this.#powersAt, i * degree);
      this.#squareIntoLeft(cell(powerAt, -degree));
      copy(field, powerAt, this.#leftAt, degree);
    }
    this.#squareIntoLeft(cell(this.#powersAt, (field.bits - 1) * degree));
    const bytes = degree * ELEMENT_BYTES;
    const { u8 } = field.space;
    const first = u8.subarray(this.#powersAt, this.#powersAt + bytes);
    return u8.subarray(this.#leftAt, this.#leftAt + bytes).every((byte, i) => byte === first[i]);
  }

  /** Squares the polynomial at `fromAt` modulo the one being factored, and writes the result to `#leftAt`. */
  #squareIntoLeft(fromAt: number): void {
    const field = this.#field;
    const degree = this.#degree;
    field.square(this.#rightAt, fromAt, degree);
    const { u32 } = field.space;
    const left = this.#leftAt >>> 2;
    const right = this.#rightAt >>> 2;
    // In characteristic 2, the square of coefficient i becomes coefficient 2 i, and the odd coefficients are 0.
    u32.fill(0, left, left + 4 * degree);
    for (let i = 0; i < degree; i++) {
      u32[left + 4 * i] = u32[right + 2 * i]!;
      u32[left + 4 * i + 1] = u32[right + 2 * i + 1]!;
    }
    field.divide(this.#leftAt, 2 * degree - 1, this.#at, degree);
  }

  /**
   * Computes the trace Tr(b * x) modulo the polynomial, where b is basis element number `bit`. The trace is 0 for half
   * of the field and 1 for the rest, and any two roots are separated by some choice of `bit`.
   */
  #writeTrace(bit: number): void {
    const field = this.#field;
    const degree = this.#degree;
    field.space.u8.fill(0, this.#traceAt, cell(this.#traceAt, degree));
    field.set(this.#elementAt, bit < 32 ? 1 << bit : 0, bit < 32 ? 0 : 1 << (bit - 32));
    for (let i = 0; i < field.bits; i++) {
      field.addScaled(this.#traceAt, cell(this.#powersAt, i * degree), degree, this.#elementAt);
      field.square(this.#elementAt, this.#elementAt, 1);
    }
  }

  /** Splits the factor in place into gcd(factor, trace) and the quotient, if the trace separates some of its roots. */
  #splitFactor(factor: Factor): readonly Factor[] {
    const field = this.#field;
    const { at, degree } = factor;
    copy(field, this.#rightAt, this.#traceAt, this.#degree);
    field.divide(this.#rightAt, this.#degree, at, degree);
    const common = this.#commonDivisor(factor);
    if (common.degree === 0 || common.degree === degree) return [factor];
    // Divide in whichever scratch polynomial does not hold the gcd. The dividend needs its leading 1 written out.
    const restAt = common.at === this.#leftAt ? this.#rightAt : this.#leftAt;
    copy(field, restAt, at, degree);
    setToOne(field, cell(restAt, degree));
    field.divide(restAt, degree + 1, common.at, common.degree);
    copy(field, at, common.at, common.degree);
    const second = { at: cell(at, common.degree), degree: degree - common.degree };
    copy(field, second.at, cell(restAt, common.degree), second.degree);
    return [{ at, degree: common.degree }, second];
  }

  /** Euclid's algorithm on a factor and the polynomial of lower degree at `#rightAt`. */
  #commonDivisor({ at, degree }: Factor): Factor {
    const field = this.#field;
    let dividend = this.#leftAt;
    let divisor = this.#rightAt;
    let dividendDegree = degree;
    copy(field, dividend, at, degree);
    for (;;) {
      let divisorDegree = dividendDegree - 1;
      while (divisorDegree >= 0 && field.isZero(cell(divisor, divisorDegree))) divisorDegree--;
      if (divisorDegree < 0) return { at: dividend, degree: dividendDegree };
      if (divisorDegree === 0) return { at: divisor, degree: 0 };
      // Make the divisor monic, as `divide` requires.
      field.invert(this.#elementAt, cell(divisor, divisorDegree));
      field.scale(divisor, divisor, divisorDegree, this.#elementAt);
      setToOne(field, cell(dividend, dividendDegree));
      field.divide(dividend, dividendDegree + 1, divisor, divisorDegree);
      [dividend, divisor] = [divisor, dividend];
      dividendDegree = divisorDegree;
    }
  }
}
