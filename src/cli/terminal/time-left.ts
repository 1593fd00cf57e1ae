/**
 * Estimates the remaining time of a scenario from its finished trials. The progress of a running
 * trial does not help: it may end at any coverage, and its rounds differ in cost.
 */

/** Two periods with the same number of trials agree when the longer one is at most this many times the shorter one. */
const AGREE = 1.5;

export interface Begun {
  /** When each trial so far has begun, in ms. */
  readonly at: readonly number[];
  /** The number of timed trials on all backends. */
  readonly total: number;
  /** The number of backends. They alternate, and differ in speed. */
  readonly backends: number;
}

/** @returns ms; undefined while the trials so far do not allow a forecast */
export function timeLeft({ at, total, backends }: Begun, now: number): number | undefined {
  const last = at.length - 1;
  // The first trial of each backend includes its warm-up.
  const count = Math.floor((last - backends) / (2 * backends)) * backends;
  if (count < 1 || at.length > total) return undefined;
  const earlier = at[last - count]! - at[last - 2 * count]!;
  const later = at[last]! - at[last - count]!;
  if (Math.max(earlier, later) > AGREE * Math.min(earlier, later)) return undefined;
  const eachMs = (earlier + later) / (2 * count);
  const runningMs = now - at[last]!;
  const leftMs = eachMs * (total - last) - runningMs;
  return runningMs > AGREE * backends * eachMs || leftMs <= 0 ? undefined : leftMs;
}
