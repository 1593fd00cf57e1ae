import assert from "node:assert";
import { runInThisContext } from "node:vm";
import { expect, it } from "vitest";
import { answerOf, assertionLines } from "./assertions.js";

/** The answer of a law that has this text, and returns nothing. */
const answerWith = (text: string) =>
  answerOf(runInThisContext(`() => { if (false) { ${text}; } }`) as () => unknown);

it.each([
  "import_node_assert2.default.ok(a)",
  "(0, import_strict.equal)(a, b)",
  "(0, import_chai.expect)(a).to.equal(b)",
  "globalExpect(a).toBe(b)",
  "expectSorted(a)",
  "views.forEach(assertSorted)",
])("a law that asserts holds when it returns: %s", (text) => expect(answerWith(text)).toBe(true));

it.each([
  "views.every((v) => v.n === expected)",
  "expected.every((n) => n > 0)",
  "views.every((v) => v.seq <= v.expectSeq)",
  "views.every((v) => !v.unexpected && v.asserted)",
])("a forgotten return is no pass: %s", (text) =>
  expect(answerWith(text)).toEqual({ other: undefined }),
);

it("explains why equal instances of two nodes differ", () => {
  const entry = (): unknown => runInThisContext("new (class Entry { term = 1 })()");
  const error = answerOf(() => assert.deepStrictEqual([entry()], [entry()])) as Error;
  expect(assertionLines(error)[1]).toContain("its own copy of a class");
});
