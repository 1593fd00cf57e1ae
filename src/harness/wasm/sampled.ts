/** Computes medians and ratios with their intervals from samples, in the form of the record. */
import type { Ratio, Sampled } from "../../records/wasm/record.js";
import { bcaInterval } from "../../shared/statistics/bootstrap.js";
import { meanInterval, pairedRatio } from "../../shared/statistics/interval.js";
import { median } from "../../shared/statistics/quantile.js";
import { childSeed, uniform } from "../verdicts/random.js";

const RESAMPLES = 2000;

/**
 * @param ns one sample of each process or round
 * @param name seeds the resamples, together with the seed
 */
export function sampled(ns: readonly number[], seed: number, name: string): Sampled {
  const random = uniform(childSeed(seed, name));
  const ci95: Sampled["ci95"] =
    ns.length < 2
      ? [null, null]
      : bcaInterval(ns, median, { level: 0.95, resamples: RESAMPLES, random });
  return { ns: [...ns], median: median(ns), ci95 };
}

/** The ratio of `times` to `base`, paired by round; null if no pair is above zero. */
export function ratioOf(times: readonly number[], base: readonly number[]): Ratio | null {
  const count = Math.min(times.length, base.length);
  const found = pairedRatio(times.slice(0, count), base.slice(0, count));
  return found && { ratio: found.ratio, ci95: found.ci95 };
}

/** The geometric mean of ratios with Student's interval, from their logarithms. */
export function meanRatio(logRatios: readonly number[]): Ratio {
  const { mean, ci95 } = meanInterval(logRatios);
  const [low, high] = ci95;
  return {
    ratio: Math.exp(mean),
    ci95: [low === null ? null : Math.exp(low), high === null ? null : Math.exp(high)],
  };
}
