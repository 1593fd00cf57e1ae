/** Chooses the rows that a report lists and counts as benchmarks. */
import type { TimingRow } from "../../../records/timing/record.js";
import { isPartTime, isWholeTime, ROUND_METRIC } from "../../../records/timing/scenario-times.js";
import { suspicionOf } from "../../../records/timing/suspects.js";
import { failsRun, type Measured } from "./rows.js";

/** The timed rows. The others hold step counts, or results other than speed. */
export function timedRows(rows: readonly Measured[]): readonly Measured[] {
  return judgedRows(rows).filter(({ row }) => row.kind === "wall");
}

/** The rows with a verdict on speed, from times or from counts. */
export function judgedRows(rows: readonly Measured[]): readonly Measured[] {
  return rows.filter(({ row }) => ["wall", "count"].includes(row.kind) && isListed(row, rows));
}

/**
 * A scenario is one benchmark, so only one of its times is listed, and the table of its parts has the others. It is the
 * one with the worst state, and of several the kernel that is slower, or else the round.
 */
function isListed(row: TimingRow, all: readonly Measured[]): boolean {
  if (row.isPart || !(isWholeTime(row) || isPartTime(row))) return !row.isPart;
  const { record } = all.find((one) => one.row === row)!;
  const times = all.filter(
    (one) =>
      one.record === record && one.row.id === row.id && one.row.kind === "wall" && !one.row.isPart,
  );
  const isRegressed = ({ row: one }: Measured): boolean => one.verdict.state === "regressed";
  const tests: ((one: Measured) => boolean)[] = [
    (one) => failsRun(one) && isPartTime(one.row),
    failsRun,
    isRegressed,
    (one) => suspicionOf(one.row) !== null,
    ...(["improved", "inconclusive"] as const).flatMap((state) => [
      (one: Measured) => one.row.verdict.state === state && one.row.metric === ROUND_METRIC,
      (one: Measured) => one.row.verdict.state === state,
    ]),
    (one) => one.row.metric === ROUND_METRIC,
  ];
  return (tests.map((test) => times.find(test)).find(Boolean) ?? times[0]!).row === row;
}

/** The rows that share the table of verdicts: speed, and the outcomes of simulations. */
export function tableRows(rows: readonly Measured[]): readonly Measured[] {
  return rows.filter(
    ({ row }) => ["wall", "count", "cluster"].includes(row.kind) && isListed(row, rows),
  );
}
