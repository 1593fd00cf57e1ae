/**
 * Detects asynchronous work that a benchmark task leaves unfinished. It calls the task back to back, as a timing does,
 * and looks for async resources (promises, timers, I/O requests) that accumulate with each call and call back later.
 * A few such resources are normal: a finished call may still be closing a socket.
 */
import { createHook } from "node:async_hooks";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { isPromise } from "../../tasks/suites/task.js";

/**
 * The types of resource that only schedule JavaScript, by their async_hooks name, with their wording in a warning.
 * Every other type is a "request", whose work is done by the thread pool or the system.
 */
const SCHEDULING_TYPES: Readonly<Record<string, string>> = {
  PROMISE: "promises",
  Microtask: "microtasks",
  TickObject: "process.nextTick callbacks",
  Immediate: "setImmediate callbacks",
  Timeout: "timers",
};
const isRequest = (type: string): boolean => !(type in SCHEDULING_TYPES);

/** A type accumulates if this many of its resources stay open per call. It is below 1, as the first may be done. */
const OPEN_PER_CALL_MIN = 0.75;
/** Scheduled JavaScript is reported once its steps exceed this share of the calls' own steps. */
const STEPS_SHARE_MIN = 0.2;
/** How long to wait for a callback: on an idle process, and while its threads work. */
const WAIT_MS = { idle: 250, busy: 5000 };
const POLL_MS = 10;

/**
 * Calls the task, and waits to see what it left unfinished.
 * @param call calls the task `count` times
 * @param calls the number of calls to make
 * @param takeSteps returns the steps (executed JavaScript tokens and WASM instructions) since it was last called
 * @returns the kind of unfinished work, such as "timers", or null if there is none
 */
export async function openWork(
  call: (count: number) => unknown,
  calls: number,
  takeSteps: () => number,
): Promise<string | null> {
  // Async id -> type, for each resource that is open: it had not called back when the calls returned.
  const open = new Map<number, string>();
  // The type of an open resource, for each time that one called back after the calls had returned.
  const lateCallbacks: string[] = [];
  // The calls run, then the microtasks that they left, and then this function waits for late callbacks.
  let phase: "calls" | "microtasks" | "waiting" = "calls";
  const hook = createHook({
    // Resources from the microtasks count too, because a dropped promise may start its request after an await.
    init(id, type) {
      if (phase !== "waiting") open.set(id, type);
    },
    // Runs before each callback. One that comes during the calls is finished work, and any later one is late.
    before(id) {
      if (phase === "calls") open.delete(id);
      else if (open.has(id)) lateCallbacks.push(open.get(id)!);
    },
  });
  // Let any due timer of earlier calls fire, and discard its steps.
  await sleep(POLL_MS);
  takeSteps();
  hook.enable();
  try {
    const pending = call(calls);
    if (isPromise(pending)) await pending;
    const callSteps = takeSteps();
    phase = "microtasks";
    await nextTurn();
    phase = "waiting";

    const countMin = OPEN_PER_CALL_MIN * calls;
    const accumulated = frequentTypes(open.values(), countMin);
    // An open resource is unfinished work only if it calls back. Some never do, such as the request of a synchronous
    // function (pbkdf2Sync), or the timers that a debounce cancels.
    const hasCalledBack = (type: string): boolean => {
      const callbacksNeeded = isRequest(type) ? 1 : countMin;
      return lateCallbacks.filter((each) => each === type).length >= callbacksNeeded;
    };
    // Do not wait for promises: one that has no handler never calls back.
    await waitFor(() => accumulated.every((type) => type === "PROMISE" || hasCalledBack(type)));
    const unfinishedTypes = accumulated.filter(hasCalledBack);

    // The work of a request takes no steps, so a request is always reported.
    const request = unfinishedTypes.find(isRequest);
    if (request !== undefined) return `requests (${request})`;
    const lateSteps = takeSteps();
    const isSignificant = lateSteps > STEPS_SHARE_MIN * callSteps;
    if (unfinishedTypes.length === 0 || !isSignificant) return null;
    // Of several types, name the one that appeared last, such as the timer that a promise waits for.
    return SCHEDULING_TYPES[unfinishedTypes.at(-1)!]!;
  } finally {
    hook.disable();
  }
}

/** The types that occur at least `countMin` times, in the order of their first occurrence. */
function frequentTypes(types: Iterable<string>, countMin: number): string[] {
  return [...Map.groupBy(types, (type) => type)]
    .filter(([, occurrences]) => occurrences.length >= countMin)
    .map(([type]) => type);
}

/** Polls until `isDone` or a timeout. The timeout is longer while the process uses over a quarter of a core. */
async function waitFor(isDone: () => boolean): Promise<void> {
  const start = performance.now();
  let isBusy = false;
  while (!isDone()) {
    if (performance.now() - start > (isBusy ? WAIT_MS.busy : WAIT_MS.idle)) return;
    const before = process.cpuUsage();
    await sleep(POLL_MS);
    const cpuMs = process.cpuUsage(before).user / 1e3;
    isBusy = cpuMs > POLL_MS / 4;
  }
}
