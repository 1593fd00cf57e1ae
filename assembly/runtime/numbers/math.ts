/**
 * Logarithm, exponential and normal CDF. Built-in versions may differ in the last bit between engines, so these use a
 * fixed order of f64 operations, which gives the same bits on both backends. Each function states its error.
 */
import { leadingZeros, toF64, toU32 } from "../../memory";

const LN_2: f64 = 0.6931471805599453;
/** The true ln 2 minus LN_2: the part that a double cannot hold. */
const LN_2_REMAINDER: f64 = 2.3190468138462996e-17;
const ONE_OVER_LN_2: f64 = 1.4426950408889634;
const SQRT_2: f64 = 1.4142135623730951;
const SQRT_HALF: f64 = 0.7071067811865476;
const ONE_OVER_SQRT_2_PI: f64 = 0.3989422804014327;

/** Natural logarithm of x > 0, relative error below 1e-15 for 2^-64 <= x <= 1. */
export function naturalLog(x: f64): f64 {
  let mantissa = x;
  let exponent: f64 = 0;
  // Write x as mantissa * 2^exponent, with a mantissa near 1. Then ln x = exponent * ln 2 + ln mantissa.
  while (mantissa < SQRT_HALF) {
    mantissa = mantissa * 2.0;
    exponent = exponent - 1.0;
  }
  while (mantissa > SQRT_2) {
    mantissa = mantissa * 0.5;
    exponent = exponent + 1.0;
  }
  // ln mantissa = 2 artanh(t) = 2t (1 + t^2/3 + t^4/5 + …). As |t| <= 0.172, each term adds 1.5 correct digits.
  const t = (mantissa - 1.0) / (mantissa + 1.0);
  const square = t * t;
  // The sum in parentheses, by Horner's rule. It is not a loop, so that the divisions happen at compile time.
  let sum = (((1.0 / 25.0) * square + 1.0 / 23.0) * square + 1.0 / 21.0) * square + 1.0 / 19.0;
  sum = ((sum * square + 1.0 / 17.0) * square + 1.0 / 15.0) * square + 1.0 / 13.0;
  sum = ((sum * square + 1.0 / 11.0) * square + 1.0 / 9.0) * square + 1.0 / 7.0;
  sum = ((sum * square + 1.0 / 5.0) * square + 1.0 / 3.0) * square + 1.0;
  return exponent * LN_2 + 2.0 * t * sum;
}

/** sqrt(1/2) as a fixed-point number with 31 fraction bits. */
const SQRT_HALF_FIXED: u32 = 0x5a82799a;

/**
 * Turns a random u32 into an exponential variate with mean 1: -ln(u), where u = (word + 0.5) / 2^32. The error is below
 * 1e-12. It uses the method of naturalLog in a third of the time, because it has no loops and a shorter series.
 */
export function exponentialOf(word: u32): f64 {
  // The scaling below ignores the added 0.5, which matters for small words.
  if (word < 256) return 0.0 - naturalLog((toF64(word) + 0.5) / 4294967296.0);
  const zeros = leadingZeros(word);
  // Write u as mantissa / 2^doublings, with a mantissa from sqrt(1/2) to sqrt(2).
  // Doubling u `zeros` times gives a fraction from 1/2 to 1. Below sqrt(1/2), that needs one more doubling.
  const fractionFixed: u32 = (word << zeros) >>> 1;
  // The sign bit of the difference gives 1 or 0 without a branch.
  const isBelowSqrtHalf: u32 = (fractionFixed - SQRT_HALF_FIXED) >>> 31;
  const doublings = zeros + isBelowSqrtHalf;
  // 2^(32 - doublings), in two factors so that the shift cannot overflow. The mantissa is (word + 0.5) / powerOfTwo.
  const powerOfTwo = toF64(1 << (30 - doublings)) * 4.0;
  // The series of naturalLog, with its low and high terms apart so that the processor computes them in parallel.
  const t = (toF64(word) + 0.5 - powerOfTwo) / (toF64(word) + 0.5 + powerOfTwo);
  const square = t * t;
  const fourth = square * square;
  const low = 1.0 + square * (1.0 / 3.0) + fourth * (1.0 / 5.0 + square * (1.0 / 7.0));
  const high = 1.0 / 9.0 + square * (1.0 / 11.0) + fourth * (1.0 / 13.0);
  return toF64(doublings) * LN_2 - 2.0 * t * (low + fourth * fourth * high);
}

/** e^x for x <= 0, with a relative error below 1e-15 * (1 + |x|). Returns 0 for x < -700. */
export function exponential(x: f64): f64 {
  if (x < -700.0) return 0.0;
  // Write e^x as e^rest / 2^halvings. Rounding -x / ln 2 to a whole number of halvings leaves |rest| <= (ln 2) / 2.
  const halvings = toF64(toU32(0.5 - x * ONE_OVER_LN_2));
  const rest = x + halvings * LN_2 + halvings * LN_2_REMAINDER;
  // The Taylor series of e^rest, by Horner's rule. After 18 terms its error is about 1e-24.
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
  // The probability of a value above |x| is the polynomial in t times the normal density.
  const above = tail * t * ONE_OVER_SQRT_2_PI * exponential(-0.5 * magnitude * magnitude);
  return x < 0 ? above : 1.0 - above;
}
