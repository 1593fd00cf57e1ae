/**
 * Runs checks that reveal a misleading time, after the tasks were timed:
 * - It counts the work of a warm call with V8's optimiser off: the steps of executed code, and the calls of slow built-in
 *   functions. Much work in very little time suggests that V8 has optimised the work away.
 * - It looks for flaws in the way a task is called, such as an input that the first call uses up.
 */
import { blocksOfSide } from "../../records/timing/estimate.js";
import type { TimingRow } from "../../records/timing/record.js";
import type { TaskFacts } from "../../records/timing/task-facts.js";
import { median } from "../../shared/statistics/quantile.js";
import { callFlaws, isUsersTask } from "../measures/checks/pair.js";
import type { CallFlaw } from "../measures/checks/calls.js";
import { stepsOf, type RowCounts } from "../measures/count/messages.js";
import { inOneProcess, type Outcome } from "../measures/count/process.js";
import type { VariantSource } from "../tasks/processes/messages.js";
import type { ListedBench } from "../tasks/suites/list.js";
import type { BenchesPlan } from "./run.js";

/** Counting can be 100 times slower than timing, so it covers only the calls that take about this long when timed. */
const COUNTED_NS = 2e5;
const COUNTED_CALLS_MAX = 64;
/** A task whose call takes longer than this is not checked. */
const CALL_NS_MAX = 1e7;

interface TaskToCheck {
  /** The result of `keyOf`. */
  readonly key: string;
  readonly source: VariantSource;
  /** The number of calls to count. */
  readonly calls: number;
}

interface Finding {
  /** The work of one call. Null if counting failed. Undefined if only a part of the task is timed. */
  readonly work: TaskFacts["counted"];
  /** Null if the task has no flaw, or could not be checked. */
  readonly flaw: CallFlaw | null;
}

/** @returns the rows with their flaws added, and with the work (`counted`) of each task that is fast enough to count */
export async function withCountedWork(
  rows: readonly TimingRow[],
  benches: readonly ListedBench[],
  plan: Pick<BenchesPlan, "root" | "signal" | "onStep" | "nodeFlags">,
): Promise<TimingRow[]> {
  const { signal } = plan;
  const tasks = tasksToCheck(benches, callNsByTask(rows), plan);
  if (signal.aborted) return [...rows];
  plan.onStep("counting steps", 0, 1);
  const findingsByTask = new Map<string, Finding>();
  for (const fileTasks of Map.groupBy(tasks, ({ source }) => source.suite).values()) {
    const findings = await checkFile(fileTasks, signal);
    if (signal.aborted) continue;
    for (const [at, { key }] of fileTasks.entries()) findingsByTask.set(key, findings[at]!);
  }
  return rows.map((row) => withFindings(row, findingsByTask));
}

/** Identifies a task by its file, the names of its enclosing groups, and its own name. */
function keyOf({
  file,
  group,
  name,
}: {
  file: string;
  group: readonly string[];
  name: string;
}): string {
  return JSON.stringify([file, group, name]);
}

/** The median time of one call of each timed task. A row compares two tasks, the base (A) and the head (B). */
function callNsByTask(rows: readonly TimingRow[]): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const row of rows.filter(({ rounds }) => rounds.length > 0)) {
    times.set(keyOf(row.tasks!.base), median(blocksOfSide(row, "A").flat()));
    times.set(keyOf(row.tasks!.head), median(blocksOfSide(row, "B").flat()));
  }
  return times;
}

/** The timed tasks that are fast enough. They keep their file's order, so that one process can reach them all. */
function tasksToCheck(
  benches: readonly ListedBench[],
  callTimes: ReadonlyMap<string, number>,
  { root, nodeFlags }: Pick<BenchesPlan, "root" | "nodeFlags">,
): TaskToCheck[] {
  const tasks: TaskToCheck[] = [];
  for (const { suite, id, path, batches } of benches) {
    for (const name of batches.flat()) {
      const key = keyOf({ file: suite, group: path, name });
      const callNs = callTimes.get(key);
      if (callNs === undefined || callNs > CALL_NS_MAX) continue;
      const source = { root, suite, bench: id, variant: name, smallest: false, nodeFlags };
      tasks.push({ key, source, calls: callsToCount(callNs) });
    }
  }
  return tasks;
}

/** The largest power of two of calls that fit into COUNTED_NS, from 1 to COUNTED_CALLS_MAX. */
function callsToCount(callNs: number): number {
  const exponent = Math.max(0, Math.floor(Math.log2(COUNTED_NS / callNs)));
  return Math.min(COUNTED_CALLS_MAX, 2 ** exponent);
}

/**
 * Runs one file three times: to count steps, to count calls of built-ins, and to look for flaws. The runs must not
 * overlap, because each might open the same port or write the same file.
 * @returns one finding per task, in order
 */
async function checkFile(tasks: readonly TaskToCheck[], signal: AbortSignal): Promise<Finding[]> {
  // `inOneProcess` sends its requests one after another, so `Promise.all` only collects the outcomes.
  const stepCounts = await Promise.all(
    inOneProcess<RowCounts>(
      tasks.map(({ source, calls }) => ({ ask: "count", source, extent: { calls }, isWarm: true })),
      signal,
    ),
  );
  const builtInCounts = await Promise.all(
    inOneProcess<number | false>(
      tasks.map(({ source, calls }) => ({ ask: "built-ins", source, calls })),
      signal,
    ),
  );
  // Tasks that hearsay generates are not checked for flaws. A file has only such tasks or none, so `flaws` is either
  // empty or in the order of `tasks`.
  const flaws = await callFlaws(tasks.map(({ source }) => source).filter(isUsersTask), signal);
  return tasks.map((_, at) => ({
    work: workPerCall(stepCounts[at]!, builtInCounts[at]!),
    flaw: flaws[at] || null,
  }));
}

function workPerCall(
  steps: Outcome<RowCounts>,
  builtIns: Outcome<number | false>,
): Finding["work"] {
  if (steps.status !== "done" || builtIns.status !== "done") return null;
  // The child answers `false` if only a part of the task is timed.
  if (builtIns.value === false) return undefined;
  return { steps: stepsOf(steps.value) / steps.value.calls, builtIns: builtIns.value };
}

/** Adds the work and the flaws of the row's two tasks. */
function withFindings(row: TimingRow, findingsByTask: ReadonlyMap<string, Finding>): TimingRow {
  const withWork = (task: TaskFacts): TaskFacts => {
    const work = findingsByTask.get(keyOf(task))?.work;
    return work === undefined ? task : { ...task, counted: work };
  };
  const { base, head } = row.tasks!;
  const newFlaws = (["base", "head"] as const).flatMap((side) => {
    const flaw = findingsByTask.get(keyOf(row.tasks![side]))?.flaw;
    return flaw ? [{ ...flaw, side }] : [];
  });
  const flaws = [...newFlaws, ...(row.flaws ?? [])];
  const tasks = { base: withWork(base), head: withWork(head) };
  return { ...row, tasks, ...(flaws.length > 0 && { flaws }) };
}
