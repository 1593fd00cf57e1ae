/** Charts of the wall time per trial, and per node per round, on each backend. */
import type { RunVariant } from "../../../../records/run/record.js";
import { logAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { BACKEND_LOOKS } from "../../../speedups.js";
import { variantOf, type Run } from "../runs.js";
import { INTERVAL } from "../../../legend.js";

const CHARTS = [
  {
    metric: "nsPerNodeRound",
    format: "nanoseconds",
    id: "time-per-node",
    title: "Time per node per round",
  },
  { metric: "elapsedMs", format: "duration", id: "time-per-trial", title: "Time per trial" },
] as const;

/** Each chart has a row per run, with a dot per backend. */
export function backendTimeCharts(runs: readonly Run[]): ChartWithTable[] {
  return CHARTS.map(({ metric, format, id, title }) => {
    // A record's `arms` are its variants, one per backend.
    const timedRuns = runs.filter(({ record }) =>
      record.arms.some((variant) => timeOf(variant, metric) !== null),
    );
    const series = (["wasm", "ts"] as const)
      .map((backend) => ({
        ...BACKEND_LOOKS[backend],
        values: timedRuns.map((run) => timeOf(variantOf(run, backend), metric)),
      }))
      .filter(({ values }) => values.some((value) => value !== null));
    const times = series.flatMap(({ values }) => values.flatMap((value) => value ?? []));
    // The axis needs a value to span even if the chart is empty.
    const x = logAxis("wall time", format, times.length === 0 ? [1] : times);
    const summary =
      "Means over the trials. With two or more trials, whiskers are 95 % confidence intervals.";
    return withTable({
      id,
      title,
      summary,
      kind: "dots",
      range: INTERVAL,
      x,
      rows: timedRuns.map((run) => run.label),
      series,
    });
  });
}

/**
 * A backend's mean time with its 95 % interval; null if it has no positive mean. A single trial has no interval, so
 * both ends are then the mean.
 */
export function timeOf(
  variant: RunVariant | undefined,
  metric: string,
): readonly [mean: number, low: number, high: number] | null {
  const { mean, min, ci95 } = variant?.summary[metric] ?? {};
  if (!mean || mean < 0) return null;
  const low = ci95?.[0] ?? mean;
  const high = ci95?.[1] ?? mean;
  if (low > 0) return [mean, low, high];
  // A log axis cannot show zero or less, so start at the fastest trial, or at the mean if that trial took no time.
  return [mean, min || mean, high];
}
