import { expect, it } from "vitest";
import { FunctionText } from "./blocks.js";

/** @param blocks the text of each block with its count; the function itself ran once */
function weighed(source: string, blocks: Readonly<Record<string, number>> = {}, inner = "") {
  const spanOf = (text: string) => ({
    startOffset: source.indexOf(text),
    endOffset: source.indexOf(text) + text.length,
  });
  const ranges = Object.entries({ [source]: 1, ...blocks }).map(([text, count]) => ({
    ...spanOf(text),
    count,
  }));
  return new FunctionText(source, spanOf(source)).weigh(ranges, inner ? [spanOf(inner)] : []);
}

it("weighs the body, the condition and the update of a loop by its passes", () => {
  // Once: function f n for let i = 0 return n. In each pass: i < n i ++ n -= 2.
  const source = "function f(n) { for (let i = 0; i < n; i++) { n -= 2; } return n; }";
  expect(weighed(source, { "{ n -= 2; }": 100 })).toMatchObject({ steps: 10 + 800, skipped: 0 });
  expect(weighed("() => { while (next()) {} }", { "{}": 7 }).steps).toBe(2 + 7);
});

it("leaves out blocks that did not run, and functions inside", () => {
  const source = "(a) => { if (a) { a = 1 + 2; } return a.map((x) => x * 2); }";
  expect(weighed(source, { "{ a = 1 + 2; }": 0 }, "(x) => x * 2")).toMatchObject({
    steps: 8,
    skipped: 5,
  });
});

it("is the same after a change of comments, layout, quotes and names", () => {
  const before = weighed("function f(a) { const b = /[/*]/.test(a); return b ? 'x' : `//${a}`; }");
  const after = `function longer(text,) { // note
    let found = (/[/*]/.test(text)) /* another */
    return found ? "x" : \`//\${text}\`
  }`;
  expect(weighed(after)).toEqual(before);
});

it.each(["(a) => a.sort(2)", "(a) => a.at(3)", "(a) => a?.at(2)"])(
  "identifies %s by its code",
  (source) => {
    const other = weighed("(a) => a.at(2)");
    expect(weighed(source).steps).toBe(other.steps);
    expect(weighed(source).code).not.toBe(other.code);
  },
);

it("weighs syntax that the tokenizer does not know", () => {
  expect(weighed("() => a @ b + c").steps).toBe(6);
});

it.each(["throw new Error(a);", "{ throw a; }"])(
  "an unused %s is told from other unused code",
  (branch) => {
    const source = `(a) => { if (a) ${branch} return a; }`;
    const { steps, skipped, skippedThrows } = weighed(source, { [branch]: 0 });
    expect([steps, skipped > 0, skippedThrows]).toEqual([6, true, skipped]);
  },
);
