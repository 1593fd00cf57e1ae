/**
 * Charts one benchmark's trend: its relative time, as a point with error bars per commit, and a line for each level.
 * Values are log ratios, which `Math.expm1` turns into relative changes.
 */
import { capitalised } from "../../../shared/capital.js";
import { roundEnds, type ChangeAxis } from "../../chart-axes.js";
import { isWorthDrawing } from "../../chart-worth.js";
import type { Axis, ChartWithTable, ScatterLine, ScatterPoint } from "../../chart.js";
import { formatValue, plural, shortCommit } from "../../format.js";
import { tableOf, type CellText, type Table } from "../../table.js";
import { changeText } from "../timing/rows.js";
import { dayOf, type Dated } from "./commit-order.js";
import type { FigureSeries } from "./figures.js";
import { briefCommit, gapText, linked, type CommitFacts } from "./gap.js";
import { allSteps, gapOfBreak, type TrendPoint, type TrendStep } from "./levels.js";
import {
  isAgainstReference,
  machineText,
  presentChangeText,
  quantityOf,
  timeAt,
  zeroOf,
} from "./times.js";
import type { TrendSeries } from "./trend.js";

/** With more points than this, error bars would obscure them. */
const ERROR_BARS_MAX = 60;
/** The styles (numbered colours) of the first level's line, and of the lines that follow a step change. */
const LEVEL_STYLES = { first: 6, afterBreak: 1 } as const;

/** A longer line of a tooltip would not fit into a chart on a phone. */
const LINE_CHARS_MAX = 40;

/** More machines than this share one marker. */
const MACHINES_MAX = 4;
/** The styles of their markers, which differ from those of the levels. */
const MACHINE_STYLES = [0, 2, 3, 4];
/** Large diamonds in the colour of a step. */
const OUTLIERS = { label: "out of range, drawn at the edge", style: 8, isLarge: true };

export interface ChartOptions extends CommitFacts {
  /** The number of latest points that are listed under a chart and have a full tooltip. */
  readonly detailedCount: number;
}

export type ChartsBySeries = ReadonlyMap<TrendSeries | FigureSeries, ChartWithTable>;

/** A row's name, as a link to its chart if the page draws one. */
export function chartLink(text: string, chart: ChartWithTable | undefined): CellText {
  return isWorthDrawing(chart) ? { text, href: `#${chart.model.id}` } : text;
}

/**
 * The latest points, and those on both sides of each step.
 * @param steps the index of the first point after each
 */
export function detailedPoints<Point>(
  points: readonly Point[],
  steps: readonly number[],
  { detailedCount }: ChartOptions,
): ReadonlySet<Point> {
  const beside = new Set(steps.slice(-detailedCount).flatMap((index) => [index - 1, index]));
  return new Set(points.filter((_, at) => at >= points.length - detailedCount || beside.has(at)));
}

/** @param id unique within the page */
export function trendChart(
  series: TrendSeries,
  { id, name }: { id: string; name: string },
  options: ChartOptions,
): ChartWithTable {
  const { points, scale } = series;
  const zero = zeroOf(series);
  const yOf = (value: number): number => Math.expm1(value - zero);
  const textOf = (value: number): string => changeText(value - zero);
  const isCrowded = points.length > ERROR_BARS_MAX;
  const detailed = detailedPoints(
    points,
    allSteps(series).map(({ index }) => index),
    options,
  );
  const markOf = (point: TrendPoint, index: number): ScatterPoint => {
    const { value, low, high } = point;
    const interval = low < high ? [`95 % interval ${textOf(low)} to ${textOf(high)}`] : [];
    const figures = [timeAt(series, value), textOf(value)].filter(Boolean).join(", ");
    const errorBar = isCrowded || low === high ? {} : { low: yOf(low), high: yOf(high) };
    const words = detailed.has(point) ? [...commitWords(point, options), figures, ...interval] : [];
    return { x: index + 1, y: Number(yOf(value).toFixed(4)), ...errorBar, words };
  };
  const machines = [...new Set(points.map(({ machine }) => machine))];
  const areMarked = machines.length > 1 && machines.length <= MACHINES_MAX;
  const [least, most] = shownRange(series);
  const marks = Map.groupBy(points.map(markOf), ({ x }) => {
    const { value, machine } = points[x - 1]!;
    if (value < least || value > most) return OUTLIERS.label;
    return areMarked ? machine! : "measured commit";
  });
  const label = `${quantityOf(series)} relative to the ${isAgainstReference(series) ? "reference" : "first level"}`;
  const [min, max] = roundEnds(yOf(least), yOf(most));
  const isCut = points.some(({ low, high }) => !isCrowded && (low < least || high > most));
  const y: ChangeAxis = {
    label,
    format: "change",
    scale: "linear",
    ...((marks.has(OUTLIERS.label) || isCut) && { min: Math.max(-1, min), max }),
    ...(scale && { absolute: { ...scale, atZero: scale.atZero * Math.exp(zero) } }),
  };
  return {
    model: {
      id,
      title: name,
      summary: trendSummary(series, options),
      kind: "scatter",
      // Draws smaller marks.
      isFine: isCrowded,
      x: commitAxis(points),
      y,
      series: [...marks].map(([machine, own]) => ({
        label: machine,
        style: MACHINE_STYLES[machines.indexOf(machine)] ?? 0,
        points: own,
        ...(machine === OUTLIERS.label && OUTLIERS),
      })),
      lines: levelLines(series, yOf),
    },
    table: pointsTable(series, `${name}: ${label}, by commit`, detailed, options),
  };
}

/** A point further from the levels than this many times their span would flatten the steps between them. */
const REACH_SPANS = 3;
/** The span counts as at least this many thresholds. */
const SPAN_FLOORS_MIN = 4;

/** The least and the greatest value that the y axis covers: those of the levels, and of the points and intervals near them. */
function shownRange({
  points,
  levels,
  breaks,
  floor,
  unconfirmedStep,
}: TrendSeries): [number, number] {
  const rangeOf = (some: number[]): [number, number] => [Math.min(...some), Math.max(...some)];
  const values = points.map(({ value }) => value);
  // An unconfirmed step counts as a level, unless it is a single point that may hide a confirmed one.
  const fresh = values.slice(levels.length === 0 ? 0 : (unconfirmedStep?.index ?? Infinity));
  const ends = levels.flatMap(({ from, to }) => [from, to]);
  const [low, high] = rangeOf(fresh.length > 1 || breaks.length === 0 ? [...ends, ...fresh] : ends);
  // The levels leave out the steps of single machines.
  const steps = breaks.map(({ size }) => Math.abs(size));
  const reach = REACH_SPANS * Math.max(high - low, SPAN_FLOORS_MIN * floor, ...steps);
  const isNear = (value: number): boolean => value > low - reach && value < high + reach;
  const bounds =
    points.length > ERROR_BARS_MAX ? [] : points.flatMap((each) => [each.low, each.high]);
  return rangeOf([...ends, ...[...values, ...bounds].filter(isNear)]);
}

/** The first lines of a point's tooltip. */
export function commitWords(point: Dated, { subjectOf }: CommitFacts): string[] {
  const subject = subjectOf?.(point.commit);
  const title = `${shortCommit(point.commit)}, ${dayOf(point)}`;
  if (subject === undefined) return [title];
  // The tooltip does not wrap its lines.
  return [title, ...subject.match(new RegExp(`\\S.{0,${LINE_CHARS_MAX}}(?= |$)|\\S+`, "gu"))!];
}

/** An x axis that labels the positions 1, 2, 3 and so on with the points' commits. */
export function commitAxis(points: readonly Dated[]): Axis {
  const names = points.map(dayOf);
  const commits = points.map(({ commit }) => shortCommit(commit));
  const label = "measured commits, oldest first";
  return {
    label,
    format: "count",
    scale: "linear",
    names,
    commits,
    min: 0,
    max: points.length + 1,
  };
}

/** One line per level, labelled with the step that leads to it, or else with its slope. */
function levelLines(
  { levels, breaks }: TrendSeries,
  yOf: (value: number) => number,
): ScatterLine[] {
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
        [Math.max(0, first + 1 - overhang), yOf(from)],
        [last + 1 + overhang, yOf(to)],
      ],
    };
  });
}

/** A summary names only the latest steps. The table of step changes has all. */
const SUMMARY_STEPS_MAX = 3;

/** The present state, then the steps and slopes. `floor` is the threshold: the smallest change that is reported. */
function trendSummary(series: TrendSeries, commits: CommitFacts): string {
  const { points, levels, breaks, floor, current, hasEnded, unconfirmedStep } = series;
  const commitAt = (index: number): string => briefCommit(points[Math.max(0, index)]!.commit);
  const state = [timeAt(series, current), presentChangeText(series)].filter(Boolean).join(", ");
  const stepText = (step: TrendStep): string =>
    `${changeText(step.size)} ${gapText(gapOfBreak(step), commits)} (${dayOf(points[step.index]!)})${machineText(step)}`;
  const steps = breaks.slice(-SUMMARY_STEPS_MAX).reverse().map(stepText);
  const slopes = levels
    .filter(({ from, to }) => Math.abs(to - from) >= floor)
    .map(
      ({ first, last, from, to }) =>
        `Creep of ${changeText(to - from)} from ${commitAt(first)} to ${commitAt(last)}`,
    );
  const stepsTitle = breaks.length > steps.length ? "Latest step changes" : "Step changes";
  const sentences = [
    `${hasEnded ? "No longer measured; last" : "Now"} ${state}`,
    ...(unconfirmedStep ? [`Unconfirmed: ${stepText(unconfirmedStep)}`] : []),
    steps.length === 0
      ? `No ${unconfirmedStep ? "confirmed " : ""}step change`
      : `${stepsTitle}: ${steps.join("; ")}`,
    ...slopes,
    `${plural(points.length, "point")} (threshold ±${formatValue(Math.expm1(floor), "percent")})`,
  ];
  return `${sentences.join(". ")}.`;
}

/** The caption of a table that lists the detailed points. */
export function listedTitle(
  title: string,
  { size }: ReadonlySet<Dated>,
  all: readonly Dated[],
): string {
  return size < all.length ? `${title}: the steps and the latest points. The CSV has all` : title;
}

function pointsTable(
  series: TrendSeries,
  title: string,
  detailed: ReadonlySet<TrendPoint>,
  commits: CommitFacts,
): Table {
  const { points, breaks, scale } = series;
  const zero = zeroOf(series);
  const levelStarts = new Set(breaks.map(({ index }) => points[index]));
  const timeTitle = capitalised(quantityOf(series));
  const hasIntervals = points.some(({ low, high }) => low < high);
  return tableOf(
    listedTitle(title, detailed, points),
    [...detailed],
    [
      ["Commit", ({ commit }) => linked(shortCommit(commit), commits, commit)],
      ["Date", dayOf],
      scale !== undefined && [timeTitle, ({ value }) => timeAt(series, value)],
      ["Change", ({ value }) => changeText(value - zero), "deciding"],
      hasIntervals && ["95 % from", ({ low }) => changeText(low - zero)],
      hasIntervals && ["95 % to", ({ high }) => changeText(high - zero)],
      ["New level", (point) => (levelStarts.has(point) ? "yes" : "")],
      ["Subject", ({ commit }) => commits.subjectOf?.(commit) ?? "", "text"],
    ],
  );
}
