/** Charts for peer sampling overlays: in-degree, clustering, path length, and recovery after a crash. */
import type { Overlay, ViewTrial } from "../../../records/views/record.js";
import type { Axis, ChartWithTable, LineSeries } from "../../chart.js";
import { formatValue, type Format } from "../../format.js";
import { sum } from "../../../shared/statistics/sum.js";
import { listInWords } from "../../../shared/words.js";
import { logAxis, zeroAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";

/** An overlay with a unique label, and its style. */
export interface LabelledOverlay {
  readonly label: string;
  readonly style: number;
  readonly overlay: Overlay;
}

type Point = readonly [x: number, y: number];

interface Curve {
  readonly id: string;
  readonly title: string;
  /** The labels of the two axes. */
  readonly x: string;
  readonly y: string;
  readonly format: Format;
  readonly scale: Axis["scale"];
  readonly points: (trial: ViewTrial) => readonly Point[];
  /** The words before and after a line's last value in the chart's summary. */
  readonly phrase: readonly [before: string, after: string];
}

const byRound =
  (name: "clustering" | "pathLength" | "inDegreeSd") =>
  ({ points }: ViewTrial): Point[] =>
    points.map((point) => [point.round, point[name]]);

const CURVES: readonly Curve[] = [
  {
    id: "views-degree",
    title: "In-degree",
    x: "in-degree",
    y: "share of nodes",
    format: "percent",
    scale: "log",
    points: inDegreeShares,
    phrase: ["", ""], // unused: summaryOf gives this curve's peak instead
  },
  {
    id: "views-sd",
    title: "Spread of the in-degree",
    x: "round",
    y: "standard deviation, nodes",
    format: "number",
    scale: "linear",
    points: byRound("inDegreeSd"),
    phrase: ["the standard deviation is", ""],
  },
  {
    id: "views-clustering",
    title: "Clustering",
    x: "round",
    y: "clustering coefficient",
    format: "number",
    scale: "log",
    points: byRound("clustering"),
    phrase: ["the coefficient is", ""],
  },
  {
    id: "views-paths",
    title: "Path length",
    x: "round",
    y: "mean hops between two nodes",
    format: "number",
    scale: "linear",
    points: byRound("pathLength"),
    phrase: ["two nodes are", " links apart"],
  },
  {
    id: "views-healing",
    title: "Dead links after the crash",
    x: "rounds after the crash",
    y: "dead links per node",
    format: "number",
    scale: "linear",
    points: ({ healing }) =>
      healing.map(({ round, deadLinksPerNode }): Point => [round, deadLinksPerNode]),
    phrase: ["a live node has", " dead links"],
  },
];

/** One chart per curve that has data. Crash recovery, the last of CURVES, goes first: it supports the headline. */
export function viewCharts(overlays: readonly LabelledOverlay[]): ChartWithTable[] {
  return [CURVES.at(-1)!, ...CURVES.slice(0, -1)].flatMap((curve) => {
    const series = overlays.flatMap((each) => lineOf(curve, each) ?? []);
    return series.length === 0 ? [] : [chartOf(curve, series)];
  });
}

function chartOf(curve: Curve, series: readonly LineSeries[]): ChartWithTable {
  const { id, title, format, scale } = curve;
  const values = series.flatMap(({ points }) => points.map(([, value]) => value));
  const y = scale === "log" ? logAxis(curve.y, format, values) : zeroAxis(curve.y, format);
  const x = zeroAxis(curve.x, "count");
  return withTable({ id, title, kind: "lines", summary: summaryOf(curve, series), x, y, series });
}

/** The mean over trials, with a min-to-max band if there is more than one trial. */
function lineOf(
  { points, scale }: Curve,
  { label, style, overlay }: LabelledOverlay,
): LineSeries | undefined {
  const values = new Map<number, number[]>();
  for (const trial of overlay.trials) {
    for (const [x, y] of points(trial)) values.set(x, [...(values.get(x) ?? []), y]);
  }
  // A log scale cannot show zero.
  const shown = [...values].filter(([, all]) => scale !== "log" || all.some((value) => value > 0));
  if (shown.length === 0) return undefined;
  const sorted = shown.sort(([a], [b]) => a - b);
  const trialCount = overlay.trials.length;
  const mean = (all: readonly number[]): number => Number((sum(all) / trialCount).toPrecision(6));
  const line = sorted.map(([x, all]): Point => [x, mean(all)]);
  if (trialCount < 2) return { label, style, points: line };
  const band = sorted.map(([x, all]) => {
    // A trial without a point at this x counts as 0, as in the mean, unless the scale is logarithmic.
    const drawable = scale === "log" ? all.filter((value) => value > 0) : all;
    const low = all.length < trialCount && scale !== "log" ? 0 : Math.min(...drawable);
    return [x, low, Math.max(...drawable)] as const;
  });
  return { label, style, points: line, band };
}

function inDegreeShares({ inDegree }: ViewTrial): Point[] {
  const nodes = sum(inDegree);
  return inDegree.map((count, degree): Point => [degree, count / nodes]);
}

/** Gives the lowest and highest final value. The in-degree is a distribution with no final value, so it gets peaks. */
function summaryOf(
  { id, phrase: [before, after], format }: Curve,
  series: readonly LineSeries[],
): string {
  if (id === "views-degree") {
    const peaks = series.map(({ label, points }) => {
      const [degree] = points.reduce((best, point) => (point[1] > best[1] ? point : best));
      return `${degree} in ${label}`;
    });
    return `The most common in-degree is ${listInWords(peaks)}.`;
  }
  const ends = series
    .map(({ label, points }) => ({ label, value: points.at(-1)![1] }))
    .sort((a, b) => a.value - b.value);
  const low = ends[0]!;
  const high = ends.at(-1)!;
  const text = (value: number): string => formatValue(value, format);
  const lowest = `At the end ${before} ${text(low.value)}${after} in ${low.label}`;
  if (low === high) return `${lowest}.`;
  return `${lowest} and ${text(high.value)} in ${high.label}.`;
}
