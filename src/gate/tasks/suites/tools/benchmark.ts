/**
 * Adapter for the user's benchmark.js, and for benny, which builds on it. It replaces the library's `run`, so that the
 * library measures nothing. Each benchmark becomes a task that hearsay can time, and the tasks of one `run` are
 * reported to the collector as a batch. The collector either times that batch, or lets the user's file go on to the
 * next.
 */
import { createRequire, registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { inspection } from "../../../project/inspection.js";
import type { Batch, Collector } from "../collector.js";
import { Stop } from "../script.js";
import type { SuiteTask } from "../task.js";
import { afterUntimedCall, beforeUntimedCalls } from "../untimed-calls.js";

type BenchFunction = (this: unknown, deferred?: object) => unknown;
/** A function, or the text of its body. */
type Code = string | BenchFunction;

// The parts of benchmark.js that are used here.
interface Emitter {
  emit(event: string | { type: string; target: object }): unknown;
}
interface Benchmark extends Emitter, Readonly<Record<"fn" | "setup" | "teardown", Code>> {
  readonly id: number | string;
  readonly name?: string;
  /** Whether `fn` is deferred: it gets an object, and calls that object's `resolve` when it is done. */
  readonly defer: boolean;
  readonly async: boolean;
  readonly stats: object;
  readonly times: object;
}
interface Suite extends Emitter, ArrayLike<Benchmark> {
  readonly name?: string;
}
interface Library {
  readonly prototype: Benchmark;
  readonly Suite: { readonly prototype: { add(...args: unknown[]): unknown } };
}
interface RunOptions {
  readonly async?: boolean;
}

const MAIN_FILE = /^file:.*\/node_modules\/benchmark\/benchmark\.js$/;

/** @returns a function that returns the tasks that the file has added and not run */
export function collectBenchmarkJs(collector: Collector): () => Batch[] {
  const adapter = new Adapter(collector);
  const patchedUrls = new Set<string>();
  // The package is CommonJS, so `import` and `require` share the object that is changed here.
  registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      if (MAIN_FILE.test(found.url) && !patchedUrls.has(found.url)) {
        patchedUrls.add(found.url);
        adapter.patch(createRequire(found.url)(fileURLToPath(found.url)) as Library);
      }
      return found;
    },
  });
  return () => adapter.unrunBatches();
}

/** Patches benchmark.js, and reports each run of a suite or a single benchmark to the collector. */
class Adapter {
  readonly #collector: Collector;
  readonly #unrunSuites = new Set<Suite>();
  /** The library's no-op `setup`. A benchmark with any other has a setup of its own. */
  #defaultSetup: Code | undefined;
  /** Chains the `async` suites, so that one ends before the next begins. benchmark.js would interleave them. */
  #lastAsyncRun: Promise<void> = Promise.resolve();

  constructor(collector: Collector) {
    this.#collector = collector;
  }

  patch({ prototype, Suite }: Library): void {
    const originalAdd = Reflect.get(Suite.prototype, "add");
    const handleRun = this.#handleRun.bind(this);
    const noteAdded = (suite: Suite): void => {
      this.#unrunSuites.add(suite);
      this.#collector.touch();
    };
    this.#defaultSetup = prototype.setup;
    Object.assign(Suite.prototype, {
      add(this: Suite, ...args: unknown[]): unknown {
        noteAdded(this);
        return originalAdd.apply(this, args);
      },
      run(this: Suite, options?: RunOptions): Suite {
        handleRun(this, Array.from(this), options);
        return this;
      },
    });
    Object.assign(prototype, {
      run(this: Benchmark, options?: RunOptions): Benchmark {
        handleRun(null, [this], options);
        return this;
      },
    });
  }

  /** The suites that have tasks but were never run. */
  unrunBatches(): Batch[] {
    return [...this.#unrunSuites].map((suite) => this.#batchOf(suite, Array.from(suite)));
  }

  #hasSetup(benchmark: Benchmark): boolean {
    return benchmark.setup !== this.#defaultSetup;
  }

  #batchOf(suite: Suite | null, benchmarks: readonly Benchmark[]): Batch {
    const tasks = benchmarks.map((one) => taskOf(one, this.#hasSetup(one)));
    return { path: suite?.name ? [String(suite.name)] : [], tasks };
  }

  /**
   * Stands in for the library's `run`. It reports the batch, then calls each task once and emits the usual events,
   * because a listener may start the next suite.
   * @param suite null for a benchmark that is run by itself
   */
  #handleRun(
    suite: Suite | null,
    benchmarks: readonly Benchmark[],
    options: RunOptions = {},
  ): void {
    if (suite !== null) this.#unrunSuites.delete(suite);
    const batch = this.#batchOf(suite, benchmarks);
    /** Offers the batch to the collector. Returns a promise for the end of the timing, or undefined if it declines. */
    const offerForTiming = (): Promise<void> | undefined => {
      suite?.emit({ type: "start", target: benchmarks[0] ?? suite });
      return this.#collector.visit(batch);
    };
    const emitComplete = (): unknown =>
      suite?.emit({ type: "complete", target: benchmarks.at(-1) ?? suite });
    const once = (one: Benchmark): unknown => callOnce(one, this.#hasSetup(one));
    const isAsync = benchmarks.some((one) => one.defer || (options.async ?? one.async));
    if (!isAsync) {
      const isBeingTimed = offerForTiming() !== undefined;
      // A synchronous `run` cannot wait for the timing. Stop the file, as its next lines may change what the tasks use.
      if (isBeingTimed) throw new Stop("its tasks are timed");
      for (const one of benchmarks) {
        once(one);
        suite?.emit({ type: "cycle", target: one });
      }
      emitComplete();
      return;
    }
    this.#lastAsyncRun = this.#lastAsyncRun.then(async () => {
      await offerForTiming();
      for (const one of benchmarks) {
        await once(one);
        suite?.emit({ type: "cycle", target: one });
      }
      emitComplete();
    });
  }
}

/** A benchmark whose `setup` has run. `run` makes one call. */
interface Prepared {
  readonly run: () => unknown;
  readonly teardown: () => unknown;
}

/**
 * Converts a benchmark to a task. With a setup, a teardown or a "start" listener, the task gets a `start` function,
 * which hearsay calls just before it times the task.
 */
function taskOf(benchmark: Benchmark, hasSetup: boolean): SuiteTask {
  const { name = `<Test #${benchmark.id}>`, setup, teardown } = benchmark;
  const task = {
    name: String(name),
    run: runOf(benchmark, functionOf(benchmark.fn)),
    options: {},
    self: benchmark,
  };
  const { events = {} } = benchmark as { events?: object };
  // A benchmark without a teardown of its own inherits the library's no-op from its prototype.
  const hasTeardown =
    teardown !== Reflect.get(Object.getPrototypeOf(benchmark) as object, "teardown");
  if (!hasSetup && !hasTeardown && !("start" in events)) return task;
  const setupReadsCount = hasSetup && /\bthis\.count\b/.test(textOf(setup));
  if (setupReadsCount) {
    return { ...task, ownLoop: (calls) => sampleMs(benchmark, calls) };
  }
  const start: SuiteTask["start"] = () => {
    benchmark.emit("start");
    const prepared = prepare(benchmark, hasSetup);
    return Promise.resolve({ run: prepared.run, options: { afterAll: prepared.teardown } });
  };
  return { ...task, start };
}

/**
 * Times one sample of `calls` calls, in place of hearsay's own loop. A `setup` that reads `this.count` prepares that
 * many calls, so it must run again before each sample, as it does in benchmark.js.
 */
async function sampleMs(benchmark: Benchmark, calls: number): Promise<number> {
  // Ask `setup` for one extra call, because `prepare` may use one up to test the code that it generates.
  Object.assign(benchmark, { count: calls + 1 });
  const { run, teardown } = prepare(benchmark, true);
  const start = performance.now();
  for (let call = 0; call < calls; call++) {
    const result = run.call(benchmark);
    if (benchmark.defer) await result;
  }
  const ms = performance.now() - start;
  teardown();
  return ms;
}

/** Makes a deferred function return a promise. Any other function is returned as it is. */
function runOf(benchmark: Benchmark, work: BenchFunction): () => unknown {
  if (!benchmark.defer) return work;
  return () =>
    new Promise<void>((resolve) => {
      const deferred = { benchmark, resolve: () => resolve() };
      work.call(deferred, deferred);
    });
}

/**
 * Runs `setup` as benchmark.js does: the sources of `setup`, `fn` and `teardown` are concatenated, so that they share
 * local variables. If the combined code fails because it needs a closure variable, the original functions are called
 * instead. The combined code is the body of a function, such as:
 *
 *     var list = [3, 1, 2];                           // the body of `setup`
 *     return [function (deferred) { list.sort(); },   // the body of `fn`
 *             function () { list.length = 0; }];      // the body of `teardown`
 */
function prepare(benchmark: Benchmark, hasSetup: boolean): Prepared {
  const { fn, setup, teardown } = benchmark;
  const toPrepared = (taskCode: Code, teardownCode: Code): Prepared => ({
    run: runOf(benchmark, functionOf(taskCode)),
    teardown: () => functionOf(teardownCode).call(benchmark),
  });
  const [setupBody, taskBody, teardownBody] = [setup, fn, teardown].map(bodyOf);
  const declaresLocals = hasSetup && /\b(var|let|const|function)\b/.test(setupBody ?? "");
  if (declaresLocals && taskBody !== undefined) {
    const parameter = firstParameterOf(fn) ?? "deferred";
    const joined = `${setupBody}\n;return [function (${parameter}) {${taskBody}\n}, function () {${teardownBody ?? ""}\n}];`;
    try {
      const [joinedTask, joinedTeardown] = functionOf(joined).call(benchmark) as [
        BenchFunction,
        Code,
      ];
      // A trial call, to find out whether the combined code works.
      joinedTask.call(benchmark, { benchmark, resolve: () => undefined });
      return toPrepared(joinedTask, joinedTeardown);
    } catch {
      // The functions need their closures. Any other error will recur when they are called directly.
    }
  }
  functionOf(setup).call(benchmark);
  return toPrepared(fn, teardown);
}

/** Fills in the benchmark's statistics from a single call, so that the file's listeners can print and sort them. */
function callOnce(benchmark: Benchmark, hasSetup: boolean): unknown {
  beforeUntimedCalls();
  const start = performance.now();
  const finish = (): void => {
    // benchmark.js's `period` is the seconds per call.
    const period = Math.max(performance.now() - start, 1e-6) / 1000;
    afterUntimedCall(String(benchmark.name ?? benchmark.id), period * 1000);
    Object.assign(benchmark, { count: 1, cycles: 1, hz: 1 / period });
    Object.assign(benchmark.stats, { mean: period, sample: [period] });
    Object.assign(benchmark.times, { period, cycle: period, elapsed: period });
    benchmark.emit("complete");
  };
  benchmark.emit("start");
  try {
    const { run, teardown } = prepare(benchmark, hasSetup);
    const result = run.call(benchmark);
    if (benchmark.defer) return (result as Promise<void>).then(teardown).then(finish, finish);
    teardown();
  } catch {
    // The task fails again when it is timed, and gets a row with the reason.
  }
  return finish();
}

function functionOf(code: Code | undefined = ""): BenchFunction {
  // oxlint-disable-next-line typescript/no-implied-eval -- benchmark.js takes code as text.
  return typeof code === "string" ? (new Function("deferred", code) as () => unknown) : code;
}

/** The source text. Some processes record when the user's code reads a function's text; `unnoted` hides this read. */
function textOf(code: Code): string {
  return inspection.unnoted(() => String(code));
}

function firstParameterOf(code: Code): string | undefined {
  return typeof code === "string" ? undefined : /^[^(]*\((\w+)/.exec(textOf(code))?.[1];
}

/** @returns undefined for an arrow function without braces */
function bodyOf(code: Code): string | undefined {
  return typeof code === "string" ? code : /^[^{]+\{(.*)\}\s*$/s.exec(textOf(code))?.[1];
}
