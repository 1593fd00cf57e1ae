import { describe, expect, it } from "vitest";
import { manyRecords } from "../../../../../test/report/fixture.js";
import { coverageChart } from "../charts/coverage.js";
import { highlightFewLines } from "./focus.js";
import type { LinesModel } from "../../../chart.js";
import { prepareRuns } from "../runs.js";
import { meanOf } from "../values.js";

const runs = prepareRuns(manyRecords(40));

function chartOf(own: typeof runs): LinesModel {
  const axis = { label: "", format: "number", scale: "linear" } as const;
  const series = own.map(({ label, index }) => ({ label, style: index, points: [] }));
  return { id: "", title: "", summary: "", kind: "lines", x: axis, y: axis, series };
}

describe("a crowded chart", () => {
  it("keeps the fastest, the slowest and some between in colour, each with its own look", () => {
    const plotted = highlightFewLines(chartOf(runs), runs).series;
    const focus = new Set(plotted.filter(({ isFaint }) => !isFaint).map(({ label }) => label));
    const times = runs.map((run) => meanOf(run, "timeTo99") ?? Infinity);
    const own = runs.filter(({ label }) => focus.has(label));
    const shown = own.map((run) => meanOf(run, "timeTo99") ?? Infinity);
    expect(focus.size).toBe(6);
    expect(Math.min(...shown)).toBe(Math.min(...times));
    expect(Math.max(...shown)).toBe(Math.max(...times));
    expect(plotted.map(({ label }) => label).sort()).toEqual(runs.map(({ label }) => label).sort());
    expect(plotted.slice(0, 6).map(({ style, isFaint }) => [style, isFaint])).toEqual(
      [0, 1, 2, 3, 4, 5].map((style) => [style, undefined]),
    );
    expect(plotted.slice(6).every(({ isFaint }) => isFaint === true)).toBe(true);
  });

  it("reports how many lines are faint, and leaves none out", () => {
    const own = runs.filter(({ record }) => record.scenario.clock.kind === "round");
    const { model } = coverageChart(runs, "round")!;
    expect(model.summary).toContain(`${own.length - 6} of ${own.length} runs are greyed out`);
    expect((model as LinesModel).series).toHaveLength(own.length);
  });

  it("is unchanged with few runs", () => {
    const few = runs.slice(0, 8);
    const model = chartOf(few);
    expect(highlightFewLines(model, few)).toBe(model);
  });
});

it("names no run as the first when all are equally fast", () => {
  const same = prepareRuns([manyRecords(1)[0]!, { ...manyRecords(1)[0]!, id: "again" }]);
  expect(coverageChart(same, "round")!.model.summary).toMatch(
    /^Both reach 99 % at round [\d.]+\. /,
  );
});

describe("the order of runs", () => {
  const sizes = [1e5, 1e3, 1e4].map((nodes, index) => {
    const record = manyRecords(1)[0]!;
    return {
      ...record,
      id: String(index),
      scenario: { ...record.scenario, name: "p", title: "p", nodes },
    };
  });

  it("is that of their sizes where one name repeats, and labels have the sizes", () => {
    expect(prepareRuns(sizes).map(({ label }) => label)).toEqual([
      "p, 1,000 nodes",
      "p, 10,000 nodes",
      "p, 100,000 nodes",
    ]);
  });

  it("is kept for two runs, as before and after", () => {
    expect(prepareRuns(sizes.slice(0, 2)).map(({ record: { id } }) => id)).toEqual(["0", "1"]);
  });
});
