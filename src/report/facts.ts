/** The key figures (facts) below a headline, and their formatting. A page shows each as a tile; the terminal and Markdown as a line. */
import type { Measure } from "../simulator/metrics/common.js";
import { trimmed } from "../shared/units.js";
import { escape } from "./escape.js";
import { formatValue, unbroken } from "./format.js";
import { meanWords } from "./measure-words.js";

/** ratio: 2.9 is "2.9×". change: 0.03 is "+3 %". count: a whole number. */
export type FactUnit = Measure["unit"] | "ratio" | "change" | "count";

/** A value with its interval and caveats. */
export interface Reading {
  /** Strings, such as a setting or a commit, are shown verbatim. Null means that there is no value. */
  readonly value: number | string | null;
  /** The 95 % interval, in the unit of the value. */
  readonly ci95?: readonly [low: number | null, high: number | null] | undefined;
  /** The text to show for a null value. Default: "not reached". */
  readonly missing?: string | undefined;
  /** Set if a limit cut the value short, or kept it from being reached: "1 min", "20 rounds". */
  readonly cutShortAt?: string | undefined;
  /** The value is only a lower bound, and has no interval. */
  readonly isLeast?: true | undefined;
  /** Set if only some trials have a value. */
  readonly trials?: readonly [having: number, all: number] | undefined;
  /** The significant digits of a ratio. Default: 3. */
  readonly digits?: number | undefined;
  /** The run or commit that the value belongs to, such as "fanout 3". */
  readonly of?: string | undefined;
}

/** "changed": the value differs, but neither direction is better. "undecided": the result may be chance. */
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
  const { value, ci95, missing, digits, isLeast } = reading;
  if (isLeast) return `at least ${readingText(unit, { value, digits })}`;
  if (typeof value !== "number") return value ?? missing ?? "not reached";
  if (isUnseen(unit, { value, ci95 })) return "none seen";
  if (unit === "ratio" && digits !== undefined)
    return `${value < 10 ? value.toPrecision(digits) : Math.round(value)}×`;
  if (!isMeasureUnit(unit)) return formatValue(value, unit);
  return meanWords({ unit }, { mean: value, ci95: [ci95?.[0] ?? null, ci95?.[1] ?? null] })[0];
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
  ci95: [low, high] = [null, null],
}: Fact): string {
  if (total !== undefined) return `of ${formatValue(total, "count")}`;
  if (typeof value !== "number" || low === null || high === null || low === high) return "";
  if (isUnseen(unit, { value, ci95: [low, high] })) return `(up to ${trimmed(high)} possible)`;
  const isSymmetric = Math.abs(low + high - 2 * value) <= 0.01 * (high - low);
  if (isMeasureUnit(unit) && isSymmetric) {
    const [, half] = meanWords({ unit }, { mean: value, ci95: [low, high] });
    return half && `± ${half}`;
  }
  const [from = "", to = ""] = [low, high].map((end) =>
    end === 0 && unit === "rounds" ? "0" : readingText(unit, { value: end, digits }),
  );
  if (from === to) return "";
  // The mean is rounded more coarsely than the bounds, so it may seem to lie outside them: "0.67 (0.556 to 0.667)".
  // If it really is inside, the rounded mean replaces the bound that it would pass.
  const mean = readingText(unit, { value, digits, ci95: [low, high] });
  const isInside = isMeasureUnit(unit) && low <= value && value <= high;
  return `(${isInside && isAbove(from, mean) ? mean : from} to ${isInside && isAbove(mean, to) ? mean : to})`;
}

/** Compares two formatted values; false when their units differ. */
function isAbove(one: string, other: string): boolean {
  const [a, b] = [one, other].map((text) => /^(-?[\d.]+)(\D*)$/.exec(text.replaceAll(",", "")));
  return a?.[2] === b?.[2] && Number(a?.[1]) > Number(b?.[1]);
}

/** A ratio in words: "1.7 times as much" at 1.5 or above, "25 times less" at 0.1 or below, otherwise "45 % more". */
export function changeWords(ratio: number): string {
  const digits = (value: number): string => trimmed(Number(value.toPrecision(2)));
  if (ratio >= 1.5) return `${digits(ratio)} times as much`;
  if (ratio <= 0.1) return `${digits(1 / ratio)} times less`;
  return `${digits(100 * Math.abs(ratio - 1))} % ${ratio > 1 ? "more" : "less"}`;
}

const SIGNS: Partial<Record<Verdict, string>> = {
  better: "✓",
  met: "✓",
  worse: "✕",
  missed: "✕",
  undecided: "?",
};

/** "✓ 36 % less", "? may be chance", "✕ missed". */
function verdictText({ verdict, value, before, unit, ratio, goal, isLeast }: Fact): string {
  if (verdict === undefined) return "";
  const quotient =
    typeof value === "number" && typeof before?.value === "number" && value > 0 && before.value > 0
      ? value / before.value
      : undefined;
  // Omit the relative change for shares, where it is ambiguous, and for lower bounds, where it is unknown.
  const omitsQuotient = unit === "share" || unit === "change" || isLeast || before?.isLeast;
  const factor = ratio ?? (omitsQuotient ? undefined : quotient);
  const isChange = verdict === "better" || verdict === "worse" || verdict === "changed";
  let words: string = isChange && factor !== undefined ? changeWords(factor) : verdict;
  if (verdict === "undecided" && before !== undefined) words = "may be chance";
  if (goal !== undefined) words = `${verdict}: ${goal}`;
  return [SIGNS[verdict], words].filter(Boolean).join(" ");
}

const joinNonEmpty = (parts: readonly (string | undefined)[], between: string): string =>
  parts.filter(Boolean).join(between);

/** "in 2 of 5 trials not within 1 min". */
function notWithinText([having, all]: NonNullable<Reading["trials"]>, end: string): string {
  return `in ${all - having} of ${all} trials not within ${end}`;
}

/** "within 1 min", "in 3 of 5 trials", "cut short at 1 min". */
function limitText({ value, trials, cutShortAt, isLeast }: Reading): string {
  if (isLeast && trials && cutShortAt) return notWithinText(trials, cutShortAt);
  const cut = cutShortAt && `${value === null ? "within" : "cut short at"} ${cutShortAt}`;
  return joinNonEmpty([trials && `in ${trials[0]} of ${trials[1]} trials`, cut], ", ");
}

/** Formats the earlier value (`was`) and the caveat on the current one (`limit`). A caveat on both appears once. */
function beforeAndLimitTexts(fact: Fact): { readonly was: string; readonly limit: string } {
  const { unit, before } = fact;
  const limit = limitText(fact);
  if (before === undefined) return { was: "", limit };
  const text = readingText(unit, before);
  const limitBefore = limitText(before);
  if (limitBefore !== limit) return { was: `${joinNonEmpty([text, limitBefore], " ")} →`, limit };
  const areBothMissing = fact.value === null && text === readingText(unit, fact);
  return areBothMissing
    ? { was: "", limit: joinNonEmpty([limit, "in both"], " ") }
    : { was: `${text} →`, limit: limit && `both ${limit}` };
}

/** What follows the name in a line: "12.4 s → 7.9 s ± 0.8", then "✓ 36 % less". A line may break between them. */
export function factParts(fact: Fact): string[] {
  const { was, limit } = beforeAndLimitTexts(fact);
  const values = joinNonEmpty([was, readingText(fact.unit, fact), intervalText(fact)], " ");
  const limited = joinNonEmpty([values, limit], fact.value === null ? " " : ", ");
  return [limited, joinNonEmpty([verdictText(fact), fact.note], "; ")].filter(Boolean);
}

export const factText = (fact: Fact): string => factParts(fact).join("  ");

/** If all facts show the same measure for different runs, titles each one with its run instead. */
export function withOwnNames(facts: readonly Fact[]): readonly Fact[] {
  const isOneMeasure = facts.every(({ name, of }) => name === facts[0]!.name && of !== undefined);
  return isOneMeasure && facts.length > 1
    ? facts.map((fact) => ({ ...fact, name: fact.of!, of: fact.name }))
    : facts;
}

/** A fact's "owners" are the runs that its values belong to: "fanout 1 → fanout 3". */
export function ownersText({ before, of }: Fact): string {
  return joinNonEmpty([before?.of, of], " → ");
}

/** The run labels that all facts share, so that they can be printed once. Empty if they differ. */
export function sharedOwners(facts: readonly Fact[]): string {
  const [first = "", ...others] = new Set(facts.map(ownersText));
  return others.length === 0 ? first : "";
}

/** Tiles with large numbers. A value that was not reached has the class "unreached". */
export function factTiles(given: readonly Fact[]): string {
  if (given.length === 0) return "";
  const facts = withOwnNames(given);
  const shared = sharedOwners(facts);
  const tiles = facts.map((fact) => tile(fact, shared === "" ? ownersText(fact) : ""));
  return `${shared && `<p class="facts-of">${escape(shared)}</p>`}<ul class="facts">${tiles.join("")}</ul>`;
}

/** One tile, from top to bottom: the name, a line of figures, a caveat (`limit`), the verdict, and details. */
function tile(fact: Fact, owners: string): string {
  const { name, unit, value, verdict, note } = fact;
  // An HTML element of the class `kind`, or nothing if it has no text.
  const part = (tag: string, kind: string, words: string | undefined): string =>
    words ? `<${tag} class="${kind}">${escape(words)}</${tag}>` : "";
  const { was, limit } = beforeAndLimitTexts(fact);
  const figures = [
    part("span", "before", was),
    part(
      "strong",
      typeof value === "number" && !isUnseen(unit, fact) ? "value" : "value words",
      readingText(unit, fact),
    ),
    part("span", "interval", intervalText(fact)),
  ];
  const classes = joinNonEmpty(["fact", verdict, value === null ? "unreached" : ""], " ");
  return `<li class="${classes}">${part("p", "name", name)}<p class="figures">${joinNonEmpty(figures, " ")}</p>${[
    part("p", "limit", limit),
    part("p", "verdict", unbroken(verdictText(fact))),
    part("p", "detail", joinNonEmpty([owners, note], "; ")),
  ].join("")}</li>`;
}
