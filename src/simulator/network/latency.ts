/**
 * Delays that do not depend on the two nodes: constant, or sampled for each message from a table of quantiles. Callers
 * have checked the arguments (build.ts).
 *
 * The main table divides a distribution into 1024 equally likely parts, and holds one delay for each. Its last entry
 * stands for all the longest delays, which is too coarse if they have no upper limit. Such a distribution also has tail
 * tables, each of which divides the last entry of the table before it into 1024 parts again:
 *
 *     main table     all delays
 *     tail table 1   the longest 1/1024 of them
 *     tail table 2   the longest 1/1024^2 of them
 *
 * The survival probability of a delay is the probability of a longer one. It falls from 1 to 0 along the main table.
 */
import type { Latency } from "./network.js";

type Quantiles = Extract<Latency, { kind: "quantiles" }>;
/** A distribution without an upper limit, which therefore has tail tables. */
export type Unbounded = Required<Quantiles>;

/** The entries in a quantile table, enough to resolve the 99.9th percentile. */
export const QUANTILES_LENGTH = 1024;
/** The number of tail tables. With two, a sample uses up to 30 random bits, and a normal one reaches 6.1 sigma. */
export const TAIL_LEVELS = 2;
/** Delays are stored as 16-bit tick counts. */
export const DELAY_TICKS_MAX = 65_535;

/** Every message takes `ms`. */
export function constantLatency(ms: number): Latency {
  return { kind: "constant", ms };
}

/** Uniform from `minMs` to `maxMs`. */
export function uniformLatency({ minMs, maxMs }: { minMs: number; maxMs: number }): Quantiles {
  return mainTable((probability) => minMs + (maxMs - minMs) * probability);
}

/** Log-normal: ln(delay) has mean ln(medianMs) and standard deviation `sigma`. */
export function logNormalLatency(options: { medianMs: number; sigma: number }): Unbounded {
  const { medianMs, sigma } = options;
  return {
    ...mainTable((probability) => medianMs * Math.exp(sigma * normalQuantile(probability))),
    // By symmetry, the normal quantile at survival probability s is -normalQuantile(s).
    tailMs: tailTables((from, to) => medianMs * Math.exp(-sigma * normalQuantile((from + to) / 2))),
  };
}

/** Exponential delays. Each table entry is the median of its part of the distribution. */
export function exponentialLatency(meanMs: number): Unbounded {
  return {
    ...mainTable((probability) => -meanMs * Math.log1p(-probability)),
    tailMs: tailTables((from, to) => -meanMs * Math.log((from + to) / 2)),
  };
}

/** The smallest `meanMs` that `paretoLatency` allows. At 5 ms or less, the distribution would have no finite mean. */
export const PARETO_MS_MIN = 5.5;
/**
 * The Pareto distribution that the blockchain simulator SimBlock uses, with its choice of shape and minimum.
 * Each table entry is the mean of its part of the distribution, so that the heavy tail counts in full.
 * @param meanMs PARETO_MS_MIN or more
 */
export function paretoLatency(meanMs: number): Unbounded {
  const shape = 0.2 * meanMs;
  const minMs = meanMs - 5;
  // At survival probability s, the delay is minMs * s^(-1 / shape). Its antiderivative is minMs * s^power / power.
  // An entry's mean is the integral over its range of s, divided by the width of that range.
  const power = 1 - 1 / shape;
  const quantilesMs = Float64Array.from({ length: QUANTILES_LENGTH }, (_, entry) => {
    const from = 1 - entry / QUANTILES_LENGTH;
    const to = 1 - (entry + 1) / QUANTILES_LENGTH;
    const integral = (from ** power - to ** power) / power;
    return minMs * QUANTILES_LENGTH * integral;
  });
  const tailMs = tailTables(
    (from, to) => (minMs * (from ** power - to ** power)) / power / (from - to),
  );
  return { kind: "quantiles", quantilesMs, tailMs };
}

/** The probability of a delay above `ms`, counting only the tail tables. */
export function shareAbove(tailMs: Float64Array, ms: number): number {
  const index = tailMs.findIndex((delayMs) => delayMs > ms);
  return index < 0 ? 0 : survivalRange(index).from;
}

/** The survival probabilities at the start and at the end of entry `index` of the tail tables. `from` is the larger. */
function survivalRange(index: number): { from: number; to: number } {
  // The main table is at depth 1, and the first tail table at depth 2.
  const tableDepth = 2 + Math.floor(index / QUANTILES_LENGTH);
  const entryProbability = QUANTILES_LENGTH ** -tableDepth;
  const entriesToEnd = QUANTILES_LENGTH - (index % QUANTILES_LENGTH);
  return { from: entriesToEnd * entryProbability, to: (entriesToEnd - 1) * entryProbability };
}

/** Builds the tail tables, one after the other in one array. `delayMs` maps an entry's `survivalRange` to its delay. */
function tailTables(delayMs: (from: number, to: number) => number): Float64Array {
  const length = TAIL_LEVELS * QUANTILES_LENGTH;
  return Float64Array.from({ length }, (_, index) => {
    const { from, to } = survivalRange(index);
    return delayMs(from, to);
  });
}

/** Builds the main table. Each entry is the quantile at the middle of its part of the distribution. */
function mainTable(quantile: (probability: number) => number): Quantiles {
  const quantilesMs = new Float64Array(QUANTILES_LENGTH);
  for (let entry = 0; entry < QUANTILES_LENGTH; entry++) {
    quantilesMs[entry] = quantile((entry + 0.5) / QUANTILES_LENGTH);
  }
  return { kind: "quantiles", quantilesMs };
}

/**
 * z with P(Z <= z) = `probability` of the standard normal, 0 < probability < 1; relative error
 * below 1.2e-9. Rational approximations of Acklam 2003, An algorithm for computing the inverse
 * normal cumulative distribution function.
 */
export function normalQuantile(probability: number): number {
  if (probability > 0.5) return -normalQuantile(1 - probability);
  if (probability < CENTRAL_FROM) {
    const depth = Math.sqrt(-2 * Math.log(probability));
    return polynomial(OUTER_TOP, depth) / polynomial(OUTER_BOTTOM, depth);
  }
  const centred = probability - 0.5;
  const square = centred * centred;
  return (centred * polynomial(CENTRAL_TOP, square)) / polynomial(CENTRAL_BOTTOM, square);
}

function polynomial(coefficients: readonly number[], x: number): number {
  return coefficients.reduce((value, coefficient) => value * x + coefficient, 0);
}

/** Acklam's central approximation applies from this probability on, and his outer one below it. */
const CENTRAL_FROM = 0.02425;
// The coefficients of each approximation's numerator and denominator, highest power first.
const CENTRAL_TOP = [
  -3.969683028665376e1, 2.209460984245205e2, -2.759285104469687e2, 1.38357751867269e2,
  -3.066479806614716e1, 2.506628277459239,
];
const CENTRAL_BOTTOM = [
  -5.447609879822406e1, 1.615858368580409e2, -1.556989798598866e2, 6.680131188771972e1,
  -1.328068155288572e1, 1,
];
const OUTER_TOP = [
  -7.784894002430293e-3, -3.223964580411365e-1, -2.400758277161838, -2.549732539343734,
  4.374664141464968, 2.938163982698783,
];
const OUTER_BOTTOM = [
  7.784695709041462e-3, 3.224671290700398e-1, 2.445134137142996, 3.754408661907416, 1,
];
