/** Charts without a browser: configurations, tooltips, keys and whole drawings of generated models. See outputs.ts. */
import type { Chart, ChartConfiguration } from "chart.js";
import { expect, it, vi } from "vitest";
import { heightClass, heightStyles } from "../../src/report/chart-heights.js";
import { renderChart } from "../../src/report/chart-markup.js";
import type { Axis, ChartModel } from "../../src/report/chart.js";
import { rowAxis, valueAxis } from "../../src/browser/axes.js";
// It registers the parts of the chart library.
import "../../src/browser/charts.js";
import { forestConfig } from "../../src/browser/forest.js";
import { linesConfig } from "../../src/browser/lines.js";
import { barsConfig, dotsConfig } from "../../src/browser/rows.js";
import { scatterConfig } from "../../src/browser/scatter.js";
import { chartSvg } from "../../src/browser/svg.js";
import { withOpacity } from "../../src/browser/theme.js";
import { readPoint } from "../../src/browser/tooltip.js";
import { randomChart, MAKERS, THEME } from "./random-charts.js";
import { Outputs } from "./outputs.js";
import { recordingPen } from "./pen.js";

const KINDS = Object.keys(MAKERS) as ChartModel["kind"][];
/** Both sides of the widths at which a layout changes. */
const WIDTHS = [300, 479, 480, 639, 640, 900];

vi.stubGlobal("document", {
  createElement() {
    const { pen, calls } = recordingPen();
    const tile = { getContext: () => pen };
    Object.assign(pen, { createPattern: () => ({ tile: { ...tile }, strokes: calls.slice(1) }) });
    return tile;
  },
});

function configOf(model: ChartModel, notes: unknown[]): ChartConfiguration {
  const note = (what: string) => (isComplete: boolean) => void notes.push(what, isComplete);
  switch (model.kind) {
    case "lines":
      return linesConfig(model, THEME, note("lines"));
    case "bars":
      return barsConfig(model, THEME);
    case "dots":
      return dotsConfig(model, THEME);
    case "scatter":
      return scatterConfig(model, THEME, { lines: note("lines"), points: note("points") });
    case "forest":
      return forestConfig(model, THEME);
  }
}

interface Tooltip {
  filter(item: unknown): boolean;
  callbacks: { title(items: unknown[]): string; label(item: unknown): unknown };
}

/** The words beside the pointer, and those for the keyboard. */
function wordsOf(model: ChartModel, config: ChartConfiguration): unknown[] {
  const tooltip = config.options!.plugins!.tooltip as unknown as Tooltip;
  const where = "y" in model ? model.x : model.kind === "forest" ? [] : model.rows;
  const value = "y" in model ? model.y : model.x;
  const words = config.data.datasets.map((dataset, datasetIndex) =>
    dataset.data.slice(0, 3).map((raw, index) => {
      const item = { dataset, datasetIndex, raw };
      if (!tooltip.filter(item)) return "hidden";
      const read = readPoint(config as unknown as Chart, where, value, { datasetIndex, index });
      return [tooltip.callbacks.title([item]), tooltip.callbacks.label(item), read];
    }),
  );
  const beyond = readPoint(config as unknown as Chart, where, value, {
    datasetIndex: 0,
    index: 99,
  });
  return [words, tooltip.callbacks.title([]), beyond];
}

it.each(KINDS)("%s", (kind) => {
  const outputs = new Outputs();
  for (let seed = 0; seed < 60; seed++) {
    const model = randomChart(kind, seed);
    const notes: unknown[] = [];
    const config = configOf(model, notes);
    outputs.addDrawing("configuration", config);
    outputs.add("words", wordsOf(model, config));
    outputs.addMarkup(
      "markup",
      renderChart({ model, table: { caption: "", columns: [], rows: [] } }),
    );
    if (seed >= 18) continue;
    const size = { width: WIDTHS[seed % WIDTHS.length]!, height: 240 };
    outputs.addDrawing(
      "svg",
      chartSvg(model, [{ config, name: "", left: 0, top: 0, ...size }], THEME, () => seed % 4 > 0),
    );
    outputs.add("names", notes);
  }
  expect.soft(outputs.flaws()).toEqual([]);
  expect(outputs.text()).toMatchSnapshot();
});

/** The labels that an axis shows from `min` to `max`, when the chart library proposes these ticks. */
function ticksOf(given: Partial<Axis>, min: number, max: number, proposed: number[] = []): string {
  const axis = { label: "", format: "number", scale: "linear", ...given } as const;
  const options = valueAxis(axis, "x", THEME) as unknown as {
    afterBuildTicks?: (scale: object) => void;
    ticks: { callback: (value: number) => string | null };
  };
  const scale = { min, max, ticks: proposed.map((value) => ({ value })) };
  options.afterBuildTicks?.(scale);
  const texts = scale.ticks.map(({ value }) => options.ticks.callback(value) ?? "-");
  return texts.join("|").replace(/\s/g, " ");
}

const LOG = { scale: "log" } as const;
const BYTES = { format: "bytes" } as const;
const gutter = (at: number) => ({ gutter: { at, label: "none" } });

it.each<[Partial<Axis>, number, number, number[], string]>([
  [LOG, 1, 100, [], "1|2|5|10|20|50|100"],
  [LOG, 1, 158, [], "1|2|5|10|20|50|100"],
  [LOG, 1, 159, [], "1|3|10|30|100"],
  [LOG, 1, 1000, [], "1|3|10|30|100|300|1,000"],
  [LOG, 1, 1001, [], "1|10|100|1,000"],
  [LOG, 0.2001, 4.999, [], "0.2|0.5|1|2|5"],
  [LOG, 0.201, 4.99, [], "0.5|1|2"],
  [LOG, 1.5, 4, [], "2"],
  [{ ...LOG, min: 3100, max: 4096 }, 3100, 4096, [], "3,100|4,096"],
  [LOG, 3100, 4096, [], "-|-"],
  [LOG, 3000, 4000, [], "3,000|-"],
  [{ ...LOG, ...BYTES }, 3, 128, [], "4 B|8 B|16 B|32 B|64 B|128 B"],
  [{ ...LOG, ...BYTES }, 2, 200, [], "4 B|16 B|64 B"],
  [{ ...LOG, ...BYTES }, 100, 2 ** 20, [], "512 B|4 KiB|32 KiB|256 KiB"],
  [BYTES, 0, 3, [], "0 B|1 B|2 B|3 B"],
  [BYTES, 0, 6144, [], "0 B|1 KiB|2 KiB|3 KiB|4 KiB|5 KiB|6 KiB"],
  [BYTES, 0, 6145, [], "0 B|2 KiB|4 KiB|6 KiB"],
  [gutter(100), 0, 110, [0, 93, 94, 105], "0|93|none"],
  [{ ...LOG, ...gutter(2.5), min: 1, max: 50 }, 1, 50, [], "10|20|50|none"],
  [{ ...LOG, ...gutter(4), min: 2, max: 9 }, 2, 20, [], "10|20|none"],
  [{ ...LOG, ...gutter(4), min: 2, max: 8 }, 2, 8, [], "2|none"],
  [{ ...LOG, ...gutter(40), min: 1 }, 1, 50, [], "1|2|5|10|20|none"],
  [{ ...gutter(4), min: 2, max: 50 }, 2, 50, [3, 10], "3|none"],
  [{ names: ["a", "b"] }, 0, 3, [0, 1, 2, 3], "|a|b|"],
  [{ format: "duration" }, 0, 1, [0, 500, 59_000, 60_000, 2e6], "0|500 ms|59 s|60 s|2,000 s"],
  [{ format: "percent" }, 0, 1, [0, 0.25], "0%|25%"],
  [{ scale: "log", format: "count", min: 1, max: 4 }, 1, 4, [], "1|2|4"],
])("ticks of %j from %d to %d", (axis, min, max, proposed, texts) => {
  expect(ticksOf(axis, min, max, proposed)).toBe(texts);
});

it("leaves room around rows", () => {
  expect(rowAxis(3)).toMatchObject({ min: -0.6, max: 2.45 });
  expect(rowAxis(3, 1)).toMatchObject({ max: 3.45 });
});

it("has a class of heights for each number of rows", () => {
  const classes = [1, 2, 3, 4, 5, 6, 7, 12, 13, 40, 41].map((rows) => heightClass(rows, false));
  expect(classes.join(" ").replaceAll("rows-", "")).toBe("2 2 3 4 6 6 8 12 20 40 40");
  expect(heightClass(9, true)).toBe("thin-rows-12");
  expect(heightStyles()).toMatchSnapshot();
});

it("fades a colour", () => {
  expect([0, 0.02, 0.5, 1].map((opacity) => withOpacity("#102030", opacity))).toEqual(
    ["00", "05", "80", "ff"].map((byte) => `#102030${byte}`),
  );
});

it.each([
  [1.9, 1],
  [4.9, 2],
  [5, 5],
  [70, 50],
])("a narrow forest that ends at %d has its outer ticks at %d", (max, end) => {
  const x = { label: "change", min: -max, max };
  const { options } = forestConfig({ kind: "forest", x, rows: [] } as never, THEME);
  const scale = { chart: { width: 300 }, ticks: [] };
  options!.scales!["x"]!.afterBuildTicks!(scale as never);
  expect(scale.ticks).toEqual([{ value: -end }, { value: 0 }, { value: end }]);
});
