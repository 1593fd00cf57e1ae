/**
 * Splits a benchmark's noise into within-round and between-round variance, and derives the best number of quads (ABBA
 * groups of timed blocks) per round. Also estimates each variant's time.
 */
import type { TimingRow, MeasuredRound, Quad } from "../../records/timing/record.js";
import { median } from "../../shared/statistics/quantile.js";
import { bcaInterval } from "../../shared/statistics/bootstrap.js";
import type { SideCalls } from "../timing/block-size.js";
import { childSeed, uniform } from "../timing/random.js";
import { quadLogRatio, roundLogRatio } from "../../shared/statistics/quads.js";
import { mean, sum } from "../../shared/statistics/sum.js";

export interface VarianceSplit {
  /** The variance of a round's median that is due to its N quads: 1.57 var / N, averaged over rounds. */
  readonly within: number;
  /** Additional variance between rounds; 0 when quads explain all of it. */
  readonly between: number;
  /** Best number of quads in a round; null when it is unknown. */
  readonly bestQuads: number | null;
}

/** Variance of a median divided by that of a mean, for a normal distribution: pi / 2. */
const MEDIAN_COST = 1.57;
const QUADS = { min: 8, max: 400 };
const RESAMPLES = 2000;

/** Computed from the judged rounds, at least two. */
export function varianceSplit(rounds: readonly MeasuredRound[], calls: SideCalls): VarianceSplit {
  const quadVariances = rounds.map(({ quads }) => varianceOf(quads.map(quadLogRatio)));
  const quadsMean = mean(rounds, ({ quads }) => quads.length);
  const within = mean(
    rounds.map(({ quads }, index) => (MEDIAN_COST * quadVariances[index]!) / quads.length),
  );
  const between = Math.max(0, varianceOf(rounds.map(roundLogRatio)) - within);
  // Kalibera and Jones 2013: best quads = sqrt((start-up time / time of a quad) x (variance of a quad / between)).
  const quadMs = mean(rounds.flatMap(({ quads }) => quads.map((quad) => msOf(quad, calls))));
  const startMs = mean(rounds, ({ costMs }) => costMs) - quadMs * quadsMean;
  const best = Math.sqrt((startMs / quadMs) * ((MEDIAN_COST * mean(quadVariances)) / between));
  const isKnown = between > 0 && Number.isFinite(best);
  const bestQuads = isKnown ? Math.round(Math.min(QUADS.max, Math.max(QUADS.min, best))) : null;
  return { within, between, bestQuads };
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
  const rounds = row.rounds.filter(({ confirms }) => !confirms);
  const times = rounds.map(({ quads }) => quads.map((quad) => sideNs(quad, side)));
  const roundMedians = times.map(median);
  const ns = median(roundMedians);
  if (rounds.length < 2) return { ns, ci95: null };
  const random = uniform(childSeed(seed, `${row.id} ${side}`));
  const indexes = times.map((_, index) => index);
  const resampledMedian = (index: number): number => {
    const values = times[index]!;
    return median(values.map(() => values[Math.floor(random() * values.length)]!));
  };
  // `bcaInterval` also calls this with the original sample and with jackknife samples, which omit one round. Their
  // quads must not be resampled. They are recognised by having no round twice.
  const statistic = (sample: readonly number[]): number => {
    const isOriginalOrJackknife =
      new Set(sample).size === sample.length && sample.length >= indexes.length - 1;
    return median(
      sample.map((index) =>
        isOriginalOrJackknife ? roundMedians[index]! : resampledMedian(index),
      ),
    );
  };
  const ci95 = bcaInterval(indexes, statistic, { level: 0.95, resamples: RESAMPLES, random });
  return { ns, ci95 };
}

/** Mean of the two blocks that a side has in a quad. */
function sideNs({ order, ns }: Quad, side: "A" | "B"): number {
  const isOuter = order.startsWith(side);
  return isOuter ? (ns[0] + ns[3]) / 2 : (ns[1] + ns[2]) / 2;
}

function msOf(quad: Quad, { base, head }: SideCalls): number {
  return (2 * (sideNs(quad, "A") * base + sideNs(quad, "B") * head)) / 1e6;
}

function varianceOf(values: readonly number[]): number {
  const centre = mean(values);
  const squares = sum(values, (value) => (value - centre) ** 2);
  return values.length < 2 ? 0 : squares / (values.length - 1);
}
