/** Wraps a user's benchmark task, so that a check for flaws can act before its first call and see every result. */
import { prepareTask, type SuiteTask } from "../../tasks/suites/task.js";

export interface Spy {
  /** Called after the task's setup. */
  beforeFirstCall(): void;
  /** Gets the result of each call. For a promise, that is its value. */
  onResult(result: unknown): void;
}

export interface SpiedTask {
  /** Calls the task `count` times, in the same loop that a timing uses. It returns a promise if the task is async. */
  readonly call: (count: number) => unknown;
  readonly dispose: () => Promise<void>;
}

/**
 * Wraps the task with the spy and prepares it, which makes the first call.
 * @param uncounted runs the compilation of the calling loop. A caller that counts the code which the task executes
 * passes a wrapper that keeps the loop's own code out of the counts.
 */
export async function spiedTask(
  task: SuiteTask,
  spy: Spy,
  uncounted = <T>(compile: () => T): T => compile(),
): Promise<SpiedTask> {
  let isFirstCall = true;
  const onResult = (result: unknown): void => spy.onResult(result);
  const withSpy = (run: SuiteTask["run"]) =>
    function (this: unknown): unknown {
      if (isFirstCall) spy.beforeFirstCall();
      isFirstCall = false;
      const result = run.call(this);
      // The spy ignores a rejected promise, because the calling loop reports it.
      if (result instanceof Promise) result.then(onResult, () => undefined);
      else onResult(result);
      return result;
    };
  // A task's `start` hook runs before its calls, and may replace its `run` function. So the spy is added after it.
  const start: SuiteTask["start"] = async () => {
    const replacements = (await task.start?.()) ?? {};
    return { ...replacements, run: withSpy(replacements.run ?? task.run) };
  };
  // Drop the user's `digest` function, which hashes results. It could consume an iterator that a timed call leaves
  // unread.
  const { digest: _, ...options } = task.options;
  const prepared = await prepareTask({ ...task, options, start });
  const loop = uncounted(() => prepared.loop());
  return { call: (count) => loop(prepared.run, count), dispose: () => prepared.dispose() };
}
