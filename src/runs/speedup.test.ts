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

it("gives the measured ratio on a busy machine, with the share of waiting and the clock", () => {
  // Each TypeScript trial waited three times as long as it ran.
  const ts = { elapsedMs: [3, 6, 12], waitedMs: 63, clock: "running" } as const;
  expect(compareTimes(WASM, ts, false)).toMatchObject({
    speedup: { ci95: [expect.closeTo(3), expect.closeTo(3)] },
    waitedShare: 0.75,
    clock: "running",
  });
});

it("reports a busy machine for a single backend", () => {
  const unused = { elapsedMs: [], waitedMs: 0 };
  expect(compareTimes({ elapsedMs: [10], waitedMs: 5 }, unused, false)).toEqual({
    speedup: null,
    waitedShare: 0.5,
  });
});
