/**
 * Benchmarks that are judged by step counts are also timed briefly, as a cross-check. The history's index stores only
 * the counts, so this module reads those timings from the full records.
 */
import type { HistoryEntry, HistoryFigure } from "../../records/history/findings.js";
import type { HistoryStore } from "../../records/history/store.js";
import { rowName } from "../../records/timing/record.js";
import { isSameWork, WORK_UNIT } from "../../records/timing/work.js";
import type { ShortTiming, TimingOf } from "../../report/documents/history/work.js";
import { clockChange } from "../../report/documents/timing/rows.js";

/** Only this many of the newest records are read, so that a long history stays fast. */
const RECORDS_MAX = 200;

/**
 * @param entries the index of records, oldest first
 * @param figures the index of their values other than times, such as counts
 * @returns a lookup, by benchmark and commit, of the change in time since the first reference
 */
export async function readShortTimings(
  history: HistoryStore,
  entries: readonly HistoryEntry[],
  figures: readonly HistoryFigure[],
): Promise<TimingOf> {
  const keysWithCounts = new Set(
    figures.flatMap(({ key, unit }) => (unit === WORK_UNIT ? [key] : [])),
  );
  const wanted = entries.filter(
    ({ key, purpose }) =>
      keysWithCounts.has(key) && (purpose === "history" || purpose === "anchor"),
  );
  const timings = new Map<string, ShortTiming>();
  for (const { key, base, head } of wanted.slice(-RECORDS_MAX)) {
    const { header, rows } = await history.read(key);
    // The brief timing tests at this significance level, so a record without one has no such timing.
    if (header.clearLevel === undefined) continue;
    for (const row of rows.filter(({ kind }) => kind === "count")) {
      const change = isSameWork(row.work) ? 0 : clockChange(row);
      if (change === null) continue;
      // Changes accumulate: add the base commit's own change, so that the series continues when the reference moves.
      const reference = timings.get(`${base} ${rowName(row)}`) ?? { change: 0, disagrees: false };
      timings.set(`${base} ${rowName(row)}`, reference);
      // The reason "clock" means that the timing contradicted the counts.
      const disagrees = row.verdict.reason === "clock";
      timings.set(`${head} ${rowName(row)}`, { change: reference.change + change, disagrees });
    }
  }
  return (row, commit) => timings.get(`${commit} ${row}`);
}
