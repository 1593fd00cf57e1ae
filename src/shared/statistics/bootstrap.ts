/**
 * The bias-corrected and accelerated (BCa) bootstrap (Efron 1987). A bootstrap computes a statistic on many random
 * resamples of the values, and takes two quantiles of those estimates as the confidence interval. BCa moves the two
 * quantiles to allow for estimates that are off centre (the "bias") or skewed (the "acceleration").
 */
import { normalCdf, normalQuantile } from "./distributions.js";
import { median, quantile } from "./quantile.js";

export interface BootstrapOptions {
  /** Confidence level, such as 0.95. */
  readonly level: number;
  readonly resamples: number;
  /** Uniform in [0, 1). */
  readonly random: () => number;
}

/** The confidence interval of `statistic`. Needs at least two values. */
export function bcaInterval(
  values: readonly number[],
  statistic: (sample: readonly number[]) => number,
  { level, resamples, random }: BootstrapOptions,
): [number, number] {
  const resample = (): number[] => values.map(() => values[Math.floor(random() * values.length)]!);
  const estimates = new Float64Array(resamples).map(() => statistic(resample()));
  return intervalOf(estimates.sort(), values, statistic, level);
}

/** The same as `bcaInterval` of the median. It counts how often each rank is drawn, and so sorts no resample. */
export function medianInterval(
  values: readonly number[],
  { level, resamples, random }: BootstrapOptions,
): [number, number] {
  const count = values.length;
  const sorted = values.toSorted((a, b) => a - b);
  const ranks = values.map((value) => sorted.indexOf(value));
  const draws = new Uint32Array(count);
  const estimates = new Float64Array(resamples);
  for (let at = 0; at < resamples; at++) {
    for (let rank = 0; rank < count; rank++) draws[rank] = 0;
    for (let draw = 0; draw < count; draw++) draws[ranks[Math.floor(random() * count)]!]!++;
    let rank = 0;
    let upToRank = draws[0]!;
    while (upToRank < count / 2) upToRank += draws[++rank]!;
    const low = sorted[rank]!;
    while (upToRank <= count / 2) upToRank += draws[++rank]!;
    estimates[at] = low + 0.5 * (sorted[rank]! - low);
  }
  return intervalOf(estimates.sort(), values, median, level);
}

/** @param estimates the statistic of each resample, ascending */
function intervalOf(
  estimates: Float64Array,
  values: readonly number[],
  statistic: (sample: readonly number[]) => number,
  level: number,
): [number, number] {
  if (estimates[0] === estimates.at(-1)) return [estimates[0]!, estimates[0]!];
  const bias = biasOf(estimates, statistic(values));
  const acceleration = accelerationOf(values, statistic);
  // Efron's formula. If bias and acceleration are both 0, it leaves the probability as it is.
  const adjustedQuantile = (probability: number): number => {
    const z = bias + normalQuantile(probability);
    const adjustedProbability = normalCdf(bias + z / (1 - acceleration * z));
    return quantile(estimates, adjustedProbability);
  };
  return [adjustedQuantile((1 - level) / 2), adjustedQuantile((1 + level) / 2)];
}

/** The share of the estimates that are below the observed statistic, as a z-score: 0 if half of them are. */
function biasOf(estimates: Float64Array, observed: number): number {
  const resamples = estimates.length;
  let below = 0;
  let equal = 0;
  while (estimates[below]! < observed) below++;
  while (estimates[below + equal] === observed) equal++;
  // Ties count half, because a resampled median often equals the original.
  const shareBelow = (below + equal / 2) / resamples;
  // A share of 0 or 1 would give an infinite z-score.
  const shareMin = 0.5 / resamples;
  return normalQuantile(Math.min(1 - shareMin, Math.max(shareMin, shareBelow)));
}

/** The acceleration, from the skewness of the estimates that each leave out one value; 0 if they are all equal. */
function accelerationOf(
  values: readonly number[],
  statistic: (sample: readonly number[]) => number,
): number {
  const leaveOneOut = values.map((_, out) => statistic(values.filter((_, index) => index !== out)));
  const mean = leaveOneOut.reduce((sum, value) => sum + value, 0) / leaveOneOut.length;
  const squares = leaveOneOut.reduce((sum, value) => sum + (mean - value) ** 2, 0);
  const cubes = leaveOneOut.reduce((sum, value) => sum + (mean - value) ** 3, 0);
  return squares === 0 ? 0 : cubes / (6 * squares ** 1.5);
}
