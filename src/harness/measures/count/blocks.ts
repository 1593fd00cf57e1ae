/**
 * Converts V8's block coverage into steps, a machine-independent measure of work. Each execution of a block costs one
 * step per token, excluding nested blocks and functions, so comments, layout and names do not affect the count.
 */
import { countBefore } from "../../../shared/bisect.js";
import { tokenizer } from "acorn";
import { shortDigest } from "../../sides/changes/log.js";

export interface Span {
  readonly startOffset: number;
  readonly endOffset: number;
}

interface Token {
  /** The offset in the source. */
  readonly at: number;
  /** The token as `normalizeToken` returns it. */
  readonly text: string;
}

/**
 * The part of a loop's head that runs in every pass, as token indexes. That is `(i < n)` in `while (i < n)`, and
 * `; i < n; i++)` in `for (let i = 0; i < n; i++)`.
 */
interface LoopHead {
  readonly start: number;
  /** The first token of the loop's body, which is where the head ends. */
  readonly bodyStart: number;
}

/** Stands for every identifier that is not a property, so that renaming a variable does not change the digest. */
const ANY_NAME = "";

/** Formatters add and remove these, and they run no code. */
const WEIGHTLESS = new Set(["(", ")", "{", "}", "]", ";", ","]);
/** Replaces the count of a token that belongs to a nested function. */
const IN_INNER_FUNCTION = -1;
const IN_UNUSED_THROW = -2;

/** The tokens of one function. */
export class FunctionText {
  readonly #tokens: readonly Token[];
  readonly #loopHeads: readonly LoopHead[];

  constructor(source: string, span: Span) {
    this.#tokens = tokensOf(source, span);
    this.#loopHeads = loopHeads(this.#tokens);
  }

  /**
   * Adds up how often the function's tokens ran.
   * @param ranges the blocks with their execution counts, as V8 reports them: the whole function first, and each block
   * before the blocks inside it
   * @param inner functions inside this one, which have counts of their own
   * @returns the steps, the number of tokens that never ran (`skipped`), and a digest of the tokens (`code`)
   */
  weigh(
    ranges: readonly (Span & { readonly count: number })[],
    inner: readonly Span[],
  ): {
    readonly steps: number;
    readonly skipped: number;
    readonly skippedThrows: number;
    readonly code: string;
    readonly assignsLazily?: true;
  } {
    // How often each token ran. The count of an inner block overwrites that of the block around it.
    const counts = new Float64Array(this.#tokens.length);
    const fill = (count: number, { startOffset, endOffset }: Span): unknown =>
      counts.fill(count, this.#indexAt(startOffset), this.#indexAt(endOffset));
    for (const range of ranges) fill(range.count, range);
    // V8 counts a loop's condition with the enclosing code, so give it the count of the loop body.
    for (const { start, bodyStart } of this.#loopHeads) {
      counts.fill(counts[bodyStart] ?? 0, start, bodyStart);
    }
    for (const range of ranges)
      if (range.count === 0 && this.#beginsWithThrow(range)) fill(IN_UNUSED_THROW, range);
    for (const span of inner) fill(IN_INNER_FUNCTION, span);
    let steps = 0;
    let skipped = 0;
    let skippedThrows = 0;
    let code = "";
    for (const [index, { text }] of this.#tokens.entries()) {
      const count = counts[index]!;
      if (count === IN_INNER_FUNCTION || WEIGHTLESS.has(text)) continue;
      if (count > 0) steps += count;
      else skipped++;
      if (count === IN_UNUSED_THROW) skippedThrows++;
      code += `${text} `;
    }
    const assignsLazily = / (\?\?|\|\|)= /.test(code);
    return {
      steps,
      skipped,
      skippedThrows,
      code: shortDigest(code),
      ...(assignsLazily && { assignsLazily }),
    };
  }

  #beginsWithThrow({ startOffset }: Span): boolean {
    const at = this.#indexAt(startOffset);
    return this.#tokens[this.#tokens[at]?.text === "{" ? at + 1 : at]?.text === "throw";
  }

  /** The first token at or after an offset. */
  #indexAt(offset: number): number {
    return countBefore(this.#tokens, ({ at }) => at < offset);
  }
}

function tokensOf(source: string, { startOffset, endOffset }: Span): Token[] {
  const code = source.slice(startOffset, endOffset);
  const tokens: Token[] = [];
  let tokenizedChars = 0;
  try {
    for (const { type, start, end } of tokenizer(code, { ecmaVersion: "latest" })) {
      const text = normalizeToken(type.label, code.slice(start, end), tokens.at(-1));
      tokens.push({ at: startOffset + start, text });
      tokenizedChars = end;
    }
  } catch {
    // The syntax is newer than the tokenizer. Words and symbols are a good approximation of tokens.
    for (const { 0: text, index } of code.slice(tokenizedChars).matchAll(/[\w$]+|\S/g)) {
      tokens.push({ at: startOffset + tokenizedChars + index, text });
    }
  }
  return tokens;
}

/**
 * Drops variable names and the style of quotes. Strings and properties get a prefix, so that they never look like
 * keywords: `'for'` becomes `"for`, and the property in `Symbol.for` becomes `.for`.
 * @param label acorn's name for the type of the token
 */
function normalizeToken(label: string, word: string, previous: Token | undefined): string {
  if (label === "string") return `"${word.slice(1, -1)}`;
  if (label === "template") return `"${word}`;
  // The tokenizer treats `let` as a name. Treating `const` and `var` so too makes the three declarations equal.
  if (word === "const" || word === "var") return ANY_NAME;
  const isProperty = previous?.text === "." || previous?.text === "?.";
  if (isProperty) return `.${word}`;
  return label === "name" ? ANY_NAME : word;
}

interface OpenParenthesis {
  readonly tokenBefore: string | undefined;
  /** The `start` of its LoopHead. Null if it belongs to no loop, or to a `for` whose first semicolon is still ahead. */
  headStart: number | null;
}

/** Finds the head of each `while` and `for (;;)`. */
function loopHeads(tokens: readonly Token[]): LoopHead[] {
  const heads: LoopHead[] = [];
  const open: OpenParenthesis[] = [];
  for (const [index, { text }] of tokens.entries()) {
    if (text === "(") {
      const tokenBefore = tokens[index - 1]?.text;
      open.push({ tokenBefore, headStart: tokenBefore === "while" ? index : null });
    } else if (text === ";" && open.at(-1)?.tokenBefore === "for") {
      open.at(-1)!.headStart ??= index;
    } else if (text === ")") {
      const start = open.pop()?.headStart ?? null;
      if (start !== null) heads.push({ start, bodyStart: index + 1 });
    }
  }
  return heads;
}
