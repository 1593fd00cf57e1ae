/** Adapter for Vitest's `bench`, which is a function up to version 4 and a test fixture since version 5. */
import { readFileSync } from "node:fs";
import { inspection } from "../../processes/inspection.js";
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
  const text = inspection.unnoted(() => String(run));
  if (/\bexpect\(/.test(text)) collector.note("ignored: expect (assertions are not run)");
  const title = typeof name === "function" ? name.name || "<anonymous>" : String(name);
  return withSetup({ name: title, run, options }, options);
}

/** A chainable no-op that replaces `expect`, because timing assertions would fail on the results of a single call. */
export const passingExpect: unknown = new Proxy(() => undefined, {
  get: (_, key) => (key === "then" ? undefined : passingExpect),
  apply: () => passingExpect,
});

interface Registration {
  /** Null for `bench.from`, which reads the stored result of an earlier run. */
  readonly task: SuiteTask | null;
  run(options?: SetupOptions): Promise<unknown>;
}

/**
 * Makes the `bench` fixture of Vitest 5.
 * @param visit is called with the tasks of each `run` and `compare`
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
    // Stored results are only used by expectations, which always succeed here.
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
    // The task fails again when it is timed, and gets a row with the reason.
  }
  return performance.now() - start;
}
