/** A trend for the terminal: each row's level, what moved among exact figures, and the changes last. */
import { rangeText, shortCommit } from "../../report/documents/history/chart.js";
import { figuresTable, rowsTable } from "../../report/documents/history/tables.js";
import { namedSeries, type Trend, type TrendSeries } from "../../report/documents/history/trend.js";
import { changeText } from "../../report/documents/timing/rows.js";
import { printable } from "../../report/escape.js";
import { plural } from "../../report/format.js";
import type { Table } from "../../report/table.js";
import { renderTable } from "../terminal/table.js";

export interface TrendSummaryOptions {
  /** Rows were asked for by name: then also exact figures that never changed have a line. */
  readonly isChosen: boolean;
}

export function renderTrendSummary(
  { references, series, figures, others }: Trend,
  { isChosen }: TrendSummaryOptions,
): string {
  if (series.length + figures.length === 0) {
    return "no record measured against a pinned reference yet";
  }
  const steady = figures.filter(({ changes }) => changes.length === 0);
  const shown = isChosen ? figures : figures.filter((each) => !steady.includes(each));
  const lines = [
    `reference ${references.map(({ commit }) => shortCommit(commit)).join(" > ")}`,
    ...tableLines(rowsTable(namedSeries(series))),
    ...series.flatMap(changeLines),
    ...tableLines(figuresTable(shown)),
    ...(steady.length === 0 ? [] : [`${plural(steady.length, "exact figure")} never changed`]),
    ...(others === 0 ? [] : [`${others} records measured against something else`]),
  ];
  return lines.join("\n");
}

/** Nothing for a table without rows. */
export function tableLines({ columns, rows }: Table): string[] {
  return rows.length === 0
    ? []
    : [
        renderTable(
          columns,
          rows.map((row) => row.map(printable)),
        ),
      ];
}

function changeLines({ row, breaks }: TrendSeries): string[] {
  return breaks.flatMap(({ size, lastGood, firstBad }) => [
    `${size > 0 ? "▲" : "▼"} ${printable(row)}: ${changeText(size)}`,
    `    ${rangeText(lastGood, firstBad)}`,
  ]);
}
