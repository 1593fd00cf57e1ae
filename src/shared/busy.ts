/** The one rule for a busy machine. Every command that measures time stores a share of waiting, and judges it here. */

/** On an idle machine, timed code waits for a core for a few percent of its time at most. */
const WAITED_SHARE_MAX = 0.1;

/** The times of one trial, or the sums over several. */
export interface WaitedTime {
  readonly elapsedMs: number;
  /** The wait for a core. It is a part of `elapsedMs`, unless the clock is "running". */
  readonly waitedMs?: number | undefined;
  readonly clock?: "running" | undefined;
}

export function waitedShareOf({ elapsedMs, waitedMs = 0, clock }: WaitedTime): number {
  return waitedMs / (clock === "running" ? elapsedMs + waitedMs : elapsedMs) || 0;
}

/** @param waitedShare the share of the time in which timed code waited for a core. Undefined if it is unknown. */
export function isBusy(waitedShare: number | undefined): waitedShare is number {
  return waitedShare !== undefined && waitedShare > WAITED_SHARE_MAX;
}
