/** Finds changed work that steady-state timing misses: work in the first calls, and deferred work. */
import type { OutsideWork } from "../../records/timing/work.js";
import {
  sumCounts,
  functionKey,
  type Counts,
  type FunctionCount,
  type Outside,
  type RowCounts,
} from "./messages.js";

/** The counts of one row on one side, by when the functions ran. */
export interface Phases {
  /** Loading, and all calls before the last half. */
  readonly early: readonly Counts[];
  /** The last half of the calls, until they returned. */
  readonly late: Counts;
  /** Deferred work, such as promises and timers, that ran after the calls had returned. */
  readonly after: readonly Counts[];
}

/** With fewer calls, a function that is missing in the last half may only be rare. */
const CALLS_MIN = 16;
/** The most functions that are reported for the first calls, and for deferred work. */
const NAMED_MAX = 5;

/** Selects the functions that ran outside the steady state, which is the last half of the calls. */
export function outsideOf({ early, late, after }: Phases, calls: number): Outside {
  const steadySteps = new Map(late.functions.map((one) => [functionKey(one), one.steps]));
  const deferred = sumCounts(after).functions;
  const laterKeys = new Set([...steadySteps.keys(), ...deferred.map(functionKey)]);
  const first = sumCounts(early).functions.filter((one) => !laterKeys.has(functionKey(one)));
  return {
    first: calls < CALLS_MIN ? [] : first,
    after: deferred.filter((one) => one.steps > (steadySteps.get(functionKey(one)) ?? 0)),
  };
}

/** The head's new or edited functions that run outside its steady-state calls. */
export function changedOutside(base: RowCounts, head: RowCounts): OutsideWork[] {
  const { first = [], after = [] } = base.outside ?? {};
  const baseFunctions = [...base.functions, ...first, ...after];
  const baseCodes = new Set(baseFunctions.map(({ code }) => code));
  const baseNames = new Set(baseFunctions.map(({ file, name }) => `${file} ${name}`));
  const baseDeferredCodes = new Set(after.map(({ code }) => code));
  const isEdited = ({ code, file, name }: FunctionCount): boolean =>
    !baseCodes.has(code) && name !== "" && baseNames.has(`${file} ${name}`);
  // An unrelated timer may fire on one side only, but its work does not grow with the number of calls.
  const growsWithCalls = ({ steps }: FunctionCount): boolean => steps >= head.calls / 2;
  const found = {
    after: (head.outside?.after ?? []).filter(
      (one) => !baseDeferredCodes.has(one.code) && (isEdited(one) || growsWithCalls(one)),
    ),
    first: (head.outside?.first ?? []).filter(
      ({ code, file }) => !baseCodes.has(code) && !file.includes("node_modules/"),
    ),
  };
  return (["after", "first"] as const).flatMap((when) =>
    found[when]
      .toSorted((a, b) => Number(isEdited(b)) - Number(isEdited(a)) || b.steps - a.steps)
      .slice(0, NAMED_MAX)
      .map(({ name, file, line }) => ({ name, file, line, when })),
  );
}
