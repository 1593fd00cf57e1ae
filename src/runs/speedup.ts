/** WASM's speed-up over TypeScript, from the times of trials with the same seeds. */
import type { RunRecord } from "../records/run/record.js";
import { isBusy, waitedShareOf, type WaitedTime } from "../shared/busy.js";
import { pairedRatio } from "../shared/statistics/interval.js";
import { sum } from "../shared/statistics/sum.js";

export interface BackendTimes extends Omit<WaitedTime, "elapsedMs"> {
  /** One value per trial, in the order of the seeds. Empty if the backend did not run. */
  readonly elapsedMs: readonly number[];
}

/**
 * The speed-up, which is TypeScript's time divided by WASM's, with its confidence interval. It is null if no seed has
 * a time on both. On a busy machine, `waitedShare` is added.
 * @param isInLockstep whether the backends took turns within each trial; it is only noted in the result
 */
export function compareTimes(
  wasm: BackendTimes,
  ts: BackendTimes,
  isInLockstep: boolean,
): Omit<RunRecord["comparison"], "timed"> {
  const pairs = Math.min(wasm.elapsedMs.length, ts.elapsedMs.length);
  const paired = pairedRatio(ts.elapsedMs.slice(0, pairs), wasm.elapsedMs.slice(0, pairs));
  const speedup = paired && { ...paired, ...(isInLockstep && { inLockstep: true as const }) };
  const shareOf = (times: BackendTimes): number =>
    waitedShareOf({ ...times, elapsedMs: sum(times.elapsedMs) });
  const waitedShare = Math.max(shareOf(wasm), shareOf(ts));
  const clock = wasm.clock ?? ts.clock;
  return { speedup, ...(isBusy(waitedShare) && { waitedShare }), ...(clock && { clock }) };
}
