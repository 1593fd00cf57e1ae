/** The one rule for a busy machine. Every command that measures time stores a share of waiting, and judges it here. */

/** On an idle machine, timed code waits for a core for a few percent of its time at most. */
const WAITED_SHARE_MAX = 0.1;

/**
 * Each wait that a clock cannot subtract lands on one part of a round. Beyond this share, a short part may seem to take
 * many times as long, or hardly any time.
 */
const PARTS_WAITED_SHARE_MAX = 0.6;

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

export function spoilsParts({
  waitedShare = 0,
  clock,
}: Pick<WaitedTime, "clock"> & { readonly waitedShare?: number | undefined }): boolean {
  return clock !== "running" && waitedShare > PARTS_WAITED_SHARE_MAX;
}
