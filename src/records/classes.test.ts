/** Tests the rule for comparing times from different machine classes. */
import { expect, it } from "vitest";
import { checkClasses } from "./classes.js";

it("compares times of two classes only when asked to", () => {
  const a = { source: "a", class: "1" };
  const b = { source: "b", class: "2" };
  expect(() => checkClasses(a, b, false)).toThrow(
    '"a" and "b" are from different machine classes (1, 2)',
  );
  for (const other of [a, { source: "c" }]) checkClasses(a, other, false);
  checkClasses({ source: "c" }, b, false);
  checkClasses(a, b, true);
});
