import { describe, expect, it } from "vitest";
import { compareSeeds, type Pair } from "./seed-verdict.js";

const BASE = [100, 104, 97, 101, 99, 103, 96, 100];
const FLOOR = 0.05;

const judged = (head: (base: number, seed: number) => number | null) =>
  compareSeeds(
    BASE.map((base, seed): Pair => [base, head(base, seed)]),
    FLOOR,
  );

describe("a measure over seeds", () => {
  it.each([
    ["same", (base: number) => base],
    ["regressed", (base: number) => 2 * base],
    ["regressed", (base: number) => 1.06 * base],
    ["equivalent", (base: number) => 1.04 * base],
    ["improved", (base: number) => 0.9 * base],
    ["improved", () => 0],
    // The mean is 10 % higher, but the seeds disagree.
    ["inconclusive", (base: number, seed: number) => base * (seed % 2 === 0 ? 1.5 : 0.7)],
  ])("is %s for %s", (state, head) => {
    expect(judged(head).verdict.state).toBe(state);
  });

  it("has the means and their ratio", () => {
    const { exact, verdict } = judged((base) => 2 * base);
    expect(exact).toEqual({ base: 100, head: 200 });
    expect(verdict.delta).toBeCloseTo(Math.LN2, 12);
    // Student's t for 7 degrees is 2.365; the differences have a deviation of 2.726.
    expect(Math.exp(verdict.ci95![1])).toBeCloseTo(2 + (2.365 * 2.726) / Math.sqrt(8) / 100, 4);
  });

  it("regresses from 0, where a ratio does not exist", () => {
    const pairs = BASE.map((value): Pair => [0, value]);
    expect(compareSeeds(pairs, FLOOR).verdict).toMatchObject({ state: "regressed", delta: null });
  });

  it("regresses when the head never reaches the event", () => {
    expect(judged(() => null).verdict).toMatchObject({
      state: "regressed",
      note: "never reached for 8 of 8 seeds in the head and for 0 in the base",
    });
  });

  it("is not cleared by the seeds that reach the event", () => {
    expect(judged((base, seed) => (seed < 2 ? null : base / 2)).verdict.state).toBe("inconclusive");
  });

  it("is undecided when neither side reaches the event", () => {
    const pairs = BASE.map((): Pair => [null, null]);
    expect(compareSeeds(pairs, FLOOR).verdict.state).toBe("inconclusive");
  });
});
