/**
 * The child's side of the check that the calls of a task do their work: all alike, and to the end. It decides by counted
 * steps and by results, so the load of the machine cannot cause a warning.
 */
import { join } from "node:path";
import type { Flaw } from "../../records/timing/flaws.js";
import { formatCount } from "../../shared/units.js";
import { SideFolder } from "../count/folder.js";
import { functionKey, stepsOf, type Counts, type FunctionCount } from "../count/messages.js";
import { threadCounter } from "../count/side.js";
import type { VariantSource } from "../processes/messages.js";
import type { SuiteTask } from "../suites/task.js";
import { openWork } from "./open-work.js";
import { leavesOf } from "./results.js";
import { spiedTask, type Spy } from "./spy.js";

export type CallFlaw = Pick<Flaw, "kind" | "detail">;

/** Calls in a row that look for open work, unless one call takes longer than `callMsMax`. */
const PILE = { calls: 16, callMsMax: 100 };
/** Calls double until they have taken this time. An input that lasts longer is not seen to run out. */
const LONG = { ms: 50, callsMin: 8, callsMax: 2 ** 20 };
/** Sorting 100 elements takes five times the comparisons that sorting them again does. */
const SHRINK = 4;
/** Without a result, only a larger factor tells an emptied queue from a recursion that has filled its cache. */
const SHRINK_WITHOUT_RESULT = 300;
/** Fewer empty results in a row may be a part of the inputs, such as the misses of a lookup. */
const EMPTY_CALLS_MIN = 256;

/** @returns false: there is no flaw. null: the side does not have the task */
export async function checkCalls(
  { root, suite }: VariantSource,
  find: () => Promise<SuiteTask | null>,
): Promise<CallFlaw | false | null> {
  const thread = threadCounter(root!);
  const task = await find();
  // A task with a loop of its own shows no single calls.
  if (task === null || task.ownLoop !== undefined) return task && false;
  let result: unknown;
  let filledCount = 0;
  const spy: Spy = {
    beforeFirstCall: () => void thread.take("own"),
    onResult(value) {
      result = value;
      if (!isEmpty(value)) filledCount++;
    },
  };
  const { call, dispose } = await spiedTask(task, spy, (work) => thread.scripts.unnoted(work));
  const sample = (): Sample => {
    const counts = thread.take();
    return { counts, result: JSON.stringify(leavesOf(result)), isVoid: result === undefined };
  };
  try {
    const [first, firstResult, wasFilled] = [sample(), result, filledCount > 0];
    const start = performance.now();
    await call(1);
    if (performance.now() - start > PILE.callMsMax) return await unread(firstResult, result);
    const open = await openWork(call, PILE.calls, () => stepsOf(thread.take()));
    if (open !== null) return { kind: "open", detail: open };
    const iterator = await unread(firstResult, result);
    if (iterator) return iterator;
    const calls = await doubled(call);
    thread.take("own");
    filledCount = 0;
    await call(calls);
    const many = sample();
    if (wasFilled && filledCount === 0 && calls >= EMPTY_CALLS_MIN) {
      return { kind: "used-up", detail: "later calls return an empty result" };
    }
    await call(1);
    const last = sample();
    const [before, after] = [stepsOf(first.counts), stepsOf(last.counts)];
    // Calls that cycle through inputs of different sizes never become all alike.
    const isSettled = stepsOf(many.counts) === calls * after && many.result === last.result;
    const file = new SideFolder(root!).nameOf(join(root!, suite!));
    if (!isSettled || before < SHRINK * after || !usesUp(first, last, file, task)) return false;
    const detail = `the first call takes ${formatCount(before)} steps, later calls ${formatCount(after)}`;
    return { kind: "used-up", detail };
  } finally {
    await dispose();
  }
}

/** Makes more and more calls. @returns the number that would come next */
async function doubled(call: (count: number) => unknown): Promise<number> {
  const start = performance.now();
  let calls = LONG.callsMin;
  for (; calls < LONG.callsMax && performance.now() - start < LONG.ms / 2; calls *= 2) {
    await call(calls);
  }
  return calls;
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || (value as { length?: unknown }).length === 0;
}

/** An iterator that each call returns again is state of the bench, and no result. */
async function unread(earlier: unknown, result: unknown): Promise<CallFlaw | false> {
  const iterator = Object(result) as Partial<AsyncIterator<unknown>>;
  const isIterable = Symbol.iterator in iterator || Symbol.asyncIterator in iterator;
  if (result === earlier || !isIterable || typeof iterator.next !== "function") return false;
  const item = (await iterator.next()) as IteratorResult<unknown> | undefined;
  return item?.done === false && { kind: "iterator", detail: "" };
}

interface Sample {
  readonly counts: Counts;
  readonly result: string;
  readonly isVoid: boolean;
}

/**
 * A first call may also do more because it fills a cache or builds a table, which is fine. Then it returns what later
 * calls return, and its extra steps are in code of a library that later calls skip.
 */
function usesUp(first: Sample, last: Sample, benchFile: string | null, task: SuiteTask): boolean {
  if (first.result !== last.result) return true;
  const earlier = new Map(first.counts.functions.map((one) => [functionKey(one), one]));
  const shrinks = (factor: number, later: readonly FunctionCount[]): boolean => {
    const functions = later.flatMap((one) => earlier.get(functionKey(one)) ?? []);
    return stepsOf({ functions }) >= factor * Math.max(1, stepsOf({ functions: later }));
  };
  // The task's own loop runs fewer times, or a callback is called less often. V8 may name a callback "bench.add".
  const ofTask = last.counts.functions.filter((one) => {
    const isInline = /^$|\./.test(one.name) || one.name === task.run.name;
    const runsSameCode = one.skipped === earlier.get(functionKey(one))?.skipped;
    return one.file === benchFile && (isInline || runsSameCode);
  });
  return (
    shrinks(SHRINK, ofTask) ||
    (last.isVoid && shrinks(SHRINK_WITHOUT_RESULT, last.counts.functions))
  );
}
