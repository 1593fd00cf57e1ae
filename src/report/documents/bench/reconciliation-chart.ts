/** Charts the bytes that each method needs to find the difference of two sets, against the number of differences. */
import type { ReconcileRow } from "../../../records/bench/record.js";
import { logAxis, spanAxis } from "../../chart-axes.js";
import { reconcileTable } from "./tables.js";
import type { ChartWithTable, LineSeries } from "../../chart.js";
import { formatValue, plural } from "../../format.js";

export function reconciliationChart(rows: readonly ReconcileRow[]): ChartWithTable | undefined {
  // A log axis cannot show zero differences; the table has them.
  const plotted = rows.filter(({ differences, bytes }) => differences > 0 && bytes > 0);
  if (plotted.length === 0) return undefined;
  const methods = [...new Set(plotted.map(({ method }) => method))];
  const series: LineSeries[] = methods.map((method, style) => ({
    label: method,
    style,
    points: plotted
      .filter((row) => row.method === method)
      .map(({ differences, bytes }) => [differences, bytes]),
  }));
  const counts = plotted.map(({ differences }) => differences);
  const bytes = plotted.map((row) => row.bytes);
  return {
    model: {
      id: "reconciliation",
      title: "Bytes to find the difference between two sets",
      summary: reconcileSummary(plotted),
      kind: "lines",
      x: spanAxis("differences", "count", counts),
      y: logAxis("bytes exchanged", "bytes", bytes),
      series,
    },
    table: reconcileTable(rows),
  };
}

function reconcileSummary(rows: readonly ReconcileRow[]): string {
  const cheapest = (differences: number): ReconcileRow =>
    rows
      .filter((row) => row.differences === differences)
      .reduce((best, row) => (row.bytes < best.bytes ? row : best));
  const counts = rows.map(({ differences }) => differences);
  const few = cheapest(Math.min(...counts));
  const many = cheapest(Math.max(...counts));
  const text = ({ method, bytes, differences }: ReconcileRow): string =>
    `${method} is cheapest for ${plural(differences, "difference")} (${formatValue(bytes, "bytes")})`;
  return `With ${formatValue(few.items, "count")} items per side, ${text(few)}; ${text(many)}`;
}
