/**
 * Supports users' properties (invariants) that are written with `assert` or `expect`. A failed assertion counts as
 * false, and its message is reported.
 */
import { AssertionError } from "node:assert";
import { stripVTControlCharacters } from "node:util";

/** Limits on the output, so that a large diff does not bury the rest of the failure report. */
const LINES_MAX = 40;
const LINE_CHARS_MAX = 200;
/**
 * Detects assertions in a function's source. `expect` must be a call (helpers such as `expectSorted` count), because
 * variables are often named `expected`. In a bundle, a call may read `(0, x.expect)(…)`, and node:assert/strict becomes
 * `import_strict`.
 */
const ASSERTS = /[aA]ssert(?![a-z])|[eE]xpect(?![a-z])\w*(?:\.soft)?\)?\(|import_strict/;
/** How Node says that two values differ only in their prototypes. */
const SAME_STRUCTURE = "same structure but";
const CLASS_COPY_HINT = "Each node has its own copy of a class, so compare plain data.";

/**
 * Evaluates a property. A property that uses assertions holds if it returns without throwing. Otherwise it must return
 * a boolean, so that a forgotten `return` does not count as a pass.
 * @returns the boolean result, the assertion error, or `{ other }` for any other return value
 */
export function answerOf<Given extends unknown[]>(
  property: (...given: Given) => unknown,
  ...given: Given
): boolean | Error | { readonly other: unknown } {
  try {
    const answer = property(...given);
    if (typeof answer === "boolean") return answer;
    // The matchers of Chai and Vitest return their assertion.
    const returnedNothing =
      answer === undefined || Object.hasOwn(Object(answer) as object, "__flags");
    if (returnedNothing && ASSERTS.test(String(property))) return true;
    return { other: answer };
  } catch (error) {
    const isJestError = Object.hasOwn(Object(error) as object, "matcherResult");
    if (error instanceof Error && (error.name === "AssertionError" || isJestError)) return error;
    throw error;
  }
}

/** The message of a failed assertion, and the difference of its two values. */
export function assertionLines(error: Error): string[] {
  const lines = stripVTControlCharacters(`${error.message.trim()}\n${diffOf(error)}`)
    .split("\n")
    .filter((line) => line.trim() !== "")
    .map((line) => (line.length > LINE_CHARS_MAX ? `${line.slice(0, LINE_CHARS_MAX)}…` : line));
  if (lines[0]?.includes(SAME_STRUCTURE) === true) lines.splice(1, 0, CLASS_COPY_HINT);
  const more = lines.length - LINES_MAX;
  return more > 0 ? [...lines.slice(0, LINES_MAX), `… ${more} more lines`] : lines;
}

/** Builds a diff for an error whose message lacks one. Node's generated messages include it; Chai only sets `showDiff`. */
function diffOf(error: Error): string {
  const { actual, expected, operator, generatedMessage, showDiff, message } = error as Error &
    Partial<AssertionError> & { readonly showDiff?: boolean };
  const isEquality =
    /^(deep|strict|deepStrict)Equal$/.test(operator ?? "") ||
    (operator === "==" && expected !== true);
  const needsDiff = showDiff ?? (generatedMessage === false && isEquality);
  if (!needsDiff || message.includes("+ actual - expected") || message.includes(" !== ")) return "";
  if (actual === undefined && expected === undefined) return "";
  const diff = new AssertionError({ actual, expected, operator: "deepStrictEqual" }).message;
  return diff.startsWith("Expected values") ? diff.slice(diff.indexOf("\n")) : "";
}
