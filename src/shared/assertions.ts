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
 * Detects assertions in a function's source. The three alternatives match:
 * - `assert` as a word or a part of a camelCase name: `assert.ok`, `assertSorted`;
 * - a call of `expect`: `expect(`, `expectSorted(`, `expect.soft(`, or `(0, x.expect)(` in a bundle, but not a
 *   variable named `expected`;
 * - `import_strict`, which is a bundle's name for node:assert/strict.
 */
const ASSERTS = /[aA]ssert(?![a-z])|[eE]xpect(?![a-z])\w*(?:\.soft)?\)?\(|import_strict/;
/** How Node says that two values differ only in their prototypes. */
const SAME_STRUCTURE = "same structure but";
const CLASS_COPY_HINT =
  "Each node has its own copy of a class, so the prototypes differ. Compare plain data instead.";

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
    // A property such as `() => expect(x).toBe(1)` returns Chai's or Vitest's assertion object, which has `__flags`.
    const returnedNothing = answer === undefined || hasOwnKey(answer, "__flags");
    if (returnedNothing && ASSERTS.test(String(property))) return true;
    return { other: answer };
  } catch (error) {
    const isJestError = hasOwnKey(error, "matcherResult");
    if (error instanceof Error && (error.name === "AssertionError" || isJestError)) return error;
    throw error;
  }
}

function hasOwnKey(value: unknown, key: string): boolean {
  return Object.hasOwn(Object(value) as object, key);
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

/** An error from node:assert, or from Chai, which adds `showDiff`. */
type FailedAssertion = Error & Partial<AssertionError> & { readonly showDiff?: boolean };

/** A diff of the actual and the expected value; empty if the error needs none. */
function diffOf(error: Error): string {
  const failure = error as FailedAssertion;
  if (!wantsDiff(failure) || containsDiff(failure.message)) return "";
  const { actual, expected } = failure;
  if (actual === undefined && expected === undefined) return "";
  // Node writes the diff into a new error's message, below a heading such as "Expected values to be strictly
  // deep-equal:". Under any other heading, it has found no visible difference.
  const { message } = new AssertionError({ actual, expected, operator: "deepStrictEqual" });
  return message.startsWith("Expected values") ? message.slice(message.indexOf("\n")) : "";
}

/** Chai says whether it wants a diff. Node's error needs one if it is about equality and has the user's own message. */
function wantsDiff({ operator, expected, generatedMessage, showDiff }: FailedAssertion): boolean {
  // `assert.ok(x)` is reported as `x == true`, which is not a comparison of two values.
  const isLooseEquality = operator === "==" && expected !== true;
  const isEquality = /^(deep|strict|deepStrict)Equal$/.test(operator ?? "") || isLooseEquality;
  const hasUserMessage = generatedMessage === false;
  return showDiff ?? (hasUserMessage && isEquality);
}

/** Whether a message has one of Node's two forms of diff: lines marked + and -, or `1 !== 2` for short values. */
function containsDiff(message: string): boolean {
  return message.includes("+ actual - expected") || message.includes(" !== ");
}
