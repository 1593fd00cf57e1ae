/** Laws that use `assert` or `expect`: a failed assertion means false, and its words become the evidence. */
import { AssertionError } from "node:assert";
import { stripVTControlCharacters } from "node:util";

/** A diff of two large views would hide the rest of a failure. */
const LINES_MAX = 40;
const LINE_CHARS_MAX = 200;
/**
 * `expect` counts only as a call, also of a helper such as `expectSorted`: variables are often named `expected`. In a
 * bundle, a call may be `(0, x.expect)(…)`, and the functions of node:assert/strict are members of `import_strict`.
 */
const ASSERTS = /[aA]ssert(?![a-z])|[eE]xpect(?![a-z])\w*(?:\.soft)?\)?\(|import_strict/;
/** How Node says that two values differ only in their prototypes. */
const SAME_STRUCTURE = "same structure but";
const OWN_CLASSES = "Each node has its own copy of a class, so compare plain data.";

/**
 * A law that asserts holds if it returns. Any other law must return a boolean, so that a forgotten `return` is no pass.
 * @returns true or false, the error of a failed assertion, or in `other` what is neither
 */
export function answerOf<Given extends unknown[]>(
  law: (...given: Given) => unknown,
  ...given: Given
): boolean | Error | { readonly other: unknown } {
  try {
    const answer = law(...given);
    if (typeof answer === "boolean") return answer;
    // The matchers of Chai and Vitest return their assertion.
    const isNothing = answer === undefined || Object.hasOwn(Object(answer) as object, "__flags");
    return (isNothing && ASSERTS.test(String(law))) || { other: answer };
  } catch (error) {
    const isOfJest = Object.hasOwn(Object(error) as object, "matcherResult");
    if (error instanceof Error && (error.name === "AssertionError" || isOfJest)) return error;
    throw error;
  }
}

/** The message of a failed assertion, and the difference of its two values. */
export function assertionLines(error: Error): string[] {
  const lines = stripVTControlCharacters(`${error.message.trim()}\n${diffOf(error)}`)
    .split("\n")
    .filter((line) => line.trim() !== "")
    .map((line) => (line.length > LINE_CHARS_MAX ? `${line.slice(0, LINE_CHARS_MAX)}…` : line));
  if (lines[0]?.includes(SAME_STRUCTURE) === true) lines.splice(1, 0, OWN_CLASSES);
  const more = lines.length - LINES_MAX;
  return more > 0 ? [...lines.slice(0, LINES_MAX), `… ${more} more lines`] : lines;
}

/** Node's own messages have the values already. Chai only marks the errors whose values differ. */
function diffOf(error: Error): string {
  const { actual, expected, operator, generatedMessage, showDiff, message } = error as Error &
    Partial<AssertionError> & { readonly showDiff?: boolean };
  const isEquality =
    /^(deep|strict|deepStrict)Equal$/.test(operator ?? "") ||
    (operator === "==" && expected !== true);
  const isWanted = showDiff ?? (generatedMessage === false && isEquality);
  if (!isWanted || message.includes("+ actual - expected") || message.includes(" !== ")) return "";
  if (actual === undefined && expected === undefined) return "";
  const diff = new AssertionError({ actual, expected, operator: "deepStrictEqual" }).message;
  return diff.startsWith("Expected values") ? diff.slice(diff.indexOf("\n")) : "";
}
