/**
 * Serialises a record to JSON in chunks, because many long trials can exceed V8's string limit of 2^29 characters. The
 * text is indented like JSON.stringify's, except that a list of numbers stays on one line, which cuts it to a third.
 */
import type { TrialRecord } from "./run/record.js";

/** The count of numbers in the series of a trial. They are nearly all of a long record. */
export function numbersIn({ series, partMsByRound }: TrialRecord): number {
  const fixedLists = 3; // time, coverage and messages
  const partTimes = Object.values(partMsByRound ?? {}).flat().length;
  return series.time.length * (fixedLists + Object.keys(series.measures ?? {}).length) + partTimes;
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
  const children = childrenOnOwnLines(value);
  if (children.length === 0) {
    yield JSON.stringify(value) ?? "null";
    return;
  }
  const [open, close] = Array.isArray(value) ? "[]" : "{}";
  const indentedNewline = `${newline} `;
  let separator = `${open}${indentedNewline}`;
  for (const child of children) {
    yield `${separator}${child.prefix}`;
    yield* pieces(child.value, indentedNewline);
    separator = `,${indentedNewline}`;
  }
  yield `${newline}${close}`;
}

/** A property of an object, or an element of an array. */
interface Child {
  /** The text before the value: `"key": ` for a property, and nothing for an element. */
  readonly prefix: string;
  readonly value: unknown;
}

/** The children that each start a new line. A primitive, an array of primitives and an empty object have none. */
function childrenOnOwnLines(value: unknown): Child[] {
  if (typeof value !== "object" || value === null) return [];
  if (Array.isArray(value)) {
    const hasOnlyPrimitives = value.every((each) => typeof each !== "object" || each === null);
    return hasOnlyPrimitives ? [] : value.map((each: unknown) => ({ prefix: "", value: each }));
  }
  return Object.entries(value)
    .filter(([, each]) => each !== undefined)
    .map(([key, each]: [string, unknown]) => ({ prefix: `${JSON.stringify(key)}: `, value: each }));
}
