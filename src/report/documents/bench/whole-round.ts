/**
 * The table and charts for the benchmark of a whole gossip round of replica-sync. A row holds the results for one
 * number of nodes (`size`) and of `workers`, with a "variant" for each backend: "wasm" and "ts".
 */
import type { BenchRow } from "../../../records/bench/record.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import { fittingAxis, spanAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { ChartWithTable, LineSeries } from "../../chart.js";
import { formatValue, plural, unbroken, type Format } from "../../format.js";
import { BACKEND_LOOKS, FIRST_FREE_STYLE, SPEEDUP_AXIS, speedupCell } from "../../speedups.js";
import { tableOf, type Table } from "../../table.js";
import { findVariant } from "./tables.js";
import { CURVE_POINTS_MIN } from "./kernels-chart.js";
import { isWholeRound } from "./processes.js";
import { rateText, TIME_COLUMNS, timeOf } from "./throughput.js";

const roundText = (row: BenchRow, backend: string) =>
  formatValue(timeOf(row, backend), "nanoseconds");
/** TypeScript's time divided by WASM's, with its 95 % interval. Missing unless both were timed. */
const speedupOf = (row: BenchRow) => findVariant(row, "ts")?.overWasm;

/** The rows of whole rounds, ordered by nodes (`size`) and workers. Only these rows have `workers`. */
export function wholeRounds(rows: readonly BenchRow[]): BenchRow[] {
  return rows.filter(isWholeRound).sort((a, b) => a.size - b.size || a.workers! - b.workers!);
}

/** The headline, if the round was timed on both backends. */
export function roundAnswer(row: BenchRow | undefined): { answer?: string } {
  if (row === undefined || !speedupOf(row)) return {};
  return {
    answer: unbroken(
      `A round of ${formatCount(row.size)} nodes takes ${roundText(row, "wasm")} on WASM and ${roundText(row, "ts")} on TypeScript.`,
    ),
  };
}

export function roundsTable(rounds: readonly BenchRow[]): Table {
  const nodesPerSecond = (row: BenchRow): string => {
    const ns = timeOf(row, "wasm");
    return ns === undefined ? "–" : rateText((1e9 * row.size) / ns);
  };
  return tableOf("Wall time per round of replica-sync, and the memory of one backend", rounds, [
    ["Nodes", ({ size }) => formatCount(size)],
    ["Workers", ({ workers }) => String(workers)],
    ...TIME_COLUMNS,
    ["Speed-up, with its 95 % interval", (row) => speedupCell(speedupOf(row)), "deciding"],
    ["Nodes per second on WASM", nodesPerSecond],
    ["Memory", ({ workingSetBytes }) => formatBytes(workingSetBytes)],
  ]);
}

export function roundsCharts(rounds: readonly BenchRow[]): ChartWithTable[] {
  const timed = rounds.filter((row) => speedupOf(row) && timeOf(row, "wasm"));
  const rowsBySize = [...Map.groupBy(timed, ({ size }) => size).values()];
  // To compare node counts, each is represented by its row with the most workers.
  const byNodes = rowsBySize.map((rows) => rows.at(-1)!);
  // Worker counts are compared at the largest node count that has more than one row.
  const byWorkers = rowsBySize.findLast((rows) => rows.length > 1) ?? [];
  return [...chartsBy("nodes", byNodes), ...chartsBy("workers", byWorkers)];
}

/** What one chart shows on its y axis. */
interface Plot {
  readonly name: string;
  readonly yLabel: string;
  readonly format: Format;
  /** The result in the last row, for the chart's summary. */
  readonly lastResult: string;
  readonly series: readonly LineSeries[];
}

/** Gives a row's position on the x axis. */
type XOf = (row: BenchRow) => number;

/** The charts of time, speed-up and memory against the number of nodes or of workers. */
function chartsBy(axis: "nodes" | "workers", rows: readonly BenchRow[]): ChartWithTable[] {
  const last = rows.at(-1);
  if (last === undefined || rows.length < CURVE_POINTS_MIN) return [];
  const xOf: XOf = (row) => (axis === "nodes" ? row.size : row.workers!);
  const plots = [timePlot(rows, xOf), speedupPlot(rows, xOf), memoryPlot(rows, xOf)];
  return plots.map(({ name, yLabel, format, lastResult, series }) =>
    withTable({
      id: `round-${format}-by-${axis}`,
      title: `${name} by number of ${axis}`,
      summary: `${formatCount(last.size)} nodes, ${plural(last.workers!, "worker")}: ${lastResult}`,
      kind: "lines",
      x: spanAxis(axis, axis === "nodes" ? "nodes" : "count", rows.map(xOf)),
      y: fittingAxis(yLabel, format, series.flatMap(heightsOf)),
      series,
    }),
  );
}

/** The values that the y axis must fit: the top of a line's band, or else its points. */
function heightsOf({ band, points }: LineSeries): number[] {
  return band === undefined ? points.map(([, y]) => y) : band.map(([, , high]) => high);
}

function timePlot(rows: readonly BenchRow[], xOf: XOf): Plot {
  const last = rows.at(-1)!;
  return {
    name: "Time per round",
    yLabel: "time per round",
    format: "nanoseconds",
    lastResult: `${roundText(last, "wasm")} on WASM, ${roundText(last, "ts")} on TypeScript`,
    series: Object.entries(BACKEND_LOOKS).map(([backend, labelAndStyle]) => ({
      ...labelAndStyle,
      points: rows.map((row) => [xOf(row), timeOf(row, backend)!] as const),
    })),
  };
}

function speedupPlot(rows: readonly BenchRow[], xOf: XOf): Plot {
  const points = rows.map((row) => [xOf(row), speedupOf(row)!.ratio] as const);
  const band = rows.map((row) => {
    const { ratio, ci95 } = speedupOf(row)!;
    return [xOf(row), ci95[0] ?? ratio, ci95[1] ?? ratio] as const;
  });
  return {
    name: "WASM speed-up",
    yLabel: SPEEDUP_AXIS,
    format: "ratio",
    lastResult: `${formatValue(speedupOf(rows.at(-1)!)!.ratio, "ratio")}. The band is the 95 % interval`,
    series: [{ ...BACKEND_LOOKS.wasm, points, band }],
  };
}

function memoryPlot(rows: readonly BenchRow[], xOf: XOf): Plot {
  const points = rows.map((row) => [xOf(row), row.workingSetBytes] as const);
  return {
    name: "Memory",
    yLabel: "memory",
    format: "bytes",
    lastResult: `${formatBytes(rows.at(-1)!.workingSetBytes)} on either backend`,
    series: [{ label: "either backend", style: FIRST_FREE_STYLE, points }],
  };
}
