/**
 * Corrects measured times for survivorship bias. A time covers only the work that finished. For example, the mean
 * delivery time looks better if the slowest nodes are never reached at all.
 *
 * So the definition of a time (a `Measure`) lists, in `unfinished`, the names of other measures that give the share of
 * unfinished work, such as the share of nodes not reached. If that share is too large, the time is dropped or marked as
 * a lower bound.
 */
import { STANDSTILL } from "../../shared/standstill.js";
import type { Measure } from "./common.js";
import type { Metrics } from "./counts.js";
import { COVERAGE_TIMES } from "./coverage.js";

/** The share of unfinished work that is ignored, because a little is still in flight when any trial ends. */
export const TOLERATED_SHARE = 0.01;
/** Tolerance for floating-point error: 1 - 0.99 is not exactly 0.01. */
const ROUNDING = 1e-9;

/** The unfinished share, given a measure's value. A measure for which higher is better gives the finished share. */
export function unfinishedShare(
  value: number | null | undefined,
  measure?: Pick<Measure, "better">,
): number {
  if (value === null || value === undefined) return 0;
  return measure?.better === "higher" ? 1 - value : value;
}

/**
 * Corrects the times of one trial. A time becomes null when its work has stopped, and a percentile of the nodes also
 * when too few nodes were reached. Any other time with too much unfinished work keeps its value, as a lower bound.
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
  for (const measure of measures) {
    const { name, unfinished } = measure;
    if (unfinished === undefined || typeof measured[name] !== "number") continue;
    const shares = unfinished.map((shareName) => shareIn(shareName) - ROUNDING);
    const hasStopped = unfinished.includes(STANDSTILL) && measured[STANDSTILL] === 1;
    if (hasStopped || isUnreachedPercentile(measure, shares)) {
      metrics[name] = null;
      // `from` names the raw value, such as a time in ticks, from which the measure was converted.
      metrics[measure.from ?? name] = null;
    } else if (Math.max(...shares) > toleratedShareOf(measure)) lowerBounds.push(name);
  }
  return { metrics, lowerBounds };
}

/**
 * Whether a measure is a percentile of the nodes that does not exist. For example, p99 (`quantile` 0.99) does not exist
 * if more than 1 % of the nodes were never reached.
 * @param unfinishedShares for such a percentile, the first one is the share of the nodes that were never reached
 */
function isUnreachedPercentile(
  { population, quantile = 0 }: Measure,
  unfinishedShares: readonly number[],
): boolean {
  const isPercentileOfNodes = population === "nodes" && quantile > 0;
  return isPercentileOfNodes && unfinishedShares[0]! > 1 - quantile;
}

/** A very high percentile tolerates less unfinished work than other times: p99.9 tolerates only 0.1 %. */
function toleratedShareOf({ quantile = 0 }: Measure): number {
  return Math.min(TOLERATED_SHARE, 1 - quantile);
}

/**
 * Adapts a measure to a protocol that spreads a stream of messages. There, a time to coverage, such as timeTo99, omits
 * the deliveries that never happened. The measure "residue" gives their share.
 */
export function asStreamMeasure(measure: Measure): Measure {
  return COVERAGE_TIMES.includes(measure.name) ? { ...measure, unfinished: ["residue"] } : measure;
}
