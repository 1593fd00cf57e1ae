/**
 * The clock of everything that is timed on one thread. It stands still while the thread is ready to run but waits for a
 * core, as Linux counts it. Unlike CPU time, it goes on while the thread sleeps, or waits for another thread.
 * Scripts for browsers contain this file too, so it imports nothing of Node.
 */

export interface Moment {
  readonly ms: number;
  /** Waiting time from the beginning of the thread until this moment. */
  readonly waitedNs: number;
}

/** Reading the wait takes microseconds, and a round reads its clock around every call of a kernel. */
const READ_EVERY_MS = 0.5;

const readSchedstat = openSchedstat();

/** Whether the system counts the waits. If not, as on macOS and Windows and in browsers, running time is wall time. */
export const countsWaits = readSchedstat !== undefined;

function openSchedstat(): (() => string) | undefined {
  try {
    const { openSync, readSync } = process.getBuiltinModule("node:fs");
    const file = openSync("/proc/thread-self/schedstat", "r");
    const text = Buffer.alloc(128);
    return () => text.toString("latin1", 0, readSync(file, text, 0, text.length, 0));
  } catch {
    return undefined;
  }
}

/** Total run-queue wait in nanoseconds (the second field of schedstat), or 0 where it is unavailable. */
export function waitedNs(): number {
  return Number(readSchedstat?.().split(" ")[1] ?? 0);
}

/** Kept here, because TypeScript nodes replace the global with their simulated clock. */
// oxlint-disable-next-line no-restricted-globals -- This is the clock that is passed to other code.
const wallClock = performance;
const wallMs = (): number => wallClock.now();

/**
 * Reads the clock and the wait consistently, retrying if the thread was preempted in between, as often happens
 * after a system call. Otherwise a wait just outside the timed code could be subtracted from its time.
 */
export function moment(readWaitedNs = waitedNs, now = wallMs): Moment {
  let before = readWaitedNs();
  for (;;) {
    const ms = now();
    const after = readWaitedNs();
    if (after === before) return { ms, waitedNs: after };
    before = after;
  }
}

/** The running time of this thread, in milliseconds. */
export function runningMs(at = moment()): number {
  return at.ms - at.waitedNs / 1e6;
}

/** Like `runningMs`, for code that reads it very often. A wait of under READ_EVERY_MS may be subtracted that much later. */
export function runningClock(readWaitedNs = waitedNs, now = wallMs): () => number {
  let read = moment(readWaitedNs, now);
  let latestMs = -Infinity;
  return () => {
    let ms = now();
    if (ms - read.ms >= READ_EVERY_MS) {
      read = moment(readWaitedNs, now);
      ms = read.ms;
    }
    latestMs = Math.max(latestMs, ms - read.waitedNs / 1e6);
    return latestMs;
  };
}

/**
 * The one rule for the clock of a timed trial. Several workers get the wall clock: they wait for each other, so their
 * waits cannot be subtracted, and what they lose by competing for cores is a cost of the trial.
 */
export function clockOfTrial(workers: number): { now: () => number; clock?: "running" } {
  return workers === 1 && countsWaits ? { now: runningClock(), clock: "running" } : { now: wallMs };
}

/** Share of the time between two moments in which the thread could run. */
export function ranShare(from: Moment, to: Moment): number {
  const share = 1 - (to.waitedNs - from.waitedNs) / ((to.ms - from.ms) * 1e6);
  // The two clocks may disagree slightly, which can give a share near or below zero. Then ignore the wait.
  return share > 0.01 ? share : 1;
}
