/** A results table for publication: the settings that vary, then the measures. Units appear in the column headers. */
import { InputError } from "../../../shared/errors.js";
import { isCentred, possibleInterval } from "../../../simulator/metrics/summary.js";
import type { GroupedTable } from "../../formats/latex.js";
import type { Column, Table } from "../../table.js";
import { groupedBy, type Setting } from "../results.js";
import { meansCaption } from "../run/tables/ranking.js";
import { isCutShort } from "../run/answer/run-facts.js";
import { measureKey } from "../run/questions/wording.js";
import { atOnceText, isLeast, missingText, textOf, valueOf } from "../run/values.js";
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
  readonly has: (result: Result) => boolean;
  readonly text: (result: Result) => string;
}

/** With --x, the table shows a single measure, with one column per value of that setting. */
export function paperTable(results: Results, choice: Choice): GroupedTable {
  const { all } = results;
  const by = (choice.by ?? []).map((each) => findSetting(results, "--by", each));
  const x = choice.x === undefined ? undefined : findSetting(results, "--x", choice.x);
  const measures = chosenMeasures(results, choice.measure).flatMap((name) => columnsOf(all, name));
  const counts = new Set(all.map(({ trials }) => trials.length));
  const caption = meansCaption(counts.size === 1 ? all[0]!.trials.length : undefined);
  const chosen = distinguishingSettings(results, x === undefined ? by : [x, ...by]).filter(
    (each) => each !== x,
  );
  const settings = chosen.length > 0 ? chosen : [findSetting(results, "--by", "scenario")];
  const rows = sortedGroups(all, settings);
  const heads = settings.map((setting): Column => {
    const isNumber = typeof all[0]!.settings.get(setting.field) === "number";
    return { title: setting.name, align: isNumber ? "right" : "left" };
  });
  const table = (columns: readonly MeasureColumn[]): Table => ({
    caption,
    columns: [...heads, ...columns.map(({ title }): Column => ({ title, align: "right" }))],
    rows: rows.map((row) => [
      ...settings.map((setting) => settingText(setting, row[0]!)),
      ...columns.map(({ has, text }) => row.filter(has).map(text)[0] ?? "–"),
    ]),
  });
  if (x === undefined) return table(measures);
  const [first] = measures;
  if (first === undefined || (choice.measure ?? []).length > 1 || !all.every(first.has))
    throw new InputError(
      "with --x, a table requires a single --measure that all runs report in the same unit",
    );
  // With --x: one column per value of x, under a shared heading that starts after the setting columns.
  const columns = sortedGroups(all, [x]).map((columnResults) => ({
    title: labelOf([x], columnResults[0]!),
    has: (result: Result) => columnResults.includes(result),
    text: first.text,
  }));
  return { ...table(columns), group: { title: first.title, first: settings.length } };
}

/**
 * Groups results with equal settings, and sorts the groups by those settings. Numbers ascend, and words
 * keep their order.
 */
function sortedGroups(all: readonly Result[], settings: readonly Setting[]): Result[][] {
  const [first, ...others] = settings;
  if (first === undefined) return [[...all]];
  const numberOf = ([result]: Result[]): number => Number(result!.settings.get(first.field));
  return groupedBy([first], all)
    .sort((a, b) => numberOf(a) - numberOf(b) || 0)
    .flatMap((group) => sortedGroups(group, others));
}

/** A measure's columns. There are several if runs define it with different units or descriptions. */
function columnsOf(all: readonly Result[], name: string): MeasureColumn[] {
  const withMeasure = all.filter((each) => valueOf(each, name) !== undefined);
  return [...Map.groupBy(withMeasure, (each) => measureKey(each, name)).values()].map((group) => {
    const means = group.flatMap((each) => valueOf(each, name)!.mean ?? []);
    const { title, size } = measureShown(textOf(group[0]!.record, name), means);
    const members = new Set(group);
    const largest = means.reduce((most, mean) => Math.max(most, Math.abs(mean)), 0) / size;
    return {
      title,
      has: (each) => members.has(each),
      text: (each) => cellOf(each, name, size, decimalsFor(largest, 3)),
    };
  });
}

/** The number of decimal places that shows `value` with this many significant digits. */
function decimalsFor(value: number, digits: number): number {
  if (value === 0) return 0;
  return Math.min(20, Math.max(0, digits - 1 - Math.floor(Math.log10(Math.abs(value)))));
}

/**
 * Formats a cell as "10.8 ± 1.0", using the column's decimals, or more if needed for two significant digits.
 * @param size the divisor from the stored unit to the column's unit
 */
function cellOf(result: Result, name: string, size: number, columnDecimals: number): string {
  const summary = valueOf(result, name)!;
  if (summary.mean === null) return missingText(result, name);
  if (summary.count === result.trials.length && atOnceText(result, name) !== "")
    return atOnceText(result, name);
  const isShare = textOf(result.record, name).unit === "share";
  const mean = summary.mean / size;
  // For a share close to 100 %, the distance from 100 % decides the digits.
  const decimals = Math.max(
    columnDecimals,
    decimalsFor(isShare && mean > 99 ? 100 - mean : mean, 2),
  );
  const format = (value: number): string => (value / size).toFixed(decimals);
  const [low, high] = summary.ci95;
  const [clampedLow, clampedHigh] = possibleInterval(summary, isShare);
  const { length } = result.trials;
  const trialsNote = summary.count < length ? ` (${summary.count} of ${length})` : "";
  if (isLeast(result, name)) return `at least ${format(summary.mean)}${trialsNote}`;
  const suffix = `${trialsNote}${isCutShort(result, name) ? ", cut short" : ""}`;
  if (low === null || high === null || low === high) return `${format(summary.mean)}${suffix}`;
  // An interval that is clamped to the possible values, or asymmetric, cannot be written with ±.
  if (clampedLow !== low || clampedHigh !== high || !isCentred(summary.mean, summary.ci95))
    return `${format(summary.mean)} (${format(clampedLow!)} to ${format(clampedHigh!)})${suffix}`;
  // A narrow interval is rounded up: 0 would claim certainty.
  const half = Math.max((high - low) / 2, size * 10 ** -decimals);
  return `${format(summary.mean)} ± ${format(half)}${suffix}`;
}
