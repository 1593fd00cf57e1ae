/** Converts time series (records/curves.ts) into chart lines: the median, with a 10th to 90th percentile band. */
import { COVERAGE, timeCurve } from "../../../../records/curves.js";
import type { TrialRecord } from "../../../../records/run/record.js";
import type { TimeCurve } from "../../../../records/sweep/record.js";

export interface Curve {
  readonly points: [x: number, y: number][];
  /** Only with two or more trials. */
  readonly band?: [x: number, low: number, high: number][];
}

/** A chart as wide as a page cannot show more points, so no more are embedded. */
export const POINTS_MAX = 240;

/** @param line the curve's median or mean */
export function curveLine(curve: TimeCurve, line: TimeCurve["median"], hasBand: boolean): Curve {
  const { time, low, high } = curve;
  const points = line.flatMap((y, at): Curve["points"] =>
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
  return seriesCurve(
    trials.map(({ series, stopped }) => {
      return { stopped, series: { ...series, coverage: series.coverage.map((y) => 1 - y) } };
    }),
  );
}

/** Rumor messages sent per node, per round or per second. */
export function trafficCurve(
  trials: readonly TrialRecord[],
  { nodes, perSecond }: { nodes: number; perSecond: boolean },
): Curve {
  const rates = trials.map(({ series, stopped }) => {
    const rate = series.messages.slice(1).map((sent, at) => {
      const span = (series.time[at + 1]! - series.time[at]!) / (perSecond ? 1000 : 1);
      return span > 0 ? sent / nodes / span : 0;
    });
    return { stopped, series: { ...series, time: series.time.slice(1), measures: { rate } } };
  });
  return seriesCurve(rates, "rate");
}

/** Rounds to six significant digits: finer than a pixel, and a third of the bytes. */
export function roundForPlot(value: number): number {
  return Number(value.toPrecision(6));
}
