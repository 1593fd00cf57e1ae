/**
 * Charts one benchmark's trend: its time relative to a fixed reference build, as a point with error bars per commit,
 * and a line for each level. Values are log ratios, which `Math.expm1` turns into relative changes.
 */
import type { ChangeAxis } from "../../chart-axes.js";
import type { Axis, ChartWithTable, ScatterLine, ScatterPoint } from "../../chart.js";
import { formatValue, minuteText, plural, shortCommit } from "../../format.js";
import { tableOf, type Table } from "../../table.js";
import { changeText } from "../timing/rows.js";
import { briefCommit, gapText, type SubjectOf } from "./gap.js";
import { gapOfBreak, type TrendPoint } from "./levels.js";
import { presentChangeText, timeAt } from "./times.js";
import type { TrendSeries } from "./trend.js";

/** With more points than this, error bars would obscure them. */
const ERROR_BARS_MAX = 60;
/** The styles (numbered colours) of the first level's line, and of the lines that follow a step change. */
const LEVEL_STYLES = { first: 6, afterBreak: 1 } as const;

/** A longer line of a tooltip would not fit into a chart on a phone. */
const LINE_CHARS_MAX = 40;

/** @param id unique within the page */
export function trendChart(
  series: TrendSeries,
  { id, name, subjectOf }: { id: string; name: string; subjectOf: SubjectOf },
): ChartWithTable {
  const { points, scale } = series;
  const isCrowded = points.length > ERROR_BARS_MAX;
  const markOf = (point: TrendPoint, index: number): ScatterPoint => {
    const { value, low, high } = point;
    const interval = `95 % interval ${changeText(low)} to ${changeText(high)}`;
    const figures = [timeAt(series, value), changeText(value)].filter(Boolean).join(", ");
    const errorBar = isCrowded ? {} : { low: Math.expm1(low), high: Math.expm1(high) };
    const words = [...commitWords(point, subjectOf), figures, interval];
    return { x: index + 1, y: Math.expm1(value), ...errorBar, words };
  };
  const label = `${scale?.format === "bytes" ? "memory" : "time"} relative to the reference`;
  const y: ChangeAxis = {
    label,
    format: "change",
    scale: "linear",
    ...(scale && { absolute: scale }),
  };
  return {
    model: {
      id,
      title: name,
      summary: trendSummary(series, subjectOf),
      kind: "scatter",
      // Draws smaller marks.
      isFine: isCrowded,
      x: commitAxis(points),
      y,
      series: [{ label: "measured commit", style: 0, points: points.map(markOf) }],
      lines: levelLines(series),
    },
    table: pointsTable(series, `${name}: ${label}, by commit`, subjectOf),
  };
}

/** The first lines of a point's tooltip. */
export function commitWords(
  { commit, createdAt }: Pick<TrendPoint, "commit" | "createdAt">,
  subjectOf: SubjectOf,
): string[] {
  const subject = subjectOf(commit);
  const title = `${shortCommit(commit)}, ${createdAt.slice(0, 10)}`;
  if (subject === undefined) return [title];
  // The tooltip does not wrap its lines.
  return [title, ...subject.match(new RegExp(`\\S.{0,${LINE_CHARS_MAX}}(?= |$)|\\S+`, "gu"))!];
}

/** An x axis that labels the positions 1, 2, 3 and so on with the points' commits. */
export function commitAxis(points: readonly { readonly commit: string }[]): Axis {
  const names = points.map(({ commit }) => briefCommit(commit).slice(0, 7));
  const label = "measured commits, oldest first";
  return { label, format: "count", scale: "linear", names, min: 0, max: points.length + 1 };
}

/** One line per level, labelled with the step that leads to it, or else with its slope. */
function levelLines({ levels, breaks }: TrendSeries): ScatterLine[] {
  return levels.map(({ first, last, from, to }) => {
    const step = breaks.find(({ index }) => index === first);
    const creep = from === to ? "" : `${changeText(to - from)} creep`;
    // Point i is at x = i + 1. A flat line extends half a position beyond its first and last point.
    const overhang = from === to ? 0.5 : 0;
    return {
      label: step === undefined ? creep : changeText(step.size),
      style: step === undefined && from === to ? LEVEL_STYLES.first : LEVEL_STYLES.afterBreak,
      points: [
        [Math.max(0, first + 1 - overhang), Math.expm1(from)],
        [last + 1 + overhang, Math.expm1(to)],
      ],
    };
  });
}

/** A summary names only the latest steps. The table of step changes has all. */
const SUMMARY_STEPS_MAX = 3;

/** The present state, then the steps and slopes. `floor` is the threshold: the smallest change that is reported. */
function trendSummary(series: TrendSeries, subjectOf: SubjectOf): string {
  const { points, levels, breaks, floor, current, hasEnded } = series;
  const commitAt = (index: number): string => briefCommit(points[Math.max(0, index)]!.commit);
  const state = [timeAt(series, current), presentChangeText(series)].filter(Boolean).join(", ");
  const steps = breaks
    .slice(-SUMMARY_STEPS_MAX)
    .map((step) => `${changeText(step.size)} ${gapText(gapOfBreak(step), subjectOf)}`);
  const slopes = levels
    .filter(({ from, to }) => Math.abs(to - from) >= floor)
    .map(
      ({ first, last, from, to }) =>
        `Creep of ${changeText(to - from)} from ${commitAt(first)} to ${commitAt(last)}`,
    );
  const stepsTitle = breaks.length > steps.length ? "Latest step changes" : "Step changes";
  const sentences = [
    `${hasEnded ? "No longer measured; last" : "Now"} ${state}`,
    steps.length === 0 ? "No step change" : `${stepsTitle}: ${steps.join("; ")}`,
    ...slopes,
    `${plural(points.length, "point")} (threshold ±${formatValue(Math.expm1(floor), "percent")})`,
  ];
  return `${sentences.join(". ")}.`;
}

function pointsTable(series: TrendSeries, title: string, subjectOf: SubjectOf): Table {
  const { points, breaks, scale } = series;
  const levelStarts = new Set(breaks.map(({ index }) => index));
  const timeTitle = scale?.format === "bytes" ? "Memory" : "Time";
  return tableOf(title, points, [
    ["Commit", ({ commit }) => shortCommit(commit)],
    ["Measured", ({ createdAt }) => minuteText(createdAt)],
    scale !== undefined && [timeTitle, ({ value }) => timeAt(series, value)],
    ["Change", ({ value }) => changeText(value), "deciding"],
    ["95 % from", ({ low }) => changeText(low)],
    ["95 % to", ({ high }) => changeText(high)],
    ["New level", (_, index) => (levelStarts.has(index) ? "yes" : "")],
    ["Subject", ({ commit }) => subjectOf(commit) ?? "", "text"],
  ]);
}
