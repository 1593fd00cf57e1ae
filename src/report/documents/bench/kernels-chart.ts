/**
 * Charts of the kernel benchmarks: time relative to WASM, and time by size. A row is one benchmark at one size, and its
 * `arms` are its variants: WASM, TypeScript, C or a package. A variant's `overWasm` is its time divided by WASM's.
 * Each benchmark has a "headline" size, which represents it in summaries.
 */
import type { BenchRow } from "../../../records/bench/record.js";
import type { Part } from "../../../records/round-parts.js";
import { isSureGain } from "../../../shared/statistics/interval.js";
import { logAxis, spanAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import { findVariant, variantLabel } from "./tables.js";
import type { ChartWithTable, LineSeries } from "../../chart.js";
import { formatValue } from "../../format.js";
import { DECIDED_BY, dotOf, ratioDots, type NamedRatio } from "../../ratio-words.js";
import { BACKEND_LOOKS, FIRST_FREE_STYLE, KERNEL_NAMES, type TimedWork } from "../../speedups.js";
import { PART_NAMES } from "../round/parts.js";

/**
 * The benchmarks that time the kernels of a replica-sync round alone. `library` does the same job with the library's
 * kernel, and stands in where a record has only that, as those up to release 2.0 do.
 */
export const ROUND_BENCHES: readonly { part: Part; id: string; library: string }[] = [
  { part: "sampling", id: "peers/hashed", library: "peers/uniform" },
  { part: "dedup", id: "bloom/hashed", library: "bloom/population" },
  { part: "merkleDiff", id: "merkle/summed-diff", library: "merkle/population-diff/fanout-16" },
  {
    part: "merkleUpdate",
    id: "merkle/summed-update",
    library: "merkle/population-update/fanout-16",
  },
];

export const PART_OF_BENCH: ReadonlyMap<string, Part> = new Map(
  ROUND_BENCHES.flatMap(({ part, id, library }) => [
    [id, part],
    [library, part],
  ]),
);

/** The display name of a round's kernel; undefined for any other benchmark. */
export function kernelName(id: string): string | undefined {
  const part = PART_OF_BENCH.get(id);
  return part && PART_NAMES[part];
}

/** A table shows fewer points better than a curve does. */
export const CURVE_POINTS_MIN = 3;

/** The rows of a round's kernels at their headline sizes, in the order of ROUND_BENCHES. */
export function mainRows(rows: readonly BenchRow[]): BenchRow[] {
  const byId = new Map(headlineRows(rows).map((row) => [row.id, row]));
  return ROUND_BENCHES.flatMap(({ id, library }) => byId.get(id) ?? byId.get(library) ?? []);
}

/**
 * WASM's speed-ups over TypeScript in the three main kernels and in a whole gossip round, under their display names.
 * @param round the row that times a whole round
 */
export function mainRatios(
  rows: readonly BenchRow[],
  round = headlineRows(rows).find(({ id }) => id === "rounds/replica-sync"),
): (NamedRatio & TimedWork & Pick<BenchRow, "operation">)[] {
  const kernels = mainRows(rows).filter(({ id }) => PART_OF_BENCH.get(id)! in KERNEL_NAMES);
  return (round ? [...kernels, round] : kernels).flatMap((row) => {
    const speedup = findVariant(row, "ts")?.overWasm;
    if (!speedup) return [];
    const nsOn = (backend: string): number => findVariant(row, backend)?.summary?.p50 ?? 0;
    const name = kernelName(row.id) ?? "whole gossip rounds";
    const ns = { wasm: nsOn("wasm"), ts: nsOn("ts") };
    return [{ ...speedup, name, ns, speedup, operation: row.operation }];
  });
}

/** WASM and TypeScript have fixed styles. Another variant gets `preferredStyle`, or the first free one if higher. */
function styleOf(variantName: string, preferredStyle = FIRST_FREE_STYLE): number {
  if (variantName === "wasm" || variantName === "ts") return BACKEND_LOOKS[variantName].style;
  return Math.max(FIRST_FREE_STYLE, preferredStyle);
}

/** A dot plot of TypeScript and C times relative to WASM, with each benchmark at its headline size. */
export function kernelRatioChart(
  rows: readonly BenchRow[],
  id = "kernel-ratios",
): ChartWithTable | undefined {
  const atHeadlineSize = headlineRows(rows);
  const series = ["ts", "c"]
    .map((name) => ({
      label: variantLabel(name),
      style: styleOf(name),
      values: atHeadlineSize.map((row) => dotOf(findVariant(row, name)?.overWasm)),
    }))
    .filter(({ values }) => values.some((value) => value !== null));
  if (series.length === 0) return undefined;
  const speedups = tsRatios(rows);
  const winCount = speedups.filter(isSureGain).length;
  // DECIDED_BY is the sentence that states the rule of `isSure`: the 95 % interval must exclude 1.
  const summary = `WASM is clearly faster than TypeScript in ${winCount} of ${speedups.length} benchmarks. ${DECIDED_BY}`;
  const benchmarkIds = atHeadlineSize.map((row) => row.id);
  const model = ratioDots(
    { id, title: "Time relative to WASM", summary, rows: benchmarkIds, series },
    "time ÷ WASM time",
  );
  return withTable(model, "Benchmark");
}

/** TypeScript's time divided by WASM's, for each benchmark at its headline size. A ratio's name is the benchmark id. */
export function tsRatios(rows: readonly BenchRow[]): NamedRatio[] {
  return headlineRows(rows).flatMap((row) => {
    const over = findVariant(row, "ts")?.overWasm;
    return over ? [{ name: row.id, ...over }] : [];
  });
}

/** One benchmark's time against its size, with a line per variant. Undefined for too few sizes. */
export function kernelSizeChart(id: string, rows: readonly BenchRow[]): ChartWithTable | undefined {
  const benchRows = rows.filter((row) => row.id === id);
  const first = benchRows[0];
  if (first === undefined || benchRows.length < CURVE_POINTS_MIN) return undefined;
  const names = [
    ...new Set(benchRows.flatMap(({ arms: variants }) => variants.map(({ name }) => name))),
  ];
  const series: LineSeries[] = names
    .map((name, index) => ({
      label: variantLabel(name),
      style: styleOf(name, index),
      points: benchRows.flatMap((row): [number, number][] => {
        const summary = findVariant(row, name)?.summary;
        return summary ? [[row.size, summary.p50]] : [];
      }),
    }))
    .filter(({ points }) => points.length > 0);
  if (series.length === 0) return undefined;
  const times = series.flatMap(({ points }) => points.map(([, time]) => time));
  return withTable({
    id: `size-${id.replaceAll(/[^a-z0-9]+/gi, "-")}`,
    title: first.title,
    summary: sizeSummary(first, series),
    kind: "lines",
    x: spanAxis("size", "count", [first.size, benchRows.at(-1)!.size]),
    y: logAxis(`time per ${first.operation}`, "nanoseconds", times),
    series,
  });
}

/**
 * Each benchmark's result at its headline (representative) size, or at the largest size if --quick skipped that one.
 */
function headlineRows(rows: readonly BenchRow[]): readonly BenchRow[] {
  const chosenById = new Map<string, BenchRow>();
  for (const row of rows) {
    const chosen = chosenById.get(row.id);
    const isLargerFallback = chosen === undefined || (!chosen.headline && row.size > chosen.size);
    if (row.headline || isLargerFallback) chosenById.set(row.id, row);
  }
  return [...chosenById.values()];
}

/** Names the fastest variant at the largest size. The row's `scope` says what a time includes, such as "end-to-end". */
function sizeSummary(row: BenchRow, series: readonly LineSeries[]): string {
  const lastPoints = series.map(({ label, points }) => {
    const [size, time] = points.at(-1)!;
    return { label, size, time };
  });
  const largest = Math.max(...lastPoints.map(({ size }) => size));
  // A line ends early if its variant was not timed at the largest size.
  const atLargestSize = lastPoints.filter(({ size }) => size === largest);
  const fastest = atLargestSize.toSorted((a, b) => a.time - b.time)[0]!;
  return `At the largest size ${fastest.label} is fastest: ${formatValue(fastest.time, "nanoseconds")} per ${row.operation} (${row.scope})`;
}
