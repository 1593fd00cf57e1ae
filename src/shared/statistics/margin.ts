/**
 * Student's t-tests of whether a mean is beyond or within a margin, and the minimum detectable effect. Values use a
 * scale on which zero means no change, such as log ratios.
 */
import { studentTCdf, studentTQuantile } from "./distributions.js";
import { meanInterval } from "./interval.js";

export interface MeanEstimate {
  readonly mean: number;
  readonly standardError: number;
  readonly count: number;
}

/** Mean and s / sqrt(n) of at least two values. */
export function meanEstimate(values: readonly number[]): MeanEstimate {
  const { mean, stddev } = meanInterval(values);
  const count = values.length;
  return { mean, standardError: (stddev ?? NaN) / Math.sqrt(count), count };
}

/** The share of the values that is trimmed at each end. */
const TRIM = 0.2;

/**
 * The trimmed mean, without the lowest and the highest fifth of the values, and its standard error (Tukey, McLaughlin
 * 1963). A few outliers do not move it. `count` is the number of remaining values, and the degrees of freedom are one
 * less (Yuen 1974).
 */
export function trimmedEstimate(values: readonly number[]): MeanEstimate {
  const sorted = values.toSorted((a, b) => a - b);
  const trimmedPerEnd = Math.floor(TRIM * values.length);
  const kept = sorted.slice(trimmedPerEnd, values.length - trimmedPerEnd);
  const low = kept[0]!;
  const high = kept.at(-1)!;
  // The standard error uses the winsorized sample, in which each trimmed value is replaced by the nearest kept one.
  const winsorized = values.map((value) => Math.min(high, Math.max(low, value)));
  const spread = meanInterval(winsorized).stddev ?? NaN;
  const count = kept.length;
  const standardError = spread * Math.sqrt((values.length - 1) / (count * (count - 1)));
  return { mean: meanInterval(kept).mean, standardError, count };
}

/**
 * The confidence interval of the mean; 95 % by default.
 * @param tail the probability that is left out at each end
 */
export function intervalOf(
  { mean, standardError, count }: MeanEstimate,
  tail = 0.025,
): [number, number] {
  const halfWidth = studentTQuantile(1 - tail, count - 1) * standardError;
  return [mean - halfWidth, mean + halfWidth];
}

/** One-sided p-value for the null hypothesis mean <= `margin`. With zero variance it is 0, 1/2 or 1. */
export function pAbove({ mean, standardError, count }: MeanEstimate, margin: number): number {
  const distance = mean - margin;
  if (standardError !== 0) return studentTCdf(-distance / standardError, count - 1);
  if (distance > 0) return 0;
  if (distance < 0) return 1;
  return 0.5;
}

/** Like pAbove, for the null hypothesis mean >= `margin`. */
export function pBelow(estimate: MeanEstimate, margin: number): number {
  return pAbove({ ...estimate, mean: -estimate.mean }, -margin);
}

/** The p-value of two one-sided tests for equivalence (Schuirmann 1987). It is small if the mean is within ±margin. */
export function pWithin(estimate: MeanEstimate, margin: number): number {
  return Math.max(pAbove(estimate, -margin), pBelow(estimate, margin));
}

/** The smallest true mean that a one-sided test against `margin` detects at the given `alpha` and `power`. */
export function detectableMean(
  { standardError, count }: MeanEstimate,
  margin: number,
  { alpha, power }: { readonly alpha: number; readonly power: number },
): number {
  const standardErrors =
    studentTQuantile(1 - alpha, count - 1) + studentTQuantile(power, count - 1);
  return margin + standardErrors * standardError;
}

/**
 * Which of many p-values pass at false discovery rate `rate` (Benjamini, Hochberg 1995).
 * @returns one flag per p-value, in their order
 */
export function benjaminiHochberg(pValues: readonly number[], rate: number): boolean[] {
  const sorted = pValues.toSorted((a, b) => a - b);
  let largestPassing = -1;
  for (const [index, p] of sorted.entries()) {
    if (p <= ((index + 1) / sorted.length) * rate) largestPassing = p;
  }
  return pValues.map((p) => p <= largestPassing);
}
