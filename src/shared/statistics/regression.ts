/**
 * Ordinary and weighted least-squares linear regression, with 95 % confidence intervals from Student's t. Errors are
 * assumed to be independent, with variance that is constant or inversely proportional to the weights.
 */
import { invariant } from "../errors.js";
import { studentTQuantile } from "./distributions.js";
import type { Interval } from "./interval.js";
import { sum } from "./sum.js";

export interface Line {
  readonly slope: number;
  readonly intercept: number;
  /** The interval of the slope. Both ends are null for two points, which leave no degree of freedom. */
  readonly ci95: Interval;
  /** Standard deviation of the points around the line, divisor n - 2; null for two points. */
  readonly residualStddev: number | null;
  readonly points: number;
}

/**
 * Fits a line with equal weights. `xs` and `ys` must be finite and of equal length.
 * @returns null if there are fewer than two distinct x values
 */
export function leastSquares(xs: readonly number[], ys: readonly number[]): Line | null {
  const line = weightedLeastSquares(xs, ys, Array<number>(xs.length).fill(1));
  if (line === null) return null;
  const { slope, intercept, slopeCi95, chiSquare, points } = line;
  const residualStddev = chiSquare === null ? null : Math.sqrt(chiSquare);
  return { slope, intercept, ci95: slopeCi95, residualStddev, points };
}

export interface WeightedLine {
  readonly slope: number;
  readonly intercept: number;
  /** Both ends null for two points, which leave no degree of freedom. */
  readonly slopeCi95: Interval;
  readonly interceptCi95: Interval;
  /**
   * The reduced chi-square: the weighted squared residuals divided by n - 2. Null for two points. With weights 1 /
   * variance it is about 1 when a line fits, and far above 1 when it does not.
   */
  readonly chiSquare: number | null;
  readonly points: number;
}

/**
 * Fits the line that minimises sum w (y - a - b x)^2 (Aitken 1935). Only relative weights matter: the intervals are
 * scaled by the residuals, so a poor fit widens them.
 * @param weights above 0, as 1 / variance of y
 * @returns null if there are fewer than two distinct x values
 */
export function weightedLeastSquares(
  xs: readonly number[],
  ys: readonly number[],
  weights: readonly number[],
): WeightedLine | null {
  const points = xs.length;
  invariant(points === ys.length && points === weights.length, "coordinates differ in number");
  invariant([...xs, ...ys, ...weights].every(Number.isFinite), "a coordinate is not finite");
  invariant(
    weights.every((weight) => weight > 0),
    "a weight is not above 0",
  );
  if (new Set(xs).size < 2) return null;
  const totalWeight = sum(weights);
  // Sum the offsets from the first value, so that the mean of identical values is exact.
  const meanOf = (values: readonly number[]): number =>
    values[0]! + sum(values.keys(), (i) => weights[i]! * (values[i]! - values[0]!)) / totalWeight;
  const meanX = meanOf(xs);
  const meanY = meanOf(ys);
  // The weighted sums of dx * dx and of dx * dy, where dx and dy are the deviations from the means.
  let spreadX = 0;
  let spreadXY = 0;
  for (let i = 0; i < points; i++) {
    const dx = xs[i]! - meanX;
    spreadX += weights[i]! * dx * dx;
    spreadXY += weights[i]! * dx * (ys[i]! - meanY);
  }
  // The squared deviations can underflow to zero even if the x values differ.
  if (spreadX === 0) return null;
  const slope = spreadXY / spreadX;
  const intercept = meanY - slope * meanX;
  if (points === 2) {
    const unbounded: Interval = [null, null];
    return {
      slope,
      intercept,
      slopeCi95: unbounded,
      interceptCi95: unbounded,
      chiSquare: null,
      points,
    };
  }
  // Use centred values, to avoid cancellation when the intercept is large.
  let residualSquares = 0;
  for (let i = 0; i < points; i++) {
    residualSquares += weights[i]! * (ys[i]! - meanY - slope * (xs[i]! - meanX)) ** 2;
  }
  const chiSquare = residualSquares / (points - 2);
  const t = studentTQuantile(0.975, points - 2);
  const slopeVariance = chiSquare / spreadX;
  const interceptVariance = chiSquare * (1 / totalWeight + meanX ** 2 / spreadX);
  const slopeHalfWidth = t * Math.sqrt(slopeVariance);
  const interceptHalfWidth = t * Math.sqrt(interceptVariance);
  return {
    slope,
    intercept,
    chiSquare,
    points,
    slopeCi95: [slope - slopeHalfWidth, slope + slopeHalfWidth],
    interceptCi95: [intercept - interceptHalfWidth, intercept + interceptHalfWidth],
  };
}
