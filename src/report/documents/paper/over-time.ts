/** `hearsay report --x time`: a measure over time, as a figure or as CSV. A `Course` is one run's curve. */
import { meantName } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { listInWords } from "../../../shared/words.js";
import { COVERAGE, seriesIn } from "../../../records/curves.js";
import type { Csv } from "../../formats/csv.js";
import type { Figure } from "../../formats/figure.js";
import { faultsOf } from "../run/lines/events.js";
import {
  alikeCourses,
  BANDS,
  courseNotes,
  coursesOf,
  curveNames,
  ENDS,
  GAPS,
  isExponential,
  leadingCurve,
  lineOf,
  type Course,
} from "../run/questions/over-time.js";
import { answerNames, textOf } from "../run/values.js";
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

/** Whether --x selects the time axis. "round" is an alias, unless a setting has that name. */
export function isOverTime({ settings }: Results, { x = "" }: Choice): boolean {
  return x === "time" || (/^rounds?$/.test(x) && settings.every(({ name }) => name !== x));
}

function trialsOf({ record }: Result) {
  return record.arms.find(({ trials }) => trials.length > 0)?.trials ?? [];
}

/** The measures that can be plotted over time. */
function seriesNames({ all }: Results): string[] {
  const stored = all.flatMap((each) =>
    Object.keys(each.curves ?? trialsOf(each)[0]?.series.measures ?? {}).filter((name) =>
      Object.hasOwn(each.record.measures ?? {}, name),
    ),
  );
  return [...new Set([...curveNames(all), COVERAGE, ...stored])].filter(
    // Only the existence of a curve matters here, so two points are enough.
    (name) => coursesOf(all, name, 2).length > 0,
  );
}

/** @throws InputError if the measure has no time series; the message lists those that do */
function chosenCourses(results: Results, name: string, pointsMax: number): Course<Result>[] {
  const courses = coursesOf(results.all, name, pointsMax);
  if (courses.length > 0) return courses;
  const names = seriesNames(results);
  if (names.length === 0) throw noCurves(results);
  throw new InputError(
    `with --x time, --measure must be one of ${names.join(", ")}, got ${name}${meantName(name, names)}`,
  );
}

function noCurves({ all }: Results): InputError {
  return new InputError(
    all.every((each) => trialsOf(each).length === 0)
      ? "--x time needs curves, and this sweep has none: run each setting alone, and report all records"
      : "--x time needs a gauge, a count or a condition, and these runs have none",
  );
}

/** The measure to plot without --measure: the one that illustrates the headline, or else the first with a curve. */
function defaultName(results: Results): string {
  const [leading] = results.all.flatMap(
    (each) => leadingCurve(each, answerNames(each)[0] ?? "") ?? [],
  );
  const names = seriesNames(results);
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

/** @returns the figure, and notes on how to read it and what it omits */
export function timeFigure(results: Results, choice: Choice): { figure: Figure; notes: string[] } {
  const [name = defaultName(results), ...more] = choice.measure ?? [];
  if (more.length > 0)
    throw new InputError(`a figure takes only one --measure, got ${[name, ...more].join(", ")}`);
  const medians = chosenCourses(results, name, POINTS_MAX);
  const courses = choice.mean === true ? medians.map(withMeans) : medians;
  if (courses.every(({ curve }) => curve.time.length === 0))
    throw new InputError(
      `${name} has no curve: there is no time at which all trials have a finite value`,
    );
  checkAlike(courses, name, choice);
  const settings = labelSettings(results, choice);
  checkCount(courses.length, LINES_MAX, "lines", settings);
  const lines = courses.map((course) => ({ ...lineOf(course), run: course.run }));
  const { scenario } = courses[0]!.run.record;
  const ends = courses.map(({ curve }) => curve.time.at(-1) ?? 0);
  const along =
    scenario.clock.kind === "round"
      ? { title: "Round", size: 1 }
      : settingShown({ field: "time", name: "Time", unit: "ms" }, ends);
  const values = lines.flatMap(({ points }) => points.map(([, y]) => y));
  const { title, size } = measureShown(courses[0]!.measure, values);
  // Vertical lines mark where each fault begins and ends.
  const faults = courses.flatMap(({ run }) => faultsOf(run.record.scenario));
  const marks = faults.flatMap(({ from, to }) => [from, ...(to === null ? [] : [to])]);
  const end = Math.max(...ends);
  // The names of the faults that begin before the curves end. Unnamed faults are left out.
  const faultNames = new Set(
    faults.flatMap(({ name: fault = "", from }) => (from < end && fault) || []),
  );
  const figure: Figure = {
    title: choice.title,
    along: { label: along.title, scale: "linear" },
    value: { label: title, scale: isExponential(courses) ? "log" : "linear" },
    series: lines.map(({ run, points, band = [] }) => ({
      label: labelOf(settings, run),
      points: points.map(([x, y]) => {
        const value = y / size;
        return { at: x / along.size, value, low: value, high: value };
      }),
      band: band.map(([x, low, high]) => ({
        at: x / along.size,
        low: low / size,
        high: high / size,
      })),
    })),
    marks: [...new Set(marks)].filter((at) => at <= end).map((at) => at / along.size),
    // ENDS and GAPS are the texts of two notes: that trials end at different times, and that a curve has gaps.
    notes: [
      ...courseNotes(courses).filter((note) => note === ENDS || note === GAPS),
      faultNames.size === 0 ? "" : `Vertical lines: ${[...faultNames].join("; ")}.`,
    ],
  };
  // BANDS is the note that calls the lines medians, so it is replaced when they are means.
  const notes = courseNotes(courses).map((note) =>
    note === BANDS && choice.mean ? MEANS_NOTE : note,
  );
  return { figure, notes: [...notes, ...missingNotes(results, choice, courses)] };
}

const MEANS_NOTE = "Lines are means over the trials; bands span the 10th to the 90th percentile.";

/** Replaces a curve's medians with means, keeping its gaps. */
function withMeans(course: Course<Result>): Course<Result> {
  const { median, mean } = course.curve;
  const line = median.map((value, at) => (value === null ? null : mean[at]!));
  return { ...course, curve: { ...course.curve, median: line } };
}

/** @throws InputError if the curves cannot share their axes: their clocks, units or meanings differ */
function checkAlike(courses: readonly Course<Result>[], name: string, { yTitle }: Choice): void {
  if (new Set(courses.map(({ run }) => run.record.scenario.clock.kind)).size > 1)
    throw new InputError(
      "one axis cannot show rounds and seconds: use the same clock for all runs",
    );
  const firsts = alikeCourses(courses, name).map(([first]) => first!);
  const isOneUnit = firsts.every(({ measure }) => measure.unit === firsts[0]!.measure.unit);
  if (firsts.length === 1 || (isOneUnit && yTitle !== undefined)) return;
  const found = firsts.map(
    ({ run }) => `“${textOf(run.record, name).meaning}” (${run.record.scenario.name})`,
  );
  const advice = isOneUnit ? ": name the axis with --y-title" : "";
  throw new InputError(`one axis cannot show ${name} as ${listInWords(found)}${advice}`);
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
  const customNames = curveNames(results.all);
  const names = choice.measure ?? (customNames.length > 0 ? customNames : [defaultName(results)]);
  const groups = names.map((name) => chosenCourses(results, name, Infinity));
  const settings = labelSettings(results, choice);
  // Each kind of clock has its own time column, and a row fills only that of its run.
  const clocks = [...new Set(groups.flat().map(({ run }) => run.record.scenario.clock.kind))];
  const rows = groups.flat().flatMap((course) => {
    const { run, measure } = course;
    const head = settings.map(({ field }) => run.settings.get(field) ?? null);
    return (isTidy ? trialRows(course) : curveRows(course)).map(([time, ...values]) => [
      ...head,
      measure.name,
      measure.unit,
      ...clocks.map((kind) => (kind === run.record.scenario.clock.kind ? time! : null)),
      ...values,
    ]);
  });
  const columns = [
    ...settings.map(({ name }) => name),
    "measure",
    "unit",
    ...clocks.map((kind) => `time (${kind === "round" ? "rounds" : "ms"})`),
    ...(isTidy
      ? ["trial", "seed", "value"]
      : ["median", "mean", "p10", "p90", "running", "trials"]),
  ];
  const notes = groups.flatMap((courses) => missingNotes(results, choice, courses));
  return { csv: { columns, rows }, notes };
}

function curveRows({ run, curve }: Course<Result>): (number | null)[][] {
  const { time, median, mean, low, high, running } = curve;
  return time.map((each, at) => [
    each,
    ...[median, mean, low, high, running].map((column) => column[at] ?? null),
    run.trials.length,
  ]);
}

function trialRows({ run, measure }: Course<Result>): (number | null)[][] {
  if (trialsOf(run).length === 0)
    throw new InputError("a sweep does not store per-trial time series: omit --tidy");
  return trialsOf(run).flatMap((trial, index) => {
    const values = seriesIn(trial, measure.name) ?? trial.series.coverage;
    return trial.series.time.map((time, at) => [time, index, trial.seed, values[at] ?? null]);
  });
}
