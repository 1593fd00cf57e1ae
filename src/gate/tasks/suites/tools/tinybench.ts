/**
 * Adapter for the user's tinybench. It subclasses Bench to collect the tasks, because a Task keeps its function
 * private. When the user's file runs a Bench, its tasks are reported to the collector as one batch. `collector.visit`
 * returns a promise if hearsay times that batch now, and undefined if the file should simply go on.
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
  run(): Promise<readonly FinishedTask[]>;
  runSync(): readonly FinishedTask[];
}
/** A Task as `run` returns it. `totalTime` is in milliseconds. */
interface FinishedTask {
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
  const unreportedGetters: (() => Batch)[] = [];
  standIn("tinybench", ["Bench"], (real: { Bench: BenchClass }) => {
    const Bench = reportingBench(real.Bench, collector, unreportedGetters);
    return { Bench, default: Bench };
  });
  return () => unreportedGetters.map((getUnreported) => getUnreported());
}

/**
 * Makes the subclass of the real Bench that reports to the collector.
 * @param unreportedGetters each new Bench adds a function to this list, which returns its tasks not yet reported
 */
export function reportingBench(
  real: BenchClass,
  collector: Collector,
  unreportedGetters: (() => Batch)[],
): BenchClass {
  return class Bench extends real {
    readonly #options: BenchOptions;
    /** The tasks that were added since the last report. */
    readonly #added: SuiteTask[] = [];
    /** Promises returned by tasks that are not `async` functions. The method `run` awaits them. */
    readonly #pending: Promise<unknown>[] = [];

    constructor(options: BenchOptions = {}) {
      super({ ...options, ...ONCE, throws: false });
      this.#options = options;
      unreportedGetters.push(() => this.#takeUnreported());
      noteIgnored(options, collector);
      collector.touch();
    }

    override add(name: string, run: () => unknown, options: TaskOptions = {}): unknown {
      let isAdded = false;
      const pending = this.#pending;
      /** What tinybench calls in place of a `run` that is not an `async` function. */
      function wrappedRun(this: unknown): unknown {
        // tinybench calls a function while adding it, to see whether it returns a promise. Skip that call, because it
        // would use up the task's first input.
        if (!isAdded) return undefined;
        const result = run.call(this);
        if (!isPromise(result)) return result;
        // tinybench now takes the function for synchronous, so the promise is left for this Bench to await.
        pending.push(Promise.allSettled([result]));
        return undefined;
      }
      const added = super.add(name, types.isAsyncFunction(run) ? run : wrappedRun, options);
      isAdded = true;
      const task = { name, run, options, self: this.getTask(name) };
      if (options.signal?.aborted !== true) this.#added.push(withSetup(task, this.#options));
      collector.touch();
      return added;
    }

    override async run(): Promise<readonly FinishedTask[]> {
      const timing = collector.visit(this.#takeUnreported());
      if (timing !== undefined) await timing;
      // tinybench's own single calls are not measurements, and must not affect how V8 optimises a later, timed task.
      beforeUntimedCalls();
      const tasks = await super.run();
      await Promise.all(this.#pending.splice(0));
      return recordDurations(tasks);
    }

    override runSync(): readonly FinishedTask[] {
      const isBeingTimed = collector.visit(this.#takeUnreported()) !== undefined;
      // `runSync` cannot wait for the timing. Stop the file, as its next lines may change what the tasks use.
      if (isBeingTimed) throw new Stop("its tasks are timed");
      beforeUntimedCalls();
      return recordDurations(super.runSync());
    }

    #takeUnreported(): Batch {
      const { name } = this.#options;
      // Skip tasks that were removed or replaced: `self` is the Task that tinybench created in `add`.
      const tasks = this.#added.splice(0).filter((task) => this.getTask(task.name) === task.self);
      return { path: name === undefined ? [] : [name], tasks };
    }
  };
}

/** Records how long each single call took, for a warning about tasks that delay the rest of the file. */
function recordDurations(tasks: readonly FinishedTask[]): readonly FinishedTask[] {
  for (const { name, result } of tasks) afterUntimedCall(name, result?.totalTime ?? 0);
  return tasks;
}
