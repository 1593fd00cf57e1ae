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

/** A long curve is sampled at this many evenly spaced points. */
const TABLE_ROWS = 24;
/** A curve with at most this many points is listed in full. */
const WHOLE_ROWS_MAX = 60;

type Tabled = LinesModel | BarsModel | DotsModel;

/**
 * Pairs a chart with its data table. Rows that do not fit in the chart appear only in the table.
 * @param firstTitle the title of the first column; line charts use their x-axis label instead
 */
export function withTable<T extends Tabled>(model: T, firstTitle = "Run") {
  const { label } = model.kind === "lines" ? model.y : model.x;
  const table = { caption: `${model.title}: ${label}`, ...cellsOf(model, firstTitle) };
  return { model: limitRows(model) as T, table };
}

function limitRows(model: Tabled): Tabled {
  if (model.kind === "lines" || model.rows.length <= CHART_ROWS_MAX) return model;
  const top = <T>(all: readonly T[]): T[] => all.slice(0, CHART_ROWS_MAX);
  const summary = `${model.summary} The chart shows the first ${CHART_ROWS_MAX} rows.`.trim();
  const cut = { summary, rows: top(model.rows) };
  return model.kind === "bars"
    ? { ...model, ...cut, parts: model.parts.map((one) => ({ ...one, values: top(one.values) })) }
    : {
        ...model,
        ...cut,
        series: model.series.map((one) => ({ ...one, values: top(one.values) })),
      };
}

function cellsOf(model: Tabled, firstTitle: string): Omit<Table, "caption"> {
  if (model.kind === "lines") return lineCells(model);
  return model.kind === "dots" ? dotCells(model, firstTitle) : barCells(model, firstTitle);
}

function dotCells(model: DotsModel, firstTitle: string): Omit<Table, "caption"> {
  const text = (value: number | null | undefined): string => formatValue(value, model.x.format);
  const cell = (found: DotsModel["series"][number]["values"][number] | undefined): string => {
    const [value, low, high] = [0, 1, 2].map((at) => text(found?.[at]));
    return low === high ? value! : `${value} (${low} to ${high})`;
  };
  return {
    columns: figureColumns(firstTitle, ...model.series.map(({ label }) => capitalised(label))),
    rows: model.rows.map((row, at) => [row, ...model.series.map(({ values }) => cell(values[at]))]),
  };
}

function barCells(model: BarsModel, firstTitle: string): Omit<Table, "caption"> {
  const text = (value: number | null | undefined): string => formatValue(value, model.x.format);
  // Stacked bars get a column for their total. An axis with a `max` shows shares of it, whose total is always the same.
  const totalColumn = model.parts.length > 1 && model.x.max === undefined ? ["All"] : [];
  return {
    columns: figureColumns(
      firstTitle,
      ...model.parts.map(({ label }) => capitalised(label)),
      ...totalColumn,
    ),
    rows: model.rows.map((row, at) => {
      const parts = model.parts.map(({ values }) => values[at]);
      return [
        row,
        ...parts.map(text),
        ...totalColumn.map(() => text(sum(parts, (part) => part ?? 0))),
      ];
    }),
  };
}

function lineCells({ x, y, series }: LinesModel): Omit<Table, "caption"> {
  const xValues = [...new Set(series.flatMap(({ points }) => points.map(([at]) => at)))];
  xValues.sort((a, b) => a - b);
  const showsEveryPoint = xValues.length <= WHOLE_ROWS_MAX;
  // With an event clock, each series is sampled at different times, so values must be interpolated.
  const isExact = showsEveryPoint && x.format !== "duration";
  const sampleEvenly = (_: unknown, row: number): number =>
    xValues[Math.round((row * (xValues.length - 1)) / (TABLE_ROWS - 1))]!;
  return {
    columns: figureColumns(capitalised(x.label), ...series.map(({ label }) => label)),
    rows: (showsEveryPoint ? xValues : Array.from({ length: TABLE_ROWS }, sampleEvenly)).map(
      (at) => [
        formatValue(at, x.format),
        ...series.map(({ points }) => formatValue(readAt(points, at, isExact), y.format)),
      ],
    ),
  };
}

/**
 * The y value of a curve at `x`, interpolated linearly. Undefined outside the curve.
 * @param isExact return only measured values, without interpolating
 */
function readAt(points: LineSeries["points"], x: number, isExact: boolean): number | undefined {
  const after = points.findIndex(([at]) => at >= x);
  const [x0, y0] = points[after - 1] ?? [];
  const [x1, y1] = points[after] ?? [];
  if (x1 === x) return y1;
  return isExact || x0 === undefined ? undefined : y0! + ((y1! - y0!) * (x - x0)) / (x1! - x0);
}
