/**
 * Reads the result of `bench.table()` in tinybench 2 to 6, either as JSON or as printed by console.table. Its cells are
 * rounded text, such as "1327.5 ± 0.92%".
 */
import { InputError } from "../../shared/errors.js";
import { fromStatistics, type ForeignBench, type ToolResults } from "./record.js";

type Row = Readonly<Record<string, unknown>>;

/** Columns by the start of their title, which differs between versions. */
const TASK = /^task name$/i;
const MEAN = /^(latency av|average time \(ns\))/i;
const MEDIAN = /^latency med/i;
const MARGIN = /^margin$/i;
const SAMPLES = /^samples$/i;

/** tinybench's margin of error is this many standard errors, which gives a 95 % confidence interval. */
const CRITICAL_VALUE = 1.96;
/** Up to this number of samples, tinybench uses a larger critical value, from Student's t distribution. */
const SMALL_COUNT_MAX = 31;

export function isTinybenchTable(rows: readonly unknown[]): rows is readonly Row[] {
  const hasTask = (row: unknown): boolean =>
    typeof row === "object" && row !== null && Object.keys(row).some((key) => TASK.test(key));
  return rows.length > 0 && rows.every(hasTask);
}

export function readTinybenchTable(name: string, rows: readonly Row[]): ToolResults {
  const benches: ForeignBench[] = [];
  const empty: string[] = [];
  for (const row of rows) {
    const id = cellOf(row, TASK);
    // A task that threw has an error in place of its figures.
    if (Number.isFinite(numberIn(cellOf(row, MEAN)))) benches.push(benchOf(name, id, row));
    else empty.push(id);
  }
  return { tool: "tinybench", benches, empty };
}

/**
 * Parses the tables in a program's output. Returns null unless they are tinybench's. A title line and a row:
 *
 *     │ (index) │ Task name │ Latency avg (ns) │ Samples │
 *     │ 0       │ 'sort'    │ '1327.5 ± 0.92%' │ 75330   │
 */
export function printedRows(text: string): readonly Row[] | null {
  const rows: Row[] = [];
  let titles: readonly string[] = [];
  for (const line of text.split(/\r?\n/)) {
    if (!line.trimStart().startsWith("│")) continue;
    const cells = line.trim().slice(1, -1).split(/ │ ?/).map(unquoted);
    if (cells[0] === "(index)") titles = cells;
    else rows.push(Object.fromEntries(titles.map((title, index) => [title, cells[index] ?? ""])));
  }
  return isTinybenchTable(rows) ? rows : null;
}

/** console.table quotes strings, and escapes quotes inside them. */
function unquoted(cell: string): string {
  const text = cell.trim();
  const inner = /^(['"`])(?<inner>.*)\1$/.exec(text)?.groups?.["inner"];
  return inner === undefined ? text : inner.replace(/\\(.)/g, "$1");
}

function benchOf(name: string, id: string, row: Row): ForeignBench {
  const meanText = cellOf(row, MEAN);
  const meanNs = numberIn(meanText);
  const count = numberIn(cellOf(row, SAMPLES));
  if (Number.isNaN(count) || count < 1) throw new InputError(`${name}: ${id} has no sample count`);
  const medianNs = numberIn(cellOf(row, MEDIAN));
  // The margin of error, such as "± 0.92%", has its own column in some versions, and follows the mean in others.
  const textWithMargin = cellOf(row, MARGIN) || meanText;
  const marginPercent = numberIn(/±(.*)%/.exec(textWithMargin)?.[1] ?? "");
  return fromStatistics(id, count, {
    meanNs,
    stddevNs: deviationOf((meanNs * marginPercent) / 100, count),
    medianNs: medianNs > 0 ? medianNs : null,
  });
}

/**
 * Recovers the standard deviation by solving: margin = CRITICAL_VALUE * deviation / sqrt(count).
 * Returns null if there are too few samples for that formula, or if the margin is unknown.
 * @param marginNs half the width of the mean's 95 % confidence interval
 */
function deviationOf(marginNs: number, count: number): number | null {
  if (count <= SMALL_COUNT_MAX || !Number.isFinite(marginNs)) return null;
  return (marginNs * Math.sqrt(count)) / CRITICAL_VALUE;
}

function cellOf(row: Row, title: RegExp): string {
  const [, value = ""] = Object.entries(row).find(([key]) => title.test(key)) ?? [];
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

/** The number at the start of a text; NaN without one. */
function numberIn(text: string): number {
  return Number.parseFloat(text.replaceAll(",", ""));
}
