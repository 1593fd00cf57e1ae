/** Each key of asconfig.json has its effect, or is refused. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { optimizeLevelOf } from "./asconfig.ts";

const TEXT = readFileSync(new URL("../../asconfig.json", import.meta.url), "utf8");

it("reads the level", () => {
  expect(optimizeLevelOf(TEXT)).toBe(3);
  expect(optimizeLevelOf(TEXT.replace('Level": 3', 'Level": 0'))).toBe(0);
});

it.each([
  ['Level": 3', 'Level": 4', "optimizeLevel must be"],
  ['"optimizeLevel": 3,', "", "optimizeLevel must be"],
  ['"noAssert"', '"shrinkLevel": 2, "noAssert"', "targets.release.shrinkLevel is not"],
  ['"runtime"', '"optimizeLevel": 0, "runtime"', "options.optimizeLevel is not"],
  ['"release"', '"debug": { "debug": true }, "release"', "targets.debug.debug is not"],
  ['"options"', '"extends": "other.json", "options"', "extends is not"],
  ['"simd", ', "", "options.enable must be"],
  ['"sharedMemory": true,', "", "options.sharedMemory must be"],
  ["{", "{,", "asconfig.json: "],
])("refuses %s replaced by %s", (from, to, message) => {
  expect(() => optimizeLevelOf(TEXT.replace(from, to))).toThrow(message);
});
