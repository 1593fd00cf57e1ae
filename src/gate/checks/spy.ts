/** Prepares a user's task so that a check sees its first call and its results. */
import { prepareTask, type SuiteTask } from "../suites/task.js";

export interface Spy {
  /** Called after the task's setup. */
  beforeFirstCall(): void;
  /** Gets the result of each call. For a promise, that is its value. */
  onResult(result: unknown): void;
}

export interface SpiedTask {
  /** Makes calls in the loop that also times them. A promise is returned only if the loop awaits the calls. */
  readonly call: (count: number) => unknown;
  readonly dispose: () => Promise<void>;
}

/**
 * Wraps the task with the spy and prepares it, which makes the first call.
 * @param unnoted compiles the calling loop so that its code is left out of the step counts
 */
export async function spiedTask(
  task: SuiteTask,
  spy: Spy,
  unnoted = <T>(compile: () => T): T => compile(),
): Promise<SpiedTask> {
  let isFirst = true;
  const onResult = (result: unknown): void => spy.onResult(result);
  const spied = (run: SuiteTask["run"]) =>
    function (this: unknown): unknown {
      if (isFirst) spy.beforeFirstCall();
      isFirst = false;
      const result = run.call(this);
      // The loop reports a rejection.
      if (result instanceof Promise) result.then(onResult, () => undefined);
      else onResult(result);
      return result;
    };
  const start: SuiteTask["start"] = async () => {
    const started = (await task.start?.()) ?? {};
    return { ...started, run: spied(started.run ?? task.run) };
  };
  // A digest is not part of a timed call, and it may read an iterator.
  const { digest: _, ...options } = task.options;
  const variant = await prepareTask({ ...task, options, start });
  const loop = unnoted(() => variant.loop());
  return { call: (count) => loop(variant.run, count), dispose: () => variant.dispose() };
}
