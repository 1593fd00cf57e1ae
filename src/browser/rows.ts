/**
 * Chart.js configurations for charts with one row per run: stacked bars, and dots with intervals. The y axis counts the
 * rows: row 0 is on top, and row n is at y = n.
 */
import type { ChartConfiguration, ChartDataset } from "chart.js";
import { MARKERS, ROW_SHIFT, type BarsModel, type DotsModel } from "../report/chart.js";
import { formatValue } from "../report/format.js";
import { speedupCell } from "../report/speedups.js";
import { rowAxis, valueAxis } from "./axes.js";
import { barTotals, rowLabelPadding, rowLabels, rowRules } from "./labels.js";
import { errorBars, labelledLine } from "./marks.js";
import { colourOf, HATCHED_PART, partColour, withOpacity, type Theme } from "./theme.js";
import { tooltip } from "./tooltip.js";

/** Pixels reserved for the total after the longest bar. */
const TOTAL_WIDTH = 64;
/** Free space below the last row for the name of the vertical reference line, in row heights. */
const REFERENCE_ROOM = 0.6;
/** Vertical offset between the markers in a row, in row heights, so that equal values stay visible. */
const MARKER_STEP = 0.2;

export function barsConfig(model: BarsModel, theme: Theme): ChartConfiguration {
  const datasets: object[] = model.parts.map(
    ({ label, values }, part) =>
      ({
        label,
        order: part,
        data: values.map((value, row) => ({ x: value ?? 0, y: row })) as never,
        backgroundColor: part === HATCHED_PART ? hatchPattern(theme) : partColour(part, theme),
        borderColor: part === HATCHED_PART ? theme.accent : theme.paper,
        borderWidth: part === HATCHED_PART ? 1 : { right: 1, left: 0, top: 0, bottom: 0 },
        borderSkipped: false,
        barThickness: model.rows.length > 12 ? 8 : 12,
        stack: "all",
      }) satisfies ChartDataset<"bar">,
  );
  return {
    type: "bar",
    data: { datasets: datasets as never },
    options: {
      indexAxis: "y",
      parsing: { xAxisKey: "x", yAxisKey: "y" },
      layout: { padding: { right: TOTAL_WIDTH, top: 4 } },
      interaction: { mode: "nearest", axis: "y", intersect: false },
      scales: {
        x: { ...valueAxis(model.x, "x", theme), stacked: true },
        // Bars add padding at the ends of their axis by default, but rowAxis has added it already.
        y: { ...rowAxis(model.rows.length), stacked: true, offset: false },
      },
      plugins: {
        tooltip: tooltip(theme, model.rows, model.x, () => true),
      },
    },
    plugins: [rowLabels(model.rows, theme), barTotals(model, theme)],
  };
}

export function dotsConfig(model: DotsModel, theme: Theme): ChartConfiguration {
  const figures = model.rows.map((_, row) => valuesText(model, row));
  const middleSeries = (model.series.length - 1) / 2;
  // A series has at most one dot in each row. Its `style` is a number that selects the colour and marker.
  const datasets = model.series.map(({ label, style, values }, index) => {
    const colour = colourOf({ style }, theme);
    const points = values.flatMap((value, row) => {
      if (value === null) return [];
      const [x, xMin, xMax] = value;
      // A dot without an interval has no whiskers.
      const whiskers = xMin < xMax ? { range: model.range, xMin, xMax } : {};
      // The dots of a row are spread vertically around a line slightly below the row's middle.
      const centreY = row + ROW_SHIFT;
      const y = centreY + (index - middleSeries) * MARKER_STEP;
      // The tooltip uses `row` to find the row's name.
      return [{ x, ...whiskers, y, row }];
    });
    // The first series has small solid markers, and the others larger hollow ones.
    return {
      label,
      order: index,
      data: points,
      pointStyle: MARKERS[style % MARKERS.length],
      pointRadius: index === 0 ? 5 : 7,
      pointHoverRadius: 7,
      pointBorderWidth: 2,
      borderColor: colour,
      backgroundColor: index === 0 ? colour : theme.paper,
      ...errorBars(colour),
    };
  });
  return {
    type: "scatterWithErrorBars",
    data: { datasets },
    options: {
      layout: { padding: ({ chart }) => ({ ...rowLabelPadding(chart, figures), top: 4 }) },
      interaction: { mode: "nearest", axis: "xy", intersect: false },
      scales: {
        x: valueAxis(model.x, "x", theme),
        y: rowAxis(model.rows.length, model.reference === undefined ? 0 : REFERENCE_ROOM),
      },
      plugins: {
        tooltip: tooltip(theme, model.rows, model.x, () => true),
        ...(model.reference === undefined ? {} : referenceLine(model.reference, theme)),
      },
    },
    plugins: [
      rowRules(model.rows.length, theme),
      rowLabels(
        model.rows.map((name, row) => name + speedupText(model, row)),
        theme,
        figures,
        "beside",
      ),
    ],
  };
}

/** On screen, a chart with speed-ups is drawn as HTML. Its saved file has them after the names. */
function speedupText({ speedups }: DotsModel, row: number): string {
  return speedups?.[row]
    ? `: speed-up ${speedupCell(speedups[row])}`.replace(/(?<!:) /g, "\u00a0")
    : "";
}

/** Formats a row's values in legend order: "3.3 ns · 10.7 ns". Only trailing missing values are dropped. */
function valuesText({ series, x }: DotsModel, row: number): string {
  const values = series.map((each) => each.values[row]?.[0]);
  const shown = values.slice(0, values.findLastIndex((value) => value !== undefined) + 1);
  return shown.map((value) => formatValue(value, x.format)).join(" · ");
}

/** Options for the annotation plugin, which draw a dashed, labelled vertical line at x = `at`. */
function referenceLine({ at, label }: { at: number; label: string }, theme: Theme): object {
  const line = { ...labelledLine(label, theme.muted, theme), xMin: at, xMax: at };
  return { annotation: { annotations: { reference: { ...line, borderDash: [3, 3] } } } };
}

/** A hatch pattern for the third segment of a stacked bar, recognisable without colour. */
function hatchPattern(theme: Theme): CanvasPattern | string {
  const tile = document.createElement("canvas");
  tile.width = tile.height = 6;
  const ctx = tile.getContext("2d");
  if (ctx === null) return withOpacity(theme.accent, 0.3);
  ctx.strokeStyle = theme.accent;
  ctx.lineWidth = 1;
  ctx.beginPath();
  for (const shift of [-6, 0, 6]) {
    ctx.moveTo(shift, 6);
    ctx.lineTo(shift + 6, 0);
  }
  ctx.stroke();
  return ctx.createPattern(tile, "repeat") ?? withOpacity(theme.accent, 0.3);
}
