/** Reports the regression gate's results for simulated clusters of TypeScript nodes: each measure in base and head. */
import type { TimingRow } from "../../../records/timing/record.js";
import { section, table, text, type Section } from "../../content.js";
import { formatValue, plural, type Format } from "../../format.js";
import { tableOf } from "../../table.js";
import {
  changeText,
  intervalText,
  STATE_WORDS,
  stateOf,
  type Listing,
  type RowState,
} from "./rows.js";

const NAME = "Clusters";
/** The summary wording for each state, worst first. */
const STATES: Readonly<Partial<Record<RowState, string>>> = {
  wrong: "failed",
  regressed: "rose",
  inconclusive: "stayed undecided",
  improved: "fell",
  equivalent: "did not rise beyond the floor",
  same: "stayed the same",
};
const FORMATS: Readonly<Record<string, Format>> = { bytes: "bytes", ms: "duration" };

function worstFirst(all: readonly TimingRow[]): TimingRow[] {
  const rows = all.filter(({ kind }) => kind === "cluster");
  return Object.keys(STATES).flatMap((state) => rows.filter((row) => stateOf(row) === state));
}

function clusterValue({ exact, unit }: TimingRow, side: "base" | "head"): string {
  return formatValue(exact?.[side], FORMATS[unit] ?? "number");
}

/** "bytesPerNode 12 KiB → 24 KiB, +100 %", or why there are no values. */
export function clusterText(row: TimingRow): string {
  const { metric, exact, status, verdict } = row;
  if (status === "failed") return row.note ?? "";
  const values = `${clusterValue(row, "base")} → ${clusterValue(row, "head")}`;
  const parts = [
    ...(exact === null ? [] : [values]),
    ...(verdict.delta === null ? [] : [changeText(verdict.delta)]),
    ...(verdict.note === null ? [] : [verdict.note]),
  ];
  return `${metric}${exact === null ? ":" : ""} ${parts.join(", ")}`;
}

/** The rows of clusters that fail a gate, the worst first. */
export function failedClusters(all: readonly TimingRow[]): TimingRow[] {
  return worstFirst(all).filter((row) => ["wrong", "regressed"].includes(stateOf(row)));
}

/** Summarises all cluster results in a clause. Undefined if there are none. */
export function clusterWords(all: readonly TimingRow[]): string | undefined {
  const rows = worstFirst(all);
  if (rows.length === 0) return undefined;
  const [first, ...others] = failedClusters(all);
  if (first !== undefined) {
    const verb = first.status === "failed" ? "fails" : "regressed";
    const more = others.length === 0 ? "" : `${others.length + 1} cluster measures are worse, and `;
    return `${more}the ${first.id.replace("/", " ")} ${verb}: ${clusterText(first)}`;
  }
  const undecided = rows.filter((row) => stateOf(row) === "inconclusive").length;
  if (undecided === 0) return `no cluster measure rose (${rows.length} compared)`;
  return `${undecided} of ${rows.length} cluster measures could not be decided`;
}

export function clusterListing(all: readonly TimingRow[]): Listing[] {
  const rows = worstFirst(all);
  if (rows.length === 0) return [];
  const counts = [...Map.groupBy(rows, stateOf)].map(
    ([state, { length }]) => `${plural(length, "measure")} ${STATES[state]!}`,
  );
  const changes = rows
    .filter((row) => stateOf(row) !== "same")
    // The first character of a state's words is its symbol, such as ▲.
    .map((row) => `${STATE_WORDS[stateOf(row)].slice(0, 1)} ${row.id} ${clusterText(row)}`);
  return [{ name: NAME, summary: counts.join(", "), changes }];
}

export function clusterSection(all: readonly TimingRow[], summary: string): Section[] {
  const verdictOf = (row: TimingRow): string => {
    const state = row.status === "measured" ? STATE_WORDS[stateOf(row)] : row.status;
    const { note } = row.verdict;
    return note === null ? state : `${state}: ${note}`;
  };
  const measures = tableOf("Means over the seeds, worst change first", worstFirst(all), [
    ["Benchmark", ({ id }) => id],
    ["Measure", ({ metric }) => metric, "text"],
    ["Base", (row) => clusterValue(row, "base")],
    ["Head", (row) => clusterValue(row, "head")],
    ["Change", ({ verdict }) => changeText(verdict.delta)],
    ["95 % interval", ({ verdict }) => intervalText(verdict.ci95)],
    ["Seeds", ({ verdict }) => String(verdict.rounds)],
    ["Verdict", verdictOf, "text"],
  ]);
  const lead = `${summary}. Both sides ran the same seeds in simulated time, so the speed of the machine has no effect.`;
  return section("clusters", NAME, [text(lead, "lead"), ...table(measures)]);
}
