import { expect, it } from "vitest";
import { waitShareOfSpins, watchOtherPrograms } from "./core-wait.js";

/** The share for a thread that reads the clock every 1/8 ms, and waits so long before each reading. */
function shareWith(waitMs: (reading: number) => number): number {
  let ms = 0;
  let readings = 0;
  return waitShareOfSpins(() => (ms += 0.125 + waitMs(++readings)));
}

it("a probe finds the share of the time without a core, but not a single interruption", () => {
  expect(shareWith(() => 0)).toBe(0);
  expect(shareWith((reading) => (reading === 100 ? 50 : 0))).toBe(0);
  expect(shareWith((reading) => (reading % 24 === 0 ? 3 : 0))).toBeCloseTo(0.5, 1);
});

it("counts a wait only as far as other programs have lately run", () => {
  const ticks = { elapsed: 0, others: 0 };
  const dueToOthers = watchOtherPrograms([], () => ({ ...ticks }));
  const after = (elapsed: number, otherCores: number): number => {
    ticks.elapsed += elapsed;
    ticks.others += elapsed * otherCores;
    return dueToOthers(0.4);
  };
  // Too short a time to tell.
  expect(after(5, 0)).toBe(0.4);
  expect(after(100_000, 0.03)).toBeCloseTo(0.03);
  // A long idle time does not hide a new load, and an old load is forgotten.
  expect(after(100, 1.3)).toBe(0.4);
  expect(after(100, 0)).toBe(0);
  expect(watchOtherPrograms([], () => undefined)(0.4)).toBe(0.4);
});
