/**
 * Charts that compare WASM with TypeScript: start-up time, speed-up by scope, and time by input size. The records call
 * each of these two backends an `arm`, and hold times in nanoseconds. The speed-up, `tsOverWasm`, is the TypeScript
 * time divided by the WASM time.
 */
import {
  WASM_SCOPES,
  type Boundary,
  type BoundaryLine,
  type ScopeRow,
  type WasmPhase,
  type WasmStart,
} from "../../../records/wasm/record.js";
import { isSure, isSureGain } from "../../../shared/statistics/interval.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import type {
  BarsModel,
  ChartWithTable,
  GoalLine,
  ScatterLine,
  ScatterModel,
  ScatterPoint,
} from "../../chart.js";
import { formatValue } from "../../format.js";
import { DECIDED_BY, dotOf, ratioCells, ratioDots } from "../../ratio-words.js";
import { figureColumns, tableOf, type Table, wholeText } from "../../table.js";
import { headlineScopes, kernelName, NO_WORK } from "./parts.js";
import { breakEvenText, SCOPE_LABELS, startLabel, timeText } from "./tables.js";
import { sum } from "../../../shared/statistics/sum.js";
import { logAxis, spanAxis, zeroAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import { BACKEND_LOOKS, BACKENDS, FIRST_FREE_STYLE, SPEEDUP_AXIS } from "../../speedups.js";

/** Start-up phases, merged into three groups for readability. The table lists each phase separately. */
const START_PARTS: readonly { label: string; phases: readonly WasmPhase[] }[] = [
  { label: "read bytes", phases: ["read"] },
  { label: "compile and instantiate", phases: ["compile", "instantiate"] },
  { label: "first call", phases: ["first-call"] },
];

function medianMs(start: WasmStart, wanted: readonly WasmPhase[]): number {
  const phases = start.phases.filter(({ phase }) => wanted.includes(phase));
  return sum(phases, ({ median }) => median / 1e6);
}

function firstResultMs(start: WasmStart): number {
  return sum(START_PARTS, ({ phases }) => medianMs(start, phases));
}

/** @param starts the start-up measurements of one kernel, by backend and by set of V8 flags (`variant`) */
export function firstResultText(starts: readonly WasmStart[]): string {
  const [wasm, ts] = (["wasm", "ts"] as const).map((backend) => {
    const found = starts.find(({ arm, variant }) => arm === backend && variant === "default");
    return formatValue(found && firstResultMs(found), "duration");
  });
  return `WASM gives its first result after ${wasm}, TypeScript after ${ts}`;
}

/** One chart per kernel: the time from bytes on disk to the first result, by V8's flags. */
export function startCharts(starts: readonly WasmStart[]): ChartWithTable[] {
  const kernels = [...new Set(starts.map(({ kernel }) => kernel))];
  return kernels.map((kernel) => {
    const kernelStarts = starts.filter((start) => start.kernel === kernel);
    const model: BarsModel = {
      id: `start-${kernel}`,
      title: `Time to first result: ${kernel}`,
      summary: `${firstResultText(kernelStarts)}. Times are medians over cold starts. The table also gives the times of warm calls.`,
      kind: "bars",
      x: zeroAxis("time (sum of medians)", "duration"),
      rows: kernelStarts.map(startLabel),
      parts: START_PARTS.map(({ label, phases }) => ({
        label,
        values: kernelStarts.map((start) => medianMs(start, phases)),
      })),
    };
    return withTable(model, "Start");
  });
}

/** Each kernel's speed-up by scope. A scope is what a time includes: computing, also copying, or all ("end to end"). */
export function scopesChart(scopes: readonly ScopeRow[]): ChartWithTable | undefined {
  if (scopes.length === 0) return undefined;
  const kernels = [...new Set(scopes.map(({ kernel }) => kernel))];
  const series = WASM_SCOPES.map((scope, index) => ({
    label: wholeText(SCOPE_LABELS[scope]),
    style: FIRST_FREE_STYLE + index,
    values: kernels.map((kernel) =>
      dotOf(scopes.find((row) => row.kernel === kernel && row.scope === scope)?.tsOverWasm),
    ),
  })).filter(({ values }) => values.some((dot) => dot !== null));
  const endToEnd = headlineScopes(scopes);
  const faster = endToEnd.filter(({ tsOverWasm }) => isSureGain(tsOverWasm)).length;
  const summary = `End to end, WASM is clearly faster in ${faster} of ${endToEnd.length} kernels. ${DECIDED_BY}`;
  const texts = { id: "scopes-ratios", title: "WASM speed-up by scope", summary };
  return withTable(ratioDots({ ...texts, rows: kernels, series }, SPEEDUP_AXIS), "Kernel");
}

/** Each kernel's speed-up by size, excluding the no-op that measures call overhead. */
export function kernelsChart(boundary: readonly Boundary[]): ChartWithTable | undefined {
  const kernels = boundary.filter(({ kernel }) => kernel !== NO_WORK);
  const lines = kernels.map(({ kernel, points }) => ({ label: kernelName(kernel), points }));
  return ratioChart("kernels-by-size", lines, "bytes");
}

type RatioPoint = Pick<Boundary["points"][number], "bytes" | "tsOverWasm">;

/** The factor by which an axis of sizes extends beyond the smallest and the largest size. */
const SIZE_AXIS_MARGIN = 1.3;

/**
 * WASM speed-up by size, with one series per entry of `given`. Size 0 is left out, because a log axis cannot show it.
 * @param unit the unit of the sizes; a point's size is named `bytes` whatever the unit
 * @param breakEven the size at which the first series passes 1, to be marked by a vertical line
 */
export function ratioChart(
  id: string,
  given: readonly { readonly label: string; readonly points: readonly RatioPoint[] }[],
  unit: string,
  breakEven: number | null = null,
): ChartWithTable | undefined {
  const plotted = given.map(({ label, points }) => ({
    label,
    points: points.filter(({ bytes }) => bytes > 0),
  }));
  const all = plotted.flatMap(({ points }) => points);
  const sizes = [...new Set(all.map(({ bytes }) => bytes))].sort((a, b) => a - b);
  if (sizes.length < 2) return undefined;
  const x = spanAxis(`size in ${unit}`, "count", sizes, SIZE_AXIS_MARGIN);
  // 0.9 and 1.1 keep the "equally fast" line inside the chart.
  const y = logAxis(SPEEDUP_AXIS, "ratio", [0.9, 1.1, ...all.map((each) => each.tsOverWasm.ratio)]);
  // `style` selects the colour and marker of a series, and `words` are the lines that describe a point.
  const series = plotted.map(({ label, points }, index) => ({
    label,
    style: FIRST_FREE_STYLE + index,
    points: points.map(({ bytes, tsOverWasm: { ratio, ci95 } }) => ({
      x: bytes,
      y: ratio,
      low: ci95[0] ?? ratio,
      high: ci95[1] ?? ratio,
      words: [`${label}, ${formatValue(bytes, "count")} ${unit}`, formatValue(ratio, "ratio")],
    })),
  }));
  // A chart's `goals` are labelled straight lines across it.
  const goals: GoalLine[] = [{ axis: "y", at: 1, label: "equally fast" }];
  const lines = series.filter(({ points }) => points.length >= 2).map(connectingLine);
  if (breakEven !== null && breakEven >= sizes[0]! && lines[0]) {
    goals.push({ axis: "x", at: breakEven, label: `about ${formatCount(breakEven)} ${unit}` });
    // Between two sizes, the speed-up is no straight line on these axes. So the line passes through the estimate.
    const points = [...lines[0].points, [breakEven, 1] as const].sort(([a], [b]) => a - b);
    lines[0] = { ...lines[0], points };
  }
  return {
    model: {
      id,
      title: "WASM speed-up by size",
      summary: "Above 1, WASM is faster. Below 1, TypeScript is. Whiskers are 95 % intervals.",
      kind: "scatter",
      x,
      y,
      series,
      lines,
      goals,
    },
    table: ratioTable(series, sizes, unit),
  };
}

type Series = ScatterModel["series"][number];

/** An unlabelled line through the points of a series. */
function connectingLine({ style, points }: Series): ScatterLine {
  return { label: "", style, points: points.map(({ x, y }) => [x, y] as const) };
}

/** One row per size, and one column of speed-ups per series. */
function ratioTable(series: readonly Series[], sizes: readonly number[], unit: string): Table {
  const labels = series.map(({ label }) => label);
  return {
    caption: `WASM speed-up over TypeScript: ${labels.join(", ")}`,
    columns: figureColumns(`Size in ${unit}`, ...labels),
    rows: sizes.map((size) => [
      formatValue(size, "count"),
      ...series.map(({ points }) => formatValue(points.find(({ x }) => x === size)?.y, "ratio")),
    ]),
  };
}

const BACKEND_VARIANTS = BACKENDS.map((backend) => ({ backend, ...BACKEND_LOOKS[backend] }));

/**
 * One chart per kernel of the time of a call by batch size. A kernel's `Boundary` describes the cost of passing a batch
 * across the boundary between JavaScript and WASM. It holds:
 * - `points`: the measured times at each size;
 * - `wasm` and `ts`: a line fitted to each backend's times, time = c0 + c1 × bytes, or null if there is no fit;
 * - `breakEven`: where the two lines cross.
 */
export function boundaryCharts(boundary: readonly Boundary[]): ChartWithTable[] {
  return boundary.flatMap((each) => boundaryChart(each) ?? []);
}

function boundaryChart(boundary: Boundary): ChartWithTable | undefined {
  const { kernel, points } = boundary;
  // A log axis cannot show 0 bytes; the table has it.
  const plotted = points.filter(
    ({ bytes, arms }) => bytes > 0 && arms.every(({ median }) => median > 0),
  );
  if (plotted.length === 0) return undefined;
  const fromBytes = plotted[0]!.bytes;
  const toBytes = plotted.at(-1)!.bytes;
  const times = plotted.flatMap(({ arms }) => arms.map(({ median }) => median));
  const x = spanAxis("bytes per batch", "count", [fromBytes, toBytes], SIZE_AXIS_MARGIN);
  const y = logAxis("time per call", "nanoseconds", times);
  const model: ScatterModel = {
    id: `boundary-${kernel}`,
    title: `Time by batch size: ${kernel}`,
    summary: `${boundarySummary(boundary)}. Lines are c0 + c1 × bytes. The table also gives the times of empty batches.`,
    kind: "scatter",
    x,
    y,
    goals: breakEvenGoals(boundary, x),
    series: BACKEND_VARIANTS.map((each) => ({
      label: each.label,
      style: each.style,
      points: plotted.map((point) => medianPoint(point, each)),
    })),
    lines: BACKEND_VARIANTS.flatMap(({ backend, label, style }) => {
      const fit = boundary[backend];
      if (fit === null) return [];
      const curve = curveOf(fit, fromBytes, toBytes);
      const visible = curve.filter(([, ns]) => ns >= y.min && ns <= y.max);
      return [{ label: `${label}, fitted`, style, points: visible }];
    }),
  };
  return { model, table: pointsTable(boundary) };
}

/** A vertical line at the break-even size, if there is one within the x axis. */
function breakEvenGoals({ breakEven }: Boundary, x: { min: number; max: number }): GoalLine[] {
  const bytes = breakEven?.bytes ?? null;
  if (bytes === null || bytes < x.min || bytes > x.max) return [];
  return [{ axis: "x", at: bytes, label: `break-even, ${formatBytes(Math.ceil(bytes))}` }];
}

/** One backend's median time at one size, with an error bar if a log axis can show it. */
function medianPoint(
  { bytes, arms }: Boundary["points"][number],
  { backend, label }: (typeof BACKEND_VARIANTS)[number],
): ScatterPoint {
  const { median, ci95 } = arms.find(({ name }) => name === backend)!;
  const [low, high] = ci95;
  const errorBar = low !== null && high !== null && low > 0 ? { low, high } : {};
  const words = [`${label}, ${formatBytes(bytes)}`, timeText(median)];
  return { x: bytes, y: median, ...errorBar, words };
}

/** The number of points at which a fitted line is plotted. On log axes it is a curve. */
const CURVE_POINTS = 41;

/** Points of a fitted line, evenly spaced on a log axis of bytes. */
function curveOf(
  { c0, c1 }: BoundaryLine,
  from: number,
  to: number,
): [bytes: number, ns: number][] {
  return Array.from({ length: CURVE_POINTS }, (_, index) => {
    const bytes = from * (to / from) ** (index / (CURVE_POINTS - 1));
    return [bytes, c0 + c1 * bytes];
  });
}

function boundarySummary(boundary: Boundary): string {
  const { wasm, ts, breakEven } = boundary;
  if (wasm === null || ts === null || breakEven === null) return boundaryFinding(boundary);
  const costText = ({ c0, c1 }: BoundaryLine): string =>
    `${timeText(Math.max(0, c0))} per call and ${formatValue(c1, "nanoseconds")} per byte`;
  return `${boundaryFinding(boundary)}. WASM costs ${costText(wasm)}, TypeScript ${costText(ts)}`;
}

/** At which sizes WASM is faster. */
export function boundaryFinding(boundary: Boundary): string {
  const { breakEven, points, surelyFasterFrom } = boundary;
  if (breakEven === null) return "Too few sizes were timed to fit a line";
  const finding = {
    always: "WASM is faster at every size",
    never: "TypeScript is faster at every size",
    above: `WASM is faster ${breakEvenText(boundary)}`,
    below: `WASM is faster only ${breakEvenText(boundary)}`,
  }[breakEven.wasmFaster];
  // The finding comes from the fitted lines, so the measured ratios must confirm it. `surelyFasterFrom` is the size
  // from which every ratio shows that WASM is significantly faster.
  const hasSureTsWin = points.some(({ tsOverWasm }) => isSure(tsOverWasm) && tsOverWasm.ratio < 1);
  const hasSureWasmWin = points.some(({ tsOverWasm }) => isSureGain(tsOverWasm));
  const isConfirmed = {
    always: surelyFasterFrom !== null,
    never: hasSureTsWin,
    above: surelyFasterFrom !== null,
    below: hasSureWasmWin,
  }[breakEven.wasmFaster];
  if (isConfirmed) return finding;
  return `${finding} according to the fitted lines, but the measured ratios are undecided`;
}

function pointsTable({ kernel, points, wasm, ts }: Boundary): Table {
  const fitted = (line: BoundaryLine | null, bytes: number): string =>
    line === null ? "–" : timeText(line.c0 + line.c1 * bytes);
  return tableOf(`${kernel}: median over rounds and the fitted line`, points, [
    ["Bytes", ({ bytes }) => formatBytes(bytes)],
    ["WASM", ({ arms: [wasmTime] }) => timeText(wasmTime.median)],
    ["WASM fitted", ({ bytes }) => fitted(wasm, bytes)],
    ["TypeScript", ({ arms: [, tsTime] }) => timeText(tsTime.median)],
    ["TypeScript fitted", ({ bytes }) => fitted(ts, bytes)],
    ...ratioCells<RatioPoint>("Speed-up", (point) => point.tsOverWasm),
  ]);
}
