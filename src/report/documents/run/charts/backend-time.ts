/** Charts of the wall time per trial, and per node per round, on each backend. */
import type { RunVariant } from "../../../../records/run/record.js";
import { logAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { BACKEND_LOOKS } from "../../../speedups.js";
import { variantOf, type Run } from "../runs.js";

/** Per chart: the metric, its number format, the chart's ID and its title. */
const CHARTS = [
  ["nsPerNodeRound", "nanoseconds", "time-per-node", "Time per node per round"],
  ["elapsedMs", "duration", "time-per-trial", "Time per trial"],
] as const;

export function backendTimeCharts(runs: readonly Run[]): ChartWithTable[] {
  return CHARTS.map(([metric, format, id, title]) => {
    const rows = runs.filter(({ record }) => record.arms.some((each) => timeOf(each, metric)));
    const series = (["wasm", "ts"] as const)
      .map((backend) => ({
        ...BACKEND_LOOKS[backend],
        values: rows.map((run) => timeOf(variantOf(run, backend), metric)),
      }))
      .filter(({ values }) => values.some(Boolean));
    const all = series.flatMap(({ values }) => values.flatMap((value) => value ?? []));
    const x = logAxis("wall time", format, all.length === 0 ? [1] : all);
    const summary =
      "Means over the trials. With two or more trials, whiskers are 95 % confidence intervals.";
    return withTable({
      id,
      title,
      summary,
      kind: "dots",
      x,
      rows: rows.map((run) => run.label),
      series,
    });
  });
}

/** The mean and its interval. One trial has no interval, so the mean is repeated three times. */
export function timeOf(
  variant: RunVariant | undefined,
  metric: string,
): readonly [mean: number, low: number, high: number] | null {
  const { mean, min, ci95: [low, high] = [] } = variant?.summary[metric] ?? {};
  if (!mean || mean < 0) return null;
  // A log axis cannot show a lower bound of zero or less, so use the fastest trial instead.
  return [mean, (low ?? mean) > 0 ? (low ?? mean) : min || mean, high ?? mean];
}
