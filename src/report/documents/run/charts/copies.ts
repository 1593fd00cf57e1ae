/** A stacked bar chart of rumor messages per node: useful, redundant and lost. */
import { capitalised } from "../../../../shared/capital.js";
import { zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { comparableCosts, isProgram, type Run } from "../runs.js";
import { meanOf } from "../values.js";

/** `inFlight` is a remainder, so amounts up to this many messages per node are too small to mention. */
const IN_FLIGHT_NEGLIGIBLE = 0.005;

/** One run's bar. All numbers are rumor messages per node. */
interface Row {
  readonly run: Run;
  readonly label: string;
  /** Messages that informed a node for the first time. */
  readonly useful: number;
  /** Messages to a node that already knew. */
  readonly redundant: number;
  readonly lost: number;
  /** What remains of the total: messages that were in flight at the end, or informed a node that had forgotten. */
  readonly inFlight: number;
  readonly total: number;
}

export function copiesChart(runs: readonly Run[]): ChartWithTable | undefined {
  const rows = runs.flatMap((run) => rowOf(run) ?? []);
  if (rows.length === 0) return undefined;

  const anyInFlight = rows.some(({ inFlight }) => inFlight > IN_FLIGHT_NEGLIGIBLE);
  const anyLost = anyInFlight || rows.some(({ lost }) => lost > 0);
  const lostWords = anyInFlight ? "lost, or in flight at the end" : "lost";
  return withTable({
    id: "copies",
    title: "Where the rumor messages went",
    summary: copiesSummary(rows),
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

/** Undefined if the run's rumor messages cannot be broken down. */
function rowOf(run: Run): Row | undefined {
  const total = meanOf(run, "messagesPerNode");
  const redundant = meanOf(run, "redundancy");
  if (total === null || redundant === null) return undefined;
  // A model with many broadcasts defines its own redundancy, per broadcast. That is not comparable with `total`.
  const hasOwnRedundancy = Object.hasOwn(run.record.measures ?? {}, "redundancy");
  if (hasOwnRedundancy) return undefined;
  // If the nodes run a user's program, rumor messages cannot be told from other packets.
  if (isProgram(run)) return undefined;

  const lostByAllNodes = meanOf(run, "lost") ?? 0;
  const lost = lostByAllNodes / run.record.scenario.nodes;
  const usefulOrInFlight = Math.max(0, total - redundant - lost);
  // Each informed node accounts for one useful message, so the share of informed nodes is the most there can be.
  const useful = Math.min(usefulOrInFlight, meanOf(run, "coverage") ?? 1);
  const inFlight = usefulOrInFlight - useful;
  return { run, label: run.label, useful, redundant, lost, inFlight, total };
}

function copiesSummary(rows: readonly Row[]): string {
  // A run that informed few nodes must not count as cheap. If any is left out, `lead` is a prefix that says so.
  const { ranked: comparable, lead } = comparableCosts(rows);
  const least = comparable.reduce((best, row) => (row.total < best.total ? row : best));
  const most = comparable.reduce((worst, row) => (row.total > worst.total ? row : worst));
  const number = (value: number): string => formatValue(value, "number");
  const totalsText =
    most === least
      ? number(least.total)
      : `between ${number(least.total)} (${least.label}) and ${number(most.total)} (${most.label})`;
  return capitalised(
    `${lead}a node sends ${totalsText} rumor messages; one per node would be enough.`,
  );
}
