/**
 * Validation charts: measured values compared with published ones, and the size of each deviation.
 *
 * A source, such as a paper, has several cases. A case is one experiment with its parameters, such as 1000 nodes and a
 * fanout of 3. Each of its measures, such as "mean_rounds", has a published (`expected`) and a `measured` value.
 */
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
import { INTERVAL } from "../../legend.js";

/** A chart is plotted over a parameter that takes at least this many values. */
const POINTS_MIN = 3;
/** The most measures of a source that are plotted. The table has all. */
const CHARTS_MAX = 4;

/**
 * One chart per measure, plotting published and measured values against the parameter with the most values. Each
 * combination of the other parameters gets its own pair of lines.
 */
export function publishedCharts(id: string, cases: readonly ValidatedCase[]): ChartWithTable[] {
  const withMeasures = cases.filter(({ measures }) => measures.length > 0);
  const xParameter = widestParameter(withMeasures);
  if (xParameter === undefined) return [];
  const names = withMeasures.flatMap(({ measures }) => measures.map(({ name }) => name));
  return [...new Set(names)]
    .map((name) => publishedChart(id, name, xParameter, withMeasures))
    .filter((chart) => chart !== undefined)
    .slice(0, CHARTS_MAX);
}

interface Point {
  /** The values of the other parameters, such as "push, fanout 3". Points of one group form a pair of lines. */
  readonly group: string;
  /** The value of the parameter on the x axis. */
  readonly x: number;
  readonly published: number;
  readonly measured: number;
}

/** The chart of the measure `name`. Undefined if no group has enough points. */
function publishedChart(
  id: string,
  name: string,
  xParameter: string,
  cases: readonly ValidatedCase[],
): ChartWithTable | undefined {
  const points = pointsOf(name, xParameter, cases);
  const byGroup = Map.groupBy(points, ({ group }) => group);
  const shown = points.filter(({ group }) => byGroup.get(group)!.length >= POINTS_MIN);
  if (shown.length === 0) return undefined;
  const xValues = shown.map(({ x }) => x);
  const yValues = shown.flatMap(({ published, measured }) => [published, measured]);
  return withTable({
    id: `published-${id}-${name}`.replaceAll(/[^a-zA-Z0-9-]+/g, "-"),
    title: `${capitalised(name)}, by ${xParameter}`,
    summary: largestErrorSummary(name, xParameter, shown),
    kind: "lines",
    x: {
      ...spanAxis(xParameter, "number", xValues),
      scale: needsLogScale(xValues) ? "log" : "linear",
    },
    y: needsLogScale(yValues)
      ? logAxis(name, "number", yValues)
      : { ...zeroAxis(name, "number"), min: Math.min(0, ...yValues) },
    series: linesOf(shown),
  });
}

/** A point for each case that has a value for both the parameter and the measure `name`. */
function pointsOf(name: string, xParameter: string, cases: readonly ValidatedCase[]): Point[] {
  return cases.flatMap((each): Point[] => {
    const x = numberOf(each.parameters[xParameter]);
    const measure = each.measures.find((candidate) => candidate.name === name);
    if (x === undefined || measure === undefined || measure.measured === null) return [];
    const group = groupOf(each, xParameter, cases);
    return [{ group, x, published: measure.expected, measured: measure.measured }];
  });
}

/** Two lines for each group, one published and one measured. Every line gets its own numbered style. */
function linesOf(points: readonly Point[]): LineSeries[] {
  const lines: LineSeries[] = [];
  for (const [group, groupPoints] of Map.groupBy(points, (point) => point.group)) {
    const sorted = groupPoints.toSorted((a, b) => a.x - b.x);
    const suffix = group === "" ? "" : `, ${group}`;
    lines.push({
      label: `published${suffix}`,
      style: lines.length,
      points: sorted.map(({ x, published }) => [x, published]),
    });
    lines.push({
      label: `hearsay${suffix}`,
      style: lines.length,
      points: sorted.map(({ x, measured }) => [x, measured]),
    });
  }
  return lines;
}

function needsLogScale(values: readonly number[]): boolean {
  const min = Math.min(...values);
  return min > 0 && Math.max(...values) / min > LINEAR_FACTOR_MAX;
}

/** Describes where the measured and published values differ most. */
function largestErrorSummary(name: string, xParameter: string, points: readonly Point[]): string {
  const furthest = points.reduce((most, point) =>
    relativeError(point) > relativeError(most) ? point : most,
  );
  const x = formatValue(furthest.x, "number");
  const measured = formatValue(furthest.measured, "number");
  const published = formatValue(furthest.published, "number");
  return `The measure "${name}" is furthest from its published value when ${xParameter} = ${x}: ${measured} measured, ${published} published.`;
}

function relativeError({ published, measured }: Point): number {
  return Math.abs(measured - published) / Math.max(Math.abs(published), 1e-12);
}

/** The numeric parameter with the most distinct values. Undefined if even that has too few for a chart. */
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

/** A case's values of the other parameters that vary between cases: "push, fanout 3". Empty if none varies. */
function groupOf(
  { parameters }: ValidatedCase,
  xParameter: string,
  cases: readonly ValidatedCase[],
): string {
  const varies = (name: string): boolean => {
    const values = cases.map((each) => JSON.stringify(each.parameters[name]));
    return new Set(values.filter((value) => value !== undefined)).size > 1;
  };
  return Object.entries(parameters)
    .filter(([name]) => name !== xParameter && varies(name))
    .map(([name, value]) => (typeof value === "string" ? value : `${name} ${String(value)}`))
    .join(", ");
}

function numberOf(value: unknown): number | undefined {
  return typeof value === "number" && Number.isFinite(value) ? value : undefined;
}

/**
 * One dot per measure that has a tolerance: its difference from the expected value, as a share of that tolerance.
 * A measure outside −1 to 1 does not pass.
 * @param words the report's terms; `words.expected` is "Published" or, for a comparison with real systems, "Real"
 */
export function deviationChart(
  id: string,
  cases: readonly ValidatedCase[],
  words: Words,
): ChartWithTable | undefined {
  const rows = cases.flatMap(deviationsOf);
  if (rows.length === 0) return undefined;
  // The axis covers the tolerance and the intervals of the rows that a chart has room for, with a margin of 5 %.
  const axisLimit =
    Math.max(1, ...rows.slice(0, CHART_ROWS_MAX).flatMap(({ low, high }) => [-low, high])) * 1.05;
  const failingCount = rows.filter(({ share }) => Math.abs(share) > 1).length;
  const values = rows.map(({ share, low, high }) => [share, low, high] as const);
  const model: DotsModel = {
    id: `deviation-${id}`.replaceAll(/[^a-zA-Z0-9-]+/g, "-"),
    title: `Difference from the ${words.expected.toLowerCase()} figure, as a share of the tolerance`,
    summary: `${failingCount === 0 ? "Every difference is" : `${rows.length - failingCount} of ${rows.length} differences are`} within the tolerance, between −1 and 1.`,
    kind: "dots",
    range: INTERVAL,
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

/** A measure's difference from its expected value, and the 95 % interval of that, as shares of its tolerance. */
interface Deviation {
  readonly label: string;
  readonly share: number;
  readonly low: number;
  readonly high: number;
}

function deviationsOf({ label, measures }: ValidatedCase): Deviation[] {
  return measures.flatMap((measure) => {
    const {
      name,
      expected,
      expectedError = 0,
      measured,
      standardError,
      reach: tolerance,
    } = measure;
    if (tolerance === null || tolerance === 0 || measured === null) return [];
    const share = (measured - expected) / tolerance;
    // The standard errors of both values contribute to that of their difference.
    const halfWidth = (1.96 * Math.hypot(standardError, expectedError)) / tolerance;
    return [{ label: `${label}: ${name}`, share, low: share - halfWidth, high: share + halfWidth }];
  });
}
