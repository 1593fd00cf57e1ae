import { expect, it } from "vitest";
import { toModuleText } from "../../../shared/module-text.js";
import { parseModule } from "../../sides/changes/tokens.js";
import { shapeOf, type Shape } from "./shape.js";

function shape(code: string): Shape {
  return shapeOf(parseModule(code).statements[0]!);
}

/** The names are part of the comparison: they are resolved to units, or else count as the names of globals. */
const areEqual = (a: string, b: string): boolean =>
  shape(a).digest === shape(b).digest && shape(a).names.join() === shape(b).names.join();

it.each([
  ["(a) => { /* why */ return a + 0x10; }", "(b) => {\n  return (b + 16)\n}"],
  [
    "() => { for (let i of x) f(i); for (let i of x) g(i); }",
    "() => { for (let i of x) f(i); for (let j of x) g(j); }",
  ],
  ["({ a }) => ({ a })", "({ a: b }) => ({ a: b })"],
  ["(n) => n", "(performance) => performance"],
  [
    "x = class A { #a; f() { return this.#a ?? A; } }",
    "x = class B { #b; f() { return this.#b ?? B; } }",
  ],
  [
    "() => { try { f('a'); } catch (e) { g(e); } }",
    '() => { try { f("a"); } catch (error) { g(error); } }',
  ],
  ['import("./chunk-AAAA.js")', 'import("./chunk-BBBB.js")'],
])("%s has the shape of %s", (a, b) => {
  expect(areEqual(a, b)).toBe(true);
});

it.each([
  ["new Map()", "new WeakMap()"],
  ["(a, b) => a - b", "(a, b) => b - a"],
  ["(a) => (b) => a", "(a) => (b) => b"],
  ["(a) => a.length", "(a) => a.size"],
  ["(a) => o[a]", "(a) => o.a"],
  ["({ a }) => a", "({ b }) => b"],
  ["(n = 1) => n", "(n = 2) => n"],
  ["f(1n)", "f(1)"],
  ["f(1)", 'f("1")'],
  ["f([1, , 2])", "f([1, 2])"],
  ['f("a b")', 'f("a b c")'],
  ["f(`a ${b}`)", "f(`a  ${b}`)"],
  ["f(/a+/)", "f(/a+/g)"],
  ["() => { throw f(1); }", "() => { throw f(2); }"],
  ["const a = 1", "var a = 1"],
  ["() => { { var a = 1; } return a; }", "() => { { var b = 1; } return a; }"],
  ["a: for (;;) b: for (;;) break a;", "a: for (;;) b: for (;;) break b;"],
])("%s differs from %s", (a, b) => {
  expect(areEqual(a, b)).toBe(false);
});

const literalOf = (hex: string): string => JSON.stringify(toModuleText(Buffer.from(hex, "hex")));

it("lists what a statement may use", () => {
  const code = `(k) => { k.insert(LIMIT, "cities.csv", ${literalOf("0061736d01000000ff")}); import("./a.js"); }`;
  const { names, words, imports, modules } = shape(code);
  expect({ names, imports, modules }).toEqual({
    names: ["LIMIT"],
    imports: ["./a.js"],
    modules: ["0061736d01000000ff"],
  });
  expect(words).toEqual(expect.arrayContaining(["insert", "cities.csv"]));
});

it("reads every byte of a module's text", () => {
  const hex = `0061736d01000000${Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)).toString("hex")}`;
  expect(shape(`var a = ${literalOf(hex)};`).modules).toEqual([hex]);
});
