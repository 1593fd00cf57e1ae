/**
 * The charts of a peer sampling report, each with one line per overlay. An overlay is the graph of which nodes know
 * which, as one protocol builds it. A trial measures this graph as the rounds pass (`points`), and may then crash many
 * nodes and count the dead links to them (`healing`).
 */
import type { Overlay, ViewTrial } from "../../../records/views/record.js";
import type { Axis, ChartWithTable, LineSeries } from "../../chart.js";
import { formatValue, type Format } from "../../format.js";
import { sum } from "../../../shared/statistics/sum.js";
import { listInWords } from "../../../shared/words.js";
import { logAxis, zeroAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";

export interface LabelledOverlay {
  /** Unique within a report. */
  readonly label: string;
  /** A number that selects the colour and dash of the overlay's lines. */
  readonly style: number;
  readonly overlay: Overlay;
}

type Point = readonly [x: number, y: number];

interface ChartDefinition {
  readonly id: string;
  readonly title: string;
  readonly xLabel: string;
  readonly yLabel: string;
  /** The format and the scale of the y axis. */
  readonly format: Format;
  readonly scale: Axis["scale"];
  readonly pointsOf: (trial: ViewTrial) => readonly Point[];
  /** Makes the sentence that describes the chart. */
  readonly summaryOf: (lines: readonly LineSeries[], format: Format) => string;
}

const byRound =
  (name: "clustering" | "pathLength" | "inDegreeSd") =>
  ({ points }: ViewTrial): Point[] =>
    points.map((point) => [point.round, point[name]]);

/** The chart of dead links is first, because the first chart is shown beside the headline. */
const CHARTS: readonly ChartDefinition[] = [
  {
    id: "views-healing",
    title: "Dead links after the crash",
    xLabel: "rounds after the crash",
    yLabel: "dead links per node",
    format: "number",
    scale: "linear",
    pointsOf: ({ healing }) =>
      healing.map(({ round, deadLinksPerNode }): Point => [round, deadLinksPerNode]),
    summaryOf: finalValuesSummary((value) => `a live node has ${value} dead links`),
  },
  {
    id: "views-degree",
    title: "In-degree",
    xLabel: "in-degree",
    yLabel: "share of nodes",
    format: "percent",
    scale: "log",
    pointsOf: inDegreeShares,
    summaryOf: commonestDegreeSummary,
  },
  {
    id: "views-sd",
    title: "Spread of the in-degree",
    xLabel: "round",
    yLabel: "standard deviation, nodes",
    format: "number",
    scale: "linear",
    pointsOf: byRound("inDegreeSd"),
    summaryOf: finalValuesSummary((value) => `the standard deviation is ${value}`),
  },
  {
    id: "views-clustering",
    title: "Clustering",
    xLabel: "round",
    yLabel: "clustering coefficient",
    format: "number",
    scale: "log",
    pointsOf: byRound("clustering"),
    summaryOf: finalValuesSummary((value) => `the coefficient is ${value}`),
  },
  {
    id: "views-paths",
    title: "Path length",
    xLabel: "round",
    yLabel: "mean hops between two nodes",
    format: "number",
    scale: "linear",
    pointsOf: byRound("pathLength"),
    summaryOf: finalValuesSummary((value) => `two nodes are ${value} links apart`),
  },
];

/** The charts for which there is data. */
export function viewCharts(overlays: readonly LabelledOverlay[]): ChartWithTable[] {
  return CHARTS.flatMap((definition) => {
    const lines = overlays.flatMap((each) => lineOf(definition, each) ?? []);
    return lines.length === 0 ? [] : [chartOf(definition, lines)];
  });
}

function chartOf(definition: ChartDefinition, lines: readonly LineSeries[]): ChartWithTable {
  const { id, title, xLabel, yLabel, format, scale, summaryOf } = definition;
  const values = lines.flatMap(({ points }) => points.map(([, value]) => value));
  const y = scale === "log" ? logAxis(yLabel, format, values) : zeroAxis(yLabel, format);
  const x = zeroAxis(xLabel, "count");
  const summary = summaryOf(lines, format);
  return withTable({ id, title, kind: "lines", summary, x, y, series: lines });
}

/** The mean over trials, with a min-to-max band if there is more than one trial. */
function lineOf(
  { pointsOf, scale }: ChartDefinition,
  { label, style, overlay }: LabelledOverlay,
): LineSeries | undefined {
  const ysByX = new Map<number, number[]>();
  for (const trial of overlay.trials) {
    for (const [x, y] of pointsOf(trial)) ysByX.set(x, [...(ysByX.get(x) ?? []), y]);
  }
  // A log scale cannot show zero.
  const isDrawable = (y: number): boolean => scale !== "log" || y > 0;
  const shown = [...ysByX].filter(([, ys]) => ys.some(isDrawable)).sort(([a], [b]) => a - b);
  if (shown.length === 0) return undefined;

  // A trial that has no point at some x counts as 0 there. For example, it may have no node of that in-degree.
  const trialCount = overlay.trials.length;
  const mean = (ys: readonly number[]): number => Number((sum(ys) / trialCount).toPrecision(6));
  const points = shown.map(([x, ys]): Point => [x, mean(ys)]);
  if (trialCount < 2) return { label, style, points };
  const band = shown.map(([x, ys]) => {
    const drawable = ys.filter(isDrawable);
    const isTrialMissing = ys.length < trialCount;
    const low = isTrialMissing && isDrawable(0) ? 0 : Math.min(...drawable);
    return [x, low, Math.max(...drawable)] as const;
  });
  return { label, style, points, band };
}

/** The share of the nodes that have each in-degree. `inDegree[d]` is the number of nodes with in-degree d. */
function inDegreeShares({ inDegree }: ViewTrial): Point[] {
  const nodes = sum(inDegree);
  return inDegree.map((count, degree): Point => [degree, count / nodes]);
}

function commonestDegreeSummary(lines: readonly LineSeries[]): string {
  const peaks = lines.map(({ label, points }) => {
    const [degree] = points.reduce((best, point) => (point[1] > best[1] ? point : best));
    return `${degree} in ${label}`;
  });
  return `The most common in-degree is ${listInWords(peaks)}.`;
}

/** Summarises the lowest and highest final value: "At the end two nodes are 2.9 links apart in A and 3.4 in B." */
function finalValuesSummary(phrase: (value: string) => string): ChartDefinition["summaryOf"] {
  return (lines, format) => {
    const ends = lines
      .map(({ label, points }) => ({ label, value: points.at(-1)![1] }))
      .sort((a, b) => a.value - b.value);
    const low = ends[0]!;
    const high = ends.at(-1)!;
    const lowest = `At the end ${phrase(formatValue(low.value, format))} in ${low.label}`;
    if (low === high) return `${lowest}.`;
    return `${lowest} and ${formatValue(high.value, format)} in ${high.label}.`;
  };
}
