/**
 * A task may rely on the function of an earlier task, as "get" does after "set". Its own tool has run that function,
 * but a process that times the task has not. This observes its calls in either state, in a child process.
 */
import type { VariantSource } from "../../tasks/processes/messages.js";
import type { Batch } from "../../tasks/suites/collector.js";
import type { SuiteTask } from "../../tasks/suites/task.js";
import { stepsOf } from "../count/messages.js";
import { threadCounter } from "../count/side.js";
import type { ThreadCounter } from "../count/thread.js";
import { callUntilWarm, isEmpty } from "./calls.js";
import { spiedTask } from "./spy.js";

/** What the calls of a task do after a warm-up. */
export interface WarmCalls {
  /** The mean per call. */
  readonly steps: number;
  /** Whether the calls take the same steps, apart from rare ones such as the first after a hook. */
  readonly areAlike: boolean;
  /** Whether some result was neither empty nor false. */
  readonly findsSomething: boolean;
}

/** A slower task is called only once. */
const CALL_MS_MAX = 100;
/** Calls are alike if a further one is within this share of their mean. */
const ALIKE_WITHIN = 0.01;

/** The tasks that this process has called. */
const called = new WeakSet<SuiteTask>();

/**
 * @returns false if the task is too slow to be observed, and null if it is missing
 */
export async function observeCalls(
  { source, isAfterOthers }: { readonly source: VariantSource; readonly isAfterOthers: boolean },
  find: () => Promise<SuiteTask | null>,
  batchOfTask: () => Batch,
): Promise<WarmCalls | false | null> {
  const counter = threadCounter(source.root!);
  counter.reseed();
  const task = await find();
  if (task === null) return null;
  const { tasks } = batchOfTask();
  for (const earlier of isAfterOthers ? tasks.slice(0, tasks.indexOf(task)) : []) {
    // A task that fails gets a row of its own.
    if (!called.has(earlier)) await warmCalls(earlier, counter).catch(() => undefined);
  }
  return warmCalls(task, counter);
}

async function warmCalls(task: SuiteTask, counter: ThreadCounter): Promise<WarmCalls | false> {
  called.add(task);
  let findsSomething = false;
  let start = performance.now();
  const { call, dispose } = await spiedTask(
    task,
    {
      beforeFirstCall: () => void (start = performance.now()),
      onResult: (result) => void (findsSomething ||= !isEmpty(result) && result !== false),
    },
    (work) => counter.scripts.unnoted(work),
  );
  try {
    if (performance.now() - start > CALL_MS_MAX) return false;
    const calls = await callUntilWarm(call);
    counter.take("own");
    findsSomething = false;
    await call(calls);
    const steps = stepsOf(counter.take()) / calls;
    await call(1);
    const areAlike = Math.abs(stepsOf(counter.take()) - steps) <= ALIKE_WITHIN * steps;
    return { steps, areAlike, findsSomething };
  } finally {
    await dispose();
  }
}
