/** A bar chart of the bytes sent per node, including both rumor messages and requests. */
import { zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { comparableCosts, type Run } from "../runs.js";
import { meanOf, rateOrTotalOf } from "../values.js";

/** Whether a run lasts a set simulated time. Its total then depends on that time, so only its rate is comparable. */
function hasFixedDuration({ record: { scenario }, trials }: Run): boolean {
  if (scenario.clock.kind !== "event" || trials.length === 0) return false;
  return scenario.endless === true || trials.every(({ stopped }) => stopped === "round-limit");
}

interface Row {
  readonly run: Run;
  readonly label: string;
  /** Bytes per node, or per node per second. */
  readonly value: number;
}

export function bytesChart(runs: readonly Run[]): ChartWithTable | undefined {
  const showsRate =
    runs.some(hasFixedDuration) &&
    rateOrTotalOf(runs, "bytesPerNodeSecond") === "bytesPerNodeSecond";
  const per = showsRate ? "per node per second" : "per node";
  const rows = runs.flatMap((run): Row[] => {
    const value = meanOf(run, showsRate ? "bytesPerNodeSecond" : "bytesPerNode");
    return value === null ? [] : [{ run, label: run.label, value }];
  });
  if (rows.length === 0) return undefined;

  // A view is the list of peers that a node knows.
  const viewsNote = runs.some((run) => meanOf(run, "viewBytesPerNode") !== null)
    ? " View exchanges are excluded."
    : "";
  return withTable({
    id: "bytes",
    title: "Bytes sent",
    summary: `${extremesText(rows, per)}. All messages count.${viewsNote}`,
    kind: "bars",
    x: zeroAxis(`bytes sent ${per}`, "bytes"),
    rows: rows.map(({ label }) => label),
    parts: [{ label: "all messages", values: rows.map(({ value }) => value) }],
  });
}

/** Names the cheapest and the dearest run: "push sends 2 kB per node; pull sends 6 kB, 3 times as much". */
function extremesText(rows: readonly Row[], per: string): string {
  // A run that informed few nodes must not count as cheap. If any is left out, `lead` is a prefix that says so.
  const { ranked: comparable, lead } = comparableCosts(rows);
  const least = comparable.reduce((best, row) => (row.value < best.value ? row : best));
  const most = comparable.reduce((worst, row) => (row.value > worst.value ? row : worst));
  const leastText = `${lead}${least.label} sends ${formatValue(least.value, "bytes")} ${per}`;
  if (most === least) return leastText;
  const factorText =
    least.value > 0 ? `, ${formatValue(most.value / least.value, "number")} times as much` : "";
  return `${leastText}; ${most.label} sends ${formatValue(most.value, "bytes")}${factorText}`;
}
