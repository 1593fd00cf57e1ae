/**
 * Charts one benchmark's trend: its time relative to a fixed reference build, as a point with error bars per commit.
 * Step changes (`breaks`) divide the points into stretches. The median of a stretch is its "level", drawn as a
 * horizontal line. Values are log ratios, which `Math.expm1` turns into relative changes.
 */
import { SERIES_POINTS_MAX } from "../../../shared/statistics/change-points.js";
import { median } from "../../../shared/statistics/quantile.js";
import type { Axis, ChartWithTable, ScatterLine, ScatterPoint } from "../../chart.js";
import { formatValue, minuteText, plural, shortCommit } from "../../format.js";
import { tableOf, wholeText, type CellText, type Table } from "../../table.js";
import { changeText } from "../timing/rows.js";
import type { TrendPoint, TrendSeries } from "./trend.js";

/** With more points than this, error bars would obscure them. */
const ERROR_BARS_MAX = 60;
/** The styles (numbered colours) of the first level's line, and of the lines that follow a step change. */
const LEVEL_STYLES = { first: 6, afterBreak: 1 } as const;

/** @param id unique within the page */
export function trendChart(series: TrendSeries, id: string, name: string): ChartWithTable {
  const { points } = series;
  const isCrowded = points.length > ERROR_BARS_MAX;
  const marks = points.map((point, index) => markOf(point, index + 1, !isCrowded));
  return {
    model: {
      id,
      title: name,
      summary: trendSummary(series),
      kind: "scatter",
      // Draws smaller marks.
      isFine: isCrowded,
      x: { ...commitAxis(points), min: 0, max: points.length + 1 },
      y: { label: "time relative to the reference", format: "change", scale: "linear" },
      series: [{ label: "measured commit", style: 0, points: marks }],
      lines: levelLines(series),
    },
    table: pointsTable(series, name),
  };
}

function markOf(point: TrendPoint, x: number, hasErrorBar: boolean): ScatterPoint {
  const { commit, createdAt, value, low, high } = point;
  const day = createdAt.slice(0, 10);
  const description = [
    `${shortCommit(commit)}, ${day}`,
    `${changeText(value)}, 95 % interval ${changeText(low)} to ${changeText(high)}`,
  ];
  const errorBar = hasErrorBar ? { low: Math.expm1(low), high: Math.expm1(high) } : {};
  return { x, y: Math.expm1(value), ...errorBar, words: description };
}

/** An x axis that labels the positions 1, 2, 3 and so on with the points' commits. */
export function commitAxis(points: readonly { readonly commit: string }[]): Axis {
  const names = points.map(({ commit }) => shortCommit(commit).slice(0, 7));
  return { label: "measured commits, oldest first", format: "count", scale: "linear", names };
}

/** One horizontal line per level, labelled with its change from the previous level. */
function levelLines({ points, breaks }: TrendSeries): ScatterLine[] {
  // Only the latest SERIES_POINTS_MAX points are searched for step changes, so draw no level through older ones.
  const firstSearched = Math.max(0, points.length - SERIES_POINTS_MAX);
  const stretches = [
    { start: firstSearched, label: "", style: LEVEL_STYLES.first },
    // A break's `index` is the first point after it, and its `size` is the log ratio of the two levels.
    ...breaks.map(({ index, size }) => ({
      start: index,
      label: changeText(size),
      style: LEVEL_STYLES.afterBreak,
    })),
  ];
  return stretches.map(({ start, label, style }, position) => {
    const end = stretches[position + 1]?.start ?? points.length;
    const level = Math.expm1(levelOf(points.slice(start, end)));
    return {
      label,
      style,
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

/** Lists the step changes. `floor` is the threshold: the smallest change that is reported. */
function trendSummary({ points, breaks, floor }: TrendSeries): string {
  const count = `${plural(points.length, "point")} (threshold ±${formatValue(Math.expm1(floor), "percent")})`;
  if (breaks.length === 0) return `No step change in ${count}.`;
  const changes = breaks.map(
    ({ size, lastGood, firstBad }) => `${changeText(size)} ${rangeText(lastGood, firstBad)}`,
  );
  return `Step changes: ${changes.join("; ")}. ${count}.`;
}

/**
 * Says where a change happened, given the commits just before and just after it. If they are the same commit, the code
 * cannot be the cause.
 */
export function rangeText(lastGood: string, firstBad: string): string {
  return wholeText(rangeCell(lastGood, firstBad));
}

/** The same as a table cell. The terminal leaves out its `detail`. */
export function rangeCell(lastGood: string, firstBad: string): CellText {
  return lastGood === firstBad
    ? {
        text: `within ${shortCommit(firstBad)}`,
        detail: ": caused by the machine or its packages, not the code",
      }
    : `since ${shortCommit(firstBad)} (unchanged until ${shortCommit(lastGood)})`;
}

function pointsTable({ points, breaks }: TrendSeries, name: string): Table {
  const levelStarts = new Set(breaks.map(({ index }) => index));
  return tableOf(`${name}: time relative to the reference, by commit`, points, [
    ["Commit", ({ commit }) => shortCommit(commit)],
    ["Measured", ({ createdAt }) => minuteText(createdAt)],
    ["Change", ({ value }) => changeText(value)],
    ["95 % from", ({ low }) => changeText(low)],
    ["95 % to", ({ high }) => changeText(high)],
    ["New level", (_, index) => (levelStarts.has(index) ? "yes" : "")],
  ]);
}
