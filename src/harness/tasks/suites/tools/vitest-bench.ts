/**
 * Adapter for Vitest's `bench`, which is a function up to version 4 and a test fixture since version 5. It converts
 * each call to a task that hearsay can time, and tells the user through `collector.note` which options have no effect.
 */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { inspection } from "../../../project/inspection.js";
import { noteIgnored, type Collector } from "../collector.js";
import { resultOf, type BenchResult } from "../results.js";
import type { SuiteTask, TaskOptions } from "../task.js";
import { batchOf, turnsOf, type BenchClass, type BenchOptions } from "./tinybench-task.js";

type Run = () => unknown;
type Options = TaskOptions & BenchOptions;

/**
 * bench(name, run), bench(name, options, run) of version 5, bench(name, run, options) of earlier
 * versions.
 */
export type BenchArguments = readonly [
  name: string | Run,
  first?: Run | Options,
  second?: Run | Options,
];

export function taskOfVitest([name, ...rest]: BenchArguments, collector: Collector): SuiteTask {
  const run = rest.find((part) => typeof part === "function") ?? ((): void => undefined);
  const options: Options = rest.find((part) => typeof part === "object") ?? {};
  noteIgnored(options, collector);
  if ("writeResult" in options) collector.note("ignored: writeResult (see the record instead)");
  // Some processes record when the user's code reads a function's text; `unnoted` hides this read.
  const source = inspection.asHarnessWork(() => String(run));
  if (/\bexpect\(/.test(source)) collector.note("ignored: expect (assertions are not run)");
  const title = typeof name === "function" ? name.name || "<anonymous>" : String(name);
  return { name: title, run, options };
}

const TASK_HOOKS = ["beforeAll", "beforeEach", "afterEach", "afterAll"];

/**
 * The tasks of one `describe`, declared with the function `bench`. Vitest gives each a Bench of its own, and warms each
 * up just before it runs it.
 * @param passesHooks false before version 5, where the options go only to the Bench, which ignores a task's hooks
 */
export function tasksOfGroup(
  declared: readonly SuiteTask[],
  Bench: BenchClass,
  passesHooks: boolean,
  collector: Collector,
): readonly SuiteTask[] {
  const turns = declared.flatMap((task) => {
    const ignored = passesHooks ? [] : TASK_HOOKS.filter((name) => name in task.options);
    for (const name of ignored)
      collector.note(`ignored: the option ${name} (this version of Vitest ignores it too)`);
    const kept = Object.entries(task.options).filter(([name]) => !ignored.includes(name));
    return turnsOf(Bench, [{ ...task, options: Object.fromEntries(kept) }], task.options).turns;
  });
  const run = async (): Promise<void> => {
    for (const { task } of turns) {
      await task.warmup();
      // tinybench 2 does not await `teardown`, which can end during this pause.
      await sleep(0);
      await task.run();
    }
  };
  return batchOf(turns, run, collector).tasks;
}

/**
 * A chainable no-op that replaces `expect`. The user's file sees only placeholder times, on which its
 * timing assertions would fail. The proxy has no `then`, so that awaiting it does not hang.
 */
export const passingExpect: unknown = new Proxy(() => undefined, {
  get: (_, key) => (key === "then" ? undefined : passingExpect),
  apply: () => passingExpect,
});

const PLACEHOLDER_MS = 1;

/** What the fixture's `bench(...)` and `bench.from(...)` return. */
interface Registration {
  /** Null for `bench.from`, which reads the stored result of an earlier run. */
  readonly task: SuiteTask | null;
  run(options?: BenchOptions): Promise<unknown>;
}

/**
 * Makes the `bench` fixture of Vitest 5, which a test uses like this:
 *
 *     await bench("a", a).run();
 *     const results = await bench.compare(bench("a", a), bench("b", b), bench.from("old", "old.json"), options);
 *     results.get("a");
 *
 * @param visit receives the tasks of each `run` and `compare`. It returns a promise if hearsay times them now.
 */
export function benchFixture(
  visit: (tasks: readonly SuiteTask[]) => Promise<void> | undefined,
  Bench: BenchClass,
  collector: Collector,
): object {
  const runAll = async (
    given: readonly SuiteTask[],
    options: BenchOptions = {},
  ): Promise<BenchResult[]> => {
    noteIgnored(options, collector);
    const { bench, turns } = turnsOf(Bench, given, options);
    const batch = batchOf(turns, () => bench.run(), collector);
    await visit(batch.tasks);
    // The lines after a benchmark may need its effects. A task that fails does so again when it is timed.
    await Promise.allSettled([batch.finish()]);
    return given.map(({ name }) => resultOf(name, [PLACEHOLDER_MS]));
  };
  const bench = (...args: BenchArguments): Registration => {
    const task = taskOfVitest(args, collector);
    return { task, run: async (options) => (await runAll([task], options))[0] };
  };
  const from = (_: unknown, source: string | Run): Registration => ({
    task: null,
    run: () =>
      Promise.resolve(
        typeof source === "function" ? source() : JSON.parse(readFileSync(source, "utf8")),
      ),
  });
  const compare = async (...all: readonly (Registration | BenchOptions)[]): Promise<object> => {
    const registrations = all.filter((one): one is Registration => "task" in one);
    const tasks = registrations.flatMap(({ task }) => task ?? []);
    const options = all.find((one): one is BenchOptions => !("task" in one));
    const results = await runAll(tasks, options);
    // `results` lacks those of `bench.from`. Any result can stand in for one, since only `passingExpect` receives it.
    return { get: (name: string) => results.find((one) => one.name === name) ?? results[0] };
  };
  return Object.assign(bench, { from, compare });
}
