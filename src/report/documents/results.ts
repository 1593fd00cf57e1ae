/** Groups, labels and orders results by their settings. A result is a run, or one combination of a sweep. */
import type { ScenarioRecord } from "../../records/run/record.js";
import type { SweptSetting } from "../../records/sweep/record.js";
import { formatCount, formatDuration, MS_PER_MINUTE } from "../../shared/units.js";
import { formatValue } from "../format.js";
import type { Measured } from "./run/values.js";

/** One value of a setting. */
export type Value = SweptSetting["values"][number];
/** A setting that differs between results. `field` is its path in the scenario, and `name` is what readers see. */
export type Setting = Omit<SweptSetting, "values">;
type Field = Pick<Setting, "field">;
type Named = Pick<Setting, "field" | "name"> & { readonly unit?: string };

export interface Result extends Measured {
  /** The value of each setting, keyed by its field, such as "network.lossRatio". */
  readonly settings: ReadonlyMap<string, Value>;
}

/** The name of the choice that a setting selects: "rotating" for "parameters.filter". Undefined for other settings. */
export function choiceAt(field: string, { choices = {} }: ScenarioRecord): string | undefined {
  return Object.entries(choices).find(([name]) => field === `parameters.${name}`)?.[1];
}

/** Groups results that share the values of these settings, in order of first occurrence. */
export function groupedBy<R extends Result>(by: readonly Field[], all: readonly R[]): R[][] {
  const keyOf = ({ settings }: R): string =>
    JSON.stringify(by.map(({ field }) => settings.get(field)));
  return [...Map.groupBy(all, keyOf).values()];
}

/** The value of a numeric setting. */
export const numberAt = ({ field }: Field, { settings }: Result): number =>
  Number(settings.get(field));

/** Sorts results by a numeric setting. */
export function inOrder<R extends Result>(along: Field, results: readonly R[]): R[] {
  return results.toSorted((a, b) => numberAt(along, a) - numberAt(along, b));
}

/** The points for plotting a value against a setting. Results without a value are skipped. */
export function pointsAlong<R extends Result>(
  along: Field,
  results: readonly R[],
  valueOf: (result: R) => number | null,
): [x: number, y: number][] {
  return inOrder(along, results).flatMap((each) => {
    const value = valueOf(each);
    return value === null ? [] : [[numberAt(along, each), value]];
  });
}

/** A value without the name of its setting: "5 %", "750 ms", "9,600". */
export function bareValue({ field, unit }: Named, value: Value): string {
  if (typeof value !== "number") return String(value);
  if (field === "network.lossRatio") return formatValue(value, "percent");
  if (field === "nodes") return formatCount(value);
  if (unit === "bytes") return `${value} B`;
  return unit === "ms" ? exactDuration(value) : String(value);
}

/** Uses a unit above milliseconds only if no rounding is needed, so that distinct values stay distinct. */
function exactDuration(ms: number): string {
  return ms >= 1000 && ms % resolutionMs(ms) === 0 ? formatDuration(ms) : `${ms} ms`;
}

/** The step that formatDuration shows without rounding at this size: "1.3 s", "2 min 5 s", "18 h 27 min". */
function resolutionMs(ms: number): number {
  if (ms < MS_PER_MINUTE) return 100;
  return ms < 120 * MS_PER_MINUTE ? 1000 : MS_PER_MINUTE;
}

/** "fanout 3", "5 % loss", "9,600 nodes"; with a second value "fanout 3 to 5". */
export function valueWords(setting: Named, ...values: readonly Value[]): string {
  const text = values.map((value) => bareValue(setting, value)).join(" to ");
  if (setting.field === "network.lossRatio") return `${text} loss`;
  if (["scenario", "protocol"].includes(setting.field)) return text;
  if (setting.field === "workers") return `${text} ${text === "1" ? "worker" : "workers"}`;
  return setting.field === "nodes" ? `${text} nodes` : `${setting.name} ${text}`;
}

/** The values that a result has for some settings: "push", "5 % loss". */
export function wordsOf(settings: readonly Setting[], result: Pick<Result, "settings">): string[] {
  return settings.flatMap((setting) => {
    const value = result.settings.get(setting.field);
    return value === undefined ? [] : valueWords(setting, value);
  });
}
