/**
 * Reduces a comparison of base and head to a one-word outcome, from which exit codes, pull request comments and CI
 * outputs are all derived. A row is one metric of one benchmark. A "canary" is a row that compares identical code, to
 * detect a noisy machine.
 */
import type { AcceptAdvice } from "./accept-advice.js";
import { allowsOtherResults, isExcused, type Accepted } from "./accept.js";
import type { TimingRecord, TimingRow } from "./record.js";
import { suspicionOf } from "./suspects.js";

/** The outcome. "wrong" means a wrong result or a failed measurement. Exit codes are in src/cli/gate/outcome.ts. */
export type Ending =
  | "passed"
  | "regressed"
  | "undecided"
  | "wrong"
  | "missing"
  | "refused"
  | "interrupted";

export interface EndingFlags {
  /** If set, an inconclusive row, a change that was not built, or a canary that changed, makes the outcome "undecided". */
  readonly strict?: true;
  /** If set, an undecided row that looks slower makes the outcome "undecided". */
  readonly failOnSuspect?: true;
  /** If set, a benchmark that the head lacks makes the outcome "missing". */
  readonly requireAll?: true;
}

/** Options that reports need and that the record does not contain. */
export interface TimingOptions extends EndingFlags {
  readonly title?: string;
  /** The entries of the accept file, which lists slowdowns that are allowed. Each says whether it excuses its row. */
  readonly accepted?: readonly Accepted[];
  readonly advice?: AcceptAdvice | undefined;
}

/** The worst outcome decides, so a fault of the harness never looks like a pass. */
export function endingOf(
  { header, rows }: TimingRecord,
  { accepted = [], strict, failOnSuspect, requireAll }: TimingOptions = {},
): Ending {
  const nonCanaries = rows.filter(({ scope }) => scope !== "canary");
  if (rows.some(({ status }) => status === "incorrect" || status === "failed")) return "wrong";
  if (rows.some((row) => row.hasOtherResults && !allowsOtherResults(accepted, row))) return "wrong";
  if (header.status === "partial") return "interrupted";
  // Fewer rows than were planned, or none: the harness failed, whatever the other verdicts are.
  if (rows.length !== header.rows || nonCanaries.length === 0) return "wrong";
  const unexcused = rows.filter((row) => !isExcused(accepted, row));
  if (unexcused.some(({ verdict }) => verdict.state === "regressed")) return "regressed";
  if (header.leftOut?.some(({ isRefused }) => isRefused)) return "refused";
  if (requireAll === true && rows.some(({ status }) => status === "missing-head")) return "missing";
  if (failedToMeasureSpeed(nonCanaries, header.purpose === "gate")) return "wrong";
  if (
    failOnSuspect === true &&
    unexcused.some(
      (row) => row.looksWorse || (suspicionOf(row) !== null && row.skipped !== "budget"),
    )
  )
    return "undecided";
  // A merge may accept the very regression after which rows were skipped.
  const needed = nonCanaries.filter(({ skipped }) => !skipped || skipped === "failure");
  const hasInconclusive = needed.some(
    (row) => row.verdict.state === "inconclusive" && !isNewInHead(row) && !row.isOnlyWarning,
  );
  const isStable = header.canaries.every(({ stable }) => stable);
  const lacksData = header.leftOut?.some(({ isInconclusive }) => isInconclusive) === true;
  // Another shard may have loaded what this one has not.
  const missesChange =
    header.shard.count === 1 && unmeasuredLists(rows).some((list) => list.isUnbuilt);
  const isUndecided = hasInconclusive || lacksData || missesChange || !isStable;
  return strict === true && isUndecided ? "undecided" : "passed";
}

/** The changed files that each benchmark has missed. Empty if any benchmark has missed none. */
export function unmeasuredLists(
  rows: readonly TimingRow[],
): NonNullable<TimingRow["unmeasured"]>[] {
  const lists = rows
    .filter(({ kind, scope }) => kind !== "size" && kind !== "usage" && scope !== "canary")
    .flatMap(({ status, unmeasured }) => (status === "measured" ? [unmeasured] : []));
  return lists.every((list) => list !== undefined) ? lists : [];
}

/** Whether no benchmark's speed was measured, although the base runs at least one. */
function failedToMeasureSpeed(rows: readonly TimingRow[], isGate: boolean): boolean {
  // Speed is measured as wall-clock time or as a count of the work done. Other rows hold values such as file sizes.
  const speedRows = rows.filter(({ kind }) => kind === "wall" || kind === "count");
  // A change is not to blame if a user's task is too fast to time. A clearly slower head does not keep that status.
  const isTooFast = ({ status, tasks }: TimingRow) => status === "dead-code" && tasks !== undefined;
  const isAnyMeasured = speedRows.some(
    (row) => row.status === "measured" || (isGate && isTooFast(row)),
  );
  return !isAnyMeasured && speedRows.some(({ status }) => status !== "missing-base");
}

function isNewInHead({ status, failsInBase }: TimingRow): boolean {
  return status === "missing-base" && !failsInBase;
}
