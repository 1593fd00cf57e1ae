/**
 * Adapter for the user's benchmark.js, and for benny, which builds on it. It replaces a benchmark's `run`, so that the
 * library measures nothing. The library still runs its suites, and emits their events. The benchmarks of one `run` are
 * reported to the collector as a batch.
 */
import { createRequire, registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { runningMs } from "../../../../shared/running-clock.js";
import { inspection } from "../../../project/inspection.js";
import type { Batch, Collector } from "../collector.js";
import { Replay } from "../replay.js";
import { stopIfTimed } from "../script.js";
import type { SuiteTask } from "../task.js";
import { afterUntimedCall, beforeUntimedCalls } from "../untimed-calls.js";

type BenchFunction = (this: unknown, deferred?: object) => unknown;
/** A function, or the text of its body. */
type Code = string | BenchFunction;

// The parts of benchmark.js that are used here.
interface Emitter {
  readonly events?: Readonly<Partial<Record<string, readonly unknown[]>>>;
  emit(event: string | object): unknown;
  on(type: string, listener: () => void): unknown;
  off(type: string, listener: () => void): unknown;
}
interface Benchmark extends Emitter, Readonly<Record<"fn" | "setup" | "teardown", Code>> {
  readonly id: number | string;
  readonly name?: string;
  /** Whether `fn` is deferred: it gets an object, and calls that object's `resolve` when it is done. */
  readonly defer: boolean;
  readonly async: boolean;
  readonly aborted: boolean;
  readonly stats: object;
  readonly times: object;
}
interface Suite extends Emitter, ArrayLike<Benchmark> {
  readonly name?: string;
}
interface Library {
  readonly prototype: Benchmark;
  readonly Suite: { readonly prototype: Record<"add" | "run", (...args: unknown[]) => unknown> };
  readonly Event: new (type: string) => { readonly cancelled: boolean };
}
interface RunOptions {
  readonly async?: boolean;
}

const PLACEHOLDER_MS = 1;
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

/** Lets the library run a batch. It can be paused only with the option `async`. */
type RunBatch = (options: RunOptions) => unknown;

/** Patches benchmark.js, and reports each run of a suite or a single benchmark to the collector. */
class Adapter {
  readonly #collector: Collector;
  readonly #unrunSuites = new Map<Suite, RunBatch>();
  /** The ids of the benchmarks that were run. A clone keeps its id. */
  readonly #runIds = new Set<Benchmark["id"]>();
  /** The benchmarks that the library is running, with their batch. */
  readonly #running = new Map<Benchmark, Replay<Benchmark> | null>();
  /** Chains the `async` suites, so that one ends before the next begins. benchmark.js would interleave them. */
  #lastAsyncRun: Promise<unknown> = Promise.resolve();

  constructor(collector: Collector) {
    this.#collector = collector;
  }

  patch({ prototype, Suite, Event }: Library): void {
    const { add, run } = Suite.prototype;
    const handleRun = this.#handleRun.bind(this);
    const noteAdded = (suite: Suite): void => {
      this.#unrunSuites.set(suite, (options) => run.call(suite, options));
      this.#collector.touch();
    };
    const runBenchmark = (one: Benchmark, options?: RunOptions): void => {
      const takeTurn = (): unknown => turnOf(one, new Event("start"), this.#running.get(one));
      if (this.#running.has(one)) takeTurn();
      else handleRun(one, [one], takeTurn, options);
    };
    Object.assign(Suite.prototype, {
      add(this: Suite, ...args: unknown[]): unknown {
        noteAdded(this);
        return add.apply(this, args);
      },
      run(this: Suite, options?: RunOptions): Suite {
        handleRun(this, Array.from(this), (given) => run.call(this, given), options);
        return this;
      },
    });
    Object.assign(prototype, {
      run(this: Benchmark, options?: RunOptions): Benchmark {
        runBenchmark(this, options);
        return this;
      },
    });
  }

  /** The suites of which nothing was run, not even through a filter or a clone. */
  unrunBatches(): Batch[] {
    return [...this.#unrunSuites]
      .filter(([suite]) => !Array.from(suite).some(({ id }) => this.#runIds.has(id)))
      .map(([suite, run]) => this.#batchOf(suite, Array.from(suite), run).batch);
  }

  /** @param owner a suite, or a benchmark that is run by itself */
  #batchOf(
    owner: Suite | Benchmark,
    benchmarks: readonly Benchmark[],
    run: RunBatch,
  ): { readonly batch: Batch; readonly replay: Replay<Benchmark> } {
    const runAsync = (): Promise<void> =>
      new Promise((resolve) => {
        this.#begin(owner, benchmarks, replay, resolve);
        run({ async: true });
      });
    const replay = new Replay<Benchmark>(runAsync, this.#collector);
    const tasks = benchmarks.map((one) => taskOf(one, replay));
    const path = "length" in owner && owner.name ? [String(owner.name)] : [];
    return { batch: { path, tasks }, replay };
  }

  /** Marks the benchmarks as running until their owner is complete. */
  #begin(
    owner: Emitter,
    benchmarks: readonly Benchmark[],
    replay: Replay<Benchmark> | null,
    onComplete?: () => void,
  ): void {
    for (const one of benchmarks) this.#running.set(one, replay);
    const end = (): void => {
      owner.off("complete", end);
      for (const one of benchmarks) this.#running.delete(one);
      onComplete?.();
    };
    // It goes before the file's listeners, which may run the same benchmarks again.
    owner.on("complete", end);
    const listeners = owner.events!["complete"] as unknown[];
    listeners.unshift(listeners.pop());
  }

  /** Reports the batch, and then lets the library run it, because a listener may start the next suite. */
  #handleRun(
    owner: Suite | Benchmark,
    benchmarks: readonly Benchmark[],
    run: RunBatch,
    options: RunOptions = {},
  ): void {
    if (benchmarks.length === 0) return;
    for (const { id } of benchmarks) this.#runIds.add(id);
    const { batch, replay } = this.#batchOf(owner, benchmarks, run);
    if (benchmarks.some((one) => one.defer || (options.async ?? one.async))) {
      this.#lastAsyncRun = this.#lastAsyncRun.then(async () => {
        await this.#collector.visit(batch);
        await replay.finish();
      });
      return;
    }
    stopIfTimed(this.#collector.visit(batch), "benchmark");
    this.#begin(owner, benchmarks, null);
    run(options);
  }
}

/** A benchmark without such a hook inherits the library's no-op from its prototype. */
function hasHook(benchmark: Benchmark, name: "setup" | "teardown"): boolean {
  return benchmark[name] !== Reflect.get(Object.getPrototypeOf(benchmark) as object, name);
}

/**
 * Stands in for a benchmark's `run`: one sample between its events. The task that hearsay times is paused
 * before "complete". If something follows each of its samples, it first takes one, as all but the first sample see that.
 */
function turnOf(
  benchmark: Benchmark,
  start: { readonly cancelled: boolean },
  replay: Replay<Benchmark> | null | undefined,
): unknown {
  const target = replay?.target;
  const complete = (): unknown => Object.assign(benchmark, { running: false }).emit("complete");
  if (target === benchmark) replay!.arrive();
  Object.assign(benchmark, { running: true, aborted: false }).emit(start);
  if (start.cancelled || benchmark.aborted) return complete();
  const isFollowed = hasHook(benchmark, "teardown") || Boolean(benchmark.events?.["cycle"]?.length);
  if (target === benchmark) {
    return Promise.resolve(isFollowed && sampleOnce(benchmark, true))
      .then(() => replay!.pause())
      .then(() => setTimes(benchmark, PLACEHOLDER_MS))
      .then(complete);
  }
  // A call before the timing uses up inputs, and trains V8. It is made only if a hook may depend on it.
  const isCalled = target === undefined || isFollowed || hasHook(benchmark, "setup");
  const sampled = sampleOnce(benchmark, isCalled);
  return sampled instanceof Promise ? sampled.then(complete) : complete();
}

/** A benchmark whose `setup` has run. `run` makes one call. */
interface Prepared {
  readonly run: () => unknown;
  readonly teardown: () => unknown;
}

function taskOf(benchmark: Benchmark, replay: Replay<Benchmark>): SuiteTask {
  const { name = `<Test #${benchmark.id}>`, setup } = benchmark;
  const setupReadsCount = /\bthis\.count\b/.test(textOf(setup));
  const start: SuiteTask["start"] = async () => {
    if (!(await replay.advanceTo(benchmark)))
      throw new Error("benchmark.js does not run it: a listener has cancelled or aborted it");
    if (setupReadsCount) return {};
    const { run, teardown } = prepare(benchmark);
    return { run, options: { afterAll: teardown } };
  };
  return {
    name: String(name),
    run: runOf(benchmark, functionOf(benchmark.fn)),
    options: {},
    self: benchmark,
    start,
    ...(setupReadsCount && { ownLoop: (calls) => sampleMs(benchmark, calls) }),
  };
}

/**
 * Times one sample of `calls` calls, in place of hearsay's own loop. A `setup` that reads `this.count` prepares that
 * many calls, so it must run again before each sample, as it does in benchmark.js.
 */
async function sampleMs(benchmark: Benchmark, calls: number): Promise<number> {
  // Ask `setup` for one extra call, because `prepare` may use one up to test the code that it generates.
  Object.assign(benchmark, { count: calls + 1 });
  const { run, teardown } = prepare(benchmark);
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
function prepare(benchmark: Benchmark): Prepared {
  const { fn, setup, teardown } = benchmark;
  const toPrepared = (taskCode: Code, teardownCode: Code): Prepared => ({
    run: runOf(benchmark, functionOf(taskCode)),
    teardown: () => functionOf(teardownCode).call(benchmark),
  });
  const [setupBody, taskBody, teardownBody] = [setup, fn, teardown].map(bodyOf);
  const declaresLocals = /\b(var|let|const|function)\b/.test(setupBody ?? "");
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

/** Takes a sample of one call, or of none. It returns a promise if that call is deferred. */
function sampleOnce(benchmark: Benchmark, isCalled: boolean): unknown {
  const start = runningMs();
  const finish = (): void => {
    const ms = runningMs() - start;
    afterUntimedCall(String(benchmark.name ?? benchmark.id), ms);
    setTimes(benchmark, ms);
    benchmark.emit("cycle");
  };
  if (!isCalled) return finish();
  beforeUntimedCalls();
  try {
    Object.assign(benchmark, { count: 2 });
    const { run, teardown } = prepare(benchmark);
    const result = run.call(benchmark);
    if (benchmark.defer) return (result as Promise<void>).then(teardown).then(finish, finish);
    teardown();
  } catch {
    // The task fails again when it is timed, and gets a row with the reason.
  }
  return finish();
}

/** Fills in the benchmark's statistics, so that the file's listeners can print and sort them. */
function setTimes(benchmark: Benchmark, ms: number): void {
  // benchmark.js's `period` is the seconds per call.
  const period = Math.max(ms, 1e-6) / 1000;
  Object.assign(benchmark, { count: 1, cycles: 1, hz: 1 / period });
  Object.assign(benchmark.stats, { mean: period, sample: [period] });
  Object.assign(benchmark.times, { period, cycle: period, elapsed: period });
}

function functionOf(code: Code | undefined = ""): BenchFunction {
  // oxlint-disable-next-line typescript/no-implied-eval -- benchmark.js takes code as text.
  return typeof code === "string" ? (new Function("deferred", code) as () => unknown) : code;
}

/** The source text. Some processes record when the user's code reads a function's text; `unnoted` hides this read. */
function textOf(code: Code): string {
  return inspection.asHarnessWork(() => String(code));
}

function firstParameterOf(code: Code): string | undefined {
  return typeof code === "string" ? undefined : /^[^(]*\((\w+)/.exec(textOf(code))?.[1];
}

/** @returns undefined for an arrow function without braces */
function bodyOf(code: Code): string | undefined {
  return typeof code === "string" ? code : /^[^{]+\{(.*)\}\s*$/s.exec(textOf(code))?.[1];
}
