/**
 * Finds comments in a configuration file of any syntax, independently of the parsers. guard.ts uses this to check that
 * the parsers overlooked no key outside a comment. Ambiguous text does not count as a comment, so at worst that check
 * rejects a harmless line.
 */
import type { SourceFile } from "./text.js";

/**
 * Matches an escape, a quote, a line end, or the opening of a comment. Line comments open with `#`, `;` or `//`. Block
 * comments open with `/*` (C), `{{/*` (Go templates), `{#` (Jinja), `<%#` (ERB) or `<!--` (XML).
 */
const TOKEN = /\\[^\n]|["'\n#;]|\/[/*]|\{#|\{\{-? ?\/\*|<%#|<!--/g;
/** The closing delimiter of each block comment that does not end as in C. */
const CLOSINGS: Readonly<Record<string, string>> = { "{#": "#}", "<%#": "%>", "<!--": "-->" };
/** The two characters that stand for a line end inside a string. */
const ESCAPED_NEWLINE = "\\n";
/** For each file, a mask with 1 for each character of a comment, and 0 for all others. */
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
    if (!masks.has(file)) masks.set(file, new CommentScanner(file.text).mask());
    if (masks.get(file)![match.index] === 0) yield match;
  }
}

/** Scans a text once, from token to token. */
class CommentScanner {
  readonly #text: string;
  /** The quote that opened the current string, or undefined outside strings. No string outlasts its line. */
  #quote: string | undefined;
  /** Where the current line starts. A string may hold a file, so its quote and its escaped newlines start lines too. */
  #lineStart = 0;
  /** The cache of `#isFirstOnLine`. It is out of date while it lies before `#lineStart`. */
  #firstNonBlank = -1;
  readonly #blanks = /[ \t]*/y;
  /** The cache of `#nextIndexOf`: its last result for each search string. */
  readonly #lastFound = new Map<string, number>();

  constructor(text: string) {
    this.#text = text;
  }

  mask(): Uint8Array {
    const mask = new Uint8Array(this.#text.length);
    TOKEN.lastIndex = 0;
    for (let match; (match = TOKEN.exec(this.#text)) !== null;) {
      const { 0: token, index: at } = match;
      const isQuoteNewlineOrEscape = /^["'\n\\]/.test(token);
      if (isQuoteNewlineOrEscape) {
        this.#trackStringAndLine(token, TOKEN.lastIndex);
        continue;
      }
      const isLineOpening = token === "#" || token === "//" || token === ";";
      const end = isLineOpening
        ? this.#lineCommentEnd(token, at)
        : this.#blockCommentEnd(token, at);
      if (end === undefined) continue;
      mask.fill(1, at, end);
      TOKEN.lastIndex = Math.max(TOKEN.lastIndex, end);
    }
    return mask;
  }

  #trackStringAndLine(token: string, tokenEnd: number): void {
    if (token === "\n") {
      this.#quote = undefined;
      this.#lineStart = tokenEnd;
    } else if (token === ESCAPED_NEWLINE) {
      this.#lineStart = tokenEnd;
    } else if (token === this.#quote) {
      this.#quote = undefined;
    } else if (this.#quote === undefined && (token === '"' || token === "'")) {
      this.#quote = token;
      this.#lineStart = tokenEnd;
    }
  }

  /** Where the line comment that opens at `at` ends, or undefined if `opening` starts no comment here. */
  #lineCommentEnd(opening: string, at: number): number | undefined {
    const quote = this.#quote;
    const isComment =
      opening === ";" ? this.#isFirstOnLine(at) && quote === undefined : this.#standsApart(at);
    if (!isComment) return undefined;
    const lineEnd = Math.min(this.#nextIndexOf("\n", at), this.#nextIndexOf(ESCAPED_NEWLINE, at));
    return quote === undefined ? lineEnd : Math.min(lineEnd, this.#nextIndexOf(quote, at));
  }

  /** Where the block comment that opens at `at` has its closing delimiter, or undefined if no comment starts here. */
  #blockCommentEnd(opening: string, at: number): number | undefined {
    // After "$", the opening is shell syntax, as in ${#list}.
    if (this.#text[at - 1] === "$") return undefined;
    const end = this.#nextIndexOf(CLOSINGS[opening] ?? "*/", at + 2);
    const isUnclosed = end === this.#text.length;
    if (isUnclosed) return undefined;
    if (opening === "/*" && this.#mayBeGlob(at, end)) return undefined;
    return end;
  }

  /** Whether what looks like a C comment from `at` to `end` may instead begin with a shell glob, as in `conf.d/*`. */
  #mayBeGlob(at: number, end: number): boolean {
    if (this.#quote !== undefined || !this.#standsApart(at)) return true;
    const followsCode = !this.#isFirstOnLine(at);
    const spansLines = end > this.#nextIndexOf("\n", at);
    return followsCode && spansLines;
  }

  /** Whether the token at `at` is the first on its line, or follows a blank outside a string. */
  #standsApart(at: number): boolean {
    if (this.#isFirstOnLine(at)) return true;
    return this.#quote === undefined && /[ \t]/.test(this.#text[at - 1]!);
  }

  #isFirstOnLine(at: number): boolean {
    if (this.#firstNonBlank < this.#lineStart) {
      this.#blanks.lastIndex = this.#lineStart;
      this.#firstNonBlank = this.#lineStart + this.#blanks.exec(this.#text)![0].length;
    }
    return at === this.#firstNonBlank;
  }

  /**
   * Like `indexOf`, but returns the text's length if there is no match. `from` must not decrease between calls for the
   * same string, so that no text is searched twice.
   */
  #nextIndexOf(wanted: string, from: number): number {
    const last = this.#lastFound.get(wanted);
    if (last !== undefined && last >= from) return last;
    const index = this.#text.indexOf(wanted, from);
    const found = index < 0 ? this.#text.length : index;
    this.#lastFound.set(wanted, found);
    return found;
  }
}
