/**
 * Measures how long the main thread waited for a CPU, as reported by Linux. Other programs cause these waits, so they
 * are subtracted from a benchmark's time.
 */
import { waitedNs as totalWaitedNs } from "../../../shared/core-wait.js";

export interface Moment {
  readonly ms: number;
  /** Waiting time from the beginning of the process until this moment. */
  readonly waitedNs: number;
}

/**
 * Reads the clock and the CPU wait time consistently, retrying if the thread was preempted in between, as often happens
 * after a system call. Otherwise a wait just outside the timed code could be subtracted from its time.
 */
export function moment(readWaitedNs = totalWaitedNs): Moment {
  let before = readWaitedNs();
  for (;;) {
    const ms = performance.now();
    const after = readWaitedNs();
    if (after === before) return { ms, waitedNs: after };
    before = after;
  }
}

/** The clock of benchmarks, in milliseconds. It stands still while the main thread waits for a processor. */
export function runningMs({ ms, waitedNs } = moment()): number {
  return ms - waitedNs / 1e6;
}

/** Share of the time between two moments in which the thread could run. */
export function ranShare(from: Moment, to: Moment): number {
  const share = 1 - (to.waitedNs - from.waitedNs) / ((to.ms - from.ms) * 1e6);
  // The two clocks may disagree slightly, which can give a share near or below zero. Then ignore the wait.
  return share > 0.01 ? share : 1;
}
