/** Values of measures as text. The unit of the measure decides the format, and the interval decides the digits. */
import type { Summary } from "../records/run/record.js";
import type { Measure } from "../simulator/metrics/common.js";
import { measurePhrase } from "../simulator/metrics/measures.js";
import { capitalised } from "../shared/capital.js";
import type { Axis } from "./chart.js";
import { formatRounded, formatValue, type Format } from "./format.js";

/** For each unit: the number format, the suffix for values, and the suffix for axis labels. */
const UNIT_TEXTS: Readonly<
  Record<Measure["unit"], readonly [Format, suffix: string, axis: string]>
> = {
  // Runs resolve "time" to "ms" or "rounds", depending on their clock.
  time: ["number", "", ""],
  ms: ["duration", "", ""],
  ns: ["nanoseconds", "", ""],
  rounds: ["number", " rounds", ", rounds"],
  share: ["percent", "", ""],
  bytes: ["bytes", "", ""],
  "bytes/s": ["bytes", "/s", ", per second"],
  joules: ["number", " J", ", J"],
  "per hour": ["number", "", ""],
  "per second": ["number", "/s", ""],
  number: ["number", "", ""],
};

type Unit = Pick<Measure, "unit">;

export function formatOf({ unit }: Unit): Format {
  return UNIT_TEXTS[unit][0];
}

/** "7.93 s", "19.6 rounds", "319 B/s". */
export function unitText(measure: Unit, value: number): string {
  return withSuffix(measure, formatValue(value, formatOf(measure)));
}

function withSuffix({ unit }: Unit, text: string): string {
  return `${text}${unit === "rounds" && text === "1" ? " round" : UNIT_TEXTS[unit][1]}`;
}

/**
 * A mean with its unit, and the half-width of its interval in the same unit: "7.9 s" and "0.8". The mean is rounded to
 * the precision of the interval, but to no fewer than two digits and no more than formatValue shows (usually three).
 * A missing mean counts as 0. Sentences and tables both use this text, so a figure reads the same in both.
 */
export function meanWords(
  measure: Unit,
  { mean, ci95: [low, high] }: Pick<Summary, "mean" | "ci95">,
): readonly [value: string, half: string] {
  const half = low === null || high === null ? null : (high - low) / 2;
  const format = formatOf(measure);
  const threeDigits = formatValue(mean ?? 0, format);
  // From one minute on, the mean has two units ("2 min 5 s"), so the half-width gets its own, in whole seconds.
  if (format === "duration" && Math.abs(mean ?? 0) >= 60_000) {
    return [
      threeDigits,
      half === null || half < 500 ? "" : formatValue(Math.round(half / 1000) * 1000, format),
    ];
  }
  // Step 1: round the mean to the precision of its interval.
  const [meanAtIntervalPrecision, halfText] = formatRounded(mean ?? 0, half, format);
  // Counts what remains without the sign, leading zeros, unit and decimal point: 2 for "-0.079 s".
  const significantDigits = (text: string): number =>
    text.replace(/^[-0.]*|[^\d.].*$|\./g, "").length;
  // Step 2: keep that text if it has two digits or there is no interval. One digit is too coarse to compare two means,
  // so otherwise round as if the half-width were a twelfth of the mean, which makes formatRounded keep a second digit.
  // A mean such as 9.66 that was rounded up to 10 counts as one digit.
  const isRoundedUpToTen =
    parseFloat(threeDigits) < 10 && parseFloat(meanAtIntervalPrecision) === 10;
  const meanText =
    (significantDigits(meanAtIntervalPrecision) > 1 && !isRoundedUpToTen) || half === null
      ? meanAtIntervalPrecision
      : formatRounded(mean ?? 0, Math.abs(mean ?? 0) / 12, format)[0];
  const decimals = (text: string): number => /\.(\d+)/.exec(text)?.[1]?.length ?? 0;
  const digits = significantDigits(meanText);
  if (digits <= 3 || decimals(meanText) === 0) {
    // The usual case: no decimals need to be dropped. Prefer the shorter text, which has no trailing zeros.
    return [
      withSuffix(measure, threeDigits.length < meanText.length ? threeDigits : meanText),
      halfText,
    ];
  }
  // Step 3: the interval is so narrow that the mean got more than three digits. Show `threeDigits` instead, and round
  // the half-width up to its last digit. Near 100 %, that text has extra digits ("99.9998 %"), so count its decimals.
  const shownDecimals =
    format === "percent" ? decimals(threeDigits) : Math.max(0, decimals(meanText) - (digits - 3));
  const halfRoundedUp = (
    Math.ceil(Number(halfText) * 10 ** shownDecimals) /
    10 ** shownDecimals
  ).toFixed(shownDecimals);
  return [withSuffix(measure, threeDigits), Number(halfText) > 0 ? halfRoundedUp : halfText];
}

/** "time until all know of a crash". */
export function labelOf(measure: Measure): string {
  return measure.label ?? (measurePhrase(measure).trim() || measure.name);
}

/** The measure's label as a column header. */
export function headOf(measure: Measure): string {
  return capitalised(labelOf(measure));
}

/** An axis label and format. The label includes any part of the unit that the ticks do not show. */
export function axisOf(measure: Measure): Pick<Axis, "label" | "format"> {
  const [, , axisSuffix] = UNIT_TEXTS[measure.unit];
  const unit = measure.label === undefined && measure.unit !== "rounds" ? "" : axisSuffix;
  return { label: `${headOf(measure)}${unit}`, format: formatOf(measure) };
}
