/**
 * Logarithm, exponential and normal CDF. Built-in versions may differ in the last bit between engines, so these use a
 * fixed order of f64 operations, which gives the same bits on both backends. Each function states its error.
 */
import { leadingZeros, toF64, toU32 } from "../../memory";

const LN_2: f64 = 0.6931471805599453;

/** Natural logarithm of x > 0, relative error below 1e-15 for 2^-64 <= x <= 1. */
export function naturalLog(x: f64): f64 {
  let mantissa = x;
  let exponent: f64 = 0;
  // Scale the mantissa into sqrt(1/2) .. sqrt(2).
  while (mantissa < 0.7071067811865476) {
    mantissa = mantissa * 2.0;
    exponent = exponent - 1.0;
  }
  while (mantissa > 1.4142135623730951) {
    mantissa = mantissa * 0.5;
    exponent = exponent + 1.0;
  }
  // ln m = 2 artanh(t), t = (m - 1) / (m + 1), |t| <= 0.172: the series gains 1.5 digits a term.
  const t = (mantissa - 1.0) / (mantissa + 1.0);
  const square = t * t;
  // Written out, so that the compiler computes the quotients.
  let sum = (((1.0 / 25.0) * square + 1.0 / 23.0) * square + 1.0 / 21.0) * square + 1.0 / 19.0;
  sum = ((sum * square + 1.0 / 17.0) * square + 1.0 / 15.0) * square + 1.0 / 13.0;
  sum = ((sum * square + 1.0 / 11.0) * square + 1.0 / 9.0) * square + 1.0 / 7.0;
  sum = ((sum * square + 1.0 / 5.0) * square + 1.0 / 3.0) * square + 1.0;
  return exponent * LN_2 + 2.0 * t * sum;
}

/** 2^31 / sqrt(2). */
const HALF_ROOT: u32 = 0x5a82799a;

/**
 * -ln((word + 0.5) / 2^32), error below 1e-12: an exponential variate with mean 1. It takes a third of the time of
 * naturalLog, because it has no branch and a short chain of operations.
 */
export function exponentialOf(word: u32): f64 {
  if (word < 256) return 0.0 - naturalLog((toF64(word) + 0.5) / 4294967296.0);
  const zeros = leadingZeros(word);
  // Doubling the word this often brings it within a factor of sqrt(2) of 2^32; powerOfTwo is 2^(32 - doublings).
  // The sign bit of the difference adds one doubling if the normalised word is still below 2^32 / sqrt(2).
  const doublings = zeros + ((((word << zeros) >>> 1) - HALF_ROOT) >>> 31);
  const powerOfTwo = toF64(1 << (30 - doublings)) * 4.0;
  // The series of naturalLog, split into two halves that the processor computes in parallel.
  const t = (toF64(word) + 0.5 - powerOfTwo) / (toF64(word) + 0.5 + powerOfTwo);
  const square = t * t;
  const fourth = square * square;
  const low = 1.0 + square * (1.0 / 3.0) + fourth * (1.0 / 5.0 + square * (1.0 / 7.0));
  const high = 1.0 / 9.0 + square * (1.0 / 11.0) + fourth * (1.0 / 13.0);
  return toF64(doublings) * LN_2 - 2.0 * t * (low + fourth * fourth * high);
}

/** e^x for x <= 0, relative error below 1e-15 (1 + |x|); 0 from x < -700 on. */
export function exponential(x: f64): f64 {
  if (x < -700.0) return 0.0;
  // x = r - halvings ln 2 with |r| <= ln 2 / 2, where 18 terms of the series leave 1e-24.
  // The constant is 1 / ln 2.
  const halvings = toF64(toU32(0.5 - x * 1.4426950408889634));
  // `rest` is r. Its last term is the part of ln 2 that a double cannot hold.
  const rest = x + halvings * LN_2 + halvings * 2.3190468138462996e-17;
  let sum: f64 = 1.0;
  for (let k: f64 = 18; k > 0; k = k - 1.0) sum = 1.0 + (sum * rest) / k;
  for (let k: f64 = halvings; k > 0; k = k - 1.0) sum = sum * 0.5;
  return sum;
}

/** The standard normal CDF at x, with an error below 1e-7 (Abramowitz and Stegun 26.2.17). */
export function normalBelow(x: f64): f64 {
  const magnitude: f64 = x < 0 ? 0.0 - x : x;
  const t = 1.0 / (1.0 + 0.2316419 * magnitude);
  let tail = 1.330274429 * t - 1.821255978;
  tail = tail * t + 1.781477937;
  tail = tail * t - 0.356563782;
  tail = tail * t + 0.31938153;
  // The probability of a value above |x|. The constant is 1 / sqrt(2 pi).
  const above = tail * t * 0.3989422804014327 * exponential(-0.5 * magnitude * magnitude);
  return x < 0 ? above : 1.0 - above;
}
