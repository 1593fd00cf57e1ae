/**
 * A task may rely on the function of an earlier task of its file, as "get" does after "set". Its own tool and a count
 * have run that function, but a process that times the task has not. This observes its calls in either state, in a
 * child process.
 */
import { runningMs } from "../../../shared/running-clock.js";
import { openBatch } from "../../tasks/suites/file.js";
import type { SuiteTask } from "../../tasks/suites/task.js";
import { stepsOf, taskKey, type OpenRequest, type WarmCalls } from "../count/messages.js";
import { threadCounter } from "../count/side.js";
import type { ThreadCounter } from "../count/thread.js";
import type { Walk } from "../count/walk.js";
import { callUntilWarm } from "../count/warm-up.js";
import { isEmpty } from "./calls.js";
import { spiedTask } from "./spy.js";

/** A slower task gets no warm-up, and batches of one call. */
const CALL_MS_MAX = 100;
/** Alone, a task may be so much slower that it cannot make the same calls. */
const ALONE_MS_MAX = 2000;

/**
 * Calls the file's tasks in their order, until it has reached all that are `wanted`.
 * @returns the calls of each task that has run after another, by its `taskKey`
 */
export async function observeInOrder(
  { source, wanted }: Extract<OpenRequest, { ask: "in-order" }>,
  startWalk: () => Walk,
): Promise<Record<string, WarmCalls>> {
  const counter = threadCounter(source.root!);
  counter.reseed();
  const ahead = new Set(wanted);
  const observed: Record<string, WarmCalls> = {};
  let isFirst = true;
  for await (const { bench, task } of startWalk().tasks()) {
    const key = taskKey({ bench, variant: task.name });
    ahead.delete(key);
    if (isFirst && ahead.size === 0) break;
    // A task that fails gets a row of its own.
    const calls = await warmCalls(task, counter).catch(() => undefined);
    if (calls !== undefined && !isFirst) observed[key] = calls;
    if (ahead.size === 0) break;
    isFirst = false;
  }
  return observed;
}

/**
 * Opens the task as a timing does, and makes as many calls as it got in order. So its own caches are equally full.
 * @returns null if the task is missing
 */
export async function observeAlone({
  source,
  loader,
  calls,
}: Extract<OpenRequest, { ask: "alone" }>): Promise<WarmCalls | null> {
  const counter = threadCounter(source.root!);
  counter.reseed();
  const batch = await openBatch({ ...source, root: source.root!, suite: source.suite! }, loader);
  if (batch === null) return null;
  try {
    const task = batch.tasks.find(({ name }) => name === source.variant)!;
    return await warmCalls(task, counter, calls);
  } finally {
    await batch.close();
  }
}

/** @param callsWanted the size of a batch. By default, the warm-up's time decides it. */
async function warmCalls(
  task: SuiteTask,
  counter: ThreadCounter,
  callsWanted?: number,
): Promise<WarmCalls> {
  let findsSomething = false;
  let start = runningMs();
  const { call, dispose } = await spiedTask(
    task,
    {
      beforeFirstCall() {
        counter.reseed();
        start = runningMs();
      },
      onResult: (result) => void (findsSomething ||= !isEmpty(result) && result !== false),
    },
    (work) => counter.scripts.unnoted(work),
  );
  try {
    const isSlow = callsWanted === 1 || runningMs() - start > CALL_MS_MAX;
    const limits =
      callsWanted === undefined ? undefined : { ms: ALONE_MS_MAX, callsMax: 2 * callsWanted };
    const calls = isSlow ? 1 : (await callUntilWarm(call, limits)) / 2;
    counter.take("own");
    findsSomething = false;
    const stepsPerCall = async (): Promise<number> => {
      await call(calls);
      return stepsOf(counter.take()) / calls;
    };
    const steps = [await stepsPerCall(), await stepsPerCall()];
    return { calls, stepsMin: Math.min(...steps), stepsMax: Math.max(...steps), findsSomething };
  } finally {
    await dispose();
  }
}
