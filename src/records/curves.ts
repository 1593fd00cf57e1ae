/**
 * Combines one series from all trials into a curve over time. Trials end at different times, and
 * dropping the finished ones would bias the tail towards slow trials. So a finished trial keeps its
 * last value, and the median stops once it would depend on such values.
 */
import type { TrialRecord } from "./run/record.js";
import type { TimeCurve } from "./sweep/record.js";
import { quantile } from "../shared/statistics/quantile.js";
import { sum } from "../shared/statistics/sum.js";

/**
 * `series` holds parallel arrays: the ascending times in `time`, and the values at those times in `coverage` and in
 * each of the named `measures`. `stopped` is the reason why the trial ended.
 */
type Trial = Pick<TrialRecord, "series" | "stopped">;

/**
 * The name of the one series that every trial has. If a trial ends by itself, no more nodes can be reached, so its last
 * coverage is final and the median curve need not stop.
 */
export const COVERAGE = "coverage";

export function seriesIn({ series }: Trial, name: string): readonly (number | null)[] | undefined {
  const { measures = {} } = series;
  if (Object.hasOwn(measures, name)) return measures[name];
  return name === COVERAGE ? series.coverage : undefined;
}

/**
 * For each time: the median, the mean, the 10th (`low`) and 90th (`high`) percentiles, and the trials still running.
 * @returns undefined when the trials do not have the series
 */
export function timeCurve(
  trials: readonly Trial[],
  name: string,
  pointsMax = Infinity,
): TimeCurve | undefined {
  const trialSeries = trials.map((trial) => ({
    times: trial.series.time,
    values: seriesIn(trial, name) ?? [],
  }));
  if (trialSeries.length === 0 || trialSeries.some(({ values }) => values.length === 0))
    return undefined;
  const ends = trials.map(endOf).sort((a, b) => a - b);
  // Nothing is known about a trial after it was cut off. So the curve ends at the first cut-off, if there is one.
  const cutOffEnds = trials.filter(wasCutOff).map(endOf);
  const curveEnd = cutOffEnds.reduce((least, end) => Math.min(least, end), ends.at(-1)!);
  const majorityEndedAt = ends[Math.floor(ends.length / 2)]!;
  const medianEnd = name === COVERAGE ? curveEnd : Math.min(curveEnd, majorityEndedAt);
  const allTimes = new Set(
    trialSeries.flatMap(({ times }) => times.filter((time) => time <= curveEnd)),
  );
  // For each trial, the index of its latest point at or before the current time.
  const cursors = trialSeries.map(() => 0);
  const curve: TimeCurve = { time: [], median: [], mean: [], low: [], high: [], running: [] };
  for (const time of thinTimes(allTimes, medianEnd, pointsMax)) {
    const values: number[] = [];
    for (const [index, trial] of trialSeries.entries()) {
      cursors[index] = advanceTo(time, trial.times, cursors[index]!);
      const value = trial.values[cursors[index]] ?? null;
      if (value !== null) values.push(value);
    }
    // A value such as Infinity is stored as null. The other trials alone would give a wrong median.
    if (values.length < trialSeries.length) {
      curve.hasGaps = true;
      continue;
    }
    values.sort((a, b) => a - b);
    curve.time.push(time);
    curve.median.push(time <= medianEnd ? roundOffNoise(quantile(values, 0.5)) : null);
    curve.mean.push(roundOffNoise(sum(values) / values.length));
    curve.low.push(roundOffNoise(quantile(values, 0.1)));
    curve.high.push(roundOffNoise(quantile(values, 0.9)));
    curve.running.push(ends.filter((end) => end >= time).length);
  }
  return curve;
}

function endOf({ series }: Trial): number {
  return series.time.at(-1)!;
}

/** A trial ends by itself when it reaches its target coverage or goes quiet. Any other trial was cut off. */
function wasCutOff({ stopped }: Trial): boolean {
  return stopped !== "coverage" && stopped !== "quiescent";
}

/** Moves an index into `times` forward, to the last entry at or before `time`. */
function advanceTo(time: number, times: readonly number[], startIndex: number): number {
  let index = startIndex;
  while (index + 1 < times.length && times[index + 1]! <= time) index++;
  return index;
}

/** Removes floating-point noise: 5.200000000000001 becomes 5.2. */
const roundOffNoise = (value: number): number => Number(value.toPrecision(15));

/** Picks evenly spaced times in ascending order, always including the first, the last and `requiredTime`. */
function thinTimes(times: ReadonlySet<number>, requiredTime: number, countMax: number): number[] {
  const ascending = [...times].sort((a, b) => a - b);
  const stride = Math.ceil(ascending.length / countMax) || 1;
  return ascending.filter(
    (time, index) =>
      index % stride === 0 || index === ascending.length - 1 || time === requiredTime,
  );
}
