/**
 * Reports the regression gate's results for simulated clusters of TypeScript nodes, and the outcomes of scenarios.
 * A row compares one measure (its `metric`) in the base and the head commit. `row.exact` holds each side's mean over
 * several seeds.
 */
import { isOfScenario, type TimingRow } from "../../../records/timing/record.js";
import { firstInWords } from "../../../shared/words.js";
import { formatValue, type Format } from "../../format.js";
import { changeText, metricLabel, stateOf } from "./rows.js";

const FORMATS: Readonly<Record<string, Format>> = {
  bytes: "bytes",
  ms: "duration",
  share: "percent",
};

export function outcomeFormat(unit: string): Format {
  return FORMATS[unit] ?? "number";
}

function clusterRows(all: readonly TimingRow[]): TimingRow[] {
  return all.filter(({ kind }) => kind === "cluster");
}

export function clusterValue({ exact, unit }: TimingRow, side: "base" | "head"): string {
  return formatValue(exact?.[side], outcomeFormat(unit));
}

/** "traffic per node 12 KiB → 24 KiB, +100 %", or why there are no values. */
export function clusterText(row: TimingRow): string {
  const { exact, status, verdict } = row;
  const metric = metricLabel(row);
  if (status === "failed") return row.note ?? "";
  const details: string[] = [];
  if (verdict.delta !== null) details.push(changeText(verdict.delta));
  if (verdict.note !== null) details.push(verdict.note);
  if (exact === null) return `${metric}: ${details.join(", ")}`;
  const values = `${clusterValue(row, "base")} → ${clusterValue(row, "head")}`;
  return `${metric} ${[values, ...details].join(", ")}`;
}

/** The rows that fail the gate, worst first: those whose simulation went wrong, then those whose measure rose. */
export function failedClusters(all: readonly TimingRow[]): TimingRow[] {
  return ["wrong", "regressed"].flatMap((state) =>
    clusterRows(all).filter((row) => stateOf(row) === state),
  );
}

/** Summarises all cluster results in a clause. Undefined if there are none. */
export function clusterWords(all: readonly TimingRow[]): string | undefined {
  const rows = clusterRows(all);
  if (rows.length === 0) return undefined;
  const [noun, worsened] = rows.some(isOfScenario)
    ? ["outcome", "got worse"]
    : ["cluster measure", "rose"];
  const [first, ...others] = failedClusters(all);
  if (first !== undefined) {
    const verb = first.status === "failed" ? "fails" : "regressed";
    const more = others.length === 0 ? "" : `${others.length + 1} ${noun}s are worse, and `;
    // The ID "cluster/x" reads as "cluster x".
    const cluster = first.id.replace("/", " ");
    return `${more}the ${cluster} ${verb}: ${clusterText(first)}`;
  }
  const suspect = rows.find(({ looksWorse }) => looksWorse);
  if (suspect !== undefined)
    return `the ${suspect.id.replace("/", " ")} may be worse, but ${suspect.verdict.rounds} seeds are too few to decide: ${clusterText(suspect)}`;
  const undecided = rows.filter((row) => stateOf(row) === "inconclusive").length;
  const compared = rows.filter((row) => stateOf(row) !== "advisory").length;
  const areAllEqual = rows.every(({ exact }) => exact !== null && exact.base === exact.head);
  if (areAllEqual)
    return `every ${noun} is unchanged: ${firstInWords([...new Set(rows.map(metricLabel))])}`;
  if (undecided === 0) return `no ${noun} ${worsened} (${compared} compared)`;
  return `${undecided} of ${rows.length} ${noun}s could not be decided`;
}
