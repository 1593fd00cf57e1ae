/** Strips per-trial time series from a page's embedded records when they are too large for a browser. */
import type { RunRecord } from "../../../records/run/record.js";
import { numbersIn } from "../../../records/record-text.js";
import { sum } from "../../../shared/statistics/sum.js";

/**
 * The limit on numbers in a page, about 3 MB. Charts are still plotted from the complete records.
 */
const NUMBERS_MAX = 500_000;

/** Whether the page's records come without their series. */
export function areSeriesLeftOut(records: readonly RunRecord[]): boolean {
  const numbers = sum(
    records.flatMap(({ arms: variants }) => variants.flatMap(({ trials }) => trials)),
    (trial) => numbersIn(trial),
  );
  return numbers > NUMBERS_MAX;
}

/** The records to embed in a page: unchanged if they fit, otherwise with empty time series. */
export function withinPage(records: readonly RunRecord[]): readonly RunRecord[] {
  if (!areSeriesLeftOut(records)) return records;
  const series = { time: [], coverage: [], messages: [] };
  return records.map((record) => ({
    ...record,
    arms: record.arms.map((variant) => ({
      ...variant,
      trials: variant.trials.map(({ partMsByRound: _, ...trial }) => ({ ...trial, series })),
    })),
  }));
}
