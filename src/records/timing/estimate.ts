/**
 * Estimates a benchmark's time, and the ratio of head to base, each with its confidence interval but without a verdict.
 * The measurements have three levels:
 * - A block is a timed batch of calls on one side: the base (A) or the head (B).
 * - A quad is four blocks, in the order ABBA or BAAB.
 * - A round is a series of quads in new processes.
 */
import { voidingFlaw } from "./flaws.js";
import type { TimingRow, Verdict } from "./record.js";
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import { meanInterval } from "../../shared/statistics/interval.js";
import { intervalOf, trimmedEstimate } from "../../shared/statistics/margin.js";
import { quadLogRatio, roundLogRatio } from "../../shared/statistics/quads.js";
import { median, medianError } from "../../shared/statistics/quantile.js";

/** The name of the base in a record of `hearsay bench FILE`, which compares the functions (tasks) of one file. */
export const FIRST_TASK = "the first task of each bench";

export interface PairEstimate {
  /** The time of the head divided by the time of the base. */
  readonly ratio: number;
  /**
   * The interval over rounds of new processes, or over the quads of one process, which is less reliable. Null when
   * there are too few of either.
   */
  readonly ci95: readonly [number, number] | null;
}

/**
 * Estimates the ratio of head to base. It leaves out the extra rounds that were run to confirm a verdict.
 * @returns null when nothing was timed
 */
export function pairEstimate(row: TimingRow): PairEstimate | null {
  const roundLogRatios = row.rounds.filter(({ confirms }) => !confirms).map(roundLogRatio);
  if (roundLogRatios.length === 0) return null;
  if (roundLogRatios.length > 1) {
    const { mean, ci95 } = meanInterval(roundLogRatios);
    return { ratio: Math.exp(mean), ci95: [Math.exp(ci95[0]!), Math.exp(ci95[1]!)] };
  }
  const quadLogRatios = row.rounds[0]!.quads.map(quadLogRatio);
  const centre = median(quadLogRatios);
  if (quadLogRatios.length < 2 || row.rounds[0]!.evidence?.isInTurns)
    return { ratio: Math.exp(centre), ci95: null };
  const reach = reachOfMedian(quadLogRatios);
  return { ratio: Math.exp(centre), ci95: [Math.exp(centre - reach), Math.exp(centre + reach)] };
}

/**
 * Whether the verdict's change is one of executed steps rather than of time. A counted benchmark may be timed briefly
 * as a cross-check, and the reason "clock" means that this timing determined its verdict.
 */
export function isOfSteps({ kind, verdict }: TimingRow): boolean {
  if (kind === "count") return verdict.reason !== "clock";
  return verdict.reason === "counts" && verdict.state === "regressed";
}

/** The log time ratio from a counted benchmark's cross-check, or null if there is no usable timing. */
export function clockChange(row: TimingRow): number | null {
  // A voiding flaw is a defect of the benchmark that makes its times meaningless.
  if (voidingFlaw(row) !== undefined) return null;
  if (row.verdict.reason === "clock") return row.verdict.delta;
  return row.rounds.length === 0 ? null : median(row.rounds.map(roundLogRatio));
}

/** One log ratio for each round that has timings (`quads`). */
export function timedRatios(rounds: TimingRow["rounds"]): number[] {
  return rounds.filter(({ quads }) => quads.length > 0).map(roundLogRatio);
}

/** Change and interval of a row. Before its first verdict they come from the rounds so far. */
export function estimateOf(row: TimingRow): Pick<Verdict, "delta" | "ci95"> {
  const { verdict, kind, status, rounds } = row;
  const isTimedAndUndecided =
    kind === "wall" && status === "measured" && verdict.state === "inconclusive";
  const lacksEstimate = isTimedAndUndecided && verdict.delta === null;
  if (!lacksEstimate || voidingFlaw(row) !== undefined) return verdict;
  const ratios = timedRatios(rounds);
  if (ratios.length < 2) return { delta: ratios[0] ?? null, ci95: null };
  const estimate = trimmedEstimate(ratios);
  return { delta: estimate.mean, ci95: [...intervalOf(estimate)] };
}

/** For each round, the nanoseconds of one call in each block of a side. */
export function blocksOfSide({ rounds }: TimingRow, side: "A" | "B"): number[][] {
  return rounds.map(({ quads }) =>
    quads.flatMap(({ order, ns }) => ns.filter((_, at) => order[at] === side)),
  );
}

/**
 * The time of a call (`ns`), and half the width of its 95 % interval as a logarithm (`reach`). The interval is over
 * rounds, or over blocks if there is only one round.
 * @param rounds the result of `blocksOfSide`
 */
export function timeEstimate(rounds: readonly (readonly number[])[]): {
  ns: number;
  reach: number;
} {
  const logTimesByRound = rounds.map((blocks) => blocks.map(Math.log));
  if (logTimesByRound.length > 1) {
    const { mean, ci95 } = meanInterval(logTimesByRound.map(median));
    return { ns: Math.exp(mean), reach: ci95[1]! - mean };
  }
  const logTimes = logTimesByRound[0]!;
  const reach = reachOfMedian(logTimes);
  return { ns: Math.exp(median(logTimes)), reach };
}

/** Half the width of the median's two-sided 95 % interval: Student's t times the median's standard error. */
function reachOfMedian(values: readonly number[]): number {
  return studentTQuantile(0.975, values.length - 1) * medianError(values);
}
