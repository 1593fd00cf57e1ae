/** A bar chart of the bytes sent per node, including both rumor messages and requests. */
import { zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { comparableCosts, type Run } from "../runs.js";
import { meanOf } from "../values.js";

/** true for runs with a fixed duration. Only their rates are comparable. */
function hasFixedDuration({ record: { scenario }, trials }: Run): boolean {
  if (scenario.clock.kind !== "event" || trials.length === 0) return false;
  return scenario.endless === true || trials.every(({ stopped }) => stopped === "round-limit");
}

export function bytesChart(runs: readonly Run[]): ChartWithTable | undefined {
  const showsRate =
    runs.some(hasFixedDuration) &&
    runs.every(({ record }) => record.scenario.clock.kind === "event");
  const per = showsRate ? "per node per second" : "per node";
  const rows = runs.flatMap((run) => {
    const value = meanOf(run, showsRate ? "bytesPerNodeSecond" : "bytesPerNode");
    return value === null ? [] : [{ run, label: run.label, value }];
  });
  if (rows.length === 0) return undefined;

  const { ranked, lead } = comparableCosts(rows);
  const least = ranked.reduce((best, row) => (row.value < best.value ? row : best));
  const most = ranked.reduce((worst, row) => (row.value > worst.value ? row : worst));
  const bytes = (value: number): string => formatValue(value, "bytes");
  const factor = least.value > 0 ? most.value / least.value : 0;
  const mostText =
    most === least
      ? ""
      : `; ${most.label} sends ${bytes(most.value)}${factor > 0 ? `, ${formatValue(factor, "number")} times as much` : ""}`;
  const viewsNote = runs.some((run) => meanOf(run, "viewBytesPerNode") !== null)
    ? " View exchanges are excluded."
    : "";
  return withTable({
    id: "bytes",
    title: "Bytes sent",
    summary: `${lead}${least.label} sends ${bytes(least.value)} ${per}${mostText}. All messages count.${viewsNote}`,
    kind: "bars",
    x: zeroAxis(`bytes sent ${per}`, "bytes"),
    rows: rows.map(({ label }) => label),
    parts: [{ label: "all messages", values: rows.map(({ value }) => value) }],
  });
}
