/**
 * Charts one benchmark's trend: a point with error bars per commit, and a horizontal line (a level) for each
 * stretch between step changes (breaks). Values are log ratios, which `Math.expm1` turns into relative changes.
 */
import { SERIES_POINTS_MAX } from "../../../shared/statistics/change-points.js";
import { median } from "../../../shared/statistics/quantile.js";
import type { Axis, ChartWithTable, ScatterLine } from "../../chart.js";
import { formatValue, minuteText, plural, shortCommit } from "../../format.js";
import { tableOf, wholeText, type CellText, type Table } from "../../table.js";
import { changeText } from "../timing/rows.js";
import type { TrendPoint, TrendSeries } from "./trend.js";

/** With more points than this, error bars would obscure them. */
const ERROR_BARS_MAX = 60;
/** The series styles of the first level, and of the levels that follow a break. */
const LEVEL_STYLES = { first: 6, afterBreak: 1 } as const;

/** @param id unique within the page */
export function trendChart(series: TrendSeries, id: string, name: string): ChartWithTable {
  const { points } = series;
  const isFine = points.length > ERROR_BARS_MAX;
  return {
    model: {
      id,
      title: name,
      summary: trendSummary(series),
      kind: "scatter",
      isFine,
      x: { ...commitAxis(points), min: 0, max: points.length + 1 },
      y: { label: "time relative to the reference", format: "change", scale: "linear" },
      series: [
        {
          label: "measured commit",
          style: 0,
          points: points.map((point, index) => ({
            x: index + 1,
            y: Math.expm1(point.value),
            ...(isFine ? {} : { low: Math.expm1(point.low), high: Math.expm1(point.high) }),
            words: [
              `${shortCommit(point.commit)}, ${point.createdAt.slice(0, 10)}`,
              `${changeText(point.value)}, 95 % interval ${changeText(point.low)} to ${changeText(point.high)}`,
            ],
          })),
        },
      ],
      lines: levels(series),
    },
    table: pointsTable(series, name),
  };
}

/** An x axis that labels the positions 1, 2, 3 and so on with the points' commits. */
export function commitAxis(points: readonly { readonly commit: string }[]): Axis {
  const names = points.map(({ commit }) => shortCommit(commit).slice(0, 7));
  return { label: "measured commits, oldest first", format: "count", scale: "linear", names };
}

/** One horizontal line per level, labelled with its change from the previous level. */
function levels({ points, breaks }: TrendSeries): ScatterLine[] {
  // Only the latest points are searched for breaks, so draw no level through older ones.
  const first = Math.max(0, points.length - SERIES_POINTS_MAX);
  const starts = [first, ...breaks.map(({ index }) => index)];
  return starts.map((start, levelIndex) => {
    const end = starts[levelIndex + 1] ?? points.length;
    const level = Math.expm1(levelOf(points.slice(start, end)));
    return {
      label: levelIndex === 0 ? "" : changeText(breaks[levelIndex - 1]!.size),
      style: levelIndex === 0 ? LEVEL_STYLES.first : LEVEL_STYLES.afterBreak,
      // Point i is at x = i + 1, so the line extends half a position beyond its first and last point.
      points: [
        [start + 0.5, level],
        [end + 0.5, level],
      ],
    };
  });
}

/** A benchmark's current level: the median since its last break, over at most SERIES_POINTS_MAX points. */
export function presentLevel({ points, breaks }: Pick<TrendSeries, "points" | "breaks">): number {
  const first = Math.max(breaks.at(-1)?.index ?? 0, points.length - SERIES_POINTS_MAX);
  return levelOf(points.slice(first));
}

function levelOf(points: readonly TrendPoint[]): number {
  return median(points.map(({ value }) => value));
}

function trendSummary({ points, breaks, floor }: TrendSeries): string {
  const count = `${plural(points.length, "point")} (threshold ±${formatValue(Math.expm1(floor), "percent")})`;
  if (breaks.length === 0) return `No step change in ${count}.`;
  const changes = breaks.map(
    ({ size, lastGood, firstBad }) => `${changeText(size)} ${rangeText(lastGood, firstBad)}`,
  );
  return `Step changes: ${changes.join("; ")}. ${count}.`;
}

/** Where a level changed: a range of commits, or the machine when the commit is the same. */
export function rangeText(lastGood: string, firstBad: string): string {
  return wholeText(rangeCell(lastGood, firstBad));
}

export function rangeCell(lastGood: string, firstBad: string): CellText {
  return lastGood === firstBad
    ? {
        text: `within ${shortCommit(firstBad)}`,
        detail: ": caused by the machine or its packages, not the code",
      }
    : `since ${shortCommit(firstBad)} (unchanged until ${shortCommit(lastGood)})`;
}

function pointsTable({ points, breaks }: TrendSeries, name: string): Table {
  const starts = new Set(breaks.map(({ index }) => index));
  return tableOf(`${name}: time relative to the reference, by commit`, points, [
    ["Commit", ({ commit }) => shortCommit(commit)],
    ["Measured", ({ createdAt }) => minuteText(createdAt)],
    ["Change", ({ value }) => changeText(value)],
    ["95 % from", ({ low }) => changeText(low)],
    ["95 % to", ({ high }) => changeText(high)],
    ["New level", (_, index) => (starts.has(index) ? "yes" : "")],
  ]);
}
