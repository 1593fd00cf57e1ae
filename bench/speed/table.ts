/** A measured table of `npm run bench`: its cells, and its text in a terminal and in Markdown. */
import type * as Intervals from "../../src/shared/statistics/interval.js";
import { loadBuilt, median } from "../built.ts";

export interface Sizes {
  /** Each table has its own default. */
  readonly nodes: number | undefined;
  /** How often all sides of a comparison are run, one after the other. */
  readonly pairs: number;
}

export interface Table {
  /** What was measured, and the unit. */
  readonly caption: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Markdown for the README's part of the same name. */
  readonly summary?: string;
  /** Markdown that the docs show in place of a long table. */
  readonly excerpt?: string;
  /** Writes the other files that come from this measurement. */
  readonly writeFiles?: () => void;
}

/** A side that was not measured has NaN. */
const NONE = "-";

/** For captions: "median of 5 runs". */
export function runsText(runs: number): string {
  return runs === 1 ? "single run" : `median of ${runs} runs`;
}

/** Runs each side once, in reverse order on odd turns. Two turns make the mirrored order that cancels drift. */
export function inTurn<Name extends string, Result>(
  turn: number,
  sides: Record<Name, () => Result>,
): Record<Name, Result> {
  const names = Object.keys(sides) as Name[];
  const order = turn % 2 === 0 ? names : names.toReversed();
  return Object.fromEntries(order.map((name) => [name, sides[name]()])) as Record<Name, Result>;
}

export function count(value: number): string {
  return Math.round(value).toLocaleString("en-US");
}

/** The median, with at least two digits. */
export function figure(values: readonly number[]): string {
  const value = median(values);
  if (!Number.isFinite(value)) return NONE;
  return value >= 10 ? count(value) : value.toFixed(value >= 1 ? 1 : 2);
}

function quotients(a: readonly number[], b: readonly number[]): number[] {
  return a.map((value, i) => value / b[i]!);
}

/** The median of the quotients of pairs, and their range. */
export function ratio(a: readonly number[], b: readonly number[]): string {
  const values = quotients(a, b);
  if (values.length === 0 || !values.every(Number.isFinite)) return NONE;
  const show = (value: number): string => value.toFixed(median(values) < 2 ? 2 : 1);
  return `${show(median(values))} (${show(Math.min(...values))} to ${show(Math.max(...values))})`;
}

/** Loads a function like `ratio`, which gives the geometric mean of the quotients and its 95 % interval. */
export async function loadRatioWithInterval(): Promise<typeof ratio> {
  const { pairedRatio } = await loadBuilt<typeof Intervals>("statistics/interval.js");
  return (a, b) => {
    const found = pairedRatio(a, b);
    return found === null ? NONE : withInterval(found);
  };
}

function withInterval(found: {
  ratio: number;
  ci95: readonly [number | null, number | null];
}): string {
  const show = (value: number): string => value.toFixed(found.ratio < 2 ? 2 : 1);
  const [low, high] = found.ci95;
  const interval = low === null || high === null ? "" : ` (${show(low)} to ${show(high)})`;
  return show(found.ratio) + interval;
}

export function plainText({ caption, head, rows }: Table): string {
  const all = [head, ...rows].map((cells) => cells.map((cell) => cell.replaceAll("`", "")));
  const widths = head.map((_, column) => Math.max(...all.map((cells) => cells[column]!.length)));
  const pad = (cell: string, column: number): string =>
    column === 0 ? cell.padEnd(widths[0]!) : cell.padStart(widths[column]!);
  return `\n${caption}\n${all.map((cells) => cells.map(pad).join("  ")).join("\n")}`;
}

export function markdown({ caption, head, rows }: Table): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const rule = `|---|${"--:|".repeat(head.length - 1)}`;
  return [caption, "", line(head), rule, ...rows.map(line)].join("\n");
}
