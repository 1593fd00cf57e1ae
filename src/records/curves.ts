/**
 * Combines one series from all trials into a curve over time. Trials end at different times, and
 * dropping the finished ones would bias the tail towards slow trials. So a finished trial keeps its
 * last value, and the median stops once it would depend on such values.
 */
import type { TrialRecord } from "./run/record.js";
import type { TimeCurve } from "./sweep/record.js";
import { quantile } from "../shared/statistics/quantile.js";
import { sum } from "../shared/statistics/sum.js";

type Trial = Pick<TrialRecord, "series" | "stopped">;

/**
 * The one series that every trial has. If a trial ends by itself, its last coverage is final: no more nodes can learn.
 */
export const COVERAGE = "coverage";

export function seriesIn({ series }: Trial, name: string): readonly (number | null)[] | undefined {
  const { measures = {} } = series;
  if (Object.hasOwn(measures, name)) return measures[name];
  return name === COVERAGE ? series.coverage : undefined;
}

/** @returns undefined when the trials do not have the series */
export function timeCurve(
  trials: readonly Trial[],
  name: string,
  pointsMax = Infinity,
): TimeCurve | undefined {
  const all = trials.map((trial) => ({ ...trial.series, values: seriesIn(trial, name) ?? [] }));
  if (all.length === 0 || all.some(({ values }) => values.length === 0)) return undefined;
  const ends = all.map(({ time }) => time.at(-1)!);
  // Nothing is known after the end of a trial that was stopped.
  const stops = ends.filter((_, at) => !["coverage", "quiescent"].includes(trials[at]!.stopped));
  const sorted = ends.toSorted((a, b) => a - b);
  const last = stops.reduce((least, end) => Math.min(least, end), sorted.at(-1)!);
  const half = name === COVERAGE ? last : Math.min(last, sorted[sorted.length >> 1]!);
  const times = new Set(all.flatMap(({ time }) => time.filter((each) => each <= last)));
  const steps = all.map(() => 0);
  const curve: TimeCurve = { time: [], median: [], mean: [], low: [], high: [], running: [] };
  for (const time of thinned(times, half, pointsMax)) {
    const values = all.flatMap((trial, at) => {
      while ((trial.time[steps[at]! + 1] ?? Infinity) <= time) steps[at]!++;
      return trial.values[steps[at]!] ?? [];
    });
    // A value such as Infinity is stored as null. The other trials alone would give a wrong median.
    if (values.length < all.length) {
      curve.hasGaps = true;
      continue;
    }
    values.sort((a, b) => a - b);
    curve.time.push(time);
    curve.median.push(time <= half ? exact(quantile(values, 0.5)) : null);
    curve.mean.push(exact(sum(values) / values.length));
    curve.low.push(exact(quantile(values, 0.1)));
    curve.high.push(exact(quantile(values, 0.9)));
    curve.running.push(ends.filter((end) => end >= time).length);
  }
  return curve;
}

/** Removes floating-point noise: 5.200000000000001 becomes 5.2. */
const exact = (value: number): number => Number(value.toPrecision(15));

/** Picks evenly spaced times in ascending order, always including the first, the last and `kept`. */
function thinned(times: ReadonlySet<number>, kept: number, most: number): number[] {
  const all = [...times].sort((a, b) => a - b);
  const stride = Math.ceil(all.length / most) || 1;
  return all.filter((time, at) => at % stride === 0 || at === all.length - 1 || time === kept);
}
