/**
 * The tables of the kernel benchmark report. A row is one benchmark at one size, and its `arms` are its variants: WASM,
 * TypeScript, C, or a baseline (a package or a plain implementation). `overWasm` is a variant's time divided by WASM's.
 *
 * `tableOf` takes each column as [title, cell text, "text" or "figure" (the alignment), title in the terminal].
 */
import type { BenchVariant, BenchRow, ReconcileRow } from "../../../records/bench/record.js";
import { formatBytes, formatCount, formatNodes, trimmed } from "../../../shared/units.js";
import { formatRange, formatValue } from "../../format.js";
import { type Table, tableOf } from "../../table.js";
import { isTooWide } from "../../../shared/statistics/interval.js";
import { markedRatio, markLegend, type Ratio } from "../../ratio-words.js";

/** Display names of variants. A package keeps its own name. */
export function variantLabel(name: string): string {
  return { wasm: "WASM", ts: "TypeScript", c: "C, gcc -O3 -march=native" }[name] ?? name;
}

/** Whether several variants ran, so that each one's result was compared with another's. */
export function isCompared({ arms: variants }: BenchRow): boolean {
  return variants.filter(({ status }) => status !== "missing").length > 1;
}

/** Whether a variant was still getting faster when its timing ended. Only then does a timed variant have a note. */
export function isUnsettled({ status, note }: BenchVariant): boolean {
  return status === "timed" && note !== null;
}

/** In place of the time of a variant whose result differs from the others, or from what its own check expects. */
const DIFFERS = "DIFFERS";

/** The variants that are not baselines. */
const HEARSAY_VARIANTS = ["wasm", "ts", "c"];

export function findVariant({ arms: variants }: BenchRow, name: string): BenchVariant | undefined {
  return variants.find((variant) => variant.name === name);
}

function fastestBaseline({ arms: variants }: BenchRow): BenchVariant | undefined {
  return variants
    .filter(({ name, overWasm }) => !HEARSAY_VARIANTS.includes(name) && overWasm !== null)
    .sort((a, b) => a.overWasm!.ratio - b.overWasm!.ratio)[0];
}

/** The ratios that the overview and the table of baselines show. */
export function overviewRatios(rows: readonly BenchRow[], withTypeScript = true): Ratio[] {
  return rows
    .flatMap((row) => [
      withTypeScript ? findVariant(row, "ts") : undefined,
      findVariant(row, "c"),
      fastestBaseline(row),
    ])
    .flatMap((variant) => variant?.overWasm ?? []);
}

/**
 * One row per benchmark and size: the WASM time, and the other variants' times relative to it.
 * @param without the columns whose figures are shown elsewhere
 */
export function overviewTable(
  rows: readonly BenchRow[],
  without: { readonly time?: boolean; readonly speedup?: boolean } = {},
): Table {
  const legend = markLegend(overviewRatios(rows));
  const caption = [
    "Time per operation in WASM, and the other variants' times relative to it.",
    ...legend,
  ]
    .join(" ")
    .slice(0, -1);
  return tableOf(caption, rows, [
    ["Benchmark", ({ id }) => id, "text", "benchmark"],
    ["Size", ({ size }) => formatNodes(size), "figure", "size"],
    !without.time && ["WASM", wasmTime, "figure", "WASM"],
    !without.speedup && [
      "TypeScript ÷ WASM",
      (row) => ratioText(findVariant(row, "ts")),
      "deciding",
      "TS/WASM",
    ],
    ["C ÷ WASM", (row) => ratioText(findVariant(row, "c")), "figure", "C/WASM"],
  ]);
}

/** WASM's median time per operation: "12 ns/key". The last word of the operation's description is the unit. */
function wasmTime(row: BenchRow): string {
  const wasm = findVariant(row, "wasm");
  if (wasm?.status === "wrong") return DIFFERS;
  const ns = wasm?.summary?.p50;
  const unit = row.operation.split(" ").at(-1)!;
  return ns === undefined ? "–" : `${formatValue(ns, "nanoseconds")}/${unit}`;
}

/** The fastest baseline, for the benchmarks that have one. */
export function baselineTable(rows: readonly BenchRow[]): Table {
  return tableOf("The fastest other implementation in JavaScript", rows.filter(fastestBaseline), [
    ["Benchmark", ({ id }) => id, "text", "benchmark"],
    ["Size", ({ size }) => formatNodes(size), "figure", "size"],
    ["Fastest baseline", (row) => fastestBaseline(row)!.name, "text", "fastest baseline"],
    ["Baseline ÷ WASM", (row) => ratioText(fastestBaseline(row)), "deciding", "baseline/WASM"],
  ]);
}

function ratioText(variant: BenchVariant | undefined): string {
  if (variant?.status === "wrong") return DIFFERS;
  if (variant === undefined || variant.overWasm === null) return "–";
  return markedRatio(formatValue(variant.overWasm.ratio, "ratio"), variant.overWasm);
}

/** The 95 % interval of a variant's ratio. WASM itself has none. */
function intervalText({ name, overWasm }: BenchVariant): string {
  if (name === "wasm" || overWasm === null) return formatRange([null, null], "ratio");
  return isTooWide(overWasm.ci95) ? "too wide" : formatRange(overWasm.ci95, "ratio");
}

/** Every variant of every benchmark of one family, such as "merkle". */
export function benchTable(family: string, rows: readonly BenchRow[]): Table {
  const caption = `${family}: nanoseconds per operation, median over rounds, and time relative to WASM`;
  const variants = rows.flatMap((row) => row.arms.map((variant) => ({ ...variant, row })));
  return tableOf(caption, variants, [
    ["Benchmark", ({ row }) => row.id],
    ["Size", ({ row }) => formatNodes(row.size)],
    [
      "Variant",
      ({ name, status, note }) =>
        variantLabel(name) + (status === "timed" ? "" : `: ${note ?? ""}`),
      "text",
    ],
    ["ns", ({ summary }) => formatValue(summary?.p50, "number")],
    ["Min", ({ summary }) => formatValue(summary?.min, "number")],
    ["Max", ({ summary }) => formatValue(summary?.max, "number")],
    [
      "Relative to WASM",
      ({ name, overWasm }) => formatValue(name === "wasm" ? 1 : overWasm?.ratio, "ratio"),
      "deciding",
    ],
    ["95 % interval", intervalText],
    ["One operation", ({ row }) => `${row.operation} (${row.scope})`, "text"],
    ["Bytes touched", ({ row }) => formatBytes(row.workingSetBytes)],
  ]);
}

export function reconcileTable(rows: readonly ReconcileRow[]): Table {
  return tableOf("Finding the difference between two sets: bytes exchanged and round trips", rows, [
    ["Method", ({ method }) => method],
    ["Items", ({ items }) => formatCount(items)],
    ["Differences", ({ differences }) => formatCount(differences)],
    ["Bytes", ({ bytes }) => formatCount(bytes)],
    [
      "Bytes per difference",
      (row) => (row.differences ? trimmed(row.bytes / row.differences) : "–"),
      "deciding",
    ],
    ["Round trips", ({ roundTrips }) => trimmed(roundTrips)],
  ]);
}
