/** Fits dissemination time against log2 of the cluster size, for each protocol. */
import { studentTQuantile } from "../../../../shared/statistics/distributions.js";
import { leastSquares, type Line } from "../../../../shared/statistics/regression.js";
import { knownRounds, type KnownRounds } from "./known-rounds.js";
import { timeToName } from "../../../../simulator/metrics/coverage.js";
import { meanOf } from "../values.js";
import { SWEEP_VALUES_MIN, type Sweep } from "./sweeps.js";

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
  const name = timeToName(display.clock, display.percent);
  const means: { nodes: number; mean: number; trials: number }[] = [];
  const xs: number[] = [];
  const ys: number[] = [];
  for (const run of sweep.runs) {
    const { nodes } = run.record.scenario;
    const mean = meanOf(run, name);
    const values = run.trials.flatMap(({ metrics }) => metrics[name] ?? []);
    // Skip sizes at which some trials never reached this level, since their mean would exclude the slowest trials.
    if (mean === null || values.length < run.trials.length) continue;
    means.push({ nodes, mean, trials: values.length });
    xs.push(...values.map(() => Math.log2(nodes)));
    ys.push(...values);
  }
  const line = leastSquares(xs, ys);
  if (line === null || new Set(xs).size < SWEEP_VALUES_MIN) return undefined;
  // Published formulas give the rounds until all nodes are informed. Fit the same kind of line to their values.
  const formula = display.percent === 100 ? knownRounds(sweep.runs[0]!.record.scenario) : undefined;
  const publishedRounds = formula && xs.map((x) => formula.rounds(2 ** x));
  // This fit cannot fail, because the same x values were just fitted above.
  const knownField = publishedRounds && {
    known: { ...formula, line: leastSquares(xs, publishedRounds)! },
  };
  const points = means.map((each) => ({ ...each, ...intervalOf(each, line) }));
  return { label: sweep.label, ...display, points, line, ...knownField };
}

function intervalOf(
  { mean, trials }: Pick<GrowthPoint, "mean" | "trials">,
  { residualStddev, points }: Line,
): Pick<GrowthPoint, "low" | "high"> {
  // `points` is the number of trials in the fit, and the line uses up two degrees of freedom.
  const spread = residualStddev ?? 0;
  const halfWidth = (studentTQuantile(0.975, Math.max(1, points - 2)) * spread) / Math.sqrt(trials);
  return { low: mean - halfWidth, high: mean + halfWidth };
}

/**
 * "1.69 rounds per doubling (95 % interval 1.67 to 1.71)"; three decimals, because slopes are
 * close.
 */
export function slopeText({ line, clock }: Growth): string {
  const unit = clock === "round" ? "rounds" : "ms";
  const [low, high] = line.ci95;
  const interval =
    low === null || high === null
      ? ""
      : ` (95 % interval ${formatSlope(low)} to ${formatSlope(high)})`;
  return `${formatSlope(line.slope)} ${unit} per doubling${interval}`;
}

export function formatSlope(value: number): string {
  return Math.abs(value) >= 100 ? value.toFixed(0) : value.toFixed(3);
}
