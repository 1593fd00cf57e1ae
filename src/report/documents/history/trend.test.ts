/**
 * Tests how a reference, a new reference, a change of machine and a slow commit affect a row's
 * points.
 */
import { describe, expect, it } from "vitest";
import type { HistoryEntry, HistoryPoint } from "../../../records/history/findings.js";
import { presentLevel } from "./chart.js";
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

  it("reports the level of the points in which it looks for changes", () => {
    const late = historyOf(measured(0, 1000, "ref"), (commit) =>
      Number(commit.slice(1)) >= 510 ? 0.2 : 0,
    );
    expect(presentLevel(trendOf(late, unknown).series[0]!)).toBeCloseTo(0.2, 2);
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

  it("keeps classes of machine apart, and leaves out points without a common scale", () => {
    const steps = [
      ...measured(0, 10, "ref"),
      { purpose: "anchor", base: "ref", head: "c9" },
      // Another machine starts with the new reference, which becomes its zero.
      ...measured(10, 20, "c9", "two"),
      // It also measures once against the old reference, but never measured the step between both.
      ...measured(20, 21, "ref", "two"),
    ];
    const printed = historyOf(steps, () => 0);
    const { series } = trendOf(printed, unknown);
    expect(series.map((each) => [each.class, each.points.length])).toEqual([
      ["one", 11],
      ["two", 10],
    ]);
  });

  it("restarts a series when the step to a new reference has no time", () => {
    const anchor = { purpose: "anchor", base: "ref", head: "c2" };
    const history = historyOf([...measured(0, 3, "ref"), anchor, ...measured(3, 5, "c2")], () => 0);
    const points = history.points.filter(({ key }) => key !== history.entries[3]!.key);
    const { series } = trendOf({ ...history, points }, unknown);
    expect(series.map((each) => [each.restartsAt, each.points.length])).toEqual([
      [undefined, 3],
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

describe("referencesOf", () => {
  it("is empty before the first measurement, and follows only anchors of the last reference", () => {
    expect(referencesOf([])).toEqual([]);
    const steps = [
      { purpose: "gate", base: "x", head: "y" },
      { purpose: "history", base: "ref", head: "c1" },
      { purpose: "anchor", base: "other", head: "c1" },
      { purpose: "anchor", base: "ref", head: "c1" },
      { purpose: "anchor", base: "ref", head: "c2" },
    ];
    const { entries } = historyOf(steps, () => 0);
    expect(referencesOf(entries).map(({ commit }) => commit)).toEqual(["ref", "c1"]);
  });
});
