/** The history's index holds only ratios. This module reads the times themselves from the latest records. */
import { seriesName, type TimingRecord } from "../../records/timing/record.js";
import type { TrendSeries } from "../../report/documents/history/trend.js";
import { formatOf, pairedTime } from "../../report/documents/timing/rows.js";
import { median } from "../../shared/statistics/quantile.js";
import type { Records } from "./renames.js";

/** The median of this many records evens out a busy day. */
const RECORDS_PER_SERIES = 5;

/** Gives each series its `scale`, unless its records hold no times. */
export async function withScales(
  history: Records,
  all: readonly TrendSeries[],
): Promise<TrendSeries[]> {
  const records = new Map<string, TimingRecord | undefined>();
  const scaled: TrendSeries[] = [];
  for (const series of all) {
    const scales = [];
    for (const { key, value } of series.points.slice(-RECORDS_PER_SERIES)) {
      if (!records.has(key)) records.set(key, await history.readUnlessNewer(key));
      const row = records.get(key)?.rows.find((each) => seriesName(each) === series.row);
      if (row === undefined) continue;
      const time = pairedTime(row, "head");
      if (time !== null) scales.push({ atZero: time / Math.exp(value), format: formatOf(row) });
    }
    const atZero = median(scales.map((each) => each.atZero));
    scaled.push(scales[0] ? { ...series, scale: { ...scales[0], atZero } } : series);
  }
  return scaled;
}
