import { expect, it } from "vitest";
import { compareTimes } from "./speedup.js";

const WASM = { elapsedMs: [1, 2, 4], waitedMs: 0 };

it("pairs the trials that both backends finished", () => {
  const { speedup, waitedShare } = compareTimes(WASM, { elapsedMs: [3, 6], waitedMs: 0.3 }, true);
  expect(speedup).toEqual({
    ratio: expect.closeTo(3),
    ci95: [expect.closeTo(3), expect.closeTo(3)],
    rounds: 2,
    inLockstep: true,
  });
  expect(waitedShare).toBeUndefined();
});

it("includes the true ratio when only TypeScript waited for a core", () => {
  // The true ratio is 3, and each TypeScript trial waited three times as long as it ran.
  const ts = { elapsedMs: [12, 24, 48], waitedMs: 63 };
  const { speedup, waitedShare } = compareTimes(WASM, ts, false);
  expect(speedup!.ci95).toEqual([expect.closeTo(3), expect.closeTo(12)]);
  expect(waitedShare).toBe(0.75);
});

it("includes the true ratio when only WASM waited for a core", () => {
  const wasm = { elapsedMs: [2, 4, 8], waitedMs: 7 };
  const { speedup } = compareTimes(wasm, { elapsedMs: [3, 6, 12], waitedMs: 0 }, false);
  expect(speedup!.ci95).toEqual([expect.closeTo(1.5), expect.closeTo(3)]);
});

it("reports a busy machine for a single backend", () => {
  const unused = { elapsedMs: [], waitedMs: 0 };
  expect(compareTimes({ elapsedMs: [10], waitedMs: 5 }, unused, false)).toEqual({
    speedup: null,
    waitedShare: 0.5,
  });
});
