/** Reports the regression gate's results for memory use and load time. */
import type { TimingRow } from "../../../records/timing/record.js";
import { USAGE_METRICS, type UsageName } from "../../../records/timing/usage.js";
import { formatValue, plural } from "../../format.js";
import { section, table, text, type Section } from "../../content.js";
import { tableOf } from "../../table.js";
import { formatOf, STATE_WORDS, type Listing } from "./rows.js";

const NAME = "Memory and loading";
/** Verdict states, worst first. "advisory" is a rise that does not fail the run. */
const ORDER = ["regressed", "advisory", "inconclusive", "improved", "equivalent"] as const;

function worstFirst(all: readonly TimingRow[]): TimingRow[] {
  const rows = all
    .filter(({ kind }) => kind === "usage")
    .sort((a, b) => (b.verdict.delta ?? 0) - (a.verdict.delta ?? 0));
  return ORDER.flatMap((state) => rows.filter(({ verdict }) => verdict.state === state));
}

function notable(all: readonly TimingRow[]): TimingRow[] {
  return worstFirst(all).filter(({ verdict }) => verdict.state !== "equivalent");
}

/** The rows that clearly need more memory, or more time to load; the worst first. */
export function grownUsage(all: readonly TimingRow[]): TimingRow[] {
  return notable(all).filter(
    ({ verdict: { state } }) => state === "regressed" || state === "advisory",
  );
}

/** "memory held 0.2 MiB → 78 MiB". */
export function usageText(row: TimingRow): string {
  const { exact } = row;
  const { title } = USAGE_METRICS[row.metric as UsageName];
  if (exact === null) return title;
  const texts = [exact.base, exact.head].map((value) => formatValue(value, formatOf(row)));
  return `${title} ${texts.join(" → ")}`;
}

export function usageListing(all: readonly TimingRow[]): Listing[] {
  const count = all.filter(({ kind }) => kind === "usage").length;
  if (count === 0) return [];
  const rows = notable(all);
  const counts = (
    [
      [grownUsage(all).length, "rose"],
      [rows.filter(({ verdict }) => verdict.state === "improved").length, "fell"],
      [rows.filter(({ verdict }) => verdict.state === "inconclusive").length, "stayed undecided"],
      [count - rows.length, "did not change"],
    ] as const
  ).flatMap(([figureCount, words]) =>
    figureCount === 0 ? [] : [`${plural(figureCount, "figure")} ${words}`],
  );
  // An advisory rise without a note of its own would have failed the run with `--also usage`.
  const shouldSuggestFlag = rows.some(
    ({ verdict }) => verdict.state === "advisory" && verdict.note === null,
  );
  const changes = rows.map((row) => {
    const { state, note } = row.verdict;
    // The words for a state begin with its symbol. Every rise gets the "▲" of a regression.
    const sign = STATE_WORDS[state === "advisory" ? "regressed" : state].slice(0, 1);
    return `${sign} ${row.id} ${row.metric}: ${usageText(row)}${note === null ? "" : `; ${note}`}`;
  });
  const summary = `${counts.join(", ")}${shouldSuggestFlag ? " (add --also usage to fail on an increase)" : ""}`;
  return [{ name: NAME, summary, changes }];
}

export function usageSection(all: readonly TimingRow[], summary: string): Section[] {
  const figures = tableOf("Memory use and load time, worst first", worstFirst(all), [
    ["Benchmark", ({ id, metric }) => `${id} ${metric}`],
    ["Figure", ({ metric }) => USAGE_METRICS[metric as UsageName].title, "text"],
    ["Base", (row) => formatValue(row.exact?.base, formatOf(row))],
    ["Head", (row) => formatValue(row.exact?.head, formatOf(row))],
    [
      "Verdict",
      ({ verdict: { state, note } }) => `${STATE_WORDS[state]}${note === null ? "" : `: ${note}`}`,
      "text",
    ],
  ]);
  return section("usage", NAME, [text(`${summary}.`, "lead"), ...table(figures)]);
}
