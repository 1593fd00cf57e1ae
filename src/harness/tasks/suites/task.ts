/**
 * Turns a task into a loop that the sampler can time. The function may return immediately or return a promise, may have
 * hooks around each call, and may time itself.
 *
 * Two tasks that are timed against each other, the two sides, can also be checked for equal results. Each side keeps
 * the results of its first calls for that purpose.
 */
import type { Amounts } from "../../../records/timing/task-facts.js";
import { inspection } from "../../project/inspection.js";
import { KeptResults, previewOf, type SideResults } from "./difference.js";

/** `mode` is tinybench's phase. hearsay's own calls pass "run". */
type Hook = ((mode?: string) => unknown) | undefined;

/** tinybench's task options, and some of hearsay's own. */
export interface TaskOptions {
  readonly async?: boolean;
  readonly signal?: AbortSignal;
  readonly beforeAll?: Hook;
  readonly beforeEach?: Hook;
  readonly afterEach?: Hook;
  readonly afterAll?: Hook;
  /**
   * Returns the part of a result that must be the same on both sides. tinybench ignores this option
   * and `input`.
   */
  readonly digest?: (result: unknown) => unknown;
  /** Returns the input of a call, counted from 0, for the message about different results. */
  readonly input?: (call: number) => unknown;
  /** The items or bytes that one call works through. They may also be properties of the task's function. */
  readonly items?: unknown;
  readonly bytes?: unknown;
}

export interface SuiteTask {
  readonly name: string;
  readonly run: () => unknown;
  readonly options: TaskOptions;
  /** The `this` of the task's functions: tinybench's task. */
  readonly self?: unknown;
  /** Runs first in each setup of the task. The fields and options that it returns replace the declared ones. */
  readonly start?: () => Promise<
    Partial<Pick<SuiteTask, "run" | "options" | "self" | "keepsResult" | "explain">>
  >;
  /** Makes this number of calls in place of `run`, and returns their milliseconds. */
  readonly ownLoop?: (calls: number) => Promise<number>;
  /**
   * Supplies the results to compare, for one input or many, in place of the first calls' results. It runs before `start`,
   * so that both sides begin in the same state.
   */
  readonly compare?: (results: KeptResults, comparesMany: boolean) => Promise<void>;
  /** Adds task-specific context, such as the input, to an error from a timed call. */
  readonly explain?: (error: unknown) => Error;
  /** Whether the task passes its result to a function that V8 cannot remove. */
  readonly keepsResult?: boolean;
  /** The `warmupIterations` of its file. */
  readonly warmUpCalls?: number;
  /** The mean number of operations of its calls so far, if a call is a whole sample. Figures are per operation. */
  readonly operations?: (() => number) | undefined;
}

/** Calls `run` `calls` times. Returns a checksum of the results, as a promise if the calls must be awaited. */
export type Loop = (run: () => unknown, calls: number) => number | Promise<number>;

/** A task as a "variant", one of the things that the sampler compares. It is set up, and has made its first calls. */
export interface TaskVariant extends Pick<SuiteTask, "operations"> {
  readonly name: string;
  readonly run: () => unknown;
  /** A no-op to pass to the loop in place of `run`, to measure the loop's overhead. */
  readonly empty: () => unknown;
  readonly returnsNothing: boolean;
  /** Whether each call is timed separately, because hooks run around it. */
  readonly isTimedAlone: boolean;
  /** The items or bytes that one call works through. */
  readonly amounts: Amounts;
  readonly warmUpCalls: number;
  /** The results to compare with the other side. */
  readonly results: SideResults;
  /** A new loop with a call site of its own. */
  loop(): Loop;
  /** The same for `empty`. Present if hooks run around each call. */
  loopWithoutHooks?(): Loop;
  /**
   * The total milliseconds of the calls so far. Present if a block's wall time would be wrong: it includes hooks, or
   * the task reports its own time.
   */
  ownMs?(): number;
  /**
   * Present if the task reports its own time: the total of its `overriddenIterationCost`. That is the time of a whole
   * call, where `overriddenDuration` is that of one of its operations.
   */
  costMs?(): number;
  /** Present if each call is timed alone. */
  ownParts?(): OwnParts;
  /** The hash of the first result. Absent when results are not compared. */
  digest?(): string;
  /** Repeats the task's setup after `dispose`, so that it can be timed again. */
  begin(): Promise<void>;
  /** Runs the task's `afterAll` hook, at most once per setup. */
  dispose(): Promise<void>;
}

/** Running totals that correct a variant's `ownMs`. */
export interface OwnParts {
  /** The cost of reading the clock. */
  readingMs: number;
  /** The calls above LONG_CALL_MS. Only they can contain a noticeable wait for a CPU. */
  longCallsMs: number;
  /** The same for the gaps between two calls, in which the hooks run. */
  longGapsMs: number;
}

export const LONG_CALL_MS = 0.05;

/** No-op functions, by return type. */
export const NOTHING = { number: (): number => 0, other: (): undefined => undefined };

/** To collect results for comparison, a task is called until there are `count`, or `withinMs` has passed. */
const ENOUGH_RESULTS = { count: 64, withinMs: 3000 };
/** A task that has enough results early goes on, up to these limits. Both times count from the first call. */
const MOST_RESULTS = { count: 1024, withinMs: 200 };

/** Whether the task has a setup or cleanup, which may disturb another task's. It then cannot alternate with others. */
export function needsOwnTurn({ options, start }: SuiteTask): boolean {
  return start !== undefined || options.beforeAll !== undefined || options.afterAll !== undefined;
}

/** @throws Error for an amount that is not a number */
export function amountsOf(declared: Pick<TaskOptions, "items" | "bytes">): Amounts {
  const amounts: Amounts = {};
  for (const key of ["items", "bytes"] as const) {
    const value = declared[key];
    if (value === undefined) continue;
    if (typeof value !== "number" || !Number.isFinite(value) || value < 0) {
      throw new Error(`${key} must be a non-negative number, got ${previewOf(value)}`);
    }
    amounts[key] = value;
  }
  return amounts;
}

/**
 * Runs a task's setup hooks, then `onSetUp`, and then the task's first call.
 * @param comparesMany whether to keep the results of many calls for comparison, rather than only the first
 */
export async function prepareTask(
  declared: SuiteTask & { readonly onSetUp?: (() => Promise<void>) | undefined },
  comparesMany = false,
  now = (): number => performance.now(),
): Promise<TaskVariant> {
  // `items` and `bytes` may be set on the task's function or in its options. The options win.
  const amounts = amountsOf({ ...(declared.run as object), ...declared.options });
  const lifecycle = lifecycleOf(declared);
  const { begin, dispose, hookCaller } = lifecycle;
  const results = new KeptResults(declared.name, declared.options.input);
  await declared.compare?.(results, comparesMany);
  await begin();
  await declared.onSetUp?.();
  const task = lifecycle.currentTask();
  const first = await firstCalls(task, results, comparesMany, now).catch(async (error: unknown) => {
    await dispose();
    throw error;
  });

  // The first call shows which kind of loop the task needs.
  const { options, ownLoop } = task;
  const isAsync = options.async ?? first.isAsync;
  const hasHooks = options.beforeEach !== undefined || options.afterEach !== undefined;
  const timesItself = typeof (first.result as SelfTimedResult)?.overriddenDuration === "number";
  const empty = typeof first.result === "number" ? NOTHING.number : NOTHING.other;
  const clock = { ms: 0, costMs: 0, readingMs: 0, longCallsMs: 0, longGapsMs: 0, end: 0, now };
  const around = { before: hookCaller("beforeEach"), after: hookCaller("afterEach"), clock };
  const kind = { isAsync, hasHooks, awaitsHooks: first.awaitsHooks, timesItself };
  const loop = (): Loop => {
    if (ownLoop) return adaptOwnLoop(ownLoop, empty, clock);
    const generated = taskLoop(kind, around);
    return withErrorContext(generated, lifecycle.currentTask());
  };

  const variant: Omit<TaskVariant, "begin" | "dispose"> = {
    name: task.name,
    get run() {
      return lifecycle.currentTask().run;
    },
    empty,
    returnsNothing: first.result === undefined && !isAsync && !task.keepsResult && !ownLoop,
    isTimedAlone: hasHooks && !timesItself,
    amounts,
    warmUpCalls: task.warmUpCalls ?? 0,
    operations: task.operations,
    results,
    loop,
  };
  if (results.digests.length > 0) variant.digest = () => results.digests[0]!;
  if (hasHooks || timesItself || ownLoop) variant.ownMs = () => clock.ms;
  if (timesItself) variant.costMs = () => clock.costMs;
  if (hasHooks)
    variant.loopWithoutHooks = () =>
      taskLoop(kind, { before: NOTHING.other, after: NOTHING.other, clock });
  if (variant.isTimedAlone && !ownLoop) variant.ownParts = () => ({ ...clock });
  return Object.assign(variant, { begin, dispose });
}

type HookName = "beforeAll" | "beforeEach" | "afterEach" | "afterAll";

/** The setup and cleanup of a task, which may be repeated. */
interface Lifecycle {
  /** The declared task, with the fields that its latest `start` has replaced. */
  readonly currentTask: () => SuiteTask;
  /** Makes a function that calls this hook of the current task, if it has one. */
  readonly hookCaller: (hookName: HookName) => () => unknown;
  readonly begin: () => Promise<void>;
  readonly dispose: () => Promise<void>;
}

function lifecycleOf(declared: SuiteTask): Lifecycle {
  let task = declared;
  let isBegun = false;
  const hookCaller = (hookName: HookName) => (): unknown =>
    task.options[hookName]?.call(task.self, "run");
  const begin = async (): Promise<void> => {
    const replaced = await declared.start?.();
    const options = { ...declared.options, ...replaced?.options };
    task = bindThis({ ...declared, ...replaced, options });
    await hookCaller("beforeAll")();
    isBegun = true;
  };
  const dispose = async (): Promise<void> => {
    if (!isBegun) return;
    isBegun = false;
    await hookCaller("afterAll")();
  };
  return { currentTask: () => task, hookCaller, begin, dispose };
}

/** The result of a task that times itself: as in tinybench, it returns its milliseconds as `overriddenDuration`. */
type SelfTimedResult = { readonly overriddenDuration?: unknown } | null | undefined;

/** Only a function that may use `this` is bound, because a bound function is called less directly. */
function bindThis(task: SuiteTask): SuiteTask {
  const { run, self } = task;
  // Some processes record what a benchmark reads, to tell which edits affect it. With this read of the
  // source text, an edited comment would count as a change.
  return self !== undefined && /\bthis\b/.test(inspection.asHarnessWork(() => String(run)))
    ? { ...task, run: run.bind(self) }
    : task;
}

interface FirstCall extends Pick<LoopKind, "isAsync" | "awaitsHooks"> {
  readonly result: unknown;
}

/** Makes the first call, and further calls if many results are to be compared. Returns the outcome of the first. */
async function firstCalls(
  { run, options, self, ownLoop }: SuiteTask,
  results: KeptResults,
  comparesMany: boolean,
  now: () => number,
): Promise<FirstCall> {
  const call = async (): Promise<FirstCall> => {
    const before = options.beforeEach?.call(self, "run");
    await before;
    const returned = ownLoop === undefined ? run() : ownLoop(1);
    const result = await returned;
    if (options.digest !== undefined) results.add(await options.digest(result));
    const after = options.afterEach?.call(self, "run");
    await after;
    return { result, isAsync: isPromise(returned), awaitsHooks: [before, after].some(isPromise) };
  };
  const start = now();
  const first = await call();
  while (comparesMany && options.digest !== undefined) {
    const count = results.digests.length;
    const ms = now() - start;
    const hasTooFewResults = count < ENOUGH_RESULTS.count;
    const mayContinue = hasTooFewResults
      ? ms <= ENOUGH_RESULTS.withinMs
      : count < MOST_RESULTS.count && ms < MOST_RESULTS.withinMs && !results.isFull;
    if (!mayContinue) break;
    await call();
  }
  return first;
}

export function isPromise(value: unknown): boolean {
  return typeof (value as { then?: unknown } | null | undefined)?.then === "function";
}

/** The hooks to run around each call, and a clock that adds up only the time of the calls themselves. */
interface Around {
  readonly before: () => unknown;
  readonly after: () => unknown;
  readonly clock: OwnParts & { ms: number; costMs: number; end: number; now(): number };
}

function withErrorContext(loop: Loop, { explain }: SuiteTask): Loop {
  if (explain === undefined) return loop;
  const fail = (error: unknown): never => {
    throw explain(error);
  };
  return (run, calls) => {
    try {
      const sum = loop(run, calls);
      return typeof sum === "number" ? sum : sum.catch(fail);
    } catch (error) {
      return fail(error);
    }
  };
}

/**
 * Wraps a task's own loop as a `Loop`. The sampler passes `empty` as `run` to measure a loop's overhead. An own loop
 * can only call its own task, so such a block does nothing.
 */
function adaptOwnLoop(
  ownLoop: NonNullable<SuiteTask["ownLoop"]>,
  empty: () => unknown,
  clock: Around["clock"],
): Loop {
  return async (run, calls) => {
    if (run !== empty) clock.ms += await ownLoop(calls);
    return 0;
  };
}

/**
 * Results other than numbers are stored in a ring, so that V8 cannot remove the code that creates
 * them.
 */
const RING_LENGTH = 8;
/** The gap between two readings in a row is the cost of one. A gap above this was an interruption. */
const READING_MS_MAX = 0.001;
let loopsMade = 0;

/**
 * Source of a function that forces V8 to flatten a concatenated string. V8 defers that work until the string is read,
 * but it belongs to the task. Reading a character costs 2 ns. A search costs 10 ns, but flattens a long string three
 * times as fast (32 KB in 200 parts, Node 26).
 */
const FLATTEN = `(text) => text.length > 1000 ? text.indexOf("\\0", text.length - 1) : text.length && text.charCodeAt(0)`;

/**
 * Source that repeats `call`, which adds to `sum`. It must not be unrolled. Copies of a call share V8's budget for
 * inlining, so their time depends on code that never runs. Inlined copies also share loads and checks, which can halve
 * the time of a short call. Counting down in 32 bits spares each call a type check and an overflow check.
 */
export function loopBody(call: string): string {
  return `let sum = 0; for (let left = calls | 0; left > 0; left = (left - 1) | 0) { ${call} } return sum;`;
}

interface LoopKind {
  /** Whether calls are awaited. Each await costs a microtask, so other loops leave it out. */
  readonly isAsync: boolean;
  readonly hasHooks: boolean;
  /** Whether a hook returns a promise. */
  readonly awaitsHooks: boolean;
  readonly timesItself: boolean;
}

/**
 * Generates a loop. Each gets a unique name, because V8 shares its feedback and optimised code between functions with
 * the same text. For a synchronous task with hooks, the loop is:
 *
 *     function loop7(run, calls) {
 *       let sum = 0;
 *       for (let left = calls | 0; left > 0; left = (left - 1) | 0) {
 *         before();
 *         const early = clock.now(), start = clock.now();
 *         const result = run();
 *         if (typeof result === "string") sum ^= flatten(result);
 *         const ms = clock.now() - start;
 *         clock.ms += ms;
 *         // The `OwnParts` are updated here.
 *         after();
 *         sum = (sum + (typeof result === "number" ? result | 0 : keep(result))) | 0; // `keep` writes to the ring
 *       }
 *       return sum;
 *     }
 */
function taskLoop(
  { isAsync, hasHooks, awaitsHooks, timesItself }: LoopKind,
  { before, after, clock }: Around,
): Loop {
  const isAsyncLoop = isAsync || awaitsHooks;
  const hookSource = (name: string): string =>
    isAsyncLoop ? `await ${name}();` : `if (${name}()?.then) refusePromise();`;
  // Build the source of one call from the inside out: the call, the clock, the hooks, and the use of the result.
  let callSource = `const result = ${isAsync ? "await " : ""}run(); if (typeof result === "string") sum ^= flatten(result);`;
  if (hasHooks || timesItself) {
    const reportedMs = timesItself ? "result?.overriddenDuration ?? " : "";
    callSource =
      `const early = clock.now(), start = clock.now(); ${callSource} ` +
      `const ms = ${reportedMs}clock.now() - start; clock.ms += ms; ` +
      (timesItself ? `clock.costMs += result?.overriddenIterationCost ?? ms; ` : "") +
      `if (ms > ${LONG_CALL_MS}) clock.longCallsMs += ms; ` +
      `if (left < calls && start - clock.end > ${LONG_CALL_MS}) clock.longGapsMs += start - clock.end; ` +
      `clock.end = start + ms; clock.readingMs += Math.min(start - early, ${READING_MS_MAX});`;
  }
  if (hasHooks) callSource = `${hookSource("before")} ${callSource} ${hookSource("after")}`;
  callSource += ` sum = (sum + (typeof result === "number" ? result | 0 : keep(result))) | 0;`;
  const text =
    `"use strict"; const kept = Array.from({ length: ${RING_LENGTH} }); let at = 0; ` +
    `const flatten = ${FLATTEN}; ` +
    `const keep = (value) => { kept[(at = (at + 1) % ${RING_LENGTH})] = value; return 0; }; ` +
    `return ${isAsyncLoop ? "async " : ""}function loop${loopsMade++}(run, calls) { ` +
    `${loopBody(callSource)} }`;
  // oxlint-disable-next-line typescript/no-implied-eval -- see above
  const make = new Function("before", "after", "clock", "refusePromise", text) as (
    ...parts: unknown[]
  ) => Loop;
  return make(before, after, clock, refusePromise);
}

function refusePromise(): never {
  throw new Error(
    "beforeEach or afterEach returns a promise only in later calls: declare it async",
  );
}
