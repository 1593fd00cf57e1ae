/** The tables of the benchmark history, for its page and for the terminal. */
import type { HistoryEntry } from "../../../records/history/findings.js";
import { formatValue, minuteText, shortCommit } from "../../format.js";
import { tableOf, type ColumnDefinition, type Table } from "../../table.js";
import { changeText } from "../timing/rows.js";
import { presentLevel } from "./chart.js";
import { figureText } from "./figure-chart.js";
import type { FigureSeries } from "./figures.js";
import type { NamedSeries } from "./trend.js";

const commitText = (commit: string | null): string =>
  commit === null ? "–" : shortCommit(commit).slice(0, 12);

/** The columns that describe a stored record. It compares the commits `base` and `head`, with a row per benchmark. */
export const RECORD_CELLS: readonly ColumnDefinition<HistoryEntry>[] = [
  ["Record", ({ key }) => key],
  ["When", ({ createdAt }) => minuteText(createdAt)],
  ["Purpose", ({ purpose }) => purpose, "text"],
  ["Base", ({ base }) => commitText(base), "text"],
  ["Head", ({ head }) => commitText(head), "text"],
  ["Rows", ({ rows }) => formatValue(rows, "count")],
];

/**
 * Summarises each benchmark's series of times. Its `breaks` are the lasting changes, and `floor` is the smallest change
 * that is reported, as a log ratio. The current time is the median since the last change.
 */
export function rowsTable(named: readonly NamedSeries[]): Table {
  return tableOf("Current time of each benchmark, relative to the reference", named, [
    ["Benchmark", ({ name }) => name],
    ["Current", ({ series }) => changeText(presentLevel(series))],
    ["Changes", ({ series }) => String(series.breaks.length)],
    ["Threshold", ({ series }) => `±${formatValue(Math.expm1(series.floor), "percent")}`],
    ["Points", ({ series }) => formatValue(series.points.length, "count")],
    ["Machine", ({ series }) => series.class],
  ]);
}

/** The points on both sides of a figure's last change. `changes` lists the indices of the points that changed. */
function lastChange({ points, changes }: FigureSeries) {
  const index = changes.at(-1);
  return index === undefined ? undefined : { before: points[index - 1], after: points[index] };
}

/** The exact figures, such as file sizes: for each, the value before its last change, and the current one. */
export function figuresTable(figures: readonly FigureSeries[]): Table {
  return tableOf("All figures, changed ones first", figures, [
    ["Exact figure", ({ row }) => row],
    [
      "Before",
      (series) => {
        const point = lastChange(series)?.before;
        return point === undefined ? "" : figureText(series, point);
      },
    ],
    ["Now", (series) => figureText(series, series.points.at(-1)!)],
    ["Last changed in", (series) => shortCommit(lastChange(series)?.after?.commit ?? "")],
  ]);
}
