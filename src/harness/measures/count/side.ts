/**
 * Counts the work of benchmarks inside a child process, which handles all those of one file in turn.
 *
 * Five phases are counted separately. For a benchmark that is called 16 times:
 *
 *     loading | first: call 1 | middle: calls 2 to 8 | last: calls 9 to 16 | deferred: work left to timers
 */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { artifact } from "../../../shared/artifacts.js";
import { inspection } from "../../project/inspection.js";
import { isPromise } from "../../tasks/suites/task.js";
import {
  sumCounts,
  COUNT_FLAGS,
  functionKey,
  stepsOf,
  type CountRequest,
  type Counts,
  type Outside,
  type RowCounts,
} from "./messages.js";
import { outsideOf } from "./outside.js";
import { ThreadCounter } from "./thread.js";
import { callUntilWarm } from "./warm-up.js";
import { WorkerCounts } from "./workers.js";

/** Calls `run` this many times. It also runs the benchmark's hooks, such as a setup before each call. */
type Loop = (run: () => unknown, calls: number) => unknown;

/** A variant that has run once. */
export interface ReadyVariant {
  readonly size: number;
  readonly digest: string | null;
  /** An empty function, used to subtract the cost of the loop's hooks. Null if there are no hooks. */
  readonly empty: (() => unknown) | null;
  readonly run: () => unknown;
  readonly warmUpCalls?: number;
  readonly operations?: (() => number) | undefined;
  newLoop(): Loop;
  dispose(): unknown;
}

/** Benchmarks often cycle through 64 inputs, so aim for at least this many calls. */
const CALLS_WANTED = 64;
/** To reach CALLS_WANTED, a count may take this many times its budget of steps. */
const OVER_BUDGET_FACTOR = 4;
/** A call counts as at least this many steps, because it may spend its time in built-in functions. */
const CALL_STEPS_MIN = 1000;
/** Limits calls that mostly wait: wall time may be this many times the CPU time limit. */
const WAITING_FACTOR = 10;
/** The longest wait for timers that the calls have set. */
const TIMER_WAIT_MS_MAX = 250;
const TIMER_POLL_MS = 2;

let counters: { readonly thread: ThreadCounter; readonly workers: WorkerCounts } | undefined;

/**
 * Counts one benchmark on this side.
 * @param prepare loads the benchmark at its smallest size, and calls it once. It gives null if this side does not have it
 */
export async function countRow(
  { source, extent, isWarm }: CountRequest,
  prepare: (onSetUp: () => Promise<void>) => Promise<ReadyVariant | null>,
): Promise<RowCounts | null> {
  const thread = threadCounter(source.root!);
  // Reset Math.random, so that both sides get the same numbers.
  thread.reseed();
  let setUp: Counts | undefined;
  // The first call may set the only timer, as a batch does for its flush.
  let timersBefore = timerCount();
  const variant = await prepare(async () => {
    setUp = await takeCounts("own");
    timersBefore = timerCount();
  });
  if (variant === null) return null;
  try {
    // The loop is generated code of hearsay. `unnoted` keeps it from being counted.
    const loop = thread.scripts.unnoted(() => variant.newLoop());
    const call = (count: number): unknown => loop(variant.run, count);
    if (isWarm) {
      // However slow the misses are, each input that will be counted has then been seen.
      await call("calls" in extent ? extent.calls : 0);
      await callUntilWarm(call);
    }

    const sinceSetUp = await takeCounts("own");
    const loading = setUp === undefined ? sinceSetUp : sumCounts([setUp, sinceSetUp]);
    thread.reseed();
    thread.untimed = undefined;
    inspection.onTimedPart = (edge) => thread.markTimedPart(edge);
    const first = await countCalls(() => call(1));
    const { calls, middle, last } = await countFurtherCalls(call, extent, stepsOf(first.all));
    const deferred = await countDeferredWork(timersBefore);
    const phases = { loading, first, middle, last, deferred };

    const { empty } = variant;
    // Hooks lie outside a timed part, so they need no subtracting then.
    const untimed = thread.untimed as Counts | undefined;
    const hooks =
      empty === null || untimed ? null : await countHooksAlone(() => loop(empty, calls));
    const total = totalOfCalls(phases);
    const counts = hooks === null ? total : subtractCounts(total, hooks);
    const outside = functionsThatTimingMisses(phases, calls);
    const { size, digest, warmUpCalls = 0 } = variant;
    // If the hooks cannot run alone, their work is in the row's own counts.
    const inSetUp = [...(setUp ?? loading).functions, ...((hooks ?? untimed)?.functions ?? [])];
    const operations = variant.operations?.() ?? 1;
    return { ...counts, outside, inSetUp, calls, operations, size, digest, warmUpCalls };
  } finally {
    inspection.onTimedPart = () => undefined;
    await variant.dispose();
  }
}

interface PhaseCounts {
  readonly loading: Counts;
  readonly first: CallCounts;
  /** Empty if there were at most two calls. */
  readonly middle: readonly Counts[];
  /** Null if there was only one call. */
  readonly last: CallCounts | null;
  readonly deferred: Counts;
}

function totalOfCalls({ first, middle, last, deferred }: PhaseCounts): Counts {
  const parts = [first.all, ...middle];
  if (last !== null) parts.push(last.all);
  // Deferred work depends on timers, so its steps are not repeatable. The files that it read still count.
  parts.push({ ...deferred, functions: [] });
  return sumCounts(parts);
}

/** A timing sees only warmed-up calls, until they return. This finds the functions that run earlier or later. */
function functionsThatTimingMisses(phases: PhaseCounts, calls: number): Outside {
  const { loading, first, middle, last, deferred } = phases;
  const warmedUp = last ?? first;
  const early = [loading, first.all, ...middle];
  const after = [...warmedUp.afterReturn, deferred];
  return outsideOf({ early, late: warmedUp.untilReturn, after }, calls);
}

/**
 * The counts of all threads since they were last taken.
 * @param wanted "own" limits this thread's JavaScript to named functions outside packages
 */
async function takeCounts(wanted?: "own"): Promise<Counts> {
  const workerCounts = await counters!.workers.take();
  return sumCounts([counters!.thread.take(wanted), workerCounts]);
}

/** The work of one batch of calls, split at the moment when the calls returned. */
interface CallCounts {
  readonly all: Counts;
  readonly untilReturn: Counts;
  /** The work of promises that synchronous calls left pending. Empty for asynchronous calls. */
  readonly afterReturn: readonly Counts[];
}

async function countCalls(call: () => unknown): Promise<CallCounts> {
  const { thread, workers } = counters!;
  const returned = call();
  if (isPromise(returned)) {
    await returned;
    const workerCounts = await workers.take();
    const all = sumCounts([thread.take(), workerCounts]);
    return { all, untilReturn: all, afterReturn: [] };
  }
  // Take the counts before any `await`, because that lets the promises run that the calls left pending.
  const synchronous = thread.take();
  // `returned` is no promise here. Awaiting it only gives those promises a turn.
  await returned;
  const workerCounts = await workers.take();
  const leftPending = thread.take();
  const untilReturn = sumCounts([synchronous, workerCounts]);
  return { all: sumCounts([untilReturn, leftPending]), untilReturn, afterReturn: [leftPending] };
}

function timerCount(): number {
  return process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
}

/**
 * Runs and counts what the calls have left to the event loop.
 * @param timersBefore the number of active timers before the calls
 */
async function countDeferredWork(timersBefore: number): Promise<Counts> {
  const end = performance.now() + TIMER_WAIT_MS_MAX;
  await nextTurn();
  while (timerCount() > timersBefore && performance.now() < end) await sleep(TIMER_POLL_MS);
  return counters!.thread.take();
}

/** The counter of this process. The first call starts it. */
export function threadCounter(root: string): ThreadCounter {
  return (counters ??= startCounters(root)).thread;
}

function startCounters(root: string): NonNullable<typeof counters> {
  // Processes and threads that a benchmark starts must not inherit these flags.
  process.execArgv = process.execArgv.filter((flag) => !COUNT_FLAGS.includes(flag));
  const thread = new ThreadCounter(root);
  // The code that loads benchmark files uses these two to exclude its own reads from this thread's log of files, and to
  // report that the log may be incomplete.
  inspection.asHarnessWork = (work) => thread.files.unnoted(work);
  inspection.hide = (reason) => thread.files.markUnseen(reason);
  const entry = artifact("measure", "counter.js");
  return { thread, workers: new WorkerCounts(thread, root, entry) };
}

/** The number of calls that take about `steps`. It is a power of two, so that cycled inputs count equally. */
function callsFor(steps: number, stepsOfCall: number): number {
  const callsInBudget = steps / Math.max(stepsOfCall, CALL_STEPS_MIN);
  const affordableWantedCalls = Math.min(CALLS_WANTED, OVER_BUDGET_FACTOR * callsInBudget);
  const calls = Math.max(1, callsInBudget, affordableWantedCalls);
  return 2 ** Math.floor(Math.log2(calls));
}

/**
 * Makes the calls after the first, in batches of 1, 2, 4 and so on, so each batch doubles the total. The final batch
 * is thus half of all calls, and is counted separately as `last`. The batches before it are `middle`.
 * @param extent the goal, as a number of `calls` or of `steps`, and optionally a limit on the CPU time in `ms`
 * @returns the total number of calls, and the step counts of all but the first
 */
async function countFurtherCalls(
  call: (count: number) => unknown,
  extent: CountRequest["extent"],
  stepsOfCall: number,
): Promise<{ calls: number; middle: readonly Counts[]; last: CallCounts | null }> {
  const goal = "calls" in extent ? extent.calls : callsFor(extent.steps, stepsOfCall);
  if (goal <= 1) return { calls: 1, middle: [], last: null };
  const msMax = extent.ms ?? Infinity;
  const start = performance.now();
  const cpuAtStart = process.cpuUsage();
  let calls = 1;
  for (; 2 * calls < goal; calls *= 2) {
    const { user, system } = process.cpuUsage(cpuAtStart);
    const cpuMs = (user + system) / 1e3;
    const wallMs = performance.now() - start;
    const usedMs = Math.max(cpuMs, wallMs / WAITING_FACTOR);
    // This batch would double the time used so far, and the final batch would double it again.
    if (4 * usedMs > msMax) break;
    await call(calls);
  }
  const middle = calls === 1 ? [] : [await takeCounts()];
  return { calls: 2 * calls, middle, last: await countCalls(() => call(calls)) };
}

/**
 * Counts the hooks around an empty function.
 * @returns null if they fail without the real call, in which case their work is not subtracted
 */
async function countHooksAlone(run: () => unknown): Promise<Counts | null> {
  counters!.thread.reseed();
  try {
    await run();
  } catch {
    return null;
  }
  return takeCounts();
}

function subtractCounts(all: Counts, part: Counts): Counts {
  const partSteps = new Map(part.functions.map((one) => [functionKey(one), one.steps]));
  const functions = all.functions
    .map((one) => ({ ...one, steps: one.steps - (partSteps.get(functionKey(one)) ?? 0) }))
    .filter(({ steps }) => steps > 0);
  return { ...all, functions };
}
