/** The warning about a busy machine, for every report of times. */
import type { RunRecord } from "../records/run/record.js";
import type { TimingRow } from "../records/timing/record.js";
import { isBusy } from "../shared/busy.js";
import { mean } from "../shared/statistics/sum.js";
import { plural } from "./format.js";

/**
 * @param timed the things that were timed, each with the share of its time in which it waited for a core
 * @param noun what those things are
 */
export function busyNotes(
  timed: readonly { readonly waitedShare?: number | undefined }[],
  noun: string,
): string[] {
  const busy = timed.map(({ waitedShare }) => waitedShare).filter(isBusy);
  if (busy.length === 0) return [];
  const during =
    timed.length === 1 ? "" : ` during ${busy.length} of ${plural(timed.length, noun)}`;
  const percent = Math.round(100 * Math.max(...busy));
  return [
    `The machine was busy${during}: timed code waited for a core up to ${percent}\u00a0% of the time, so times and ratios are unreliable.`,
  ];
}

export function busyRunNotes(records: readonly RunRecord[]): string[] {
  const timed = records.map(({ comparison }) => comparison);
  return busyNotes(timed, "run");
}

/** The same for the rows of `gate`, `compare` and `bench FILE`. Rows of other tools have no evidence. */
export function busyRowNotes(rows: readonly TimingRow[]): string[] {
  const shares = rows
    .filter(({ metric, scope }) => metric === "wall" && scope !== "canary")
    .map(({ rounds }) => rounds.flatMap(({ evidence, waited }) => evidence?.waited ?? waited ?? []))
    .filter((ofRounds) => ofRounds.length > 0);
  const timed = shares.map((ofRounds) => ({ waitedShare: mean(ofRounds) }));
  return busyNotes(timed, "benchmark");
}
