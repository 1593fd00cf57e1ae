/**
 * A results table for publication: the settings that vary, then the measures. Units appear in the column headers.
 * A `Result` is a run, or one combination of a sweep. `valueOf` gives its summary of a measure over the trials, and
 * `definitionOf` gives the measure's definition.
 */
import { InputError } from "../../../shared/errors.js";
import { isCentred, possibleInterval } from "../../../simulator/metrics/summary.js";
import type { GroupedTable } from "../../formats/latex.js";
import type { Column, Table } from "../../table.js";
import { groupedBy, type Setting } from "../results.js";
import { meansCaption } from "../run/tables/ranking.js";
import { isCutShort } from "../run/answer/run-facts.js";
import { measureKey } from "../run/questions/wording.js";
import { atOnceText, isLeast, missingText, definitionOf, valueOf } from "../run/values.js";
import type { Choice } from "./figure.js";
import {
  chosenMeasures,
  findSetting,
  labelOf,
  distinguishingSettings,
  settingText,
  type Result,
  type Results,
} from "./results.js";
import { measureShown } from "./units.js";

interface MeasureColumn {
  readonly title: string;
  /** Whether the result has a value in this column. */
  readonly has: (result: Result) => boolean;
  /** The cell of such a result. */
  readonly text: (result: Result) => string;
}

/** With --x, the table shows a single measure, with one column per value of that setting. */
export function paperTable(results: Results, choice: Choice): GroupedTable {
  const { all } = results;
  const by = (choice.by ?? []).map((each) => findSetting(results, "--by", each));
  const x = choice.x === undefined ? undefined : findSetting(results, "--x", choice.x);
  const measureNames = chosenMeasures(results, choice.measure);
  const measureColumns = measureNames.flatMap((name) => columnsOf(all, name));
  const settings = rowSettings(results, x, by);
  if (x === undefined) return tableOf(all, settings, measureColumns);
  const [measure] = measureColumns;
  if (measure === undefined || (choice.measure ?? []).length > 1 || !all.every(measure.has))
    throw new InputError(
      "with --x, a table requires a single --measure that all runs report in the same unit",
    );
  return tableAcross(x, all, settings, measure);
}

/** A table of one measure, with a column for each value of the setting `x`. */
function tableAcross(
  x: Setting,
  all: readonly Result[],
  settings: readonly Setting[],
  measure: MeasureColumn,
): GroupedTable {
  const columns = sortedGroups(all, [x]).map((columnResults) => ({
    title: labelOf([x], columnResults[0]!),
    has: (result: Result) => columnResults.includes(result),
    text: measure.text,
  }));
  // The measure's title spans these columns. `first` is the index of the first of them.
  const group = { title: measure.title, first: settings.length };
  return { ...tableOf(all, settings, columns), group };
}

/** The settings that label the rows: those of --by, and any others but `x` that are needed to tell results apart. */
function rowSettings(results: Results, x: Setting | undefined, by: readonly Setting[]): Setting[] {
  const given = x === undefined ? by : [x, ...by];
  const chosen = distinguishingSettings(results, given).filter((each) => each !== x);
  return chosen.length > 0 ? chosen : [findSetting(results, "--by", "scenario")];
}

/** A table with a row for each combination of the values of `settings`. */
function tableOf(
  all: readonly Result[],
  settings: readonly Setting[],
  measureColumns: readonly MeasureColumn[],
): Table {
  const trialCounts = new Set(all.map(({ trials }) => trials.length));
  const caption = meansCaption(trialCounts.size === 1 ? all[0]!.trials.length : undefined);
  const settingHeads = settings.map((setting): Column => {
    const isNumber = typeof all[0]!.settings.get(setting.field) === "number";
    return { title: setting.name, align: isNumber ? "right" : "left" };
  });
  const measureHeads = measureColumns.map(({ title }): Column => ({ title, align: "right" }));
  const rows = sortedGroups(all, settings).map((rowResults) => {
    const settingCells = settings.map((setting) => settingText(setting, rowResults[0]!));
    const measureCells = measureColumns.map(({ has, text }) => {
      const result = rowResults.find(has);
      return result === undefined ? "–" : text(result);
    });
    return [...settingCells, ...measureCells];
  });
  return { caption, columns: [...settingHeads, ...measureHeads], rows };
}

/**
 * Groups results with equal settings, and sorts the groups by those settings. Numbers ascend, and words
 * keep their order.
 */
function sortedGroups(all: readonly Result[], settings: readonly Setting[]): Result[][] {
  const [first, ...others] = settings;
  if (first === undefined) return [[...all]];
  const numberOf = ([result]: Result[]): number => Number(result!.settings.get(first.field));
  // Words give NaN, which `|| 0` turns into a tie.
  return groupedBy([first], all)
    .sort((a, b) => numberOf(a) - numberOf(b) || 0)
    .flatMap((group) => sortedGroups(group, others));
}

/** A measure's columns. There are several if runs define it with different units or descriptions. */
function columnsOf(all: readonly Result[], name: string): MeasureColumn[] {
  const withMeasure = all.filter((each) => valueOf(each, name) !== undefined);
  return [...Map.groupBy(withMeasure, (each) => measureKey(each, name)).values()].map((group) => {
    const means = group.flatMap((each) => valueOf(each, name)!.mean ?? []);
    // The divisor converts from the stored unit to the unit in the title.
    const { title, size: divisor } = measureShown(definitionOf(group[0]!.record, name), means);
    const members = new Set(group);
    const largest = means.reduce((most, mean) => Math.max(most, Math.abs(mean)), 0) / divisor;
    return {
      title,
      has: (each) => members.has(each),
      text: (each) => cellOf(each, name, divisor, decimalsFor(largest, 3)),
    };
  });
}

/** The number of decimal places that shows `value` with this many significant digits. */
function decimalsFor(value: number, digits: number): number {
  if (value === 0) return 0;
  return Math.min(20, Math.max(0, digits - 1 - Math.floor(Math.log10(Math.abs(value)))));
}

/**
 * Formats a mean and its 95 % interval as "10.8 ± 1.0". It uses the column's decimals, or more if two significant
 * digits need them.
 */
function cellOf(result: Result, name: string, divisor: number, columnDecimals: number): string {
  const summary = valueOf(result, name)!;
  if (summary.mean === null) return missingText(result, name);
  const trialCount = result.trials.length;
  // Some times of 0 are shown in words, such as "from the start". For any other value the text is empty.
  const zeroTimeWords = atOnceText(result, name);
  if (summary.count === trialCount && zeroTimeWords !== "") return zeroTimeWords;

  const isShare = definitionOf(result.record, name).unit === "share";
  const shownMean = summary.mean / divisor;
  // For a share close to 100 %, the distance from 100 % decides the digits.
  const significantPart = isShare && shownMean > 99 ? 100 - shownMean : shownMean;
  const decimals = Math.max(columnDecimals, decimalsFor(significantPart, 2));
  const format = (value: number): string => (value / divisor).toFixed(decimals);
  const meanText = format(summary.mean);

  // `summary.count` is the number of trials that have a value.
  const trialsNote = summary.count < trialCount ? ` (${summary.count} of ${trialCount})` : "";
  const isLowerBound = isLeast(result, name);
  if (isLowerBound) return `at least ${meanText}${trialsNote}`;
  const suffix = `${trialsNote}${isCutShort(result, name) ? ", cut short" : ""}`;

  const [low, high] = summary.ci95;
  if (low === null || high === null || low === high) return `${meanText}${suffix}`;
  // An interval that is clamped to the possible values, or asymmetric, cannot be written with ±.
  const [clampedLow, clampedHigh] = possibleInterval(summary, isShare);
  if (clampedLow !== low || clampedHigh !== high || !isCentred(summary.mean, summary.ci95))
    return `${meanText} (${format(clampedLow!)} to ${format(clampedHigh!)})${suffix}`;
  // A narrow interval is rounded up to 1 in the last decimal place, because 0 would claim certainty.
  const halfWidth = Math.max((high - low) / 2, divisor * 10 ** -decimals);
  return `${meanText} ± ${format(halfWidth)}${suffix}`;
}
