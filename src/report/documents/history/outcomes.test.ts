import { expect, it } from "vitest";
import { trendContent } from "./document.js";
import type { FigureSeries } from "./figures.js";

function shares(measure: string, values: readonly number[]): FigureSeries {
  return {
    row: `scenario/round.bench.yaml ${measure}`,
    unit: "share",
    points: values.map((value, at) => ({
      commit: String(at).repeat(40),
      createdAt: "",
      value,
      key: "",
      commits: 1,
    })),
    changes: [...values.keys()].filter((at) => at > 0 && values[at] !== values[at - 1]),
  };
}

it("names the commit of each outcome that changed, and charts the first", () => {
  const figures = [
    shares("falsePositiveRate", [0.02, 0.06, 0.06]),
    shares("neverChosenShare", [0, 0, 0.25]),
    shares("residue", [0, 0, 0]),
  ];
  const { answer, notes, chart } = trendContent(
    { series: [], references: [], others: 0, figures },
    [],
  );
  expect(chart?.model.title).toBe(figures[1]!.row);
  expect([answer, ...notes]).toEqual([
    expect.stringMatching(/neverChosenShare is 25\spercentage points .* 2222222/),
    expect.stringMatching(/falsePositiveRate is 200\s% .* 1111111/),
  ]);
});
