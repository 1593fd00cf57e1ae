/**
 * Shared parts of charts over rounds or simulated time: the time axis, the highlighted lines,
 * shaded faults, and the table.
 */
import { zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { Axis, ChartWithTable, LineSeries } from "../../../chart.js";
import { eventsIn } from "../lines/events.js";
import { highlightFewLines } from "../lines/focus.js";
import type { Run } from "../runs.js";
import type { Measured } from "../values.js";

export type Clock = "round" | "event";

interface TimeChart {
  readonly id: string;
  readonly title: string;
  readonly summary: string;
  readonly y: Axis;
}

export function finishedRuns(runs: readonly Run[], clock: Clock): readonly Run[] {
  return runs.filter(
    ({ record, trials }) => record.scenario.clock.kind === clock && trials.length > 0,
  );
}

/** @param series a line for each run */
export function timeChart(
  runs: readonly Measured[],
  clock: Clock,
  series: readonly LineSeries[],
  { summary, ...texts }: TimeChart,
): ChartWithTable {
  const { text, ...shades } = eventsIn(runs);
  const x =
    clock === "round" ? zeroAxis("round", "number") : zeroAxis("simulated time", "duration");
  return withTable(
    highlightFewLines(
      { ...texts, summary: summary + text, kind: "lines", x, series, ...shades },
      runs,
    ),
  );
}

/** The time axis extends to this multiple of the time of the last change. */
const TAIL_FACTOR = 1.3;

/** Trims the flat tail after the last change or fault, so that the interesting part fills the chart. */
export function untilSettled(series: readonly LineSeries[], runs: readonly Run[]): LineSeries[] {
  // A row is [time, ...values]. Returns the time of the last row whose values differ from the previous row's.
  const lastChange = (rows: readonly (readonly number[])[] = []): number =>
    rows.findLast(
      (row, at) => at > 0 && row.slice(1).join() !== rows[at - 1]!.slice(1).join(),
    )?.[0] ?? 0;
  const changes = series.flatMap(({ points, band }) => [lastChange(points), lastChange(band)]);
  const faults = (eventsIn(runs).shades ?? []).map(({ from, to }) => to ?? from);
  const end = Math.max(...changes) === 0 ? Infinity : TAIL_FACTOR * Math.max(...changes, ...faults);
  return series.map(({ points, band, ...line }) => ({
    ...line,
    points: points.filter(([x]) => x <= end),
    ...(band && { band: band.filter(([x]) => x <= end) }),
  }));
}
