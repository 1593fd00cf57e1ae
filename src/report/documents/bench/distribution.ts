/** The distribution of a benchmark's samples on both backends, as a kernel density estimate on a log axis. */
import type { BenchRow } from "../../../records/bench/record.js";
import { quantile } from "../../../shared/statistics/quantile.js";
import { formatCount } from "../../../shared/units.js";
import { logAxis, shareAxis } from "../../chart-axes.js";
import type { ChartWithTable } from "../../chart.js";
import { densityOf } from "../../density.js";
import { formatValue } from "../../format.js";
import { BACKEND_LOOKS, BACKENDS } from "../../speedups.js";
import { tableOf, type ColumnDefinition } from "../../table.js";
import { findVariant } from "./tables.js";

/** The least bandwidth, in natural logarithms: about 2 %. A narrower curve would be thinner than its own line. */
const BANDWIDTH_MIN = 0.02;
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
    points: densityOf(quantiles, BANDWIDTH_MIN),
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
