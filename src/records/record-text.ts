/**
 * Serialises a record to JSON in chunks, because many long trials can exceed V8's string limit of 2^29 characters. The
 * text is indented like JSON.stringify's, except that a list of numbers stays on one line, which cuts it to a third.
 */
import type { TrialRecord } from "./run/record.js";

/** The count of numbers in the series of a trial. They are nearly all of a long record. */
export function numbersIn({ series }: TrialRecord): number {
  const fixedLists = 3; // time, coverage and messages
  return series.time.length * (fixedLists + Object.keys(series.measures ?? {}).length);
}

/** Small pieces of JSON are joined into chunks of this length, so that a file takes few writes. */
const CHUNK_CHARS = 2 ** 20;

/** The whole text, with a line end, in strings of about a million characters. */
export function* recordText(value: unknown): Generator<string> {
  let chunk = "";
  for (const piece of pieces(value, "\n")) {
    chunk += piece;
    if (chunk.length < CHUNK_CHARS) continue;
    yield chunk;
    chunk = "";
  }
  yield `${chunk}\n`;
}

/**
 * Yields the JSON of a value in small pieces.
 * @param newline a line break, followed by the indentation of the line on which the value starts
 */
function* pieces(value: unknown, newline: string): Generator<string> {
  const entries = entriesOf(value);
  if (entries === undefined) {
    yield JSON.stringify(value) ?? "null";
    return;
  }
  const [open, close] = Array.isArray(value) ? "[]" : "{}";
  let separator = `${open}${newline} `;
  for (const [name, each] of entries) {
    yield `${separator}${name}`;
    yield* pieces(each, `${newline} `);
    separator = `,${newline} `;
  }
  yield `${newline}${close}`;
}

/** The entries of a value that takes several lines, each with its key as written. Undefined for a value on one line. */
function entriesOf(value: unknown): (readonly [string, unknown])[] | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (Array.isArray(value)) {
    const isPlain = value.every((each) => typeof each !== "object" || each === null);
    return isPlain ? undefined : value.map((each: unknown) => ["", each]);
  }
  const entries = Object.entries(value).filter(([, each]) => each !== undefined);
  if (entries.length === 0) return undefined;
  return entries.map(([name, each]) => [`${JSON.stringify(name)}: `, each]);
}
