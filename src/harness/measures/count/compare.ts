/**
 * Compares a benchmark's step counts between base and head, function by function. A function's `code` is a digest of
 * its instructions, not their text.
 */
import { FILES_MAX, type FunctionWork, type RowWork } from "../../../records/timing/work.js";
import type { Sides } from "../../project/names.js";
import {
  functionKey,
  stepsOf,
  type Counts,
  type FunctionCount,
  type RowCounts,
} from "./messages.js";
import { changedOutside } from "./outside.js";

/** The most functions stored per category: more work, less work, and edited. */
const FUNCTIONS_MAX = 5;

/** One function on both sides. It is undefined on a side where it did not run. */
type Match = Sides<FunctionCount | undefined>;

/** A function of a stripped WebAssembly module. */
const isNameless = ({ name, line }: FunctionCount): boolean => name === "" && line === null;

/**
 * Line numbers shift between commits, so functions are matched by each of these keys in turn. Functions with the same
 * key are paired in source order. `nameless` is the number of nameless functions that are still unmatched on its side.
 */
const MATCHING_KEYS: readonly ((one: FunctionCount, nameless: number) => string)[] = [
  ({ file, name, code }) => `${file} ${name} ${code}`,
  // If one side has more nameless functions, their order does not show which belong together.
  (one, nameless) => `${one.file} ${isNameless(one) ? nameless : one.name}`,
  // Matches a function that was renamed, or moved to another file.
  ({ code }) => code,
];

/**
 * Summarises the counts of one row (a benchmark on both sides) for the stored record.
 * @param first the counts from the first process of each side
 * @param again the counts from a second process of each side, which show whether the counts are repeatable. It is null
 * if no second count was made. One side is null if its second count failed.
 * @param changedFiles the changed files that may affect the row
 */
export function workOf(
  first: Sides<RowCounts>,
  again: Sides<Counts | null> | null,
  changedFiles: readonly string[],
): RowWork {
  const { base, head } = first;
  const isEqual = haveEqualCounts(first);
  const isCountedOnce = again === null && !isEqual;
  const hasFailedAgain = again !== null && (again.base === null || again.head === null);
  const unrepeatableKeys = new Set([
    ...(again?.base ? keysWithDifferentSteps(base, again.base) : []),
    ...(again?.head ? keysWithDifferentSteps(head, again.head) : []),
  ]);
  const isUnrepeatable = (one: FunctionCount | undefined): boolean =>
    one !== undefined && unrepeatableKeys.has(functionKey(one));
  const matched = matchFunctions(first);
  const functions = matched
    .filter((match) => !isUnrepeatable(match.base) && !isUnrepeatable(match.head))
    .map((match) => functionWork(match, first));
  // New or edited functions that run outside the timed calls: only at the start, or after a call has returned.
  const outside = changedOutside(base, head);
  // A description of work that the counts miss, such as that of another process, or null.
  const uncounted = head.uncounted ?? base.uncounted;
  // Why the list of files that the row reads may be incomplete, or null.
  const fileListGap = head.unseen ?? base.unseen;
  // Edits in another process or in a native add-on cannot be seen.
  const mayHideEdits = uncounted !== null || changedFiles.some((file) => file.endsWith(".node"));
  const hasSameCode = matched.every((match) => match.base?.code === match.head?.code);
  const hasSameSteps = functions.every((one) => one.base === one.head);
  const isUnedited = !mayHideEdits && outside.length === 0 && hasSameCode && hasSameSteps;
  return {
    size: head.size,
    calls: head.calls,
    base: stepsOf(base) / operationsOf(base),
    head: stepsOf(head) / operationsOf(head),
    isEqual,
    ...(isUnedited && { isUnedited }),
    isRepeatable: !isCountedOnce && !hasFailedAgain && unrepeatableKeys.size === 0,
    ...(isCountedOnce && { isCountedOnce }),
    changedFileCount: changedFiles.length,
    changedFiles: changedFiles.slice(0, FILES_MAX),
    unseen: fileListGap,
    uncounted,
    functions: mostChanged(functions),
    ...(outside.length === 0 ? {} : { outside }),
  };
}

export function haveEqualCounts(sides: Sides<Counts>): boolean {
  return matchFunctions(sides).every(({ base, head }) => base?.steps === head?.steps);
}

/** Whether all new code that did not run is in branches that only throw, as after a new check of an argument. */
export function hasOnlyIdleThrows(sides: Sides<Counts>): boolean {
  const otherIdle = (one?: FunctionCount): number =>
    (one?.skipped ?? 0) - (one?.skippedThrows ?? 0);
  return matchFunctions(sides).every(({ base, head }) => otherIdle(head) <= otherIdle(base));
}

/** The files of the new, edited and removed functions that ran. */
export function editedFiles(sides: Sides<RowCounts>): Set<string> {
  const edited = matchFunctions(sides).filter(({ base, head }) => base?.code !== head?.code);
  const inCalls = edited.map(({ base, head }) => (head ?? base)!);
  return new Set([...inCalls, ...changedOutside(sides.base, sides.head)].map(({ file }) => file));
}

/** The `code` of the head's new and edited functions, by when they ran. */
export type EditedFunctions = Readonly<Record<"inSetUp" | "inCalls", ReadonlySet<string>>>;

export function editedFunctions({ base, head }: Sides<RowCounts>): EditedFunctions {
  const codes = (all: readonly FunctionCount[] = []) => new Set(all.map(({ code }) => code));
  return {
    inSetUp: codes(head.inSetUp).difference(codes(base.inSetUp)),
    inCalls: codes(head.functions).difference(codes(base.functions)),
  };
}

function matchFunctions(sides: Sides<Counts>): Match[] {
  const inOrder = ({ functions }: Counts): FunctionCount[] =>
    functions.toSorted((a, b) => (a.line ?? 0) - (b.line ?? 0) || a.offset - b.offset);
  const found: Match[] = [];
  let unmatchedBase = inOrder(sides.base);
  let unmatchedHead = inOrder(sides.head);
  for (const keyOf of MATCHING_KEYS) {
    const namelessInBase = unmatchedBase.filter(isNameless).length;
    const namelessInHead = unmatchedHead.filter(isNameless).length;
    const baseByKey = Map.groupBy(unmatchedBase, (base) => keyOf(base, namelessInBase));
    const pairs = unmatchedHead.map((head) => ({
      base: baseByKey.get(keyOf(head, namelessInHead))?.shift(),
      head,
    }));
    found.push(...pairs.filter(({ base }) => base !== undefined));
    unmatchedHead = pairs.flatMap(({ base, head }) => (base === undefined ? [head] : []));
    unmatchedBase = [...baseByKey.values()].flat();
  }
  return [
    ...found,
    ...unmatchedBase.map((base) => ({ base, head: undefined })),
    ...unmatchedHead.map((head) => ({ base: undefined, head })),
  ];
}

/** The `functionKey` of each function whose steps differ between two processes of one side. */
function keysWithDifferentSteps(first: Counts, second: Counts): string[] {
  const stepsByKey = ({ functions }: Counts): Map<string, number> =>
    new Map(functions.map((each) => [functionKey(each), each.steps]));
  const firstSteps = stepsByKey(first);
  const secondSteps = stepsByKey(second);
  const keys = [...firstSteps.keys(), ...secondSteps.keys()];
  return keys.filter((key) => firstSteps.get(key) !== secondSteps.get(key));
}

const operationsOf = ({ calls, operations = 1 }: RowCounts): number => calls * operations;

function functionWork({ base, head }: Match, sides: Sides<RowCounts>): FunctionWork {
  const shown = (head ?? base)!;
  const { name, file, line, offset } = shown;
  const isEdited = base !== undefined && head !== undefined && base.code !== head.code;
  return {
    name: isNameless(shown) ? `function ${offset}` : name,
    file,
    line,
    base: (base?.steps ?? 0) / operationsOf(sides.base),
    head: (head?.steps ?? 0) / operationsOf(sides.head),
    isEdited,
    // The function is new or edited, and has more code that never ran (`skipped`) than it had in the base.
    hasIdleCode:
      head !== undefined && head.code !== base?.code && head.skipped > (base?.skipped ?? 0),
  };
}

/**
 * Selects the functions whose steps grew or shrank most. Edited functions are included even with equal steps, because
 * the extra work may be in the functions that they call.
 */
function mostChanged(all: readonly FunctionWork[]): FunctionWork[] {
  const growth = ({ base, head }: FunctionWork): number => head - base;
  const sorted = all.toSorted((a, b) => growth(b) - growth(a));
  const selected = new Set([
    ...sorted.filter((one) => growth(one) > 0).slice(0, FUNCTIONS_MAX),
    ...sorted.filter((one) => growth(one) < 0).slice(-FUNCTIONS_MAX),
    ...sorted.filter(({ isEdited }) => isEdited).slice(0, FUNCTIONS_MAX),
  ]);
  return sorted.filter((one) => selected.has(one));
}
