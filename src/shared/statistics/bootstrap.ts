/**
 * The bias-corrected and accelerated (BCa) bootstrap (Efron 1987). A bootstrap computes a statistic on many random
 * resamples of the values, and takes two quantiles of those estimates as the confidence interval. BCa moves the two
 * quantiles to allow for estimates that are off centre (the "bias") or skewed (the "acceleration").
 */
import { normalCdf, normalQuantile } from "./distributions.js";
import { quantile } from "./quantile.js";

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
  const observed = statistic(values);
  const resample = (): number[] => values.map(() => values[Math.floor(random() * values.length)]!);
  const estimates = Array.from({ length: resamples }, () => statistic(resample()));
  estimates.sort((a, b) => a - b);
  if (estimates[0] === estimates.at(-1)) return [estimates[0]!, estimates[0]!];
  const bias = biasOf(estimates, observed, resamples);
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
function biasOf(estimates: readonly number[], observed: number, resamples: number): number {
  const below = estimates.filter((estimate) => estimate < observed).length;
  const equal = estimates.filter((estimate) => estimate === observed).length;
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
