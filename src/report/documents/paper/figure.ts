/**
 * Builds a figure for publication: one measure plotted against one setting, with a line per combination of the
 * other settings.
 */
import { InputError } from "../../../shared/errors.js";
import { listInWords } from "../../../shared/words.js";
import { possibleInterval } from "../../../simulator/metrics/summary.js";
import type { Figure, FigurePoint } from "../../formats/figure.js";
import { groupedBy, numberAt, type Setting } from "../results.js";
import { isCutShort } from "../run/answer/run-facts.js";
import { wordingNotes } from "../run/questions/wording.js";
import { isLeast, missingText, textOf, valueOf } from "../run/values.js";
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
  readonly x?: string | undefined;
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
  const { all } = results;
  // Resolve the flags: the measure's `name`, the setting on the `x` axis, and those that separate the lines (`by`).
  const name = measureOf(results, choice.measure);
  const by = (choice.by ?? []).map((each) => findSetting(results, "--by", each));
  const x =
    choice.x === undefined ? mainSetting(results, by) : findSetting(results, "--x", choice.x);
  if (by.includes(x)) throw new InputError(`--x and --by must differ, got ${x.name} for both`);
  // x comes first, then the --by settings, then any others that are needed to tell the results apart.
  const distinguishing = distinguishingSettings(results, [x, ...by]);
  const isNumeric = all.every((each) => typeof each.settings.get(x.field) === "number");
  // A numeric x gives a line chart. Otherwise the figure has labelled rows, and only --by separates the series.
  const lineSettings = isNumeric ? distinguishing.slice(1) : by;
  const rowSettings = distinguishing.filter((each) => !lineSettings.includes(each));
  const withValue = all.filter((each) => typeof valueOf(each, name)?.mean === "number");
  if (withValue.length === 0)
    throw new InputError(`--measure ${name} has no value to show: ${missingText(all[0]!, name)}`);
  checkUnits(withValue, name);
  const [meaningConflict] = choice.yTitle === undefined ? wordingNotes(withValue, name) : [];
  if (meaningConflict !== undefined)
    throw new InputError(`${meaningConflict}: use --y-title to plot them on one axis anyway`);
  // Choose the display unit of each axis. A `size` is the divisor from the stored unit to the display unit.
  const xUnit = settingShown(x, isNumeric ? withValue.map((each) => numberAt(x, each)) : []);
  const rows = [...new Set(withValue.map((each) => labelOf(rowSettings, each)))];
  const means = withValue.map((each) => valueOf(each, name)!.mean!);
  const { title, size } = measureShown(textOf(withValue[0]!.record, name), means);
  const placeOf = (each: Result): number =>
    isNumeric ? numberAt(x, each) / xUnit.size : rows.indexOf(labelOf(rowSettings, each));
  const lines = groupedBy(lineSettings, withValue);
  checkCount(lines.length, LINES_MAX, "lines", lineSettings);
  if (!isNumeric) checkCount(rows.length, ROWS_MAX, "rows", rowSettings);
  // A figure plots its `value` axis `along` a numeric axis or a list of rows.
  const figure: Figure = {
    title: choice.title,
    along: isNumeric ? { label: xUnit.title } : { rows },
    value: { label: title },
    series: lines.map((line) => ({
      label: labelOf(lineSettings, line[0]!),
      points: line.map((each) => pointOf(each, name, placeOf(each), size)),
    })),
  };
  return { figure, notes: notesOf(all, name, distinguishing) };
}

/** The measure to plot. Default: the first headline measure common to all results. */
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
function mainSetting(results: Results, by: readonly Setting[]): Setting {
  const valuesOf = ({ field }: Setting) => results.all.map(({ settings }) => settings.get(field));
  const count = (setting: Setting): number => new Set(valuesOf(setting)).size;
  const candidates = distinguishingSettings(results, by).slice(by.length);
  const [numeric] = candidates
    .filter((each) => each.field !== "seed")
    .filter((each) => valuesOf(each).every((value) => typeof value === "number"))
    .sort((a, b) => count(b) - count(a));
  const identifiers = results.settings.filter(({ field }) => /^(scenario|record)$/.test(field));
  return numeric ?? candidates[0] ?? identifiers.find((each) => !by.includes(each)) ?? by[0]!;
}

function checkUnits(withValue: readonly Result[], name: string): void {
  const byUnit = Map.groupBy(withValue, ({ record }) => textOf(record, name).unit);
  if (byUnit.size === 1) return;
  const found = [...byUnit].map(([unit, [first]]) => `${unit} (${first!.record.scenario.name})`);
  throw new InputError(
    `one axis cannot show ${name} in ${listInWords(found)}: use the same clock for all runs, or choose another --measure`,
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
    `a figure has at most ${most} ${what}, got ${count} for ${names}: run fewer values, or use --csv --tidy`,
  );
}

function pointOf(result: Result, name: string, at: number, size: number): FigurePoint {
  const summary = valueOf(result, name)!;
  const isShare = textOf(result.record, name).unit === "share";
  // The interval of a lower bound says nothing about the true value.
  const [low, high] = isLeast(result, name) ? [] : possibleInterval(summary, isShare);
  const mean = summary.mean!;
  return {
    at,
    value: mean / size,
    low: (low ?? mean) / size,
    high: (high ?? mean) / size,
    doubt: doubtOf(result, name),
  };
}

/** Why a mean is doubtful: it is a lower bound, some trials have no value, or the round limit cut trials short. */
function doubtOf(result: Result, name: string): FigurePoint["doubt"] {
  if (isLeast(result, name)) return "least";
  if (valueOf(result, name)!.count < result.trials.length) return "partial";
  return isCutShort(result, name) ? "cut" : undefined;
}

function notesOf(all: readonly Result[], name: string, settings: readonly Setting[]): string[] {
  return all.flatMap((each) => {
    const summary = valueOf(each, name);
    const label = labelOf(settings, each);
    if (summary === undefined) return [`${label}: not plotted, because the run has no ${name}`];
    if (summary.mean === null) return [`${label}: not plotted (${missingText(each, name)})`];
    const { length } = each.trials;
    const isPartial = summary.count < length;
    if (isPartial) return [`${label}: only ${summary.count} of ${length} trials have a value`];
    return doubtOf(each, name) ? [`${label}: cut short at ${each.limit!.end}`] : [];
  });
}
