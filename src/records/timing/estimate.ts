/**
 * Estimates a benchmark's time, and the ratio of head to base, each with its confidence interval but without a verdict.
 * record.ts explains rounds, quads and blocks.
 */
import type { TimingRow } from "./record.js";
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import { meanInterval } from "../../shared/statistics/interval.js";
import { quadLogRatio, roundLogRatio } from "../../shared/statistics/quads.js";
import { median, medianError } from "../../shared/statistics/quantile.js";

/** Name of the base in a record of `hearsay bench FILE`. */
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

/** Estimates the ratio of head to base, without the confirmation rounds. Returns null when nothing was timed. */
export function pairEstimate(row: TimingRow): PairEstimate | null {
  const rounds = row.rounds.filter(({ confirms }) => !confirms).map(roundLogRatio);
  if (rounds.length === 0) return null;
  if (rounds.length > 1) {
    const { mean, ci95 } = meanInterval(rounds);
    return { ratio: Math.exp(mean), ci95: [Math.exp(ci95[0]!), Math.exp(ci95[1]!)] };
  }
  const quads = row.rounds[0]!.quads.map(quadLogRatio);
  const centre = median(quads);
  if (quads.length < 2) return { ratio: Math.exp(centre), ci95: null };
  const reach = studentTQuantile(0.975, quads.length - 1) * medianError(quads);
  return { ratio: Math.exp(centre), ci95: [Math.exp(centre - reach), Math.exp(centre + reach)] };
}

/** Nanoseconds of one call in each block of a side, round by round. Side A is the base, and B the head. */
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
  const logs = rounds.map((blocks) => blocks.map(Math.log));
  if (logs.length > 1) {
    const { mean, ci95 } = meanInterval(logs.map(median));
    return { ns: Math.exp(mean), reach: ci95[1]! - mean };
  }
  const blocks = logs[0]!;
  const reach = studentTQuantile(0.975, blocks.length - 1) * medianError(blocks);
  return { ns: Math.exp(median(blocks)), reach };
}
