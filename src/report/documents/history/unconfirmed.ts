/**
 * A step needs three points on its new level. Until then a regression in the latest commits would go unreported, so
 * the report names a latest point that is far from the level before it.
 */
import { POINTS_MIN, SIDE_POINTS_MIN } from "../../../shared/statistics/change-points.js";
import { median } from "../../../shared/statistics/quantile.js";
import type { TrendSeries } from "./trend.js";

/** One point is weaker evidence than a step, so its whole interval must be this many floors from the level. */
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
