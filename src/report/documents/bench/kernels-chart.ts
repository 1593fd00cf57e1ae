/** Charts of a bench: ratios to WASM at the headline sizes, times against size. */
import type { BenchRow } from "../../../records/bench/record.js";
import { variantLabel, INTERVAL_SPAN_MAX } from "./tables.js";
import { CHART_ROWS_MAX, type ChartWithTable, type LineSeries } from "../../chart.js";
import { formatValue } from "../../format.js";
import { DECIDED_BY, type NamedRatio } from "../../ratio-words.js";
import { BACKEND_LOOKS, KERNEL_NAMES } from "../../speedups.js";
import { figureColumns } from "../../table.js";
import { logBounds } from "../../log-bounds.js";

/** The benches that stand for the three kernels and for whole rounds. */
const MAIN_BENCHES = {
  "scopes/peer-sampling/compute": KERNEL_NAMES.sampling,
  "scopes/bloom-dedup/compute": KERNEL_NAMES.dedup,
  "scopes/merkle-diff/compute": KERNEL_NAMES.merkleDiff,
  "rounds/replica-sync": "whole gossip rounds",
};

/** The ratio of TypeScript to WASM in the main benches that were measured. */
export function mainRatios(rows: readonly BenchRow[]): NamedRatio[] {
  const measured = headlineRows(rows);
  return Object.entries(MAIN_BENCHES).flatMap(([id, name]) => {
    const variant = measured.find((row) => row.id === id)?.arms.find((each) => each.name === "ts");
    return variant?.overWasm ? [{ name, ...variant.overWasm }] : [];
  });
}

/** WASM and TypeScript have their own colours; C and packages take the next ones. */
function styleOf(name: string, place: number): number {
  return name === "wasm" || name === "ts" ? BACKEND_LOOKS[name].style : Math.max(2, place);
}

/** Forest plot: TypeScript and C over WASM, one row per bench at its headline size. */
export function kernelRatioChart(
  rows: readonly BenchRow[],
  id = "kernel-ratios",
): ChartWithTable | undefined {
  const judged = headlineRows(rows);
  const shown = judged.slice(0, CHART_ROWS_MAX);
  const series = ["ts", "c"].map((name) => ({
    label: variantLabel(name),
    style: styleOf(name, 2),
    values: shown.map((row) => ratioOf(row, name)),
  }));
  // A very wide interval would squeeze the others, so it extends beyond the plot.
  const values = series.flatMap(({ values: all }) =>
    all.flatMap((value) =>
      value === null ? [] : value[2] > INTERVAL_SPAN_MAX * value[1] ? value[0] : value,
    ),
  );
  if (values.length === 0) return undefined;
  const ts = judged.map((row) => ratioOf(row, "ts")).filter((value) => value !== null);
  const faster = ts.filter(([, low]) => low > 1).length;
  return {
    model: {
      id,
      title: "How many times as long as WASM",
      summary: `WASM is faster than TypeScript in ${faster} of ${ts.length} benches. ${DECIDED_BY}${judged.length > shown.length ? ` The chart shows the first ${shown.length}, the tables show all.` : ""}`,
      kind: "dots",
      x: {
        label: "time ÷ time of WASM, log scale",
        format: "ratio",
        scale: "log",
        ...logBounds([1, ...values]),
      },
      rows: shown.map(({ id }) => id),
      series: series.filter(({ values: all }) => all.some((value) => value !== null)),
      reference: { at: 1, label: "equal" },
    },
    table: {
      caption: "Time divided by time of WASM at the headline size, with 95 % intervals",
      columns: figureColumns("Bench", ...series.map(({ label }) => label)),
      rows: shown.map((row, index) => [
        row.id,
        ...series.map(({ values: all }) => ratioCell(all[index] ?? null)),
      ]),
    },
  };
}

/** Times of one bench against its size, all variants; undefined where only one size was measured. */
export function kernelSizeChart(id: string, rows: readonly BenchRow[]): ChartWithTable | undefined {
  const own = rows.filter((row) => row.id === id);
  const first = own[0];
  if (first === undefined || own.length < 2) return undefined;
  const names = [...new Set(own.flatMap(({ arms: variants }) => variants.map(({ name }) => name)))];
  const series: LineSeries[] = names
    .map((name, place) => ({
      label: variantLabel(name),
      style: styleOf(name, place),
      points: own.flatMap(({ size, arms: variants }): [number, number][] => {
        const summary = variants.find((variant) => variant.name === name)?.summary;
        return summary === undefined || summary === null ? [] : [[size, summary.p50]];
      }),
    }))
    .filter(({ points }) => points.length > 0);
  if (series.length === 0) return undefined;
  const times = series.flatMap(({ points }) => points.map(([, time]) => time));
  return {
    model: {
      id: `size-${id.replaceAll(/[^a-z0-9]+/gi, "-")}`,
      title: first.title,
      summary: sizeSummary(first, series),
      kind: "lines",
      x: {
        label: "size",
        format: "count",
        scale: "log",
        min: own[0]!.size,
        max: own.at(-1)!.size,
      },
      y: {
        label: `ns per ${first.operation}, log scale`,
        format: "number",
        scale: "log",
        ...logBounds(times),
      },
      series,
    },
    table: {
      caption: `${id}: ns per ${first.operation} (${first.scope})`,
      columns: figureColumns("Size", ...series.map(({ label }) => label)),
      rows: own.map(({ size }) => [
        formatValue(size, "count"),
        ...series.map(({ points }) =>
          formatValue(points.find(([at]) => at === size)?.[1], "number"),
        ),
      ]),
    },
  };
}

/** Each bench at its headline size; where that was not measured (--quick), at the largest there is. */
export function headlineRows(rows: readonly BenchRow[]): readonly BenchRow[] {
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
  const ends = series
    .filter(({ points }) => points.at(-1)![0] === largest)
    .map(({ label, points }) => ({ label, time: points.at(-1)![1] }));
  ends.sort((a, b) => a.time - b.time);
  const [best] = ends;
  return `At the largest size ${best!.label} is fastest: ${formatValue(best!.time, "nanoseconds")} per ${row.operation} (${row.scope})`;
}

type Interval = readonly [value: number, low: number, high: number];

function ratioOf({ arms: variants }: BenchRow, name: string): Interval | null {
  const over = variants.find((variant) => variant.name === name)?.overWasm;
  if (over === undefined || over === null) return null;
  const [low, high] = over.ci95;
  return [over.ratio, low ?? over.ratio, high ?? over.ratio];
}

function ratioCell(value: Interval | null): string {
  if (value === null) return "–";
  const [ratio, low, high] = value;
  if (low === high) return formatValue(ratio, "ratio");
  return `${formatValue(ratio, "ratio")} (${formatValue(low, "number")} to ${formatValue(high, "number")})`;
}
