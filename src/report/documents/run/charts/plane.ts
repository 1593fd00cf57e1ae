/**
 * A scatter plot of runs by two measures, with their Pareto front. A ring around a point shows a third measure, one
 * of faults. A gutter is a position off an axis's scale, for points that the scale cannot show.
 */
import type { Measure } from "../../../../simulator/metrics/common.js";
import { fittingAxis, logAxis } from "../../../chart-axes.js";
import type { Axis, ChartWithTable, ScatterPoint } from "../../../chart.js";
import { axisOf, headOf, labelOf } from "../../../measure-words.js";
import { tableOf, type Cell } from "../../../table.js";
import { scoreOf } from "../answer/choice.js";
import { isSameMeasure } from "../answer/conditions.js";
import {
  cellText,
  isCost,
  isFault,
  isFlawless,
  meanOf,
  phraseOf,
  textOf,
  valueOf,
  type Measured,
} from "../values.js";

/** With fewer runs, a chart with one row per run is clearer. */
export const POINTS_MIN = 4;
/** A chart with more points than this draws small marks without labels. */
const NAMED_MAX = 24;
/** Padding around the "no value" position, as a share of the axis. Roughly the width of that label. */
const GUTTER = 0.08;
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
  /** The runs that the answer names. */
  readonly chosen?: readonly Measured[];
}

/** The first measure against the cost; undefined without a cost. */
export function costChart(runs: readonly Measured[], plane: Plane): ChartWithTable | undefined {
  const [main, ...others] = plane.names;
  const cost = others.find((name) => runs[0] && isCost(textOf(runs[0].record, name)));
  if (main === undefined || cost === undefined) return undefined;
  return planeChart(runs, { ...plane, names: [...new Set([main, cost, ...others])] });
}

export function planeChart(all: readonly Measured[], plane: Plane): ChartWithTable | undefined {
  const { id, names, condition = "", chosen = [] } = plane;
  const [xName, yName] = names as [string, string];
  // A plotted run reports the x measure, though perhaps without a value, and has a value for y.
  const runs = all.filter(
    (run) =>
      isSameMeasure(run, all[0]!, xName) && valueOf(run, xName) && meanOf(run, yName) !== null,
  );
  const [sample] = runs;
  if (sample === undefined || runs.every((run) => meanOf(run, xName) === null)) return undefined;
  const measure = (name: string): Measure => textOf(sample.record, name);
  const xMeasure = measure(xName);
  const yMeasure = measure(yName);
  const x = xAxis(runs, xMeasure);
  const y = yAxis(runs, yMeasure);
  // A missing x, or a y of 0, goes into the gutter of its axis.
  const positionOf = (run: Measured) =>
    [meanOf(run, xName) ?? x.gutter?.at ?? 0, meanOf(run, yName) || (y.gutter?.at ?? 0)] as const;
  const fault = names.slice(2).find((name) => isFault(sample, name));
  const rings = ringsOf(runs, fault);
  const hasSmallMarks = runs.length > NAMED_MAX;
  const points = runs.map((run, index): ScatterPoint => ({
    x: positionOf(run)[0],
    y: positionOf(run)[1],
    ...(hasSmallMarks ? {} : { name: run.label }),
    ...(rings[index] ? { ring: rings[index] } : {}),
    words: [run.label, ...names.map((name) => phraseOf(run, name))],
  }));
  const front = frontOf(runs, xName, yName);
  const line = {
    label: "Pareto front",
    style: FRONT_STYLE,
    points: staircase(front.map(positionOf)),
  };
  const answers = runs
    .filter((run) => chosen.some(({ variant }) => variant === run.variant))
    .map(positionOf);
  const ringNote =
    fault && rings.some(Boolean) && `Rings mark runs that are worse on ${labelOf(measure(fault))}.`;
  const directionNote = `Further ${xMeasure.better === "higher" ? "right" : "left"} and further down is better.`;
  const title = `${headOf(xMeasure)} against ${labelOf(yMeasure)}${condition && `, ${condition}`}`;
  const summary = [
    directionNote,
    ringNote,
    answers.length > 0 ? "The circle marks the answer." : "",
  ]
    .filter(Boolean)
    .join(" ");
  const series = [{ label: "", style: 0, points }];
  const lines = front.length < 2 ? [] : [line];
  return {
    model: {
      id,
      kind: "scatter",
      title,
      summary,
      x,
      y,
      series,
      lines,
      answers,
      isFine: hasSmallMarks,
    },
    table: tableOf(title, runs, [
      ["Run", ({ label }) => label],
      ...names.map((name): Cell<Measured> => [headOf(measure(name)), (run) => cellText(run, name)]),
      ["Pareto-optimal", (run) => (front.includes(run) ? "yes" : ""), "text"],
    ]),
  };
}

const meansOf = (runs: readonly Measured[], { name }: Measure): number[] =>
  runs.flatMap((run) => meanOf(run, name) ?? []);

/** Runs without a value are drawn beyond the end of the scale. */
function xAxis(runs: readonly Measured[], measure: Measure): Axis {
  const values = meansOf(runs, measure);
  const { label, format } = axisOf(measure);
  const axis = fittingAxis(label, format, values);
  if (values.length === runs.length) return axis;
  // The factor for one padding. The gutter lies two paddings beyond the largest value, and the axis ends one later.
  const step = axis.scale === "log" ? (axis.max / axis.min!) ** GUTTER : 1 + GUTTER;
  const at = (Math.max(...values) || 1) * step ** 2;
  return { ...axis, max: at * step, gutter: { at, label: "no value" } };
}

/** The y axis. Fault rates span orders of magnitude, so they use a log scale with zeros drawn below it. */
function yAxis(runs: readonly Measured[], measure: Measure): Axis {
  const values = meansOf(runs, measure);
  const { label, format } = axisOf(measure);
  const positive = values.filter((value) => value > 0);
  const mixesZerosAndRates = positive.length > 0 && positive.length < values.length;
  const hasWordingForZero = measure.none !== undefined;
  if (!hasWordingForZero || !mixesZerosAndRates) return fittingAxis(label, format, values);
  const axis = logAxis(label, format, positive);
  const gutter = { at: axis.min / GUTTER_DIVISORS.at, label: "none" };
  return { ...axis, min: axis.min / GUTTER_DIVISORS.min, gutter };
}

/** Each run's ring size, from 0 (free of this fault) to 1 (the worst run). */
function ringsOf(runs: readonly Measured[], fault: string | undefined): number[] {
  const amounts = runs.map((run) => {
    if (fault === undefined || isFlawless(run, fault)) return 0;
    // The fault-free value: 1 for a measure where higher is better, otherwise 0.
    const best = Number(textOf(run.record, fault).better === "higher");
    return Math.log1p(Math.abs(best - (meanOf(run, fault) ?? best)));
  });
  const most = Math.max(...amounts);
  return amounts.map((amount) => (amount ? RING_MIN + (1 - RING_MIN) * (amount / most) : amount));
}

/** The Pareto front, ordered from the best value of `xName`. Excludes runs in which any trial lacks that measure. */
function frontOf(runs: readonly Measured[], xName: string, yName: string): Measured[] {
  // A lower score is better. `|| 0` makes two infinite scores a tie instead of NaN.
  const by = (name: string) => (a: Measured, b: Measured) =>
    scoreOf(a, name) - scoreOf(b, name) || 0;
  const compareX = by(xName);
  const compareY = by(yName);
  const front: Measured[] = [];
  // From the best x to the worst, so a run joins the front only by improving on y, or by a tie on both.
  for (const run of runs.toSorted(compareY).sort(compareX)) {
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
