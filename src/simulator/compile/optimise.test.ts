import { globSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { packageRoot } from "../../shared/artifacts.js";
import { withInlineDecorators } from "./optimise.js";

it("turns the tag into a decorator, and keeps the lines", () => {
  expect(withInlineDecorators("/** Adds. @inline */\nexport function f(): void {}\n")).toBe(
    "/** Adds.  */ @inline\nexport function f(): void {}\n",
  );
});

it("finds every tag in the runtime", () => {
  const files = globSync(`${packageRoot}/assembly/runtime/**/*.ts`);
  const text = files.map((file) => readFileSync(file, "utf8")).join("");
  expect(withInlineDecorators(text).match(/\*\/ @inline/g)).toHaveLength(
    text.match(/@inline/g)!.length,
  );
});
