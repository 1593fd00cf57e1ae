import { expect, it } from "vitest";
import { withGoals, type DotsModel } from "./chart.js";

const model = (x: Partial<DotsModel["x"]>): DotsModel => ({
  id: "a",
  kind: "dots",
  range: "range",
  title: "",
  summary: "",
  rows: [],
  series: [],
  x: { label: "", format: "number", scale: "linear", min: 0, max: 10, ...x },
});

it("makes an axis long enough for a goal", () => {
  const { x, goals } = withGoals(model({}), [{ axis: "x", at: 100, label: "goal" }]);
  expect([x.min, x.max, goals?.length]).toEqual([0, 108, 1]);
});

it("leaves out a goal of 0 on a log axis", () => {
  const log = model({ scale: "log", min: 1 });
  expect(withGoals(log, [{ axis: "x", at: 0, label: "goal" }])).toEqual(log);
});
