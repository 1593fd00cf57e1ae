/**
 * The key figures (facts) below a headline, and their formatting. A page shows each as a tile. The terminal and
 * Markdown show it as a line, with these parts:
 *
 *     12.4 s →   7.9 s   ± 0.8      in 3 of 5 trials   ✓ 36 % less
 *     before     value   interval   caveat             verdict
 */
import type { Measure } from "../simulator/metrics/common.js";
import { trimmed } from "../shared/units.js";
import { escape } from "./escape.js";
import { formatValue, isTinyShare, tinyShareInterval, unbroken } from "./format.js";
import { meanWords } from "./measure-words.js";

/** ratio: 2.9 is "2.9×". change: 0.03 is "+3 %". count: a whole number. */
export type FactUnit = Measure["unit"] | "ratio" | "change" | "count";

/** A value with its interval and caveats. */
export interface Reading {
  /** Strings, such as a setting or a commit, are shown verbatim. Null means that there is no value. */
  readonly value: number | string | null;
  /** The 95 % interval, in the unit of the value. */
  readonly ci95?: readonly [low: number | null, high: number | null] | undefined;
  /** Replaces the interval, and gives the reason. */
  readonly noInterval?: string | undefined;
  /** The text to show for a null value. Default: "not reached". */
  readonly missing?: string | undefined;
  /** The limit on a trial's length, if it cut the value short or kept it from being reached: "1 min", "20 rounds". */
  readonly cutShortAt?: string | undefined;
  /** The value is only a lower bound, and has no interval. */
  readonly isLeast?: true | undefined;
  /** The value is only an upper bound. */
  readonly isMost?: true | undefined;
  /** Set if only some trials have a value. */
  readonly trials?: readonly [having: number, all: number] | undefined;
  /** The significant digits of a ratio. Default: 3. */
  readonly digits?: number | undefined;
  /** The run or commit that the value belongs to, such as "fanout 3". */
  readonly of?: string | undefined;
}

/** "changed": the value differs, but neither direction is better, or a gain has a price. "undecided": the result may be chance. */
export type Verdict = "better" | "worse" | "changed" | "same" | "undecided" | "met" | "missed";

export interface Fact extends Reading {
  /** "Time until 99 % know". */
  readonly name: string;
  /** The name of the measure, for programs. */
  readonly measure?: string | undefined;
  readonly unit: FactUnit;
  /** The earlier or baseline value that this one is compared with. */
  readonly before?: Reading | undefined;
  readonly verdict?: Verdict | undefined;
  /** Set on a "changed" fact that is a gain whose price other facts show. It is marked like a "better" one. */
  readonly isGain?: true | undefined;
  /** The goal that the verdict is about, as the user wrote it. */
  readonly goal?: string | undefined;
  /** value / before, if the measurement has a better estimate than the quotient. */
  readonly ratio?: number | undefined;
  /** For a count, the total: the 5 in "3 of 5". */
  readonly total?: number | undefined;
  /** A few words below the value. */
  readonly note?: string | undefined;
}

/** The most facts that a report shows. A reader cannot take in more at a glance. */
export const FACTS_MAX = 4;

/** "7.9 s", "2.9×", "not reached". */
export function readingText(unit: FactUnit, reading: Reading): string {
  const { value, ci95, missing, digits, isLeast, isMost } = reading;
  if (isLeast) return `at least ${readingText(unit, { value, digits })}`;
  if (typeof value !== "number") return value ?? missing ?? "not reached";
  if (isMost) return `below ${readingText(unit, { value: Number(value.toPrecision(2)) })}`;
  if (isUnseen(unit, { value, ci95 })) return "none seen";
  if (unit === "ratio" && digits !== undefined)
    return `${value < 10 ? value.toPrecision(digits) : Math.round(value)}×`;
  if (!isMeasureUnit(unit)) return formatValue(value, unit);
  // The interval decides to how many digits the value is rounded.
  const [valueText] = meanWords(
    { unit },
    { mean: value, ci95: [ci95?.[0] ?? null, ci95?.[1] ?? null] },
  );
  return valueText;
}

/** Whether no events were observed, although the true rate may be above 0. */
function isUnseen(unit: FactUnit, { value, ci95 }: Reading): boolean {
  return unit === "per hour" && value === 0 && (ci95?.[1] ?? 0) > 0;
}

function isMeasureUnit(unit: FactUnit): unit is Measure["unit"] {
  return unit !== "ratio" && unit !== "change" && unit !== "count";
}

/** "± 0.8", or "(2.7× to 3.1×)" for a ratio or an asymmetric interval; "of 5" with a total; else "". */
function intervalText({
  unit,
  value,
  total,
  digits,
  noInterval,
  ci95: [low, high] = [null, null],
}: Fact): string {
  if (noInterval !== undefined) return noInterval;
  if (total !== undefined) return `of ${formatValue(total, "count")}`;
  if (typeof value !== "number" || low === null || high === null || low === high) return "";
  if (isUnseen(unit, { value, ci95: [low, high] })) return `(up to ${trimmed(high)} possible)`;
  if (unit === "share" && isTinyShare(value, "percent")) return tinyShareInterval(value, low, high);
  const isSymmetric = Math.abs(low + high - 2 * value) <= 0.01 * (high - low);
  if (isMeasureUnit(unit) && isSymmetric) {
    const [, halfWidth] = meanWords({ unit }, { mean: value, ci95: [low, high] });
    return halfWidth === "" ? "" : `± ${halfWidth}`;
  }
  const boundText = (bound: number): string =>
    bound === 0 && unit === "rounds" ? "0" : readingText(unit, { value: bound, digits });
  const from = boundText(low);
  const to = boundText(high);
  if (from === to) return "";
  // The mean is rounded more coarsely than the bounds, so it may seem to lie outside them: "0.67 (0.556 to 0.667)".
  // If it really is inside, the rounded mean replaces the bound that it would pass.
  const mean = readingText(unit, { value, digits, ci95: [low, high] });
  const isInside = isMeasureUnit(unit) && low <= value && value <= high;
  const shownFrom = isInside && isAbove(from, mean) ? mean : from;
  const shownTo = isInside && isAbove(mean, to) ? mean : to;
  return `(${shownFrom} to ${shownTo})`;
}

/** Whether one formatted value, such as "1,200 ms", is larger than another. False if their units differ. */
function isAbove(one: string, other: string): boolean {
  const parse = (text: string) => {
    const [, digits, unit] = /^(-?[\d.]+)(\D*)$/.exec(text.replaceAll(",", "")) ?? [];
    return { number: Number(digits), unit };
  };
  const a = parse(one);
  const b = parse(other);
  return a.unit === b.unit && a.number > b.number;
}

const TIMES_LESS_MAX = 0.1;

/**
 * A ratio in words: "1.7 times as much" at 1.5 or above, "25 times less" at 0.1 or below, otherwise "45 % more".
 * @param afterTimes "the" suits any noun that follows
 */
export function changeWords(ratio: number, afterTimes: "as much" | "the" = "as much"): string {
  const digits = (value: number): string => trimmed(Number(value.toPrecision(2)));
  if (ratio >= 1.5) return `${digits(ratio)} times ${afterTimes}`;
  if (ratio <= TIMES_LESS_MAX) return `${digits(1 / ratio)} times less`;
  return `${digits(100 * Math.abs(ratio - 1))} % ${ratio > 1 ? "more" : "less"}`;
}

const SIGNS: Partial<Record<Verdict, string>> = {
  better: "✓",
  met: "✓",
  worse: "✕",
  missed: "✕",
  undecided: "?",
};

/** The verdict that decides a fact's sign and colour. */
const markOf = ({ verdict, isGain }: Fact): Verdict | undefined => (isGain ? "better" : verdict);

/** "✓ 36 % less", "✕ worse: 2 times as much", "? may be chance", "✕ missed". */
function verdictText(fact: Fact): string {
  const { verdict } = fact;
  return verdict === undefined ? "" : withSign(markOf(fact)!, verdictWords(fact, verdict));
}

/** Puts the verdict's sign before the words. A ✕ directly before a number would read as a multiplication. */
export function withSign(verdict: Verdict, words: string): string {
  const word = verdict === "worse" && /^\d/.test(words) ? "worse:" : "";
  return joinNonEmpty([SIGNS[verdict], word, words], " ");
}

function verdictWords(fact: Fact, verdict: Verdict): string {
  if (fact.goal !== undefined) return `${verdict}: ${fact.goal}`;
  if (verdict === "undecided" && fact.before !== undefined) return "may be chance";
  const isChange = verdict === "better" || verdict === "worse" || verdict === "changed";
  const ratio = fact.ratio ?? quotientOf(fact);
  if (isChange && ratio !== undefined) return changeWords(ratio);
  const { value } = fact;
  const before = fact.before?.value;
  const hasDirection = typeof value === "number" && typeof before === "number" && value !== before;
  if (verdict === "changed" && hasDirection) return value < before ? "lower" : "higher";
  return verdict;
}

/** The value divided by the value before, if that is meaningful. */
export function quotientOf({
  value,
  before,
  unit,
  isLeast,
  isMost,
  isGain,
}: Fact): number | undefined {
  // The relative change of a lower bound is unknown.
  if (unit === "change" || isLeast || before?.isLeast) return undefined;
  if (typeof value !== "number" || typeof before?.value !== "number") return undefined;
  if (value <= 0 || before.value <= 0) return undefined;
  const quotient = value / before.value;
  // "20 % less" is ambiguous for a percentage, but "25 times less" is not.
  const isLargeGain = isGain && !isMost && !before.isMost && quotient <= TIMES_LESS_MAX;
  return unit !== "share" || isLargeGain ? quotient : undefined;
}

const joinNonEmpty = (parts: readonly (string | undefined)[], between: string): string =>
  parts.filter(Boolean).join(between);

/**
 * Says which trials a value covers: "in 3 of 5 trials", "cut short at 1 min", "within 1 min" after a missing value, or
 * "not reached within 1 min in 2 of 5 trials" after a lower bound. Empty if there is no caveat.
 */
function caveatText({ value, trials, cutShortAt, isLeast }: Reading): string {
  const parts: string[] = [];
  if (trials) {
    const [having, all] = trials;
    if (isLeast && cutShortAt)
      return `not reached within ${cutShortAt} in ${all - having} of ${all} trials`;
    parts.push(`in ${having} of ${all} trials`);
  }
  if (cutShortAt) parts.push(`${value === null ? "within" : "cut short at"} ${cutShortAt}`);
  return parts.join(", ");
}

/** The texts on either side of the value. A caveat that also applies to the value before is shown only once. */
function textsAroundValue(fact: Fact): { readonly beforeText: string; readonly caveat: string } {
  const { unit, before } = fact;
  const caveat = caveatText(fact);
  if (before === undefined) return { beforeText: "", caveat };
  const valueBefore = readingText(unit, before);
  const caveatBefore = caveatText(before);
  if (caveatBefore !== caveat) {
    return { beforeText: `${joinNonEmpty([valueBefore, caveatBefore], " ")} →`, caveat };
  }
  // The result is "not reached in both", rather than "not reached → not reached".
  const areBothMissing = fact.value === null && valueBefore === readingText(unit, fact);
  if (areBothMissing) return { beforeText: "", caveat: joinNonEmpty([caveat, "in both"], " ") };
  return { beforeText: `${valueBefore} →`, caveat: caveat === "" ? "" : `both ${caveat}` };
}

/** What follows the name in a line: "12.4 s → 7.9 s ± 0.8", then "✓ 36 % less". A line may break between them. */
export function factParts(fact: Fact): string[] {
  const { beforeText, caveat } = textsAroundValue(fact);
  const values = joinNonEmpty([beforeText, readingText(fact.unit, fact), intervalText(fact)], " ");
  const withCaveat = joinNonEmpty([values, caveat], fact.value === null ? " " : ", ");
  return [withCaveat, joinNonEmpty([verdictText(fact), fact.note], "; ")].filter(Boolean);
}

export const factText = (fact: Fact): string => factParts(fact).join("  ");

/** If all facts show the same measure for different runs, titles each one with its run instead. */
export function withOwnNames(facts: readonly Fact[]): readonly Fact[] {
  const isOneMeasure = facts.every(({ name, of }) => name === facts[0]!.name && of !== undefined);
  return isOneMeasure && facts.length > 1
    ? facts.map((fact) => ({ ...fact, name: fact.of!, of: fact.name }))
    : facts;
}

/** The labels of the runs that a fact's values belong to: "fanout 1 → fanout 3". */
export function runLabelsText({ before, of }: Fact): string {
  return joinNonEmpty([before?.of, of], " → ");
}

/** The run labels that all facts share, so that they can be printed once. Empty if they differ. */
export function sharedRunLabels(facts: readonly Fact[]): string {
  const [first = "", ...others] = new Set(facts.map(runLabelsText));
  return others.length === 0 ? first : "";
}

/** Tiles with large numbers. A value that was not reached has the class "unreached". */
export function factTiles(given: readonly Fact[]): string {
  if (given.length === 0) return "";
  const facts = withOwnNames(given);
  const shared = sharedRunLabels(facts);
  const tiles = facts.map((fact) => tile(fact, shared === "" ? runLabelsText(fact) : ""));
  const heading = shared === "" ? "" : `<p class="facts-of">${escape(shared)}</p>`;
  return `${heading}<ul class="facts">${tiles.join("")}</ul>`;
}

/** One tile, from top to bottom: the name, a line of figures, the caveat, the verdict, and details. */
function tile(fact: Fact, runLabels: string): string {
  const { name, unit, value, note } = fact;
  const { beforeText, caveat } = textsAroundValue(fact);
  const showsNumber = typeof value === "number" && !isUnseen(unit, fact);
  // "0.19 per million" can be wider than a tile.
  const valueText = readingText(unit, fact).replace("\u00a0per", " per");
  const figures = [
    element("span", "before", beforeText),
    element("strong", showsNumber ? "value" : "value words", valueText),
    element("span", "interval", intervalText(fact)),
  ];
  const lines = [
    element("p", "name", name),
    `<p class="figures">${joinNonEmpty(figures, " ")}</p>`,
    element("p", "limit", caveat),
    element("p", "verdict", unbroken(verdictText(fact))),
    element("p", "detail", joinNonEmpty([runLabels, note], "; ")),
  ];
  const classes = joinNonEmpty(["fact", markOf(fact), value === null ? "unreached" : ""], " ");
  return `<li class="${classes}">${lines.join("")}</li>`;
}

/** An HTML element, or nothing if it has no text. */
function element(tag: string, className: string, text: string): string {
  return text ? `<${tag} class="${className}">${escape(text)}</${tag}>` : "";
}
