import { expect, it } from "vitest";
import { scaleOf } from "./figure-scale.js";

it("puts the ticks of a setting at its powers of two, while their labels fit", () => {
  const powers = (count: number): number[] => Array.from({ length: count }, (_, at) => 2 << at);
  expect(scaleOf(powers(8), [], false).ticks).toEqual([2, 4, 8, 16, 32, 64, 128, 256]);
  expect(scaleOf(powers(13), [], false).ticks).toEqual([10, 100, 1000, 10_000]);
});
