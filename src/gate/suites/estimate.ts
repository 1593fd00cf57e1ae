/** Estimates how much longer one side of a pair takes, without a verdict. */
import type { MeasureRow } from "../../records/timing/record.js";
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import { meanInterval } from "../../shared/statistics/interval.js";
import { quadLogRatio } from "../../shared/statistics/quads.js";
import { median, medianError } from "../../shared/statistics/quantile.js";
import { ratiosOf } from "../verdicts.js";

export interface PairEstimate {
  /** Time of the head over time of the base. */
  readonly ratio: number;
  /**
   * Interval over rounds of new processes, or over the quads of one process, which is less reliable; null: too few of
   * either.
   */
  readonly ci95: readonly [number, number] | null;
}

/** null: nothing was timed. */
export function pairEstimate(row: MeasureRow): PairEstimate | null {
  const rounds = ratiosOf(row).rounds;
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
