/** Counts the work of timed tasks without the optimiser, and checks their calls, so that a misleading time is noticed. */
import { blocksOfSide } from "../../records/timing/estimate.js";
import type { TimingRow } from "../../records/timing/record.js";
import type { TaskFacts } from "../../records/timing/task-facts.js";
import { median } from "../../shared/statistics/quantile.js";
import { callFlaws, isUsersTask } from "../checks/pair.js";
import type { CallFlaw } from "../checks/calls.js";
import { stepsOf, type RowCounts } from "../count/messages.js";
import { inOneProcess } from "../count/process.js";
import type { ListedBench } from "./list.js";
import type { BenchesPlan } from "./run.js";

/**
 * Counting can be 100 times slower than timing, so it covers at most `ns` of timed work, in 1 to `callsMax` calls. A
 * task that takes more than `callNsMax` per call is not counted.
 */
const COUNTED = { ns: 2e5, callsMax: 64, callNsMax: 1e7 };

const keyOf = (file: string, group: readonly string[], name: string): string =>
  JSON.stringify([file, group, name]);
const keyOfTask = ({ file, group, name }: TaskFacts): string => keyOf(file, group, name);

/** The largest power of two that fits the limits of COUNTED. */
function callsToCount(callNs: number): number {
  const exponent = Math.max(0, Math.floor(Math.log2(COUNTED.ns / callNs)));
  return Math.min(COUNTED.callsMax, 2 ** exponent);
}

/** @returns the rows with their flaws added, and with `counted` set on each task that is fast enough to count */
export async function withCountedWork(
  rows: readonly TimingRow[],
  benches: readonly ListedBench[],
  plan: Pick<BenchesPlan, "root" | "signal" | "onStep" | "nodeFlags">,
): Promise<TimingRow[]> {
  const { root, signal, nodeFlags } = plan;
  const callNsByTask = new Map<string, number>();
  // Side "A" is the base, and "B" the head. A block's value is its time per call.
  for (const row of rows.filter(({ rounds }) => rounds.length > 0)) {
    callNsByTask.set(keyOfTask(row.tasks!.base), median(blocksOfSide(row, "A").flat()));
    callNsByTask.set(keyOfTask(row.tasks!.head), median(blocksOfSide(row, "B").flat()));
  }
  // Keep the file's order, so that a single process can reach every task.
  const tasks = benches.flatMap(({ suite, id, path, batches }) =>
    batches.flat().flatMap((variant) => {
      const key = keyOf(suite, path, variant);
      const ns = callNsByTask.get(key) ?? Infinity;
      const source = { root, suite, bench: id, variant, smallest: false, nodeFlags };
      return ns > COUNTED.callNsMax ? [] : [{ key, source, calls: callsToCount(ns) }];
    }),
  );
  if (signal.aborted) return [...rows];
  plan.onStep("counting steps", 0, 1);
  // A task's steps and calls of built-in functions, or null if counting failed.
  const workByTask = new Map<string, TaskFacts["counted"]>();
  // A task's flaw (such as used-up input), false if it has none, or null if it was not checked.
  const flawByTask = new Map<string, CallFlaw | false | null>();
  // Each file runs three times: to count steps, to count calls of built-ins, and to look for flaws. The runs must not
  // overlap, because each might open the same port or write the same file.
  for (const fileTasks of Map.groupBy(tasks, ({ source }) => source.suite).values()) {
    // `inOneProcess` sends its requests one after another, so `Promise.all` only collects the outcomes.
    const counts = await Promise.all(
      inOneProcess<RowCounts>(
        fileTasks.map(({ source, calls }) => ({ ask: "count", source, extent: { calls } })),
        signal,
      ),
    );
    const builtIns = await Promise.all(
      inOneProcess<number | false>(
        fileTasks.map(({ source, calls }) => ({ ask: "built-ins", source, calls })),
        signal,
      ),
    );
    // `isUsersTask` depends only on the file, so `flaws` is either empty or in the order of `fileTasks`.
    const flaws = await callFlaws(
      fileTasks.map(({ source }) => source).filter(isUsersTask),
      signal,
    );
    if (signal.aborted) continue;
    for (const [at, { key }] of fileTasks.entries()) {
      const stepCounts = counts[at]!;
      const builtInCalls = builtIns[at]!;
      flawByTask.set(key, flaws[at] ?? null);
      // The count of built-ins is `false` if only a part of the task is timed. Such a task gets no entry for its work.
      if (stepCounts.status !== "done" || builtInCalls.status !== "done") workByTask.set(key, null);
      else if (builtInCalls.value !== false) {
        workByTask.set(key, {
          steps: stepsOf(stepCounts.value) / stepCounts.value.calls,
          builtIns: builtInCalls.value,
        });
      }
    }
  }
  return withFindings(rows, workByTask, flawByTask);
}

/** Adds the counted work and the flaws of both tasks to each row. The maps are keyed by `keyOfTask`. */
function withFindings(
  rows: readonly TimingRow[],
  workByTask: ReadonlyMap<string, TaskFacts["counted"]>,
  flawByTask: ReadonlyMap<string, CallFlaw | false | null>,
): TimingRow[] {
  const withWork = (task: TaskFacts): TaskFacts =>
    workByTask.has(keyOfTask(task)) ? { ...task, counted: workByTask.get(keyOfTask(task)) } : task;
  return rows.map((row) => {
    const { base, head } = row.tasks!;
    const newFlaws = (["base", "head"] as const).flatMap((side) => {
      const flaw = flawByTask.get(keyOfTask(row.tasks![side]));
      return flaw ? [{ ...flaw, side }] : [];
    });
    const flaws = [...newFlaws, ...(row.flaws ?? [])];
    const tasks = { base: withWork(base), head: withWork(head) };
    return { ...row, tasks, ...(flaws.length > 0 && { flaws }) };
  });
}
