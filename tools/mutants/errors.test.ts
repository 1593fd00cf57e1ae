import { expect, it } from "vitest";
import { errorsIn, withError } from "./errors.ts";

it("replaces functions that are easily confused, and no method that every object has", () => {
  const source = "const a = list.some(isOdd).toString().valueOf();";
  expect(errorsIn("a.ts", source).map((error) => withError(source, error))).toEqual([
    "const a = list.every(isOdd).toString().valueOf();",
  ]);
});

it("replaces a statement with an empty block, which steps may contain", () => {
  const source = "if (a < b) send(); else return;";
  expect(errorsIn("a.ts", source).map((error) => withError(source, error))).toEqual([
    "if (a <= b) send(); else return;",
    "if (a < b) {} else return;",
  ]);
});
