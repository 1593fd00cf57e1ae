/** Fits dissemination time against log2 of the cluster size, for each protocol. */
import { studentTQuantile } from "../../../../shared/statistics/distributions.js";
import { leastSquares, type Line } from "../../../../shared/statistics/regression.js";
import { knownRounds, type KnownRounds } from "./known-rounds.js";
import { timeToMeasure } from "../../../../simulator/metrics/coverage.js";
import { judgedName } from "../../../../simulator/metrics/judged.js";
import type { Run } from "../runs.js";
import { meanOf } from "../values.js";
import { SWEEP_VALUES_MIN, type Sweep } from "./sweeps.js";

/** The mean time of the trials at one cluster size. */
export interface GrowthPoint {
  readonly nodes: number;
  readonly mean: number;
  /**
   * The 95 % interval of the mean. It uses the spread of all trials around the line, because large
   * sizes have few trials.
   */
  readonly low: number;
  readonly high: number;
  readonly trials: number;
}

/** How the time grows over one cluster-size sweep: a series of runs that differ only in their number of nodes. */
export interface Growth {
  readonly label: string;
  /** The index that selects the line's look in a chart: its position among the cluster-size sweeps. */
  readonly style: number;
  readonly clock: "round" | "event";
  /** Share of the nodes, in percent, whose time is reported. */
  readonly percent: number;
  readonly points: readonly GrowthPoint[];
  /** The line fitted to all trials, over log2 of the nodes. */
  readonly line: Line;
  /** Published result for these settings, and the line through its values at the same sizes. */
  readonly known?: KnownRounds & { readonly line: Line };
}

/** Coverage levels to try, in order of preference. All lines in a chart use the same level. */
const PERCENTS = [100, 99.9, 99] as const;

/** Fits a line per cluster-size sweep. Uses the coverage level that yields the most lines, preferring higher levels. */
export function growthOf(sweeps: readonly Sweep[], clock: "round" | "event"): Growth[] {
  const sizeSweeps = sweeps.filter(
    ({ field, runs }) => field === "nodes" && runs[0]!.record.scenario.clock.kind === clock,
  );
  const fitsByLevel = PERCENTS.map((percent) =>
    sizeSweeps.flatMap((sweep, style) => fitGrowth(sweep, { style, clock, percent }) ?? []),
  );
  const most = Math.max(...fitsByLevel.map(({ length }) => length));
  return fitsByLevel.find(({ length }) => length === most) ?? [];
}

function fitGrowth(
  sweep: Sweep,
  display: Pick<Growth, "style" | "clock" | "percent">,
): Growth | undefined {
  const measure = timeToMeasure(display.percent);
  const sizes = sweep.runs.flatMap((run) => timesAtSize(run, measure) ?? []);
  // The fit has one point for each trial.
  const log2Nodes = sizes.flatMap(({ nodes, times }) => times.map(() => Math.log2(nodes)));
  const trialTimes = sizes.flatMap(({ times }) => times);
  const line = leastSquares(log2Nodes, trialTimes);
  if (line === null || new Set(log2Nodes).size < SWEEP_VALUES_MIN) return undefined;
  const points = sizes.map((size) => pointOf(size, line));
  const growth = { label: sweep.label, ...display, points, line };

  // Published formulas give only the rounds until all nodes are informed.
  const formula = display.percent === 100 ? knownRounds(sweep.runs[0]!.record.scenario) : undefined;
  if (formula === undefined) return growth;
  const publishedRounds = log2Nodes.map((exponent) => formula.rounds(2 ** exponent));
  // This fit cannot fail, because the same x values were just fitted above.
  return { ...growth, known: { ...formula, line: leastSquares(log2Nodes, publishedRounds)! } };
}

/** One run's size, and the time that each of its trials took to reach the coverage level. */
interface TimesAtSize {
  readonly nodes: number;
  readonly mean: number;
  readonly times: readonly number[];
}

/** Undefined if some trial never reached the level, since the mean would then exclude the slowest trials. */
function timesAtSize(run: Run, measure: string): TimesAtSize | undefined {
  const mean = meanOf(run, measure);
  const judged = judgedName(run.record.scenario, measure);
  const times = run.trials.flatMap(({ metrics }) => metrics[judged] ?? []);
  if (mean === null || times.length < run.trials.length) return undefined;
  return { nodes: run.record.scenario.nodes, mean, times };
}

/** Gives a size's mean its two-sided 95 % interval, by Student's t. */
function pointOf({ nodes, mean, times }: TimesAtSize, line: Line): GrowthPoint {
  const { residualStddev, points: trialsInFit } = line;
  // The line's slope and intercept use up two degrees of freedom.
  const degreesOfFreedom = Math.max(1, trialsInFit - 2);
  const spread = residualStddev ?? 0;
  const trials = times.length;
  const halfWidth = (studentTQuantile(0.975, degreesOfFreedom) * spread) / Math.sqrt(trials);
  return { nodes, mean, trials, low: mean - halfWidth, high: mean + halfWidth };
}

/** "1.690 rounds per doubling (95 % interval 1.670 to 1.710)". */
export function slopeText({ line, clock }: Growth): string {
  const unit = clock === "round" ? "rounds" : "ms";
  const [low, high] = line.ci95;
  const interval =
    low === null || high === null
      ? ""
      : ` (95 % interval ${formatSlope(low)} to ${formatSlope(high)})`;
  return `${formatSlope(line.slope)} ${unit} per doubling${interval}`;
}

/** A slope below 100 gets three decimals, because the slopes that a report compares are close. */
export function formatSlope(value: number): string {
  return Math.abs(value) >= 100 ? value.toFixed(0) : value.toFixed(3);
}
