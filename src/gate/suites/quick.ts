/** Times all tasks of one bench in this process. Each is compared with the first, in a row of one round. */
import type { MeasureRow } from "../../records/timing/record.js";
import { suiteBenches } from "./file.js";
import { pairId, pairsOfTasks, type QuickSource, type TogetherPlan } from "./plan.js";
import type { SuiteTask } from "./task.js";
import { failedRow, rowOfPair, timeTogether, type TimedTask } from "./together.js";

export async function quickRows(
  { root, suite, bench: id }: QuickSource,
  plan: TogetherPlan,
  vite: string | null,
): Promise<readonly MeasureRow[]> {
  const start = performance.now();
  const bench = (await suiteBenches(root, suite, vite)).find((one) => one.id === id);
  if (bench === undefined) return [];
  const names = await bench.names();
  const tasks: SuiteTask[] = [];
  const found = new Map<string, TimedTask | Error>();
  // Each task is found separately, because a test may remove data that an earlier task needs.
  for (const name of names) {
    try {
      tasks.push(...(await bench.tasks(name)));
    } catch (error) {
      found.set(name, error as Error);
    }
  }
  const isAlone = names.length === 1;
  const timed = await timeTogether(isAlone ? [...tasks, ...tasks] : tasks, plan);
  for (const [index, { name }] of tasks.entries()) found.set(name, timed[index]!);
  const pairs = pairsOfTasks(names);
  const costMs = (performance.now() - start) / pairs.length;
  return pairs.map(([base, head]) => {
    const name = pairId(id, base, head);
    const first = found.get(base)!;
    const other = isAlone ? timed.at(-1)! : found.get(head)!;
    for (const each of [first, other]) {
      if (each instanceof Error) return failedRow(name, each.message.split("\n")[0]!);
    }
    return rowOfPair(name, first as TimedTask, other as TimedTask, { seed: plan.seed, costMs });
  });
}
