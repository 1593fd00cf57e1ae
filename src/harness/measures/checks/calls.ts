/**
 * Checks, in a child process, whether a benchmark task has one of two flaws that would make its timing meaningless:
 *
 * - Unfinished work: a call returns before its work is done, such as a promise that it does not await.
 * - Used-up input: the first call drains or sorts the input, so later calls have less to do.
 *
 * The checks use results and step counts, so machine load cannot cause a warning.
 */
import { runningMs } from "../../../shared/running-clock.js";
import type { Flaw } from "../../../records/timing/flaw-schema.js";
import { formatCount } from "../../../shared/units.js";
import { FunctionText } from "../count/blocks.js";
import { stepsOf, type Counts } from "../count/messages.js";
import { threadCounter } from "../count/side.js";
import type { ThreadCounter } from "../count/thread.js";
import { callUntilWarm } from "../count/warm-up.js";
import { SideFolder } from "../../project/folder.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import type { Batch } from "../../tasks/suites/collector.js";
import { needsOwnTurn, type SuiteTask } from "../../tasks/suites/task.js";
import {
  allObjects,
  deletesNothing,
  restoreOrderAndCall,
  runsDry,
  watchCollections,
  type Change,
} from "./collections.js";
import { openWork } from "./open-work.js";
import { summarise, type ResultSummary } from "./results.js";
import { spiedTask, type Spy } from "./spy.js";

export type CallFlaw = Pick<Flaw, "kind" | "detail">;

export interface CheckedCalls {
  readonly flaw: CallFlaw | false;
  /** What the first calls returned. */
  readonly summaries: readonly ResultSummary[];
}

/**
 * Unfinished work is detected with this many consecutive `calls`. A task whose call takes longer than `callMsMax` is
 * checked only for an unread iterator.
 */
const OPEN_WORK = { calls: 16, callMsMax: 100 };
/**
 * Later calls are suspect if they do this many times less work. Re-sorting 100 sorted items takes a fifth of the
 * comparisons.
 */
const SHRINK_FACTOR = 4;
/** Sorting in place is fine if each call shuffles the list first. A call with fewer steps than this cannot do so. */
const SHUFFLE_STEPS_MIN = 16;
/** A shorter streak of empty results may be normal for the inputs, such as lookup misses. */
const EMPTY_CALLS_MIN = 256;

/** Set once a task has modified data that later tasks may share. Each later task then needs a new process. */
let hasModifiedData = false;
/**
 * The latest search of the heap, which takes about 250 ms. It serves the next task of its batch, unless a hook or a
 * first call may have made new collections.
 */
let search: { readonly batch: unknown; readonly objects: readonly object[] } | undefined;

/** What the calls have returned. The two flags cover all calls since the flags were last reset. */
interface Results {
  latest: unknown;
  /** Some result was not null, undefined or of length 0. */
  sawNonEmpty: boolean;
  /** Some result was neither empty nor the number 0. */
  sawNonZero: boolean;
}

/** A task under observation, which has had its first call. */
interface ObservedTask {
  readonly task: SuiteTask;
  /** Calls the task `count` times. */
  readonly call: (count: number) => unknown;
  /** `counter.take()` returns the step counts since its previous call. */
  readonly counter: ThreadCounter;
  /** Updated after every call. */
  readonly results: Results;
  readonly firstCall: {
    readonly counts: Counts;
    readonly results: Readonly<Results>;
    /** The collections that the first call shrank or reordered. */
    readonly changes: readonly Change[];
  };
}

/**
 * Checks a task for unfinished work, and then for used-up input.
 * @param request `calls` is the number of results to summarise
 * @returns null if nothing was checked, because the task is missing or needs a new process
 */
export async function checkCalls(
  { source, calls }: { readonly source: VariantSource; readonly calls: number },
  find: () => Promise<SuiteTask | null>,
  batchOfTask: () => Batch,
): Promise<CheckedCalls | null> {
  const counter = threadCounter(source.root!);
  counter.reseed();
  const task = hasModifiedData ? null : await find();
  if (task === null) return null;
  // A task that runs its own loop cannot be observed call by call.
  if (task.ownLoop !== undefined) return { flaw: false, summaries: [] };
  const batch = batchOfTask();
  const hasHooks =
    needsOwnTurn(task) || (task.options.beforeEach ?? task.options.afterEach) !== undefined;
  if (hasHooks || search?.batch !== batch) search = undefined;
  const folder = new SideFolder(source.root!);
  const summaries: ResultSummary[] = [];

  const uncounted = <T>(harnessWork: () => T): T => counter.scripts.unnoted(harnessWork);
  const results: Results = { latest: undefined, sawNonEmpty: false, sawNonZero: false };
  let findChanges = (): Change[] => [];
  const spy: Spy = {
    beforeFirstCall() {
      const { objects } = (search ??= {
        batch,
        objects: uncounted(() => allObjects(counter.session)),
      });
      findChanges = uncounted(() => watchCollections(objects));
      resetCounts(counter);
    },
    onResult(value) {
      if (summaries.length < calls)
        summaries.push(summarise(value, (text) => folder.neutral(text)));
      results.latest = value;
      results.sawNonEmpty ||= !isEmpty(value);
      results.sawNonZero ||= !isEmpty(value) && value !== 0;
    },
  };
  // This makes the first call.
  const { call, dispose } = await spiedTask(task, spy, uncounted);
  try {
    const firstCall = { counts: counter.take(), results: { ...results }, changes: findChanges() };
    hasModifiedData = firstCall.changes.length > 0;

    const start = runningMs();
    await call(1);
    const isSlow = runningMs() - start > OPEN_WORK.callMsMax;
    const mayHaveSetUp =
      stepsOf(counter.take()) !== stepsOf(firstCall.counts) ||
      firstCall.counts.functions.some(({ assignsLazily }) => assignsLazily);
    if (hasHooks || mayHaveSetUp) search = undefined;
    const flaw = isSlow
      ? await findUnreadIterator(firstCall.results.latest, results.latest)
      : await findFlaw({ task, call, counter, results, firstCall });
    if (!isSlow && flaw === false) await call(calls - summaries.length);
    return { flaw, summaries };
  } finally {
    await dispose();
  }
}

async function findFlaw(observed: ObservedTask): Promise<CallFlaw | false> {
  const { call, counter, results, firstCall } = observed;
  const unfinished = await openWork(call, OPEN_WORK.calls, () => stepsOf(counter.take()));
  if (unfinished !== null) return { kind: "open", detail: unfinished };
  const unreadIterator = await findUnreadIterator(firstCall.results.latest, results.latest);
  if (unreadIterator) return unreadIterator;
  const detail = await findUsedUpInput(observed);
  if (detail === null) return false;
  hasModifiedData = true;
  return { kind: "used-up", detail };
}

/** Discards the counts so far. With "own", the counter skips the code of packages, which is faster. */
function resetCounts(counter: ThreadCounter): void {
  counter.take("own");
}

/**
 * Warms the task up, and compares the later calls with the first.
 * @returns a description of how the first call used up the input, or null if it did not
 */
async function findUsedUpInput(observed: ObservedTask): Promise<string | null> {
  const { call, counter, results, firstCall } = observed;
  const batchSize = await callUntilWarm(call);
  resetCounts(counter);
  results.sawNonEmpty = results.sawNonZero = false;
  await call(batchSize);
  const batchSteps = stepsOf(counter.take());
  const hasBecomeEmpty = firstCall.results.sawNonEmpty && !results.sawNonEmpty;
  if (hasBecomeEmpty && batchSize >= EMPTY_CALLS_MIN) return "later calls return an empty result";

  await call(1);
  const laterCounts = counter.take();
  // If later calls differ from each other, the task cycles through inputs of different sizes. That is no flaw.
  const areLaterCallsAlike = batchSteps === batchSize * stepsOf(laterCounts);
  const skipped = areLaterCallsAlike
    ? await findSkippedWork(observed, laterCounts, batchSize)
    : null;
  if (skipped !== null) return skipped;
  return (await runsDry(firstCall.changes, call))
    ? "the calls drain a collection that is never refilled"
    : null;
}

/**
 * Looks for work that the first call did, and that later calls skip because it changed their input.
 * @param laterCounts the counts of one call after the warm-up
 * @returns a description of that work, or null if there is none
 */
async function findSkippedWork(
  { task, call, results, firstCall }: ObservedTask,
  laterCounts: Counts,
  batchSize: number,
): Promise<string | null> {
  const hasBecomeZero = firstCall.results.sawNonZero && !results.sawNonZero;
  const isExhausted = hasBecomeZero || loopEndsEarly(task, firstCall.counts, laterCounts);
  const { changes } = firstCall;
  const reordered = changes.filter(({ isReordered }) => isReordered);
  const shrunk = changes.filter(({ isReordered }) => !isReordered);
  const afterRestoring =
    reordered.length === 0 ? null : await restoreOrderAndCall(reordered, call, batchSize);
  const reordersAgain = afterRestoring?.isUsed;

  // A first call that fills a cache also takes more steps than later calls, so the input must have changed too.
  const hasInputChanged = isExhausted || shrunk.length > 0 || reordersAgain;
  const firstSteps = stepsOf(firstCall.counts);
  const laterSteps = stepsOf(laterCounts);
  if (firstSteps >= SHRINK_FACTOR * laterSteps && hasInputChanged)
    return `the first call takes ${formatCount(firstSteps)} steps, but later calls take ${formatCount(laterSteps)}`;

  // Built-in functions such as `sort` and `delete` take no steps, so they have tests of their own.
  if (afterRestoring?.isSortedInPlace && laterSteps < SHUFFLE_STEPS_MIN)
    return "the first call sorts the input in place, so later calls find it already sorted";
  const doLaterDeletesMiss = await deletesNothing(changes, call, batchSize);
  return doLaterDeletesMiss ? "the first call deletes the keys, so later calls find none" : null;
}

export function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || (value as { length?: unknown }).length === 0;
}

/**
 * Detects a call that returns an iterator with items left. An iterator is lazy, so its work was never done. An iterator
 * that the `earlier` call returned too is ignored.
 */
async function findUnreadIterator(earlier: unknown, result: unknown): Promise<CallFlaw | false> {
  const iterator = Object(result) as Partial<AsyncIterator<unknown>>;
  const isIterable = Symbol.iterator in iterator || Symbol.asyncIterator in iterator;
  if (result === earlier || !isIterable || typeof iterator.next !== "function") return false;
  const item = (await iterator.next()) as IteratorResult<unknown> | undefined;
  return item?.done === false ? { kind: "iterator", detail: "" } : false;
}

/**
 * Whether a loop in the task's own function runs far less often than in the first call. A loop behind an `if` may be
 * lazy setup, and is ignored.
 */
function loopEndsEarly({ run }: SuiteTask, first: Counts, later: Counts): boolean {
  const source = String(run);
  // The counts identify each function by `code`, a hash of its tokens. `weigh` computes it, even without coverage data.
  const wholeSource = { startOffset: 0, endOffset: source.length };
  const taskHash = new FunctionText(source, wholeSource).weigh([], []).code;
  const stepsInTask = ({ functions }: Counts): number =>
    stepsOf({ functions: functions.filter(({ code }) => code === taskHash) });
  const hasLoop = /\b(for|while)\b/.test(source);
  const hasLoopAfterIf = /\bif\b.*\b(for|while)\b/s.test(source);
  return hasLoop && !hasLoopAfterIf && stepsInTask(first) > SHRINK_FACTOR * stepsInTask(later);
}
