/** Builds the data table shown under a chart. It is derived from the chart's model, so the two always agree. */
import { capitalised } from "../shared/capital.js";
import { sum } from "../shared/statistics/sum.js";
import {
  CHART_ROWS_MAX,
  type BarsModel,
  type DotsModel,
  type LineSeries,
  type LinesModel,
} from "./chart.js";
import { formatValue } from "./format.js";
import { figureColumns, type Table } from "./table.js";
import { rangeSign } from "./legend.js";

/** A long curve is sampled at this many evenly spaced points. */
const SAMPLED_ROWS = 24;
/** A curve with at most this many points is listed in full. */
const WHOLE_ROWS_MAX = 60;

/** The kinds of chart whose table can be derived. */
type Tabled = LinesModel | BarsModel | DotsModel;
/** A dot with its interval, or null if the series has none in that row. */
type Dot = DotsModel["series"][number]["values"][number];

/**
 * Pairs a chart with its data table. Rows that do not fit in the chart appear only in the table.
 * @param firstTitle the title of the first column; line charts use their x-axis label instead
 */
export function withTable<T extends Tabled>(model: T, firstTitle = "Run") {
  const { label } = model.kind === "lines" ? model.y : model.x;
  const table = { caption: `${model.title}: ${label}`, ...cellsOf(model, firstTitle) };
  return { model: limitRows(model), table };
}

/** Cuts a chart to the rows that it has room for. Its CSV keeps all. */
export function limitRows<T extends Tabled>(model: T): T {
  if (model.kind === "lines" || model.rows.length <= CHART_ROWS_MAX) return model;
  const top = <T>(all: readonly T[]): T[] => all.slice(0, CHART_ROWS_MAX);
  const summary = `${model.summary} The chart shows the first ${CHART_ROWS_MAX} rows.`.trim();
  const rows = top(model.rows);
  if (model.kind === "bars") {
    const parts = model.parts.map((part) => ({ ...part, values: top(part.values) }));
    return { ...model, summary, rows, parts, uncut: model };
  }
  const series = model.series.map((one) => ({ ...one, values: top(one.values) }));
  return { ...model, summary, rows, series, uncut: model };
}

function cellsOf(model: Tabled, firstTitle: string): Omit<Table, "caption"> {
  if (model.kind === "lines") return lineCells(model);
  return model.kind === "dots" ? dotCells(model, firstTitle) : barCells(model, firstTitle);
}

function dotCells(model: DotsModel, firstTitle: string): Omit<Table, "caption"> {
  const text = (value: number | null | undefined): string => formatValue(value, model.x.format);
  const cell = (dot: Dot | undefined): string => {
    const [value, low, high] = dot ?? [];
    const hasInterval = text(low) !== text(high);
    return hasInterval ? `${text(value)} (${text(low)} to ${text(high)})` : text(value);
  };
  const titles = model.series.map(({ label }) => capitalised(label));
  const signs = [rangeSign(model.range)];
  return {
    columns: figureColumns(firstTitle, ...titles).map((column) => ({ ...column, signs })),
    rows: model.rows.map((row, at) => [row, ...model.series.map(({ values }) => cell(values[at]))]),
  };
}

function barCells(model: BarsModel, firstTitle: string): Omit<Table, "caption"> {
  const text = (value: number | null | undefined): string => formatValue(value, model.x.format);
  // Stacked bars get a column for their total. An axis with a `max` shows shares of it, whose total is always the same.
  const hasTotal = model.parts.length > 1 && model.x.max === undefined;
  const titles = model.parts.map(({ label }) => capitalised(label));
  if (hasTotal) titles.push("All");
  return {
    columns: figureColumns(firstTitle, ...titles),
    rows: model.rows.map((row, at) => {
      const parts = model.parts.map(({ values }) => values[at]);
      const cells = [row, ...parts.map(text)];
      if (hasTotal) cells.push(text(sum(parts, (part) => part ?? 0)));
      return cells;
    }),
  };
}

/** One row per x value, and one column per curve. */
function lineCells({ x: xAxis, y: yAxis, series }: LinesModel): Omit<Table, "caption"> {
  const xValues = [...new Set(series.flatMap(({ points }) => points.map(([x]) => x)))];
  xValues.sort((a, b) => a - b);
  const showsEveryPoint = xValues.length <= WHOLE_ROWS_MAX;
  // A row's x value may fall between two points of a curve: if the rows are a sample, or if x is a time, because each
  // curve may have been measured at different times.
  const interpolates = !showsEveryPoint || xAxis.format === "duration";
  const yAt = interpolates ? interpolatedY : measuredY;
  const listed = showsEveryPoint ? xValues : sampleEvenly(xValues);
  const titles = series.map(({ label, panel }) => (panel ? `${label}, ${panel}` : label));
  return {
    columns: figureColumns(capitalised(xAxis.label), ...titles),
    rows: listed.map((x) => [
      formatValue(x, xAxis.format),
      ...series.map(({ points }) => formatValue(yAt(points, x), yAxis.format)),
    ]),
  };
}

/** SAMPLED_ROWS of the values, at evenly spaced indexes from the first to the last. */
function sampleEvenly(values: readonly number[]): number[] {
  return Array.from(
    { length: SAMPLED_ROWS },
    (_, row) => values[Math.round((row * (values.length - 1)) / (SAMPLED_ROWS - 1))]!,
  );
}

/** The y value of a curve's point at `x`. Undefined if the curve has no point there. */
function measuredY(points: LineSeries["points"], x: number): number | undefined {
  const [nextX, nextY] = points.find(([pointX]) => pointX >= x) ?? [];
  return nextX === x ? nextY : undefined;
}

/** The y value of a curve at `x`, interpolated linearly. Undefined outside the curve. */
function interpolatedY(points: LineSeries["points"], x: number): number | undefined {
  const next = points.findIndex(([pointX]) => pointX >= x);
  if (next < 0) return undefined;
  const [x1, y1] = points[next]!;
  if (x1 === x) return y1;
  if (next === 0) return undefined;
  const [x0, y0] = points[next - 1]!;
  return y0 + ((y1 - y0) * (x - x0)) / (x1 - x0);
}
