/** A stacked bar chart of rumor messages per node: useful, redundant and lost. */
import { zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { comparableCosts, isProgram, type Run } from "../runs.js";
import { meanOf } from "../values.js";

export function copiesChart(runs: readonly Run[]): ChartWithTable | undefined {
  const rows = runs.flatMap((run) => {
    const total = meanOf(run, "messagesPerNode");
    const redundant = meanOf(run, "redundancy");
    const lost = meanOf(run, "lost");
    // Skip models that define their own redundancy measure, which covers just one of many broadcasts.
    const hasOwnRedundancy = Object.hasOwn(run.record.measures ?? {}, "redundancy");
    if (total === null || redundant === null || hasOwnRedundancy || isProgram(run)) return [];
    const lostPerNode = (lost ?? 0) / run.record.scenario.nodes;
    const rest = Math.max(0, total - redundant - lostPerNode);
    // At most one message per node is useful. The rest were still in flight, or informed a node that had forgotten.
    const useful = Math.min(rest, meanOf(run, "coverage") ?? 1);
    return [
      {
        run,
        label: run.label,
        useful,
        redundant,
        lost: lostPerNode,
        inFlight: rest - useful,
        total,
      },
    ];
  });
  if (rows.length === 0) return undefined;

  // `inFlight` is a remainder, so ignore amounts that are too small to show.
  const anyInFlight = rows.some(({ inFlight }) => inFlight > 0.005);
  const anyLost = anyInFlight || rows.some(({ lost }) => lost > 0);
  const lostWords = anyInFlight ? "lost, or in flight at the end" : "lost";
  const { ranked, lead } = comparableCosts(rows);
  const least = ranked.reduce((best, row) => (row.total < best.total ? row : best));
  const most = ranked.reduce((worst, row) => (row.total > worst.total ? row : worst));
  const number = (value: number): string => formatValue(value, "number");
  const totalsText =
    most === least
      ? number(least.total)
      : `between ${number(least.total)} (${least.label}) and ${number(most.total)} (${most.label})`;
  return withTable({
    id: "copies",
    title: "Where the rumor messages went",
    summary: `${lead}${lead === "" ? "A" : "a"} node sends ${totalsText} rumor messages; one would be enough.`,
    kind: "bars",
    x: zeroAxis("rumor messages per node", "number"),
    rows: rows.map(({ label }) => label),
    parts: [
      { label: "informed a node", values: rows.map(({ useful }) => useful) },
      { label: "redundant", values: rows.map(({ redundant }) => redundant) },
      ...(anyLost
        ? [{ label: lostWords, values: rows.map(({ lost, inFlight }) => lost + inFlight) }]
        : []),
    ],
  });
}
