/** Counted work over commits: the steps of each row, and the commits that changed them. */
import { WORK_METRIC, WORK_UNIT } from "../../../records/timing/work.js";
import { CHART_ROWS_MAX, type ChartWithTable } from "../../chart.js";
import { formatValue, plural } from "../../format.js";
import { tableOf, withShort, type Table } from "../../table.js";
import { changeText } from "../timing/rows.js";
import { rangeText, shortCommit } from "./chart.js";
import { figureChart } from "./figure-chart.js";
import type { FigureSeries } from "./figures.js";

interface Step {
  readonly name: string;
  readonly series: FigureSeries;
  /** The index of the point after the change. */
  readonly index: number;
  /** ln(steps after the change / steps before it). */
  readonly size: number;
}

export function isWork({ unit }: FigureSeries): boolean {
  return unit === WORK_UNIT;
}

/** The largest growth first. */
function stepsOf(all: readonly FigureSeries[]): readonly Step[] {
  return all
    .flatMap((series) =>
      series.changes.map((index) => {
        const [before, after] = [series.points[index - 1]!, series.points[index]!];
        const size = Math.log((after.value || 1) / (before.value || 1));
        return { name: series.row.slice(0, -WORK_METRIC.length - 1), series, index, size };
      }),
    )
    .sort((a, b) => b.size - a.size);
}

export function workAnswer(all: readonly FigureSeries[]): string {
  const steps = stepsOf(all);
  const first = (steps[0]?.size ?? 0) > 0 ? steps[0] : steps.at(-1);
  if (first === undefined) {
    const commits = Math.max(...all.map(({ points }) => points.length));
    return `The counted work of ${plural(all.length, "row")} has not changed in ${plural(commits, "commit")}.`;
  }
  const { name, series, index, size } = first;
  const range = rangeText(series.points[index - 1]!.commit, series.points[index]!.commit);
  const rest = steps.length === 1 ? "" : `; ${plural(steps.length - 1, "more change")}`;
  return `${size > 0 ? "More" : "Less"} work: ${name}, ${changeText(size)} ${range}${rest}.`;
}

export function workTable(all: readonly FigureSeries[]): Table {
  const table = tableOf("Changes of counted work, more work first", stepsOf(all), [
    ["Row", ({ name }) => name],
    ["Steps before", ({ series, index }) => formatValue(series.points[index - 1]!.value, "count")],
    ["Steps after", ({ series, index }) => formatValue(series.points[index]!.value, "count")],
    ["Work", ({ size }) => changeText(size)],
    ["By", ({ series, index }) => shortCommit(series.points[index]!.commit), "text"],
  ]);
  return withShort(table, { Row: "Row", "Steps after": "Steps", Work: "Work", By: "By" });
}

/** Rows that changed come first. */
export function workCharts(all: readonly FigureSeries[]): readonly ChartWithTable[] {
  return [...new Set([...stepsOf(all).map(({ series }) => series), ...all])]
    .filter(({ points }) => points.length > 1)
    .slice(0, CHART_ROWS_MAX)
    .map((series, index) => figureChart(series, `work-${index + 1}`));
}
