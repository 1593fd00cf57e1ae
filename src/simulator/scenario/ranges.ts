/** Expands a sweep. A setting with several values is a "range", and each combination of values is a "variant". */
import { InputError } from "../../shared/errors.js";
import type { ParameterSpec } from "../../protocols/protocol.js";
import { shown } from "../../shared/check.js";
import { FAULT_NAMES, type FaultFlag } from "../settings/faults.js";
import type { Settings } from "../settings/setting.js";
import { GROUPS as TABLES, RUN } from "../settings/table.js";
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

/** Mappings whose fields may be lists; a list of mappings, such as outages, is one value. */
const GROUPS = ["parameters", "network", "environment", "clock", "stop"] as const;

/** Fields whose single value is itself a list, so they are never swept. */
const LISTS = ["mix", "goals", "answer"] as const;

export function rangesOf(settings: Partial<ScenarioSettings>): Range[] {
  return Object.entries(settings).flatMap(([name, value]): Range[] => {
    if (LISTS.some((list) => list === name)) return [];
    if (isFault(name)) return faultRange(name, settings[name] ?? []);
    if (!GROUPS.some((group) => group === name)) return rangeOf(name, value);
    return Object.entries(value as object).flatMap(([key, inner]: [string, unknown]) =>
      rangeOf(`${name}.${key}`, inner),
    );
  });
}

function isFault(name: string): name is FaultFlag {
  return FAULT_NAMES.some((each) => each === name);
}

/** "leader@5s,followers:1@5s" has two variants. */
function hasVariants(text: string): boolean {
  return /@.*,.*@/.test(text);
}

function faultRange(field: FaultFlag, texts: readonly string[]): Range[] {
  const [firstList, secondList] = texts.filter(hasVariants);
  if (secondList !== undefined) {
    throw new InputError(
      `only one ${field} may list variants, got ${shown(firstList)} and ${shown(secondList)}`,
    );
  }
  return rangeOf(
    field,
    firstList?.split(",").map((text) => text.trim()),
  );
}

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
  const combinations = ranges.reduce<Value[][]>(
    (before, { values }) => before.flatMap((head) => values.map((value) => [...head, value])),
    [[]],
  );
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
  const plain: Record<string, unknown> = { ...settings };
  ranges.forEach(({ field }, index) => {
    if (isFault(field)) {
      plain[field] = settings[field]!.map((text) => (hasVariants(text) ? values[index] : text));
      return;
    }
    const [outer = "", inner] = field.split(".");
    plain[outer] =
      inner === undefined ? values[index] : { ...(plain[outer] as object), [inner]: values[index] };
  });
  return plain;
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
  // A top-level field, such as "nodes", has no group.
  const [group, key = ""] = field.includes(".") ? field.split(".") : ["", field];
  const table: Settings = group === "" ? RUN : (TABLES[group as keyof typeof TABLES] ?? {});
  const setting = table[key];
  // The flag's name, without its dashes and its argument.
  const flag = /^--([\w-]+)/.exec(setting?.flag ?? "")?.[1];
  return { name: flag ?? name, unit: setting?.kind === "number" ? (setting.range.unit ?? "") : "" };
}
