/**
 * Estimates the risk curve: the probability that a paused node causes a false alarm, by pause length. A length counts
 * as safe only if the system's timeouts guarantee it. For other lengths, trials give confidence bounds.
 *
 * Three lengths describe the start of the curve: `safeMs` is guaranteed, `clearMs` is the longest that caused no alarm
 * in the trials, and `harmlessMs`, which lies between them, is where the risk is taken to be 0.
 */
import type { PauseCurve, PausePoint } from "../records/advice/record.js";
import { highestChance } from "../shared/statistics/interval.js";

/** The error rate of each bound. With it, 300 pauses without an alarm show a risk below 1 %. */
const ERROR_RATE = 0.05;
/** The search for the first alarms ends when its bounds differ by this share. */
const PRECISION = 0.03;
/** The number of points between the first alarms and the length at which every pause causes one. */
const RISE_POINTS = 6;
/** Pauses shorter than this fraction of the longest alarm-free pause count as harmless, even without a guarantee. */
const HARMLESS_SHARE = 0.75;

export interface PauseTrials {
  /** The longest pause that the timeouts guarantee to be safe. */
  readonly safeMs: number;
  /** Trials per pause length: initially, on the rising part of the curve, and at most while no alarm occurs. */
  readonly counts: { readonly first: number; readonly rise: number; readonly most: number };
  /** The number of alarms in the first `trials` trials. */
  readonly alarmsAt: (ms: number, trials: number) => Promise<number>;
}

/** A point of the risk curve, with one-sided Clopper-Pearson bounds (1934). */
export function pointOf(ms: number, alarms: number, trials: number): PausePoint {
  const upperBound = (seen: number): number =>
    Number(highestChance(seen, trials, 1 - ERROR_RATE, 1e-7).toPrecision(4));
  return {
    ms,
    alarms,
    trials,
    // The lower bound for an alarm is the complement of the upper bound for no alarm.
    low: Number((1 - upperBound(trials - alarms)).toPrecision(4)),
    high: upperBound(alarms),
  };
}

/** Runs growing batches of trials at one pause length, until an alarm occurs or the maximum is reached. */
export async function testPause(
  { counts, alarmsAt }: PauseTrials,
  ms: number,
): Promise<PausePoint> {
  for (let trials = counts.first; ; trials = Math.min(counts.most, 3 * trials)) {
    const alarms = await alarmsAt(ms, trials);
    if (alarms > 0 || trials >= counts.most) return pointOf(ms, alarms, trials);
  }
}

/** Rounds down to three significant digits, in steps of at most 100 ms. */
function roundDown(ms: number): number {
  const unit = 10 ** Math.max(0, Math.min(2, Math.floor(Math.log10(Math.max(1, ms))) - 2));
  return Math.floor(ms / unit) * unit;
}

/**
 * Searches downwards for the longest alarm-free pause. The returned points start with that pause, unless it is
 * `safeMs`.
 * @param alarmMs a pause length that is known to cause an alarm
 */
export async function firstAlarms(trials: PauseTrials, alarmMs: number): Promise<PausePoint[]> {
  const points: PausePoint[] = [];
  let low = trials.safeMs;
  let high = alarmMs;
  // Step down from `high` by a gap that doubles each time, but never past the midpoint, so this ends as a bisection.
  for (let gap = PRECISION * high; high - low > PRECISION * high; gap *= 2) {
    const next = roundDown(Math.max(high - gap, (low + high) / 2));
    if (next <= low) break;
    const point = await testPause(trials, next);
    points.push(point);
    if (point.alarms === 0) low = next;
    else high = next;
  }
  return points.filter(({ ms }) => ms >= low).sort((a, b) => a.ms - b.ms);
}

/**
 * Adds points on the rising part of the curve.
 * @param known the points so far, shortest pause first
 * @param lastMs the time by which every crash was detected
 * @param untilMs stop after the first point at or beyond this length
 */
export async function withRise(
  trials: PauseTrials,
  known: readonly PausePoint[],
  lastMs: number,
  untilMs = Infinity,
): Promise<PausePoint[]> {
  const alwaysAlarms = ({ alarms, trials: total }: PausePoint): boolean => alarms === total;
  const from = clearMs({ safeMs: trials.safeMs, points: [...known] });
  const to = known.find(alwaysAlarms)?.ms ?? Math.max(lastMs, from);
  const lengths = Array.from(
    { length: RISE_POINTS },
    (_, index) => from + ((to - from) * (index + 1)) / RISE_POINTS,
  );
  const points: PausePoint[] = [];
  const allLengths = new Set([
    ...known.map(({ ms }) => ms),
    ...lengths.map(roundDown).filter((ms) => ms > from),
  ]);
  for (const ms of [...allLengths].sort((a, b) => a - b)) {
    const count = Math.max(trials.counts.rise, known.find((each) => each.ms === ms)?.trials ?? 0);
    const point = pointOf(ms, await trials.alarmsAt(ms, count), count);
    // Drop alarm-free points beyond the first alarms: with so few trials they prove nothing.
    const isKept = point.alarms > 0 || ms <= from;
    if (isKept) points.push(point);
    const isFarEnough = ms >= Math.max(from, untilMs);
    if (alwaysAlarms(point) || (isKept && isFarEnough)) break;
  }
  return points;
}

/** The longest tested pause before the first point with an alarm, or else `safeMs`. */
export function clearMs({ safeMs, points }: Pick<PauseCurve, "safeMs" | "points">): number {
  const first = points.findIndex(({ alarms }) => alarms > 0);
  return (first < 0 ? points.at(-1) : points[first - 1])?.ms ?? safeMs;
}

/**
 * Pauses up to this length count as risk-free. Multiplying a per-stall bound by millions of short stalls would be
 * meaningless.
 */
export function harmlessMs(curve: PauseCurve): number {
  return Math.max(curve.safeMs, roundDown(HARMLESS_SHARE * clearMs(curve)));
}

/** The estimated probability of an alarm (`share`), and its confidence bounds. */
export interface Risk {
  readonly share: number;
  readonly low: number;
  readonly high: number;
}

/** Interpolates the risk at any length. A longer pause is never safer, so the neighbouring points give the bounds. */
export function riskAlong(curve: PauseCurve): (ms: number) => Risk {
  const { points } = curve;
  const fromMs = harmlessMs(curve);
  return (ms) => {
    if (ms <= fromMs) return { share: 0, low: 0, high: 0 };
    const before = points.findLast((point) => point.ms <= ms);
    const after = points.find((point) => point.ms >= ms);
    const shareOf = (point: PausePoint | undefined): number =>
      point ? point.alarms / point.trials : 0;
    const low = before?.low ?? 0;
    // Treat a pause beyond the last point as a crash. An empty curve means that no crash was detected.
    if (after === undefined) return { share: before === undefined ? 0 : 1, low, high: 1 };
    const start = before?.ms ?? fromMs;
    const weight = after.ms === start ? 1 : (ms - start) / (after.ms - start);
    const share = shareOf(before) + weight * (shareOf(after) - shareOf(before));
    return { share, low: Math.min(low, share), high: Math.max(after.high, share) };
  };
}
