/**
 * Runs tasks through a real tinybench of any version, which calls their hooks and listeners. hearsay takes over between
 * a task's `beforeAll` and its first measured call. All other phases make at most one call.
 */
import { types } from "node:util";
import { runningMs } from "../../../../shared/running-clock.js";
import type { Collector } from "../collector.js";
import { refuseConcurrency, Replay } from "../replay.js";
import { isPromise, type SuiteTask, type TaskOptions } from "../task.js";
import { afterUntimedCall, beforeUntimedCalls } from "../untimed-calls.js";

type Run = (this: unknown) => unknown;

export interface BenchOptions {
  readonly name?: string;
  readonly setup?: (task: never, mode: never) => unknown;
  readonly teardown?: (task: never, mode: never) => unknown;
  readonly signal?: AbortSignal;
  readonly warmupTime?: number;
  readonly warmupIterations?: number;
}

/** Versions 3 to 5 keep their options in `opts`, and the others in the Bench itself. */
export interface AnyBench extends EventTarget, BenchOptions {
  readonly opts?: BenchOptions;
  readonly concurrency?: string | null;
  add(name: string, run: Run, options?: TaskOptions): unknown;
  getTask(name: string): AnyTask | undefined;
  run(): Promise<unknown>;
  runSync(): unknown;
}
export type BenchClass = new (options?: object) => AnyBench;

export interface AnyTask extends EventTarget {
  readonly name: string;
  /** In version 2, hooks may change the task's function and options here. */
  readonly fn?: Run;
  readonly opts?: TaskOptions;
  /** `state` is new in version 6. */
  readonly result?: { readonly state?: string; readonly error?: unknown };
  warmup: () => Promise<unknown>;
  run: () => Promise<unknown>;
  runSync?: () => unknown;
}

const NO_HOOK = (): void => undefined;
/** The Benches and Tasks that have had a listener. */
const listenedTo = new WeakSet<EventTarget>();

export function watchListeners(target: EventTarget): void {
  const add = target.addEventListener.bind(target);
  target.addEventListener = (...args) => {
    listenedTo.add(target);
    add(...args);
  };
}

/** The options for the real Bench. */
export function withSingleCalls(options: BenchOptions): object {
  const { setup = NO_HOOK, teardown = NO_HOOK, warmupTime, warmupIterations } = options;
  const warmUp = {
    warmupTime: 0,
    warmupIterations: warmupTime === 0 && warmupIterations === 0 ? 0 : 1,
  };
  return { ...options, setup, teardown, ...warmUp, time: 0, iterations: 1, throws: false };
}

/** One task of a Bench. It sees when tinybench warms the task up, runs it and calls its function. */
export class Turn {
  readonly task: AnyTask;
  /** Set while the task belongs to a batch. */
  replay: Replay<Turn> | undefined;
  readonly #bench: AnyBench;
  readonly #declared: SuiteTask;
  readonly #standIn: Run;
  /** The work that was left out for the sake of another task, and that the rest of the file may need. */
  readonly #postponed: (() => unknown)[] = [];
  #isMeasuring = false;
  #isPausedAtCalls = false;

  /** @param add the real Bench's method */
  constructor(bench: AnyBench, declared: SuiteTask, add = bench.add.bind(bench)) {
    this.#bench = bench;
    this.#declared = declared;
    // tinybench calls a function while adding it, to see whether it returns a promise. That would use up an input.
    let isAdded = false;
    const call = (): unknown => (isAdded ? this.#call() : undefined);
    this.#standIn = types.isAsyncFunction(declared.run) ? async () => await call() : call;
    add(declared.name, this.#standIn, declared.options);
    isAdded = true;
    const task = (this.task = bench.getTask(declared.name)!);
    const warmup = task.warmup?.bind(task);
    const run = task.run.bind(task);
    const runSync = task.runSync?.bind(task);
    task.warmup = () => this.#warmUp(warmup);
    task.run = () => this.#run(run);
    if (runSync) task.runSync = () => this.#untimed(runSync, true);
  }

  get #options(): TaskOptions {
    return this.task.opts ?? this.#declared.options;
  }

  get #benchOptions(): BenchOptions {
    return this.#bench.opts ?? this.#bench;
  }

  /** Whether a hook may depend on a call: it prepares, checks or undoes it. */
  get #needsCalls(): boolean {
    const { beforeEach, afterEach, afterAll } = this.#options;
    return Boolean(beforeEach ?? afterEach ?? afterAll) || this.#benchOptions.teardown !== NO_HOOK;
  }

  get hasHooksOrListeners(): boolean {
    const hasSetup = this.#options.beforeAll !== undefined || this.#benchOptions.setup !== NO_HOOK;
    return hasSetup || this.#needsCalls || listenedTo.has(this.#bench) || listenedTo.has(this.task);
  }

  /** Whether tinybench would measure the task now. */
  get isDue(): boolean {
    const { state = "not-started", error } = this.task.result ?? {};
    const isAborted = [this.#options, this.#benchOptions].some(({ signal }) => signal?.aborted);
    const isRemoved = this.#bench.getTask(this.task.name) !== this.task;
    return state === "not-started" && error === undefined && !isAborted && !isRemoved;
  }

  /** @param replay null if nothing in the batch prepares a task, so that tinybench need not run first */
  suiteTask(replay: Replay<Turn> | null): SuiteTask {
    const task = { ...this.#declared, self: this.task };
    if (this.#bench.concurrency) return { ...task, start: refuseConcurrency };
    return replay === null ? task : { ...task, start: () => this.#start(replay) };
  }

  async catchUp(): Promise<void> {
    for (const work of this.#postponed.splice(0)) await work();
  }

  async #start(replay: Replay<Turn>): ReturnType<NonNullable<SuiteTask["start"]>> {
    const { task } = this;
    const throwItsError = (): void => {
      if (task.result?.error !== undefined) throw task.result.error as Error;
    };
    await replay.advanceTo(this);
    if (!this.#isPausedAtCalls) {
      throwItsError();
      throw new Error("tinybench does not run it: a hook or a listener has removed or aborted it");
    }
    // Version 2 passes no mode to these hooks.
    const hookOf = (hook: Run | undefined) => (hook && task.opts ? () => hook.call(task) : hook);
    const options = {
      beforeAll: undefined,
      beforeEach: hookOf(this.#options.beforeEach),
      afterEach: hookOf(this.#options.afterEach),
      afterAll: () => replay.advance().then(throwItsError),
    };
    const run = task.fn === undefined || task.fn === this.#standIn ? this.#declared.run : task.fn;
    return { run, options, self: task };
  }

  /** Tasks whose results are compared call by call must begin in the same state, so no other task precedes them. */
  #yieldsToTarget(work: () => unknown): boolean {
    const target = this.replay?.target;
    if (target === undefined || target === this || target.#options.digest === undefined)
      return false;
    this.#postponed.push(work);
    return true;
  }

  async #warmUp(warmup: () => unknown): Promise<void> {
    if (this.#yieldsToTarget(() => this.#warmUp(warmup))) return;
    const { warmupIterations } = this.#benchOptions;
    if (this.#options.digest) Object.assign(this.#benchOptions, { warmupIterations: 0 });
    await this.#untimed(warmup, false);
    Object.assign(this.#benchOptions, { warmupIterations });
  }

  async #run(run: () => unknown): Promise<unknown> {
    const { replay } = this;
    if (this.#yieldsToTarget(() => this.#run(run))) return this.task;
    if (replay?.target !== this) return this.#untimed(run, true);
    await this.catchUp();
    replay.arrive();
    // `beforeAll` is looked up after `setup`, which may replace it.
    aroundNextCall(this.#benchOptions, "setup", async (setup) => {
      await setup();
      aroundNextCall(this.#options, "beforeAll", async (beforeAll) => {
        await beforeAll();
        this.#isPausedAtCalls = true;
        await replay.pause();
        this.#isPausedAtCalls = false;
      });
    });
    await this.#untimed(run, true);
    await replay.pause();
    return this.task;
  }

  /** Runs one phase, and records its duration for a warning about tasks that delay the others. */
  #untimed(phase: () => unknown, isMeasuring: boolean): unknown {
    const start = runningMs();
    const end = (result: unknown): unknown => {
      this.#isMeasuring = false;
      if (this.replay?.target !== this) afterUntimedCall(this.task.name, runningMs() - start);
      return result;
    };
    this.#isMeasuring = isMeasuring;
    const result = phase();
    return result instanceof Promise ? result.then(end) : end(result);
  }

  /** Stands in for the task's function. Calls before the timing are avoided: they use up inputs, and train V8. */
  #call(): unknown {
    const target = this.replay?.target;
    const call = (): unknown => {
      if (this.replay?.target !== this) beforeUntimedCalls();
      return this.#declared.run.call(this.task);
    };
    if (!this.#isMeasuring && (!this.#needsCalls || this.#options.digest)) return undefined;
    // hearsay has made the target's calls. One more would be counted as set-up of the next task.
    if (!this.#needsCalls && target === this) return undefined;
    if (!this.#needsCalls && target !== undefined) {
      // If the task fails, it does so again when it is timed.
      this.#postponed.push(() => Promise.allSettled([Promise.resolve().then(call)]));
      return undefined;
    }
    const result = call();
    if (!isPromise(result)) return result;
    // tinybench may take the stand-in for synchronous, but it awaits the hook that follows.
    aroundNextCall(this.#options, "afterEach", (afterEach) =>
      Promise.resolve(result).then(afterEach),
    );
    return undefined;
  }
}

/** Replaces a hook, which may be absent, for one call. */
function aroundNextCall(
  options: object,
  name: string,
  around: (hook: () => unknown) => unknown,
): void {
  const hook = Reflect.get(options, name) as ((...args: unknown[]) => unknown) | undefined;
  function replacement(this: unknown, ...args: unknown[]): unknown {
    Object.assign(options, { [name]: hook });
    return around(() => hook?.apply(this, args));
  }
  Object.assign(options, { [name]: replacement });
}

/** Tasks that tinybench runs together. */
export interface TurnBatch {
  /** Those that are due. */
  readonly tasks: readonly SuiteTask[];
  /** Runs what is left, and returns the result of the run. */
  finish(): Promise<unknown>;
  /** Runs the whole batch in another way, such as `runSync`. */
  finishWith<T>(run: () => T): T;
}

/** @param run lets tinybench run the turns */
export function batchOf(
  turns: readonly Turn[],
  run: () => Promise<unknown>,
  collector: Pick<Collector, "note">,
  due = turns.filter(({ isDue }) => isDue),
): TurnBatch {
  const joinTo = (batch: Replay<Turn> | undefined): void => {
    for (const turn of turns) turn.replay = batch;
  };
  const replay = new Replay<Turn>(() => {
    joinTo(replay);
    return run().finally(() => joinTo(undefined));
  }, collector);
  const isPrepared = due.some((turn) => turn.hasHooksOrListeners);
  return {
    tasks: due.map((turn) => turn.suiteTask(isPrepared ? replay : null)),
    async finish() {
      replay.target = undefined;
      for (const turn of turns) await turn.catchUp();
      return replay.finish();
    },
    finishWith(runSync) {
      joinTo(replay);
      try {
        return runSync();
      } finally {
        joinTo(undefined);
      }
    },
  };
}

/** A Bench of its own for these tasks, as Vitest makes it. */
export function turnsOf(
  real: BenchClass,
  tasks: readonly SuiteTask[],
  options: BenchOptions,
): { readonly bench: AnyBench; readonly turns: Turn[] } {
  const bench = new real(withSingleCalls(options));
  const warmUpCalls = options.warmupIterations ?? 0;
  return { bench, turns: tasks.map((task) => new Turn(bench, { ...task, warmUpCalls })) };
}
