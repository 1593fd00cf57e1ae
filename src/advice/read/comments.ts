/**
 * Finds comments in any syntax, independently of the parsers. Ambiguous text is not treated as a comment, so at worst
 * the check in guard.ts rejects a harmless line rather than missing a key.
 */
import type { SourceFile } from "./text.js";

/** An escape, a quote, a line end, or the start of a comment. */
const TOKEN = /\\[^\n]|["'\n#;]|\/[/*]|\{#|\{\{-? ?\/\*|<%#|<!--/g;
/** The closing delimiter for each opening delimiter. Comments in C style and in Go templates both end as in C. */
const CLOSINGS: Readonly<Record<string, string>> = { "{#": "#}", "<%#": "%>", "<!--": "-->" };
const masks = new WeakMap<SourceFile, Uint8Array>();

/**
 * Yields the matches that do not start inside a comment.
 * @param pattern must have the "g" flag
 */
export function* findOutsideComments(
  file: SourceFile,
  pattern: RegExp,
): Generator<RegExpExecArray> {
  for (const match of file.text.matchAll(pattern)) {
    if (!masks.has(file)) masks.set(file, commentsOf(file.text));
    if (masks.get(file)![match.index] === 0) yield match;
  }
}

/**
 * Jumps from token to token. Each one first updates the current string and line, and may then start a line comment or
 * a block comment, which is marked and skipped.
 * @returns 1 for each character of a comment
 */
function commentsOf(text: string): Uint8Array {
  const mask = new Uint8Array(text.length);
  const indexOf = finder(text);
  /** The quote that opened the current string; empty outside strings. */
  let quote = "";
  /** The start of the line. Within a string, a line also starts after the quote and after an escaped line end. */
  let lineStart = 0;
  const blanks = /[ \t]*/y;
  /** The offset of the line's first non-blank character. It is updated only when a token may start a comment. */
  let firstNonBlank = -1;
  TOKEN.lastIndex = 0;
  for (let match; (match = TOKEN.exec(text)) !== null;) {
    const { 0: token, index: at } = match;
    const opensQuote = (token === '"' || token === "'") && quote === "";
    if (token === "\n" || token === quote) quote = "";
    else if (opensQuote) quote = token;
    if (token === "\n" || token === "\\n" || opensQuote) lineStart = TOKEN.lastIndex;
    // Quotes, line ends and escapes never start a comment.
    if (/^["'\n\\]/.test(token)) continue;
    if (firstNonBlank < lineStart) {
      blanks.lastIndex = lineStart;
      firstNonBlank = lineStart + blanks.exec(text)![0].length;
    }
    const isFirstOnLine = at === firstNonBlank;
    const isAfterBlank = isFirstOnLine || (quote === "" && /[ \t]/.test(text[at - 1]!));
    // The end of the comment. It stays at the token if the token starts none.
    let end = at;
    if (token === "#" || token === "//" || token === ";") {
      // A line comment, which also ends where its enclosing string does.
      const isComment = token === ";" ? isFirstOnLine && quote === "" : isAfterBlank;
      if (isComment)
        end = Math.min(
          indexOf("\n", at),
          indexOf("\\n", at),
          quote === "" ? Infinity : indexOf(quote, at),
        );
    } else if (text[at - 1] !== "$") {
      // A block comment. After "$", the token is shell syntax instead, as in ${#list}.
      end = indexOf(CLOSINGS[token] ?? "*/", at + 2);
      const spansLinesAfterCode = !isFirstOnLine && end > indexOf("\n", at);
      // In a script, /* is a glob. Assume so in a string, within a word, or if it follows code and stays open.
      const isGlob = token === "/*" && (quote !== "" || !isAfterBlank || spansLinesAfterCode);
      const isUnclosed = end === text.length;
      if (isGlob || isUnclosed) end = at;
    }
    mask.fill(1, at, end);
    TOKEN.lastIndex = Math.max(TOKEN.lastIndex, end);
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
