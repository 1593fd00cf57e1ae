import { expect, it } from "vitest";
import type { ReadyVariant } from "./side.js";
import { countBuiltIns } from "./built-in-calls.js";

it.each<[string, () => unknown, number]>([
  ["a search", () => "abc".indexOf("c"), 1],
  ["a power", () => Math.pow(3, 1.7), 1],
  ["a square", () => Math.pow(3, 2), 0],
  ["reading numbers", () => parseInt("12", 10) + Number.parseFloat("1.5"), 2],
  ["reading what is a number already", () => parseInt(12 as never, 10), 0],
])("counts the slow built-in calls of %s", async (_, run, count) => {
  const loop = (work: () => unknown, calls: number): number =>
    Array.from({ length: calls }, work).length;
  const variant = { empty: null, run, newLoop: () => loop } as unknown as ReadyVariant;
  expect(await countBuiltIns(variant, 4)).toBe(count);
});
