/**
 * Finds out whether the machine is busy during `hearsay wasm`. A browser does not report how long it waits for a core.
 * So between two measurements this thread spins for a moment, and counts how long it waits itself.
 */
import { mean } from "../../shared/statistics/sum.js";
import { moment, ranShare } from "../timing/waiting.js";

/** Several time slices of the scheduler. */
const SPIN_MS = 40;
/** The least time between two probes, so that they cost at most 2 %. */
const PAUSE_MS = 2000;

export interface BusyProbe {
  /** Wraps the function that announces each measurement. While that is called, nothing else of hearsay runs. */
  readonly before: <Args extends unknown[]>(onStep: (...args: Args) => void) => typeof onStep;
  /** The mean over the samples, or undefined without any. */
  readonly waitedShare: () => number | undefined;
}

export function newBusyProbe(): BusyProbe {
  const shares: number[] = [];
  let dueMs = 0;
  const sample = (): void => {
    const from = moment();
    if (from.ms < dueMs) return;
    while (performance.now() < from.ms + SPIN_MS);
    shares.push(1 - ranShare(from, moment()));
    dueMs = performance.now() + PAUSE_MS;
  };
  return {
    before:
      (onStep) =>
      (...args) => {
        sample();
        onStep(...args);
      },
    waitedShare: () => (shares.length === 0 ? undefined : mean(shares)),
  };
}
