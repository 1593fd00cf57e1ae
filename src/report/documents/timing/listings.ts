/**
 * Summarises a timing record's results other than speed. Each kind of result gets a listing: a name, a one-line
 * summary, and a line for each change. The listings of protocol behaviour and built file sizes are made here, and that
 * of memory use is imported.
 *
 * A row is one metric of one protocol or file, and `row.exact` holds its value in the base and in the head. A built
 * file has several rows with the same ID:
 *
 *     id                 metric
 *     size/dist/x.wasm   raw              the whole file, uncompressed
 *     size/dist/x.wasm   gzip, brotli     the whole file, compressed
 *     size/dist/x.wasm   section code     one section of a WASM module
 *     size/dist/x.wasm   function run     one function of a WASM module
 */
import type { TimingRow } from "../../../records/timing/record.js";
import { formatCount } from "../../../shared/units.js";
import { formatValue, plural } from "../../format.js";
import { isOutcome } from "./outcome.js";
import { changeOf, changeText, intervalText, STATE_WORDS, stateOf, type Listing } from "./rows.js";
import { usageListing } from "./usage.js";

/** The number of functions that are named beside their file. */
const FUNCTIONS_PER_FILE = 3;

/**
 * Whether the row is the size of one section or function of a WASM module. Reports show these rows, but exports for
 * tracking services leave them out.
 */
export function isPartOfFile({ metric }: Pick<TimingRow, "metric">): boolean {
  return /^(section|function) /.test(metric);
}

export function listingsOf(rows: readonly TimingRow[]): readonly Listing[] {
  return [...usageListing(rows), ...behaviourListing(rows), ...sizeListing(rows)];
}

/** The behaviour of a protocol is a set of deterministic metrics, which are compared for equality (kind "exact"). */
function behaviourListing(all: readonly TimingRow[]): Listing[] {
  const rows = all.filter((row) => row.kind === "exact" && !isOutcome(row));
  if (rows.length === 0) return [];
  const measured = rows.filter(({ status }) => status === "measured");
  const missing = rows.filter(({ status }) => status !== "measured");
  const unchanged = measured.filter(({ verdict }) => verdict.state === "same");
  const changed = measured.filter(({ verdict }) => verdict.state === "behaviour-changed");
  const missingClause = missing.length === 0 ? "" : `, ${missing.length} on one side only`;
  const changes = [...Map.groupBy(changed, ({ id }) => id)].map(([id, metrics]) => {
    // The metric "digest" is a hash, so its values would tell a reader nothing.
    const values = metrics.filter(({ metric }) => metric !== "digest").map(metricText);
    return `${id}: ${values.length === 0 ? "only its digest" : values.join(", ")}`;
  });
  return [
    {
      name: "Behaviour",
      summary: `${plural(unchanged.length, "protocol metric")} unchanged, ${changed.length} changed${missingClause}`,
      changes: [...changes, ...new Set(missing.flatMap(({ note }) => note ?? []))],
    },
  ];
}

/** "messages 41 → 43", and the mean change where several seeds were compared. */
function metricText({ metric, unit, exact, rounds, verdict: { delta, ci95 } }: TimingRow): string {
  const mean =
    delta === null || ci95 === null
      ? ""
      : ` (${changeText(delta)} over ${rounds.length} seeds, ${intervalText(ci95)})`;
  return `${metric} ${valuesText(exact)}${unit === metric ? "" : ` ${unit}`}${mean}`;
}

function valuesText(exact: TimingRow["exact"]): string {
  return exact === null ? "–" : `${formatCount(exact.base)} → ${formatCount(exact.head)}`;
}

function sizeListing(all: readonly TimingRow[]): Listing[] {
  const files = wholeFiles(all);
  if (files.length === 0) return [];
  const changed = files.filter(({ verdict }) => verdict.state !== "same");
  const summary = `${plural(files.length, "built file")}: ${files.length - changed.length} unchanged, ${changed.length} changed`;
  return [{ name: "Sizes", summary, changes: changed.map((file) => fileText(file, all)) }];
}

/** "▲ dist/x.wasm: 192,648 → 231,100 bytes, +20 %, over the limit of 5 %; gzip +18 %; function run: 10 → 90 bytes". */
function fileText(file: TimingRow, all: readonly TimingRow[]): string {
  // The words for a state begin with its symbol, such as "▲".
  const symbol = STATE_WORDS[stateOf(file)].slice(0, 1);
  if (file.status !== "measured") {
    const side = file.status === "missing-head" ? "base" : "head";
    return `${symbol} ${fileName(file)}: only in the ${side}`;
  }
  const rowsOfFile = all.filter(({ kind, id }) => kind === "size" && id === file.id);
  const compressed = rowsOfFile.filter(({ metric }) => metric === "gzip" || metric === "brotli");
  const functions = rowsOfFile.filter(({ metric }) => metric.startsWith("function "));
  return [
    `${symbol} ${fileName(file)}: ${valuesText(file.exact)} bytes, ${changeText(file.verdict.delta)}${noteText(file)}`,
    ...compressed.map(({ metric, verdict }) => `${metric} ${changeText(verdict.delta)}`),
    ...functions
      .slice(0, FUNCTIONS_PER_FILE)
      .map(({ metric, exact }) => `${metric}: ${valuesText(exact)} bytes`),
  ].join("; ");
}

function wholeFiles(rows: readonly TimingRow[]): readonly TimingRow[] {
  return rows.filter(({ kind, metric }) => kind === "size" && metric === "raw");
}

/** Strips the prefix from a row ID: "size/dist/x.wasm" becomes "dist/x.wasm". */
export function fileName({ id }: TimingRow): string {
  return id.slice(id.indexOf("/") + 1);
}

function noteText({ verdict: { note } }: TimingRow): string {
  return note === null ? "" : `, ${note}`;
}

/** Describes the file that grew most among those with this verdict: "the file dist/hearsay.wasm grew by 20 %". */
export function growthWords(rows: readonly TimingRow[], state: "regressed" | "advisory"): string[] {
  const [mostGrown, ...others] = wholeFiles(rows)
    .filter(({ verdict }) => verdict.state === state)
    .toSorted((a, b) => (b.verdict.delta ?? 0) - (a.verdict.delta ?? 0));
  if (mostGrown === undefined) return [];
  const countClause = others.length === 0 ? "" : `${others.length + 1} files grew, and `;
  const { delta } = mostGrown.verdict;
  const change = formatValue(delta === null ? null : changeOf(delta), "percent");
  return [`${countClause}the file ${fileName(mostGrown)} grew by ${change}${noteText(mostGrown)}`];
}
