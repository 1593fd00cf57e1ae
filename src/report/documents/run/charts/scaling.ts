/**
 * The time per node per round by number of nodes, on both backends. It rises when the state
 * outgrows a cache.
 */
import { logAxis, spanAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable, LineSeries } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { variantOf, type Run } from "../runs.js";
import type { Sweep } from "../lines/sweeps.js";
import { BACKEND_LOOKS } from "../../../speedups.js";
import { timeOf } from "./backend-time.js";

const BACKENDS = ["wasm", "ts"] as const;

/** The summary reports a rise between two sizes only if the time grows by at least this factor. */
const GROWTH_MIN = 1.1;

type Backend = (typeof BACKENDS)[number];

interface Point {
  readonly nodes: number;
  readonly mean: number;
  readonly low: number;
  readonly high: number;
  readonly memoryBytes: number;
  /** False for a single trial, in which case low and high equal the mean. */
  readonly isRepeated: boolean;
}

interface Curve {
  readonly label: string;
  readonly backend: Backend;
  readonly points: readonly Point[];
}

/**
 * @param sweeps only those that vary the number of nodes are used
 * @returns undefined if no sweep has timings for two sizes
 */
export function scalingChart(sweeps: readonly Sweep[]): ChartWithTable | undefined {
  const sizeSweeps = sweeps.filter(({ field }) => field === "nodes");
  const curves = sizeSweeps.flatMap((sweep) =>
    BACKENDS.flatMap((backend) => {
      const name = BACKEND_LOOKS[backend].label;
      const points = sweep.runs.flatMap((run) => pointOf(run, backend) ?? []);
      const label = sizeSweeps.length === 1 ? name : `${sweep.label}, ${name}`;
      return new Set(points.map(({ nodes }) => nodes)).size < 2 ? [] : [{ label, backend, points }];
    }),
  );
  if (curves.length === 0) return undefined;
  const series = curves.map((curve, index) =>
    lineOf(curve, sizeSweeps.length === 1 ? BACKEND_LOOKS[curve.backend].style : index),
  );
  const sizes = curves.flatMap(({ points }) => points.map(({ nodes }) => nodes));
  const times = curves.flatMap(({ points }) => points.flatMap(({ low, high }) => [low, high]));
  return withTable({
    id: "scaling",
    title: "Time per node per round, by network size",
    kind: "lines",
    summary: summaryOf(curves),
    x: spanAxis("nodes", "nodes", sizes),
    y: logAxis("wall time per node per round", "nanoseconds", times),
    series,
  });
}

function pointOf(run: Run, backend: Backend): Point | undefined {
  const variant = variantOf(run, backend);
  const time = timeOf(variant, "nsPerNodeRound");
  if (time === null) return undefined;
  const [mean, low, high] = time;
  return {
    nodes: run.record.scenario.nodes,
    mean,
    low,
    high,
    memoryBytes: variant!.memoryBytes,
    isRepeated: variant!.trials.length > 1,
  };
}

function lineOf({ label, points }: Curve, style: number): LineSeries {
  return {
    label,
    style,
    points: points.map(({ nodes, mean }) => [nodes, mean]),
    band: points.map(({ nodes, low, high }) => [nodes, low, high]),
  };
}

/** Describes the steepest significant rise between consecutive sizes, which suggests that the state outgrew a cache. */
function summaryOf(curves: readonly Curve[]): string {
  const steps = curves.flatMap(({ label, points }) =>
    points.slice(1).map((point, index) => {
      const from = points[index]!;
      const isSure = from.isRepeated && point.isRepeated && point.low > from.high;
      return { label, from, to: point, growth: isSure ? point.mean / from.mean : 1 };
    }),
  );
  const steepest = steps.reduce((most, step) => (step.growth > most.growth ? step : most));
  if (steepest.growth < GROWTH_MIN) {
    return "These trials do not show that the time per node per round rises with size.";
  }
  const { label, from, to, growth } = steepest;
  const size = (point: Point): string =>
    `${formatValue(point.nodes, "count")} (${formatValue(point.memoryBytes, "bytes")})`;
  return `The steepest step is in ${label}, from ${size(from)} to ${size(to)}, where the time per node per round changes by ${formatValue(growth, "ratio")}.`;
}
