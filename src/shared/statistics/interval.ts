/**
 * 95 % confidence intervals. Means and ratios use Student's t, which assumes independent, roughly normal samples
 * (log-normal for paired ratios). Proportions use the exact binomial interval.
 */
import { invariant } from "../errors.js";
import { regularizedBeta, studentTQuantile } from "./distributions.js";
import { sum } from "./sum.js";

/** The lower and the upper end. Both are null with fewer than two samples. */
export type Interval = [low: number | null, high: number | null];

export interface MeanInterval {
  readonly mean: number;
  /** The standard deviation of the sample, with divisor n - 1. Null for a single value. */
  readonly stddev: number | null;
  readonly ci95: Interval;
}

/** Arithmetic mean and its interval; needs at least one value, all finite. */
export function meanInterval(values: readonly number[], level = 0.95): MeanInterval {
  const count = values.length;
  const first = values[0];
  invariant(first !== undefined, "mean of no values");
  // Sums are taken over differences from the first value, so equal values give exactly that mean.
  const mean = first + sum(values, (value) => value - first) / count;
  if (count < 2) return { mean, stddev: null, ci95: [null, null] };
  const stddev = Math.sqrt(sum(values, (value) => (value - mean) ** 2) / (count - 1));
  const halfWidth = (studentTQuantile((1 + level) / 2, count - 1) * stddev) / Math.sqrt(count);
  return { mean, stddev, ci95: [mean - halfWidth, mean + halfWidth] };
}

/** The exact two-sided confidence interval for `seen` events in `count` trials (Clopper and Pearson 1934). */
export function binomialInterval(seen: number, count: number, level = 0.95): [number, number] {
  const highest = (events: number): number => highestChance(events, count, (1 + level) / 2, 1e-12);
  // The lower bound for the events is 1 minus the upper bound for the non-events.
  return [1 - highest(count - seen), highest(seen)];
}

/**
 * The highest chance per trial that is plausible at confidence `level`, after `seen` events in `count` trials: the
 * one-sided upper Clopper-Pearson bound. Found by bisection, it overestimates by at most `error`.
 */
export function highestChance(seen: number, count: number, level: number, error: number): number {
  if (seen === count) return 1;
  let low = seen / count;
  let high = 1;
  while (high - low > error) {
    const middle = (low + high) / 2;
    // The probability of more than `seen` events, if each trial has the chance `middle`.
    const probabilityOfMore = regularizedBeta(middle, seen + 1, count - seen);
    if (probabilityOfMore < level) low = middle;
    else high = middle;
  }
  return high;
}

export interface PairedRatio {
  /** Geometric mean of the pairs' ratios. */
  readonly ratio: number;
  readonly ci95: Interval;
  /** Number of pairs behind the ratio. */
  readonly rounds: number;
}

/**
 * How many times longer `times` took than `baseTimes`, measured in pairs: exp of the mean of
 * ln(times[i] / baseTimes[i]), with the t interval of that mean.
 * A pair in which either time is not above zero has no ratio and is left out; `rounds` counts the rest.
 * @returns null when no pair has a ratio
 */
export function pairedRatio(
  times: readonly number[],
  baseTimes: readonly number[],
  level = 0.95,
): PairedRatio | null {
  invariant(times.length === baseTimes.length, "paired lists of times must have the same length");
  const logRatios: number[] = [];
  for (const [index, time] of times.entries()) {
    const logRatio = Math.log(time) - Math.log(baseTimes[index] ?? NaN);
    if (Number.isFinite(logRatio)) logRatios.push(logRatio);
  }
  if (logRatios.length === 0) return null;
  const { mean, ci95 } = meanInterval(logRatios, level);
  const [low, high] = ci95.map((end) => (end === null ? null : Math.exp(end))) as Interval;
  return { ratio: Math.exp(mean), ci95: [low, high], rounds: logRatios.length };
}

/** The ends of an interval of times may differ by this factor. A wider one says only that there were too few. */
const INTERVAL_SPAN_MAX = 100;

export function isTooWide([low, high]: Readonly<Interval>): boolean {
  return low !== null && high! > INTERVAL_SPAN_MAX * low;
}

/** The statistics of a sample. `stddev` is null for a single value. */
export interface SampleFigures {
  readonly count: number;
  readonly mean: number;
  readonly stddev: number | null;
  /**
   * Confidence interval of the mean. It may be asymmetric, and wider than `stddev` implies, for example to allow for a
   * rare failure that no trial showed. ratioOfMeans then uses the larger uncertainty.
   */
  readonly ci95?: Readonly<Interval>;
}

/**
 * The ratio of the means of two independent samples. Both means must be positive. On the log scale the ratio is a
 * difference of two estimates, so its confidence interval is Welch's t interval on that scale.
 */
export function ratioOfMeans(
  sample: SampleFigures,
  base: SampleFigures,
): { readonly ratio: number; readonly ci95: Interval } {
  invariant(
    sample.mean > 0 && base.mean > 0,
    "a ratio of means requires both means to be positive",
  );
  const ratio = sample.mean / base.mean;
  const sampleVariance = varianceOfLogMean(sample, base.mean);
  const baseVariance = varianceOfLogMean(base, sample.mean);
  if (sampleVariance === null || baseVariance === null) return { ratio, ci95: [null, null] };
  const variance = sampleVariance + baseVariance;
  if (variance === 0) return { ratio, ci95: [ratio, ratio] };
  // The Welch-Satterthwaite degrees of freedom.
  const freedom =
    variance ** 2 /
    (sampleVariance ** 2 / (sample.count - 1) + baseVariance ** 2 / (base.count - 1));
  const halfWidth = studentTQuantile(0.975, freedom) * Math.sqrt(variance);
  return { ratio, ci95: [ratio * Math.exp(-halfWidth), ratio * Math.exp(halfWidth)] };
}

/** How many times as long as `base` the `times` took, if they are no pairs. Undefined if either has no time. */
export function unpairedRatio(times: readonly number[], base: readonly number[]) {
  const sample = geometricSample(times);
  const baseSample = geometricSample(base);
  if (sample === undefined || baseSample === undefined) return undefined;
  const { ratio, ci95 } = ratioOfMeans(sample, baseSample);
  return { ratio, ci95, rounds: Math.min(sample.count, baseSample.count) };
}

/** The geometric mean of the times that the clock could measure. With this `stddev`, ratios use the spread of their logarithms. */
function geometricSample(times: readonly number[]) {
  const logs = times.filter((ms) => ms > 0).map(Math.log);
  if (logs.length === 0) return undefined;
  const { mean, stddev } = meanInterval(logs);
  return { count: logs.length, mean: Math.exp(mean), stddev: stddev && stddev * Math.exp(mean) };
}

/** The variance of ln(mean), approximated by the squared relative standard error. Null for a single value. */
function varianceOfLogMean(sample: SampleFigures, otherMean: number): number | null {
  const { count, mean, stddev } = sample;
  if (stddev === null || count < 2) return null;
  const impliedStddev = stddevImpliedByInterval(sample, otherMean);
  // Use the larger of the two. The 1 % margin allows for rounded ends of the interval.
  const spread = impliedStddev > 1.01 * stddev ? impliedStddev : stddev;
  return (spread / mean) ** 2 / count;
}

/**
 * The standard deviation whose t interval would reach as far towards `otherMean` as `ci95` does; 0 without `ci95`.
 * Only that end of the interval decides whether the two means differ.
 */
function stddevImpliedByInterval({ count, mean, ci95 }: SampleFigures, otherMean: number): number {
  const [low, high] = ci95 ?? [null, null];
  const end = (otherMean < mean ? low : high) ?? mean;
  return (Math.abs(end - mean) * Math.sqrt(count)) / studentTQuantile(0.975, count - 1);
}

/** Whether a ratio is significant, which reports call clear: its interval excludes 1. */
export function isSure({ ci95: [low, high] }: { readonly ci95: Readonly<Interval> }): boolean {
  return low !== null && high !== null && (low > 1 || high < 1);
}

/** True if the ratio is clear, and above 1. */
export function isSureGain(ratio: { readonly ci95: Readonly<Interval> }): boolean {
  return isSure(ratio) && ratio.ci95[0]! > 1;
}
