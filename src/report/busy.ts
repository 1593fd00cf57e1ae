/** The warning about a busy machine, for every report of times. */
import type { TimingRow } from "../records/timing/record.js";
import { isBusy } from "../shared/busy.js";
import { mean } from "../shared/statistics/sum.js";
import { plural } from "./format.js";

/**
 * @param waitedShares for each thing that was timed, the share of its time in which it waited for a core
 * @param noun what those things are
 */
export function busyNotes(waitedShares: readonly (number | undefined)[], noun: string): string[] {
  const busy = waitedShares.filter(isBusy);
  if (busy.length === 0) return [];
  const { length } = waitedShares;
  const during = length === 1 ? "" : ` during ${busy.length} of ${plural(length, noun)}`;
  const percent = Math.round(100 * Math.max(...busy));
  return [
    `The machine was busy${during}: timed code waited for a core up to ${percent}\u00a0% of the time, so times and ratios are unreliable.`,
  ];
}

/** The same for the rows of `gate`, `compare` and `bench FILE`. Rows of other tools have no evidence. */
export function busyRowNotes(rows: readonly TimingRow[]): string[] {
  const shares = rows
    .filter(({ metric, scope }) => metric === "wall" && scope !== "canary")
    .map(({ rounds }) => rounds.flatMap(({ evidence, waited }) => evidence?.waited ?? waited ?? []))
    .filter((ofRounds) => ofRounds.length > 0);
  return busyNotes(
    shares.map((ofRounds) => mean(ofRounds)),
    "benchmark",
  );
}
