/**
 * Derives verdicts from step counts, for benchmarks whose work is identical and for runs with `--count`. A row's `kind`
 * is "wall" if it is judged by time, and "count" with `--count`.
 */
import { baseFlaw } from "../../records/timing/flaws.js";
import { isSameCode, type TimingRow, type Verdict } from "../../records/timing/record.js";
import { isSameWork, workDelta } from "../../records/timing/work.js";

/** Whether the row is judged without timing: the code or the work is identical, it is a rival's, or its base is flawed and it has no round. */
export function isSettled(row: TimingRow): boolean {
  const { kind, status, work, rounds } = row;
  return (
    kind === "wall" &&
    status === "measured" &&
    (isSameCode(row) ||
      row.rival !== undefined ||
      isSameWork(work) ||
      (baseFlaw(row) !== undefined && rounds.length === 0))
  );
}

/** @returns null if neither its code nor its counts decide this row */
export function countVerdict(
  row: TimingRow,
): Pick<Verdict, "state" | "note" | "delta" | "reason"> | null {
  const { kind, status, work, verdict } = row;
  if (status !== "measured") return null;
  if (isSameCode(row))
    return {
      state: "equivalent",
      reason: "same-code",
      note: "the same code and data",
      delta: null,
    };
  if (work === undefined) return null;
  const delta = kind === "count" ? workDelta(work) : null;
  if (isSameWork(work)) {
    return { state: "equivalent", reason: "same-work", note: "the same work", delta };
  }
  if (row.rival !== undefined) {
    const note = `not judged: it runs only ${row.rival}, a development dependency`;
    return { state: "advisory", note, delta };
  }
  if (kind !== "count") return null;
  const inconclusive = (note: string) => ({ state: "inconclusive", note, delta }) as const;
  if (!work.isRepeatable) return inconclusive("its counts are not repeatable");
  // `uncounted` names work that the counts miss, in a phrase such as "starts another process".
  if (work.uncounted !== null) return inconclusive(`it ${work.uncounted}`);
  if (delta === null) return inconclusive("one side runs only built-in functions");
  // `delta` is a log ratio, so convert the floor (the smallest relative change that matters) to that scale.
  const margin = Math.log1p(verdict.floor);
  const state = delta > margin ? "regressed" : delta < -margin ? "improved" : "equivalent";
  // A changed constant or data file can slow a built-in function without changing any count.
  const mayMissChange = state === "equivalent" && work.isEqual && work.changedFileCount > 0;
  return {
    state,
    reason: "counts",
    note: mayMissChange ? "equal counts, but files changed" : null,
    delta,
  };
}
