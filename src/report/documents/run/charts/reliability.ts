/**
 * Charts the cost of each additional 9 of reliability (99 %, 99.9 % ...): missed nodes against messages sent, as a
 * parameter varies.
 */
import { leastSquares, type Line } from "../../../../shared/statistics/regression.js";
import { formatCount, trimmed } from "../../../../shared/units.js";
import { logAxis, zeroAxis } from "../../../chart-axes.js";
import type { ChartWithTable, ScatterModel } from "../../../chart.js";
import { formatRange, formatValue, plural } from "../../../format.js";
import { numberAt } from "../../results.js";
import { nameOfField, type Run } from "../runs.js";
import type { Sweep } from "../lines/sweeps.js";
import { tableOf, type Table } from "../../../table.js";
import { meanOf } from "../values.js";

/** Fitting a line requires this many runs that missed some nodes. */
const POINTS_MIN = 3;

interface Reliability {
  readonly label: string;
  readonly style: number;
  /** The parameter's name, such as "fanout". */
  readonly parameter: string;
  readonly points: readonly ReliabilityPoint[];
  /** Its slope is the messages per node for each 9; null if too few runs missed any node. */
  readonly line: Line | null;
}

interface ReliabilityPoint {
  /** The parameter's value. */
  readonly value: number;
  readonly run: Run;
  /** Rumor messages per node. */
  readonly copies: number;
  /** The share of nodes that were never informed. */
  readonly residue: number;
  /** The number of trials that informed all nodes. */
  readonly completeTrials: number;
}

export function reliabilitiesOf(sweeps: readonly Sweep[]): Reliability[] {
  return sweeps
    .filter(({ field }) => field.startsWith("parameters."))
    .flatMap((sweep, style) => fitReliability(sweep, style) ?? []);
}

export function reliabilityChart(sweeps: readonly Sweep[]): ChartWithTable | undefined {
  const reliabilities = reliabilitiesOf(sweeps);
  if (reliabilities.length === 0) return undefined;
  return {
    model: {
      id: "reliability",
      title: "Cost of each additional nine of reliability",
      summary: reliabilitySummary(reliabilities),
      ...scatterParts(reliabilities),
    },
    table: reliabilityTable(reliabilities),
  };
}

function fitReliability(sweep: Sweep, style: number): Reliability | undefined {
  const points = sweep.runs.flatMap((run): ReliabilityPoint[] => {
    const copies = meanOf(run, "messagesPerNode");
    const residue = meanOf(run, "residue");
    if (copies === null || residue === null) return [];
    const completeTrials = run.trials.filter(({ metrics }) => metrics["residue"] === 0).length;
    return [{ value: numberAt(sweep, run), run, copies, residue, completeTrials }];
  });
  const missed = points.filter(({ residue }) => residue > 0);
  if (missed.length < POINTS_MIN) return undefined;
  // -log10(residue) is the number of nines: a residue of 0.001 means 99.9 %.
  const line = leastSquares(
    missed.map(({ residue }) => -Math.log10(residue)),
    missed.map(({ copies }) => copies),
  );
  const parameter = nameOfField(sweep.field);
  return { label: sweep.label, style, parameter, points, line };
}

function scatterParts(
  reliabilities: readonly Reliability[],
): Pick<ScatterModel, "kind" | "x" | "y" | "series" | "lines"> {
  const plotted = reliabilities.map((each) => ({
    ...each,
    points: each.points.filter(({ residue }) => residue > 0),
  }));
  const all = plotted.flatMap(({ points }) => points);
  return {
    kind: "scatter",
    x: zeroAxis("rumor messages per node", "number"),
    y: logAxis(
      "share of nodes never informed",
      "percent",
      all.map(({ residue }) => residue),
    ),
    series: plotted.map(({ label, style, parameter, points }) => ({
      label,
      style,
      points: points.map(({ value, copies, residue, completeTrials, run }) => ({
        x: copies,
        y: residue,
        words: [
          `${label}, ${parameter} ${value}`,
          `${formatValue(copies, "number")} rumor messages per node`,
          `${formatValue(residue, "percent")} missed`,
          `nobody missed in ${completeTrials} of ${plural(run.trials.length, "trial")}`,
        ],
      })),
    })),
    lines: plotted.map(({ label, style, points }) => ({
      label,
      style,
      points: points.map(({ copies, residue }) => [copies, residue] as const),
    })),
  };
}

function reliabilitySummary(reliabilities: readonly Reliability[]): string {
  const costs = reliabilities.flatMap(({ label, line }) =>
    line === null ? [] : [{ label, ...line }],
  );
  const texts = costs
    .toSorted((a, b) => a.slope - b.slope)
    .map(({ label, slope, ci95 }) => {
      const interval = ci95.includes(null) ? "" : ` (${formatRange(ci95, "number")})`;
      return `${formatValue(slope, "number")}${interval} in ${label}`;
    });
  return `Extra rumor messages per node for each additional nine of reliability (95 % interval of the fitted line): ${texts.join(", ")}.`;
}

function reliabilityTable(reliabilities: readonly Reliability[]): Table {
  const rows = reliabilities.flatMap((series) =>
    series.points.map((point) => ({ ...point, series })),
  );
  return tableOf("Rumor messages and nodes missed, by parameter value: means over trials", rows, [
    ["Runs", ({ series }) => series.label],
    ["Parameter", ({ series, value }) => `${series.parameter} ${value}`],
    ["Rumor messages per node", ({ copies }) => trimmed(copies)],
    ["Informed", ({ residue }) => formatValue(1 - residue, "percent")],
    ["Never informed", ({ residue }) => formatValue(residue, "percent")],
    ["Trials that informed all", ({ completeTrials }) => formatCount(completeTrials)],
    ["Trials", ({ run }) => formatCount(run.trials.length)],
  ]);
}
