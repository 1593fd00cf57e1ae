/**
 * Checks a verdict from step counts against a few rounds of timing ("the clock"). Counts alone miss the cost of
 * built-in functions, bulk instructions, garbage collection and deoptimisation.
 *
 * A row has its counts in `work`, and its timing in `rounds`. Every change in this file is a log ratio, except a
 * verdict's `floor`.
 */
import type { TimingRow, Verdict } from "../../records/timing/record.js";
import { CLOCK_TOLERANCE, isSameWork } from "../../records/timing/work.js";
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import { intervalOf, trimmedEstimate, type MeanEstimate } from "../../shared/statistics/margin.js";
import { quadLogRatio, roundLogRatio } from "../../shared/statistics/quads.js";
import { median, medianError } from "../../shared/statistics/quantile.js";
import { CLEAR_ROUNDS_MAX, clearChange } from "./clear.js";

/** The threshold for a doubled time, lowered by 10 % to allow for the noise of a few rounds. */
const DOUBLING = Math.log(1.8);
/** Rows that seem this much slower get more rounds, because they may be a doubling. */
const NEAR_DOUBLING = Math.log(1.6);
/** Steps vary in cost, so the timing only has to show half of the counted change, capped at this value. */
const REQUIRED_CHANGE_MAX = Math.log(1.2);
/** Before its last round, the clock contradicts the counts only with this one-sided confidence. */
const EARLY_LEVEL = 0.99;

export interface Checked {
  readonly verdict: Verdict;
  /** Whether the row needs another round. */
  readonly isOpen: boolean;
}

type Range = readonly [low: number, high: number];

/** true for a counted row whose code or inputs may have changed. */
export function needsClock({ kind, status, work, rival }: TimingRow): boolean {
  return (
    kind === "count" &&
    status === "measured" &&
    work !== undefined &&
    !isSameWork(work) &&
    rival === undefined
  );
}

/**
 * A proven doubling of the time is a regression, whatever the counts say. Otherwise the verdict of the counts stands if
 * the timing agrees with it, and is inconclusive if not.
 * @param counted the verdict that the counts alone give
 * @param level the significance level of the early tests for a large change (clear.ts)
 */
export function checkedByClock(row: TimingRow, counted: Verdict, level: number): Checked {
  const logRatios = row.rounds.map(roundLogRatio);
  // The changes of time that would agree with the counts. It is null if the counts were inconclusive themselves.
  const range = consistentTimeRange(counted);
  // Without any timing, the counts cannot decide the row.
  if (logRatios.length === 0) {
    if (range === null) return { verdict: counted, isOpen: true };
    const note = row.note ?? "not timed";
    return { verdict: { ...counted, state: "inconclusive", note }, isOpen: true };
  }

  // Look for a doubled time that the counts missed. While one is possible, the row gets more rounds.
  // A "clear" change is so large that a few rounds prove it. CLEAR_ROUNDS_MAX is the last round that tests for one.
  const isLast = logRatios.length >= CLEAR_ROUNDS_MAX;
  const medianChange = median(logRatios);
  // The counts explain the slowdown if they already report at least half of it.
  const isExplained = counted.state === "regressed" && counted.delta! >= medianChange / 2;
  const clear = clearChange(logRatios, { floor: counted.floor, level });
  if (!isExplained && clear?.state === "regressed" && clear.estimate.mean >= DOUBLING) {
    const note = `${describeChanges(counted, clear.estimate.mean)}: a confirmed doubling`;
    return { verdict: clockVerdict(counted, "regressed", note, clear.estimate), isOpen: false };
  }
  const mayDouble = !isExplained && !isLast && medianChange >= NEAR_DOUBLING;

  // The verdict of the counts stands if it is inconclusive anyway, or if the timing agrees with it.
  if (range === null) return { verdict: counted, isOpen: mayDouble };
  const finding = compareWithClock(row, range, counted);
  if (finding === "agrees") return { verdict: counted, isOpen: mayDouble };

  // Otherwise report the change of time as inconclusive. One round gives a plain number, with no error.
  const estimate = logRatios.length > 1 ? trimmedEstimate(logRatios) : medianChange;
  const why =
    finding === "open" ? "too few rounds" : "the counts do not explain the change in time";
  const timeChange = typeof estimate === "number" ? estimate : estimate.mean;
  const note = `${describeChanges(counted, timeChange)}: ${why}`;
  const verdict = clockVerdict(counted, "inconclusive", note, estimate);
  return { verdict, isOpen: finding === "open" || mayDouble };
}

/**
 * Whether a row that ran no edited function ("unedited") can pass early, because its rounds so far support its equal
 * counts. A timing that is too noisy to tell does not pass. The metric "wall" is wall-clock time.
 */
export function passesShortTiming(row: TimingRow): boolean {
  if (row.work?.isUnedited !== true || row.metric !== "wall" || row.rounds.length === 0)
    return false;
  const margin = Math.log1p(row.verdict.floor);
  const logRatios = row.rounds.map(roundLogRatio);
  // The comparison below tolerates some noise. That must not excuse a change that every round shows.
  const isAlwaysSlower = Math.min(...logRatios) > margin;
  const isAlwaysFaster = Math.max(...logRatios) < -margin;
  if (isAlwaysSlower || isAlwaysFaster) return false;
  // Equal counts amount to the verdict "equivalent", so test the timing against that verdict.
  const equal: Verdict = { ...row.verdict, state: "equivalent" };
  // With `roundsMax` set to Infinity, an unclear timing stays open instead of passing after the last round.
  return compareWithClock(row, consistentTimeRange(equal)!, equal, Infinity) === "agrees";
}

/**
 * The changes of time that agree with a verdict from counts, or null if the counts were inconclusive. Each range is
 * widened by CLOCK_TOLERANCE, the amount by which two builds of identical code can differ. The verdict's `delta` is
 * the change of the step count.
 */
function consistentTimeRange({ state, delta, floor }: Verdict): Range | null {
  const changeMin = Math.min(Math.abs(delta ?? 0) / 2, REQUIRED_CHANGE_MAX) - CLOCK_TOLERANCE;
  if (state === "regressed") return [changeMin, Infinity];
  if (state === "improved") return [-Infinity, -changeMin];
  const changeMax = Math.log1p(floor) + CLOCK_TOLERANCE;
  return state === "equivalent" ? [-changeMax, changeMax] : null;
}

/** "open" means that more rounds are needed. */
type Finding = "agrees" | "disagrees" | "open";

/**
 * Tests whether the change of time lies in `range`, the range that agrees with the `counted` verdict.
 * @param roundsMax after this many rounds, the counts stand unless the clock contradicts them
 */
function compareWithClock(
  row: TimingRow,
  range: Range,
  counted: Verdict,
  roundsMax = CLEAR_ROUNDS_MAX,
): Finding {
  const logRatios = row.rounds.map(roundLogRatio);
  if (logRatios.length === 1) {
    if (row.rounds[0]!.evidence?.isInTurns) return "open";
    // A round consists of repeated comparisons ("quads"), whose spread gives its error. One steady round can confirm
    // equivalence. A change requires a second round, which runs in new processes.
    const halfWidth = 3 * medianError(row.rounds[0]!.quads.map(quadLogRatio));
    const isSteadyInside = isInside(range, logRatios[0]!, halfWidth);
    return counted.state === "equivalent" && isSteadyInside ? "agrees" : "open";
  }
  if (logRatios.every((value) => isInside(range, value))) return "agrees";
  if (logRatios.length < 3) return "open";
  const mayContinue = logRatios.length < roundsMax;
  return compareMean(trimmedEstimate(logRatios), range, counted, mayContinue);
}

/** Decides by the confidence interval of the rounds' mean, for rounds that do not all lie in `range`. */
function compareMean(
  { mean, standardError, count: sampleSize }: MeanEstimate,
  range: Range,
  { state, floor }: Verdict,
  mayContinue: boolean,
): Finding {
  const halfWidthAt = (level: number): number =>
    studentTQuantile(level, sampleSize - 1) * standardError;
  const halfWidth95 = halfWidthAt(0.95);
  // The timing also agrees if it proves a change in the counted direction, even a smaller one than expected.
  const sign = state === "regressed" ? 1 : state === "improved" ? -1 : 0;
  const provesCountedDirection = sign * mean - halfWidth95 > Math.log1p(floor);
  if (isInside(range, mean, halfWidth95) || provesCountedDirection) return "agrees";
  const [low, high] = range;
  const distanceOutside = Math.max(low - mean, mean - high);
  if (distanceOutside > halfWidthAt(EARLY_LEVEL)) return "disagrees";
  if (mayContinue) return "open";
  // No more rounds will come, so weaker evidence decides: one standard error outside the range contradicts the counts.
  return distanceOutside > standardError ? "disagrees" : "agrees";
}

/** Whether all of `value` ± `halfWidth` lies in the range. */
function isInside([low, high]: Range, value: number, halfWidth = 0): boolean {
  return low <= value - halfWidth && value + halfWidth <= high;
}

/** @param time an estimate, or the change in the only round */
function clockVerdict(
  counted: Verdict,
  state: Verdict["state"],
  note: string,
  time: MeanEstimate | number,
): Verdict {
  const change =
    typeof time === "number"
      ? { delta: time }
      : { delta: time.mean, standardError: time.standardError, ci95: intervalOf(time) };
  return { ...counted, ...change, state, note, reason: "clock" };
}

/** "-99.6 % steps, but +810 % time". */
function describeChanges({ delta }: Verdict, time: number): string {
  return `${delta === null ? "" : `${shortPercent(delta)} steps, but `}${shortPercent(time)} time`;
}

function shortPercent(logRatio: number): string {
  const change = 100 * Math.expm1(logRatio);
  const digits = Math.abs(change) < 100 ? 1 : 0;
  const text = Math.abs(change).toLocaleString("en-US", { maximumFractionDigits: digits });
  return `${change < 0 ? "−" : "+"}${text} %`;
}
