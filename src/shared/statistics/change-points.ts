/**
 * Detects level shifts in a series of measurements, in two stages:
 *
 * 1. A "fit" cuts the series into segments, each with its weighted median as its level. The cost of a fit is how far
 *    the points are from their levels. More segments always cost less, so each segment also incurs a penalty.
 * 2. Each boundary between two segments, a "break", is tested. It is a change point if it passes Welch's t-test,
 *    reaches a minimum size and has enough points on both sides.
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

interface Break extends ChangePoint {
  readonly hasEnoughPoints: boolean;
}

/** Only recent points are fitted: older ones are irrelevant to current regressions, and a long fit is slow. */
export const SERIES_POINTS_MAX = 400;
/** A change point needs this many points in each of its two segments. */
export const SIDE_POINTS_MIN = 3;
/** Fewer points can neither show a change nor rule one out. */
export const POINTS_MIN = 2 * SIDE_POINTS_MIN;
const WELCH_P_MAX = 0.001;
/** The number of penalties that chosenFit tries. */
const GRID_VALUES = 20;
/** The smallest of those penalties, as a share of the cost without a break. The largest is that whole cost. */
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
    const failing = breaks.filter((candidate) => !isChangePoint(candidate, floor));
    if (failing.length === 0) {
      return breaks.map(({ index, size, p }) => ({ index: index + offset, size, p }));
    }
    const weakest = failing.reduce((a, b) => (isWeaker(b, a) ? b : a));
    starts = starts.filter((start) => start !== weakest.index);
  }
}

function isChangePoint({ hasEnoughPoints, p, size }: Break, floor: number): boolean {
  const isTooSmall = Math.abs(size) < floor;
  return hasEnoughPoints && p <= WELCH_P_MAX && !isTooSmall;
}

function isWeaker(one: Break, other: Break): boolean {
  if (one.p === other.p) return Math.abs(one.size) < Math.abs(other.size);
  return one.p > other.p;
}

/**
 * Finds the best fit for each of a geometric series of penalties, and returns the one with the lowest score. The score
 * weighs closeness against simplicity, like an information criterion: ln(cost), plus 4 ln(n) / n per break.
 */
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
  const scorePerBreak = (4 * Math.log(count)) / count;
  for (let step = 0; step < GRID_VALUES; step++) {
    const penalty = costWithoutBreak * GRID_LEAST ** (step / (GRID_VALUES - 1));
    const fit = fitOf(costs, penalty);
    const breakCount = fit.starts.length - 1;
    const score = scorePerBreak * breakCount + Math.log(Math.max(fit.cost, negligibleCost));
    if (score < bestScore) {
      best = fit;
      bestScore = score;
    }
  }
  return best;
}

/** Minimises the total segment cost plus a penalty of `gamma` per segment, by dynamic programming. */
export function penalisedFit(points: readonly SeriesPoint[], gamma: number): Fit {
  return fitOf(segmentCosts(points), gamma);
}

/** @param costs [first][last] is the cost of one segment from point `first` to point `last` */
function fitOf(costs: readonly Float64Array[], penalty: number): Fit {
  const count = costs.length;
  // best[n] is the lowest penalised cost of the first n points. That fit's last segment starts at lastStart[n].
  const best = new Float64Array(count + 1);
  const lastStart = new Int32Array(count + 1);
  for (let end = 1; end <= count; end++) {
    best[end] = Infinity;
    for (let start = 0; start < end; start++) {
      const cost = best[start]! + penalty + costs[start]![end - 1]!;
      if (cost < best[end]!) {
        best[end] = cost;
        lastStart[end] = start;
      }
    }
  }
  // Collect the segments of the best fit, from the last to the first.
  const starts: number[] = [];
  let cost = 0;
  for (let end = count; end > 0; end = lastStart[end]!) {
    const start = lastStart[end]!;
    starts.unshift(start);
    cost += costs[start]![end - 1]!;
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

/** The break at the start of each segment but the first. */
function breaksOf(points: readonly SeriesPoint[], starts: readonly number[]): readonly Break[] {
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
  // The squared standard errors of the two means.
  const u = first.variance / a.length;
  const v = second.variance / b.length;
  const difference = first.mean - second.mean;
  if (u + v === 0) return difference === 0 ? 1 : 0;
  // The Welch-Satterthwaite degrees of freedom.
  const freedom = (u + v) ** 2 / (u ** 2 / (a.length - 1) + v ** 2 / (b.length - 1));
  const t = Math.abs(difference) / Math.sqrt(u + v);
  return Math.min(1, 2 * studentTCdf(-t, freedom));
}

function momentsOf(values: readonly number[]): { mean: number; variance: number } {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
  return { mean, variance: squares / (values.length - 1) };
}
