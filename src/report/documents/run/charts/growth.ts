/** Charts dissemination time by cluster size, with error bars, fitted lines and published formulas. */
import { formatCount } from "../../../../shared/units.js";
import { spanAxis, zeroAxis } from "../../../chart-axes.js";
import type { ChartWithTable, ScatterLine } from "../../../chart.js";
import { formatRange, formatValue, plural } from "../../../format.js";
import { formatSlope, slopeText, type Growth, type GrowthPoint } from "../lines/growth.js";
import { tableOf, type Table } from "../../../table.js";

/** The number of points at which a formula's curve is plotted. */
const CURVE_POINTS = 33;
/** The factor by which the x axis extends beyond the smallest and the largest size. */
const AXIS_MARGIN = 1.5;

/**
 * @param growths each is a series of runs that differ only in size. Its `points` are their mean times to inform
 * `percent` of the nodes, its `line` is the least-squares fit of those times against log₂ of the size, and `known` is
 * the published formula for its protocol, if any.
 */
export function growthChart(growths: readonly Growth[]): ChartWithTable | undefined {
  const first = growths[0];
  if (first === undefined) return undefined;
  const { clock, percent } = first;
  const isRound = clock === "round";
  const sizes = growths.flatMap(({ points }) => points.map(({ nodes }) => nodes));
  const unit = isRound ? "rounds" : "simulated ms";
  return {
    model: {
      id: `growth-${clock}`,
      title: isRound ? "Rounds by number of nodes" : "Time by number of nodes",
      summary: growthSummary(growths),
      kind: "scatter",
      x: spanAxis("nodes", "nodes", sizes, AXIS_MARGIN),
      y: zeroAxis(
        `${unit} until ${percent} % of the nodes are informed`,
        isRound ? "number" : "milliseconds",
      ),
      series: growths.map((growth) => ({
        label: growth.label,
        style: growth.style,
        points: growth.points.map((point) => ({
          x: point.nodes,
          y: point.mean,
          ...(point.high > point.low ? { low: point.low, high: point.high } : {}),
          words: [
            `${growth.label}, ${formatValue(point.nodes, "count")} nodes`,
            ...pointWords(growth, point),
          ],
        })),
      })),
      lines: [...growths.map(fittedLine), ...growths.flatMap(publishedCurve)],
    },
    table: pointsTable(growths),
  };
}

function growthSummary(growths: readonly Growth[]): string {
  const slopes = growths.map((growth) => `${growth.label} takes ${slopeText(growth)}`);
  // `known.slope` is the slope of the formula's leading terms, and `known.slopeText` is that slope as an expression.
  const theorySlopes = growths.flatMap(({ label, known }) =>
    known === undefined ? [] : [`${label} ${known.slopeText} = ${formatSlope(known.slope)}`],
  );
  const theory =
    theorySlopes.length === 0
      ? ""
      : ` Theory (leading terms): ${theorySlopes.join(", ")}. Dashed lines show the full formula.`;
  return `${slopes.join("; ")}.${theory} Whiskers are 95 % intervals of the means, based on the spread of all trials around the line.`;
}

function fittedLine({ label, style, points, line }: Growth): ScatterLine {
  const sizes = points.map(({ nodes }) => nodes);
  return {
    label: `${label}: +${formatSlope(line.slope)} per doubling`,
    style,
    points: [Math.min(...sizes), Math.max(...sizes)].map((nodes) => [
      nodes,
      fittedTime(line, nodes),
    ]),
  };
}

/** The time that a fitted line predicts for a cluster size. */
function fittedTime(line: Growth["line"], nodes: number): number {
  return line.intercept + line.slope * Math.log2(nodes);
}

function publishedCurve({ style, points, known }: Growth): ScatterLine[] {
  if (known === undefined) return [];
  const sizes = points.map(({ nodes }) => nodes);
  const low = Math.min(...sizes);
  const high = Math.max(...sizes);
  // Cluster sizes that are evenly spaced on a log scale.
  const curveSizes = Array.from(
    { length: CURVE_POINTS },
    (_, index) => low * (high / low) ** (index / (CURVE_POINTS - 1)),
  );
  return [
    {
      label: "published formula",
      style,
      isReference: true,
      points: curveSizes.map((nodes) => [nodes, known.rounds(nodes)]),
    },
  ];
}

/** The lines of text that describe a point: its mean, its 95 % interval if it has one, and its number of trials. */
function pointWords({ clock }: Growth, { mean, low, high, trials }: GrowthPoint): string[] {
  const format = clock === "round" ? "number" : "duration";
  const unit = clock === "round" ? " rounds" : "";
  const interval = `95 % interval ${formatValue(low, format)} to ${formatValue(high, format)}`;
  const meanText = `${formatValue(mean, format)}${unit}`;
  return [meanText, ...(high > low ? [interval] : []), plural(trials, "trial")];
}

function pointsTable(growths: readonly Growth[]): Table {
  const { clock, percent } = growths[0]!;
  const format = clock === "round" ? "number" : "duration";
  const caption = `${clock === "round" ? "Rounds" : "Time"} until ${percent} % of the nodes are informed, by number of nodes: mean over trials`;
  const rows = growths.flatMap((growth) => growth.points.map((point) => ({ ...point, growth })));
  return tableOf(caption, rows, [
    ["Runs", ({ growth }) => growth.label],
    ["Nodes", ({ nodes }) => formatCount(nodes)],
    ["Mean", ({ mean }) => formatValue(mean, format)],
    ["95 % interval", ({ low, high }) => (high > low ? formatRange([low, high], format) : "–")],
    ["Fitted line", ({ growth, nodes }) => formatValue(fittedTime(growth.line, nodes), format)],
    ["Published formula", ({ growth, nodes }) => formatValue(growth.known?.rounds(nodes), format)],
    ["Trials", ({ trials }) => formatCount(trials)],
  ]);
}

/** One row per line: what a doubling of the nodes costs, and what theory predicts. */
export function slopeTable(growths: readonly Growth[]): Table | undefined {
  const first = growths[0];
  if (first === undefined) return undefined;
  const caption = `${first.clock === "round" ? "Rounds" : "Milliseconds"} added per doubling of the node count, until ${first.percent} % are informed: least-squares fit of all trials against log₂ n`;
  const text = (value: number | null): string => (value === null ? "–" : formatSlope(value));
  return tableOf(caption, growths, [
    ["Runs", ({ label }) => label],
    ["Per doubling", ({ line }) => text(line.slope)],
    ["95 % from", ({ line }) => text(line.ci95[0])],
    ["95 % to", ({ line }) => text(line.ci95[1])],
    [
      "Theory (leading terms)",
      ({ known }) => (known ? `${known.slopeText} = ${text(known.slope)}` : "–"),
    ],
    [
      "Slope fitted to the published formula",
      ({ known }) => (known ? `${text(known.line.slope)} (${known.formula})` : "–"),
    ],
    ["Spread around the line", ({ line }) => text(line.residualStddev)],
    ["Sizes", ({ points }) => formatCount(points.length)],
    // The line is fitted to one point per trial.
    ["Trials", ({ line }) => formatCount(line.points)],
  ]);
}
