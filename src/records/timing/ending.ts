/**
 * Reduces a comparison of base and head to a one-word outcome, from which exit codes, pull request comments and CI
 * outputs are all derived. A "canary" is a row that compares identical code, to detect a noisy machine.
 */
import type { Accepted } from "./accept.js";
import type { TimingRecord, TimingRow } from "./record.js";

/** The outcome. "wrong" means a wrong result or a failed measurement. Exit codes are in src/cli/gate/outcome.ts. */
export type Ending = "passed" | "regressed" | "undecided" | "wrong" | "missing" | "interrupted";

export interface EndingFlags {
  /** If set, an inconclusive row, or a canary that changed, makes the outcome "undecided". */
  readonly strict?: true;
  /** If set, a benchmark that the head lacks makes the outcome "missing". */
  readonly requireAll?: true;
}

/** Options that reports need and that the record does not contain. */
export interface TimingOptions extends EndingFlags {
  readonly title?: string;
  /** The entries of the accept file, with their outcomes. */
  readonly accepted?: readonly Accepted[];
}

/** The worst outcome decides, so a fault of the harness never looks like a pass. */
export function endingOf(
  { header, rows }: TimingRecord,
  { accepted = [], strict, requireAll }: TimingOptions = {},
): Ending {
  const judged = rows.filter(({ scope }) => scope !== "canary");
  const someRow = (test: (row: TimingRow) => boolean): boolean => rows.some(test);
  if (someRow(({ status }) => status === "incorrect" || status === "failed")) return "wrong";
  if (header.status === "partial") return "interrupted";
  // Fewer rows than were planned, or none: the harness failed, whatever the other verdicts are.
  if (rows.length !== header.rows || judged.length === 0) return "wrong";
  const excused = new Set(
    accepted.filter(({ outcome }) => outcome === "accepted").map(({ row }) => row),
  );
  if (someRow((row) => row.verdict.state === "regressed" && !excused.has(row))) return "regressed";
  if (requireAll === true && someRow(({ status }) => status === "missing-head")) {
    return "missing";
  }
  // Timing nothing is an error, unless every benchmark is new in the head.
  const benchmarks = judged.filter(({ kind }) => kind === "wall" || kind === "count");
  const timed = benchmarks.filter(({ status }) => status === "measured");
  const areAllNew = benchmarks.every(({ status }) => status === "missing-base");
  if (timed.length === 0 && !areAllNew) return "wrong";
  const hasInconclusive = judged.some(
    ({ status, verdict }) => verdict.state === "inconclusive" && status !== "missing-base",
  );
  const isStable = header.canaries.every(({ stable }) => stable);
  return strict === true && (hasInconclusive || !isStable) ? "undecided" : "passed";
}
