/** Input validators, whose errors read `FIELD must be RANGE, got VALUE`. Input is validated once, at the boundary. */
import { InputError } from "./errors.js";
import { mayHavePassword } from "./postgres/address.js";
import { quantityIn } from "./units.js";

/** Allowed range of a number a user may set. Both ends are included. */
export interface NumberRange {
  readonly min: number;
  readonly max: number;
  /** Whether only integers are allowed. */
  readonly integer?: boolean;
  readonly unit?: string;
}

/** Parses text with a unit, such as "1.5 s" for a time or "5%" for a share. */
export function withUnit(text: string, { max, integer, unit }: NumberRange): number | undefined {
  // A fractional range that ends at 1 or below and has no unit is taken for a share, so it accepts percentages.
  const isShare = unit === undefined && integer !== true && max <= 1;
  return quantityIn(isShare ? "share" : (unit ?? ""), text);
}

/** Returns `value` when it lies in `range`, throws InputError naming `field` otherwise. */
export function checkNumber(field: string, value: unknown, range: NumberRange): number {
  const isText = typeof value === "string" && value.trim() !== "";
  const number = isText ? (withUnit(value, range) ?? Number(value)) : value;
  const fits =
    typeof number === "number" &&
    number >= range.min &&
    number <= range.max &&
    (range.integer !== true || Number.isInteger(number));
  if (fits) return number;
  // Suggest a percentage only for string input, because library callers pass numbers.
  const hint = isText ? percentHint(value, range) || prefixHint(value, range) : "";
  throw new InputError(`${field} must be ${describeRange(range)}, got ${shown(value)}${hint}`);
}

/** For example "a whole number from 1 to 60 ms". */
function describeRange(range: NumberRange): string {
  const kind = range.integer === true ? "a whole number" : "a number";
  const unit = (range.unit ?? "") === "" ? "" : ` ${range.unit}`;
  const isUnbounded = range.max === Number.MAX_VALUE && range.min === -range.max;
  const span = isUnbounded ? "" : ` from ${range.min} to ${range.max}`;
  return `${kind}${span}${unit}`;
}

/** For the text "5", suggests 5% if that would be in range. Otherwise it is empty. */
function percentHint(text: string, range: NumberRange): string {
  const share = Number(text) >= 1 ? withUnit(`${text}%`, range) : undefined;
  const wouldFit = share !== undefined && share >= range.min && share <= range.max;
  return wouldFit ? `; did you mean ${Number(text)}%?` : "";
}

const EXPONENTS: Readonly<Record<string, number>> = { k: 3, m: 6, g: 9 };

/** For the text "1M", suggests 1e6 if that would be in range. Otherwise it is empty. */
function prefixHint(text: string, { min, max, unit }: NumberRange): string {
  const [, digits, prefix] = /^([\d.]+) ?([kmg])$/.exec(text.toLowerCase()) ?? [];
  // With a unit, "5m" may mean minutes.
  if (prefix === undefined || (unit ?? "") !== "") return "";
  const meant = `${digits}e${EXPONENTS[prefix]}`;
  return Number(meant) >= min && Number(meant) <= max ? `; did you mean ${meant}?` : "";
}

/**
 * Parses a duration such as "30 s" into milliseconds, up to one day.
 * @throws InputError if it is out of range or has no unit
 */
export function checkTime(field: string, text: string): number {
  const ms = quantityIn("ms", text) ?? NaN;
  if (ms >= 1 && ms <= 86_400_000) return ms;
  throw new InputError(
    `${field} must be a time from 1 ms to 1 d, such as "30 s", got ${shown(text)}`,
  );
}

/** Returns `value` if it is allowed. Otherwise throws, listing the choices and suggesting the closest. */
export function checkChoice<T extends string>(
  field: string,
  value: unknown,
  allowed: readonly T[],
): T {
  const found = allowed.find((choice) => choice === value);
  if (found !== undefined) return found;
  const suggestion = typeof value === "string" ? meantName(value, allowed) : "";
  throw new InputError(
    `${field} must be one of ${firstNames(allowed)}, got ${shown(value)}${suggestion}`,
  );
}

/** Joins names for a one-line message. Once the list exceeds NAMES_CHARS characters, the rest is only counted. */
export function firstNames(names: readonly string[]): string {
  const shownNames: string[] = [];
  for (const name of names) {
    if (shownNames.join(", ").length > NAMES_CHARS) break;
    shownNames.push(name);
  }
  const omitted = names.length - shownNames.length;
  return omitted === 0 ? shownNames.join(", ") : `${shownNames.join(", ")} and ${omitted} more`;
}
/** The list in a message stops growing once it is longer than this many characters. */
const NAMES_CHARS = 600;

/** The end of a message about an unknown name: `; did you mean NEAREST?`, or nothing. */
export function meantName(name: string, candidates: readonly string[]): string {
  const nearest = nearestName(name, candidates);
  return nearest === undefined ? "" : `; did you mean ${nearest}?`;
}

/** The candidate that was most likely intended. `name` may be a typo, a prefix or one word of it. */
export function nearestName(name: string, candidates: readonly string[]): string | undefined {
  const scored = candidates.map((candidate) => ({
    candidate,
    typos: typoDistance(name, candidate),
  }));
  const typosMax = Math.max(2, Math.floor(name.length / 2));
  const [best] = scored.filter(({ typos }) => typos <= typosMax).sort((a, b) => a.typos - b.typos);
  return best?.candidate;
}

/** Minimum length for prefix matching. Shorter input would match too many names. */
const PART_CHARS_MIN = 3;

/** The edit distance between two names, reduced for prefix and word matches. */
function typoDistance(name: string, candidate: string): number {
  const typed = name.toLowerCase();
  const meant = candidate.toLowerCase();
  const { toWhole, toPrefix } = editDistances(typed, meant);
  // Each way to match has a cost in typos, and the cheapest counts. Fractions rank a match between whole numbers.
  // The whole name costs its edit distance, plus 0.25 for a wrong first letter, where typos are rare.
  const costs = [toWhole + (typed[0] === meant[0] ? 0 : 0.25)];
  if (typed.length >= PART_CHARS_MIN) {
    // Words end at punctuation and before a camelCase capital.
    const words = candidate
      .split(/[^A-Za-z0-9]+|(?<=[a-z])(?=[A-Z])/)
      .map((word) => word.toLowerCase());
    // The start of any word costs 0.5. A prefix with few typos costs those plus 0.25.
    if (words.some((word) => word.startsWith(typed))) costs.push(0.5);
    if (toPrefix <= typed.length / 4) costs.push(toPrefix + 0.25);
  }
  return Math.min(...costs);
}

/** A longer value is shortened in messages. */
const SHOWN_CHARS_MAX = 60;
/** A shortened value keeps at least this much of its start. */
const START_CHARS_MIN = 12;
const ELLIPSIS = "...";

/** Formats a user's value for a one-line message: short, and without control codes or passwords. */
export function shown(value: unknown): string {
  if (typeof value === "string" && mayHavePassword(value)) return "an address";
  const text = typeof value === "string" ? JSON.stringify(value) : String(value);
  const printable = text.replace(/\p{C}/gu, "?");
  return printable.length <= SHOWN_CHARS_MAX ? printable : shorten(printable);
}

/** Keeps the start of a text and, if it is a path, the file name: "/home/ada/proj.../node.ts". */
function shorten(text: string): string {
  const fileName = /[/\\][^/\\]{1,100}$/.exec(text)?.[0] ?? "";
  const roomForStart = SHOWN_CHARS_MAX - ELLIPSIS.length - fileName.length;
  const start = text.slice(0, Math.max(START_CHARS_MIN, roomForStart));
  const shortened = `${start}${ELLIPSIS}${fileName}`;
  return shortened.length < text.length ? shortened : text;
}

/**
 * Edit distances: from `a` to all of `b`, and from `a` to the closest prefix of `b`. An edit inserts, deletes or
 * substitutes a character, or swaps two neighbours ("optimal string alignment").
 */
function editDistances(
  a: string,
  b: string,
): { readonly toWhole: number; readonly toPrefix: number } {
  // Entry j of row i is the distance from the first i characters of `a` to the first j characters of `b`.
  let twoRowsBack: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const substituted = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swapped = isSwapped ? twoRowsBack[j - 2]! + 1 : Infinity;
      const deleted = (previous[j] ?? 0) + 1;
      const inserted = (current[j - 1] ?? 0) + 1;
      current.push(Math.min(substituted, swapped, deleted, inserted));
    }
    twoRowsBack = previous;
    previous = current;
  }
  return { toWhole: previous[b.length] ?? 0, toPrefix: Math.min(...previous) };
}
