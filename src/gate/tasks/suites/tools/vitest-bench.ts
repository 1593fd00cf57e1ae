/**
 * Adapter for Vitest's `bench`, which is a function up to version 4 and a test fixture since version 5. It converts
 * each call to a task that hearsay can time, and tells the user through `collector.note` which options have no effect.
 */
import { readFileSync } from "node:fs";
import { inspection } from "../../../project/inspection.js";
import { noteIgnored, type Collector } from "../collector.js";
import { resultOf, type BenchResult } from "../results.js";
import {
  prepareTask,
  withSetup,
  type SetupOptions,
  type SuiteTask,
  type TaskOptions,
} from "../task.js";
import { beforeUntimedCalls } from "../untimed-calls.js";

type Run = () => unknown;
type Options = TaskOptions & SetupOptions;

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
  const source = inspection.unnoted(() => String(run));
  if (/\bexpect\(/.test(source)) collector.note("ignored: expect (assertions are not run)");
  const title = typeof name === "function" ? name.name || "<anonymous>" : String(name);
  // One object holds both the task's own options and its `setup` and `teardown`.
  return withSetup({ name: title, run, options }, options);
}

/**
 * A chainable no-op that replaces `expect`. The user's file sees only the time of a single call per task, on which its
 * timing assertions would fail. The proxy has no `then`, so that awaiting it does not hang.
 */
export const passingExpect: unknown = new Proxy(() => undefined, {
  get: (_, key) => (key === "then" ? undefined : passingExpect),
  apply: () => passingExpect,
});

/** What the fixture's `bench(...)` and `bench.from(...)` return. */
interface Registration {
  /** Null for `bench.from`, which reads the stored result of an earlier run. */
  readonly task: SuiteTask | null;
  run(options?: SetupOptions): Promise<unknown>;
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
  collector: Collector,
): object {
  const runAll = async (given: readonly SuiteTask[], options: SetupOptions = {}) => {
    noteIgnored(options, collector);
    const tasks = given.map((task) => withSetup(task, options));
    await visit(tasks);
    const results: BenchResult[] = [];
    for (const task of tasks) results.push(resultOf(task.name, [await msOfOneCall(task)]));
    return results;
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
  const compare = async (...all: readonly (Registration | SetupOptions)[]): Promise<object> => {
    const registrations = all.filter((one): one is Registration => "task" in one);
    const tasks = registrations.flatMap(({ task }) => task ?? []);
    const options = all.find((one): one is SetupOptions => !("task" in one));
    const results = await runAll(tasks, options);
    // `results` lacks those of `bench.from`. Any result can stand in for one, since only `passingExpect` receives it.
    return { get: (name: string) => results.find((one) => one.name === name) ?? results[0] };
  };
  return Object.assign(bench, { from, compare });
}

/** Calls the task once, because the lines after a benchmark may need its result or its effects. */
async function msOfOneCall(task: SuiteTask): Promise<number> {
  beforeUntimedCalls();
  const start = performance.now();
  try {
    await (await prepareTask(task)).dispose();
  } catch {
    // The task fails again when it is timed, and the error is reported then.
  }
  return performance.now() - start;
}
