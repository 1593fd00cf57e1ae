import { expect, it } from "vitest";
import { tokenDigest } from "./tokens.js";

it.each([
  ["f(1); // one", "/** Two. */\nf( 1 )\r\n"],
  ["export const a = 1;", "export const a = 1\n//# sourceMappingURL=a.js.map"],
  ["with (a) return 1", "with (a) /* sloppy */ return 1;"],
])("%j and %j are the same code", (one, other) => {
  expect(tokenDigest(one)).toBe(tokenDigest(other));
});

it.each([
  ["function f() { return g() }", "function f() { return\ng() }"],
  ["function f() { return /* */ g() }", "function f() { return /*\n*/ g() }"],
  ["a\n++\nb", "a++\nb"],
  ["async function f() {}", "async\nfunction f() {}"],
  ["function* f() { yield [1] }", "function* f() { yield\n[1] }"],
  ["f(`a // b`)", "f(`a // c`)"],
  ["f(`a ${b}`)", "f(`a  ${b}`)"],
  ["if (a) / b/.test(c)", "if (a) /  b/.test(c)"],
  ["f('a b')", "f('a  b')"],
  ["const a = 1", "const b = 1"],
  ["f()", "//# allFunctionsCalledOnLoad\nf()"],
  ["#!/usr/bin/env node\nf()", "#!/usr/bin/env -S node --jitless\nf()"],
  ["let a: A // one", "let a: A // two"],
])("%j and %j are not known to be the same code", (one, other) => {
  expect(tokenDigest(one)).not.toBe(tokenDigest(other));
});
