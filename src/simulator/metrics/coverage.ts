/** How far and how fast the rumor spread: coverage, residue, and the times at which shares were reached. */
import type { ClockKind, Metrics, TrialCounts } from "./counts.js";

/** Shares of nodes, in percent, whose times are reported. */
export const COVERAGE_PERCENTS: readonly number[] = [50, 90, 99, 99.9, 100];

/** Percentages are compared in tenths, so that 99.9 becomes a whole number. */
const TENTHS = 10;

/** Name of the measure "time to `percent` % of nodes": roundsTo99, latencyMsTo99_9. */
export function timeToName(clock: ClockKind, percent: number): string {
  return `${clock === "round" ? "roundsTo" : "latencyMsTo"}${String(percent).replace(".", "_")}`;
}

/**
 * First time at which at least `percent` % of the nodes in `live` are informed; null when this never happened. When
 * the origin alone is such a share, the time is 0.
 * @param percent 0 .. 100, in whole tenths
 */
export function timeTo(counts: TrialCounts, percent: number): number | null {
  // Both sides are whole numbers, so no rounding error can miss a share.
  const whole = 100 * TENTHS;
  const tenths = Math.round(percent * TENTHS);
  if (tenths * counts.nodes <= whole) return 0;
  const { time, informed, live } = counts.spread ?? counts;
  const point = informed.findIndex(
    (count, index) => count > 0 && count * whole >= tenths * (live?.[index] ?? counts.nodes),
  );
  return time[point] ?? null;
}

/**
 * coverage (share of nodes informed at the end), residue (share never informed) and, for each of
 * COVERAGE_PERCENTS, roundsTo… on a round clock or latencyMsTo… on an event clock.
 */
export function coverageMetrics(counts: TrialCounts, clock: ClockKind): Metrics {
  const informed = counts.informed.at(-1) ?? 1;
  const live = counts.live?.at(-1) ?? counts.nodes;
  // When no node is up, there is no share.
  const shareOf = (count: number): number | null => (live > 0 ? count / live : null);
  const metrics: Metrics = { coverage: shareOf(informed), residue: shareOf(live - informed) };
  for (const percent of COVERAGE_PERCENTS) {
    metrics[timeToName(clock, percent)] = timeTo(counts, percent);
  }
  return metrics;
}
