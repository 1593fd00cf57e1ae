/** Number and text formatting shared by tables and charts. */
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatNodes,
  formatShare,
  trimmed,
} from "../shared/units.js";

/**
 * "percent" takes a fraction from 0 to 1, and "change" a signed fraction (0.03 is +3 %). "nodes" abbreviates, as
 * in 1e6. "milliseconds" prints no unit, for axes whose label gives it.
 */
export type Format =
  | "count"
  | "nodes"
  | "number"
  | "percent"
  | "duration"
  | "milliseconds"
  | "bytes"
  | "nanoseconds"
  | "ratio"
  | "change";

export function formatValue(value: number | null | undefined, format: Format): string {
  if (value === null || value === undefined) return "–";
  switch (format) {
    case "count":
    case "milliseconds":
      return Number.isInteger(value) || Math.abs(value) >= 100
        ? formatCount(value)
        : trimmed(value);
    case "nodes":
      return formatNodes(value);
    case "number":
      return trimmed(value);
    case "percent":
      return isTinyShare(value, format) ? tinyShareText(value) : formatShare(value);
    case "duration":
      return formatDuration(value);
    case "bytes":
      return formatBytes(value);
    case "nanoseconds": {
      // Rounded before its unit is chosen: "1 ms", not "1,000 µs".
      const ns = Number(value.toPrecision(3));
      return ns < 1000 ? `${trimmed(ns)} ns` : formatDuration(ns / 1e6);
    }
    case "ratio":
      return `${trimmed(value)}×`;
    case "change":
      return formatChange(value);
  }
}

/** Below 0.0001 %, a reader would have to count zeros. */
const PERCENT_SHARE_MIN = 1e-6;
/** A smaller share is usually a rounding error. It keeps its exponent, which is shorter than the words. */
const WORDED_SHARE_MIN = 1e-12;
const LARGE_NUMBERS = ["million", "billion", "trillion"];

/** Whether a value is shown as "8.4 per billion". That has no unit for a "±", so its interval is shown by its ends. */
export function isTinyShare(value: number, format: Format): boolean {
  return format === "percent" && value >= WORDED_SHARE_MIN && value < PERCENT_SHARE_MIN;
}

/** The first of million, billion and trillion of which a tiny share is at least 0.1, and a share's text in that unit. */
function perLargeNumber(share: number) {
  const countAt = (value: number, at: number): number =>
    Number((value * 1000 ** (at + 2)).toPrecision(2));
  const at = LARGE_NUMBERS.findIndex((_, index) => countAt(share, index) >= 0.1);
  return { word: LARGE_NUMBERS[at]!, textOf: (value: number) => trimmed(countAt(value, at)) };
}

function tinyShareText(share: number): string {
  const { word, textOf } = perLargeNumber(share);
  return `${textOf(share)}\u00a0per\u00a0${word}`;
}

/** The interval that follows a tiny share, in its unit: "(0.2 to 1.8)". Empty if its ends look the same. */
export function tinyShareInterval(share: number, low: number, high: number): string {
  const { textOf } = perLargeNumber(share);
  const from = textOf(Math.max(0, low));
  const to = textOf(high);
  return from === to ? "" : `(${from} to ${to})`;
}

/** "+3.1 %": two decimals below 10 %, with a minus that lines up with the plus. */
function formatChange(share: number): string {
  const percent = Math.abs(share) * 100;
  const text = percent >= 10 ? trimmed(percent) : String(Number(percent.toFixed(2)));
  const sign = share < 0 ? "−" : "+";
  return `${text === "0" ? "" : sign}${text}\u00a0%`;
}

/** "2.1× to 3.4×"; "–" without both ends. */
export function formatRange(ends: readonly (number | null)[] | undefined, format: Format): string {
  return ends === undefined || ends.includes(null)
    ? "–"
    : ends.map((end) => formatValue(end, format)).join(" to ");
}

/**
 * "10.4 s ± 0.61".
 * @param half half the width of the mean's confidence interval
 */
export function formatMean(mean: number, half: number, format: Format): string {
  const text = formatValue(mean, format);
  if (half <= 0) return text;
  return isTinyShare(mean, format)
    ? `${text} ${tinyShareInterval(mean, mean - half, mean + half)}`.trim()
    : `${text} ± ${halfText(mean, half, format)}`;
}

/** An interval's half-width as a bare number, in the unit in which the mean is shown. Below 100 it has two digits. */
export function halfText(mean: number, half: number, format: Format): string {
  const numberAndUnit = /^([\d.,]+)(\D*)$/.exec(formatValue(mean, format));
  const shown = Number(numberAndUnit?.[1]?.replaceAll(",", ""));
  if (numberAndUnit === null || !(shown > 0)) return formatValue(half, format);
  // shown / mean is the unit conversion that formatValue applied, such as 0.001 from ms to s.
  const scaled = half * (shown / mean);
  return scaled >= 100 ? formatCount(scaled) : String(Number(scaled.toPrecision(2)));
}

/** A half-width below this share of its mean is negligible, and is not printed. */
const HALF_WIDTH_SHARE_MIN = 1e-4;
/** The factors by which formatValue may convert a value: none, to percent, to a time unit, and to KiB ... PiB. */
const UNIT_FACTORS = [1, 100, 1000, 1e-3, 1e-6, ...[1, 2, 3, 4, 5].map((power) => 1024 ** -power)];

/**
 * Rounds a mean to the precision of its interval: 7.93 s and 0.82 s become "7.9 s" and "0.8". The half-width keeps
 * one significant digit, or two if the first is 1. Without an interval, the mean keeps up to three.
 * @param half the interval's half-width, or null if unknown
 */
export function formatRounded(
  mean: number,
  half: number | null,
  format: Format,
): readonly [value: string, half: string] {
  const text = formatValue(mean, format);
  const numberAndUnit = /^(-?[\d.,]+)(\D*)$/.exec(text);
  if (half === null || half <= 0 || mean === 0 || numberAndUnit === null) return [text, ""];
  // Omit a negligible half-width, except for a share: close to 100 %, the last digits matter.
  if (format !== "percent" && half < HALF_WIDTH_SHARE_MIN * Math.abs(mean)) return [text, ""];
  const [, digits, unit] = numberAndUnit;
  const factor = unitFactorOf(mean, Number(digits!.replaceAll(",", "")));
  if (factor === undefined) return [text, formatValue(half, format)];
  const scaledHalf = half * factor;
  const decimals = decimalsOfHalfWidth(scaledHalf);
  const round = (value: number): string =>
    decimals === 0 ? formatCount(value) : value.toFixed(Math.min(decimals, 12));
  const rounded = round(mean * factor);
  // Only exactly 1 is shown as 100 %, and only exactly 0 as 0.
  const isMisleading =
    (format === "percent" && mean < 1 && Number(rounded) >= 100) || Number(rounded) === 0;
  return [isMisleading ? text : `${rounded}${unit}`, round(scaledHalf)];
}

/** The factor that turned a value into the number shown for it: 0.001 if 7934 ms is shown as "7.93 s". */
function unitFactorOf(value: number, shown: number): number | undefined {
  const ratio = shown / value;
  // The number shown is rounded, so the ratio may be off by up to 2 %.
  return UNIT_FACTORS.find((each) => Math.abs(each / ratio - 1) < 0.02);
}

/** The decimals that show a half-width's first digit, and a second one after a leading 1: 1 for 0.82, 2 for 0.14. */
function decimalsOfHalfWidth(half: number): number {
  const exponent = Math.floor(Math.log10(half));
  const mantissa = half / 10 ** exponent;
  // From 1.95 on, the leading digit rounds to 2.
  const extraDigits = mantissa < 1.95 ? 1 : 0;
  return Math.max(0, extraDigits - exponent);
}

const DIGIT_AND_UNIT = /(\d) (%|×|[µmn]?s|min|h|[KMGTP]?i?B(?:\/s)?)(?![\w])/g;

const PERCENT_RANGE = /(\d) to (?=[\d.]+\s%)/g;

/** Prevents a line break before a unit, and within a range such as "67 to 73 %". */
export const unbroken = (text: string): string =>
  text.replace(DIGIT_AND_UNIT, "$1\u00a0$2").replace(PERCENT_RANGE, "$1\u00a0to\u00a0");

/** Capitalises the first letter, except in a name such as probeInterval. */
export function asSentence(text: string): string {
  const first = /^[a-z]+[A-Z]/.test(text) ? text.charAt(0) : text.charAt(0).toUpperCase();
  return unbroken(first + text.slice(1));
}

/** A time in ISO 8601, to the minute: "2026-03-14 09:20". */
export const minuteText = (iso: string): string => iso.slice(0, 16).replace("T", " ");

/** Shortens a full commit hash. Other names, such as a branch, stay as they are. */
export function shortCommit(name: string): string {
  return /^[0-9a-f]{40,64}$/.test(name) ? name.slice(0, 12) : name;
}

/** "Push, 1,000 nodes". A title that is a question, or names the size already, stays as it is. */
export function titleWithSize(title: string, nodes: number): string {
  const size = formatCount(nodes);
  const namesSize = title.match(/\d[\d,]*\d|\d/g)?.includes(size) === true;
  return namesSize || title === "" || title.endsWith("?") ? title : `${title}, ${size} nodes`;
}

/** "1 run", "4 runs". */
export function plural(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? "" : "s"}`;
}

/** "6 rounds" if all counts are equal, or else "1 to 2 rounds". */
export function pluralRange(counts: readonly number[], noun: string, nouns = `${noun}s`): string {
  const least = Math.min(...counts);
  const most = Math.max(...counts);
  const from = least === most ? "" : `${formatCount(least)} to `;
  return `${from}${formatCount(most)} ${most === 1 ? noun : nouns}`;
}

/** "1.04", "2.1", "35". */
export function factorText(factor: number): string {
  return factor >= 10 ? formatCount(Math.round(factor)) : factor.toFixed(factor < 2 ? 2 : 1);
}

/** "2.1 to 35", or "2.1" if the smallest and the largest factor look the same. */
export function factorRangeText(factors: readonly number[]): string {
  const least = factorText(Math.min(...factors));
  const most = factorText(Math.max(...factors));
  return least === most ? least : `${least} to ${most}`;
}
