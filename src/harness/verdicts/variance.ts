/**
 * Finds where a benchmark's noise comes from, and estimates the time of each side. A round's log ratio is the median of
 * those of its quads.
 */
import type { TimingRow, MeasuredRound, Quad } from "../../records/timing/record.js";
import { median } from "../../shared/statistics/quantile.js";
import { bcaInterval } from "../../shared/statistics/bootstrap.js";
import type { SideCalls } from "./block-size.js";
import { childSeed, uniform } from "./random.js";
import { quadLogRatio, roundLogRatio } from "../../shared/statistics/quads.js";
import { mean, sum } from "../../shared/statistics/sum.js";

export interface VarianceSplit {
  /** The part of the variance of a round's log ratio that the scatter of its quads explains, averaged over rounds. */
  readonly within: number;
  /** Additional variance between rounds; 0 when quads explain all of it. */
  readonly between: number;
  /** The number of quads per round that gives the most precision for the time spent; null when it is unknown. */
  readonly bestQuads: number | null;
}

/** Variance of a median divided by that of a mean, for a normal distribution: pi / 2. */
const MEDIAN_VARIANCE_FACTOR = 1.57;
/** The limits of `bestQuads`. */
const QUADS = { min: 8, max: 400 };
const RESAMPLES = 2000;

/**
 * @param rounds at least two
 * @param calls the number of calls in a block of each side
 */
export function varianceSplit(rounds: readonly MeasuredRound[], calls: SideCalls): VarianceSplit {
  const quadVariances = rounds.map(({ quads }) => varianceOf(quads.map(quadLogRatio)));
  // The median of N values has the variance MEDIAN_VARIANCE_FACTOR x (their variance) / N.
  const within = mean(
    rounds.map(
      ({ quads }, index) => (MEDIAN_VARIANCE_FACTOR * quadVariances[index]!) / quads.length,
    ),
  );
  const between = Math.max(0, varianceOf(rounds.map(roundLogRatio)) - within);
  const quadVariance = MEDIAN_VARIANCE_FACTOR * mean(quadVariances);
  const bestQuads = between > 0 ? bestQuadCount(rounds, calls, quadVariance / between) : null;
  return { within, between, bestQuads };
}

/**
 * More quads per round pay off when starting a round is expensive, or when most noise comes from the quads. The formula
 * is from Kalibera and Jones 2013.
 * @param varianceRatio the variance of a quad divided by the variance between rounds
 */
function bestQuadCount(
  rounds: readonly MeasuredRound[],
  calls: SideCalls,
  varianceRatio: number,
): number | null {
  const quadsPerRound = mean(rounds, ({ quads }) => quads.length);
  const quadMs = mean(rounds.flatMap(({ quads }) => quads.map((quad) => durationMs(quad, calls))));
  const roundMs = mean(rounds, ({ costMs }) => costMs);
  const startUpMs = roundMs - quadMs * quadsPerRound;
  const best = Math.sqrt((startUpMs / quadMs) * varianceRatio);
  if (!Number.isFinite(best)) return null;
  return Math.round(Math.min(QUADS.max, Math.max(QUADS.min, best)));
}

export interface VariantTime {
  /** Nanoseconds of one call: median of the medians of rounds. */
  readonly ns: number;
  readonly ci95: readonly [number, number] | null;
}

/**
 * A side's time with a two-level bootstrap interval, which resamples rounds and then the quads within each round. It is
 * for display only, never for a verdict.
 */
export function variantTime(row: TimingRow, side: "A" | "B", seed: number): VariantTime {
  // Leave out the extra rounds that were measured to confirm a regression.
  const rounds = row.rounds.filter(({ confirms }) => !confirms);
  const timesByRound = rounds.map(({ quads }) => quads.map((quad) => sideNs(quad, side)));
  const roundMedians = timesByRound.map(median);
  const ns = median(roundMedians);
  if (rounds.length < 2) return { ns, ci95: null };
  const random = uniform(childSeed(seed, `${row.id} ${side}`));
  const roundIndexes = timesByRound.map((_, index) => index);
  const resampledMedian = (index: number): number => {
    const values = timesByRound[index]!;
    return median(values.map(() => values[Math.floor(random() * values.length)]!));
  };
  // `bcaInterval` calls this with three kinds of sample, without saying which. For 3 rounds:
  // - a resample, such as [2, 0, 2]: resample the quads of each of its rounds too;
  // - the original, [0, 1, 2], or a "jackknife" sample that omits one round, [0, 2]: use the quads as measured.
  // A sample with no round twice is taken to be one of the last two.
  const statistic = (sample: readonly number[]): number => {
    const isOriginalOrJackknife =
      new Set(sample).size === sample.length && sample.length >= roundIndexes.length - 1;
    return median(
      sample.map((index) =>
        isOriginalOrJackknife ? roundMedians[index]! : resampledMedian(index),
      ),
    );
  };
  const ci95 = bcaInterval(roundIndexes, statistic, { level: 0.95, resamples: RESAMPLES, random });
  return { ns, ci95 };
}

/** A side's nanoseconds per call in a quad: the mean of its two blocks. `ns` has the four blocks in time order. */
function sideNs({ order, ns }: Quad, side: "A" | "B"): number {
  const runsFirstAndLast = order.startsWith(side);
  return runsFirstAndLast ? (ns[0] + ns[3]) / 2 : (ns[1] + ns[2]) / 2;
}

/** How long the four blocks of a quad take together. */
function durationMs(quad: Quad, calls: SideCalls): number {
  const baseBlockNs = sideNs(quad, "A") * calls.base;
  const headBlockNs = sideNs(quad, "B") * calls.head;
  return (2 * (baseBlockNs + headBlockNs)) / 1e6;
}

function varianceOf(values: readonly number[]): number {
  const centre = mean(values);
  const squares = sum(values, (value) => (value - centre) ** 2);
  return values.length < 2 ? 0 : squares / (values.length - 1);
}
