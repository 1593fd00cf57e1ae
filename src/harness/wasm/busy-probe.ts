/**
 * Finds out whether the machine is busy during `hearsay wasm`. A browser does not report how long it waits for a core.
 * So between two measurements this thread spins for a moment, and counts how long it waits itself.
 */
import { probedWaitShare } from "../../shared/core-wait.js";
import { mean } from "../../shared/statistics/sum.js";

export interface BusyProbe {
  /** Wraps the function that announces each measurement. While that is called, nothing else of hearsay runs. */
  readonly before: <Args extends unknown[]>(onStep: (...args: Args) => void) => typeof onStep;
  /** The mean over the samples, or undefined without any. */
  readonly waitedShare: () => number | undefined;
}

export function newBusyProbe(): BusyProbe {
  const shares: number[] = [];
  return {
    before:
      (onStep) =>
      (...args) => {
        shares.push(probedWaitShare(() => performance.now()));
        onStep(...args);
      },
    waitedShare: () => (shares.length === 0 ? undefined : mean(shares)),
  };
}
