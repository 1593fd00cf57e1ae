/**
 * Estimates the risk curve: for each length of a pause (a freeze of one node), the probability of a false alarm, in
 * which the other nodes take that node for dead. A point of the curve holds the trials of one length. For example:
 *
 *     up to  900 ms (`safeMs`)       the system's timeouts guarantee that there is no alarm
 *     up to 1500 ms (`harmlessMs`)   the risk is assumed to be 0
 *     up to 2000 ms (`clearMs`)      the trials had no alarm, so the risk is below a confidence bound
 *     up to 3000 ms                  the rising part of the curve: more and more trials have an alarm
 *     longer                         every trial has an alarm
 */
import type { PauseCurve, PausePoint } from "../records/record.js";
import { highestChance } from "../../../shared/statistics/interval.js";

/** The error rate of each bound. With it, 300 pauses without an alarm show a risk below 1 %. */
const ERROR_RATE = 0.05;
/** The search for the first alarms ends when its bounds differ by this share. */
const PRECISION = 0.03;
/** The number of points between the first alarms and the length at which every pause causes one. */
const RISE_POINTS = 6;
/** Pauses shorter than this fraction of the longest alarm-free pause count as harmless, even without a guarantee. */
const HARMLESS_SHARE = 0.75;

/** Runs the trials with pauses for one configuration. */
export interface PauseTrials {
  /** The longest pause that the timeouts guarantee to be safe. */
  readonly safeMs: number;
  /** Numbers of trials per pause length. */
  readonly counts: {
    /** The size of the first batch. */
    readonly first: number;
    /** The number for a point on the rising part of the curve. */
    readonly rise: number;
    /** The number after which a length counts as alarm-free. */
    readonly most: number;
  };
  /** The number of alarms in the first `trials` trials with a pause of `ms`. */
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

/** Rounds down to three significant digits, but in units of 1 to 100 ms: 1234 gives 1230, and 123456 gives 123400. */
function roundDown(ms: number): number {
  const digits = Math.floor(Math.log10(Math.max(1, ms))) + 1;
  const droppedDigits = Math.max(0, Math.min(2, digits - 3));
  const unit = 10 ** droppedDigits;
  return Math.floor(ms / unit) * unit;
}

/**
 * Finds the length at which alarms begin, by narrowing the range between `safeMs` and `alarmMs`.
 * @param alarmMs a pause length that is known to cause an alarm
 * @returns in order of length: the longest tested point without an alarm, if any, and the tested points with alarms
 */
export async function firstAlarms(runner: PauseTrials, alarmMs: number): Promise<PausePoint[]> {
  const points: PausePoint[] = [];
  let low = runner.safeMs;
  let high = alarmMs;
  // Step down from `high` by a gap that doubles each time, but never past the midpoint, so this ends as a bisection.
  for (let gap = PRECISION * high; high - low > PRECISION * high; gap *= 2) {
    const next = roundDown(Math.max(high - gap, (low + high) / 2));
    if (next <= low) break;
    const point = await testPause(runner, next);
    points.push(point);
    if (point.alarms === 0) low = next;
    else high = next;
  }
  return points.filter(({ ms }) => ms >= low).sort((a, b) => a.ms - b.ms);
}

/**
 * Adds evenly spaced points on the rising part of the curve. It ends at the first point where every trial has an alarm.
 * @param known the points so far, shortest pause first
 * @param slowestDetectionMs the time by which every crash was detected. A longer pause is sure to cause an alarm.
 * @param untilMs stop after the first point at or beyond this length
 */
export async function withRise(
  runner: PauseTrials,
  known: readonly PausePoint[],
  slowestDetectionMs: number,
  untilMs = Infinity,
): Promise<PausePoint[]> {
  const alwaysAlarms = ({ alarms, trials }: PausePoint): boolean => alarms === trials;
  const riseStartMs = clearMs({ safeMs: runner.safeMs, points: [...known] });
  const riseEndMs = known.find(alwaysAlarms)?.ms ?? Math.max(slowestDetectionMs, riseStartMs);
  const lengths = new Set([...known.map(({ ms }) => ms), ...riseLengths(riseStartMs, riseEndMs)]);
  const points: PausePoint[] = [];
  for (const ms of [...lengths].sort((a, b) => a - b)) {
    const trialsSoFar = known.find((each) => each.ms === ms)?.trials ?? 0;
    const trials = Math.max(runner.counts.rise, trialsSoFar);
    const point = pointOf(ms, await runner.alarmsAt(ms, trials), trials);
    // Drop alarm-free points beyond the first alarms: with so few trials they prove nothing.
    const isKept = point.alarms > 0 || ms <= riseStartMs;
    if (isKept) points.push(point);
    const isFarEnough = ms >= Math.max(riseStartMs, untilMs);
    if (alwaysAlarms(point) || (isKept && isFarEnough)) break;
  }
  return points;
}

/** Up to RISE_POINTS evenly spaced and rounded lengths, after `startMs` and up to `endMs`. */
function riseLengths(startMs: number, endMs: number): number[] {
  const lengths = Array.from(
    { length: RISE_POINTS },
    (_, index) => startMs + ((endMs - startMs) * (index + 1)) / RISE_POINTS,
  );
  return lengths.map(roundDown).filter((ms) => ms > startMs);
}

/** The longest tested pause before the first point with an alarm, or else `safeMs`. */
export function clearMs({ safeMs, points }: Pick<PauseCurve, "safeMs" | "points">): number {
  const firstWithAlarm = points.findIndex(({ alarms }) => alarms > 0);
  const alarmFree = firstWithAlarm < 0 ? points : points.slice(0, firstWithAlarm);
  return alarmFree.at(-1)?.ms ?? safeMs;
}

/**
 * Pauses up to this length count as risk-free. Trials alone never show a risk of 0, and a real cluster has millions of
 * short pauses. Even a small upper bound on the risk of each would add up to a meaningless total.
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
    // A pause beyond the last point is treated as a crash, which always causes an alarm. The exception is a curve
    // without points: there, not even a crash was detected.
    if (after === undefined) return { share: before === undefined ? 0 : 1, low, high: 1 };
    const start = before?.ms ?? fromMs;
    const weight = after.ms === start ? 1 : (ms - start) / (after.ms - start);
    const share = shareOf(before) + weight * (shareOf(after) - shareOf(before));
    return { share, low: Math.min(low, share), high: Math.max(after.high, share) };
  };
}
