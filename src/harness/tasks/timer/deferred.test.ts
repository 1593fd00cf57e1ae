import { expect, it } from "vitest";
import { DeferredTime } from "./deferred.js";

function added(leftMs: readonly number[]): number[] {
  const deferred = new DeferredTime();
  return leftMs.map((ms) => deferred.counted(ms, 2));
}

it("adds work that every block leaves behind, until it ends", () => {
  expect(added([9, 9, 9, 1, 9, 0.1, 0.1, 0.1, 9])).toEqual([0, 0, 9, 1, 9, 0.1, 0.1, 0, 0]);
});

it("adds neither idle turns nor an occasional collection", () => {
  expect(added([0.01, 9, 9, 0.01, 9, 1, 1, 1])).toEqual(Array.from({ length: 8 }, () => 0));
});
