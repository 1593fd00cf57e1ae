/** Whole results as single lines, so that a snapshot of many cases stays short and readable. */
import { createHash } from "node:crypto";
import { InputError } from "../src/shared/errors.js";

/** A longer list is written as its first values, its length and a hash. */
const LIST_MAX = 24;
/** The last digits of logarithms and powers may differ between machines. */
const DIGITS = 9;

/** JSON has no typed arrays, NaN or Infinity. */
function plain(_: string, value: unknown): unknown {
  if (ArrayBuffer.isView(value)) return Array.from(value as Uint8Array);
  if (typeof value !== "number" || Number.isInteger(value)) return value;
  return value.toPrecision(DIGITS);
}

/**
 * Ten hex digits for numbers or bytes that are too many to read. Do not use it for text: a snapshot
 * of a text is the text.
 */
export function hashOf(value: unknown): string {
  const text = typeof value === "string" ? value : JSON.stringify([value], plain);
  return createHash("sha256").update(text).digest("hex").slice(0, 10);
}

/** A value in one line. Fields that are undefined are left out. */
export function lineOf(value: unknown): string {
  if (typeof value === "number") {
    return String(Number.isInteger(value) ? value : Number(value.toPrecision(DIGITS)));
  }
  if (typeof value === "string") return /^[\w.-]+$/.test(value) ? value : `'${oneLine(value)}'`;
  if (typeof value === "function") return "function";
  if (typeof value !== "object" || value === null) return String(value);
  if (Symbol.iterator in value) {
    const items = Array.from(value as Iterable<unknown>, lineOf);
    if (items.length <= LIST_MAX) return `[${items.join(", ")}]`;
    return `[${items[0]}, ${items[1]}, … ${items.length} #${hashOf(items.join())}]`;
  }
  const fields = Object.entries(value).filter(([, each]) => each !== undefined);
  return `{${fields.map(([name, each]) => `${name}: ${lineOf(each)}`).join(", ")}}`;
}

function oneLine(text: string): string {
  return text.replaceAll("\n", "\\n").replaceAll("\r", "\\r").replaceAll("\t", "\\t");
}

/** The result of a call, or the message with which it refuses its input. Other errors are thrown. */
export async function outcomeOf(call: () => unknown): Promise<string> {
  try {
    const result = await call();
    return typeof result === "string" ? result : lineOf(result);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return `refused: ${error.message}`;
  }
}

/** Each input with its outcome below it. */
export async function outcomesOf<T>(
  inputs: readonly T[],
  call: (input: T) => unknown,
): Promise<string> {
  const lines: string[] = [];
  for (const input of inputs) {
    const outcome = await outcomeOf(() => call(input));
    lines.push(lineOf(input), `  ${outcome.replaceAll("\n", "\n  ")}`);
  }
  return lines.join("\n");
}
