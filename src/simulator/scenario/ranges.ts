/**
 * Expands a sweep. A setting with several values is a "range", and each combination of values is a "variant". For
 * example, { nodes: [10, 100], parameters: { fanout: [2, 3] } } has two ranges and four variants.
 */
import { InputError } from "../../shared/errors.js";
import type { ParameterSpec } from "../../protocols/protocol.js";
import { shown } from "../../shared/check.js";
import { FAULT_FLAGS, type FaultFlag } from "../settings/faults.js";
import type { Settings } from "../settings/setting.js";
import { GROUPS as SETTINGS_BY_GROUP, RUN as TOP_LEVEL_SETTINGS } from "../settings/table.js";
import { formatCount } from "../../shared/units.js";
import type { PlainSettings, ScenarioSettings } from "./schema.js";
import { listInWords } from "../../shared/words.js";

export type Value = number | string | boolean;

/** A setting that takes several values; `field` is its dotted path, such as "parameters.fanout". */
export interface Range {
  readonly field: string;
  readonly values: readonly Value[];
}

/** One combination of values, in the order of the ranges. */
export interface Variant {
  readonly values: readonly Value[];
  readonly settings: PlainSettings;
}

/** A table of more combinations is too long to read, and the results of all trials no longer fit into one file. */
const VARIANTS_MAX = 10_000;

/** The top-level fields that hold a group of settings. Each setting in a group may be a range. */
const GROUP_FIELDS = ["parameters", "network", "environment", "clock", "stop"] as const;

/** Fields whose single value is itself a list, so they are never swept. */
const LIST_FIELDS = ["mix", "goals", "answer"] as const;

export function rangesOf(settings: Partial<ScenarioSettings>): Range[] {
  return Object.entries(settings).flatMap(([name, value]): Range[] => {
    if (LIST_FIELDS.some((field) => field === name)) return [];
    if (isFault(name)) return faultRange(name, settings[name] ?? []);
    if (!GROUP_FIELDS.some((field) => field === name)) return rangeOf(name, value);
    return Object.entries(value as object).flatMap(([key, inner]: [string, unknown]) =>
      rangeOf(`${name}.${key}`, inner),
    );
  });
}

/** Whether the field lists faults of one kind, each as WHO@WHEN. An example is crash: ["leader@5s", "17@60s"]. */
function isFault(name: string): name is FaultFlag {
  return FAULT_FLAGS.some((each) => each === name);
}

/** Whether one entry of a fault field has several faults, separated by commas: "leader@5s,followers:1@5s". */
function hasAlternatives(entry: string): boolean {
  return /@.*,.*@/.test(entry);
}

/**
 * All entries of a fault field happen in the same trial, so their list is not a range. Instead, one entry may have
 * alternatives, and these are the values of the range.
 */
function faultRange(field: FaultFlag, entries: readonly string[]): Range[] {
  const [sweptEntry, secondSweptEntry] = entries.filter(hasAlternatives);
  if (sweptEntry === undefined) return [];
  if (secondSweptEntry !== undefined) {
    throw new InputError(
      `only one ${field} may list variants, got ${shown(sweptEntry)} and ${shown(secondSweptEntry)}`,
    );
  }
  const alternatives = sweptEntry.split(",").map((text) => text.trim());
  return rangeOf(field, alternatives);
}

/** Returns one range if `value` is a list of values, and otherwise none. */
function rangeOf(field: string, value: unknown): Range[] {
  // An empty list, such as `outages: []`, or a list of mappings is a single value, not a range.
  if (!Array.isArray(value) || value.length === 0) return [];
  if (value.some((each) => typeof each === "object")) return [];
  return [{ field, values: [...new Set(value as readonly Value[])] }];
}

/**
 * Every combination; the first range varies slowest.
 * @throws InputError when there are more than VARIANTS_MAX
 */
export function variantsOf(settings: Partial<ScenarioSettings>): Variant[] {
  const ranges = rangesOf(settings);
  checkVariants(ranges.reduce((product, { values }) => product * values.length, 1));
  let combinations: Value[][] = [[]];
  for (const { values } of ranges) {
    combinations = combinations.flatMap((earlier) => values.map((value) => [...earlier, value]));
  }
  return combinations.map((values) => ({ values, settings: withValues(settings, ranges, values) }));
}

/** @throws InputError when a sweep has too many combinations */
export function checkVariants(count: number): void {
  if (count <= VARIANTS_MAX) return;
  throw new InputError(
    `a sweep can have at most ${formatCount(VARIANTS_MAX)} combinations, got ${formatCount(count)}`,
  );
}

/** The settings of one variant: each range is replaced by the value at the same index. */
function withValues(
  settings: Partial<ScenarioSettings>,
  ranges: readonly Range[],
  values: readonly Value[],
): PlainSettings {
  const result: Record<string, unknown> = { ...settings };
  for (const [index, { field }] of ranges.entries()) {
    const value = values[index];
    if (isFault(field)) {
      result[field] = settings[field]!.map((entry) => (hasAlternatives(entry) ? value : entry));
      continue;
    }
    const { group, key } = splitField(field);
    if (group === undefined) result[key] = value;
    else result[group] = { ...(result[group] as object), [key]: value };
  }
  return result;
}

/** "network.degree" has the group "network" and the key "degree". A top-level field, such as "nodes", has no group. */
function splitField(field: string): { readonly group?: string; readonly key: string } {
  const [first = "", second] = field.split(".");
  return second === undefined ? { key: first } : { group: first, key: second };
}

/** The values as text: "1 to 8", "0, 0.05 and 0.2", "1,000 and 100,000". */
export function valuesText(values: readonly Value[]): string {
  const texts = values.map((value) =>
    typeof value === "number" && value >= 1000 && Number.isInteger(value)
      ? formatCount(value)
      : String(value),
  );
  const areConsecutive =
    values.length > 2 && values.every((value, index) => value === Number(values[0]) + index);
  if (areConsecutive) return `${texts[0]} to ${texts.at(-1)}`;
  return listInWords(texts);
}

/** Heading of a setting in a table: the name of its flag or parameter, and its unit. */
export function rangeTitle(
  field: string,
  parameters: Readonly<Record<string, ParameterSpec>>,
): { readonly name: string; readonly unit: string } {
  const name = field.replace(/.*\./, "");
  if (field.startsWith("parameters.")) return { name, unit: parameters[name]?.unit ?? "" };
  const { group, key } = splitField(field);
  const declarations: Settings =
    group === undefined
      ? TOP_LEVEL_SETTINGS
      : (SETTINGS_BY_GROUP[group as keyof typeof SETTINGS_BY_GROUP] ?? {});
  const setting = declarations[key];
  // "--coverage <share>" -> "coverage".
  const flag = /^--([\w-]+)/.exec(setting?.flag ?? "")?.[1];
  const unit = setting?.kind === "number" ? setting.range.unit : undefined;
  return { name: flag ?? name, unit: unit ?? "" };
}
