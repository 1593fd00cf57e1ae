/** Tests that a forecast is either near the truth or absent. */
import { expect, it } from "vitest";
import { timeLeft } from "./time-left.js";

/** The forecast at the start of each trial, divided by the true time left. */
function ratios(durations: readonly number[], backends = 1): (number | undefined)[] {
  const at = [0];
  for (const ms of durations) at.push(at.at(-1)! + ms);
  return durations.map((_, index) => {
    const left = timeLeft(
      { at: at.slice(0, index + 1), total: durations.length, backends },
      at[index]!,
    );
    return left && left / (at.at(-1)! - at[index]!);
  });
}

it("is exact for equal trials after a slow first one", () => {
  expect(ratios([900, 100, 100, 100, 100])).toEqual([undefined, undefined, undefined, 1, 1]);
});

it("is near the truth for backends of different speed", () => {
  const shown = ratios(
    Array.from({ length: 40 }, (_, index) => (index % 2 === 0 ? 100 : 300)),
    2,
  ).slice(6, -2);
  for (const ratio of shown) expect(Math.abs(ratio! - 1)).toBeLessThan(0.15);
});

it("is not shown for one trial, for trials that differ, or when a trial is overdue", () => {
  expect(ratios([17_000])).toEqual([undefined]);
  expect(ratios([1, 10, 100, 1000, 10_000, 100_000]).filter(Boolean)).toEqual([]);
  const begun = { at: [0, 100, 200, 300], total: 100, backends: 1 };
  expect([timeLeft(begun, 350), timeLeft(begun, 500)]).toEqual([9650, undefined]);
});
