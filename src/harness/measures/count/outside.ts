/**
 * Finds changed work that a timing misses. A timing sees only the steady state: warmed-up calls, until they return. Two
 * groups of functions run outside it:
 * - `first`: those that run only during loading or in the first calls.
 * - `after`: those that do most of their work after the calls have returned, in promises and timers.
 */
import type { OutsideWork } from "../../../records/timing/work.js";
import {
  sumCounts,
  functionKey,
  type Counts,
  type FunctionCount,
  type Outside,
  type RowCounts,
} from "./messages.js";

/**
 * The counts of one benchmark on one side (base or head), by when the functions ran. The group `first` is made of the
 * functions that appear only in `early`.
 */
export interface Phases {
  /** Loading, and all calls before the last half. */
  readonly early: readonly Counts[];
  /** The last half of the calls, until they returned. This is taken as the steady state. */
  readonly late: Counts;
  /** The work that ran after the calls had returned. */
  readonly after: readonly Counts[];
}

/** With fewer calls, a function that is missing in the last half may only be rare. */
const CALLS_MIN = 16;
/** The most functions that are reported for each of the two groups. */
const REPORTED_MAX = 5;

/** Selects the functions of one side that ran outside the steady state. */
export function outsideOf({ early, late, after }: Phases, calls: number): Outside {
  const steadySteps = new Map(late.functions.map((one) => [functionKey(one), one.steps]));
  const ranAfter = sumCounts(after).functions;
  const keysOfLateOrAfter = new Set([...steadySteps.keys(), ...ranAfter.map(functionKey)]);
  const first = sumCounts(early).functions.filter(
    (one) => !keysOfLateOrAfter.has(functionKey(one)),
  );
  return {
    first: calls < CALLS_MIN ? [] : first,
    after: ranAfter.filter((one) => one.steps > (steadySteps.get(functionKey(one)) ?? 0)),
  };
}

/** The head's new or edited functions that run outside its steady-state calls. */
export function changedOutside(base: RowCounts, head: RowCounts): OutsideWork[] {
  const baseFirst = base.outside?.first ?? [];
  const baseAfter = base.outside?.after ?? [];
  const baseFunctions = [...base.functions, ...baseFirst, ...baseAfter];
  // A function's `code` is a digest of its code.
  const baseCodes = new Set(baseFunctions.map(({ code }) => code));
  const baseNames = new Set(baseFunctions.map(({ file, name }) => `${file} ${name}`));
  const baseAfterCodes = new Set(baseAfter.map(({ code }) => code));
  // An edited function has a name that the base knows, but other code.
  const isEdited = ({ code, file, name }: FunctionCount): boolean =>
    !baseCodes.has(code) && name !== "" && baseNames.has(`${file} ${name}`);

  // An unedited function may run afterwards by chance: an unrelated timer may fire on one side only. So it is reported
  // only if its work seems to grow with the calls, by at least one step for every two calls.
  const growsWithCalls = ({ steps }: FunctionCount): boolean => steps >= head.calls / 2;
  const changedAfter = (head.outside?.after ?? []).filter(
    (one) => !baseAfterCodes.has(one.code) && (isEdited(one) || growsWithCalls(one)),
  );
  const changedFirst = (head.outside?.first ?? []).filter(
    ({ code, file }) => !baseCodes.has(code) && !file.includes("node_modules/"),
  );

  // Edited functions come first, then those with the most steps.
  const mostRelevant = (
    functions: readonly FunctionCount[],
    when: OutsideWork["when"],
  ): OutsideWork[] =>
    functions
      .toSorted((a, b) => Number(isEdited(b)) - Number(isEdited(a)) || b.steps - a.steps)
      .slice(0, REPORTED_MAX)
      .map(({ name, file, line }) => ({ name, file, line, when }));
  return [...mostRelevant(changedAfter, "after"), ...mostRelevant(changedFirst, "first")];
}
