/** WASM's speed-up over TypeScript, from the wall times of trials with the same seeds. */
import type { RunRecord } from "../../records/run/record.js";
import { isBusy } from "../../shared/busy.js";
import { pairedRatio, type Interval } from "../../shared/statistics/interval.js";
import { sum } from "../../shared/statistics/sum.js";

export interface BackendTimes {
  /** One value per trial, in the order of the seeds. Empty if the backend did not run. */
  readonly elapsedMs: readonly number[];
  /** The part of all these trials that was spent waiting for a core. */
  readonly waitedMs: number;
}

/**
 * The speed-up, which is TypeScript's time divided by WASM's, with its confidence interval. It is null if no seed has
 * a time on both. On a busy machine the interval is widened, and `waitedShare` is added.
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
  const waitedShare = Math.max(waitedShareOf(wasm), waitedShareOf(ts));
  if (!isBusy(waitedShare)) return { speedup };
  if (speedup === null) return { speedup, waitedShare };
  return { speedup: { ...speedup, ci95: widen(speedup.ci95, wasm, ts) }, waitedShare };
}

function waitedShareOf({ elapsedMs, waitedMs }: BackendTimes): number {
  return waitedMs === 0 ? 0 : waitedMs / sum(elapsedMs);
}

/**
 * Widens the confidence interval to include the ratio that trials would have had without waiting for a core. Longer
 * trials are interrupted more often, so waiting biases the ratio instead of only adding noise. The waiting time cannot
 * simply be subtracted, because threads also wait for each other.
 */
function widen([low, high]: Interval, wasm: BackendTimes, ts: BackendTimes): Interval {
  if (low === null || high === null) return [low, high];
  const tsRunningShare = 1 - waitedShareOf(ts);
  const wasmRunningShare = 1 - waitedShareOf(wasm);
  // The ratio is lowest if only TypeScript's time, the numerator, shrinks to the part that it spent running. It is
  // highest if only WASM's time, the denominator, does. A null end is unknown.
  const widenedLow = low * tsRunningShare;
  const widenedHigh = wasmRunningShare > 0 ? high / wasmRunningShare : null;
  return [widenedLow, widenedHigh];
}
