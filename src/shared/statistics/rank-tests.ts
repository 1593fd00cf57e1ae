/**
 * Tests and estimates that assume no normal distribution: Hodges-Lehmann, sign flips,
 * Kolmogorov-Smirnov, Mann-Kendall. Pure functions of their samples; p-values lie in 0 .. 1.
 */
import { normalCdf } from "./distributions.js";
import { median } from "./quantile.js";
import { sum } from "./sum.js";

/** Up to this many values all 2^n sign patterns are tried: 16384 sums. */
const EXACT_FLIPS_MAX = 14;
const SAMPLED_FLIPS = 20_000;

/** Median of all pairwise means, each value with itself too (Hodges, Lehmann 1963). */
export function hodgesLehmann(values: readonly number[]): number {
  const means: number[] = [];
  for (let i = 0; i < values.length; i++) {
    for (let j = i; j < values.length; j++) means.push((values[i]! + values[j]!) / 2);
  }
  return median(means);
}

/**
 * One-sided p-value of a sign-flip test for a positive mean. If the values are symmetric around 0, each could as well
 * have had the other sign. The p-value is the share of sign patterns whose sum is at least the observed sum. It is
 * exact for up to 14 values. Larger samples use 20,000 random patterns plus the observed one (Phipson, Smyth 2010).
 * @param random uniform in [0, 1)
 */
export function signFlipP(values: readonly number[], random: () => number): number {
  const observedSum = sum(values);
  // The tolerance absorbs rounding errors, so that mathematically equal sums count as ties.
  const slack = sum(values, Math.abs) * 1e-12;
  const threshold = observedSum - slack;
  let hits = 0;
  if (values.length <= EXACT_FLIPS_MAX) {
    const patterns = 2 ** values.length;
    // Bit i of a pattern says whether value i is flipped.
    for (let pattern = 0; pattern < patterns; pattern++) {
      if (flippedSum(values, (index) => ((pattern >>> index) & 1) === 1) >= threshold) hits++;
    }
    return hits / patterns;
  }
  for (let tried = 0; tried < SAMPLED_FLIPS; tried++) {
    if (flippedSum(values, () => random() < 0.5) >= threshold) hits++;
  }
  return (hits + 1) / (SAMPLED_FLIPS + 1);
}

function flippedSum(values: readonly number[], isFlipped: (index: number) => boolean): number {
  return values.reduce((total, value, index) => total + (isFlipped(index) ? -value : value), 0);
}

/**
 * Replaces each value by the rank of its absolute value, and keeps its sign: [0.5, -9, 2] gives [1, -3, 2]. A sign-flip
 * test on the result is Wilcoxon's signed-rank test (1945).
 */
export function signedRanks(values: readonly number[]): number[] {
  const sortedSizes = values.map(Math.abs).sort((a, b) => a - b);
  return values.map((value) => {
    const size = Math.abs(value);
    // Ties get the mean of their first and last rank.
    const firstRank = sortedSizes.indexOf(size) + 1;
    const lastRank = sortedSizes.lastIndexOf(size) + 1;
    return (Math.sign(value) * (firstRank + lastRank)) / 2;
  });
}

/**
 * The two-sample Kolmogorov-Smirnov (KS) statistic, 0 .. 1: the largest gap between the cumulative distributions of the
 * samples. The samples may contain Infinity.
 */
export function ksDistance(first: readonly number[], second: readonly number[]): number {
  const a = first.toSorted((x, y) => x - y);
  const b = second.toSorted((x, y) => x - y);
  let i = 0;
  let j = 0;
  let largestGap = 0;
  while (i < a.length && j < b.length) {
    // Advance i and j to the number of values up to `value` in each sample. With `<=`, a NaN would loop forever.
    const value = Math.min(a[i]!, b[j]!);
    while (i < a.length && !(a[i]! > value)) i++;
    while (j < b.length && !(b[j]! > value)) j++;
    largestGap = Math.max(largestGap, Math.abs(i / a.length - j / b.length));
  }
  return largestGap;
}

/**
 * Critical value of the KS statistic at significance `level`, from Smirnov's limit (1948). It is conservative for small
 * samples and for ties.
 */
export function ksDistanceMax(level: number, firstCount: number, secondCount: number): number {
  const limit = Math.sqrt(-Math.log(level / 2) / 2);
  return limit * Math.sqrt(1 / firstCount + 1 / secondCount);
}

export interface MannKendall {
  /** The number of rising pairs minus the number of falling pairs. */
  readonly s: number;
  readonly p: number;
}

/** Two-sided Mann-Kendall test for a trend in time order, corrected for ties (Kendall 1975). */
export function mannKendall(values: readonly number[]): MannKendall {
  const n = values.length;
  let s = 0;
  for (let i = 0; i < n; i++) {
    for (let j = i + 1; j < n; j++) s += Math.sign(values[j]! - values[i]!);
  }
  // Not Map.groupBy: `hearsay wasm --engine` also runs this in Node 20.
  const counts = new Map<number, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  // The variance of `s` without a trend. Each group of t equal values reduces it.
  const ties = sum(counts.values(), (t) => t * (t - 1) * (2 * t + 5));
  const variance = (n * (n - 1) * (2 * n + 5) - ties) / 18;
  if (!(variance > 0)) return { s, p: 1 };
  // Normal approximation; the - 1 is the continuity correction.
  const z = Math.max(0, Math.abs(s) - 1) / Math.sqrt(variance);
  return { s, p: Math.min(1, 2 * normalCdf(-z)) };
}
