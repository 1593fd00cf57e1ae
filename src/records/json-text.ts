/**
 * Parses untrusted JSON. It limits size and depth, so that later code cannot overflow, and rejects duplicate keys,
 * which would silently hide part of the file.
 */
import type { ZodError, ZodType } from "zod";
import { shown } from "../shared/check.js";
import { InputError } from "../shared/errors.js";
import { isMapping } from "../shared/json.js";

/** The nesting limit. Records of hearsay are at most 9 levels deep. */
const DEPTH_MAX = 64;
/** Half of what V8 can hold as a string; a record of hearsay has less (src/runs/record-size.ts). */
export const JSON_CHARS_MAX = 2 ** 28;

/** How many characters V8's error message shows before the unexpected one. */
const V8_CONTEXT_CHARS = 10;

/**
 * @param place names file and line in messages
 * @throws InputError, one line
 */
export function parseJson(place: string, text: string): unknown {
  if (text.length > JSON_CHARS_MAX) {
    throw new InputError(`${place} has ${text.length} characters; the limit is ${JSON_CHARS_MAX}`);
  }
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new InputError(`${place} is not valid JSON${errorLine(text, error as Error)}`);
  }
  const { depth, keyCount } = scanStructure(text);
  if (depth > DEPTH_MAX) {
    throw new InputError(`${place} is nested ${depth} levels deep; the limit is ${DEPTH_MAX}`);
  }
  // JSON.parse merges duplicate keys, so the value then has fewer keys than the text.
  if (countKeys(value) !== keyCount) throw new InputError(`${place} contains a duplicate key`);
  return value;
}

/** " in line N" for a syntax error in multi-line text, or "" if the line is unknown. */
function errorLine(text: string, { message }: Error): string {
  const at = errorOffset(text, message);
  if (at === null || !text.trim().includes("\n")) return "";
  return ` in line ${text.slice(0, at).split("\n").length}`;
}

/**
 * Finds the offset of a syntax error from V8's message, which has either a position or an excerpt of the text:
 *
 *     Expected double-quoted property name in JSON at position 8
 *     Unexpected token 'o', ...""second": oops, "thi"... is not valid JSON
 */
function errorOffset(text: string, message: string): number | null {
  const [, position] = /at position (\d+)/.exec(message) ?? [];
  if (position !== undefined) return Number(position);
  const [, leadingDots, excerpt] =
    /', (\.\.\.)?"(.*)"(?:\.\.\.)? is not valid JSON$/s.exec(message) ?? [];
  // Only an excerpt that starts with "..." has the error at a known distance from its start.
  if (leadingDots === undefined) return null;
  return text.indexOf(excerpt!) + V8_CONTEXT_CHARS;
}

/** A string, or a number that JSON does not have: NaN and Infinity of Python and C++, -nan(ind) of MSVC. */
const STRING_OR_NOT_FINITE =
  /("[^"\\]*(?:\\.[^"\\]*)*")|-?\b(?:nan(?:\(\w*\))?|inf(?:inity)?)(?!\w)/gi;

/** Like parseJson, for the output of other tools. A number that is not finite becomes null. */
export function parseToolJson(place: string, text: string): unknown {
  try {
    return parseJson(place, text);
  } catch (error) {
    if (!/nan|inf/i.test(text)) throw error;
    // Strings are matched too, and put back unchanged, so that a "nan" inside one is not replaced.
    const withNulls = text.replace(STRING_OR_NOT_FINITE, (_, string?: string) => string ?? "null");
    return parseJson(place, withNulls);
  }
}

/** The depth of a valid JSON text, and the number of keys in the text. */
function scanStructure(text: string): { readonly depth: number; readonly keyCount: number } {
  let depth = 0;
  let keyCount = 0;
  let deepest = 0;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') at = endOfString(text, at);
    else if (char === ":") keyCount++;
    else if (char === "[" || char === "{") deepest = Math.max(deepest, ++depth);
    else if (char === "]" || char === "}") depth--;
  }
  return { depth: deepest, keyCount };
}

/**
 * @param start the index of the opening quote
 * @returns the index of the closing quote
 */
function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
  return at;
}

/** Number of keys after parsing, which drops the first of two equal keys. Called when the depth is known to be small. */
function countKeys(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  if (Array.isArray(value)) return value.reduce((sum: number, each) => sum + countKeys(each), 0);
  const entries = Object.values(value);
  return entries.reduce((sum: number, each) => sum + countKeys(each), entries.length);
}

/**
 * Validates a value against a schema, and returns the parsed result.
 * @param whole what the message calls the value if the problem is not in one of its fields
 * @throws InputError "PLACE: FIELD: PROBLEM"
 */
export function checked<T>(
  place: string,
  schema: ZodType<T>,
  value: unknown,
  whole = "the file",
): T {
  const found = schema.safeParse(value);
  if (found.success) return found.data;
  const { path, message } = found.error.issues[0]!;
  throw new InputError(`${place}: ${path.map(String).join(".") || whole}: ${message}`);
}

/** A record that is well-formed, but has more than this version knows. */
export class NewerRecord extends InputError {}

/**
 * Releases only add to a record's format. So a record that fails only for unknown fields or choices, or for a later
 * number of its schema, comes from a newer one.
 * @throws NewerRecord
 */
export function refuseNewer(place: string, value: unknown, { issues }: ZodError): void {
  const versionIn = (schema: unknown): number => Number(/\d+$/.exec(String(schema))?.[0]);
  const { schema } = isMapping(value) ? value : {};
  const hasLaterSchema = issues.some(
    (issue) =>
      issue.code === "invalid_value" &&
      issue.path.join() === "schema" &&
      issue.values.every((known) => versionIn(known) < versionIn(schema)),
  );
  const novelties = hasLaterSchema
    ? [`schema ${shown(schema)}`]
    : issues.map((issue) => noveltyOf(issue, value));
  if (novelties.includes(undefined)) return;
  throw new NewerRecord(
    `${place} was written by a newer hearsay (unknown ${novelties[0]}): update hearsay`,
  );
}

/** Names the field or the choice that a later release may have added. Returns undefined for any other problem. */
function noveltyOf(issue: ZodError["issues"][number], record: unknown): string | undefined {
  if (issue.code === "unrecognized_keys")
    return `field ${shown([...issue.path, issue.keys[0]].join("."))}`;
  const field = issue.path.join(".");
  const found = issue.path.reduce(
    (parent, key) => (parent as Record<PropertyKey, unknown> | undefined)?.[key],
    record,
  );
  const isNew = expectsName(issue) && typeof found === "string" && field !== "schema";
  return isNew ? `value ${shown(found)} of ${shown(field)}` : undefined;
}

/** Whether the problem is that a value is none of the names that its field allows. */
function expectsName(issue: ZodError["issues"][number]): boolean {
  if (issue.code === "invalid_union") return issue.errors.flat().some(expectsName);
  return issue.code === "invalid_value" && issue.values.some((known) => typeof known === "string");
}

/** A line of JSON Lines, with its number in the file. */
export interface JsonLine {
  readonly text: string;
  readonly number: number;
}

/** The lines that are not blank. */
export function jsonLinesOf(text: string): JsonLine[] {
  return text
    .split("\n")
    .map((line, index) => ({ text: line, number: index + 1 }))
    .filter((line) => line.text.trim() !== "");
}
