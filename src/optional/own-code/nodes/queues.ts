/**
 * Drains Node's nextTick and promise queues. All nodes share them, so they are emptied before each call into a node
 * returns. That way every callback belongs to the running node, and Node's streams and events work unchanged.
 */
import process from "node:process";
import { setImmediate } from "node:timers";
import { cannotRunNodes, tickCallback } from "./internals.js";

/** Runs all ticks and promise jobs, and reports the rejections that nobody handled. */
export const drain: () => void = tickCallback ?? (() => undefined);

/** Calls `run` from the real event loop, where the queues are empty and can be drained. */
export function outsideMicrotask<T>(run: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        resolve(run());
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
      }
    });
  });
}

const EXPECTED_ORDER = "tick, promise, second promise, late tick, rejection";

/**
 * Checks that draining works. There must be no other "unhandledRejection" listener during this call.
 * @throws InputError if this Node version cannot drain its queues on demand and in the expected order
 */
export function checkQueues(drainAll = drain): void {
  const seen: string[] = [];
  const onRejection = (): void => void seen.push("rejection");
  void Promise.resolve()
    .then(() => {
      seen.push("promise");
      process.nextTick(() => seen.push("late tick"));
    })
    .then(() => seen.push("second promise"));
  process.nextTick(() => seen.push("tick"));
  drainAll();
  // Test rejections only if draining works, or the rejection would crash the process later.
  if (seen.length > 0) {
    process.on("unhandledRejection", onRejection);
    void Promise.reject(new Error("a test of the queues"));
    drainAll();
    process.off("unhandledRejection", onRejection);
  }
  if (seen.join(", ") === EXPECTED_ORDER) return;
  throw cannotRunNodes(
    "process._tickCallback() does not run nextTick and promise callbacks in order",
  );
}
