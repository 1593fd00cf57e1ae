/**
 * What a project's code throws, prints or returns may hold a password, in a form that no list covers. Such text is marked
 * where it arrives, and keeps its mark inside any message. The terminal shows it, and a record gets only a pointer there.
 */
import { isInCi } from "./ci.js";

/** Unicode reserves these for a program's internal use. The second pair marks a value within text that the first marks. */
const START = "\ufdd0";
const END = "\ufdd1";
const VALUE_START = "\ufdd2";
const VALUE_END = "\ufdd3";
/** A message that was cut short may have lost an end. */
const MARKED = /\ufdd0([^\ufdd1]*)\ufdd1?(?:\n\ufdd0[^\ufdd1]*\ufdd1?)*/g;
const MARKED_VALUE = /\ufdd2[^\ufdd1\ufdd3]*\ufdd3?/g;
/** The preview of a value that has only numbers, with the words that hearsay puts around them. */
const WITHOUT_TEXT =
  /^(?:[-+\d\s.,[\]…]|(?<=\d)[en]|\b(?:true|false|null|undefined|NaN|Infinity|nothing|items|returned|changedArguments|a (?:list|collection) of)\b)*$/;
export const POINTER = "see the run's log";

/** Marks each line, since a message may take only one. */
export const terminalOnly = (text: string): string =>
  text.replaceAll(/[\ufdd0\ufdd1]/g, "").replaceAll(/[^\n]+/g, (line) => START + line + END);

/** A result or an input, or a path of keys in one. The project's own command never prints these, so a log gets no text of them. */
export const valueText = (preview: string): string =>
  WITHOUT_TEXT.test(preview)
    ? preview
    : VALUE_START + preview.replaceAll(/[\n\ufdd0-\ufdd3]/g, " ") + VALUE_END;

/** For stdout and stderr. */
export function revealed(text: string): string {
  // Some CI services give a job a terminal.
  const showsValues = process.stdout.isTTY && process.stderr.isTTY && !isInCi();
  const shown = showsValues ? text : text.replaceAll(MARKED_VALUE, "<text>");
  const hint = shown === text ? "" : " (only a terminal shows <text>)";
  return shown.replaceAll(/[\ufdd0-\ufdd3]/g, "").replace(/(?=\n?$)/, hint);
}

/** For a file. Marked text that continues a sentence becomes a clause of its own. */
export const published = (text: string): string =>
  text.replaceAll(MARKED, (_, marked: string) => (/^[,: ]/.test(marked) ? ": " : "") + POINTER);

/**
 * Copies the data with each text that has a mark changed. Data without one is returned as it is.
 * @param change also gets the name of the nearest object that has one
 */
export function withMarked<T>(
  data: T,
  change: (text: string, name: string) => string,
  name = "",
): T {
  if (typeof data === "string") return data.includes(START) ? (change(data, name) as T) : data;
  if (typeof data !== "object" || data === null) return data;
  const { id, file, label } = data as Record<string, unknown>;
  const ownName = [id, file, label].find((each) => typeof each === "string") ?? name;
  let copy = data;
  for (const field in data) {
    const changed = withMarked(data[field], change, ownName);
    if (Object.is(changed, data[field])) continue;
    if (copy === data) copy = (Array.isArray(data) ? [...data] : { ...data }) as typeof data;
    copy[field] = changed;
  }
  return copy;
}
