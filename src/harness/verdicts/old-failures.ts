/** Decides whether tasks that already fail in the base stay excused. */
import type { TimingRecord, TimingRow } from "../../records/timing/record.js";

/**
 * If nothing runs, the cause is probably not in the tasks, and a pass would mean nothing. A shard cannot know that, so
 * its merge decides.
 */
export function failedIfNothingRuns({ header, rows }: TimingRecord): TimingRecord {
  const runs = ({ scope, kind, status, failsInHead }: TimingRow): boolean =>
    scope !== "canary" &&
    (kind === "wall" || kind === "count") &&
    !(failsInHead ?? ["failed", "missing-head"].includes(status));
  if (header.shard.count > 1 || rows.some(runs)) return { header, rows };
  const unexcused = (row: TimingRow): TimingRow => {
    const { failsInBase: _, failsInHead, ...rest } = row;
    return failsInHead ? { ...rest, status: "failed" } : row;
  };
  return { header, rows: rows.map(unexcused) };
}
