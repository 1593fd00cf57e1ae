/**
 * Estimates the remaining time of a scenario from its finished trials. The progress of a running
 * trial does not help: it may end at any coverage, and its rounds differ in cost.
 */

/** A forecast needs a steady pace. Times that should be equal may differ by at most this factor. */
const AGREEMENT_RATIO = 1.5;

export interface Begun {
  /** When each trial so far has begun, in ms. */
  readonly at: readonly number[];
  /** The number of timed trials on all backends. */
  readonly total: number;
  /** The number of backends. They alternate, and differ in speed. */
  readonly backends: number;
}

/** @returns ms; undefined while the trials so far do not allow a forecast */
export function timeLeft({ at: begunAt, total, backends }: Begun, now: number): number | undefined {
  // The last trial that has begun is still running.
  const finished = begunAt.length - 1;
  // Split the finished trials into an earlier and a later period of `periodTrials` each, a multiple of the number of
  // backends. Leave out the first trial of each backend, which includes its warm-up.
  const periodTrials = Math.floor((finished - backends) / (2 * backends)) * backends;
  const isPastTimedTrials = begunAt.length > total;
  if (periodTrials < 1 || isPastTimedTrials) return undefined;
  const earlierStart = begunAt[finished - 2 * periodTrials]!;
  const laterStart = begunAt[finished - periodTrials]!;
  const runningStart = begunAt[finished]!;
  const earlierMs = laterStart - earlierStart;
  const laterMs = runningStart - laterStart;
  if (Math.max(earlierMs, laterMs) > AGREEMENT_RATIO * Math.min(earlierMs, laterMs))
    return undefined;
  const trialMs = (earlierMs + laterMs) / (2 * periodTrials);
  const runningMs = now - runningStart;
  const leftMs = trialMs * (total - finished) - runningMs;
  // `trialMs` is a mean over the backends, so a trial of the slowest one may take up to `backends` times as long.
  const isOverdue = runningMs > AGREEMENT_RATIO * backends * trialMs;
  return isOverdue || leftMs <= 0 ? undefined : leftMs;
}
