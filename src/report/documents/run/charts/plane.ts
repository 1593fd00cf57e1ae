/**
 * A scatter plot of runs by two measures, with their Pareto front. A ring around a point shows a third measure, one
 * that counts faults such as false alarms. A point that an axis's scale cannot show is drawn in that axis's gutter, a
 * labelled position off the scale.
 */
import { MACHINE_TIMES, type Measure } from "../../../../simulator/metrics/common.js";
import { possibleInterval } from "../../../../simulator/metrics/summary.js";
import { fittingAxis, logAxis, roundEnds } from "../../../chart-axes.js";
import type { Axis, ChartWithTable, ScatterPoint } from "../../../chart.js";
import { axisOf, headOf, labelOf } from "../../../measure-words.js";
import { withSigns, tableOf, type ColumnDefinition } from "../../../table.js";
import { scoreOf } from "../answer/choice.js";
import { isSameMeasure } from "../answer/conditions.js";
import {
  boundNotes,
  cellText,
  isCost,
  isFaultMeasure,
  isFlawless,
  isMost,
  isWithheld,
  meanOf,
  phraseOf,
  definitionOf,
  valueOf,
  type Measured,
} from "../values.js";
import { MEAN_SIGNS } from "../../../legend.js";

/** With fewer runs, a chart with one row per run is clearer. */
export const POINTS_MIN = 4;
/** A chart with more points than this draws small marks without labels. */
const NAMED_MAX = 24;
/** Padding around the "no value" position, as a share of the axis. Roughly the width of that label. */
const GUTTER_PADDING = 0.08;
/**
 * A log axis has no zero, so zeros are drawn in a gutter below it. Dividing the axis minimum by these numbers gives
 * the position of the gutter (`at`) and the new minimum (`min`).
 */
const GUTTER_DIVISORS = { at: 3, min: 5 };
/** The smallest ring that can be told from a dot, as a share of the largest. */
const RING_MIN = 0.2;
/** A solid line in a different colour from the points (style 0). */
const FRONT_STYLE = 4;

export interface Plane {
  readonly id: string;
  /** The measures of the two axes, then further ones for the table. */
  readonly names: readonly string[];
  /** Follows the names of the measures in the title: "at 5 % loss". */
  readonly condition?: string;
  /** The runs that the report's headline names as its answer. The chart circles them. */
  readonly chosen?: readonly Measured[];
  /** Draws the 95 % intervals of both measures, on axes that are fitted to them. */
  readonly hasIntervals?: boolean;
}

/** Plots the first measure against the first cost (traffic or energy) among the others; undefined without one. */
export function costChart(runs: readonly Measured[], plane: Plane): ChartWithTable | undefined {
  const [main, ...others] = plane.names;
  const cost = others.find((name) => runs[0] && isCost(definitionOf(runs[0].record, name)));
  if (main === undefined || cost === undefined) return undefined;
  return planeChart(runs, { ...plane, names: [...new Set([main, cost, ...others])] });
}

export function planeChart(all: readonly Measured[], plane: Plane): ChartWithTable | undefined {
  const { id, names, condition = "", chosen = [], hasIntervals = false } = plane;
  const [xName, yName] = names as [string, string];
  // A plotted run reports the same x measure as the first, though perhaps without a value, and has a value for y.
  const reportsX = (run: Measured) =>
    isSameMeasure(run, all[0]!, xName) && valueOf(run, xName) && !isWithheld(run, xName);
  const isBound = (run: Measured) => isMost(run, xName) || isMost(run, yName);
  const runs = all.filter((run) => reportsX(run) && !isBound(run) && meanOf(run, yName) !== null);
  const [sample] = runs;
  if (sample === undefined || runs.every((run) => meanOf(run, xName) === null)) return undefined;
  const measure = (name: string): Measure => definitionOf(sample.record, name);
  const xMeasure = measure(xName);
  const yMeasure = measure(yName);
  const fitted = (axis: Axis, name: string) =>
    hasIntervals ? aroundIntervals(axis, runs, name) : axis;
  const x = fitted(xAxis(runs, xMeasure), xName);
  const y = fitted(yAxis(runs, yMeasure, hasIntervals), yName);
  const missingXAt = x.gutter?.at ?? 0;
  const zeroYAt = y.gutter?.at ?? 0;
  const positionOf = (run: Measured) =>
    [meanOf(run, xName) ?? missingXAt, meanOf(run, yName) || zeroYAt] as const;
  const faultName = names.slice(2).find((name) => isFaultMeasure(sample, name));
  const rings = ringsOf(runs, faultName);
  const hasSmallMarks = runs.length > NAMED_MAX;
  const points = runs.map((run, index): ScatterPoint => ({
    x: positionOf(run)[0],
    y: positionOf(run)[1],
    ...(hasIntervals && errorBarsOf(barOf(run, xName, x), barOf(run, yName, y))),
    ...(hasSmallMarks ? {} : { name: run.label }),
    ...(rings[index] ? { ring: rings[index] } : {}),
    words: [run.label, ...names.map((name) => phraseOf(run, name))],
  }));
  // The means of times on this machine may be in any order by chance.
  const hasFront = !MACHINE_TIMES.includes(xName);
  const front = hasFront ? frontOf(runs, xName, yName) : [];
  const frontLine = {
    label: "Pareto front",
    style: FRONT_STYLE,
    points: staircase(front.map(positionOf)),
  };
  // Runs are matched by `variant`, the object that holds their results.
  const circled = runs.filter((run) => chosen.some(({ variant }) => variant === run.variant));
  const ringMeasure = faultName && rings.some(Boolean) ? measure(faultName) : undefined;
  const title = `${headOf(xMeasure)} against ${labelOf(yMeasure)}${condition && `, ${condition}`}`;
  const guide = readingGuide(xMeasure, ringMeasure, circled.length > 0, hasIntervals);
  return {
    model: {
      id,
      kind: "scatter",
      title,
      summary: [guide, ...boundNotes(all, [xName, yName])].join(" "),
      x,
      y,
      series: [{ label: "", style: 0, points }],
      lines: front.length < 2 ? [] : [frontLine],
      answers: circled.map(positionOf),
      isFine: hasSmallMarks,
    },
    table: planeTable(title, runs, names, hasFront ? front : undefined),
  };
}

function planeTable(
  title: string,
  runs: readonly Measured[],
  names: readonly string[],
  front?: readonly Measured[],
) {
  const table = tableOf(title, runs, [
    ["Run", ({ label }) => label],
    ...names.map((name): ColumnDefinition<Measured> => [
      headOf(definitionOf(runs[0]!.record, name)),
      (run) => cellText(run, name),
    ]),
    front !== undefined && ["Pareto-optimal", (run) => (front.includes(run) ? "yes" : ""), "text"],
  ]);
  return withSigns(MEAN_SIGNS, table);
}

/** Tells the reader which direction is better, and what the rings and the circle mean if the chart has them. */
function readingGuide(
  xMeasure: Measure,
  ringMeasure: Measure | undefined,
  hasCircle: boolean,
  hasIntervals: boolean,
): string {
  const sentences = [
    `Runs towards the lower ${xMeasure.better === "higher" ? "right" : "left"} are better.`,
  ];
  if (ringMeasure !== undefined)
    sentences.push(`Rings mark runs that are worse on ${labelOf(ringMeasure)}.`);
  if (hasCircle) sentences.push("The circle marks the chosen run.");
  if (hasIntervals) sentences.push("Bars are 95\u00a0% intervals.");
  return sentences.join(" ");
}

const meansOf = (runs: readonly Measured[], { name }: Measure): number[] =>
  runs.flatMap((run) => meanOf(run, name) ?? []);

/** Runs without a value are drawn beyond the end of the scale. */
function xAxis(runs: readonly Measured[], measure: Measure): Axis {
  const values = meansOf(runs, measure);
  const { label, format } = axisOf(measure);
  const axis = fittingAxis(label, format, values);
  if (values.length === runs.length) return axis;
  // Multiplying a position by this factor moves it right by one padding:
  //   largest value | padding | padding | gutter | padding | end of the axis
  const paddingFactor =
    axis.scale === "log" ? (axis.max / axis.min!) ** GUTTER_PADDING : 1 + GUTTER_PADDING;
  const at = (Math.max(...values) || 1) * paddingFactor ** 2;
  return { ...axis, max: at * paddingFactor, gutter: { at, label: "no value" } };
}

/** The y axis. Fault rates span orders of magnitude, so they use a log scale with zeros drawn below it. */
function yAxis(runs: readonly Measured[], measure: Measure, isInSweep: boolean): Axis {
  const values = meansOf(runs, measure);
  const { label, format } = axisOf(measure);
  const positive = values.filter((value) => value > 0);
  const mixesZerosAndRates = positive.length > 0 && positive.length < values.length;
  // Only a measure of faults has `none`, its phrase for a value without faults.
  const isErrorRate = isInSweep && measure.unit === "share" && measure.better === "lower";
  const countsFaults = measure.none !== undefined || isErrorRate;
  if (!countsFaults || !mixesZerosAndRates) return fittingAxis(label, format, values);
  const axis = logAxis(label, format, positive);
  const gutter = { at: axis.min / GUTTER_DIVISORS.at, label: "none" };
  return { ...axis, min: axis.min / GUTTER_DIVISORS.min, gutter };
}

type Bar = readonly [low: number, high: number];

function intervalOf(run: Measured, name: string): Bar | undefined {
  const summary = valueOf(run, name)!;
  const [low, high] = possibleInterval(summary, definitionOf(run.record, name).unit === "share");
  return low === null || high === null || low === high ? undefined : [low, high];
}

/** A linear axis that spans the means and their intervals, so that close points do not crowd into a corner. */
function aroundIntervals(axis: Axis, runs: readonly Measured[], name: string): Axis {
  if (axis.scale === "log" || axis.gutter !== undefined) return axis;
  const values = runs.flatMap((run) => intervalOf(run, name) ?? meanOf(run, name) ?? []);
  const least = Math.min(...values);
  const most = Math.max(...values);
  if (least === most) return axis;
  const [min, max] = roundEnds(least, most);
  return { ...axis, min: least < 0 ? min : Math.max(0, min), max };
}

/** A run's interval. A point in a gutter has none. */
function barOf(run: Measured, name: string, { scale }: Axis): Bar | undefined {
  return scale === "log" && meanOf(run, name) === 0 ? undefined : intervalOf(run, name);
}

function errorBarsOf(x: Bar | undefined, y: Bar | undefined): Partial<ScatterPoint> {
  return { ...(x && { left: x[0], right: x[1] }), ...(y && { low: y[0], high: y[1] }) };
}

/** Each run's ring size, from 0 (free of this fault) to 1 (the worst run). */
function ringsOf(runs: readonly Measured[], fault: string | undefined): number[] {
  const amounts = runs.map((run) => {
    if (fault === undefined || isFlawless(run, fault)) return 0;
    const faultFree = definitionOf(run.record, fault).better === "higher" ? 1 : 0;
    const distance = Math.abs(faultFree - (meanOf(run, fault) ?? faultFree));
    // The logarithm keeps one very bad run from shrinking all the other rings.
    return Math.log1p(distance);
  });
  const most = Math.max(...amounts);
  const visibleSize = (amount: number): number => RING_MIN + (1 - RING_MIN) * (amount / most);
  // An amount of 0 stays 0, which draws no ring.
  return amounts.map((amount) => amount && visibleSize(amount));
}

/** The Pareto front, ordered from the best value of `xName`. Excludes runs in which any trial lacks that measure. */
function frontOf(runs: readonly Measured[], xName: string, yName: string): Measured[] {
  // A lower score is better. `|| 0` makes two infinite scores a tie instead of NaN.
  const by = (name: string) => (a: Measured, b: Measured) =>
    scoreOf(a, name) - scoreOf(b, name) || 0;
  const compareX = by(xName);
  const compareY = by(yName);
  // Sorting is stable, so runs with equal x stay in the order of y.
  const byXThenY = runs.toSorted(compareY).sort(compareX);
  const front: Measured[] = [];
  // From the best x to the worst, so a run joins the front only by improving on y, or by a tie on both.
  for (const run of byXThenY) {
    const last = front.at(-1);
    const isTied = last !== undefined && compareY(run, last) === 0 && compareX(run, last) === 0;
    const isOnFront = last === undefined || compareY(run, last) < 0 || isTied;
    if (isOnFront && scoreOf(run, xName) < Infinity && meanOf(run, xName) !== null) front.push(run);
  }
  return front;
}

/** The front is a staircase, because there are no results between two of its runs. */
function staircase(points: readonly (readonly [number, number])[]): (readonly [number, number])[] {
  return points.flatMap(([x, y], at) =>
    at === 0 ? [[x, y] as const] : [[x, points[at - 1]![1]] as const, [x, y] as const],
  );
}
