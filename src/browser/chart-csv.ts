/** A chart's points as CSV: a row for each, with plain numbers in the unit that the column's title names. */
import type { ChangeAxis } from "../report/chart-axes.js";
import type { Axis, ChartModel, ScatterModel, ScatterPoint } from "../report/chart.js";
import { seriesOf } from "../report/documents/paper/chart-figure.js";
import type { Format } from "../report/format.js";
import type { Csv } from "../report/formats/csv.js";

type Cell = readonly [title: string, value: string | number | null | undefined];

const UNITS: Partial<Record<Format, string>> = {
  percent: "fraction",
  change: "fraction",
  duration: "ms",
  nanoseconds: "ns",
  bytes: "B",
};

/** Columns without any value are left out. */
export function chartCsv(model: ChartModel): Csv {
  const rows = rowsOf(model.uncut ?? model);
  const isFilled = rows[0]!.map((_, at) => rows.some((row) => (row[at]![1] ?? "") !== ""));
  const filled = (row: Cell[]): Cell[] => row.filter((_, at) => isFilled[at]);
  return {
    columns: filled(rows[0]!).map(([title]) => title),
    rows: rows.map((row) => filled(row).map(([, value]) => value ?? null)),
  };
}

/** A value on an axis, and the ends of its interval or band. */
function figures(
  { label, format }: Pick<Axis, "label" | "format">,
  ...[value, low, high]: readonly (number | null | undefined)[]
): Cell[] {
  const unit = format in UNITS ? ` (${UNITS[format]!})` : "";
  const isRange = low !== high;
  return [
    [label + unit, value],
    [`${label}: low${unit}`, isRange ? low : null],
    [`${label}: high${unit}`, isRange ? high : null],
  ];
}

function rowsOf(model: ChartModel): Cell[][] {
  if (model.kind === "scatter") {
    const all = model.series.flatMap(({ label, points }) =>
      points.map((point) => ({ ...point, label })),
    );
    if (model.x.commits) all.sort((a, b) => a.x - b.x);
    return all.map((point) => scatterRow(model, point));
  }
  return seriesOf(model).flatMap(({ label, points }) =>
    points.map(({ at, value, low, high }): Cell[] => {
      if (model.kind === "lines")
        return [["series", label], ...figures(model.x, at), ...figures(model.y, value, low, high)];
      const speedup = model.kind === "dots" ? model.speedups?.[at] : null;
      return [
        ["name", model.kind === "forest" ? model.rows[at]!.name : model.rows[at]],
        ["series", label],
        ...figures(model.x, value, low, high),
        ...figures(
          { label: "speed-up", format: "ratio" },
          speedup?.ratio,
          ...(speedup?.ci95 ?? []),
        ),
      ];
    }),
  );
}

function scatterRow(model: ScatterModel, point: ScatterPoint & { label: string }): Cell[] {
  const { x, y, left, right, low, high, words, label } = point;
  const { commits, names, gutter } = model.x;
  const { absolute }: ChangeAxis = model.y;
  // The gutter of an x axis holds the points without a value, and that of a y axis the zeros.
  const place: Cell[] = commits
    ? [
        ["benchmark", model.title],
        ["commit", commits[x - 1]],
        ["date", names![x - 1]],
      ]
    : [["point", words[0]], ...figures(model.x, x === gutter?.at ? null : x, left, right)];
  const amount = absolute && Number((absolute.atZero * (1 + y)).toPrecision(4));
  return [
    ...place,
    ["series", model.series.length > 1 ? label : null],
    ...figures(model.y, y === model.y.gutter?.at ? 0 : y, low, high),
    ...(absolute ? figures({ ...absolute, label: "value" }, amount) : []),
  ];
}
