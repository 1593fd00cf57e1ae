/** Tests the rule with hand-made rounds, and its simulation against shares from many more runs. */
import { describe, expect, it } from "vitest";
import { intervalOf } from "../../shared/statistics/margin.js";
import { judge, type Evidence } from "./judge.js";
import { simulate } from "./simulation.js";
import { sample } from "../../../test/sample.js";

const rule = { looks: [8, 14, 20], seed: 1 };
const wobble = [0.001, -0.002, 0.0015, 0, -0.0005, 0.002, -0.001, 0.0005];
const around = (centre: number): number[] => wobble.map((value) => centre + value);

function evidence(part: Partial<Evidence>): Evidence {
  return { id: "a", rounds: around(0), confirmRounds: [], floor: 0.02, ...part };
}

describe("judge", () => {
  it("returns each of the five verdicts", () => {
    const states = judge(
      [
        evidence({ rounds: around(0.05), confirmRounds: around(0.05) }),
        evidence({ rounds: around(-0.05) }),
        evidence({}),
        evidence({ rounds: around(0.02) }),
        evidence({ floor: 0.11, rounds: around(0.5) }),
      ],
      rule,
    ).map(({ state }) => state);
    expect(states).toEqual(["regressed", "improved", "equivalent", "inconclusive", "advisory"]);
  });

  it("asks for a confirmation, and drops what new rounds do not find", () => {
    const slow = { rounds: around(0.05) };
    const [asked] = judge([evidence(slow)], rule);
    expect(asked).toMatchObject({ state: "inconclusive", awaitsConfirmation: true });
    const [dropped] = judge([evidence({ ...slow, confirmRounds: around(0.005) })], rule);
    expect(dropped).toMatchObject({ state: "inconclusive", awaitsConfirmation: false });
  });

  it("judges nothing before the first look, and does not peek between looks", () => {
    const few = judge([evidence({ rounds: around(0.05).slice(1) })], rule)[0];
    expect(few).toMatchObject({ state: "inconclusive", look: 0, isOpen: true });
    const between = [...around(0.02), 0.2, 0.2, 0.2];
    // The middle six of eight.
    expect(judge([evidence({ rounds: between })], rule)[0]!.estimate!.count).toBe(6);
  });

  it("an early look settles equal rows, but reports no change, even a clear one", () => {
    const early = { looks: [4, 8, 14, 20], seed: 1 };
    const of = (centre: number, count: number) =>
      evidence({ rounds: around(centre).slice(0, count) });
    const judged = judge([of(0, 4), of(0.05, 4), of(-0.05, 4), of(0.019, 4), of(0, 3)], early);
    expect(judged.map(({ state, look, isOpen }) => [state, look, isOpen])).toEqual([
      ["equivalent", 1, false],
      ...Array.from({ length: 4 }, () => ["inconclusive", 0, true]),
    ]);
    const [settled, slower] = judge([of(0, 8), of(0.05, 8)], early);
    expect(settled!.estimate!.count).toBe(4);
    expect(slower).toMatchObject({ awaitsConfirmation: true, look: 2 });
    // A single look always judges, even with fewer than eight rounds.
    expect(judge([of(-0.05, 6)], { looks: [6], seed: 1 })[0]!.state).toBe("improved");
  });

  it("gives up a row that all its rounds would not decide, unless estimates are wanted", () => {
    const loud = { rounds: around(0).map((value) => 50 * value) };
    const clear = { rounds: loud.rounds.map((value) => value + 0.06) };
    const openAt = (looks: readonly number[]): boolean[] =>
      judge([evidence(loud), evidence(clear)], { looks, seed: 1 }).map(({ isOpen }) => isOpen);
    expect(openAt([4, 8, 14, 20])).toEqual([false, true]);
    expect(openAt([8, 14, 20])).toEqual([true, true]);
  });

  it("two disturbed rounds hide no change", () => {
    const rounds = [...around(0.077), ...around(0.077), 0.077, 0.077, -0.63, 0.25];
    const [row] = judge([evidence({ rounds, confirmRounds: around(0.077) })], {
      looks: [20],
      seed: 1,
    });
    expect(row!.state).toBe("regressed");
    const [low, high] = intervalOf(
      judge([evidence({ rounds })], { looks: [20], seed: 1 })[0]!.estimate!,
    );
    expect([low > 0.07, high < 0.084]).toEqual([true, true]);
  });

  it("one outlier moves no verdict", () => {
    const rounds = [0.9, 0, 0, 0, 0, 0, 0, 0.001];
    expect(judge([evidence({ rounds })], rule)[0]!.state).toBe("equivalent");
  });
});

describe("simulation of the rule", () => {
  // Shares in 1500 runs of another seed (12): noise, change, false red, naive, found.
  const quiet = { sd: 0.01, noisyShare: 0, biasSd: 0 };
  const loud = { sd: 0.02, noisyShare: 0, biasSd: 0 };
  const heavy = { sd: 0.02, noisyShare: 0.1, biasSd: 0 };
  const biased = { sd: 0.01, noisyShare: 0.1, biasSd: 0.01 };
  const runs = 100;
  it.each(
    sample(
      [
        ["SD 1 %, +3 %", quiet, 0.03, 0, 0, 0.39],
        ["SD 1 %, +5 %", quiet, 0.05, 0, 0, 1],
        ["SD 2 %, +3 %", loud, 0.03, 0, 0.04, 0.05],
        ["SD 2 %, +5 %", loud, 0.05, 0, 0.04, 0.84],
        ["noisy rounds, +5 %", heavy, 0.05, 0, 0.16, 0.72],
        ["noisy rounds, +8 %", heavy, 0.08, 0, 0.16, 0.99],
        ["bias, +3 %", biased, 0.03, 0.085, 0.83, 0.4],
        ["bias, +5 %", biased, 0.05, 0.095, 0.83, 0.94],
      ],
      2,
    ),
  )("%s", (_, noise, change, falseRed, naive, found) => {
    const cell = simulate(noise, { runs, rows: 50, change, seed: 11 });
    // Four standard errors of 100 runs, at least one run in 25.
    const near = (share: number): number =>
      Math.max(0.04, 4 * Math.sqrt((share * (1 - share)) / runs));
    expect(Math.abs(cell.falseRed - falseRed)).toBeLessThanOrEqual(near(falseRed));
    expect(Math.abs(cell.falseRedNaive - naive)).toBeLessThanOrEqual(near(naive));
    expect(Math.abs(cell.found - found)).toBeLessThanOrEqual(near(found));
  });
});
