/** Parses JavaScript, and compares it without its comments and layout. */
import { parse, tokTypes, type AnyNode, type Comment, type Options } from "acorn";
import { shortDigest } from "./log.js";

/** Comments that affect V8, such as `//# allFunctionsCalledOnLoad`. `sourceURL` and `sourceMappingURL` do not. */
const FOR_THE_ENGINE = /^[#@] (?!source(Mapping)?URL=)/;

/**
 * Hashes the tokens of a script, or the whole text if it is not JavaScript. A full parse is required, because a line
 * break can end a statement and only a parser recognises regular expressions. Annotations such as `@__PURE__` can be
 * ignored, since the compiler's output is compared too.
 */
export function tokenDigest(text: string): string {
  const tokens = tokensOf(text, "module") ?? tokensOf(text, "script");
  return shortDigest(JSON.stringify(tokens ?? text));
}

export type SyntaxNode = AnyNode;

/** The top-level statements of a module, and the offset of each comment. */
export function parseModule(text: string): { statements: SyntaxNode[]; commentStarts: number[] } {
  const comments: Comment[] = [];
  const { body } = parse(text, {
    ecmaVersion: "latest",
    sourceType: "module",
    onComment: comments,
  });
  return { statements: body, commentStarts: comments.map(({ start }) => start) };
}

function tokensOf(text: string, sourceType: "module" | "script"): string[] | null {
  const tokens: string[] = [];
  const options: Options = {
    ecmaVersion: "latest",
    sourceType,
    allowReturnOutsideFunction: true,
    onToken({ type, start, end }) {
      // Include the shebang line, which may carry flags for Node.
      if (type === tokTypes.eof) tokens.push(/^#!.*/.exec(text)?.[0] ?? "");
      else tokens.push(text.slice(start, end));
    },
    onInsertedSemicolon: () => void tokens.push(";"),
    onComment(isBlock, comment) {
      if (!isBlock && FOR_THE_ENGINE.test(comment)) tokens.push(`//${comment}`);
    },
  };
  try {
    parse(text, options);
    return tokens;
  } catch {
    return null;
  }
}
