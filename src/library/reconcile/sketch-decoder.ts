/**
 * Recovers a set from its PinSketch, as minisketch does. The set's elements are in the finite field GF(2^bits), where
 * addition and subtraction are both XOR. The sketch consists of "syndromes": the sums of the elements' 1st, 3rd, 5th
 * ... powers. Decoding has two steps:
 * 1. Berlekamp-Massey finds the "locator", the polynomial whose roots are the elements.
 * 2. Berlekamp's trace algorithm factors the locator, which gives the roots.
 *
 * Names that end in `At` are byte addresses in `field.space`. Memory there is allocated for an owner, which can be any
 * object, and is freed by releasing that owner. A "cell" is the 8 bytes that hold one field element. Operations on
 * cells take their destination first: `field.square(toAt, fromAt, count)`.
 *
 * A polynomial is an array of cells, lowest coefficient first. The locator and its factors are monic and stored without
 * their leading 1, so the factors fit into the memory of their product: x^2 + 5x + 6 is [6, 5].
 */
import { ELEMENT_BYTES, type Field } from "./field.js";

/** Returned in place of a count or a degree when no set of up to `capacity` elements has the syndromes. */
const UNDECODABLE = -1;

/** The address of cell `index` in the array at `at`. */
function cell(at: number, index: number): number {
  return at + index * ELEMENT_BYTES;
}

/**
 * Writes the distinct elements to `outAt`, in no particular order.
 * @param syndromesAt `capacity` cells
 * @param outAt room for `capacity` cells
 * @returns their number, or UNDECODABLE (-1)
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
    if (degree === UNDECODABLE) return UNDECODABLE;
    // Degree 0 is the empty set. At degree 1, the locator x + r is stored as [r], which is already its root.
    if (degree <= 1) return degree;
    return new RootFinder(field, owner, outAt, degree).split() ? degree : UNDECODABLE;
  } finally {
    field.space.release(owner);
  }
}

/**
 * Writes the locator to `outAt`.
 * @returns its degree, or UNDECODABLE
 */
function findLocator(
  field: Field,
  owner: object,
  syndromesAt: number,
  capacity: number,
  outAt: number,
): number {
  const memory = allocateLocatorMemory(field, owner, capacity);
  const { powerSumsAt, connectionAt } = memory;
  writePowerSums(field, powerSumsAt, syndromesAt, capacity);
  const degree = berlekampMassey(field, memory, capacity);
  if (degree === UNDECODABLE) return UNDECODABLE;
  // The locator is the connection polynomial with its coefficients reversed. A constant term of 0 would give it the
  // root 0, which is not a valid element.
  if (field.isZero(cell(connectionAt, degree))) return UNDECODABLE;
  for (let i = 0; i < degree; i++) copy(field, cell(outAt, i), cell(connectionAt, degree - i), 1);
  return degree;
}

/** The variables of Berlekamp-Massey. Its polynomials are stored with all their coefficients. */
interface LocatorMemory {
  /** 2 * capacity cells. Cell i is the sum of the elements to the power i + 1. */
  readonly powerSumsAt: number;
  /** The "connection polynomial": the coefficients of a recurrence that predicts each power sum from earlier ones. */
  readonly connectionAt: number;
  /** The connection polynomial as it was before the recurrence last grew longer. */
  readonly formerAt: number;
  /** Keeps the connection polynomial during an update, after which it becomes the former one. */
  readonly backupAt: number;
  /** One cell: the error of the current prediction. */
  readonly discrepancyAt: number;
  /** One cell: the discrepancy when the recurrence last grew longer. */
  readonly formerDiscrepancyAt: number;
  /** One cell: discrepancy / formerDiscrepancy. */
  readonly ratioAt: number;
}

function allocateLocatorMemory({ space }: Field, owner: object, capacity: number): LocatorMemory {
  const polynomialCells = capacity + 1;
  // The power sums, three polynomials and four single cells, of which the last is spare.
  const cells = 2 * capacity + 3 * polynomialCells + 4;
  const powerSumsAt = space.allocate(owner, cells * ELEMENT_BYTES);
  const connectionAt = cell(powerSumsAt, 2 * capacity);
  const formerAt = cell(connectionAt, polynomialCells);
  const backupAt = cell(formerAt, polynomialCells);
  const discrepancyAt = cell(backupAt, polynomialCells);
  const formerDiscrepancyAt = cell(discrepancyAt, 1);
  const ratioAt = cell(discrepancyAt, 2);
  return {
    powerSumsAt,
    connectionAt,
    formerAt,
    backupAt,
    discrepancyAt,
    formerDiscrepancyAt,
    ratioAt,
  };
}

/** The odd power sums are the syndromes. In a binary field, the sum for power 2k is the square of that for power k. */
function writePowerSums(
  field: Field,
  powerSumsAt: number,
  syndromesAt: number,
  capacity: number,
): void {
  for (let power = 1; power <= 2 * capacity; power++) {
    const sumAt = cell(powerSumsAt, power - 1);
    if (power % 2 === 1) copy(field, sumAt, cell(syndromesAt, (power - 1) / 2), 1);
    else field.square(sumAt, cell(powerSumsAt, power / 2 - 1), 1);
  }
}

/**
 * Finds the shortest recurrence that generates the power sums (Massey 1969), and leaves it at `connectionAt`. Each step
 * predicts one power sum, and corrects the recurrence if the prediction is wrong. In a binary field, the predictions of
 * the even powers are always right, so every second step is skipped.
 * @returns the length of the recurrence, or UNDECODABLE if it would exceed the capacity
 */
function berlekampMassey(field: Field, memory: LocatorMemory, capacity: number): number {
  const { powerSumsAt, connectionAt, formerAt, backupAt } = memory;
  const { discrepancyAt, formerDiscrepancyAt, ratioAt } = memory;
  for (const at of [connectionAt, formerAt, formerDiscrepancyAt]) setToOne(field, at);
  let length = 0;
  let formerLength = 0;
  let stepsSinceGrowth = 1;
  for (let n = 0; n < 2 * capacity; n += 2) {
    // discrepancy = the sum of connection[i] * powerSums[n - i], for i = 0 .. length
    field.dot(discrepancyAt, connectionAt, cell(powerSumsAt, n), length + 1);
    if (!field.isZero(discrepancyAt)) {
      // Massey's theorem: a recurrence that also predicts sum n needs a length of at least n + 1 - length.
      const neededLength = n + 1 - length;
      const grows = neededLength > length;
      if (grows && neededLength > capacity) return UNDECODABLE;
      if (grows) copy(field, backupAt, connectionAt, length + 1);
      // connection += (discrepancy / formerDiscrepancy) * x^stepsSinceGrowth * former
      field.invert(ratioAt, formerDiscrepancyAt);
      field.scale(ratioAt, ratioAt, 1, discrepancyAt);
      field.addScaled(cell(connectionAt, stepsSinceGrowth), formerAt, formerLength + 1, ratioAt);
      if (grows) {
        copy(field, formerAt, backupAt, length + 1);
        copy(field, formerDiscrepancyAt, discrepancyAt, 1);
        formerLength = length;
        length = neededLength;
        stepsSinceGrowth = 0;
      }
    }
    stepsSinceGrowth += 2;
  }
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

/**
 * Splits a polynomial into linear factors in place. A factor x + r is stored as [r], so `at` then holds the roots.
 *
 * It uses the trace, Tr(y) = y + y^2 + y^4 + ... + y^(2^(bits - 1)), which is 0 for half of the field and 1 for the
 * rest. For any b, gcd(factor, Tr(b * x)) has just those roots r of the factor for which Tr(b * r) = 0. Trying
 * b = 1, 2, 4 ... in turn separates any two roots.
 *
 * `field.divide(dividendAt, cells, divisorAt, divisorDegree)` divides in place by a monic divisor. The lowest
 * `divisorDegree` cells of the dividend become the remainder, and the others the quotient.
 */
class RootFinder {
  readonly #field: Field;
  readonly #at: number;
  readonly #degree: number;
  /** x^(2^i) modulo the polynomial, for each i < bits: `degree` cells each. */
  readonly #powersAt: number;
  /** Tr(b * x), and two scratch polynomials, "left" and "right": 2 * degree + 2 cells each. */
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
    const cells = field.bits * degree + 3 * polynomialCells + 1;
    this.#powersAt = field.space.allocate(owner, cells * ELEMENT_BYTES);
    this.#traceAt = cell(this.#powersAt, field.bits * degree);
    this.#leftAt = cell(this.#traceAt, polynomialCells);
    this.#rightAt = cell(this.#leftAt, polynomialCells);
    this.#elementAt = cell(this.#rightAt, polynomialCells);
  }

  /** False when the polynomial has fewer distinct roots than its degree. */
  split(): boolean {
    this.#writePowers();
    if (!this.#hasDistinctRoots()) return false;
    let factors: Factor[] = [{ at: this.#at, degree: this.#degree }];
    for (let bit = 0; factors.some(({ degree }) => degree > 1); bit++) {
      this.#writeTrace(bit);
      factors = factors.flatMap((factor) =>
        factor.degree > 1 ? this.#splitFactor(factor) : [factor],
      );
    }
    return true;
  }

  #writePowers(): void {
    const field = this.#field;
    const degree = this.#degree;
    // The first power is x itself. Each further one is the square of the previous one, which lies `degree` cells back.
    setToOne(field, cell(this.#powersAt, 1));
    for (let i = 1; i < field.bits; i++) {
      const powerAt = cell(this.#powersAt, i * degree);
      this.#squareIntoLeft(cell(powerAt, -degree));
      copy(field, powerAt, this.#leftAt, degree);
    }
  }

  /** All roots are distinct and in the field exactly when x^(2^bits) = x, modulo the polynomial. */
  #hasDistinctRoots(): boolean {
    const field = this.#field;
    const degree = this.#degree;
    const lastPowerAt = cell(this.#powersAt, (field.bits - 1) * degree);
    this.#squareIntoLeft(lastPowerAt);
    const bytes = degree * ELEMENT_BYTES;
    const { u8 } = field.space;
    const x = u8.subarray(this.#powersAt, this.#powersAt + bytes);
    return u8.subarray(this.#leftAt, this.#leftAt + bytes).every((byte, i) => byte === x[i]);
  }

  /** Squares the polynomial at `fromAt` modulo the one being factored, and writes the result to `#leftAt`. */
  #squareIntoLeft(fromAt: number): void {
    const field = this.#field;
    const degree = this.#degree;
    field.square(this.#rightAt, fromAt, degree);
    // In a binary field, the square of coefficient i becomes coefficient 2 i, and the odd coefficients are 0.
    // The cells are moved as two 32-bit words each. `>>> 2` turns a byte address into an index of `u32`.
    const { u32 } = field.space;
    u32.fill(0, this.#leftAt >>> 2, cell(this.#leftAt, 2 * degree) >>> 2);
    for (let i = 0; i < degree; i++) {
      const from = cell(this.#rightAt, i) >>> 2;
      const to = cell(this.#leftAt, 2 * i) >>> 2;
      u32[to] = u32[from]!;
      u32[to + 1] = u32[from + 1]!;
    }
    field.divide(this.#leftAt, 2 * degree - 1, this.#at, degree);
  }

  /** Writes Tr(b * x) modulo the polynomial to `#traceAt`, where b is the field element with only `bit` set. */
  #writeTrace(bit: number): void {
    const field = this.#field;
    const degree = this.#degree;
    field.space.u8.fill(0, this.#traceAt, cell(this.#traceAt, degree));
    const lowWord = bit < 32 ? 1 << bit : 0;
    const highWord = bit < 32 ? 0 : 1 << (bit - 32);
    field.set(this.#elementAt, lowWord, highWord);
    // Term i is b^(2^i) * x^(2^i). The scratch element begins as b, and is squared after each term.
    for (let i = 0; i < field.bits; i++) {
      field.addScaled(this.#traceAt, cell(this.#powersAt, i * degree), degree, this.#elementAt);
      field.square(this.#elementAt, this.#elementAt, 1);
    }
  }

  /** Splits the factor in place into gcd(factor, trace) and the quotient, if the trace separates some of its roots. */
  #splitFactor(factor: Factor): readonly Factor[] {
    const field = this.#field;
    const { at, degree } = factor;
    // right = trace modulo factor
    copy(field, this.#rightAt, this.#traceAt, this.#degree);
    field.divide(this.#rightAt, this.#degree, at, degree);
    const common = this.#commonDivisor(factor);
    if (common.degree === 0 || common.degree === degree) return [factor];
    // Divide in whichever scratch polynomial does not hold the gcd. The dividend needs its leading 1 written out.
    const restAt = common.at === this.#leftAt ? this.#rightAt : this.#leftAt;
    copy(field, restAt, at, degree);
    setToOne(field, cell(restAt, degree));
    field.divide(restAt, degree + 1, common.at, common.degree);
    // Overwrite the factor with the gcd, followed by the quotient.
    copy(field, at, common.at, common.degree);
    const second = { at: cell(at, common.degree), degree: degree - common.degree };
    copy(field, second.at, cell(restAt, common.degree), second.degree);
    return [{ at, degree: common.degree }, second];
  }

  /** The gcd of a factor and the polynomial of lower degree at `#rightAt` (Euclid). It ends up in left or right. */
  #commonDivisor({ at, degree }: Factor): Factor {
    const field = this.#field;
    let dividend = this.#leftAt;
    let divisor = this.#rightAt;
    let dividendDegree = degree;
    copy(field, dividend, at, degree);
    for (;;) {
      let divisorDegree = dividendDegree - 1;
      while (divisorDegree >= 0 && field.isZero(cell(divisor, divisorDegree))) divisorDegree--;
      // A divisor of 0 makes the dividend the gcd. Any other constant makes the gcd 1.
      if (divisorDegree < 0) return { at: dividend, degree: dividendDegree };
      if (divisorDegree === 0) return { at: divisor, degree: 0 };
      // Make the divisor monic, as `divide` requires, and write out the dividend's leading 1.
      field.invert(this.#elementAt, cell(divisor, divisorDegree));
      field.scale(divisor, divisor, divisorDegree, this.#elementAt);
      setToOne(field, cell(dividend, dividendDegree));
      field.divide(dividend, dividendDegree + 1, divisor, divisorDegree);
      [dividend, divisor] = [divisor, dividend];
      dividendDegree = divisorDegree;
    }
  }
}
