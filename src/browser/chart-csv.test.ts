/** A chart's CSV has all its points, as numbers in one unit. */
import { expect, it } from "vitest";
import { chartCsv } from "./chart-csv.js";
import { withTable } from "../report/chart-table.js";
import type { ChartModel } from "../report/chart.js";
import { changesChart } from "../report/documents/run/charts/changes.js";
import { csvText } from "../report/formats/csv.js";

const TEXTS = { id: "a", title: "", summary: "" };
const TIME = { label: "time", format: "nanoseconds", scale: "linear" } as const;
const SHARE = { label: "share", format: "percent", scale: "linear" } as const;
const linesOf = (model: ChartModel): string[] => csvText(chartCsv(model)).trim().split("\r\n");

it("has every point of a long curve, with its band", () => {
  const points = Array.from({ length: 200 }, (_, at) => [1e4 * at, at / 200] as const);
  const series = [{ label: "=a", style: 0, points, band: [[1e4, 0, 0.5] as const] }];
  const lines = linesOf({ ...TEXTS, kind: "lines", x: TIME, y: SHARE, series });
  expect(lines).toHaveLength(201);
  expect(lines.slice(0, 3)).toEqual([
    "series,time (ns),share (fraction),share: low (fraction),share: high (fraction)",
    "'=a,0,0,,",
    "'=a,10000,0.005,0,0.5",
  ]);
});

it("has the rows that the chart has no room for", () => {
  const rows = Array.from({ length: 50 }, (_, at) => `run ${at}`);
  const parts = [{ label: "all", values: rows.map((_, at) => at) }];
  const { model } = withTable({ ...TEXTS, kind: "bars", x: TIME, rows, parts });
  expect(linesOf(model).at(-1)).toBe("run 49,all,49");
});

it("has every measure of two runs, of which the chart shows 40", () => {
  const changes = Array.from({ length: 50 }, (_, at) => ({
    label: `measure ${at}`,
    values: ["1", "2"] as const,
    ratio: { ratio: 2, ci95: [1, 3] as [number, number] },
    verdict: "open" as const,
  }));
  const { model } = changesChart(changes, ["a", "b"])!;
  expect(model).toHaveProperty("rows.length", 40);
  expect(linesOf(model).at(-1)).toMatch(/^measure 49,.*,2,1,3$/);
});

it("has the speed-ups of a race, and no row for a missing dot", () => {
  const series = [{ label: "WASM", style: 0, values: [[2e6, 2e6, 2e6] as const, null] }];
  const speedups = [{ ratio: 2, ci95: [1.5, 3] as const }, null];
  expect(
    linesOf({
      ...TEXTS,
      kind: "dots",
      range: "range",
      x: TIME,
      rows: ["a", "b"],
      series,
      speedups,
    }),
  ).toEqual([
    "name,series,time (ns),speed-up,speed-up: low,speed-up: high",
    "a,WASM,2000000,2,1.5,3",
  ]);
});

it("does not take the position of a gutter for a value", () => {
  const x = { ...TIME, gutter: { at: 9, label: "no value" } };
  const y = { ...SHARE, gutter: { at: 0.01, label: "none" } };
  const points = [
    { x: 9, y: 0.5, words: ["a"] },
    { x: 1, y: 0.01, words: ["b"] },
  ];
  const series = [{ label: "", style: 0, points }];
  expect(linesOf({ ...TEXTS, kind: "scatter", x, y, series, lines: [] })).toEqual([
    "point,time (ns),share (fraction)",
    "a,,0.5",
    "b,1,0",
  ]);
});
