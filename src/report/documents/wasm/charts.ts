/** Charts that compare WASM with TypeScript: start-up time, speed-up by scope, and time by input size. */
import {
  WASM_SCOPES,
  type Boundary,
  type BoundaryLine,
  type ScopeRow,
  type WasmPhase,
  type WasmStart,
} from "../../../records/wasm/record.js";
import { formatBytes, formatCount } from "../../../shared/units.js";
import type { BarsModel, ChartWithTable, GoalLine, ScatterModel } from "../../chart.js";
import { formatValue } from "../../format.js";
import { DECIDED_BY, dotOf, ratioCells, ratioDots } from "../../ratio-words.js";
import { figureColumns, tableOf, type Table, wholeText } from "../../table.js";
import { headlineScopes, kernelName, NO_WORK } from "./parts.js";
import { breakEvenText, SCOPE_LABELS, startLabel, timeText } from "./tables.js";
import { sum } from "../../../shared/statistics/sum.js";
import { logAxis, spanAxis, zeroAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import { SPEEDUP_AXIS } from "../../speedups.js";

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

/** @param starts the start-up measurements of one kernel */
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
      summary: `${firstResultText(kernelStarts)}. Times are medians over cold starts. See the table for warm calls.`,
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

export function scopesChart(scopes: readonly ScopeRow[]): ChartWithTable | undefined {
  if (scopes.length === 0) return undefined;
  const kernels = [...new Set(scopes.map(({ kernel }) => kernel))];
  const series = WASM_SCOPES.map((scope, style) => ({
    label: wholeText(SCOPE_LABELS[scope]),
    style,
    values: kernels.map((kernel) =>
      dotOf(scopes.find((row) => row.kernel === kernel && row.scope === scope)?.tsOverWasm),
    ),
  }));
  const endToEnd = headlineScopes(scopes);
  const faster = endToEnd.filter(
    ({ tsOverWasm: { ci95 } }) => ci95[0] !== null && ci95[0] > 1,
  ).length;
  const summary = `End to end, WASM is faster in ${faster} of ${endToEnd.length} kernels. ${DECIDED_BY}`;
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

/**
 * WASM speed-up by size. A log axis cannot show size 0.
 * @param breakEven a size to mark
 */
export function ratioChart(
  id: string,
  given: readonly { readonly label: string; readonly points: readonly RatioPoint[] }[],
  unit: string,
  breakEven: number | null = null,
): ChartWithTable | undefined {
  const lines = given.map(({ label, points }) => ({
    label,
    points: points.filter(({ bytes }) => bytes > 0),
  }));
  const all = lines.flatMap(({ points }) => points);
  const sizes = [...new Set(all.map(({ bytes }) => bytes))].sort((a, b) => a - b);
  if (sizes.length < 2) return undefined;
  const x = spanAxis(`size in ${unit}`, "count", sizes, 1.3);
  // 0.9 and 1.1 keep the "equally fast" line inside the chart.
  const y = logAxis(SPEEDUP_AXIS, "ratio", [0.9, 1.1, ...all.map((each) => each.tsOverWasm.ratio)]);
  const clampToAxis = (value: number): number => Math.min(y.max, Math.max(y.min, value));
  const series = lines.map(({ label, points }, style) => ({
    label,
    style,
    points: points.map(({ bytes, tsOverWasm: { ratio, ci95 } }) => ({
      x: bytes,
      y: ratio,
      low: clampToAxis(ci95[0] ?? ratio),
      high: clampToAxis(ci95[1] ?? ratio),
      words: [`${label}, ${formatValue(bytes, "count")} ${unit}`, formatValue(ratio, "ratio")],
    })),
  }));
  const goals: GoalLine[] = [{ axis: "y", at: 1, label: "equally fast" }];
  if (breakEven !== null && breakEven >= x.min)
    goals.push({ axis: "x", at: breakEven, label: `about ${formatCount(breakEven)} ${unit}` });
  const curves = series.flatMap(({ style, points }) =>
    points.length < 2
      ? []
      : [{ label: "", style, points: points.map(({ x, y }) => [x, y] as const) }],
  );
  return {
    model: {
      id,
      title: "WASM speed-up by size",
      summary: "Above 1, WASM is faster. Below 1, TypeScript is. Whiskers are 95 % intervals.",
      kind: "scatter",
      x,
      y,
      series,
      lines: curves,
      goals,
    },
    table: {
      caption: `WASM speed-up over TypeScript: ${lines.map(({ label }) => label).join(", ")}`,
      columns: figureColumns(`Size in ${unit}`, ...lines.map(({ label }) => label)),
      rows: sizes.map((size) => [
        formatValue(size, "count"),
        ...series.map(({ points }) => formatValue(points.find(({ x }) => x === size)?.y, "ratio")),
      ]),
    },
  };
}

/** The number of points at which a fitted line is plotted. On log axes it is a curve. */
const CURVE_POINTS = 41;

/** One chart per kernel of time by batch size (a `Boundary`): medians, both fitted lines, and where they cross. */
export function boundaryCharts(boundary: readonly Boundary[]): ChartWithTable[] {
  return boundary.flatMap((each) => boundaryChart(each) ?? []);
}

function boundaryChart(each: Boundary): ChartWithTable | undefined {
  const { kernel, points, breakEven } = each;
  // A log axis cannot show 0 bytes; the table has it.
  const plotted = points.filter(
    ({ bytes, arms: variants }) => bytes > 0 && variants.every(({ median }) => median > 0),
  );
  const first = plotted[0];
  if (first === undefined) return undefined;
  const from = first.bytes;
  const to = plotted.at(-1)!.bytes;
  const times = plotted.flatMap(({ arms: variants }) => variants.map(({ median }) => median));
  const x = spanAxis("bytes per batch", "count", [from, to], 1.3);
  const y = logAxis("time per call", "nanoseconds", times);
  const breakEvenBytes = breakEven?.bytes ?? 0;
  const label = `break-even, ${formatBytes(Math.ceil(breakEvenBytes))}`;
  const model: ScatterModel = {
    id: `boundary-${kernel}`,
    title: `Time by batch size: ${kernel}`,
    summary: `${boundarySummary(each)}. Lines are c0 + c1 × bytes. See the table for empty batches.`,
    kind: "scatter",
    x,
    y,
    goals:
      breakEvenBytes >= x.min && breakEvenBytes <= x.max
        ? [{ axis: "x", at: breakEvenBytes, label }]
        : [],
    series: BACKEND_VARIANTS.map(({ variant, label }, style) => ({
      label,
      style,
      points: plotted.map(({ bytes, arms: variants }) => {
        const { median, ci95 } = variants.find(({ name }) => name === variant)!;
        const [low, high] = ci95;
        return {
          x: bytes,
          y: median,
          ...(low === null || high === null || !(low > 0) ? {} : { low, high }),
          words: [`${label}, ${formatBytes(bytes)}`, timeText(median)],
        };
      }),
    })),
    lines: BACKEND_VARIANTS.flatMap(({ variant, label }, style) => {
      const points = curveOf(each[variant], from, to).filter(
        ([, ns]) => ns >= y.min && ns <= y.max,
      );
      return each[variant] === null ? [] : [{ label: `${label}, fitted`, style, points }];
    }),
  };
  return { model, table: pointsTable(each) };
}

const BACKEND_VARIANTS = [
  { variant: "wasm", label: "WASM" },
  { variant: "ts", label: "TypeScript" },
] as const;

/** Points of the fitted line (c0 ns per call plus c1 ns per byte), evenly spaced on a log axis of bytes. */
function curveOf(line: BoundaryLine | null, from: number, to: number): [number, number][] {
  return Array.from({ length: line === null ? 0 : CURVE_POINTS }, (_, index) => {
    const bytes = from * (to / from) ** (index / (CURVE_POINTS - 1));
    return [bytes, line!.c0 + line!.c1 * bytes];
  });
}

function boundarySummary(each: Boundary): string {
  const { wasm, ts, breakEven } = each;
  if (wasm === null || ts === null || breakEven === null) return boundaryFinding(each);
  const line = ({ c0, c1 }: BoundaryLine): string =>
    `${timeText(Math.max(0, c0))} per call and ${formatValue(c1, "nanoseconds")} per byte`;
  return `${boundaryFinding(each)}. WASM costs ${line(wasm)}, TypeScript ${line(ts)}`;
}

/** At which sizes WASM is faster. */
export function boundaryFinding(each: Boundary): string {
  const { breakEven, points } = each;
  if (breakEven === null) return "Too few sizes to fit a line";
  const where = {
    always: "WASM is faster at every size",
    never: "TypeScript is faster at every size",
    above: `WASM is faster ${breakEvenText(each)}`,
    below: `WASM is faster only ${breakEvenText(each)}`,
  }[breakEven.wasmFaster];
  // The fitted lines may suggest a winner although no measured size shows a significant difference.
  const isOpen =
    breakEven.wasmFaster === "never"
      ? !points.some(({ tsOverWasm: { ci95 } }) => ci95[1] !== null && ci95[1] < 1)
      : each.surelyFasterFrom === null;
  const open = isOpen
    ? " according to the fitted lines, but the measured ratios are undecided"
    : "";
  return where + open;
}

function pointsTable({ kernel, points, wasm, ts }: Boundary): Table {
  const fitted = (line: BoundaryLine | null, bytes: number): string =>
    line === null ? "–" : timeText(line.c0 + line.c1 * bytes);
  return tableOf(`${kernel}: median over rounds and the fitted line`, points, [
    ["Bytes", ({ bytes }) => formatBytes(bytes)],
    ["WASM", ({ arms: variants }) => timeText(variants[0].median)],
    ["WASM fitted", ({ bytes }) => fitted(wasm, bytes)],
    ["TypeScript", ({ arms: variants }) => timeText(variants[1].median)],
    ["TypeScript fitted", ({ bytes }) => fitted(ts, bytes)],
    ...ratioCells<RatioPoint>("Speed-up", (point) => point.tsOverWasm),
  ]);
}
