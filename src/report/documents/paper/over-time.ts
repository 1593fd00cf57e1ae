/**
 * `hearsay report --x time`: a measure over time, as a figure or as CSV.
 *
 * Each trial records a time series of the measure. A "curve" summarises the series of a run's trials: it has their
 * median, mean and percentiles at each time. A `Course` is a curve together with its run and its measure.
 */
import { meantName } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { listInWords } from "../../../shared/words.js";
import { COVERAGE, seriesIn } from "../../../records/curves.js";
import type { Csv } from "../../formats/csv.js";
import type { Figure, FigureSeries } from "../../formats/figure.js";
import { faultsOf } from "../run/lines/events.js";
import {
  alikeCourses,
  BANDS as MEDIANS_NOTE,
  courseNotes,
  coursesOf,
  curveNames,
  ENDS as UNEVEN_ENDS_NOTE,
  GAPS as GAPS_NOTE,
  isExponential,
  leadingCurve,
  lineOf,
  type Course,
} from "../run/questions/over-time.js";
import { answerNames, definitionOf } from "../run/values.js";
import { checkCount, LINES_MAX, type Choice } from "./figure.js";
import {
  findSetting,
  labelOf,
  distinguishingSettings,
  type Result,
  type Results,
} from "./results.js";
import { measureShown, settingShown } from "./units.js";

/** Enough resolution for a journal column, which is 238 pt wide. */
const POINTS_MAX = 500;
const MEANS_NOTE = "Lines are means over the trials; bands span the 10th to the 90th percentile.";

/** Whether --x selects the time axis. "round" is an alias, unless a setting has that name. */
export function isOverTime({ settings }: Results, { x = "" }: Choice): boolean {
  return x === "time" || (/^rounds?$/.test(x) && settings.every(({ name }) => name !== x));
}

/** The trials of the first backend (arm) that has any. A sweep stores no trials, only finished `curves`. */
function trialsOf({ record }: Result) {
  return record.arms.find(({ trials }) => trials.length > 0)?.trials ?? [];
}

/** The measures that can be plotted over time. */
function plottableNames({ all }: Results): string[] {
  // `curveNames` are the measures whose curves a report page shows. COVERAGE is the share of informed nodes.
  const candidates = new Set([...curveNames(all), COVERAGE, ...all.flatMap(storedSeriesNames)]);
  // Only the existence of a curve matters here, so two points are enough.
  return [...candidates].filter((name) => coursesOf(all, name, 2).length > 0);
}

/** The names of a result's stored curves or series, as far as its record defines them as measures. */
function storedSeriesNames(result: Result): string[] {
  const seriesByName = result.curves ?? trialsOf(result)[0]?.series.measures ?? {};
  const definitions = result.record.measures ?? {};
  return Object.keys(seriesByName).filter((name) => Object.hasOwn(definitions, name));
}

/** @throws InputError if the measure has no time series; the message lists those that do */
function chosenCourses(results: Results, name: string, pointsMax: number): Course<Result>[] {
  const courses = coursesOf(results.all, name, pointsMax);
  if (courses.length > 0) return courses;
  const names = plottableNames(results);
  if (names.length === 0) throw noCurves(results);
  throw new InputError(
    `with --x time, --measure must be one of ${names.join(", ")}, got ${name}${meantName(name, names)}`,
  );
}

function noCurves({ all }: Results): InputError {
  return new InputError(
    all.every((each) => trialsOf(each).length === 0)
      ? "--x time needs curves, and this sweep has none: run each setting separately, then pass all the records to hearsay report"
      : "--x time needs a gauge, a count or a condition, and these runs have none",
  );
}

/** The measure to plot without --measure: the one that illustrates a run's main measure, or the first with a curve. */
function defaultName(results: Results): string {
  const [leading] = results.all.flatMap((each) => {
    const [mainMeasure = ""] = answerNames(each);
    return leadingCurve(each, mainMeasure) ?? [];
  });
  const names = plottableNames(results);
  const name = names.find((each) => each === leading) ?? names[0];
  if (name === undefined) throw noCurves(results);
  return name;
}

/** The settings that label the curves: those of --by, and any others that are needed to tell the runs apart. */
function labelSettings(results: Results, { by = [] }: Choice) {
  const given = by.map((each) => findSetting(results, "--by", each));
  const chosen = distinguishingSettings(results, given);
  return chosen.length > 0 ? chosen : [findSetting(results, "--by", "scenario")];
}

function missingNotes(results: Results, choice: Choice, courses: readonly Course<Result>[]) {
  const settings = labelSettings(results, choice);
  return results.all
    .filter((each) => courses.every(({ run }) => run !== each))
    .map((each) => `${labelOf(settings, each)}: no curve for ${courses[0]!.measure.name}`);
}

/**
 * Plots one measure over time, with a line for each run.
 * @returns the figure, and the `notes` to print beside it: how to read the curves, and which runs have none
 */
export function timeFigure(results: Results, choice: Choice): { figure: Figure; notes: string[] } {
  const [name = defaultName(results), ...more] = choice.measure ?? [];
  if (more.length > 0)
    throw new InputError(`a figure takes only one --measure, got ${[name, ...more].join(", ")}`);
  const medianCourses = chosenCourses(results, name, POINTS_MAX);
  const courses = choice.mean === true ? medianCourses.map(withMeans) : medianCourses;
  if (courses.every(({ curve }) => curve.time.length === 0))
    throw new InputError(
      `${name} has no curve: there is no time at which all trials have a finite value`,
    );
  checkAlike(courses, name, choice);
  const settings = labelSettings(results, choice);
  checkCount(courses.length, LINES_MAX, "lines", settings);

  const endTimes = courses.map(({ curve }) => curve.time.at(-1) ?? 0);
  const values = courses.flatMap((course) => lineOf(course).points.map(([, y]) => y));
  // An axis has a `title` with a unit, and the `size` of that unit in stored units: 1000 if ms are shown as seconds.
  const timeAxis =
    courses[0]!.run.record.scenario.clock.kind === "round"
      ? { title: "Round", size: 1 }
      : settingShown({ field: "time", name: "Time", unit: "ms" }, endTimes);
  const valueAxis = measureShown(courses[0]!.measure, values);

  const faults = faultMarks(courses, Math.max(...endTimes));
  const curveNotes = courseNotes(courses);
  const figure: Figure = {
    title: choice.title,
    along: { label: timeAxis.title, scale: "linear" },
    value: { label: valueAxis.title, scale: isExponential(courses) ? "log" : "linear" },
    series: courses.map((course) =>
      figureLine(course, labelOf(settings, course.run), timeAxis.size, valueAxis.size),
    ),
    marks: faults.times.map((time) => time / timeAxis.size),
    // The figure itself carries only the notes that explain trials that end early, gaps and the marks of faults.
    notes: [
      ...curveNotes.filter((note) => note === UNEVEN_ENDS_NOTE || note === GAPS_NOTE),
      faults.note,
    ],
  };
  const printedNotes = curveNotes.map((note) =>
    note === MEDIANS_NOTE && choice.mean ? MEANS_NOTE : note,
  );
  return { figure, notes: [...printedNotes, ...missingNotes(results, choice, courses)] };
}

/** A course as a line in the units of the axes. It has a shaded band, and its points have no error bars. */
function figureLine(
  course: Course<Result>,
  label: string,
  timeDivisor: number,
  valueDivisor: number,
): FigureSeries {
  const { points, band = [] } = lineOf(course);
  return {
    label,
    points: points.map(([time, y]) => {
      const value = y / valueDivisor;
      return { at: time / timeDivisor, value, low: value, high: value };
    }),
    band: band.map(([time, low, high]) => ({
      at: time / timeDivisor,
      low: low / valueDivisor,
      high: high / valueDivisor,
    })),
  };
}

/** The times up to `end` at which a fault begins or ends, and a note that names the faults, if any have a name. */
function faultMarks(
  courses: readonly Course<Result>[],
  end: number,
): { times: number[]; note: string } {
  const faults = courses.flatMap(({ run }) => faultsOf(run.record.scenario));
  const times = new Set<number>();
  const names = new Set<string>();
  for (const { name = "", from, to } of faults) {
    if (from <= end) times.add(from);
    if (to !== null && to <= end) times.add(to);
    if (from < end && name !== "") names.add(name);
  }
  const note = names.size === 0 ? "" : `Vertical lines: ${[...names].join("; ")}.`;
  return { times: [...times], note };
}

/** `lineOf` plots a curve's `median`, so this puts the means in its place. It keeps the gaps, which are null. */
function withMeans(course: Course<Result>): Course<Result> {
  const { median, mean } = course.curve;
  const line = median.map((value, index) => (value === null ? null : mean[index]!));
  return { ...course, curve: { ...course.curve, median: line } };
}

/** @throws InputError if the curves cannot share their axes: their clocks, units or meanings differ */
function checkAlike(courses: readonly Course<Result>[], name: string, { yTitle }: Choice): void {
  if (new Set(courses.map(({ run }) => run.record.scenario.clock.kind)).size > 1)
    throw new InputError(
      "one axis cannot show rounds and seconds: use the same clock for all runs",
    );
  // One course from each group of courses that agree in unit and meaning.
  const distinctCourses = alikeCourses(courses, name).map(([first]) => first!);
  const isOneUnit = distinctCourses.every(
    ({ measure }) => measure.unit === distinctCourses[0]!.measure.unit,
  );
  if (distinctCourses.length === 1 || (isOneUnit && yTitle !== undefined)) return;
  const meanings = distinctCourses.map(
    ({ run }) => `“${definitionOf(run.record, name).meaning}” (${run.record.scenario.name})`,
  );
  const advice = isOneUnit ? ": name the axis with --y-title" : "";
  throw new InputError(`one axis cannot show ${name} as ${listInWords(meanings)}${advice}`);
}

/**
 * One row per run, measure and time.
 * @param isTidy export each trial's values instead of summary statistics
 */
export function timeCsv(
  results: Results,
  choice: Choice,
  isTidy: boolean,
): { csv: Csv; notes: string[] } {
  const namesOnPage = curveNames(results.all);
  const names = choice.measure ?? (namesOnPage.length > 0 ? namesOnPage : [defaultName(results)]);
  const coursesByMeasure = names.map((name) => chosenCourses(results, name, Infinity));
  const allCourses = coursesByMeasure.flat();
  const settings = labelSettings(results, choice);
  // Each kind of clock has its own time column, and a row fills only that of its run.
  const clocks = [...new Set(allCourses.map(({ run }) => run.record.scenario.clock.kind))];
  const rows = allCourses.flatMap((course) => {
    const { run, measure } = course;
    const settingCells = settings.map(({ field }) => run.settings.get(field) ?? null);
    const samples = isTidy ? trialSamples(course) : curveSamples(course);
    return samples.map(({ time, cells }) => [
      ...settingCells,
      measure.name,
      measure.unit,
      ...clocks.map((kind) => (kind === run.record.scenario.clock.kind ? time : null)),
      ...cells,
    ]);
  });
  const columns = [
    ...settings.map(({ name }) => name),
    "measure",
    "unit",
    ...clocks.map((kind) => `time (${kind === "round" ? "rounds" : "ms"})`),
    ...(isTidy ? TRIAL_COLUMNS : CURVE_COLUMNS),
  ];
  const notes = coursesByMeasure.flatMap((courses) => missingNotes(results, choice, courses));
  return { csv: { columns, rows }, notes };
}

/** The time of a CSV row, and its cells for CURVE_COLUMNS or TRIAL_COLUMNS. */
interface Sample {
  readonly time: number;
  readonly cells: readonly (number | null)[];
}

/** "running" counts the trials that have not ended yet. */
const CURVE_COLUMNS = ["median", "mean", "p10", "p90", "running", "trials"];

function curveSamples({ run, curve }: Course<Result>): Sample[] {
  const { median, mean, low: p10, high: p90, running } = curve;
  return curve.time.map((time, index) => {
    const statistics = [median, mean, p10, p90, running].map((column) => column[index] ?? null);
    return { time, cells: [...statistics, run.trials.length] };
  });
}

const TRIAL_COLUMNS = ["trial", "seed", "value"];

function trialSamples({ run, measure }: Course<Result>): Sample[] {
  if (trialsOf(run).length === 0)
    throw new InputError("a sweep does not store per-trial time series: omit --tidy");
  return trialsOf(run).flatMap((trial, trialIndex) => {
    // A run without the measure's series has a course only because its coverage stands in for that measure.
    const values = seriesIn(trial, measure.name) ?? trial.series.coverage;
    return trial.series.time.map((time, index) => ({
      time,
      cells: [trialIndex, trial.seed, values[index] ?? null],
    }));
  });
}
