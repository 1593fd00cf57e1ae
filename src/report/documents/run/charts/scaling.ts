/**
 * The time per node per round by number of nodes, on both backends. It rises when the state
 * outgrows a cache.
 */
import { logAxis, spanAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import { COLOURS, type ChartWithTable, type LineSeries } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { variantOf, type Run } from "../runs.js";
import type { Sweep } from "../lines/sweeps.js";
import { BACKEND_LOOKS, BACKENDS } from "../../../speedups.js";
import { NS_PER_MS } from "../../../../shared/units.js";
import { rateOrTotalOf } from "../values.js";
import { timeOf } from "./backend-time.js";

/** The summary reports a rise between two sizes only if the time grows by at least this factor. */
const RISE_FACTOR_MIN = 1.1;

type Backend = (typeof BACKENDS)[number];

/** A burst has no typical round. */
type Per = "round" | "trial";

interface Point {
  readonly nodes: number;
  /** The time per node per round in ns: the mean, and the ends of its 95 % interval. */
  readonly mean: number;
  readonly low: number;
  readonly high: number;
  readonly memoryBytes: number;
  /** False for a single trial, in which case low and high equal the mean. */
  readonly isRepeated: boolean;
}

/** One backend's times over the sizes of one sweep, in ascending order of size. */
interface Curve {
  readonly label: string;
  readonly backend: Backend;
  readonly points: readonly Point[];
}

/**
 * @param sweeps series of runs that differ in one setting. Only those that vary the number of nodes are used
 * @returns undefined if no sweep has timings for two sizes
 */
export function scalingChart(sweeps: readonly Sweep[]): ChartWithTable | undefined {
  const sizeSweeps = sweeps.filter(({ field }) => field === "nodes");
  const isSingleSweep = sizeSweeps.length === 1;
  const per =
    rateOrTotalOf(
      sizeSweeps.flatMap(({ runs }) => runs),
      "nsPerNodeRound",
    ) === "elapsedMs"
      ? "trial"
      : "round";
  const curves = sizeSweeps
    .flatMap((sweep) => BACKENDS.map((backend) => curveOf(sweep, backend, isSingleSweep, per)))
    .filter(hasSeveralSizes);
  if (curves.length === 0) return undefined;
  // Where backends are compared, each keeps its colour, and the sweeps differ in dash and marker.
  const isByBackend = isSingleSweep || new Set(curves.map(({ backend }) => backend)).size > 1;
  const series = curves.map((curve, index) => {
    const rank = curves.filter(({ backend }) => backend === curve.backend).indexOf(curve);
    return lineOf(curve, isByBackend ? BACKEND_LOOKS[curve.backend].style + COLOURS * rank : index);
  });
  const sizes = curves.flatMap(({ points }) => points.map(({ nodes }) => nodes));
  const times = curves.flatMap(({ points }) => points.flatMap(({ low, high }) => [low, high]));
  return withTable({
    id: "scaling",
    title: `Time per node per ${per}, by network size`,
    kind: "lines",
    summary: summaryOf(curves, per),
    x: spanAxis("nodes", "nodes", sizes),
    y: logAxis(`wall time per node per ${per}`, "nanoseconds", times),
    series,
  });
}

function curveOf(sweep: Sweep, backend: Backend, isSingleSweep: boolean, per: Per): Curve {
  const backendName = BACKEND_LOOKS[backend].label;
  const points = sweep.runs.flatMap((run) => pointOf(run, backend, per) ?? []);
  const label = isSingleSweep ? backendName : `${sweep.label}, ${backendName}`;
  return { label, backend, points };
}

function hasSeveralSizes({ points }: Curve): boolean {
  return new Set(points.map(({ nodes }) => nodes)).size >= 2;
}

function pointOf(run: Run, backend: Backend, per: Per): Point | undefined {
  const variant = variantOf(run, backend);
  const time = timeOf(variant, per === "round" ? "nsPerNodeRound" : "elapsedMs");
  if (time === null) return undefined;
  const { nodes } = run.record.scenario;
  const toNs = per === "round" ? 1 : NS_PER_MS / nodes;
  const [mean, low, high] = time.map((each) => each * toNs) as [number, number, number];
  return {
    nodes,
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
function summaryOf(curves: readonly Curve[], per: Per): string {
  const rises = curves.flatMap(({ label, points }) =>
    points.slice(1).map((to, index) => {
      const from = points[index]!;
      return { label, from, to, factor: significantRise(from, to) };
    }),
  );
  const steepest = rises.reduce((most, rise) => (rise.factor > most.factor ? rise : most));
  if (steepest.factor < RISE_FACTOR_MIN) {
    return `These trials do not show that the time per node per ${per} rises with size.`;
  }
  const { label, from, to, factor } = steepest;
  const size = (point: Point): string =>
    `${formatValue(point.nodes, "count")} (${formatValue(point.memoryBytes, "bytes")})`;
  return `The steepest rise is in ${label}, from ${size(from)} to ${size(to)}, where the time per node per ${per} grows by ${formatValue(factor, "ratio")}.`;
}

/** The factor by which the time rises between two sizes. It is 1, no rise, unless their intervals are apart. */
function significantRise(from: Point, to: Point): number {
  const isSignificant = from.isRepeated && to.isRepeated && to.low > from.high;
  return isSignificant ? to.mean / from.mean : 1;
}
