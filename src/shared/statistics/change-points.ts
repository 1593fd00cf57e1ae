/**
 * Detects level shifts in a series of measurements. It computes the optimal piecewise-constant fit under a weighted L1
 * cost, then keeps only the breaks that pass Welch's test, reach a minimum size and have enough points on both sides.
 */
import { countBefore } from "../bisect.js";
import { studentTCdf } from "./distributions.js";

export interface SeriesPoint {
  readonly value: number;
  /** 1 divided by the width of the value's interval, so more precise values count more. */
  readonly weight: number;
}

export interface ChangePoint {
  /** Index of the first point at the new level. */
  readonly index: number;
  /** New level minus old level. */
  readonly size: number;
  /** The two-sided p-value of Welch's test. */
  readonly p: number;
}

export interface Fit {
  /** First index of each segment; the first is 0. */
  readonly starts: readonly number[];
  /** Sum of weight * |value - weighted median of its segment| over all points, without penalties. */
  readonly cost: number;
}

/** Only recent points are fitted: older ones are irrelevant to current regressions, and the fit takes quadratic time. */
export const SERIES_POINTS_MAX = 400;
export const SIDE_POINTS_MIN = 3;
/** Fewer points can neither show a change nor rule one out. */
export const POINTS_MIN = 2 * SIDE_POINTS_MIN;
const WELCH_P_MAX = 0.001;
/** The number of break penalties that chosenFit tries. */
const GRID_VALUES = 20;
/** Smallest penalty of the grid, as a share of the cost without a break. */
const GRID_LEAST = 1e-4;

/**
 * Finds change points among the last 400 points, oldest first. Indices refer to the whole series.
 * @param floor smallest difference of levels that counts, in the unit of the values
 */
export function changePoints(
  series: readonly SeriesPoint[],
  floor: number,
): readonly ChangePoint[] {
  const offset = Math.max(0, series.length - SERIES_POINTS_MAX);
  const points = series.slice(offset);
  if (points.length < POINTS_MIN) return [];
  let starts = chosenFit(points).starts;
  // Remove the weakest failing break and test again, because merging two segments changes the adjacent breaks.
  for (;;) {
    const breaks = breaksOf(points, starts);
    const weak = breaks.filter(
      (found) =>
        !found.hasEnoughPoints || !(found.p <= WELCH_P_MAX) || Math.abs(found.size) < floor,
    );
    if (weak.length === 0) {
      return breaks.map(({ index, size, p }) => ({ index: index + offset, size, p }));
    }
    const weakest = weak.reduce((a, b) =>
      b.p > a.p || (b.p === a.p && Math.abs(b.size) < Math.abs(a.size)) ? b : a,
    );
    starts = starts.filter((start) => start !== weakest.index);
  }
}

/** Tries a geometric grid of penalties, and returns the fit that minimises breaks * 4 ln(n) / n + ln(cost). */
export function chosenFit(points: readonly SeriesPoint[]): Fit {
  const costs = segmentCosts(points);
  const count = points.length;
  const costWithoutBreak = costs[0]![count - 1]!;
  // Exact fits of noiseless series cost 0, and rounding must not decide between them.
  const negligibleCost =
    1e-12 * points.reduce((sum, { value, weight }) => sum + weight * Math.abs(value), 0);
  if (costWithoutBreak <= negligibleCost) return { starts: [0], cost: costWithoutBreak };
  let best: Fit = { starts: [0], cost: costWithoutBreak };
  let bestScore = Math.log(costWithoutBreak);
  for (let step = 0; step < GRID_VALUES; step++) {
    const gamma = costWithoutBreak * GRID_LEAST ** (step / (GRID_VALUES - 1));
    const fit = fitOf(costs, gamma);
    const breakCount = fit.starts.length - 1;
    const score =
      ((4 * Math.log(count)) / count) * breakCount + Math.log(Math.max(fit.cost, negligibleCost));
    if (score < bestScore) [best, bestScore] = [fit, score];
  }
  return best;
}

/** Minimises the total segment cost plus a penalty of `gamma` per segment, by dynamic programming. */
export function penalisedFit(points: readonly SeriesPoint[], gamma: number): Fit {
  return fitOf(segmentCosts(points), gamma);
}

function fitOf(costs: readonly Float64Array[], gamma: number): Fit {
  const count = costs.length;
  // best[n] is the lowest penalised cost of the first n points, and from[n] is where that fit's last segment starts.
  const best = new Float64Array(count + 1);
  const from = new Int32Array(count + 1);
  for (let right = 1; right <= count; right++) {
    best[right] = Infinity;
    for (let left = 0; left < right; left++) {
      const cost = best[left]! + gamma + costs[left]![right - 1]!;
      if (cost < best[right]!) [best[right], from[right]] = [cost, left];
    }
  }
  const starts: number[] = [];
  let cost = 0;
  for (let right = count; right > 0; right = from[right]!) {
    starts.unshift(from[right]!);
    cost += costs[from[right]!]![right - 1]!;
  }
  return { starts, cost };
}

/** The cost of every possible segment: entry [left][right] is for the points from left to right, both included. */
function segmentCosts(points: readonly SeriesPoint[]): readonly Float64Array[] {
  const count = points.length;
  return points.map((_, left) => {
    const row = new Float64Array(count);
    const sorted: SeriesPoint[] = [];
    for (let right = left; right < count; right++) {
      insertSorted(sorted, points[right]!);
      row[right] = costAround(sorted, weightedMedian(sorted));
    }
    return row;
  });
}

function insertSorted(sorted: SeriesPoint[], point: SeriesPoint): void {
  const place = countBefore(sorted, ({ value }) => value < point.value);
  sorted.splice(place, 0, point);
}

/** Lower weighted median of points in order of value. */
function weightedMedian(sorted: readonly SeriesPoint[]): number {
  let half = 0;
  for (const { weight } of sorted) half += weight / 2;
  let below = 0;
  for (const { value, weight } of sorted) {
    below += weight;
    if (below >= half) return value;
  }
  return sorted.at(-1)!.value;
}

function costAround(points: readonly SeriesPoint[], level: number): number {
  let cost = 0;
  for (const { value, weight } of points) cost += weight * Math.abs(value - level);
  return cost;
}

/** The candidate change point ("break") at the start of each segment but the first. */
function breaksOf(
  points: readonly SeriesPoint[],
  starts: readonly number[],
): readonly (ChangePoint & { readonly hasEnoughPoints: boolean })[] {
  const segments = starts.map((start, at) => points.slice(start, starts[at + 1]));
  return starts.slice(1).map((index, at) => {
    const before = segments[at]!;
    const after = segments[at + 1]!;
    return {
      index,
      size: levelOf(after) - levelOf(before),
      p: welchP(
        before.map(({ value }) => value),
        after.map(({ value }) => value),
      ),
      hasEnoughPoints: Math.min(before.length, after.length) >= SIDE_POINTS_MIN,
    };
  });
}

function levelOf(points: readonly SeriesPoint[]): number {
  return weightedMedian(points.toSorted((a, b) => a.value - b.value));
}

/** Two-sided p-value of Welch's t-test; 1 if either sample has a single value. */
export function welchP(a: readonly number[], b: readonly number[]): number {
  if (a.length < 2 || b.length < 2) return 1;
  const first = momentsOf(a);
  const second = momentsOf(b);
  const u = first.variance / a.length;
  const v = second.variance / b.length;
  const difference = first.mean - second.mean;
  if (u + v === 0) return difference === 0 ? 1 : 0;
  const freedom = (u + v) ** 2 / (u ** 2 / (a.length - 1) + v ** 2 / (b.length - 1));
  return Math.min(1, 2 * studentTCdf(-Math.abs(difference) / Math.sqrt(u + v), freedom));
}

function momentsOf(values: readonly number[]): { mean: number; variance: number } {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
  return { mean, variance: squares / (values.length - 1) };
}
