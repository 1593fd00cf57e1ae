/** The main thread imports a file only to list its exports. A timer of that copy would fire without a `create`. */
import { AsyncLocalStorage, createHook } from "node:async_hooks";

/** Clears the timers that `load` has started, and none that the caller's other code starts meanwhile. */
export async function withoutTimers<T>(load: () => Promise<T>): Promise<T> {
  const started: NodeJS.Timeout[] = [];
  const context = new AsyncLocalStorage<typeof started>();
  const hook = createHook({
    init(_id, type, _trigger, timer) {
      if (type === "Timeout") context.getStore()?.push(timer as NodeJS.Timeout);
    },
  }).enable();
  try {
    return await context.run(started, load);
  } finally {
    hook.disable();
    context.disable();
    for (const timer of started) clearTimeout(timer);
  }
}
