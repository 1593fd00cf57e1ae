/**
 * Tests how a reference, a new reference, a change of machine and a slow commit affect a row's
 * points.
 */
import { describe, expect, it } from "vitest";
import type { HistoryEntry, HistoryPoint } from "../../../records/history/findings.js";
import { tablesOf } from "../../content.js";
import { trendChart } from "./chart.js";
import { trendContent } from "./document.js";
import { referencesOf, trendOf, type Findings } from "./trend.js";

const NOISE = 0.004;

/** Deterministic, between -1 and 1. */
function wobble(index: number): number {
  return Math.sin(index * 12.9898) * Math.cos(index * 4.1414);
}

/** One record after another; `truth` gives how slow each commit is, as ln against the first reference. */
function historyOf(
  steps: readonly { purpose: string; base: string; head: string; class?: string }[],
  truth: (commit: string) => number,
): Findings {
  const entries: HistoryEntry[] = [];
  const points: HistoryPoint[] = [];
  for (const [index, step] of steps.entries()) {
    const key = String(index).padStart(16, "0");
    const delta = truth(step.head) - truth(step.base) + NOISE * wobble(index);
    entries.push({
      key,
      id: `r${index}`,
      createdAt: new Date(index * 864e5).toISOString(),
      purpose: step.purpose,
      base: step.base,
      head: step.head,
      rows: 1,
      class: step.class ?? "one",
    });
    points.push({ key, row: "a/ts", delta, low: delta - 0.01, high: delta + 0.01, floor: 0.02 });
  }
  return { entries, points, figures: [] };
}

const measured = (from: number, to: number, base: string, name = "one") =>
  Array.from({ length: to - from }, (_, index) => ({
    purpose: "history",
    base,
    head: `c${from + index}`,
    class: name,
  }));

/** 5 % slower from the 20th commit on. */
const slowFrom20 = (commit: string): number =>
  commit.startsWith("c") && Number(commit.slice(1)) >= 20 ? Math.log(1.05) : 0;

const unknown = (): undefined => undefined;

describe("trendOf", () => {
  it("names the range of commits between which a row became slower", () => {
    const printed = historyOf(measured(0, 40, "ref"), slowFrom20);
    const { series, references } = trendOf(printed, unknown);
    expect(references).toEqual([{ commit: "ref", since: printed.entries[0]!.createdAt }]);
    expect(series).toHaveLength(1);
    const [found] = series[0]!.breaks;
    expect(series[0]!.breaks).toHaveLength(1);
    expect(found).toMatchObject({ index: 20, lastGood: "c19", firstBad: "c20" });
    expect(Math.expm1(found!.size)).toBeCloseTo(0.05, 2);
  });

  it("keeps one wide interval from flattening a step in the chart", () => {
    const history = historyOf(measured(0, 40, "ref"), slowFrom20);
    const points = history.points.with(5, { ...history.points[5]!, high: Math.log(11) });
    const [series] = trendOf({ ...history, points }, unknown).series;
    const { model } = trendChart(series!, { id: "a", name: "a" }, { detailedCount: 1 });
    expect(model).toMatchObject({ y: { max: expect.closeTo(0.08, 1) as number } });
  });

  it("reports the latest level of a long series", () => {
    const late = historyOf(measured(0, 1000, "ref"), (commit) =>
      Number(commit.slice(1)) >= 510 ? 0.2 : 0,
    );
    expect(trendOf(late, unknown).series[0]!.current).toBeCloseTo(0.2, 2);
  });

  it("adds up a run of slower commits that reaches the present", () => {
    const climbing = historyOf(
      measured(0, 15, "ref"),
      (commit) => Math.max(0, (Number(commit.slice(1)) || 0) - 9) * Math.log(1.1),
    );
    const { change, unconfirmed, breaks } = trendOf(climbing, unknown).series[0]!;
    expect(Math.exp(change)).toBeCloseTo(1.1 ** 4, 1);
    expect(Math.exp(unconfirmed)).toBeCloseTo(1.1, 1);
    expect(breaks).toMatchObject([{ lastGood: "c9", firstBad: "c10" }]);
  });

  it("finds no change in noise", () => {
    const printed = historyOf(measured(0, 200, "ref"), () => 0);
    expect(trendOf(printed, unknown).series[0]!.breaks).toEqual([]);
  });

  it("links one reference to the next by the session that measured both", () => {
    // The new reference is a slow commit. Relative to it, later commits look as fast as the earlier
    // ones did.
    const steps = [
      ...measured(0, 30, "ref"),
      { purpose: "anchor", base: "ref", head: "c29" },
      ...measured(30, 60, "c29"),
    ];
    const printed = historyOf(steps, slowFrom20);
    const { series, references } = trendOf(printed, unknown);
    expect(references.map(({ commit }) => commit)).toEqual(["ref", "c29"]);
    expect(series[0]!.points).toHaveLength(61);
    expect(series[0]!.breaks.map(({ firstBad }) => firstBad)).toEqual(["c20"]);
    expect(series[0]!.points.at(-1)!.value).toBeCloseTo(Math.log(1.05), 1);
  });

  it("joins classes of machine, also across a reference that only one of them has linked", () => {
    const steps = [
      ...measured(0, 10, "ref"),
      { purpose: "anchor", base: "ref", head: "c9" },
      ...measured(10, 30, "c9", "two"),
      // A late job still measures against the old reference.
      ...measured(30, 31, "ref", "two"),
    ];
    const { series } = trendOf(historyOf(steps, slowFrom20), unknown);
    expect(series).toMatchObject([{ points: { length: 32 }, breaks: [{ firstBad: "c20" }] }]);
  });

  it("keeps the known commits in order beside an unknown one", () => {
    const { series } = trendOf(historyOf(measured(0, 4, "ref").reverse(), slowFrom20), (commit) =>
      commit === "c2" ? undefined : Number(commit.slice(1)) || 0,
    );
    expect(series[0]!.points.map(({ commit }) => commit)).toEqual(["c2", "c0", "c1", "c3"]);
  });

  it("restarts a series when the step to a new reference has no time", () => {
    const anchor = { purpose: "anchor", base: "ref", head: "c2" };
    const history = historyOf([...measured(0, 3, "ref"), anchor, ...measured(3, 5, "c2")], () => 0);
    const points = history.points.toSpliced(2, 2);
    const { series } = trendOf({ ...history, points }, unknown);
    expect(series.map((each) => [each.restartsAt, each.points.length])).toEqual([
      [undefined, 2],
      ["c2", 2],
    ]);
  });

  it("orders by commit where the repository knows them, and leaves other records out", () => {
    const steps = [
      ...measured(0, 3, "ref").toReversed(),
      { purpose: "gate", base: "c1", head: "c2" },
      { purpose: "calibrate", base: "ref", head: "ref" },
    ];
    const printed = historyOf(steps, () => 0);
    const places = new Map([0, 1, 2].map((index) => [`c${index}`, index]));
    const trend = trendOf(printed, (commit) => places.get(commit));
    expect(trend.series[0]!.points.map(({ commit }) => commit)).toEqual(["c0", "c1", "c2"]);
    expect(trend.others).toBe(2);
    const byTime = trendOf(printed, unknown);
    expect(byTime.series[0]!.points.map(({ commit }) => commit)).toEqual(["c2", "c1", "c0"]);
  });

  it("requires a larger change in a noisy row", () => {
    const printed = historyOf(measured(0, 40, "ref"), () => 0);
    const loud = printed.points.map((point, index) => ({
      ...point,
      delta: 0.1 * wobble(index * 7),
    }));
    const { floor } = trendOf({ ...printed, points: loud }, unknown).series[0]!;
    expect(floor).toBeGreaterThan(0.04);
    expect(trendOf(printed, unknown).series[0]!.floor).toBeCloseTo(Math.log(1.02), 6);
  });
});

describe("the present state", () => {
  /** @param percents how much slower than the reference each commit is */
  function stateOf(
    percents: readonly number[],
    orderOf: (commit: string) => number | undefined = unknown,
  ) {
    const history = historyOf(measured(0, percents.length, "ref"), (commit) =>
      Math.log1p((percents[Number(commit.slice(1))] ?? 0) / 100),
    );
    const trend = trendOf(history, orderOf);
    const series = trend.series[0]!;
    const { answer, notes } = trendContent(trend, []);
    const overall = notes.find((note) => note.startsWith("Overall")) ?? answer;
    const percent = (size: number): number => Math.round(100 * Math.expm1(size)) + 0;
    const steps = series.breaks.map(({ firstBad }) => firstBad);
    const named = overall.match(/\b((c\d+|ref)(\.\.c\d+)?|creep|Unconfirmed)\b/g) ?? [];
    return { change: percent(series.change), current: percent(series.current), steps, named };
  }
  const level = (count: number, percent: number): number[] => Array<number>(count).fill(percent);

  it.each([
    ["three clear points", [...level(3, 0), ...level(3, -15)], -15, "ref c2..c3"],
    ["two steps", [...level(4, 0), ...level(4, 5), ...level(4, 20)], 20, "ref c7..c8 c3..c4"],
    ["a revert", [...level(4, 0), ...level(4, 200), ...level(4, 0)], 0, ""],
    [
      "a step inside a revert",
      [0, 0, 0, 200, 200, 200, 230, 230, 230, 10, 10, 10],
      10,
      "ref c5..c6",
    ],
    ["a spike", [0, 0, 0, 0, 50, 0, 0, 0], 0, ""],
    ["a spike in a new level", [...level(7, 0), 10, 10, 60, 10], 10, "c6..c7"],
    ["a slow first commit", level(6, 20), 20, "ref..c0"],
    ["a slow second commit", [0, ...level(6, 20)], 20, "c0..c1"],
    ["creep", Array.from({ length: 40 }, (_, at) => 0.25 * (at + 1)), 10, "ref creep"],
    ["steps below the floor", [0, 1.6, 3.2, 5].flatMap((each) => level(30, each)), 5, "ref creep"],
    ["a step before hundreds of commits", [...level(5, 0), ...level(600, 10)], 10, "c4..c5"],
    [
      "a revert in the latest commit",
      [...level(4, 0), ...level(4, 20), 0],
      20,
      "c3..c4 Unconfirmed c7..c8 ref",
    ],
  ])("after %s", (_, percents, change, named) => {
    expect(stateOf(percents)).toMatchObject({
      change,
      current: change,
      named: named.split(" ").filter(Boolean),
    });
  });

  it("adds to a slowdown's headline that the latest commit seems to revert it", () => {
    const history = historyOf(measured(0, 31, "ref"), (commit) =>
      commit === "c30" ? 0 : 4 * slowFrom20(commit),
    );
    expect(trendContent(trendOf(history, unknown), []).answer).toMatch(
      /^a.ts takes .* more time since .*c19\.\.c20 .* Unconfirmed: .* less time since .*c29\.\.c30/,
    );
  });

  it.each([
    [9, /^a.ts takes 2\d.* more time since .*, on old, but not on new/, "old"],
    [10, /^No change in time remains/, "old (retired)"],
  ])("of a slowdown on a machine that has missed %i commits", (missed, answer, machine) => {
    const steps = [...measured(0, 30, "ref", "old"), ...measured(30, 30 + missed, "ref", "new")];
    const history = historyOf(steps, (commit) =>
      Number(commit.slice(1)) < 30 ? 4 * slowFrom20(commit) : 0,
    );
    const content = trendContent(trendOf(history, unknown), []);
    expect(content.answer).toMatch(answer);
    expect(tablesOf(content.sections)[0]![1].rows[0]).toContainEqual({
      text: machine,
      detail: ", not new",
    });
  });

  it("does not take a later reference for the first level", () => {
    const orderOf = (commit: string): number => (commit === "ref" ? 99 : Number(commit.slice(1)));
    const state = stateOf([...level(4, 25), ...level(4, 0)], orderOf);
    expect(state).toMatchObject({
      change: -20,
      current: 0,
      steps: ["c4"],
      named: ["c0", "c3..c4"],
    });
  });

  it.each([
    ["after a larger speed-up", [0, -50, -20], /60 % more time since .*c7\.\.c8 \(1970-01-09\)/],
    ["that undoes a speed-up", [0, -50, 0], /100 % more time since .*c7\.\.c8/],
    ["and not a larger, older one", [0, 50, 80], /20 % more time since .*c7\.\.c8/],
    ["and not a later one that was reverted", [0, 20, 80, 20], /20 % more time since .*c3\.\.c4/],
    ["unless a speed-up took it back", [0, 20, -50], /^a.ts takes 50 % less time than at ref/],
  ])("leads with the latest slowdown %s", (_, percents, answer) => {
    const history = historyOf(measured(0, 4 * percents.length, "ref"), (commit) =>
      Math.log1p(percents[Number(commit.slice(1)) >> 2]! / 100),
    );
    const text = trendContent(trendOf(history, unknown), []).answer;
    expect(text.replace(/([\d.]+)\s%/, (__, size) => `${Math.round(Number(size))} %`)).toMatch(
      answer,
    );
  });

  it.each([
    [
      "steps/call",
      "work",
      [2000, 2030, 2060, 2090, 2120],
      /^a does 6.% more work than at c0, in 4/,
    ],
    ["steps/call", "work", [2000, 6000, 2000], /is the same as at first/],
    [
      "steps/call",
      "work",
      [2000, 6000, 6200, 2200],
      /10.% more work than at c0, starting at a commit in c1\.\.c2\.$/,
    ],
    [
      "bytes",
      "raw",
      [100, 120, 150],
      /50.% higher than at c0: \+25.% at a commit in c1..c2 and \+20.% at a commit in c0..c1/,
    ],
    ["bytes", "raw", [100, 300, 100], /back at its first value/],
    ["messages", "lost", [0, 5], /is 5 higher than at c0, starting at a commit in c0..c1/],
  ])("of %s %s %j", (unit, metric, values, answer) => {
    const { entries } = historyOf(measured(1, values.length, "c0"), () => 0);
    const figures = entries.map(({ key }, at) => {
      return { key, id: "a", metric, unit, base: values[0]!, head: values[at + 1]! };
    });
    const trend = trendOf({ entries, points: [], figures }, unknown);
    const content = trendContent(trend, []);
    expect(content.notes[0]?.match(/^Overall, (.*)/)?.[1] ?? content.answer).toMatch(answer);
  });
});

describe("referencesOf", () => {
  it("is empty before the first measurement, and follows the anchors of concurrent jobs too", () => {
    expect(referencesOf([])).toEqual([]);
    const steps = [
      { purpose: "gate", base: "x", head: "y" },
      { purpose: "history", base: "ref", head: "c1" },
      { purpose: "history", base: "other", head: "c1" },
      { purpose: "anchor", base: "ref", head: "c1" },
      { purpose: "anchor", base: "ref", head: "c2" },
    ];
    const { entries } = historyOf(steps, () => 0);
    expect(referencesOf(entries).map(({ commit }) => commit)).toEqual(["ref", "c1", "c2"]);
  });
});

it("leaves out the points of other branches, even of a reference that links the rest", () => {
  const steps = [
    ...measured(0, 3, "r1"),
    { purpose: "history", base: "r1", head: "side" },
    { purpose: "anchor", base: "r1", head: "r2" },
    ...measured(3, 6, "r2"),
  ];
  const findings = historyOf(steps, (commit) => (["side", "r2"].includes(commit) ? 1 : 0));
  const trend = trendOf(findings, () => undefined, {
    ref: "main",
    foreign: new Set(["side", "r2"]),
  });
  expect(
    trend.series.map(({ points }) => points.map(({ value }) => Math.abs(value) < 0.1)),
  ).toEqual([Array.from({ length: 6 }, () => true)]);
  expect(trendContent(trend, findings.entries).notes.join()).toContain("Left out 2 points");
});
