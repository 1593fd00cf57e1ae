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

interface DisplayUnit {
  /** Empty if the title needs no unit. */
  readonly symbol: string;
  /** How many of the stored unit make one of this unit. */
  readonly size: number;
}

const BYTES = ["B", "KiB", "MiB", "GiB", "TiB"].map((symbol, power): DisplayUnit => {
  return { symbol, size: 1024 ** power };
});

/** For each stored unit, its display units in ascending order. */
const DISPLAY_UNITS: Readonly<Record<string, readonly DisplayUnit[]>> = {
  ms: [
    { symbol: "µs", size: 1e-3 },
    { symbol: "ms", size: 1 },
    { symbol: "s", size: 1e3 },
  ],
  ns: [
    { symbol: "ns", size: 1 },
    { symbol: "µs", size: 1e3 },
    { symbol: "ms", size: 1e6 },
  ],
  // A share is stored as a fraction of 1.
  share: [{ symbol: "%", size: 0.01 }],
  bytes: BYTES,
  "bytes/s": BYTES.map(({ symbol, size }) => ({ symbol: `${symbol}/s`, size })),
  joules: [{ symbol: "J", size: 1 }],
  "per second": [{ symbol: "1/s", size: 1 }],
  // The labels of these measures already say "per hour".
  "per hour": [{ symbol: "", size: 1 }],
  number: [{ symbol: "", size: 1 }],
};

/** Picks the largest display unit in which the median of the non-zero magnitudes is at least 1. */
function inUnit(label: string, storedUnit: string, values: readonly number[]): Shown {
  const magnitudes = values
    .map(Math.abs)
    .filter((value) => value > 0)
    .sort((a, b) => a - b);
  const median = magnitudes[Math.floor(magnitudes.length / 2)] ?? 1;
  const candidates = Object.hasOwn(DISPLAY_UNITS, storedUnit)
    ? DISPLAY_UNITS[storedUnit]!
    : [{ symbol: storedUnit, size: 1 }];
  const { symbol, size } = candidates.findLast((each) => each.size <= median) ?? candidates[0]!;
  // A title such as "Rounds (rounds)" would say the same thing twice.
  const showsUnit = symbol !== "" && symbol !== label.toLowerCase();
  return { title: showsUnit ? `${label} (${symbol})` : label, size };
}

/** The title and unit for showing these values of a measure. */
export function measureShown(measure: Measure, values: readonly number[]): Shown {
  return inUnit(headOf(measure), measure.unit, values);
}

/** The title and unit for showing these values of a setting. Packet loss is shown in per cent. */
export function settingShown({ field, name, unit }: Setting, values: readonly number[]): Shown {
  return inUnit(name, field === "network.lossRatio" ? "share" : unit, values);
}
