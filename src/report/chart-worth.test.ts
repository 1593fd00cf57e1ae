/** The rule for all charts, on each kind of chart. */
import { expect, it } from "vitest";
import type { ChartModel } from "./chart.js";
import { charts } from "./content.js";

const axis = { label: "", format: "number", scale: "linear", min: 0, max: 1 } as const;
const text = { id: "a", title: "", summary: "", x: axis };
const look = { label: "", style: 0 };

const KINDS: Record<ChartModel["kind"], (values: number[]) => ChartModel> = {
  lines: (values) => ({
    ...text,
    kind: "lines",
    y: axis,
    series: [{ ...look, points: values.map((y, x) => [x, y]) }],
  }),
  scatter: (values) => ({
    ...text,
    kind: "scatter",
    y: axis,
    series: [{ ...look, points: values.map((y, x) => ({ x, y, words: [] })) }],
    lines: [],
  }),
  dots: (values) => ({
    ...text,
    kind: "dots",
    range: "range",
    rows: [...values.map(String), "without a value"],
    series: [{ ...look, values: [...values.map((each) => [each, each, each] as const), null] }],
  }),
  bars: (values) => ({
    ...text,
    kind: "bars",
    rows: values.map(String),
    parts: ["one", "two"].map((label) => ({ label, values })),
  }),
  forest: (values) => ({
    ...text,
    kind: "forest",
    rows: values.map((value) => {
      return { name: "", state: "", value, low: value, high: value, band: [-1, 1], words: [] };
    }),
  }),
};

it.each(Object.entries(KINDS))("leaves out %s of one mark, or of zeros", (_, modelOf) => {
  const table = { caption: "", columns: [], rows: [] };
  const counts = [[], [3], [0, 0, 0], [0, 3], [3, 3]].map(
    (values) => charts("", [{ model: modelOf(values), table }]).length,
  );
  expect(counts).toEqual([0, 0, 0, 1, 1]);
});
