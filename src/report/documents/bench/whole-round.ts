/** The table and charts for the benchmark of a whole gossip round of replica-sync, by node count and worker count. */
import type { BenchRow } from "../../../records/bench/record.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import { fittingAxis, spanAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { ChartWithTable, LineSeries } from "../../chart.js";
import { formatValue, plural, unbroken } from "../../format.js";
import { ratioCells } from "../../ratio-words.js";
import { BACKEND_LOOKS, SPEEDUP_AXIS } from "../../speedups.js";
import { tableOf, type Table } from "../../table.js";
import { findVariant } from "./tables.js";
import { rateText } from "./throughput.js";

const roundNs = (row: BenchRow, backend: string) => findVariant(row, backend)?.summary?.p50;
const roundText = (row: BenchRow, backend: string) =>
  formatValue(roundNs(row, backend), "nanoseconds");

/** The rows of whole rounds, ordered by nodes (`size`) and workers. Only these rows have `workers`. */
export function wholeRounds(rows: readonly BenchRow[]): BenchRow[] {
  return rows
    .filter(({ workers }) => workers !== undefined)
    .sort((a, b) => a.size - b.size || a.workers! - b.workers!);
}

/** The headline, if the round was timed on both backends. */
export function roundAnswer(row: BenchRow | undefined): { answer?: string } {
  if (row === undefined || !findVariant(row, "ts")?.overWasm) return {};
  return {
    answer: unbroken(
      `A round of ${formatCount(row.size)} nodes takes ${roundText(row, "wasm")} on WASM and ${roundText(row, "ts")} on TypeScript.`,
    ),
  };
}

export function roundsTable(rounds: readonly BenchRow[]): Table {
  const nodesPerSecond = (row: BenchRow): string => {
    const ns = roundNs(row, "wasm");
    return ns === undefined ? "–" : rateText((1e9 * row.size) / ns);
  };
  return tableOf("Wall time per round of replica-sync, and the memory of one backend", rounds, [
    ["Nodes", ({ size }) => formatCount(size), "figure", "nodes"],
    ["Workers", ({ workers }) => String(workers), "figure", "workers"],
    ["WASM", (row) => roundText(row, "wasm"), "figure", "WASM"],
    ["TypeScript", (row) => roundText(row, "ts"), "figure", "TypeScript"],
    ...ratioCells(
      "Speed-up",
      (row: BenchRow) => findVariant(row, "ts")?.overWasm,
      "speed-up",
      "95 % interval",
    ),
    ["Nodes per second on WASM", nodesPerSecond],
    ["Memory", ({ workingSetBytes }) => formatBytes(workingSetBytes), "figure", "memory"],
  ]);
}

export function roundsCharts(rounds: readonly BenchRow[]): ChartWithTable[] {
  const timed = rounds.filter((row) => findVariant(row, "ts")?.overWasm && roundNs(row, "wasm"));
  const rowsBySize = [...Map.groupBy(timed, ({ size }) => size).values()];
  // Compare node counts at the most workers of each, and worker counts at the largest node count that has several.
  const byNodes = rowsBySize.map((rows) => rows.at(-1)!);
  const byWorkers = rowsBySize.findLast((rows) => rows.length > 1) ?? [];
  return [...chartsBy("nodes", byNodes), ...chartsBy("workers", byWorkers)];
}

/** Time, speed-up and memory along one axis. */
function chartsBy(axis: "nodes" | "workers", rows: readonly BenchRow[]): ChartWithTable[] {
  const last = rows.at(-1);
  if (last === undefined || rows.length < 2) return [];
  const xOf = (row: BenchRow): number => (axis === "nodes" ? row.size : row.workers!);
  const points = (yOf: (row: BenchRow) => number) =>
    rows.map((row) => [xOf(row), yOf(row)] as const);
  const speedup = (row: BenchRow) => findVariant(row, "ts")!.overWasm!;
  const band = rows.map((row) => {
    const { ratio, ci95 } = speedup(row);
    return [xOf(row), ci95[0] ?? ratio, ci95[1] ?? ratio] as const;
  });
  const plots = [
    {
      name: "Time per round",
      label: "time per round",
      format: "nanoseconds",
      end: `${roundText(last, "wasm")} on WASM, ${roundText(last, "ts")} on TypeScript`,
      series: Object.entries(BACKEND_LOOKS).map(([backend, look]) => ({
        ...look,
        points: points((row) => roundNs(row, backend)!),
      })),
    },
    {
      name: "WASM speed-up",
      label: SPEEDUP_AXIS,
      format: "ratio",
      end: `${formatValue(speedup(last).ratio, "ratio")}. The band is the 95 % interval`,
      series: [{ ...BACKEND_LOOKS.wasm, points: points((row) => speedup(row).ratio), band }],
    },
    {
      name: "Memory",
      label: "memory",
      format: "bytes",
      end: `${formatBytes(last.workingSetBytes)} on either backend`,
      series: [{ label: "either backend", style: 2, points: points((row) => row.workingSetBytes) }],
    },
  ] as const;
  return plots.map(({ name, label, format, end, series }) => {
    // The y axis must fit the last number of each point: its value, or the top of its band.
    const values = series.flatMap((line: LineSeries) =>
      (line.band ?? line.points).map((point) => point.at(-1)!),
    );
    return withTable({
      id: `round-${format}-by-${axis}`,
      title: `${name} by number of ${axis}`,
      summary: `${formatCount(last.size)} nodes, ${plural(last.workers!, "worker")}: ${end}`,
      kind: "lines",
      x: spanAxis(axis, axis === "nodes" ? "nodes" : "count", rows.map(xOf)),
      y: fittingAxis(label, format, values),
      series,
    });
  });
}
