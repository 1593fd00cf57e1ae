/**
 * Charts of measures over time, shared by report pages and paper figures. A model can declare three kinds of them:
 * - A gauge is a value at each moment, such as an estimate's error.
 * - A count adds up events over a trial. Its definition has `total` set.
 * - A condition is a state that the model waits for. If it has a `share` ("90 % of the nodes are red"), the chart
 *   shows the fraction of nodes where it holds. Otherwise the chart shows the fraction of trials in which it holds.
 *
 * `definitionOf` looks up a measure's definition, and `valueOf` its statistics over the trials, if the run reports it.
 */
import type { TimeCurve } from "../../../../records/sweep/record.js";
import type { Measure } from "../../../../simulator/metrics/common.js";
import { COVERAGE, timeCurve } from "../../../../records/curves.js";
import type { ChartWithTable, LineSeries } from "../../../chart.js";
import { charts, section, text, type Section } from "../../../content.js";
import { logBounds } from "../../../chart-axes.js";
import { axisOf, headOf, labelOf } from "../../../measure-words.js";
import { curveLine, POINTS_MAX, type Curve } from "../lines/curves.js";
import { timeChart } from "../charts/over-time.js";
import { definitionOf, valueOf, type Measured } from "../values.js";
import { isBorrowed, measureKey } from "./wording.js";

const LINES_MAX = 40;
/** A gauge that falls or grows by more than this factor is exponential, and gets a log axis. */
const EXPONENTIAL_FACTOR = 1000;

/** One measure over time in one run: the data for one line of a chart. */
export interface Course<T extends Measured> {
  readonly run: T;
  /** The mean, median and percentiles over the trials, at each time. */
  readonly curve: TimeCurve;
  /** Describes the y values. For a condition these are shares, rather than the time at which it holds. */
  readonly measure: Measure;
  /** Whether the curve is the share of trials in which a condition holds. If so, the mean is plotted. */
  readonly isOfTrials: boolean;
}

/** The measures of these runs that have a curve on their page: conditions, gauges and counts. */
export function curveNames(runs: readonly Measured[]): string[] {
  const names = runs.flatMap(({ record }) =>
    Object.keys(record.measures ?? {}).filter(
      (name) => definitionOf(record, name).hasCurve === true,
    ),
  );
  return [...new Set(names)];
}

/** The course of a measure in each run that has one. A run without its own may use its coverage curve instead. */
export function coursesOf<T extends Measured>(
  runs: readonly T[],
  name: string,
  pointsMax = POINTS_MAX,
): Course<T>[] {
  const ownCourses = runs.map((run) => ownCourseOf(run, name, pointsMax));
  const firstOwn = ownCourses.find((course) => course !== undefined);
  if (firstOwn === undefined) return [];
  return runs.flatMap((run, index) => {
    const ownCourse = ownCourses[index];
    if (ownCourse !== undefined) return [ownCourse];
    if (!canCoverageStandIn(run, name, runs)) return [];
    const curve = curveIn(run, COVERAGE, pointsMax);
    // The stand-in shares the `measure` object of the course that it imitates.
    return curve === undefined ? [] : [{ ...firstOwn, run, curve }];
  });
}

function ownCourseOf<T extends Measured>(
  run: T,
  name: string,
  pointsMax: number,
): Course<T> | undefined {
  if (name === COVERAGE && (omitsCoverage(run) || valueOf(run, name) === undefined))
    return undefined;
  const curve = curveIn(run, name, pointsMax);
  if (curve === undefined) return undefined;
  const measure = definitionOf(run.record, name);
  const isOfTrials = measure.condition !== undefined && measure.condition.share === undefined;
  return { run, curve, measure: plottedMeasure(measure), isOfTrials };
}

/** Whether coverage, the share of informed nodes, does not apply to the run's model. */
function omitsCoverage({ record }: Measured): boolean {
  return record.scenario.omitted.includes(COVERAGE);
}

/** A run's curve is computed from the trials of one backend (an "arm"). A sweep stores finished curves instead. */
function curveIn(run: Measured, name: string, pointsMax: number): TimeCurve | undefined {
  const arm = run.record.arms.find(({ trials }) => trials.length > 0);
  if (arm !== undefined) return timeCurve(arm.trials, name, pointsMax);
  return run.curves !== undefined && Object.hasOwn(run.curves, name) ? run.curves[name] : undefined;
}

function plottedMeasure(measure: Measure): Measure {
  const { name, condition, total } = measure;
  if (condition === undefined)
    return total === true ? { ...measure, label: `${labelOf(measure)}, cumulative` } : measure;
  const label =
    condition.share === undefined
      ? `trials in which ${condition.meaning}`
      : `nodes where “${name}” holds`;
  return { name, unit: "share", meaning: condition.meaning, label };
}

/**
 * Whether this run's coverage curve can stand in for the curve of a condition from another run. Suppose that a user's
 * model declares the condition `done` with `sameAs: "timeTo99"`, which means that `done` is its form of coverage.
 * A built-in model has no `done`. But it reports "timeTo99", so its coverage belongs in the chart of `done`.
 */
function canCoverageStandIn(
  run: Measured,
  conditionName: string,
  runs: readonly Measured[],
): boolean {
  if (omitsCoverage(run)) return false;
  return runs.some(({ record }) =>
    Object.keys(record.measures ?? {}).some((measureName) => {
      const measure = definitionOf(record, measureName);
      const isTimeToShare =
        measureName.startsWith("timeTo") && measure.condition?.share !== undefined;
      // A measure is "borrowed" if it has its name from `sameAs`.
      const isAliasOfCondition = isBorrowed(measure) && measure.condition?.name === conditionName;
      return isTimeToShare && isAliasOfCondition && valueOf(run, measureName) !== undefined;
    }),
  );
}

/** Groups the courses that can share a chart: their runs have the same clock, and define the measure alike. */
export function alikeCourses<T extends Measured>(
  courses: readonly Course<T>[],
  name: string,
): Course<T>[][] {
  // A run whose coverage stands in for the measure has no definition of it. Its course shares the `measure` object of
  // the course that it imitates, so it can be recognised and given that course's definition.
  const imitated = courses.find(({ run }) => valueOf(run, name) !== undefined) ?? courses[0];
  const keyOf = ({ run, measure }: Course<T>): string => {
    const sharesMeasure = measure === imitated!.measure;
    const definingRun = sharesMeasure ? imitated!.run : run;
    // `measureKey` gives the unit and then the description. A time unit is dropped, since the clock implies it.
    const definition = measureKey(definingRun, name).replace(/^(ms|rounds) /, "");
    return `${run.record.scenario.clock.kind} ${definition}`;
  };
  return [...Map.groupBy(courses, keyOf).values()];
}

/** What is drawn for a course: the [x, y] points of its line, and a band of [x, low, high] around them. */
export function lineOf({ run, curve, isOfTrials }: Course<Measured>): Curve {
  const hasBand = !isOfTrials && run.trials.length > 1;
  return curveLine(curve, isOfTrials ? curve.mean : curve.median, hasBand);
}

/** Whether these courses need a log axis. */
export function isExponential(courses: readonly Course<Measured>[]): boolean {
  const { unit, total } = courses[0]!.measure;
  const values = courses.flatMap((course) => lineOf(course).points.map(([, y]) => y));
  const positive = values.filter((value) => value > 0);
  // A share uses a log axis only if it decays, as an error does.
  const falls = courses.every(({ curve: { mean } }) => mean.at(-1)! < mean[0]!);
  const isCumulative = total === true;
  if (isCumulative || (unit === "share" && !falls) || values.some((y) => y < 0)) return false;
  const most = positive.reduce((a, b) => Math.max(a, b), 0);
  return positive.some((value) => most / value > EXPONENTIAL_FACTOR);
}

// The notes that can accompany a chart.
export const BANDS =
  "Lines are medians over the trials; bands span the 10th to the 90th percentile.";
export const ENDS = "Trials end at different times. A trial that has ended keeps its last value.";
const STOPS = "A line stops when more than half of its trials have ended.";
export const GAPS = "A curve has a gap wherever a trial has no finite value.";

/** Notes that explain the lines and bands, and how finished trials are treated. */
export function courseNotes(courses: readonly Course<Measured>[]): string[] {
  const medians = courses.filter(({ isOfTrials }) => !isOfTrials);
  const notes: string[] = [];
  if (medians.some(({ run }) => run.trials.length > 1)) notes.push(BANDS);
  // `running` is the number of trials that have not yet ended, at each time.
  if (courses.some(({ curve: { running } }) => running.at(-1) !== running[0])) notes.push(ENDS);
  if (medians.some(({ curve }) => curve.median.includes(null))) notes.push(STOPS);
  if (courses.some(({ curve }) => curve.hasGaps === true)) notes.push(GAPS);
  return notes;
}

export interface CourseChart extends ChartWithTable {
  /** Explanatory notes, which a section prints once for all its charts. */
  readonly notes: readonly string[];
}

export function courseSection(all: readonly CourseChart[]): Section[] {
  const notes = [BANDS, ENDS, STOPS, GAPS].filter((note) =>
    all.some((chart) => chart.notes.includes(note)),
  );
  const lead = notes.length === 0 ? [] : [text(notes.join(" "), "lead")];
  return section("over-time", "Over time", [...lead, ...charts("narrow", all)]);
}

/** Appends the notes to the summary, for a chart shown outside the "Over time" section. */
export function withNotes({ model, table, notes }: CourseChart): ChartWithTable {
  return { model: { ...model, summary: [model.summary, ...notes].join(" ").trim() }, table };
}

/**
 * One chart with a line per course. The courses must be able to share their axes.
 * @param styleOf gives the number that selects the colour and dash of a run's line
 */
function chartOf(
  courses: readonly Course<Measured>[],
  id: string,
  styleOf: (run: Measured) => number,
): CourseChart {
  const { measure } = courses[0]!;
  const isLog = isExponential(courses);
  const lines = courses.map((course) => ({ ...lineOf(course), run: course.run }));
  const values = lines.flatMap(({ points, band = [] }) => [
    ...points.map(([, y]) => y),
    ...band.flatMap(([, ...ends]) => ends),
  ]);
  const logRange = isLog ? logBounds(values.filter((value) => value > 0)) : undefined;
  const series = lines.map((line): LineSeries => {
    const { points, band } = logRange === undefined ? line : clippedToLogAxis(line, logRange.min);
    return { label: line.run.label, style: styleOf(line.run), points, ...(band && { band }) };
  });
  const hidesZero = isLog && lines.some(({ points }) => points.some(([, y]) => y === 0));
  const clock = courses[0]!.run.record.scenario.clock.kind;
  const { label, format } = axisOf(measure);
  const range = logRange ?? linearRange(measure, values);
  const runs = courses.map(({ run }) => run);
  const chart = timeChart(runs, clock, series, {
    id,
    title: `${headOf(measure)}, by ${clock === "round" ? "round" : "simulated time"}`,
    summary: summaryOf(courses[0]!, hidesZero),
    y: { label, format, scale: isLog ? "log" : "linear", ...range },
  });
  return { ...chart, notes: courseNotes(courses) };
}

/** A log axis cannot show 0. So the line keeps only its positive points, and the band is clipped at `axisMin`. */
function clippedToLogAxis({ points, band }: Curve, axisMin: number): Curve {
  const positivePoints = points.filter(([, y]) => y > 0);
  if (band === undefined) return { points: positivePoints };
  return {
    points: positivePoints,
    band: band
      .filter(([, , high]) => high > 0)
      .map(([x, low, high]) => [x, Math.max(low, axisMin), high]),
  };
}

/** A linear axis starts at 0 and, for a share, ends at 1, unless values lie beyond. */
function linearRange({ unit }: Measure, values: readonly number[]): { min?: number; max?: number } {
  const range: { min?: number; max?: number } = {};
  if (values.every((value) => value >= 0)) range.min = 0;
  if (unit === "share" && values.every((value) => value <= 1)) range.max = 1;
  return range;
}

/** The text of a chart. It spells out a condition on nodes, and explains lines that a log axis cuts short. */
function summaryOf({ run, measure, isOfTrials }: Course<Measured>, hidesZero: boolean): string {
  const conditionText = definitionOf(run.record, measure.name).condition?.meaning;
  const sentences: string[] = [];
  if (conditionText !== undefined && !isOfTrials)
    sentences.push(`The condition is that ${conditionText}.`);
  if (hidesZero)
    sentences.push("The log scale cannot show 0, so a line ends just before it reaches 0.");
  return sentences.join(" ");
}

/** Time-series charts by measure name. Runs with a different clock or measure description are charted separately. */
export function courseCharts(runs: readonly Measured[]): Map<string, CourseChart[]> {
  const styleOf = (run: Measured): number => runs.indexOf(run);
  const entries = curveNames(runs).map((name) => {
    const groups = alikeCourses(coursesOf(runs, name), name);
    const groupCharts = groups.map((group, index) =>
      chartOf(group.slice(0, LINES_MAX), `over-time-${name}-${index + 1}`, styleOf),
    );
    return [name, groupCharts] as const;
  });
  return new Map(entries);
}

/**
 * Names the curve that best illustrates the headline measure. A condition without a `share` is only true or false in
 * a trial, so the run's first gauge is preferred to it.
 */
export function leadingCurve(run: Measured, headline: string): string | undefined {
  const { condition, hasCurve } = definitionOf(run.record, headline);
  if (condition === undefined) return hasCurve === true ? headline : undefined;
  if (condition.share !== undefined) return condition.name;
  // A gauge is declared `signed` (it may be negative), unlike a count or a condition.
  const isGauge = (name: string): boolean => definitionOf(run.record, name).signed === true;
  const gauges = curveNames([run]).filter(isGauge);
  return gauges[0] ?? condition.name;
}
