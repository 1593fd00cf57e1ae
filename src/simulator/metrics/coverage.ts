/** How far and how fast the rumor spread: coverage, residue, and the times at which shares were reached. */
import type { Metrics, TrialCounts } from "./counts.js";

/** Shares of nodes, in percent, whose times are reported. */
export const COVERAGE_PERCENTS: readonly number[] = [50, 90, 99, 99.9, 100];

/** The name of a time-to-coverage measure, such as "timeTo99_9". */
export function timeToMeasure(percent: number): string {
  return `timeTo${String(percent).replace(".", "_")}`;
}

export const COVERAGE_TIMES: readonly string[] = COVERAGE_PERCENTS.map(timeToMeasure);

/** Shares are compared as whole numbers (99.9 % is 999 per mille), so that no rounding error can miss one. */
export function isCovered(informed: number, live: number, percent: number): boolean {
  return informed > 0 && informed * 1000 >= Math.round(percent * 10) * live;
}

/**
 * The first time at which at least `percent` % of the live nodes (those that are up or will return) are informed; null
 * if this never happened. If the rumor's origin alone is such a share, the time is 0.
 * @param percent 0 .. 100, in whole tenths
 */
export function timeTo(counts: TrialCounts, percent: number): number | null {
  if (isCovered(1, counts.nodes, percent)) return 0;
  // On an event clock, `spread` has the exact time of each change, not only the end of each step.
  const { time, informed, live } = counts.spread ?? counts;
  const firstIndex = informed.findIndex((count, index) =>
    isCovered(count, live?.[index] ?? counts.nodes, percent),
  );
  return time[firstIndex] ?? null;
}

/** coverage (share of nodes informed at the end), residue (share never informed) and COVERAGE_TIMES. */
export function coverageMetrics(counts: TrialCounts): Metrics {
  const informed = counts.informed.at(-1) ?? 1;
  const live = counts.live?.at(-1) ?? counts.nodes;
  // When no node is up, there is no share.
  const shareOf = (count: number): number | null => (live > 0 ? count / live : null);
  const metrics: Metrics = { coverage: shareOf(informed), residue: shareOf(live - informed) };
  for (const percent of COVERAGE_PERCENTS) {
    metrics[timeToMeasure(percent)] = timeTo(counts, percent);
  }
  return metrics;
}
