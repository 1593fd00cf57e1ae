/**
 * Adapter for the user's tinybench. It subclasses Bench to collect the tasks, because a Task keeps its function
 * private.
 */
import { types } from "node:util";
import { noteIgnored, type Batch, type Collector } from "../collector.js";
import { standIn } from "../modules.js";
import { Stop } from "../script.js";
import {
  isPromise,
  withSetup,
  type SetupOptions,
  type SuiteTask,
  type TaskOptions,
} from "../task.js";
import { afterUntimedCall, beforeUntimedCalls } from "../untimed-calls.js";

/** The part of tinybench's Bench that is used here, for any version. */
interface AnyBench {
  add(name: string, run: () => unknown, options?: TaskOptions): unknown;
  getTask(name: string): unknown;
  run(): Promise<readonly RunTask[]>;
  runSync(): readonly RunTask[];
}
interface RunTask {
  readonly name: string;
  readonly result?: { readonly totalTime?: number };
}
interface BenchOptions extends SetupOptions {
  readonly name?: string;
}
export type BenchClass = new (options?: object) => AnyBench;

/** When the file runs a Bench, each task is called just once, so that the code that follows has results to read. */
const ONCE = { time: 0, iterations: 1, warmup: false, warmupTime: 0, warmupIterations: 0 };

/** @returns a function that returns the tasks that the file has added and not run */
export function collectTinybench(collector: Collector): () => Batch[] {
  const takers: (() => Batch)[] = [];
  standIn("tinybench", ["Bench"], (real: { Bench: BenchClass }) => {
    const Bench = reportingBench(real.Bench, collector, takers);
    return { Bench, default: Bench };
  });
  return () => takers.map((take) => take());
}

/** @param takers receives one function per Bench, which returns that Bench's unreported tasks */
export function reportingBench(
  real: BenchClass,
  collector: Collector,
  takers: (() => Batch)[],
): BenchClass {
  return class Bench extends real {
    readonly #options: BenchOptions;
    readonly #added: SuiteTask[] = [];
    /** Promises returned by tasks that are not `async` functions. They are hidden from tinybench; `run` awaits them. */
    readonly #pending: Promise<unknown>[] = [];

    constructor(options: BenchOptions = {}) {
      super({ ...options, ...ONCE, throws: false });
      this.#options = options;
      takers.push(() => this.#takeUnreported());
      noteIgnored(options, collector);
      collector.touch();
    }

    override add(name: string, run: () => unknown, options: TaskOptions = {}): unknown {
      // tinybench calls a function when it is added, to see whether it is async. That would use up the task's first
      // input, so this wrapper ignores the call.
      let isAdded = false;
      const pending = this.#pending;
      function runUnlessProbed(this: unknown): unknown {
        const result = isAdded ? run.call(this) : undefined;
        if (!isPromise(result)) return result;
        pending.push(Promise.allSettled([result]));
        return undefined;
      }
      const added = super.add(name, types.isAsyncFunction(run) ? run : runUnlessProbed, options);
      isAdded = true;
      const task = { name, run, options, self: this.getTask(name) };
      if (options.signal?.aborted !== true) this.#added.push(withSetup(task, this.#options));
      collector.touch();
      return added;
    }

    override async run(): Promise<readonly RunTask[]> {
      const timed = collector.visit(this.#takeUnreported());
      if (timed !== undefined) await timed;
      beforeUntimedCalls();
      const tasks = await super.run();
      await Promise.all(this.#pending.splice(0));
      return this.#recordDurations(tasks);
    }

    override runSync(): readonly RunTask[] {
      const isBeingTimed = collector.visit(this.#takeUnreported()) !== undefined;
      // The file cannot wait here, and its next lines may change what the tasks use.
      if (isBeingTimed) throw new Stop("its tasks are timed");
      beforeUntimedCalls();
      return this.#recordDurations(super.runSync());
    }

    #recordDurations(tasks: readonly RunTask[]): readonly RunTask[] {
      for (const { name, result } of tasks) afterUntimedCall(name, result?.totalTime ?? 0);
      return tasks;
    }

    #takeUnreported(): Batch {
      const { name } = this.#options;
      // Skip tasks that were removed or replaced: `self` is the Task that tinybench created in `add`.
      const tasks = this.#added.splice(0).filter((task) => this.getTask(task.name) === task.self);
      return { path: name === undefined ? [] : [name], tasks };
    }
  };
}
