/**
 * Delays that do not depend on the two nodes: constant, or sampled for each message from a table of quantiles. Callers
 * have checked the arguments (build.ts).
 */
import type { Latency } from "./network.js";

type Quantiles = Extract<Latency, { kind: "quantiles" }>;
/** A distribution without an upper limit, which therefore has tail tables. */
export type Unbounded = Required<Quantiles>;

/** The entries in a quantile table, enough to resolve the 99.9th percentile. */
export const QUANTILES_LENGTH = 1024;
/**
 * Each tail table subdivides the last entry of the table before it. Two levels use 30 random bits and reach 6.1 sigma.
 * A tail entry is given by survival probabilities, the shares of longer delays: `from` at its start, and the smaller
 * `to` at its end.
 */
export const TAIL_LEVELS = 2;
/** Delays are stored as 16-bit tick counts. */
export const DELAY_TICKS_MAX = 65_535;

/** Every message takes `ms`. */
export function constantLatency(ms: number): Latency {
  return { kind: "constant", ms };
}

/** Uniform from `minMs` to `maxMs`. */
export function uniformLatency({ minMs, maxMs }: { minMs: number; maxMs: number }): Quantiles {
  return fromQuantile((probability) => minMs + (maxMs - minMs) * probability);
}

/** Log-normal: ln(delay) has mean ln(medianMs) and standard deviation `sigma`. */
export function logNormalLatency(options: { medianMs: number; sigma: number }): Unbounded {
  const { medianMs, sigma } = options;
  return {
    ...fromQuantile((probability) => medianMs * Math.exp(sigma * normalQuantile(probability))),
    // By symmetry, the normal quantile at survival probability s is -normalQuantile(s).
    tailMs: tailOf((from, to) => medianMs * Math.exp(-sigma * normalQuantile((from + to) / 2))),
  };
}

/** The smallest allowed mean of `paretoLatency`. The distribution has a finite mean only above 5 ms. */
export const PARETO_MS_MIN = 5.5;
/**
 * SimBlock's distribution: Pareto with a shape of a fifth of the mean in ms, and no delay below the mean minus 5 ms.
 * Each table entry is the mean of its part of the distribution, so that the heavy tail counts in full.
 * @param meanMs PARETO_MS_MIN or more
 */
export function paretoLatency(meanMs: number): Unbounded {
  // At survival probability s, the delay is (meanMs - 5) * s^(-1 / shape). Its integral over s gives an entry's mean,
  // and is proportional to s^power.
  const power = 1 - 1 / (0.2 * meanMs);
  const integralAbove = (entry: number): number => (1 - entry / QUANTILES_LENGTH) ** power;
  const quantilesMs = Float64Array.from({ length: QUANTILES_LENGTH }, (_, entry) => {
    const part = (integralAbove(entry) - integralAbove(entry + 1)) / power;
    return (meanMs - 5) * QUANTILES_LENGTH * part;
  });
  const tailMs = tailOf(
    (from, to) => ((meanMs - 5) * (from ** power - to ** power)) / power / (from - to),
  );
  return { kind: "quantiles", quantilesMs, tailMs };
}

/** The probability of a delay above `ms`, counting only the tail tables. */
export function shareAbove(tailMs: Float64Array, ms: number): number {
  const index = tailMs.findIndex((delayMs) => delayMs > ms);
  return index < 0 ? 0 : tailShares(index)[0];
}

/** The survival probabilities (the shares of longer delays) at the start and end of a tail entry. */
function tailShares(index: number): [from: number, to: number] {
  // The main table is at depth 1, and the first tail table at depth 2.
  const tableDepth = 2 + Math.floor(index / QUANTILES_LENGTH);
  const entryShare = QUANTILES_LENGTH ** -tableDepth;
  const entriesToEnd = QUANTILES_LENGTH - (index % QUANTILES_LENGTH);
  return [entriesToEnd * entryShare, (entriesToEnd - 1) * entryShare];
}

/** Builds the tail tables, one after the other. `delayMs` gives an entry's delay from its `tailShares`. */
function tailOf(delayMs: (from: number, to: number) => number): Float64Array {
  const length = TAIL_LEVELS * QUANTILES_LENGTH;
  return Float64Array.from({ length }, (_, index) => delayMs(...tailShares(index)));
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
    return polynomial(TAIL_TOP, depth) / polynomial(TAIL_BOTTOM, depth);
  }
  const centred = probability - 0.5;
  const square = centred * centred;
  return (centred * polynomial(CENTRAL_TOP, square)) / polynomial(CENTRAL_BOTTOM, square);
}

function fromQuantile(quantile: (probability: number) => number): Quantiles {
  const quantilesMs = new Float64Array(QUANTILES_LENGTH);
  for (let step = 0; step < QUANTILES_LENGTH; step++) {
    quantilesMs[step] = quantile((step + 0.5) / QUANTILES_LENGTH);
  }
  return { kind: "quantiles", quantilesMs };
}

function polynomial(coefficients: readonly number[], x: number): number {
  return coefficients.reduce((value, coefficient) => value * x + coefficient, 0);
}

/** Acklam's break point and coefficients, highest power first. */
const CENTRAL_FROM = 0.02425;
const CENTRAL_TOP = [
  -3.969683028665376e1, 2.209460984245205e2, -2.759285104469687e2, 1.38357751867269e2,
  -3.066479806614716e1, 2.506628277459239,
];
const CENTRAL_BOTTOM = [
  -5.447609879822406e1, 1.615858368580409e2, -1.556989798598866e2, 6.680131188771972e1,
  -1.328068155288572e1, 1,
];
const TAIL_TOP = [
  -7.784894002430293e-3, -3.223964580411365e-1, -2.400758277161838, -2.549732539343734,
  4.374664141464968, 2.938163982698783,
];
const TAIL_BOTTOM = [
  7.784695709041462e-3, 3.224671290700398e-1, 2.445134137142996, 3.754408661907416, 1,
];

/** Exponential delays. Each table entry is the median of its part of the distribution. */
export function exponentialLatency(meanMs: number): Unbounded {
  return {
    ...fromQuantile((probability) => -meanMs * Math.log1p(-probability)),
    tailMs: tailOf((from, to) => -meanMs * Math.log((from + to) / 2)),
  };
}
