/**
 * Looks for flaws that make the timing of a benchmark task misleading: the first call uses up the input, the calls
 * leave work unfinished or rely on an earlier task, or the head returns other results than the base. The checks run in
 * child processes, which the tasks of one file share until one of them modifies shared data.
 */
import type { Flaw } from "../../../records/timing/flaw-schema.js";
import type { VariantRequest } from "../count/messages.js";
import { inOneProcess, type Outcome } from "../count/process.js";
import { isProgram, type VariantSource } from "../../tasks/processes/messages.js";
import { isWasmInputs } from "../../project/names.js";
import type { Target } from "../timing/row.js";
import type { CallFlaw, CheckedCalls } from "./calls.js";
import { Reliance } from "./reliance.js";
import { changedResult, type ResultSummary } from "./results.js";

/** Bounds on the number of calls whose results are compared. Benchmarks often cycle through 64 inputs. */
const COMPARED_CALLS = { least: 4, most: 64 };

/**
 * Whether the user wrote the task's function. `suite` is the path of the benchmark file. If that file is a whole
 * program to run, or lists inputs for a WASM module, hearsay generates the function.
 */
export function isUsersTask({ suite }: Pick<VariantSource, "suite">): boolean {
  return typeof suite === "string" && !isProgram(suite) && !isWasmInputs(suite);
}

export interface CheckPlan {
  /** A target is one task on both sides, base and head. */
  readonly targets: readonly Target[];
  readonly signal: AbortSignal;
  /** It knows the sides of all targets, and may serve several plans. */
  readonly reliance: Reliance;
  /** Reports progress before each file is checked. `done` and `all` count files. */
  readonly onFile?: (file: string, done: number, all: number) => void;
}

/** @returns the flaws of each target, by its id */
export async function checkTargets({
  targets,
  signal,
  reliance,
  onFile,
}: CheckPlan): Promise<ReadonlyMap<string, readonly Flaw[]>> {
  const found = new Map<string, Flaw[]>();
  const files = [
    ...Map.groupBy(targets, ({ base, head }) => `${base.suite} ${head.suite}`).values(),
  ];
  for (const [done, targetsOfFile] of files.entries()) {
    onFile?.(targetsOfFile[0]!.head.suite!, done, files.length);
    const check = (side: Flaw["side"]) => {
      const requests = targetsOfFile.map(
        (target) =>
          ({ ask: "check", source: target[side], calls: callsToCompare(target) }) as const,
      );
      return checkSide(requests, reliance, signal);
    };
    const [base, head] = await Promise.all([check("base"), check("head")]);
    // The checks make unequal numbers of calls, which may change later results. So they can only rule a difference out.
    const haveSameResults = targetsOfFile.every((target, at) => {
      const before = base[at]?.summaries ?? [];
      const after = head[at]?.summaries ?? [];
      const areComplete = Math.min(before.length, after.length) === callsToCompare(target);
      return areComplete && changedResult(before, after) === null;
    });
    const doubtful = haveSameResults ? [] : targetsOfFile.filter(hasComparableResults);
    const resultChanges = await changedResults(doubtful, signal);
    for (const [at, { id }] of targetsOfFile.entries()) {
      const baseFlaw = base[at]?.flaw;
      const headFlaw = head[at]?.flaw;
      const resultChange = resultChanges.get(id);
      const flaws: Flaw[] = [];
      if (baseFlaw) flaws.push({ ...baseFlaw, side: "base" });
      if (headFlaw) flaws.push({ ...headFlaw, side: "head" });
      if (resultChange) flaws.push({ side: "head", kind: "result", detail: resultChange });
      found.set(id, flaws);
    }
  }
  return found;
}

/**
 * Checks the tasks of one side without comparing their results.
 * @param sources tasks of one file, in its order
 * @returns for each task its flaw, false if it has none, or null if it could not be checked
 */
export async function callFlaws(
  sources: readonly VariantSource[],
  signal: AbortSignal,
): Promise<(CallFlaw | false | null)[]> {
  const requests = sources.map((source) => ({ ask: "check", source, calls: 0 }) as const);
  return (await checkSide(requests, new Reliance(sources), signal)).map((one) => one?.flaw ?? null);
}

/** @param requests for tasks of one file, in its order */
async function checkSide(
  requests: readonly Extract<VariantRequest, { ask: "check" }>[],
  reliance: Reliance,
  signal: AbortSignal,
): Promise<(CheckedCalls | null)[]> {
  const checked = await valuesOf(inOneProcess<CheckedCalls>(requests, signal));
  for (const [at, { source }] of requests.entries()) {
    const { flaw = false, summaries = [] } = checked[at] ?? {};
    const detail = flaw ? null : await reliance.of(source, signal);
    if (detail !== null) checked[at] = { summaries, flaw: { kind: "order", detail } };
  }
  return checked;
}

/**
 * Results are compared only if both sides run the same task from the same benchmark code. A task with a `digest` option
 * defines for itself when results are equal, so it is left out. `known` holds what earlier stages learnt of the target.
 */
function hasComparableResults({ base, head, known }: Target): boolean {
  const isSameTask = base.variant === head.variant;
  const hasDigest = typeof known?.digests?.head === "string";
  const benchFilesDiffer = known?.bench?.differs !== undefined;
  return isSameTask && !hasDigest && !benchFilesDiffer;
}

/**
 * Describes each result that differs between base and head, by target id. Results may be random, so a difference counts
 * only if a second process of the base repeats the results of the first.
 */
async function changedResults(
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  const [base, head] = await Promise.all([
    resultsOf(targets, "base", signal),
    resultsOf(targets, "head", signal),
  ]);
  const changes = targets.map((_, at) => changedResult(base[at] ?? [], head[at] ?? []));
  if (changes.every((change) => change === null)) return new Map();
  const baseAgain = await resultsOf(targets, "base", signal);
  const confirmed = new Map<string, string>();
  for (const [at, change] of changes.entries()) {
    if (change === null) continue;
    const isRepeatable = JSON.stringify(base[at]) === JSON.stringify(baseAgain[at]);
    if (isRepeatable) confirmed.set(targets[at]!.id, change);
  }
  return confirmed;
}

/** As many calls as were made to count the task's work, within COMPARED_CALLS. */
function callsToCompare(target: Target): number {
  if (!hasComparableResults(target)) return 0;
  const countedCalls = target.known?.work?.calls ?? 0;
  return Math.max(COMPARED_CALLS.least, Math.min(COMPARED_CALLS.most, countedCalls));
}

/**
 * Calls each task on one side.
 * @returns for each target, a summary of the result of each call, or null if the task could not be run
 */
function resultsOf(
  targets: readonly Target[],
  side: Flaw["side"],
  signal: AbortSignal,
): Promise<(ResultSummary[] | null)[]> {
  const requests = targets.map(
    (target) => ({ ask: "results", source: target[side], calls: callsToCompare(target) }) as const,
  );
  return valuesOf(inOneProcess<ResultSummary[]>(requests, signal));
}

/** The child process's answers, with null for a failed request. Its error is reported later, when the task is timed. */
async function valuesOf<Value>(outcomes: Promise<Outcome<Value>>[]): Promise<(Value | null)[]> {
  return (await Promise.all(outcomes)).map((one) => (one.status === "done" ? one.value : null));
}
