/**
 * Corrects for survivorship bias. A time covers only work that finished, so it improves when the
 * slowest work never does. Each such measure names the measures that count its unfinished work
 * (`MeasureText.unfinished`). If too much is unfinished, the time is dropped or marked as a lower
 * bound.
 */
import { STORED_TIMES, type Measure } from "./common.js";
import type { Metrics } from "./counts.js";

/** The share of unfinished work that is ignored, because a little is still in flight when any trial ends. */
export const TOLERATED_SHARE = 0.01;
/** Tolerance for floating-point error: 1 - 0.99 is not exactly 0.01. */
const ROUNDING = 1e-9;

/** The share that is unfinished, from a measure of failures or of successes. */
export function unfinishedShare(
  value: number | null | undefined,
  text?: Pick<Measure, "better">,
): number {
  if (value === null || value === undefined) return 0;
  return text?.better === "higher" ? 1 - value : value;
}

/**
 * A percentile of the nodes becomes null when too few nodes were reached. Any other time with unfinished work keeps its
 * value, as a lower bound.
 * @returns the corrected metrics, and the names of the measures that are only lower bounds
 */
export function withUnfinished(
  measured: Metrics,
  measures: readonly Measure[],
): { readonly metrics: Metrics; readonly lowerBounds: string[] } {
  const metrics = { ...measured };
  const lowerBounds: string[] = [];
  const shareIn = (name: string): number =>
    unfinishedShare(
      measured[name],
      measures.find((measure) => measure.name === name),
    );
  for (const { name, from = name, population, quantile = 0, unfinished } of measures) {
    if (unfinished === undefined || typeof measured[name] !== "number") continue;
    const shares = unfinished.map((counter) => shareIn(counter) - ROUNDING);
    // The 99th percentile, for example, does not exist if more than 1 % of the nodes were never reached.
    const isQuantileUnreached = population === "nodes" && quantile > 0 && shares[0]! > 1 - quantile;
    if (isQuantileUnreached) {
      metrics[name] = null;
      metrics[from] = null;
    } else if (Math.max(...shares) > Math.min(TOLERATED_SHARE, 1 - quantile))
      lowerBounds.push(name);
  }
  return { metrics, lowerBounds };
}

/** For a stream, sets `residue` as the unfinished work of a time to coverage, which omits missing deliveries. */
export function asStreamMeasure(measure: Measure): Measure {
  const isTimeToCoverage = STORED_TIMES.some(({ standsFor }) => standsFor === measure.name);
  return isTimeToCoverage ? { ...measure, unfinished: ["residue"] } : measure;
}
