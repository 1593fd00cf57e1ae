/** Shaded ranges of the x axis: faults with their names, or plain ranges. */
import type { Chart, Plugin } from "chart.js";
import type { Shade } from "../report/chart.js";
import type { Box } from "./labels.js";
import { withOpacity, type Theme } from "./theme.js";

const PADDING = 4;
const LINE_HEIGHT = 15;

/** Where fault labels go: at the top of the plot ("start") or the bottom ("end"). */
export type Edge = "start" | "end";

/** Pixel ranges of the faults that start before the end of the x axis. `right` is undefined if a fault never ends. */
function spansOf({ chartArea, scales }: Chart, shades: readonly Shade[]) {
  const place = (time: number): number =>
    Math.min(chartArea.right, Math.max(chartArea.left, scales["x"]!.getPixelForValue(time)));
  return shades
    .filter(({ from }) => from <= scales["x"]!.max)
    .map(({ from, to, name = "" }) => ({
      name,
      left: place(from),
      right: to === null ? undefined : place(to),
    }));
}

/** Positions the fault labels, each on a text line of its own, next to each fault's start time. */
export function faultNames(
  chart: Chart,
  shades: readonly Shade[],
  edge: Edge,
  theme: Theme,
): (Box & { readonly name: string })[] {
  const { ctx, chartArea } = chart;
  ctx.font = `11px ${theme.font}`;
  const named = spansOf(chart, shades).filter(({ name }) => name !== "");
  return named.map(({ name, left: start }, row) => {
    const width = ctx.measureText(name).width;
    const fitsOnRight = start + PADDING + width <= chartArea.right;
    const left = Math.max(chartArea.left, fitsOnRight ? start + PADDING : start - PADDING - width);
    const offset = PADDING + row * LINE_HEIGHT;
    const top = edge === "start" ? chartArea.top + offset : chartArea.bottom - offset - LINE_HEIGHT;
    return { name, left, top, right: left + width, bottom: top + LINE_HEIGHT };
  });
}

/** A red line where a fault begins. A fault that ends is also shaded. */
export function faultMarks(shades: readonly Shade[], edge: Edge, theme: Theme): Plugin {
  return {
    id: "faultMarks",
    beforeDatasetsDraw(chart) {
      const { ctx, chartArea } = chart;
      ctx.save();
      for (const { left, right = left } of spansOf(chart, shades)) {
        ctx.fillStyle = withOpacity(theme.wrong, 0.08);
        ctx.fillRect(left, chartArea.top, right - left, chartArea.height);
        ctx.fillStyle = withOpacity(theme.wrong, 0.7);
        ctx.fillRect(left, chartArea.top, 1, chartArea.height);
      }
      ctx.restore();
    },
    afterDatasetsDraw(chart) {
      const { ctx } = chart;
      ctx.save();
      ctx.textBaseline = "middle";
      ctx.lineJoin = "round";
      ctx.fillStyle = theme.wrong;
      ctx.strokeStyle = theme.paper;
      ctx.lineWidth = 3;
      for (const { name, left, top } of faultNames(chart, shades, edge, theme)) {
        ctx.strokeText(name, left, top + LINE_HEIGHT / 2);
        ctx.fillText(name, left, top + LINE_HEIGHT / 2);
      }
      ctx.restore();
    },
  };
}

/** Grey ranges without names, as options for the annotation plugin. */
export function shadedBoxes(shades: readonly Shade[], theme: Theme): object {
  const boxes = shades.map(({ from, to }, index) => [
    `shade-${index}`,
    {
      type: "box",
      xMin: from,
      ...(to === null ? {} : { xMax: to }),
      adjustScaleRange: false,
      borderWidth: 0,
      drawTime: "beforeDatasetsDraw",
      backgroundColor: withOpacity(theme.muted, 0.16),
    },
  ]);
  return { annotation: { annotations: Object.fromEntries(boxes) as object } };
}
