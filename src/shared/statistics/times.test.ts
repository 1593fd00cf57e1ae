import { describe, expect, it } from "vitest";
import { isSurelyFaster, timeRatio } from "./times.js";

const base = { ms: [100, 100.1, 99.9, 100] };
const times = (factor: number) => ({ ms: [100.1, 100, 100, 99.9].map((ms) => ms * factor) });

describe("the ratio of two series of times", () => {
  it.each([
    [1.01, undefined, undefined],
    [1.03, "slower", undefined],
    [0.97, "faster", undefined],
    [1.07, "slower", "slower"],
    [0.9, "faster", "faster"],
  ])("at %d is %s in turns, and otherwise %s", (factor, paired, unpaired) => {
    expect(timeRatio(times(factor), base, "paired")!.verdict).toBe(paired);
    expect(timeRatio(times(factor), base, "unpaired")!.verdict).toBe(unpaired);
  });

  it("uses only the seeds that have a time in both", () => {
    const found = timeRatio({ ms: [2, null, 4, 9] }, { ms: [1, 7, 2] }, "paired");
    expect(found).toMatchObject({ ratio: expect.closeTo(2), rounds: 2 });
  });

  it("does not divide running time by the wall time of a busy machine", () => {
    const running = { ...base, clock: "running" } as const;
    expect(timeRatio(running, times(2), "paired")!.ratio).toBeCloseTo(0.5);
    expect(timeRatio(running, { ...times(2), waitedShare: 0.8 }, "paired")).toBeUndefined();
    expect(timeRatio({ ...running, waitedShare: 0.8 }, times(2), "paired")).toBeUndefined();
  });

  it.each(["paired", "unpaired"] as const)(
    "has no %s interval over orders of magnitude",
    (pairing) => {
      const found = timeRatio({ ms: [180, 190] }, { ms: [12_605, 43] }, pairing)!;
      expect([found.ci95, found.verdict]).toEqual([[null, null], undefined]);
    },
  );

  it("finds a part that did not run faster than one that did", () => {
    expect(isSurelyFaster([0, 0, 0, 0], base.ms, 2)).toBe(true);
    expect(isSurelyFaster([0, 0, 0, 0], [0, 0, 0, 0], 2)).toBe(false);
  });

  it("needs more evidence among more candidates", () => {
    const isFaster = (candidates: number) => isSurelyFaster([90, 93, 88, 91], base.ms, candidates);
    expect([isFaster(2), isFaster(30)]).toEqual([true, false]);
  });
});
