/** Which rows come first in a table or a chart. */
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
