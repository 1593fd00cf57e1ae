/** Which rows come first in a table or a chart, and which a short table lists. */
import { suspicionOf } from "../../../records/timing/suspects.js";
import { failsRun, isWrong, stateOf, type Measured } from "./rows.js";

/** Whether the row is worse, or may be. */
export function isWorrying(measured: Measured): boolean {
  const { row } = measured;
  const isSuspect = row.looksWorse === true || suspicionOf(row) !== null;
  return isWrong(measured) || stateOf(row) === "regressed" || isSuspect;
}

/** Moves wrong results to the front, then the other failures, then what may be worse. The order is otherwise kept. */
export function worstFirst(rows: readonly Measured[]): readonly Measured[] {
  return [
    ...new Set([...[isWrong, failsRun, isWorrying].flatMap((test) => rows.filter(test)), ...rows]),
  ];
}

/** Whether short tables list this row. They omit it if its step counts are equal and nothing else is to be reported. */
export function isNotable({ row }: Measured): boolean {
  if (row.skipped) return suspicionOf(row) !== null;
  if (row.verdict.reason === "same-code" || row.verdict.state === "same") return false;
  const hasEqualStepCounts = row.work?.isEqual === true;
  const wasBenchmarkEdited = row.bench !== undefined;
  const hasDefects = row.flaws !== undefined;
  if (!hasEqualStepCounts || wasBenchmarkEdited || hasDefects) return true;
  const isJudgedByCounts = row.kind === "count" || row.verdict.reason === "counts";
  if (isJudgedByCounts) return row.verdict.state !== "equivalent";
  const wasTimed = row.rounds.length > 0;
  return wasTimed;
}
