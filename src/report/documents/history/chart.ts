/**
 * Charts one benchmark's trend: its time relative to a fixed reference build, as a point with error bars per commit,
 * and a line for each level. Values are log ratios, which `Math.expm1` turns into relative changes.
 */
import { capitalised } from "../../../shared/capital.js";
import type { ChangeAxis } from "../../chart-axes.js";
import type { Axis, ChartWithTable, ScatterLine, ScatterPoint } from "../../chart.js";
import { formatValue, plural, shortCommit } from "../../format.js";
import { tableOf, type Table } from "../../table.js";
import { changeText } from "../timing/rows.js";
import { dayOf, type Dated } from "./commit-order.js";
import { briefCommit, gapText, linked, type CommitFacts } from "./gap.js";
import { gapOfBreak, type TrendPoint } from "./levels.js";
import { hasReference, machineText, presentChangeText, quantityOf, timeAt } from "./times.js";
import type { TrendSeries } from "./trend.js";

/** With more points than this, error bars would obscure them. */
const ERROR_BARS_MAX = 60;
/** The styles (numbered colours) of the first level's line, and of the lines that follow a step change. */
const LEVEL_STYLES = { first: 6, afterBreak: 1 } as const;

/** A longer line of a tooltip would not fit into a chart on a phone. */
const LINE_CHARS_MAX = 40;

/** Only this many of the latest points are listed under a chart and have a full tooltip, so that a page stays small. */
export const DETAILED_POINTS = 50;
/** More machines than this share one marker. */
const MACHINES_MAX = 4;
/** The styles of their markers, which differ from those of the levels. */
const MACHINE_STYLES = [0, 2, 3, 4];

/** @param id unique within the page */
export function trendChart(
  series: TrendSeries,
  { id, name }: { id: string; name: string },
  commits: CommitFacts,
): ChartWithTable {
  const { points, scale, breaks } = series;
  const isCrowded = points.length > ERROR_BARS_MAX;
  const markOf = (point: TrendPoint, index: number): ScatterPoint => {
    const { value, low, high } = point;
    const interval = `95 % interval ${changeText(low)} to ${changeText(high)}`;
    const figures = [timeAt(series, value), changeText(value)].filter(Boolean).join(", ");
    const errorBar = isCrowded ? {} : { low: Math.expm1(low), high: Math.expm1(high) };
    const isDetailed =
      index >= points.length - DETAILED_POINTS || breaks.some((step) => step.index === index);
    const words = isDetailed
      ? [...commitWords(point, commits), figures, ...(low < high ? [interval] : [])]
      : [...commitWords(point, {}), figures];
    return { x: index + 1, y: Number(Math.expm1(value).toFixed(4)), ...errorBar, words };
  };
  const machines = new Set(points.map(({ machine }) => machine));
  const areMarked = machines.size > 1 && machines.size <= MACHINES_MAX;
  const marks = Map.groupBy(points.map(markOf), ({ x }) =>
    areMarked ? points[x - 1]!.machine! : "measured commit",
  );
  const label = `${quantityOf(series)} relative to the ${hasReference(series) ? "reference" : "first run"}`;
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
      summary: trendSummary(series, commits),
      kind: "scatter",
      // Draws smaller marks.
      isFine: isCrowded,
      x: commitAxis(points),
      y,
      series: [...marks].map(([machine, own], at) => ({
        label: machine,
        style: MACHINE_STYLES[at]!,
        points: own,
      })),
      lines: levelLines(series),
    },
    table: pointsTable(series, `${name}: ${label}, by commit`, commits),
  };
}

/** The first lines of a point's tooltip. */
export function commitWords(point: Dated, { subjectOf }: CommitFacts): string[] {
  const subject = subjectOf?.(point.commit);
  const title = `${shortCommit(point.commit)}, ${dayOf(point)}`;
  if (subject === undefined) return [title];
  // The tooltip does not wrap its lines.
  return [title, ...subject.match(new RegExp(`\\S.{0,${LINE_CHARS_MAX}}(?= |$)|\\S+`, "gu"))!];
}

/** An x axis that labels the positions 1, 2, 3 and so on with the dates of the points' commits. */
export function commitAxis(points: readonly Dated[]): Axis {
  const names = points.map(dayOf);
  const label = "measured commits, oldest first";
  return { label, format: "count", scale: "linear", names, min: 0, max: points.length + 1 };
}

/** One line per level, labelled with the step that leads to it, or else with its slope. */
function levelLines({ levels, breaks }: TrendSeries): ScatterLine[] {
  return levels.map(({ first, last, from, to }) => {
    const step = breaks.find(({ index, only }) => index === first && !only);
    const creep = from === to ? "" : `${changeText(to - from)} creep`;
    // Point i is at x = i + 1. A flat line extends half a position beyond its first and last point.
    const overhang = from === to ? 0.5 : 0;
    return {
      label: step === undefined ? creep : changeText(step.size),
      style: step === undefined && from === to ? LEVEL_STYLES.first : LEVEL_STYLES.afterBreak,
      isLevel: true,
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
function trendSummary(series: TrendSeries, commits: CommitFacts): string {
  const { points, levels, breaks, floor, current, hasEnded } = series;
  const commitAt = (index: number): string => briefCommit(points[Math.max(0, index)]!.commit);
  const state = [timeAt(series, current), presentChangeText(series)].filter(Boolean).join(", ");
  const steps = breaks
    .slice(-SUMMARY_STEPS_MAX)
    .reverse()
    .map(
      (step) =>
        `${changeText(step.size)} ${gapText(gapOfBreak(step), commits)} (${dayOf(points[step.index]!)})${machineText(step)}`,
    );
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

/** The caption of a table that lists the latest of these points. */
export function listedTitle(title: string, { length }: readonly Dated[]): string {
  return length > DETAILED_POINTS ? `${title}: the latest ${DETAILED_POINTS}` : title;
}

function pointsTable(series: TrendSeries, title: string, commits: CommitFacts): Table {
  const { points, breaks, scale } = series;
  const levelStarts = new Set(breaks.map(({ index }) => points[index]));
  const timeTitle = capitalised(quantityOf(series));
  const hasIntervals = points.some(({ low, high }) => low < high);
  return tableOf(listedTitle(title, points), points.slice(-DETAILED_POINTS), [
    ["Commit", ({ commit }) => linked(shortCommit(commit), commits, commit)],
    ["Date", dayOf],
    scale !== undefined && [timeTitle, ({ value }) => timeAt(series, value)],
    ["Change", ({ value }) => changeText(value), "deciding"],
    hasIntervals && ["95 % from", ({ low }) => changeText(low)],
    hasIntervals && ["95 % to", ({ high }) => changeText(high)],
    ["New level", (point) => (levelStarts.has(point) ? "yes" : "")],
    ["Subject", ({ commit }) => commits.subjectOf?.(commit) ?? "", "text"],
  ]);
}
