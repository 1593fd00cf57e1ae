/** Goals and measures in edge cases: equal values, missing values, intervals, units and texts. */
import { describe, expect, it } from "vitest";
import { findProtocol } from "../../protocols/registry.js";
import type { Goal } from "./goal-statistics.js";
import { judgeGoal, parseGoal, worstState } from "./goals.js";
import { loadDistribution, loadOfNodes } from "./load.js";
import type { Measure } from "./common.js";
import { hoursOf, measureValues, valueOf, whyAbsent } from "./measures.js";
import { possibleInterval, summarize } from "./summary.js";

const runOf = (id: string, kind: "round" | "event" = "event") => {
  return { protocol: findProtocol(id)!, clock: { kind }, network: {} };
};
const goalOf = (more: Partial<Goal>): Goal => {
  return {
    text: "",
    measure: "",
    of: "mean",
    comparison: "<=",
    limit: 10,
    unit: "number",
    ...more,
  };
};
const judged = (more: Partial<Goal>, values: (number | null)[], hours = 0, level?: number) =>
  judgeGoal(goalOf(more), { values, hours }, level);

describe("a goal", () => {
  it.each([
    ["coverage ≥ 1", 1],
    ["residue >= -1", -1],
    ["timeTo100 > 0", 0],
    ["messagesPerNode < 1_000", 1000],
  ])("%s has the limit %i", (text, limit) => {
    expect(parseGoal("goal", text, runOf("push")).limit).toBe(limit);
  });

  it.each([
    ["coverage >= 1.01", "a share must be between 0 and 1"],
    ["timeTo100 > 1", "must have one of the units ms, s, min, h, d"],
    ["timeTo100 > 0 kB", "must have one of the units ms, s, min, h, d"],
    ["messagesPerNode < 5 s", "must have no unit"],
    ["messagesPerNode < 1.2.3", "must be a measure and its limit"],
  ])("%s is refused", (text, message) => {
    expect(() => parseGoal("goal", text, runOf("push"))).toThrow(message);
  });

  it.each([
    ["<=", "met met missed"],
    ["<", "met missed missed"],
    [">=", "missed met met"],
    [">", "missed missed met"],
  ] as const)("with %s judges values below, at and above its limit", (comparison, states) => {
    const each = [9, 10, 11].map(
      (value) => judged({ comparison, of: "max" }, Array<number>(30).fill(value)).state,
    );
    expect(each.join(" ")).toBe(states);
  });

  it("has the 95 % interval of the mean, and is decided at the given level", () => {
    // Student's t with 3 degrees of freedom is 3.182 for 95 %, and 5.841 for 99 %. The standard error is 1.
    const values = [4, 4, 4, 8];
    const { ci95, ...result } = judged({}, values, 0, 0.99);
    expect(ci95.map((end) => end?.toFixed(3))).toEqual(["1.818", "8.182"]);
    expect(result).toMatchObject({ value: 5, state: "undecided", trials: 4, trialsMissed: 0 });
    const states = [8.18, 8.19].map((limit) => judged({ limit }, values).state);
    expect(states).toEqual(["undecided", "met"]);
  });

  it("on a share needs the trials that would show a rare bad one, if the good ones differ slightly", () => {
    const good = (trials: number) => Array.from({ length: trials }, (_, at) => 1 - (at % 3) / 1e4);
    const share = { unit: "share", comparison: ">=", limit: 0.999 } as const;
    expect(judged(share, good(5))).toMatchObject({ state: "undecided", trialsNeeded: 30 });
    expect(judged(share, good(29)).state).toBe("undecided");
    expect(judged(share, good(30)).state).toBe("met");
    const lost = good(5).map((value) => 1 - value);
    expect(judged({ unit: "share", limit: 0.001 }, lost).state).toBe("undecided");
    // After 5 trials, up to 45 % of all trials may be unlike them.
    const states = [0.54, 0.56].map((limit) => judged({ ...share, limit }, good(5)).state);
    expect(states).toEqual(["met", "undecided"]);
  });

  it("has no value without trials, or where a trial has none", () => {
    const none = { value: null, ci95: [null, null] };
    expect(judged({}, [])).toMatchObject({ ...none, state: "undecided", trialsMissed: 0 });
    expect(judged({}, [1, 2, null, 11])).toMatchObject({
      ...none,
      state: "missed",
      trialsMissed: 2,
    });
    const all = (["met", "undecided", "missed"] as const).map((state) => ({ state }));
    expect([1, 2, 3].map((count) => worstState(all.slice(0, count)))).toEqual(
      all.map(({ state }) => state),
    );
  });

  it("limits the rate of an event that was never seen by the simulated hours", () => {
    const rare = { unit: "per hour" };
    expect(judged(rare, [0, 0], 0.5).ci95.map((end) => end?.toFixed(3))).toEqual([
      "0.000",
      "5.991",
    ]);
    expect(judged(rare, [0, 0], 0)).toMatchObject({ ci95: [0, null], state: "undecided" });
    expect([judged(rare, [1, 1], 5).ci95, judged({}, [0, 0], 5).ci95]).toEqual([
      [1, 1],
      [0, 0],
    ]);
  });
});

it("keeps an interval within the values that are possible", () => {
  const within = (min: number | null, max: number | null, isShare: boolean) =>
    possibleInterval({ ci95: [-2, 3], min, max }, isShare).join(" to ");
  const all = [
    within(0, 1, true),
    within(0, 1, false),
    within(-0.5, 1.5, true),
    within(null, null, true),
  ];
  expect(all).toEqual(["0 to 1", "0 to 3", "-2 to 3", "-2 to 3"]);
  const values = Array.from({ length: 101 }, (_, index) => 100 - index);
  expect(summarize(values)).toMatchObject({ min: 0, p50: 50, p90: 90, p99: 99, max: 100 });
});

it("has the load of the busiest hundredth of the nodes, and of the complete rounds", () => {
  const counts = Uint32Array.from({ length: 201 }, (_, node) => [70_000, 5, 5, 5][node] ?? 0);
  expect(loadDistribution(counts)).toMatchObject({ topShare: 70_010 / 70_015, p50: 0, p99: 5 });
  expect(loadDistribution(Uint32Array.of(0))).toMatchObject({
    topShare: 0,
    edges: [0, 1],
    bins: [1],
  });
  expect(loadDistribution(Uint32Array.of(10)).edges).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 10, 11]);
  expect([...loadOfNodes(Uint32Array.of(9, 3, 2, 9, 4, 2, 9, 5, 4), 4)]).toEqual([9, 7, 5]);
});

describe("a measure", () => {
  const series = { time: [600_000, 2_400_000, 4_200_000], measures: { subjectsDown: [3, 0, 2] } };
  const metrics = {
    waitTicks: 6,
    waitSteps: 2,
    alarms: 12,
    timeTo99: 8,
    no: null,
  };
  const trial = { rounds: 4, elapsedMs: 5, nsPerNodeRound: 6, metrics, series };
  const events = { clock: { kind: "event", tickMs: 0.5 }, parameters: { subjects: 4 } } as const;
  const rounds = { clock: { kind: "round", tickMs: 0 }, parameters: { writers: 1 } } as const;

  it.each<[string, Measure["unit"], string, (number | null)[]]>([
    ["wait", "ms", "waitTicks", [3, 6]],
    ["wait", "time", "waitSteps", [3_600_000, 2]],
    ["wait", "number", "waitTicks", [6, 6]],
    ["wait", "ms", "no", [null, null]],
    // 4 tracked nodes for half an hour, and 2 for another half.
    ["rate", "per hour", "alarms", [4, null]],
    ["timeTo99", "time", "", [8, 8]],
    ["rounds", "rounds", "", [4, 4]],
    ["elapsedMs", "ms", "", [5, 5]],
    ["nsPerNodeRound", "ns", "", [6, 6]],
  ])("%s in %s from %s has a value on each clock", (name, unit, from, expected) => {
    const measure = { name, unit, from, meaning: "" };
    expect([events, rounds].map((setting) => valueOf(measure, trial, setting))).toEqual(expected);
  });

  it("is read from the first backend with trials", () => {
    const other = { ...trial, rounds: 9, series: { time: [] } };
    const variants = [{ trials: [] }, { trials: [other] }, { trials: [trial, trial] }];
    expect(
      measureValues(
        { scenario: events, arms: variants },
        { name: "rounds", unit: "rounds", meaning: "" },
      ),
    ).toEqual([9]);
    expect(hoursOf(events, other)).toBe(0);
    const hours = [events, rounds].map((scenario) => hoursOf(scenario, trial));
    expect(hours).toEqual([7 / 6, 0]);
  });

  it.each([
    ["coverage", runOf("swim-basic"), "swim-basic monitors nodes and spreads no news"],
    ["redundancy", runOf("push-sum"), "push-sum is not a single-rumor protocol"],
    ["falseAlarmsPerNodeHour", runOf("swim-basic", "round"), "requires an event clock"],
    ["joulesPerNode", runOf("push"), "requires the nodes' power draw"],
    ["viewBytesPerNode", runOf("push"), "requires a network whose nodes exchange views"],
  ])("%s is absent for a reason", (name, run, reason) => {
    expect(whyAbsent(name, run)).toContain(reason);
  });
});
