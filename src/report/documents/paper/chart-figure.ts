/** Converts a report's main chart into a figure for publication. Used for records other than runs. */
import type { Axis, ChartModel } from "../../chart.js";
import { formatValue } from "../../format.js";
import type { Figure, FigureAxis, FigurePoint, FigureSeries } from "../../formats/figure.js";

export function chartFigure(model: ChartModel, title: string | undefined): Figure {
  const isPlane = model.kind === "lines" || model.kind === "scatter";
  const series = seriesOf(model).filter(({ points }) => points.length > 0);
  if (isPlane) return { title, along: axisOf(model.x), value: axisOf(model.y), series };
  const rows = model.rows.map((row) => (typeof row === "string" ? row : row.name));
  return { title, along: { rows }, value: axisOf(model.x), series };
}

function axisOf({ label, format, names }: Axis): FigureAxis {
  const text = (value: number): string =>
    names === undefined ? formatValue(value, format) : (names[value - 1] ?? "");
  return { label, text };
}

function point(at: number, value: number, low = value, high = value): FigurePoint {
  return { at, value, low, high };
}

function seriesOf(model: ChartModel): FigureSeries[] {
  switch (model.kind) {
    case "lines":
      return model.series.map(({ label, panel, points, band }) => ({
        label: panel === undefined ? label : `${label}, ${panel}`,
        points: points.map(([x, y]) => {
          const [, low, high] = band?.find(([at]) => at === x) ?? [];
          return point(x, y, low, high);
        }),
      }));
    case "scatter":
      return model.series.map(({ label, points }) => ({
        label,
        isLoose: true,
        points: points.map(({ x, y, low, high }) => point(x, y, low, high)),
      }));
    case "dots":
      return model.series.map(({ label, values }) => ({
        label,
        points: values.flatMap((value, row) => (value === null ? [] : point(row, ...value))),
      }));
    case "bars":
      return model.parts.map(({ label, values }) => ({
        label,
        points: values.flatMap((value, row) => (value === null ? [] : point(row, value))),
      }));
    case "forest":
      return [...Map.groupBy(model.rows.entries(), ([, { state }]) => state)].map(
        ([label, rows]) => ({
          label,
          points: rows.map(([row, { value, low, high }]) => point(row, value, low, high)),
        }),
      );
  }
}
