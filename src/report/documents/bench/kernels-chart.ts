/**
 * Charts of the kernel benchmarks: time relative to WASM, and time by size. A row is one benchmark at one size. Each
 * benchmark has a "headline" size, which represents it in summaries.
 */
import type { BenchRow } from "../../../records/bench/record.js";
import { logAxis, spanAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import { findVariant, variantLabel } from "./tables.js";
import type { ChartWithTable, LineSeries } from "../../chart.js";
import { formatValue } from "../../format.js";
import { DECIDED_BY, dotOf, isSure, ratioDots, type NamedRatio } from "../../ratio-words.js";
import { BACKEND_LOOKS, KERNEL_NAMES } from "../../speedups.js";

/** The benchmarks that best represent the work in a replica-sync round. */
export const ROUND_KERNELS: ReadonlyMap<string, string> = new Map([
  ["peers/uniform", KERNEL_NAMES.sampling],
  ["bloom/population", KERNEL_NAMES.dedup],
  ["merkle/population-diff/fanout-16", KERNEL_NAMES.merkleDiff],
]);

/** The first series style that neither WASM nor TypeScript uses. */
const FIRST_FREE_STYLE = 2;

/** The measured results for ROUND_KERNELS, in that order. */
export function mainRows(rows: readonly BenchRow[]): BenchRow[] {
  const atHeadlineSize = headlineRows(rows);
  return [...ROUND_KERNELS.keys()].flatMap((id) => atHeadlineSize.filter((row) => row.id === id));
}

/** The speed-ups of ROUND_KERNELS and of the whole round. */
export function mainRatios(
  rows: readonly BenchRow[],
  round = headlineRows(rows).find(({ id }) => id === "rounds/replica-sync"),
): NamedRatio[] {
  return tsRatios([...mainRows(rows), ...(round ? [round] : [])]).map((each) => ({
    ...each,
    name: ROUND_KERNELS.get(each.name) ?? "whole gossip rounds",
  }));
}

/** WASM and TypeScript have their own colours; C and packages take the next ones, by their position in the list. */
function styleOf(name: string, place: number): number {
  return name === "wasm" || name === "ts"
    ? BACKEND_LOOKS[name].style
    : Math.max(FIRST_FREE_STYLE, place);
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
      style: styleOf(name, FIRST_FREE_STYLE),
      values: atHeadlineSize.map((row) => dotOf(findVariant(row, name)?.overWasm)),
    }))
    .filter(({ values }) => values.some((value) => value !== null));
  if (series.length === 0) return undefined;
  const ts = tsRatios(rows);
  const faster = ts.filter((each) => isSure(each) && each.ratio > 1).length;
  const summary = `WASM is faster than TypeScript in ${faster} of ${ts.length} benchmarks. ${DECIDED_BY}`;
  const texts = { id, title: "Time relative to WASM", summary };
  const model = ratioDots(
    { ...texts, rows: atHeadlineSize.map((row) => row.id), series },
    "time ÷ WASM time",
  );
  return withTable(model, "Benchmark");
}

/** The ratio of TypeScript to WASM in each bench, at its headline size. */
export function tsRatios(rows: readonly BenchRow[]): NamedRatio[] {
  return headlineRows(rows).flatMap((row) => {
    const over = findVariant(row, "ts")?.overWasm;
    return over ? [{ name: row.id, ...over }] : [];
  });
}

/** Times of one bench against its size, all variants; undefined where only one size was measured. */
export function kernelSizeChart(id: string, rows: readonly BenchRow[]): ChartWithTable | undefined {
  const benchRows = rows.filter((row) => row.id === id);
  const first = benchRows[0];
  if (first === undefined || benchRows.length < 2) return undefined;
  const names = [
    ...new Set(benchRows.flatMap(({ arms: variants }) => variants.map(({ name }) => name))),
  ];
  const series: LineSeries[] = names
    .map((name, place) => ({
      label: variantLabel(name),
      style: styleOf(name, place),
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
    y: logAxis(`ns per ${first.operation}`, "number", times),
    series,
  });
}

/**
 * Each benchmark's result at its headline (representative) size, or at the largest size if --quick skipped that one.
 */
function headlineRows(rows: readonly BenchRow[]): readonly BenchRow[] {
  const best = new Map<string, BenchRow>();
  for (const row of rows) {
    const other = best.get(row.id);
    const isBetter = other === undefined || (!other.headline && row.size > other.size);
    if (row.headline || isBetter) best.set(row.id, row);
  }
  return [...best.values()];
}

function sizeSummary(row: BenchRow, series: readonly LineSeries[]): string {
  const largest = Math.max(...series.map(({ points }) => points.at(-1)![0]));
  // A variant may be wrong or missing at the largest size.
  const atLargestSize = series
    .filter(({ points }) => points.at(-1)![0] === largest)
    .map(({ label, points }) => ({ label, time: points.at(-1)![1] }));
  atLargestSize.sort((a, b) => a.time - b.time);
  const [best] = atLargestSize;
  return `At the largest size ${best!.label} is fastest: ${formatValue(best!.time, "nanoseconds")} per ${row.operation} (${row.scope})`;
}
