/**
 * Diagnoses common porting mistakes from two differing results. A diagnosis must explain every differing number.
 *
 * Results arrive as shapes. A `Shape` is a number, another value as text, or a container with `items` and their `keys`.
 * A list has no keys, and the items of a list of numbers are a Float64Array.
 */
import type { Shape } from "./shape.js";

/** Two different numbers at the same position of the two results. */
interface Mismatch {
  readonly a: number | bigint;
  readonly b: number | bigint;
  /** Whether they belong to two lists of bytes that differ only in byte order. */
  readonly isInReversedList: boolean;
}

/** The comparison stops after this many mismatches. */
const MISMATCHES_MAX = 256;

/** @returns one sentence without its full stop, or null if the results are equal or differ in another way */
export function usualDifference(a: Shape, b: Shape): string | null {
  const mismatches: Mismatch[] = [];
  const onlyNumbersDiffer = addMismatches(mismatches, a, b);
  if (!onlyNumbersDiffer || mismatches.length === 0) return null;
  if (mismatches.every(({ isInReversedList }) => isInReversedList)) return BYTE_ORDER;
  const diagnosis = DIAGNOSES.find((candidate) =>
    mismatches.every((mismatch) => candidate.fits(mismatch.a, mismatch.b)),
  );
  return diagnosis?.text ?? null;
}

/** Adds the numbers that differ between `a` and `b` to `mismatches`. Returns false if anything else differs. */
function addMismatches(
  mismatches: Mismatch[],
  a: Shape,
  b: Shape,
  isInReversedList = false,
): boolean {
  if (Object.is(a, b) || mismatches.length >= MISMATCHES_MAX) return true;
  if (typeof a !== "object" || typeof b !== "object") {
    const aNumber = numberOf(a);
    const bNumber = numberOf(b);
    if (aNumber === null || bNumber === null) return false;
    mismatches.push({ a: aNumber, b: bNumber, isInReversedList });
    return true;
  }
  if (a.items.length !== b.items.length || String(a.keys) !== String(b.keys)) return false;
  const isReversed = areReversedBytes(a.items, b.items);
  for (let at = 0; at < a.items.length; at++) {
    if (!addMismatches(mismatches, a.items[at]!, b.items[at]!, isReversed)) return false;
  }
  return true;
}

/** The number that a shape holds, or null. A large bigint is held as text: its digits and "n". */
function numberOf(shape: Shape): number | bigint | null {
  if (typeof shape === "number") return shape;
  return typeof shape === "string" && /^-?\d+n$/.test(shape) ? BigInt(shape.slice(0, -1)) : null;
}

/** true for two lists of bytes in which each word of 2, 4 or 8 bytes is reversed. */
function areReversedBytes(a: ArrayLike<Shape>, b: ArrayLike<Shape>): boolean {
  if (!(a instanceof Float64Array) || a.length < 4) return false;
  const isByte = (value: number): boolean => (value & 255) === value;
  // `at ^ (width - 1)` is the mirrored position within the same word.
  return [4, 8, 2].some(
    (width) =>
      a.length % width === 0 &&
      a.every((value, at) => isByte(value) && value === b[at ^ (width - 1)]),
  );
}

/** A usual mistake: the text for the user, and a test of whether it explains two differing numbers. */
interface Diagnosis {
  readonly text: string;
  fits(a: number | bigint, b: number | bigint): boolean;
}

const isInteger = (value: number | bigint): boolean =>
  typeof value === "bigint" || Number.isInteger(value);
const isF32 = (value: number): boolean => Math.fround(value) === value;
const isNear = (a: number, b: number, share: number): boolean =>
  Math.abs(a - b) / Math.max(Math.abs(a), Math.abs(b)) <= share;

function integerDiagnosis(text: string, fits: (a: bigint, b: bigint) => boolean): Diagnosis {
  return { text, fits: (a, b) => isInteger(a) && isInteger(b) && fits(BigInt(a), BigInt(b)) };
}

function floatDiagnosis(text: string, fits: (a: number, b: number) => boolean): Diagnosis {
  return { text, fits: (a, b) => typeof a === "number" && typeof b === "number" && fits(a, b) };
}

/** true if the value is a signed or an unsigned number of this width. */
const fitsInBits = (bits: number, value: bigint): boolean =>
  BigInt.asIntN(bits, value) === value || BigInt.asUintN(bits, value) === value;

function swapBytes(bits: number, value: bigint): bigint {
  const hex = BigInt.asUintN(bits, value)
    .toString(16)
    .padStart(bits / 4, "0");
  return BigInt(`0x${hex.match(/../g)!.reverse().join("")}`);
}

const SIGN_ADVICE: Readonly<Record<number, string>> = {
  32: " (in JavaScript, x >>> 0 is unsigned and x | 0 is signed)",
  64: " (see BigInt.asUintN and BigInt.asIntN)",
};
const BYTE_ORDER =
  "The byte order differs: WebAssembly is little-endian, and a DataView is big-endian by default";

/** Whether two integers have the same lowest `bits` bits. */
const haveEqualLowBits = (bits: number, a: bigint, b: bigint): boolean =>
  BigInt.asUintN(bits, a - b) === 0n;

/** The first matching diagnosis is reported. In the texts, `digest()` is the user's function that prepares a result. */
const DIAGNOSES: readonly Diagnosis[] = [
  ...[32, 64, 8, 16].map((bits) =>
    integerDiagnosis(
      `The ${bits} bits are equal, but one side treats them as signed${SIGN_ADVICE[bits] ?? ""}`,
      (a, b) => fitsInBits(bits, a) && fitsInBits(bits, b) && haveEqualLowBits(bits, a, b),
    ),
  ),
  integerDiagnosis(
    "The low 32 bits are equal: one side overflows at 32 bits, and the other does not",
    (a, b) => fitsInBits(32, a) !== fitsInBits(32, b) && haveEqualLowBits(32, a, b),
  ),
  ...[32, 64, 16].map((bits) =>
    integerDiagnosis(
      BYTE_ORDER,
      (a, b) =>
        fitsInBits(bits, a) &&
        fitsInBits(bits, b) &&
        swapBytes(bits, a) === BigInt.asUintN(bits, b),
    ),
  ),
  floatDiagnosis(
    "One side computes with f32, and the other with f64: use the same type (in JavaScript, Math.fround), or round the result in digest()",
    (a, b) => {
      const isOneRoundedToF32 = Math.fround(a) === b || Math.fround(b) === a;
      if (isOneRoundedToF32) return true;
      // Small integers are exact in f32 too, so closeness proves nothing for them.
      const hasF32Fraction = [a, b].some((value) => isF32(value) && !Number.isInteger(value));
      return hasF32Fraction && isNear(a, b, 1e-4);
    },
  ),
  floatDiagnosis(
    "Only the last digits differ, as with a different operation order or Math.sin implementation: round the result in digest()",
    (a, b) => !(Number.isSafeInteger(a) && Number.isSafeInteger(b)) && isNear(a, b, 1e-11),
  ),
  floatDiagnosis(
    "One side drops the fraction, as in integer division",
    (a, b) => Math.trunc(a) === b || Math.trunc(b) === a,
  ),
];
