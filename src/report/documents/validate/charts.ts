/** Validation charts: measured values compared with published ones, and the size of each deviation. */
import type { ValidatedCase } from "../../../records/validate/record.js";
import { capitalised } from "../../../shared/capital.js";
import { LINEAR_FACTOR_MAX, logAxis, spanAxis, zeroAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import {
  CHART_ROWS_MAX,
  type ChartWithTable,
  type DotsModel,
  type LineSeries,
} from "../../chart.js";
import { formatValue } from "../../format.js";
import type { Words } from "./words.js";

/** A chart is plotted over a parameter that takes at least this many values. */
const POINTS_MIN = 3;
/** The most measures of a source that are plotted. The table has all. */
const CHARTS_MAX = 4;

/**
 * One chart per measure, plotting published and measured values against the parameter with the most values. Each
 * combination of the other parameters gets its own pair of lines.
 */
export function publishedCharts(id: string, cases: readonly ValidatedCase[]): ChartWithTable[] {
  const judged = cases.filter(({ measures }) => measures.length > 0);
  const xParameter = widestParameter(judged);
  if (xParameter === undefined) return [];
  const names = [...new Set(judged.flatMap(({ measures }) => measures.map(({ name }) => name)))];
  return names
    .map((name) => publishedChart(id, name, xParameter, judged))
    .filter((chart) => chart !== undefined)
    .slice(0, CHARTS_MAX);
}

interface Point {
  /** The values of the other parameters, in words. */
  readonly group: string;
  /** The value of the parameter on the x axis. */
  readonly at: number;
  readonly published: number;
  readonly measured: number;
}

function publishedChart(
  id: string,
  name: string,
  xParameter: string,
  cases: readonly ValidatedCase[],
): ChartWithTable | undefined {
  const points = cases.flatMap((each): Point[] => {
    const at = numberOf(each.parameters[xParameter]);
    const measure = each.measures.find((candidate) => candidate.name === name);
    if (at === undefined || measure === undefined || measure.measured === null) return [];
    const group = groupOf(each, xParameter, cases);
    return [{ group, at, published: measure.expected, measured: measure.measured }];
  });
  const groups = [...new Set(points.map(({ group }) => group))].filter(
    (group) => points.filter((point) => point.group === group).length >= POINTS_MIN,
  );
  if (groups.length === 0) return undefined;
  const shown = points.filter(({ group }) => groups.includes(group));
  const series = groups.flatMap((group, index): LineSeries[] => {
    const groupPoints = shown.filter((point) => point.group === group).sort((a, b) => a.at - b.at);
    const suffix = group === "" ? "" : `, ${group}`;
    return [
      {
        label: `published${suffix}`,
        style: 2 * index,
        points: groupPoints.map(({ at, published }) => [at, published]),
      },
      {
        label: `hearsay${suffix}`,
        style: 2 * index + 1,
        points: groupPoints.map(({ at, measured }) => [at, measured]),
      },
    ];
  });
  const xValues = shown.map(({ at }) => at);
  const values = shown.flatMap(({ published, measured }) => [published, measured]);
  const isWide = (all: readonly number[]): boolean =>
    Math.min(...all) > 0 && Math.max(...all) / Math.min(...all) > LINEAR_FACTOR_MAX;
  return withTable({
    id: `published-${id}-${name}`.replaceAll(/[^a-zA-Z0-9-]+/g, "-"),
    title: `${capitalised(name)}, by ${xParameter}`,
    summary: missSummary(name, xParameter, shown),
    kind: "lines",
    x: { ...spanAxis(xParameter, "number", xValues), scale: isWide(xValues) ? "log" : "linear" },
    y: isWide(values)
      ? logAxis(name, "number", values)
      : { ...zeroAxis(name, "number"), min: Math.min(0, ...values) },
    series,
  });
}

/** Describes where the measured and published values differ most. */
function missSummary(name: string, xParameter: string, points: readonly Point[]): string {
  const furthest = points.reduce((most, point) =>
    relativeError(point) > relativeError(most) ? point : most,
  );
  const { at, measured, published } = furthest;
  const [place, ours, theirs] = [at, measured, published].map((value) =>
    formatValue(value, "number"),
  );
  return `The measure "${name}" is furthest from its published value when ${xParameter} = ${place}: ${ours} measured, ${theirs} published.`;
}

function relativeError({ published, measured }: Point): number {
  return Math.abs(measured - published) / Math.max(Math.abs(published), 1e-12);
}

/** Numeric parameter with most values. */
function widestParameter(cases: readonly ValidatedCase[]): string | undefined {
  const names = [...new Set(cases.flatMap(({ parameters }) => Object.keys(parameters)))];
  const counted = names.map((name) => {
    const values = cases.map(({ parameters }) => numberOf(parameters[name]));
    return { name, count: new Set(values.filter((value) => value !== undefined)).size };
  });
  counted.sort((a, b) => b.count - a.count);
  const [widest] = counted;
  return widest !== undefined && widest.count >= POINTS_MIN ? widest.name : undefined;
}

/** The other parameters that distinguish cases, in words. */
function groupOf(
  { parameters }: ValidatedCase,
  xParameter: string,
  cases: readonly ValidatedCase[],
): string {
  return Object.entries(parameters)
    .filter(([name]) => name !== xParameter)
    .filter(([name]) => {
      const values = cases.map((each) => JSON.stringify(each.parameters[name]));
      return new Set(values.filter((value) => value !== undefined)).size > 1;
    })
    .map(([name, value]) => (typeof value === "string" ? value : `${name} ${String(value)}`))
    .join(", ");
}

function numberOf(value: unknown): number | undefined {
  return typeof value === "number" && Number.isFinite(value) ? value : undefined;
}

/**
 * One dot per judged measure: its difference as a share of the tolerance. Beyond 1 it does not
 * pass.
 */
export function deviationChart(
  id: string,
  cases: readonly ValidatedCase[],
  words: Words,
): ChartWithTable | undefined {
  const rows = cases.flatMap(({ label, measures }) =>
    measures.flatMap(({ name, expected, expectedError = 0, measured, standardError, reach }) => {
      if (reach === null || reach === 0 || measured === null) return [];
      // `reach` is the tolerance: how far the measured value may lie from the expected one.
      const off = (measured - expected) / reach;
      // Half of the difference's 95 % interval, also as a share of the tolerance.
      const error = (1.96 * Math.hypot(standardError, expectedError)) / reach;
      return [{ label: `${label}: ${name}`, off, low: off - error, high: off + error }];
    }),
  );
  if (rows.length === 0) return undefined;
  const axisLimit =
    Math.max(1, ...rows.slice(0, CHART_ROWS_MAX).flatMap(({ low, high }) => [-low, high])) * 1.05;
  const beyond = rows.filter(({ off }) => Math.abs(off) > 1).length;
  const values = rows.map(({ off, low, high }) => [off, low, high] as const);
  const model: DotsModel = {
    id: `deviation-${id}`.replaceAll(/[^a-zA-Z0-9-]+/g, "-"),
    title: `Difference from the ${words.expected.toLowerCase()} figure, as a share of the tolerance`,
    summary: `${beyond === 0 ? "Every difference is" : `${rows.length - beyond} of ${rows.length} differences are`} within the tolerance, between −1 and 1.`,
    kind: "dots",
    x: {
      label: "difference ÷ tolerance",
      format: "number",
      scale: "linear",
      min: -axisLimit,
      max: axisLimit,
    },
    rows: rows.map(({ label }) => label),
    series: [{ label: "difference with its 95 % interval", style: 0, values }],
    reference: { at: 0, label: `as ${words.expected.toLowerCase()}` },
  };
  return withTable(model, "Case");
}
