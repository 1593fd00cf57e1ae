import { expect, it } from "vitest";
import { onlyRenamesLocals } from "./renames.js";

const BEFORE = "export function f(a: number, b: number) { let sum = a - b; return { sum }; }";

it.each([
  [BEFORE.replace("let sum", "let difference").replace("{ sum }", "{ sum: difference }"), true],
  [BEFORE.replaceAll("sum", "difference"), false],
  [BEFORE.replace("a - b", "b - a"), false],
  [BEFORE.replace(" f(", " g("), false],
  ["no script", false],
])("%s only renames locals: %s", (after, isRename) => {
  expect(onlyRenamesLocals(BEFORE, after)).toBe(isRename);
});
