/**
 * Chart.js configuration for a forest plot. Each row shows one benchmark's change and its confidence interval, over a
 * shaded band that marks the changes too small to count.
 */
import type { Chart, ChartConfiguration, Plugin, Scale, ScaleOptions } from "chart.js";
import { roundLog } from "../report/chart-axes.js";
import { FOREST_LOOKS, type ForestModel, type ForestRow } from "../report/chart.js";
import { formatValue } from "../report/format.js";
import { rowAxis, valueAxis } from "./axes.js";
import { truncateToWidth } from "./labels.js";
import { errorBars } from "./marks.js";
import { colourOf, withOpacity, type Theme } from "./theme.js";
import { textTooltip } from "./tooltip.js";

/** Width of the name column: a fraction of the chart's width, capped at NAME_MAX pixels. */
const NAME_SHARE = 0.37;
const NAME_MAX = 320;
const NAME_GAP = 8;
const LINE_HEIGHT = 10.5;
/** Width of the value column to the right of the plot, in pixels. */
const VALUE_WIDTH = 64;
const ERROR_BAR_WIDTH = 1.25;
const WHISKER_SIZE = 6;

export function forestConfig(model: ForestModel, theme: Theme): ChartConfiguration {
  const { rows, x } = model;
  const clamp = (value: number): number => Math.min(x.max, Math.max(x.min, value));
  const looks = rows.map(lookOf);
  const colours = looks.map((look) => colourOf(look, theme));
  return {
    type: "scatterWithErrorBars",
    data: {
      datasets: [
        {
          label: "",
          // `words` holds the lines of the point's tooltip.
          data: rows.map(({ value, low, high, words }, rowIndex) => ({
            x: clamp(value),
            y: rowIndex,
            xMin: clamp(low),
            xMax: clamp(high),
            words,
          })),
          pointStyle: looks.map(({ marker }) => marker),
          radius: 4,
          hoverRadius: 6,
          borderWidth: 1.5,
          borderColor: colours,
          backgroundColor: looks.map(({ isFull: isFilled }, rowIndex) =>
            isFilled ? colours[rowIndex]! : theme.paper,
          ),
          ...errorBars(colours, ERROR_BAR_WIDTH, WHISKER_SIZE),
          clip: 8,
        },
      ],
    },
    options: {
      layout: { padding: ({ chart }) => ({ left: nameWidth(chart), right: VALUE_WIDTH, top: 2 }) },
      interaction: { mode: "nearest", axis: "y", intersect: false },
      scales: { x: xAxisOptions(x, theme), y: rowAxis(rows.length) },
      plugins: { tooltip: textTooltip(theme, () => true) },
    },
    plugins: [bandsPlugin(model, theme), rowTextPlugin(model, theme)],
  };
}

/** The colour and marker for a row's verdict (`state`), such as "regressed". */
function lookOf({ state }: ForestRow) {
  return FOREST_LOOKS[state] ?? FOREST_LOOKS["inconclusive"]!;
}

/** Below this width in pixels, the axis shows only three ticks and wraps its title onto two lines. */
const NARROW = 480;

/** Options of the x axis, which shows the size of each row's change. */
function xAxisOptions(axis: ForestModel["x"], theme: Theme): ScaleOptions<"linear"> {
  const plain = valueAxis(axis, "x", theme);
  const titleLines = splitNearMiddle(axis.label);
  return {
    ...plain,
    title: {
      ...plain.title,
      text: (({ chart }: { chart: Chart }) =>
        chart.width < NARROW ? titleLines : axis.label) as unknown as string,
    },
    afterBuildTicks(scale: Scale) {
      if (scale.chart.width < NARROW) {
        // The axis includes zero. Each end is rounded towards zero, to 1, 2 or 5 times a power of ten.
        const highTick = roundLog(axis.max, "down");
        const lowTick = -roundLog(-axis.min, "down");
        scale.ticks = [lowTick, 0, highTick].map((value) => ({ value }));
      }
    },
  } as ScaleOptions<"linear">;
}

/** Splits text into two lines at the first space in its second half, if there is one. */
function splitNearMiddle(text: string): string[] {
  const space = text.indexOf(" ", Math.floor(text.length / 2));
  return space < 0 ? [text] : [text.slice(0, space), text.slice(space + 1)];
}

function nameWidth({ width }: Chart): number {
  return Math.min(NAME_MAX, width * NAME_SHARE);
}

/** Draws each row's band behind it, and the zero line. */
function bandsPlugin({ rows, x: { min, max } }: ForestModel, theme: Theme): Plugin {
  return {
    id: "bands",
    beforeDatasetsDraw({ ctx, scales }) {
      const { x, y } = scales;
      if (x === undefined || y === undefined) return;
      ctx.save();
      ctx.fillStyle = withOpacity(theme.accent, 0.13);
      rows.forEach(({ band }, rowIndex) => {
        const [left, right] = band.map((end) =>
          x.getPixelForValue(Math.min(max, Math.max(min, end))),
        ) as [number, number];
        // Round to whole pixels, because overlapping bands would leave visible seams.
        const top = Math.round(y.getPixelForValue(rowIndex - 0.5));
        const bottom = Math.round(y.getPixelForValue(rowIndex + 0.5));
        ctx.fillRect(left, top, right - left, bottom - top);
      });
      ctx.fillStyle = theme.muted;
      const zero = Math.round(x.getPixelForValue(0));
      ctx.fillRect(zero, y.top, 1, y.bottom - y.top);
      ctx.restore();
    },
  };
}

/** Draws each row's name left of the plot, and its value right of it. */
function rowTextPlugin({ rows, x: axis }: ForestModel, theme: Theme): Plugin {
  const shown = withoutSharedSuffix(rows.map(({ name }) => name));
  return {
    id: "names",
    afterDatasetsDraw(chart) {
      const { ctx, scales, width } = chart;
      const { y } = scales;
      if (y === undefined) return;
      ctx.save();
      ctx.font = `11px ${theme.font}`;
      ctx.textBaseline = "middle";
      rows.forEach(({ value }, rowIndex) => {
        const at = y.getPixelForValue(rowIndex);
        ctx.fillStyle = theme.ink;
        ctx.textAlign = "left";
        const lines = nameLines(ctx, shown[rowIndex]!, nameWidth(chart) - NAME_GAP);
        lines.forEach((line, index) =>
          ctx.fillText(line, 0, at + LINE_HEIGHT * (index - (lines.length - 1) / 2)),
        );
        const isOffScale = value > axis.max || value < axis.min;
        ctx.fillStyle = isOffScale ? theme.ink : theme.muted;
        ctx.textAlign = "right";
        ctx.fillText(`${isOffScale ? "▸ " : ""}${formatValue(value, axis.format)}`, width, at);
      });
      ctx.restore();
    },
  };
}

/** Breaks a name that is too wide, if possible after a slash. What still does not fit is cut at its start. */
function nameLines(ctx: CanvasRenderingContext2D, name: string, width: number): string[] {
  const fits = (text: string): boolean => ctx.measureText(text).width <= width;
  const breaks = [/[/ ]/g, /-/g].flatMap((sign) =>
    [...name.matchAll(sign)].map(({ index }) => index + 1),
  );
  const usable = fits(name) ? [] : breaks.filter((index) => fits(name.slice(index)));
  const at = usable.find((index) => fits(name.slice(0, index))) ?? usable[0];
  const lines = at === undefined ? [name] : [name.slice(0, at), name.slice(at)];
  return lines.map((line) => truncateToWidth(ctx, line, width, "start"));
}

/** Removes a suffix that all names share, such as "/wasm-over-ts". */
function withoutSharedSuffix(names: readonly string[]): readonly string[] {
  // The group captures the first name's last segment with its slash.
  const suffix = /[^/](\/[^/]+)$/.exec(names[0] ?? "")?.[1];
  if (names.length < 2 || suffix === undefined) return names;
  return names.every((name) => name.endsWith(suffix) && name.length > suffix.length)
    ? names.map((name) => name.slice(0, -suffix.length))
    : names;
}
