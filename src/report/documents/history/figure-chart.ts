/** Charts an exact figure, such as a file size. Its series has a name (`row`) and a point per commit. */
import type { ChartWithTable } from "../../chart.js";
import type { FigurePoint, FigureSeries } from "./figures.js";
import { formatValue, minuteText, plural, shortCommit } from "../../format.js";
import { tableOf } from "../../table.js";
import { commitAxis, rangeText } from "./chart.js";

/** Whether the series holds the leading bits of a trial's digest, for which the size of a change is meaningless. */
export function isDigest({ row }: FigureSeries): boolean {
  return row.endsWith(" digest");
}

export function figureText(series: FigureSeries, { value }: FigurePoint): string {
  return isDigest(series) ? value.toString(16).padStart(8, "0") : formatValue(value, "count");
}

/** @param id unique within the page */
export function figureChart(series: FigureSeries, id: string): ChartWithTable {
  const { row, unit, points } = series;
  // The indices of the points that differ from the one before.
  const changedIndices = new Set(series.changes);
  return {
    model: {
      id,
      title: row,
      summary: figureSummary(series),
      kind: "lines",
      x: commitAxis(points),
      y: { label: unit, format: "count", scale: "linear" },
      series: [
        { label: "", style: 0, points: points.map(({ value }, index) => [index + 1, value]) },
      ],
    },
    table: tableOf(`${row}, by commit`, points, [
      ["Commit", ({ commit }) => shortCommit(commit)],
      ["Since", ({ createdAt }) => minuteText(createdAt)],
      [unit, (point) => figureText(series, point)],
      ["Changed", (_, index) => (changedIndices.has(index) ? "yes" : "")],
    ]),
  };
}

function figureSummary(series: FigureSeries): string {
  const { points, changes } = series;
  const lastChangedIndex = changes.at(-1);
  if (lastChangedIndex === undefined) return `Unchanged across ${plural(points.length, "commit")}.`;
  const before = points[lastChangedIndex - 1]!;
  const after = points[lastChangedIndex]!;
  const step = [before, after].map((point) => figureText(series, point)).join(" → ");
  const count = changes.length === 1 ? "One change" : `${changes.length} changes, the last`;
  return `${count}: ${step} ${rangeText(before.commit, after.commit)}.`;
}
