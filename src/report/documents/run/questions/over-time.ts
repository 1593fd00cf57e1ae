/**
 * Time-series charts of gauges, counts and conditions, shared by report pages and paper figures. A condition with a
 * `share` is about a share of the nodes, and its curve shows the nodes where it holds. Any other is true or false per
 * trial, and its curve shows the trials in which it holds.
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
import { textOf, valueOf, type Measured } from "../values.js";
import { isBorrowed, measureKey } from "./wording.js";

const LINES_MAX = 40;
/** A gauge that falls or grows by more than this factor is exponential, and gets a log axis. */
const EXPONENTIAL_FACTOR = 1000;

/** The course of one measure over time, in one run. */
export interface Course<T extends Measured> {
  readonly run: T;
  readonly curve: TimeCurve;
  /** Describes the y values. For a condition these are shares, rather than the time at which it holds. */
  readonly measure: Measure;
  /** Whether the curve is the share of trials in which a condition holds. If so, the mean is plotted. */
  readonly isOfTrials: boolean;
}

/** The measures of these runs that have a curve on their page: conditions, gauges and counts. */
export function curveNames(runs: readonly Measured[]): string[] {
  const names = runs.flatMap(({ record }) =>
    Object.keys(record.measures ?? {}).filter((name) => textOf(record, name).hasCurve === true),
  );
  return [...new Set(names)];
}

function curveIn(run: Measured, name: string, pointsMax: number): TimeCurve | undefined {
  const { trials } = run.record.arms.find((variant) => variant.trials.length > 0) ?? {};
  if (trials !== undefined) return timeCurve(trials, name, pointsMax);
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
 * Whether this run's coverage curve can stand in for the curve of the condition `name`. It can if one of `runs` also
 * reports that condition under a built-in name such as "timeTo99" (through `sameAs`), and this run has that measure.
 */
function standsIn(run: Measured, name: string, runs: readonly Measured[]): boolean {
  if (run.record.scenario.omitted?.includes(COVERAGE) === true) return false;
  return runs.some(({ record }) =>
    Object.keys(record.measures ?? {}).some((measureName) => {
      const measure = textOf(record, measureName);
      const isTimeToShare =
        measureName.startsWith("timeTo") && measure.condition?.share !== undefined;
      // A borrowed measure is a condition that is reported under a built-in name, through `sameAs`.
      const isAliasOfCondition =
        isTimeToShare && isBorrowed(measure) && measure.condition?.name === name;
      return isAliasOfCondition && valueOf(run, measureName) !== undefined;
    }),
  );
}

/** The time series (course) of a measure in each run that records it or an equivalent. */
export function coursesOf<T extends Measured>(
  runs: readonly T[],
  name: string,
  pointsMax = POINTS_MAX,
): Course<T>[] {
  const recorded = runs.map((run): Course<T> | undefined => {
    const isCoverage = name === COVERAGE;
    const omitsCoverage = isCoverage && run.record.scenario.omitted?.includes(name) === true;
    const curve = omitsCoverage ? undefined : curveIn(run, name, pointsMax);
    const measure = textOf(run.record, name);
    if (curve === undefined) return undefined;
    const isUnreportedCoverage = isCoverage && valueOf(run, name) === undefined;
    if (isUnreportedCoverage) return undefined;
    const isOfTrials = measure.condition !== undefined && measure.condition.share === undefined;
    return { run, curve, measure: plottedMeasure(measure), isOfTrials };
  });
  // A run without the series may use its coverage curve instead, described like the first recorded course.
  const first = recorded.find((course) => course !== undefined);
  return runs.flatMap((run, index) => {
    const ownCourse = recorded[index];
    if (ownCourse !== undefined) return ownCourse;
    if (first === undefined) return [];
    const curve = standsIn(run, name, runs) ? curveIn(run, COVERAGE, pointsMax) : undefined;
    return curve === undefined ? [] : { ...first, run, curve };
  });
}

/** Groups of curves that can share their axes. */
export function alikeCourses<T extends Measured>(
  courses: readonly Course<T>[],
  name: string,
): Course<T>[][] {
  const declaring = courses.find(({ run }) => valueOf(run, name) !== undefined) ?? courses[0];
  const keyOf = ({ run, measure }: Course<T>): string => {
    // A stand-in coverage curve belongs with the course that it imitates, so it takes the key of that course's run.
    // It is recognised by identity: coursesOf gives it the same `measure` object.
    const keyRun = measure === declaring!.measure ? declaring!.run : run;
    // Drop the time unit, which the clock kind in the key already implies.
    return `${run.record.scenario.clock.kind} ${measureKey(keyRun, name).replace(/^(ms|rounds) /, "")}`;
  };
  return [...Map.groupBy(courses, keyOf).values()];
}

export function lineOf({ run, curve, isOfTrials }: Course<Measured>): Curve {
  const hasBand = !isOfTrials && run.trials.length > 1;
  return curveLine(curve, isOfTrials ? curve.mean : curve.median, hasBand);
}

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

export const BANDS =
  "Lines are medians over the trials; bands span the 10th to the 90th percentile.";
export const ENDS = "Trials end at different times. A trial that has ended keeps its last value.";
const STOPS = "A line stops when more than half of its trials have ended.";
export const GAPS = "A curve has a gap wherever a trial has no finite value.";

/** Notes that explain the lines and bands, and how finished trials are treated. */
export function courseNotes(courses: readonly Course<Measured>[]): string[] {
  const medians = courses.filter(({ isOfTrials }) => !isOfTrials);
  return [
    ...(medians.some(({ run }) => run.trials.length > 1) ? [BANDS] : []),
    ...(courses.some(({ curve: { running } }) => running.at(-1) !== running[0]) ? [ENDS] : []),
    ...(medians.some(({ curve }) => curve.median.includes(null)) ? [STOPS] : []),
    ...(courses.some(({ curve }) => curve.hasGaps === true) ? [GAPS] : []),
  ];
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

/** One chart with a line per course. The courses must be able to share their axes. */
function chartOf(
  courses: readonly Course<Measured>[],
  id: string,
  styleOf: (run: Measured) => number,
): CourseChart {
  const { measure, isOfTrials } = courses[0]!;
  const isLog = isExponential(courses);
  const lines = courses.map((course) => ({ ...lineOf(course), run: course.run }));
  const values = lines.flatMap(({ points, band = [] }) => [
    ...points.map(([, y]) => y),
    ...band.flatMap(([, ...ends]) => ends),
  ]);
  // A log axis cannot show 0, so its lines lose those points, and its bands are clipped at the axis minimum.
  const logRange = isLog ? logBounds(values.filter((value) => value > 0)) : undefined;
  const series = lines.map(({ run, points, band }): LineSeries => {
    const line = { label: run.label, style: styleOf(run) };
    // On a linear axis, nothing is removed.
    if (logRange === undefined) return { ...line, points, ...(band && { band }) };
    const positiveBand = band?.filter(([, , high]) => high > 0);
    return {
      ...line,
      points: points.filter(([, y]) => y > 0),
      ...(positiveBand && {
        band: positiveBand.map(([x, low, high]) => [x, Math.max(low, logRange.min), high]),
      }),
    };
  });
  // The summary explains a condition on nodes, and lines that end early.
  const hasZero = isLog && lines.some(({ points }) => points.some(([, y]) => y === 0));
  const clock = courses[0]!.run.record.scenario.clock.kind;
  const conditionText = textOf(courses[0]!.run.record, measure.name).condition?.meaning;
  const summary = [
    conditionText !== undefined && !isOfTrials ? `The condition is that ${conditionText}.` : "",
    hasZero ? "The log scale cannot show 0, so a line ends before it." : "",
  ];
  const { label, format } = axisOf(measure);
  const isFraction = measure.unit === "share" && values.every((value) => value <= 1);
  // A linear axis starts at 0 and, for a share, ends at 1, unless values lie beyond.
  const linearRange = {
    ...(values.every((y) => y >= 0) && { min: 0 }),
    ...(isFraction && { max: 1 }),
  };
  const runs = courses.map(({ run }) => run);
  const chart = timeChart(runs, clock, series, {
    id,
    title: `${headOf(measure)}, by ${clock === "round" ? "round" : "simulated time"}`,
    summary: summary.filter((each) => each !== "").join(" "),
    y: { label, format, scale: isLog ? "log" : "linear", ...(logRange ?? linearRange) },
  });
  return { ...chart, notes: courseNotes(courses) };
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

/** The time series that best illustrates the headline measure. A condition on gauges is shown by the first gauge. */
export function leadingCurve(run: Measured, headline: string): string | undefined {
  const { condition, hasCurve } = textOf(run.record, headline);
  if (condition === undefined) return hasCurve === true ? headline : undefined;
  if (condition.share !== undefined) return condition.name;
  // A gauge is declared `signed` (it may be negative), unlike a count or a condition.
  const isGauge = (name: string): boolean => textOf(run.record, name).signed === true;
  const gauges = curveNames([run]).filter(isGauge);
  return gauges[0] ?? condition.name;
}
