/** Picks a common display unit for an axis or column, so that the unit appears only in the title. */
import type { Measure } from "../../../simulator/metrics/common.js";
import { headOf } from "../../measure-words.js";
import type { Setting } from "../results.js";

export interface Shown {
  /** The title, with the unit in brackets. */
  readonly title: string;
  /** The divisor that converts stored values to the display unit. */
  readonly size: number;
}

type UnitScale = readonly [name: string, size: number];

const BYTES = ["B", "KiB", "MiB", "GiB", "TiB"].map((name, power): UnitScale => [
  name,
  1024 ** power,
]);

/** For each stored unit, its display units in ascending order. */
const DISPLAY_UNITS: Readonly<Record<string, readonly UnitScale[]>> = {
  ms: [
    ["µs", 1e-3],
    ["ms", 1],
    ["s", 1e3],
  ],
  ns: [
    ["ns", 1],
    ["µs", 1e3],
    ["ms", 1e6],
  ],
  share: [["%", 0.01]],
  bytes: BYTES,
  "bytes/s": BYTES.map(([name, size]) => [`${name}/s`, size]),
  joules: [["J", 1]],
  "per second": [["1/s", 1]],
  // The labels of these measures already say "per hour".
  "per hour": [["", 1]],
  number: [["", 1]],
};

/** Picks the largest display unit in which the median of the non-zero magnitudes is at least 1. */
function inUnit(label: string, unit: string, values: readonly number[]): Shown {
  const magnitudes = values
    .map(Math.abs)
    .filter((value) => value > 0)
    .sort((a, b) => a - b);
  const median = magnitudes[magnitudes.length >> 1] ?? 1;
  const scales = Object.hasOwn(DISPLAY_UNITS, unit) ? DISPLAY_UNITS[unit]! : [[unit, 1] as const];
  const [name, size] = scales.findLast((scale) => scale[1] <= median) ?? scales[0]!;
  const showsUnit = name !== "" && name !== label.toLowerCase();
  return { title: showsUnit ? `${label} (${name})` : label, size };
}

export function measureShown(measure: Measure, values: readonly number[]): Shown {
  return inUnit(headOf(measure), measure.unit, values);
}

export function settingShown({ field, name, unit }: Setting, values: readonly number[]): Shown {
  return inUnit(name, field === "network.lossRatio" ? "share" : unit, values);
}
