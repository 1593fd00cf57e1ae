/**
 * Counts the work of benchmarks inside a child process, which handles all those of one file in turn. Work is counted in
 * steps: executed JavaScript tokens and WebAssembly instructions. A variant is one side's version of a benchmark.
 *
 * The phases are: loading, the first call, the middle calls, the last half of the calls, and work left to timers.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { artifact } from "../../shared/artifacts.js";
import { inspection } from "../processes/inspection.js";
import { isPromise } from "../suites/task.js";
import {
  sumCounts,
  COUNT_FLAGS,
  functionKey,
  stepsOf,
  type CountRequest,
  type Counts,
  type RowCounts,
} from "./messages.js";
import { outsideOf } from "./outside.js";
import { ThreadCounter } from "./thread.js";
import { WorkerCounts } from "./workers.js";

/** Calls `run` this many times, with the hooks of its task. */
type Loop = (run: () => unknown, calls: number) => unknown;

/** A variant that has run once. */
export interface ReadyVariant {
  readonly size: number;
  readonly digest: string | null;
  /** An empty function, used to subtract the cost of the loop's hooks. Null if there are no hooks. */
  readonly empty: (() => unknown) | null;
  readonly run: () => unknown;
  newLoop(): Loop;
  dispose(): unknown;
}

/** Benchmarks often cycle through 64 inputs, so aim for this many calls, within STRETCH times the step budget. */
const CALLS_WANTED = 64;
const STRETCH = 4;
/** A call counts as at least this many steps, because it may spend its time in built-in functions. */
const CALL_STEPS_MIN = 1000;
/** Limits calls that mostly wait: wall time may be this many times the CPU time limit. */
const WAITING_FACTOR = 10;
/** The longest wait for timers set by the calls, and the polling interval. */
const TIMERS_MS = { most: 250, step: 2 };

let counters: { readonly thread: ThreadCounter; readonly workers: WorkerCounts } | undefined;

/** @param prepare loads the benchmark at its smallest size, and gives null if this side does not have it */
export async function countRow(
  { source, extent }: CountRequest,
  prepare: () => Promise<ReadyVariant | null>,
): Promise<RowCounts | null> {
  const thread = threadCounter(source.root!);
  thread.reseed();
  const variant = await prepare();
  if (variant === null) return null;
  try {
    const loop = thread.scripts.unnoted(() => variant.newLoop());
    const call = (count: number): unknown => loop(variant.run, count);
    // Count each phase on its own. `middle` and `last` are the further calls, split at half of all calls.
    const loading = await takeCounts("own");
    const timersBefore = timerCount();
    thread.reseed();
    const first = await countCalls(() => call(1));
    const { calls, middle, last } = await countFurtherCalls(call, extent, stepsOf(first.all));
    const deferred = await countDeferredWork(timersBefore);
    // Add up all calls. Deferred work depends on timers, so its steps are not repeatable. Keep only its files.
    const parts = [
      first.all,
      ...middle,
      ...(last ? [last.all] : []),
      { ...deferred, functions: [] },
    ];
    // Subtract the steps of the hooks that run around each call.
    const { empty } = variant;
    const hooks = empty === null ? null : await countHooksAlone(() => loop(empty, calls));
    const counts = hooks === null ? sumCounts(parts) : subtractCounts(sumCounts(parts), hooks);
    // Find the functions that a timing would miss, because they run only `early` or mostly `after` the calls return.
    // The steady state (`late`) is the last half of the calls, or the first call if there was no other.
    const { late, after } = last ?? first;
    const phases = { early: [loading, first.all, ...middle], late, after: [...after, deferred] };
    const outside = outsideOf(phases, calls);
    return { ...counts, outside, calls, size: variant.size, digest: variant.digest };
  } finally {
    await variant.dispose();
  }
}

/** The counts of all threads since the last call. "own" limits this thread's to named functions outside packages. */
async function takeCounts(wanted?: "own"): Promise<Counts> {
  const workerCounts = await counters!.workers.take();
  return sumCounts([counters!.thread.take(wanted), workerCounts]);
}

/** The work of one batch of calls, split at the moment when the calls returned. */
interface CallCounts {
  readonly all: Counts;
  /** The work until that moment. It is called late because that of the last batch serves as the steady state. */
  readonly late: Counts;
  /** The rest: the work of promises that synchronous calls left pending. */
  readonly after: readonly Counts[];
}

async function countCalls(call: () => unknown): Promise<CallCounts> {
  const { thread, workers } = counters!;
  const returned = call();
  // Synchronous calls are counted at once, so `rest` is only the work of the promises that they leave pending.
  // For asynchronous calls `beforeAwait` is null, and `rest` is all their work in this thread.
  const beforeAwait = isPromise(returned) ? null : thread.take();
  await returned;
  const workerCounts = await workers.take();
  const rest = thread.take();
  const late = sumCounts([beforeAwait ?? rest, workerCounts]);
  return beforeAwait === null
    ? { all: late, late, after: [] }
    : { all: sumCounts([late, rest]), late, after: [rest] };
}

function timerCount(): number {
  return process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
}

/**
 * Runs and counts what the calls have left to the event loop.
 * @param timersBefore the number of active timers before the calls
 */
async function countDeferredWork(timersBefore: number): Promise<Counts> {
  const end = performance.now() + TIMERS_MS.most;
  await nextTurn();
  while (timerCount() > timersBefore && performance.now() < end) await sleep(TIMERS_MS.step);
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
  inspection.unnoted = (work) => thread.files.unnoted(work);
  inspection.hide = (reason) => thread.files.hide(reason);
  const entry = artifact("measure", "counter.js");
  return { thread, workers: new WorkerCounts(thread, root, entry) };
}

/**
 * The number of calls that take about `steps`: a power of two, so that cycled inputs count equally.
 */
function callsFor(steps: number, stepsOfCall: number): number {
  const callsInBudget = steps / Math.max(stepsOfCall, CALL_STEPS_MIN);
  const stretched = Math.min(CALLS_WANTED, STRETCH * callsInBudget);
  const calls = Math.max(1, callsInBudget, stretched);
  return 2 ** Math.floor(Math.log2(calls));
}

/**
 * Makes the calls after the first, in batches of 1, 2, 4 and so on, so each batch doubles the total. The final batch
 * is thus half of all calls, and is counted separately as `last`. The batches before it are `middle`.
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
    const ms = Math.max((user + system) / 1e3, (performance.now() - start) / WAITING_FACTOR);
    // This batch and the last half would each double the time so far.
    if (4 * ms > msMax) break;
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
