/** Converts time series (records/curves.ts) into chart lines: the median, with a 10th to 90th percentile band. */
import { COVERAGE, timeCurve } from "../../../../records/curves.js";
import type { TrialRecord } from "../../../../records/run/record.js";
import type { TimeCurve } from "../../../../records/sweep/record.js";

/** A line as a chart draws it. */
export interface Curve {
  readonly points: [x: number, y: number][];
  /** Only with two or more trials. */
  readonly band?: [x: number, low: number, high: number][];
}

/** A chart as wide as a page cannot show more points, so no more are embedded. */
export const POINTS_MAX = 240;

/**
 * @param curve statistics over the trials, in parallel arrays: `low[i]` and `high[i]` are the percentiles at `time[i]`
 * @param values the array of `curve` to draw as the line: its median or its mean
 */
export function curveLine(curve: TimeCurve, values: TimeCurve["median"], hasBand: boolean): Curve {
  const { time, low, high } = curve;
  const points = values.flatMap((y, at): Curve["points"] =>
    y === null ? [] : [[time[at]!, roundForPlot(y)]],
  );
  if (!hasBand) return { points };
  return {
    points,
    band: time.map((x, at) => [x, roundForPlot(low[at]!), roundForPlot(high[at]!)]),
  };
}

/** The curve of a named series, by default the share of informed nodes. Empty if the trials did not record it. */
export function seriesCurve(trials: Parameters<typeof timeCurve>[0], name = COVERAGE): Curve {
  const curve = timeCurve(trials, name, POINTS_MAX);
  return curve === undefined ? { points: [] } : curveLine(curve, curve.median, trials.length > 1);
}

/** Share of nodes not informed yet, over time. */
export function remainingCurve(trials: readonly TrialRecord[]): Curve {
  const invertedTrials = trials.map(({ series, stopped }) => {
    const uninformed = series.coverage.map((share) => 1 - share);
    return { stopped, series: { ...series, coverage: uninformed } };
  });
  return seriesCurve(invertedTrials);
}

/** Rumor messages sent per node, per round or per second. */
export function trafficCurve(
  trials: readonly TrialRecord[],
  { nodes, perSecond }: { nodes: number; perSecond: boolean },
): Curve {
  // A series counts time in rounds or in ms, and the latter is converted to seconds.
  const timeDivisor = perSecond ? 1000 : 1;
  const trialsWithRate = trials.map(({ series, stopped }) => {
    // `messages[i]` counts the messages sent between `time[i - 1]` and `time[i]`, so the first point has no rate.
    const rate = series.messages.slice(1).map((sent, previous) => {
      const elapsed = (series.time[previous + 1]! - series.time[previous]!) / timeDivisor;
      return elapsed > 0 ? sent / nodes / elapsed : 0;
    });
    return { stopped, series: { ...series, time: series.time.slice(1), measures: { rate } } };
  });
  return seriesCurve(trialsWithRate, "rate");
}

/** Rounds to six significant digits: finer than a pixel, and a third of the bytes. */
export function roundForPlot(value: number): number {
  return Number(value.toPrecision(6));
}
