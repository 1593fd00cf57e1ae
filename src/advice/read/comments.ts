/**
 * Finds comments in any syntax, independently of the parsers. Ambiguous text is not treated as a comment, so at worst
 * the check in guard.ts rejects a harmless line rather than missing a key.
 */
import type { SourceFile } from "./text.js";

const SIGN = /\\[^\n]|["'\n#;]|\/[/*]|\{#|\{\{-? ?\/\*|<%#|<!--/g;
const CLOSINGS: Readonly<Record<string, string>> = { "/": "*/", "{": "*/", "<": "-->" };
const masks = new WeakMap<SourceFile, Uint8Array>();

/** @param pattern with the flag "g" */
export function* findOutsideComments(
  file: SourceFile,
  pattern: RegExp,
): Generator<RegExpExecArray> {
  for (const match of file.text.matchAll(pattern)) {
    if (!masks.has(file)) masks.set(file, commentsOf(file.text));
    if (masks.get(file)![match.index] === 0) yield match;
  }
}

/** @returns 1 for each character of a comment */
function commentsOf(text: string): Uint8Array {
  const mask = new Uint8Array(text.length);
  const next = finder(text);
  let quote = "";
  /** The start of the line. Within a string, a line also starts after the quote and after an escaped line end. */
  let start = 0;
  const blanks = /[ \t]*/y;
  let first = -1;
  SIGN.lastIndex = 0;
  for (let match; (match = SIGN.exec(text)) !== null;) {
    const { 0: sign, index: at } = match;
    const opens = (sign === '"' || sign === "'") && quote === "";
    if (sign === "\n" || sign === quote) quote = "";
    else if (opens) quote = sign;
    if (sign === "\n" || sign === "\\n" || opens) start = SIGN.lastIndex;
    if (/^["'\n\\]/.test(sign)) continue;
    if (first < start) {
      blanks.lastIndex = start;
      first = start + blanks.exec(text)![0].length;
    }
    const isFirst = at === first;
    const isAfterBlank = isFirst || (quote === "" && /[ \t]/.test(text[at - 1]!));
    let end = at;
    if (sign === "#" || sign === "//" ? isAfterBlank : sign === ";" && isFirst && quote === "") {
      end = Math.min(next("\n", at), next("\\n", at), quote === "" ? Infinity : next(quote, at));
    } else if (sign.length > 1 && sign !== "//" && text[at - 1] !== "$") {
      end = next(sign === "{#" ? "#}" : sign === "<%#" ? "%>" : CLOSINGS[sign[0]!]!, at + 2);
      // In a script, /* is a glob.
      const isPattern =
        sign === "/*" && (quote !== "" || !isAfterBlank || (!isFirst && end > next("\n", at)));
      if (isPattern || end === text.length) end = at;
    }
    mask.fill(1, at, end);
    SIGN.lastIndex = Math.max(SIGN.lastIndex, end);
  }
  return mask;
}

/**
 * A cached indexOf for increasing offsets, which never scans text twice. Returns the text's length if there is no
 * match.
 */
function finder(text: string): (wanted: string, from: number) => number {
  const found = new Map<string, number>();
  return (wanted, from) => {
    if ((found.get(wanted) ?? -1) < from) {
      const at = text.indexOf(wanted, from);
      found.set(wanted, at < 0 ? text.length : at);
    }
    return found.get(wanted)!;
  };
}
