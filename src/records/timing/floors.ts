/**
 * Noise floors: the smallest change of a benchmark that counts as real. They come from A/A runs, which compare two
 * builds of the same commit on one class of machine. A floor is three robust standard deviations of ln(head / base).
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { median } from "../../shared/statistics/quantile.js";
import { readTextFile } from "../../shared/text/file.js";

/** Fewer values are not enough to estimate a spread. */
const FLOOR_VALUES_MIN = 10;
const FLOOR_VALUES_MAX = 1000;
/** Converts a median absolute deviation to the standard deviation of a normal distribution. */
const MAD_TO_SD = 1.4826;

const schema = z.strictObject({
  /** The class of machine on which the runs were made. Other classes have other floors. */
  class: z.string(),
  /** By benchmark id: ln(head / base) of each A/A run, oldest first. */
  rows: z.record(z.string(), z.array(z.number()).max(FLOOR_VALUES_MAX)),
});

export type Floors = z.infer<typeof schema>;

export function parseFloors(name: string, text: string): Floors {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    throw new InputError(`${name} is not a noise floor file: create one with hearsay calibrate`);
  }
}

/** The file with the floors of one class of machine. */
export function floorsFile(folder: string, environmentClass: string): string {
  return join(folder, `floors-${environmentClass}.json`);
}

/**
 * The noise that `hearsay calibrate` measured in this class of environment, or null if there is none.
 * @param machineClass the class with the kind of memory pages, which that of a user's benchmarks leaves out
 */
export function readFloors(
  folder: string,
  environmentClass: string,
  machineClass = environmentClass,
): Floors | null {
  // Version 1.4.0 stored those of a user's benchmarks under the machine's class.
  for (const wanted of new Set([environmentClass, machineClass])) {
    // Early versions wrote one floors.json, for the class that was measured last.
    for (const file of [floorsFile(folder, wanted), join(folder, "floors.json")]) {
      if (!existsSync(file)) continue;
      const floors = parseFloors(shown(file), readTextFile(file));
      if (floors.class === wanted) return floors;
    }
  }
  return null;
}

/**
 * The floor of a benchmark as a relative change: 0.02 is 2 %. It is `minimum` when past runs give a lower floor or too
 * few values.
 */
export function floorOf(floors: Floors | null, id: string, minimum: number): number {
  const past = pastOf(floors, id);
  if (past.length < FLOOR_VALUES_MIN) return minimum;
  const centre = median(past);
  const medianAbsoluteDeviation = median(past.map((value) => Math.abs(value - centre)));
  const logFloor = 3 * MAD_TO_SD * medianAbsoluteDeviation;
  return Math.max(minimum, Math.expm1(logFloor));
}

/** Returns the floors with one more A/A run. Beyond FLOOR_VALUES_MAX, the oldest values are dropped. */
export function withRun(
  floors: Floors | null,
  environmentClass: string,
  logRatios: readonly (readonly [id: string, logRatio: number])[],
): Floors {
  const rows = new Map(Object.entries(floors?.rows ?? {}));
  for (const [id, logRatio] of logRatios) {
    rows.set(id, [...pastOf(floors, id), logRatio].slice(-FLOOR_VALUES_MAX));
  }
  return { class: environmentClass, rows: Object.fromEntries(rows) };
}

/** A benchmark's past log ratios. It uses hasOwn, because a benchmark may have an id such as "constructor". */
function pastOf(floors: Floors | null, id: string): readonly number[] {
  return floors !== null && Object.hasOwn(floors.rows, id) ? floors.rows[id]! : [];
}
