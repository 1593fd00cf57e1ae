import { expect, it } from "vitest";
import { haveSameCode, haveSameTopLevel } from "./same-source.js";

it.each([
  [true, "let a: A = 1n; // one", "/** Two. */\nlet a : A = 1n"],
  [
    true,
    "@inline\nfunction f(a: u32): u8 { return <u8>a }",
    "// f\n@inline function f(a: u32): u8 { return <u8>a; }",
  ],
  [true, "/** One. @inline */ function f(a: A) {}", "/** Two. @inline */ function f(a: A) {}"],
  [false, "let a: u32", "let a: u64"],
  [false, "load<u8>(a as u32)", "load<u16>(a as u32)"],
  [false, "f(1 as A)", "f(1.0 as A)"],
  [false, "@inline function f(a: A) {}", "function f(a: A) {}"],
  [
    false,
    "/** @inline */ function f(a: A) {} function g() {}",
    "function f(a: A) {} /** @inline */ function g() {}",
  ],
  [false, "function f(): A { return g() }", "function f(): A { return\ng() }"],
  [false, "let a: A = `a // b`", "let a: A = `a // c`"],
  [false, "let a: A = /a/", "let a: A = /b/"],
  [false, "let a: // one", "let a: // two"],
])("is %s for %j and %j", (isSame, before, after) => {
  expect(haveSameCode("a.ts", before, after)).toBe(isSame);
});

it.each([
  [true, "export function f(a: A) { return N }"],
  [true, "const f = () => N; exports.g = function () { return N }"],
  [true, "class A { f() { return N } } const a = { f() { return N } }"],
  [false, "const a = /N/"],
  [false, "class A { size = N }"],
  [false, "const table = keys.map(() => N)"],
  [false, "(function () { const size = N })()"],
  [false, "function f() { return N"],
])("an edit leaves the top level alone: %s, in %j", (isSame, text) => {
  expect(haveSameTopLevel(text.replaceAll("N", "1"), text.replaceAll("N", "2"))).toBe(isSame);
});
