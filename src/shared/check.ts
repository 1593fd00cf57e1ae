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
  if (!fits) {
    const kind = range.integer === true ? "a whole number" : "a number";
    const unit = (range.unit ?? "") === "" ? "" : ` ${range.unit}`;
    const isUnbounded = range.max === Number.MAX_VALUE && range.min === -range.max;
    const span = isUnbounded ? "" : ` from ${range.min} to ${range.max}`;
    // Suggest a percentage only for string input, because library callers pass numbers.
    const share = isText && Number(value) >= 1 ? withUnit(`${value}%`, range) : undefined;
    const hint =
      share !== undefined && share >= range.min && share <= range.max
        ? `; did you mean ${Number(value)}%?`
        : "";
    throw new InputError(`${field} must be ${kind}${span}${unit}, got ${shown(value)}${hint}`);
  }
  return number;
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
  value: string,
  allowed: readonly T[],
): T {
  const found = allowed.find((choice) => choice === value);
  if (found !== undefined) return found;
  throw new InputError(
    `${field} must be one of ${firstNames(allowed)}, got ${shown(value)}${meantName(value, allowed)}`,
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
  const [best] = scored
    .filter(({ typos }) => typos <= Math.max(2, Math.floor(name.length / 2)))
    .sort((a, b) => a.typos - b.typos);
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
    const words = candidate
      .split(/[^A-Za-z0-9]+|(?<=[a-z])(?=[A-Z])/)
      .map((word) => word.toLowerCase());
    // The start of any word costs 0.5. A prefix with few typos costs those plus 0.25.
    if (words.some((word) => word.startsWith(typed))) costs.push(0.5);
    if (toPrefix <= typed.length / 4) costs.push(toPrefix + 0.25);
  }
  return Math.min(...costs);
}

/** A user's value for a one-line message: no control codes, no password, about 60 characters at most. */
export function shown(value: unknown): string {
  if (typeof value === "string" && mayHavePassword(value)) return "an address";
  const text = typeof value === "string" ? JSON.stringify(value) : String(value);
  const printable = text.replace(/\p{C}/gu, "?");
  if (printable.length <= 60) return printable;
  // When shortening a path, keep the file name.
  const name = /[/\\][^/\\]{1,100}$/.exec(printable)?.[0] ?? "";
  const start = printable.slice(0, Math.max(12, 57 - name.length));
  return start.length + name.length + 3 < printable.length ? `${start}...${name}` : printable;
}

/**
 * Edit distances (optimal string alignment): from `a` to all of `b`, and from `a` to the closest prefix of `b`.
 */
function editDistances(
  a: string,
  b: string,
): { readonly toWhole: number; readonly toPrefix: number } {
  let twoRowsBack: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const substituted = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swapped = isSwapped ? twoRowsBack[j - 2]! + 1 : Infinity;
      const best = Math.min(
        substituted,
        swapped,
        (previous[j] ?? 0) + 1,
        (current[j - 1] ?? 0) + 1,
      );
      current.push(best);
    }
    twoRowsBack = previous;
    previous = current;
  }
  return { toWhole: previous[b.length] ?? 0, toPrefix: Math.min(...previous) };
}
