/**
 * Builds a figure for publication: one measure plotted against one setting, with a line per combination of the
 * other settings. Each point is a `Result`: a run, or one combination of a sweep.
 *
 * `valueOf(result, measure)` is the measure's summary over the trials. It is undefined if the result lacks the measure,
 * and its `mean` is null if no trial has a value. `definitionOf` gives the measure's definition, such as its unit.
 */
import { InputError } from "../../../shared/errors.js";
import { listInWords } from "../../../shared/words.js";
import { possibleInterval } from "../../../simulator/metrics/summary.js";
import type { Figure, FigurePoint } from "../../formats/figure.js";
import { groupedBy, numberAt, type Setting } from "../results.js";
import { isCutShort } from "../run/answer/run-facts.js";
import { wordingNotes } from "../run/questions/wording.js";
import { isLeast, missingText, definitionOf, valueOf } from "../run/values.js";
import {
  chosenMeasures,
  findSetting,
  labelOf,
  distinguishingSettings,
  type Result,
  type Results,
} from "./results.js";
import type { Look } from "./look.js";
import { measureShown, settingShown } from "./units.js";

/** The figure options given to `hearsay report`. */
export interface Choice extends Look {
  readonly measure?: readonly string[] | undefined;
  /** The setting on the x axis. */
  readonly x?: string | undefined;
  /** The settings that separate the lines. */
  readonly by?: readonly string[] | undefined;
  readonly title?: string | undefined;
  /** Plots the mean of the trials over time instead of the median. */
  readonly mean?: boolean | undefined;
}

/** The limits of a figure: more lines cannot be distinguished in greyscale, and more rows do not fit on a page. */
export const LINES_MAX = 12;
const ROWS_MAX = 40;

/**
 * @returns the figure, and notes on missing or incomplete points
 * @throws InputError when the values have different units, or there are too many lines
 */
export function figureOf(results: Results, choice: Choice): { figure: Figure; notes: string[] } {
  const measure = measureOf(results, choice.measure);
  const { x, isNumeric, lineSettings, rowSettings, distinguishing } = settingRoles(results, choice);
  const plotted = plottedResults(results, measure, choice);
  const lines = groupedBy(lineSettings, plotted);
  checkCount(lines.length, LINES_MAX, "lines", lineSettings);
  const { along, placeOf } = isNumeric ? numericAxis(x, plotted) : rowAxis(rowSettings, plotted);
  const means = plotted.map((each) => valueOf(each, measure)!.mean!);
  const { title, size: divisor } = measureShown(definitionOf(plotted[0]!.record, measure), means);
  const figure: Figure = {
    title: choice.title,
    along,
    value: { label: title },
    series: lines.map((line) => ({
      label: labelOf(lineSettings, line[0]!),
      points: line.map((each) => pointOf(each, measure, placeOf(each), divisor)),
    })),
  };
  return { figure, notes: notesOf(results.all, measure, distinguishing) };
}

interface SettingRoles {
  readonly x: Setting;
  /** A numeric `x` gives a line chart. Any other gives a figure with labelled rows. */
  readonly isNumeric: boolean;
  /** `x`, then the --by settings, then any others that are needed to tell the results apart. */
  readonly distinguishing: readonly Setting[];
  /** Those of them that separate the lines. */
  readonly lineSettings: readonly Setting[];
  /** The rest of them. They label the rows, if the figure has rows. */
  readonly rowSettings: readonly Setting[];
}

function settingRoles(results: Results, choice: Choice): SettingRoles {
  const by = (choice.by ?? []).map((each) => findSetting(results, "--by", each));
  const x = choice.x === undefined ? defaultX(results, by) : findSetting(results, "--x", choice.x);
  if (by.includes(x)) throw new InputError(`--x and --by must differ, got ${x.name} for both`);
  const isNumeric = results.all.every((each) => typeof each.settings.get(x.field) === "number");
  const distinguishing = distinguishingSettings(results, [x, ...by]);
  const lineSettings = isNumeric ? distinguishing.filter((each) => each !== x) : by;
  const rowSettings = distinguishing.filter((each) => !lineSettings.includes(each));
  return { x, isNumeric, distinguishing, lineSettings, rowSettings };
}

/**
 * The results that have a mean to plot.
 * @throws InputError if there are none, or if their values cannot share an axis
 */
function plottedResults({ all }: Results, measure: string, { yTitle }: Choice): Result[] {
  const plotted = all.filter((each) => typeof valueOf(each, measure)?.mean === "number");
  if (plotted.length === 0)
    throw new InputError(
      `--measure ${measure} has no value to show: ${missingText(all[0]!, measure)}`,
    );
  checkUnits(plotted, measure);
  if (yTitle === undefined) {
    // Two protocols may use one name for measures with different meanings.
    const [meaningConflict] = wordingNotes(plotted, measure);
    if (meaningConflict !== undefined)
      throw new InputError(`${meaningConflict}: use --y-title to plot them on one axis anyway`);
  }
  return plotted;
}

/** The axis along which the measure is plotted, and each result's position on it. */
interface Placement {
  readonly along: Figure["along"];
  readonly placeOf: (result: Result) => number;
}

function numericAxis(x: Setting, plotted: readonly Result[]): Placement {
  const values = plotted.map((each) => numberAt(x, each));
  // The divisor converts from the stored unit to the unit in the title.
  const { title, size: divisor } = settingShown(x, values);
  return { along: { label: title }, placeOf: (result) => numberAt(x, result) / divisor };
}

function rowAxis(rowSettings: readonly Setting[], plotted: readonly Result[]): Placement {
  const rows = [...new Set(plotted.map((each) => labelOf(rowSettings, each)))];
  checkCount(rows.length, ROWS_MAX, "rows", rowSettings);
  return { along: { rows }, placeOf: (result) => rows.indexOf(labelOf(rowSettings, result)) };
}

/** The name of the measure to plot. Default: the first of the runs' main measures that all results have. */
function measureOf(results: Results, asked: readonly string[] = []): string {
  if (asked.length > 1)
    throw new InputError(`a figure takes only one --measure, got ${asked.join(", ")}`);
  const names = chosenMeasures(results, asked);
  const isCommon = (name: string): boolean =>
    results.all.every((each) => valueOf(each, name) !== undefined);
  const name = names.find(isCommon) ?? names[0];
  if (name === undefined)
    throw new InputError("--measure is required: these runs have no default measure");
  return name;
}

/** The default x axis: the shared numeric setting with the most distinct values, or else the first that varies. */
function defaultX(results: Results, by: readonly Setting[]): Setting {
  const valuesOf = ({ field }: Setting) => results.all.map(({ settings }) => settings.get(field));
  const distinctCount = (setting: Setting): number => new Set(valuesOf(setting)).size;
  const varying = distinguishingSettings(results, by).filter((each) => !by.includes(each));
  const [numeric] = varying
    .filter((each) => each.field !== "seed")
    .filter((each) => valuesOf(each).every((value) => typeof value === "number"))
    .sort((a, b) => distinctCount(b) - distinctCount(a));
  if (numeric !== undefined) return numeric;
  if (varying.length > 0) return varying[0]!;
  // Nothing varies beyond --by, so the scenario's name or the record's ID labels the rows.
  const identifiers = results.settings.filter(({ field }) => /^(scenario|record)$/.test(field));
  return identifiers.find((each) => !by.includes(each)) ?? by[0]!;
}

function checkUnits(plotted: readonly Result[], measure: string): void {
  const byUnit = Map.groupBy(plotted, ({ record }) => definitionOf(record, measure).unit);
  if (byUnit.size === 1) return;
  const found = [...byUnit].map(([unit, [first]]) => `${unit} (${first!.record.scenario.name})`);
  throw new InputError(
    `one axis cannot show ${measure} in ${listInWords(found)}: use the same clock for all runs, or choose another --measure`,
  );
}

export function checkCount(
  count: number,
  most: number,
  what: string,
  settings: readonly Setting[],
): void {
  if (count <= most) return;
  const names = listInWords(settings.map(({ name }) => name));
  throw new InputError(
    `a figure can have at most ${most} ${what}, got ${count} for ${names}: run with fewer values, or export the data with --csv --tidy`,
  );
}

/** A result's mean, with its confidence interval as the error bar. `divisor` converts them to the axis's unit. */
function pointOf(result: Result, measure: string, at: number, divisor: number): FigurePoint {
  const summary = valueOf(result, measure)!;
  const isShare = definitionOf(result.record, measure).unit === "share";
  // A mean that is only a lower bound gets no error bar: its interval says nothing about the true value.
  const isLowerBound = isLeast(result, measure);
  const [low, high] = isLowerBound ? [] : possibleInterval(summary, isShare);
  const mean = summary.mean!;
  return {
    at,
    value: mean / divisor,
    low: (low ?? mean) / divisor,
    high: (high ?? mean) / divisor,
    doubt: doubtOf(result, measure),
  };
}

/** Why a mean is doubtful: it is a lower bound, some trials have no value, or the round limit cut trials short. */
function doubtOf(result: Result, measure: string): FigurePoint["doubt"] {
  if (isLeast(result, measure)) return "least";
  if (valueOf(result, measure)!.count < result.trials.length) return "partial";
  return isCutShort(result, measure) ? "cut" : undefined;
}

/** A note for each result whose point is missing or doubtful. `settings` label the results. */
function notesOf(all: readonly Result[], measure: string, settings: readonly Setting[]): string[] {
  return all.flatMap((each) => {
    const summary = valueOf(each, measure);
    const label = labelOf(settings, each);
    if (summary === undefined) return [`${label}: not plotted, because the run has no ${measure}`];
    if (summary.mean === null) return [`${label}: not plotted (${missingText(each, measure)})`];
    const { length } = each.trials;
    const isPartial = summary.count < length;
    if (isPartial) return [`${label}: only ${summary.count} of ${length} trials have a value`];
    return doubtOf(each, measure) ? [`${label}: cut short at ${each.limit!.end}`] : [];
  });
}
