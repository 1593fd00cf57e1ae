import { describe, expect, it } from "vitest";
import { findProtocol } from "../../protocols/registry.js";
import type { Goal } from "./goal-statistics.js";
import { judgeGoal, parseGoal } from "./goals.js";

const swim = {
  protocol: findProtocol("swim-lifeguard")!,
  clock: { kind: "event" as const },
  network: { environment: { outages: [{ effect: "crash" as const }] } },
};
const push = { protocol: findProtocol("push")!, clock: { kind: "round" as const }, network: {} };
const goal = (text: string, run: typeof swim | typeof push = swim): Goal =>
  parseGoal("--goal", text, run);

describe("parseGoal", () => {
  it.each([
    ["allKnow <= 1m 30s", { limit: 90_000 }],
    ["allKnow <= 1 min 30 s", { limit: 90_000 }],
    ["allKnow <= 20 s", { measure: "allKnow", of: "mean", comparison: "<=", limit: 20_000 }],
    ["p90(allKnow)<10s", { measure: "allKnow", of: "p90", comparison: "<", limit: 10_000 }],
    ["max( allKnow ) ≤ 0.5 min", { of: "max", comparison: "<=", limit: 30_000 }],
    ["bytesPerNodeSecond <= 2 KiB/s", { limit: 2048 }],
    ["falseAlarmsPerNodeHour <= 1", { limit: 1 }],
  ])("%s", (text, expected) => {
    expect(goal(text)).toMatchObject(expected);
  });

  it("reads a share with and without %", () => {
    expect(goal("coverage >= 99.99%", push).limit).toBeCloseTo(0.9999, 12);
    expect(goal("coverage >= 0.9999", push).limit).toBe(0.9999);
  });

  it.each([
    ["allKnow <= 9,5 s", /must be a measure and its limit/],
    ["allKnow", /must be a measure and its limit/],
    ["allKnow <= 20", /must have one of the units ms, s, min, h, d, got "allKnow <= 20"/],
    ["allKnow <= 20 KiB", /one of the units/],
    ["p95(allKnow) <= 20 s", /must use one of mean, min, p50, p90, p99, max, got "p95"/],
    ["alKnow <= 20 s", /alKnow is not a measure of swim-lifeguard .*did you mean allKnow\?/],
  ])("refuses %s", (text, message) => {
    expect(() => goal(text)).toThrow(message);
  });

  it("refuses a measure that the run cannot have", () => {
    const calm = { ...swim, network: {} };
    expect(() => parseGoal("--goal", "allKnow <= 20 s", calm)).toThrow(
      /requires a node that crashes/,
    );
    expect(() => goal("coverage >= 99", push)).toThrow(
      /a share must be between 0 and 1 or end in %/,
    );
  });
});

describe("judgeGoal", () => {
  const judge = (text: string, values: (number | null)[], hours = 0): string =>
    judgeGoal(goal(text), { values, hours }).state;

  it("counts a trial without the event as one miss of a quantile", () => {
    const values = Array.from({ length: 60 }, (_, trial) => (trial % 4 === 0 ? null : 4000));
    expect(judgeGoal(goal("p50(allKnow) <= 5 s"), { values, hours: 0 })).toMatchObject({
      state: "met",
      value: 4000,
      trialsMissed: 15,
    });
    expect(judge("p50(allKnow) <= 5 s", values.slice(0, 4))).toBe("undecided");
    for (const statistic of ["mean", "p90", "max"])
      expect(judge(`${statistic}(allKnow) <= 5 s`, values)).toBe("missed");
  });

  it("does the same for a lower limit", () => {
    const values = Array.from({ length: 60 }, (_, trial) =>
      trial % 4 === 0 ? null : 4000 + trial,
    );
    // The 15 trials without the event are the slowest, so the median is between the 30th and 31st of the others.
    expect(judgeGoal(goal("p50(allKnow) >= 3 s"), { values, hours: 0 })).toMatchObject({
      state: "met",
      value: 4040,
      trialsMissed: 15,
    });
    for (const statistic of ["mean", "min"])
      expect(judge(`${statistic}(allKnow) >= 3 s`, values)).toBe("missed");
    expect(judge("p50(allKnow) >= 3 s", Array<null>(30).fill(null))).toBe("missed");
  });

  it("decides by the 95 % interval of the mean", () => {
    expect(judge("allKnow <= 20 s", [10_000, 11_000, 12_000])).toBe("met");
    expect(judge("allKnow <= 5 s", [10_000, 11_000, 12_000])).toBe("missed");
    // Mean 11 s, interval 8.5 to 13.5 s.
    expect(judge("allKnow <= 12 s", [10_000, 11_000, 12_000])).toBe("undecided");
    expect(judge("allKnow <= 20 s", [10_000])).toBe("undecided");
  });

  it("does not accept zero events as proof: it assumes up to 3 in the simulated hours", () => {
    expect(judge("falseAlarmsPerNodeHour <= 1", [0, 0, 0], 2.9)).toBe("undecided");
    expect(judge("falseAlarmsPerNodeHour <= 1", [0, 0, 0], 3.1)).toBe("met");
  });

  it("judges the slowest trial by itself, and counts the trials that miss a goal although the mean meets it", () => {
    expect(judge("max(allKnow) <= 12 s", [10_000, 11_000, 12_500])).toBe("missed");
    const values = [9000, 9000, 9000, 9100, 9000, 9000, 9000, 10_100];
    expect(judgeGoal(goal("allKnow <= 10 s"), { values, hours: 0 })).toMatchObject({
      state: "met",
      trialsMissed: 1,
    });
  });
});

describe("the evidence that a goal needs", () => {
  const times = (count: number, value: number): number[] => Array<number>(count).fill(value);

  it.each<[string, string, number[]]>([
    ["coverage >= 100%", "undecided 30", times(29, 1)],
    ["coverage >= 100%", "met", times(30, 1)],
    ["coverage >= 100%", "missed", [...times(99, 1), 0.999]],
    ["residue <= 0", "missed", [...times(99, 0), 0.001]],
    // Up to 45 % of further trials may differ from five equal ones, and their coverage is at least 0.
    ["coverage >= 54%", "met", times(5, 1)],
    ["coverage >= 56%", "undecided 6", times(5, 1)],
    ["messages <= 1000", "undecided 30", times(5, 1)],
    ["messages <= 1000", "missed", times(5, 2000)],
    // 0.9^29 and 0.99^299 are the first powers below 5 %.
    ["p90(timeTo100) <= 11", "undecided 29", times(28, 10)],
    ["p90(timeTo100) <= 11", "met", times(29, 10)],
    ["p99(timeTo100) <= 11", "undecided 299", times(5, 10)],
    ["p50(timeTo100) >= 9", "met", times(5, 10)],
    ["p90(timeTo100) >= 9", "met", times(2, 10)],
    // At a probability of 10 %, five trials have three misses or more in 0.9 % of all runs, and two in 8.1 %.
    ["p90(timeTo100) <= 11", "missed", [10, 10, 12, 12, 12]],
    ["p90(timeTo100) <= 11", "undecided 7", [10, 10, 10, 12, 12]],
    ["p50(timeTo100) <= 11", "undecided", [10, 12]],
    ["max(timeTo100) <= 11", "undecided 30", [9, 10, 11]],
    ["min(timeTo100) <= 9", "met", [9, 10, 11]],
    // The deviation is 1, and t / sqrt(n) is 1.05 for 6 trials and 0.92 for 7.
    ["messages <= 11", "undecided 7", [9, 10, 11]],
  ])("%s is %s (case %#)", (text, expected, values) => {
    const { state, trialsNeeded = "" } = judgeGoal(goal(text, push), { values, hours: 0 });
    expect(`${state} ${trialsNeeded}`.trim()).toBe(expected);
  });

  it("lets a lower bound prove only that a value is high", () => {
    const sample = { values: [9, 10, 11], hours: 0, isLowerBound: true };
    const states = ["<= 20", "<= 5", ">= 20", ">= 5"].map(
      (limit) => judgeGoal(goal(`messages ${limit}`, push), sample).state,
    );
    expect(states).toEqual(["undecided", "missed", "undecided", "met"]);
  });

  it("bounds a rare exception exactly: 1 of 30 allows 17.2 %, where Student's t says 10.2 %", () => {
    const result = judgeGoal(goal("lost <= 0.12", push), {
      values: [1, ...times(29, 0)],
      hours: 0,
    });
    expect(result.state).toBe("undecided");
    expect(result.ci95[1]).toBeCloseTo(0.172, 3);
  });
});
