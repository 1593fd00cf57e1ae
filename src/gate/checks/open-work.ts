/**
 * Detects asynchronous work that a task leaves unfinished. It makes calls back to back, as a timed block does, and
 * looks for resources that accumulate with each call. A few are normal: a finished call may still be closing a socket.
 */
import { createHook } from "node:async_hooks";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { isPromise } from "../suites/task.js";

/** The resources that only run JavaScript later. All others are requests to the thread pool or the system. */
const CALLBACKS: Readonly<Record<string, string>> = {
  PROMISE: "promises",
  Microtask: "microtasks",
  TickObject: "process.nextTick callbacks",
  Immediate: "setImmediate callbacks",
  Timeout: "timers",
};
/** Pending resources per call that count as accumulating. It is below 1, because the earliest may have finished. */
const ACCUMULATED_SHARE = 0.75;
/** Late callbacks are reported once their steps exceed this share of the calls' own steps. */
const STEPS_SHARE_MIN = 0.2;
/** How long to wait for a callback: on an idle process, and while its threads work. `step` is the polling interval. */
const WAIT_MS = { idle: 250, busy: 5000, step: 10 };

/**
 * @param takeSteps returns the step count since it was last called
 * @returns the kind of unfinished work, or null if there is none
 */
export async function openWork(
  call: (count: number) => unknown,
  calls: number,
  takeSteps: () => number,
): Promise<string | null> {
  // Async id -> type, for each resource that had not called back when the calls returned.
  const open = new Map<number, string>();
  const calledBackLate: string[] = [];
  // The calls run, then the microtasks that they left, and then this function waits for late callbacks.
  let phase: "calls" | "microtasks" | "waiting" = "calls";
  const hook = createHook({
    // Resources from the microtasks count too, because a dropped promise may start its request after an await.
    init: (id, type) => void (phase !== "waiting" && open.set(id, type)),
    // Runs before each callback. One that comes during the calls is finished work, and any later one is late.
    before(id) {
      if (phase === "calls") open.delete(id);
      else if (open.has(id)) calledBackLate.push(open.get(id)!);
    },
  });
  // A timer of earlier calls may be due, and its steps must not count.
  await sleep(WAIT_MS.step);
  takeSteps();
  hook.enable();
  try {
    const pending = call(calls);
    if (isPromise(pending)) await pending;
    const steps = takeSteps();
    phase = "microtasks";
    await nextTurn();
    phase = "waiting";
    const accumulated = [...Map.groupBy(open.values(), (type) => type)]
      .filter(([, { length }]) => length >= ACCUMULATED_SHARE * calls)
      .map(([type]) => type);
    // Accumulated resources count only if they call back. The requests of pbkdf2Sync and a debounce's timers do not.
    const hasCalledBack = (type: string): boolean => {
      const isRequest = !(type in CALLBACKS);
      const callbacksNeeded = isRequest ? 1 : ACCUMULATED_SHARE * calls;
      return calledBackLate.filter((each) => each === type).length >= callbacksNeeded;
    };
    // Do not wait for promises: one that has no handler never calls back.
    await waitFor(() => accumulated.every((type) => type === "PROMISE" || hasCalledBack(type)));
    const found = accumulated.filter(hasCalledBack);
    const request = found.find((type) => !(type in CALLBACKS));
    if (request !== undefined) return `requests (${request})`;
    const isSignificant = takeSteps() > STEPS_SHARE_MIN * steps;
    return found.length > 0 && isSignificant ? CALLBACKS[found.at(-1)!]! : null;
  } finally {
    hook.disable();
  }
}

/** Polls until `isDone` or a timeout. The timeout is longer while the process uses over a quarter of a core. */
async function waitFor(isDone: () => boolean): Promise<void> {
  const start = performance.now();
  let isBusy = false;
  while (!isDone()) {
    if (performance.now() - start > (isBusy ? WAIT_MS.busy : WAIT_MS.idle)) return;
    const before = process.cpuUsage();
    await sleep(WAIT_MS.step);
    const cpuMs = process.cpuUsage(before).user / 1e3;
    isBusy = cpuMs > WAIT_MS.step / 4;
  }
}
