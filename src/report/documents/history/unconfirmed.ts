/**
 * Confirming a step change takes three points at the new level. So that a recent regression is not missed
 * meanwhile, the report flags the latest point if it is far from the previous level.
 */
import { POINTS_MIN, SIDE_POINTS_MIN } from "../../../shared/statistics/change-points.js";
import { median } from "../../../shared/statistics/quantile.js";
import type { TrendSeries } from "./trend.js";

/** A single point is weak evidence, so its whole interval must be this many thresholds (floors) away from the level. */
const DISTANCE_IN_FLOORS = 2;

/** @returns ln(latest point / current level), or 0 if the point agrees with the level or there is no level yet */
export function unconfirmedChange({ points, breaks, floor }: TrendSeries): number {
  const earlier = points.slice(breaks.at(-1)?.index ?? 0, -1);
  if (points.length < POINTS_MIN || earlier.length < SIDE_POINTS_MIN) return 0;
  const level = median(earlier.map(({ value }) => value));
  const { value, low, high } = points.at(-1)!;
  const distance = Math.max(low - level, level - high);
  return distance > DISTANCE_IN_FLOORS * floor ? value - level : 0;
}
