/** The distribution of a benchmark's samples on both backends, as a kernel density estimate on a log axis. */
import type { BenchRow } from "../../../records/bench/record.js";
import { quantile } from "../../../shared/statistics/quantile.js";
import { sum } from "../../../shared/statistics/sum.js";
import { formatCount } from "../../../shared/units.js";
import { logAxis, shareAxis } from "../../chart-axes.js";
import type { ChartWithTable } from "../../chart.js";
import { formatValue } from "../../format.js";
import { BACKEND_LOOKS, BACKENDS } from "../../speedups.js";
import { tableOf, type ColumnDefinition } from "../../table.js";
import { findVariant } from "./tables.js";

const POINTS = 120;
/** The least bandwidth, in natural logarithms: about 2 %. A narrower curve would be thinner than its own line. */
const BANDWIDTH_MIN = 0.02;
/** A curve extends this many bandwidths past its outermost samples. */
const REACH = 3;
const LISTED_PERCENTILES = [5, 25, 50, 75, 95];

/** Undefined for a record that does not store its samples' quantiles. */
export function distributionChart(row: BenchRow, title: string): ChartWithTable | undefined {
  const sides = BACKENDS.flatMap((backend) => {
    const { quantiles = [], count = 0 } = findVariant(row, backend)?.samples ?? {};
    return quantiles.length === 0 ? [] : [{ ...BACKEND_LOOKS[backend], quantiles, count }];
  });
  if (sides.length === 0) return undefined;
  const timeAt = (quantiles: readonly number[], percent: number): string =>
    formatValue(quantile(quantiles, percent / 100), "nanoseconds");
  const ranges = sides.map(
    ({ label, quantiles }) => `${timeAt(quantiles, 5)} to ${timeAt(quantiles, 95)} on ${label}`,
  );
  const series = sides.map(({ label, style, quantiles }) => ({
    label,
    style,
    points: densityOf(quantiles),
  }));
  const times = series.flatMap(({ points }) => points.map(([ns]) => ns));
  return {
    model: {
      id: `samples-${row.id.replaceAll(/[^a-z0-9]+/gi, "-")}-${row.size}`,
      title,
      summary: `90 % of the samples take ${ranges.join(", and ")}.`,
      kind: "lines",
      areas: "overlaid",
      x: logAxis(`time per ${row.operation}`, "nanoseconds", times),
      y: shareAxis("density, relative to its peak"),
      series,
    },
    table: tableOf(`${title}: percentiles of the time per ${row.operation}`, sides, [
      ["Backend", ({ label }) => label],
      ...LISTED_PERCENTILES.map((percent): ColumnDefinition<(typeof sides)[number]> => [
        `p${percent}`,
        ({ quantiles }) => timeAt(quantiles, percent),
      ]),
      ["Samples", ({ count }) => formatCount(count)],
    ]),
  };
}

/** A Gaussian estimate over the logarithms, with the bandwidth 0.9 (IQR / 1.34) n^(-1/5) of Silverman's rule. */
function densityOf(sortedNs: readonly number[]): [ns: number, height: number][] {
  const logs = sortedNs.map(Math.log);
  const spread = (quantile(logs, 0.75) - quantile(logs, 0.25)) / 1.34;
  const bandwidth = Math.max(BANDWIDTH_MIN, 0.9 * spread * logs.length ** -0.2);
  const from = logs[0]! - REACH * bandwidth;
  const step = (logs.at(-1)! + REACH * bandwidth - from) / (POINTS - 1);
  const grid = Array.from({ length: POINTS }, (_, index) => from + index * step);
  const heights = grid.map((at) =>
    sum(logs, (log) => Math.exp(-(((at - log) / bandwidth) ** 2) / 2)),
  );
  const peak = Math.max(...heights);
  return grid.map((at, index) => [Math.exp(at), heights[index]! / peak]);
}
