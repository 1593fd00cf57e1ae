/**
 * Helpers for declaring and computing a model's measures. A "cell" is an accumulator that the model fills from all
 * nodes. A "series" has one value for each step of a trial.
 */
import { sum } from "../../shared/statistics/sum.js";
import type { Members } from "../model.js";
import type { MeasureSettings, Parameters } from "../protocol.js";
import type { MeasureText, MeasureUnit } from "../measure-text.js";

/** A measure's text from its unit, its meaning, its good direction, and further entries. */
export function measure(
  unit: MeasureUnit,
  meaning: string,
  better?: "lower" | "higher",
  more?: Partial<MeasureText>,
): MeasureText {
  return { unit, meaning, ...(better === undefined ? {} : { better }), ...more };
}

/** Cells that are summed over all nodes. */
export function sums(
  names: readonly string[],
): { readonly name: string; readonly combine: "sum" }[] {
  return names.map((name) => ({ name, combine: "sum" }));
}

/** Declares an f64 for each name, as a model does for the counters that each shard keeps. */
export function f64s(names: readonly string[]): Members {
  return Object.fromEntries(names.map((name) => [name, "f64"]));
}

/** "bin0", "bin1", … */
export function numbered<Prefix extends string>(
  prefix: Prefix,
  count: number,
): `${Prefix}${number}`[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index}` as const);
}

/**
 * The value of the parameter `name`. `parameters` has only the values, in the order of their declaration.
 * @param declared all parameters of the model, in their order
 */
export function parameterIn<Name extends string>(
  { parameters }: MeasureSettings,
  declared: Readonly<Record<Name, unknown>>,
  name: NoInfer<Name>,
): number {
  return parameters[Object.keys(declared).indexOf(name)]!;
}

/** The values of all parameters by name. `declared` is as for `parameterIn`. */
export function parametersByName<Name extends string>(
  { parameters }: MeasureSettings,
  declared: Readonly<Record<Name, unknown>>,
): Parameters<Name> {
  const entries = Object.keys(declared).map((name, index) => [name, parameters[index]!]);
  return Object.fromEntries(entries) as Parameters<Name>;
}

/** A mean or a share. Without samples it is NaN, never 0, which would look like the best result. */
export function ratio(amount: number, samples: number): number {
  return samples > 0 ? amount / samples : NaN;
}

/** The mean of a series, over the steps that have a value. */
export function meanOf(values: readonly number[] = []): number {
  const known = values.filter(Number.isFinite);
  return ratio(sum(known), known.length);
}

/** The value of a series at the end of a trial; 0 where the trial has no such series. */
export function lastOf(values: readonly number[] = []): number {
  return values.at(-1) ?? 0;
}

/** How much a running total has grown after `step`. */
export function growthAfter(step: number, totals: readonly number[] = []): number {
  return lastOf(totals) - (totals[step] ?? 0);
}

/** The largest value of a series, and at least 0. Steps without a value are skipped. */
export function mostOf(values: readonly number[] = []): number {
  return values.reduce((most, value) => (value > most ? value : most), 0);
}

/** Turns a missing or non-finite number into null, which means that a measure has no value. */
export function finiteOrNull(value = NaN): number | null {
  return Number.isFinite(value) ? value : null;
}

/**
 * Explains that a failover is impossible for lack of a majority.
 * @param deciders a plural noun, such as "masters"
 */
export function noMajority(up: number, all: number, deciders: string): string {
  if (up === 0) return `none of the ${all} ${deciders} is up`;
  return `only ${up} of ${all} ${deciders} ${up === 1 ? "is" : "are"} up, which is not a majority`;
}
