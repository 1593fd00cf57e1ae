/**
 * Tests the plugins that write names into a plot, with stub charts. All positions are whole pixels
 * in a small plot, so names often touch each other and its edges. See test/documents/outputs.ts.
 */
import type { Chart, Plugin } from "chart.js";
import { expect, it } from "vitest";
import type { ForestModel, ScatterModel } from "../report/chart.js";
import { forestConfig } from "./forest.js";
import {
  axisTitle,
  barTotals,
  lineLabels,
  linePixels,
  overlaps,
  rowLabelPadding,
  rowLabels,
  rowRules,
} from "./labels.js";
import { pointNames } from "./names.js";
import { faultNames } from "./shades.js";
import { Random, times } from "../../test/random.js";
import { randomChart, namesOf, THEME } from "../../test/documents/random-charts.js";
import { Outputs } from "../../test/documents/outputs.js";
import { recordingPen } from "../../test/documents/pen.js";

interface Plot {
  readonly width: number;
  readonly height?: number;
  readonly left?: number;
  /** Pixels from a row to the next. */
  readonly pitch?: number;
  /** Plotted points of each data set. */
  readonly sets?: readonly (readonly object[])[];
}

function chartOf({ width, height = 100, left = 10, pitch = 40, sets = [] }: Plot) {
  const { pen, calls } = recordingPen();
  const right = width - 6;
  const chart = {
    ctx: pen,
    width,
    chartArea: { left, right, top: 8, bottom: height, width: right - left },
    options: { font: { family: "Face" } },
    data: { datasets: sets.map((_, order) => ({ order })) },
    getDatasetMeta: (index: number) => ({ data: sets[index] }),
    scales: {
      x: { getPixelForValue: (value: number) => 100.5 + 20 * value, max: 5 },
      y: { getPixelForValue: (row: number) => 20.25 + pitch * row, top: 8, bottom: height },
    },
  };
  return { chart: chart as unknown as Chart, calls };
}

function strokesOf(plugins: readonly Plugin[], plot: Plot): unknown[][] {
  const { chart, calls } = chartOf(plot);
  for (const plugin of plugins as unknown as Record<string, (chart: Chart) => void>[]) {
    for (const hook of ["beforeDatasetsDraw", "afterDatasetsDraw", "afterDraw"]) {
      plugin[hook]?.(chart);
    }
  }
  return calls;
}

function strokeSums(count: number, draw: (random: Random, seed: number) => unknown): string {
  const outputs = new Outputs();
  for (let seed = 0; seed < count; seed++)
    outputs.addDrawing("strokes", draw(new Random(seed), seed));
  expect(outputs.flaws()).toEqual([]);
  return outputs.text();
}

it("keeps 4 pixels between names side by side, and none between lines", () => {
  const box = (left: number, top: number) => ({ left, top, right: left + 10, bottom: top + 10 });
  const at = (left: number, top: number): boolean => overlaps(box(0, 0), box(left, top));
  expect([at(13, 0), at(-13, 0), at(0, 9), at(0, -9)]).toEqual([true, true, true, true]);
  expect([at(14, 0), at(-14, 0), at(0, 10), at(0, -10)]).toEqual([false, false, false, false]);
});

it("follows a line in steps of 8 pixels, 60 steps at most", () => {
  const along = (x: number, y: number) => {
    const points = [
      { x: 1, y: 2 },
      { x, y },
    ];
    return linePixels(chartOf({ width: 9, sets: [[], points] }).chart, 1);
  };
  expect(along(13, 18).flatMap(({ x, y }) => [x, y])).toEqual([1, 2, 7, 10, 13, 18]);
  expect([along(32, 2), along(33, 2), along(1000, 2)].map(({ length }) => length)).toEqual([
    4, 5, 61,
  ]);
});

it("places the names of lines", () => {
  const sums = strokeSums(500, (random) => {
    const width = random.pick(70, 120, 200);
    const height = random.pick(40, 70, 120);
    const count = random.pick(1, 1, 2, 2, 2, 3, 3, 4, 7, 8);
    const point = () => ({ x: random.int(10, width - 6), y: random.int(8, height) });
    const sets = times(count + 1, () => times(random.int(1, count > 4 ? 2 : 4), point));
    const lines = times(count, (style) => ({
      label: "n".repeat(random.int(0, 5)),
      style: 3 * style,
    }));
    const completions: boolean[] = [];
    const shades = times(random.pick(0, 0, 1), () => ({
      from: 0,
      to: random.pick(null, -2),
      name: "cut",
    }));
    const taken = (chart: Chart) => faultNames(chart, shades, random.pick("start", "end"), THEME);
    const plugin = lineLabels(lines, THEME, (isComplete) => completions.push(isComplete), 1, taken);
    return [strokesOf([plugin], { width, height, sets }), completions];
  });
  expect(sums).toMatchSnapshot();
});

it("names each fault in a line of its own, on the side of its start that has room", () => {
  const { chart } = chartOf({ width: 206 });
  const shades = [
    { from: 0, to: 2, name: "four" },
    { from: 1, to: null },
    { from: 4, to: null, name: "late" },
    { from: 6, to: null, name: "after the axis" },
  ];
  expect(faultNames(chart, shades, "start", THEME)).toEqual([
    { name: "four", left: 104.5, right: 126.5, top: 12, bottom: 27 },
    { name: "late", left: 154.5, right: 176.5, top: 27, bottom: 42 },
  ]);
  expect(faultNames(chart, shades, "end", THEME).map(({ top }) => top)).toEqual([81, 66]);
});

it("places the names of points", () => {
  const sums = strokeSums(500, (random) => {
    const width = random.pick(50, 100, 160);
    const height = random.pick(30, 70, 120);
    const reach = random.pick(3, 12, 200);
    const near = (middle: number, low: number, high: number): number =>
      random.int(Math.max(low, middle - reach), Math.min(high, middle + reach));
    const point = () => ({
      x: near(width / 2, 10, width - 6),
      y: near(height / 2, 8, height),
      options: { radius: random.pick(2, 5, 9) },
    });
    const marks = times(random.int(1, 2), () => times(random.int(1, 6), point));
    const lines = times(random.int(0, 2), () => times(2, point));
    const series = marks.map((own) => ({
      points: own.map(() => random.maybe(0.9, { name: "n".repeat(random.int(1, 6)) })),
    }));
    const completions: boolean[] = [];
    const model = { series, lines } as unknown as ScatterModel;
    const plugin = pointNames(model, THEME, (isComplete) => completions.push(isComplete));
    return [strokesOf([plugin], { width, height, sets: [...marks, ...lines] }), completions];
  });
  expect(sums).toMatchSnapshot();
});

it("places the names and figures of rows, and titles", () => {
  const sums = strokeSums(500, (random) => {
    const rows = namesOf(random, random.int(1, 3));
    const figures = rows.map(() => random.pick("", "12", "3.5 ns"));
    const plugins = [
      rowRules(rows.length, THEME),
      rowLabels(rows, THEME, figures.slice(random.int(0, 1)), random.pick("beside", "above")),
      axisTitle(rows[0]!, THEME),
    ];
    const width = random.pick(
      639,
      640,
      640,
      random.int(8, 60),
      random.int(60, 200),
      random.int(60, 200),
    );
    const left = width < 639 ? 10 : random.int(12, 120);
    return strokesOf(plugins, { width, left, pitch: random.pick(35, 36, -50) });
  });
  expect(sums).toMatchSnapshot();
});

it("keeps the three values of a row clear of the plot", () => {
  // The text is 122 px wide in DejaVu Sans, and ends 4 px from the edge.
  expect(rowLabelPadding({ width: 870 }, ["19.3 s · 7.92 s · 10 s"]).right).toBeGreaterThan(126);
});

it("draws the totals of bars, and the rows of a forest plot", () => {
  const sums = strokeSums(200, (random, seed) => {
    const bars = randomChart("bars", seed % 5);
    const totals = bars.kind === "bars" ? [barTotals(bars, THEME)] : [];
    const { plugins = [] } = forestConfig(randomChart("forest", seed) as ForestModel, THEME);
    return strokesOf([...totals, ...plugins], { width: random.pick(30, 200, 400, 500, 1000) });
  });
  expect(sums).toMatchSnapshot();
});
