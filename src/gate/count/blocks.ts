/**
 * Converts V8's block coverage into steps, a machine-independent measure of work. Each execution of a block costs one
 * step per token, excluding nested blocks and functions, so comments, layout and names do not affect the count.
 */
import { countBefore } from "../../shared/bisect.js";
import { tokenizer } from "acorn";
import { sha256 } from "../../shared/sha256.js";

export interface Span {
  readonly startOffset: number;
  readonly endOffset: number;
}

interface Token {
  readonly at: number;
  /** The token's text; "" for the name of a variable. */
  readonly text: string;
}

/** Formatters add and remove these, and they run no code. */
const WEIGHTLESS = new Set(["(", ")", "{", "}", "]", ";", ","]);

/** The tokens of one function. */
export class FunctionText {
  readonly #tokens: readonly Token[];
  readonly #heads: readonly (readonly [from: number, body: number])[];

  constructor(source: string, span: Span) {
    this.#tokens = tokensOf(source, span);
    this.#heads = loopHeads(this.#tokens);
  }

  /**
   * @param ranges as V8 reports them: the function first, and each block before the blocks inside it
   * @param inner functions inside this one, which have counts of their own
   */
  weigh(
    ranges: readonly (Span & { readonly count: number })[],
    inner: readonly Span[],
  ): { readonly steps: number; readonly skipped: number; readonly code: string } {
    const counts = new Float64Array(this.#tokens.length);
    const fill = (count: number, { startOffset, endOffset }: Span): unknown =>
      counts.fill(count, this.#indexAt(startOffset), this.#indexAt(endOffset));
    for (const range of ranges) fill(range.count, range);
    // V8 counts a loop's condition with the enclosing code, so give it the count of the loop body.
    for (const [from, body] of this.#heads) counts.fill(counts[body] ?? 0, from, body);
    for (const span of inner) fill(-1, span);
    let steps = 0;
    let skipped = 0;
    let code = "";
    for (const [index, { text }] of this.#tokens.entries()) {
      const count = counts[index]!;
      if (count < 0 || WEIGHTLESS.has(text)) continue;
      steps += count;
      skipped += Number(count === 0);
      code += `${text} `;
    }
    return { steps, skipped, code: shortDigest(code) };
  }

  /** The first token at or after an offset. */
  #indexAt(offset: number): number {
    return countBefore(this.#tokens, ({ at }) => at < offset);
  }
}

export function shortDigest(content: string | Uint8Array): string {
  return sha256(content, 24);
}

function tokensOf(source: string, { startOffset, endOffset }: Span): Token[] {
  const code = source.slice(startOffset, endOffset);
  const tokens: Token[] = [];
  let read = 0;
  try {
    for (const { type, start, end } of tokenizer(code, { ecmaVersion: "latest" })) {
      const isProperty = [".", "?."].includes(tokens.at(-1)?.text ?? "");
      const word = code.slice(start, end);
      const isVariable = (type.label === "name" && !isProperty) || /^(const|var)$/.test(word);
      const text = isVariable ? "" : isProperty ? `.${word}` : word;
      const isText = type.label === "string" || type.label === "template";
      const inner = type.label === "string" ? word.slice(1, -1) : word;
      tokens.push({ at: startOffset + start, text: isText ? `"${inner}` : text });
      read = end;
    }
  } catch {
    // The syntax is newer than the tokenizer. Words and symbols are a good approximation of tokens.
    for (const { 0: text, index } of code.slice(read).matchAll(/[\w$]+|\S/g)) {
      tokens.push({ at: startOffset + read + index, text });
    }
  }
  return tokens;
}

/** For each `while` and `for (;;)`: the first token that runs in every pass, and the first token of the body. */
function loopHeads(tokens: readonly Token[]): [from: number, body: number][] {
  const heads: [number, number][] = [];
  const open: { readonly word: string | undefined; from: number | null }[] = [];
  for (const [index, { text }] of tokens.entries()) {
    if (text === "(") {
      const word = tokens[index - 1]?.text;
      open.push({ word, from: word === "while" ? index : null });
    } else if (text === ";" && open.at(-1)?.word === "for") {
      open.at(-1)!.from ??= index;
    } else if (text === ")") {
      const from = open.pop()?.from ?? null;
      if (from !== null) heads.push([from, index + 1]);
    }
  }
  return heads;
}
