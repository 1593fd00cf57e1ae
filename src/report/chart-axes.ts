/** Builds chart axes: chooses a linear or log scale, and rounds the bounds. */
import { AXIS_MARGIN, type Axis } from "./chart.js";
import type { Format } from "./format.js";

/** An axis of relative changes. */
export interface ChangeAxis extends Axis {
  /** What a change of 0 stands for. Each tick then shows that value too. */
  readonly absolute?: { readonly atZero: number; readonly format: Format };
}

/** Values further apart than this factor need a log scale. */
export const LINEAR_FACTOR_MAX = 20;

/** The smallest ratio that counts as "about double". */
const DOUBLING_FACTOR_MIN = 1.8;

/** Whether there are at least three values, each about double the previous one or more. These suit a log scale. */
export function isDoubling(values: readonly number[]): boolean {
  const sorted = [...new Set(values)].sort((a, b) => a - b);
  const doublesPrevious = (value: number, index: number): boolean =>
    index === 0 || value >= DOUBLING_FACTOR_MIN * sorted[index - 1]!;
  return sorted.length >= 3 && sorted[0]! > 0 && sorted.every(doublesPrevious);
}

/** Bounds for a log axis: the range of the values plus a small margin, rounded outwards. 3 to 70 gives 2 to 100. */
export function logBounds(values: readonly number[]): { min: number; max: number } {
  const low = Math.min(...values) / AXIS_MARGIN;
  const high = Math.max(...values) * AXIS_MARGIN;
  return { min: roundLog(low, "down"), max: roundLog(high, "up") };
}

/** Rounds to 1, 2 or 5 times a power of ten. */
export function roundLog(value: number, direction: "down" | "up"): number {
  const power = 10 ** Math.floor(Math.log10(value));
  const steps = [1, 2, 5, 10];
  const step =
    direction === "up"
      ? steps.find((each) => each * power >= value)!
      : steps.findLast((each) => each * power <= value)!;
  return Number((step * power).toPrecision(3));
}

/** Bounds for a linear axis of about twelve steps, with margins. A step is 1, 2 or 5 times a power of ten. */
export function roundEnds(low: number, high: number): [number, number] {
  const range = high > low ? high - low : Math.max(Math.abs(low), 1e-9);
  const roughStep = range / 10;
  const power = 10 ** Math.floor(Math.log10(roughStep));
  // The factor 0.999 tolerates rounding errors.
  const step = power * [1, 2, 5, 10].find((each) => each * power >= roughStep * 0.999)!;
  // Leave at least a quarter of a step free at each end.
  const ends = [Math.floor(low / step - 0.25) * step, Math.ceil(high / step + 0.25) * step];
  return ends.map((end) => Number(end.toPrecision(6))) as [number, number];
}

/** A log axis with round ends around the values. */
export function logAxis(label: string, format: Format, values: readonly number[]) {
  return { label, format, scale: "log", ...logBounds(values) } as const;
}

/**
 * A log axis from the smallest to the largest value.
 * @param margin the factor by which to extend both ends
 */
export function spanAxis(label: string, format: Format, values: readonly number[], margin = 1) {
  const min = Math.min(...values) / margin;
  const max = Math.max(...values) * margin;
  return { label, format, scale: "log", min, max } as const;
}

/** A linear axis that starts at 0. */
export function zeroAxis(label: string, format: Format): Axis {
  return { label, format, scale: "linear", min: 0 };
}

/** From 0 to 100 %. */
export function shareAxis(label: string): Axis {
  return { ...zeroAxis(label, "percent"), max: 1 };
}

/** A log axis if the values are far apart, else a linear one from 0. */
export function fittingAxis(label: string, format: Format, values: readonly number[]) {
  const least = Math.min(...values);
  const most = Math.max(...values);
  return least > 0 && most / least > LINEAR_FACTOR_MAX
    ? logAxis(label, format, values)
    : { ...zeroAxis(label, format), max: Math.max(1e-9, most) * AXIS_MARGIN };
}

/** The axis label, with "log scale" appended where that applies. */
export function axisTitleOf({ label, scale }: Axis): string {
  return scale === "log" ? `${label}, log scale` : label;
}
