/** Bias-corrected and accelerated bootstrap (Efron 1987), with the caller's generator. */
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
  const estimates = Array.from({ length: resamples }, () =>
    statistic(values.map(() => values[Math.floor(random() * values.length)]!)),
  ).sort((a, b) => a - b);
  if (estimates[0] === estimates.at(-1)) return [estimates[0]!, estimates[0]!];
  const below = estimates.filter((sample) => sample < observed).length;
  const equal = estimates.filter((sample) => sample === observed).length;
  // Ties count half, because a resampled median often equals the original. Clamping keeps the quantile finite.
  const shareBelow = (below + equal / 2) / resamples;
  const halfStep = 0.5 / resamples;
  const bias = normalQuantile(Math.min(1 - halfStep, Math.max(halfStep, shareBelow)));
  const acceleration = skewOfJackknife(values, statistic);
  const adjustedQuantile = (probability: number): number => {
    const shift = bias + normalQuantile(probability);
    return quantile(estimates, normalCdf(bias + shift / (1 - acceleration * shift)));
  };
  return [adjustedQuantile((1 - level) / 2), adjustedQuantile((1 + level) / 2)];
}

/** The BCa acceleration, from the skewness of the leave-one-out estimates; 0 if they are all equal. */
function skewOfJackknife(
  values: readonly number[],
  statistic: (sample: readonly number[]) => number,
): number {
  const leaveOneOut = values.map((_, out) => statistic(values.filter((_, index) => index !== out)));
  const mean = leaveOneOut.reduce((sum, value) => sum + value, 0) / leaveOneOut.length;
  const squares = leaveOneOut.reduce((sum, value) => sum + (mean - value) ** 2, 0);
  const cubes = leaveOneOut.reduce((sum, value) => sum + (mean - value) ** 3, 0);
  return squares === 0 ? 0 : cubes / (6 * squares ** 1.5);
}
