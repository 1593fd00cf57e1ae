/** Relates the row of a kernel in a scenario to the rows of that scenario's whole round and trial. */
import { blocksOfSide, timeEstimate } from "./estimate.js";
import type { TimingRow } from "./record.js";

/** The metric of a scenario's main time: that of a round, or of the whole trial if the load is a burst. */
export const ROUND_METRIC = "round";
/** The metric of a whole trial, beside that of its loaded rounds. */
export const TRIAL_METRIC = "trial";

/** The time of a built-in trial has the metric "wall". */
const isTime = ({ isTrial, metric }: TimingRow): boolean => isTrial === true && metric !== "wall";

export const isWholeTime = (row: TimingRow): boolean =>
  isTime(row) && [ROUND_METRIC, TRIAL_METRIC].includes(row.metric);

export const isPartTime = (row: TimingRow): boolean => isTime(row) && !isWholeTime(row);

/** All times of the scenario that has this one. Empty for any other row. */
export function timesBeside(row: TimingRow, rows: readonly TimingRow[]): TimingRow[] {
  return isTime(row) ? rows.filter((other) => other.id === row.id && isTime(other)) : [];
}

/** What a part's slowdown does to its round. Both are log ratios. */
export function effectOnRound(
  part: TimingRow,
  slowdown: number,
  rows: readonly TimingRow[],
): number {
  const round = timesBeside(part, rows).find(({ metric }) => metric === ROUND_METRIC);
  if (round === undefined || round.rounds.length * part.rounds.length === 0) return slowdown;
  const baseNs = (row: TimingRow): number => timeEstimate(blocksOfSide(row, "A")).ns;
  return Math.log1p((Math.expm1(slowdown) * baseNs(part)) / baseNs(round));
}
