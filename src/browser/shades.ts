/** Shaded ranges of the x axis, with their names. */
import type { Chart } from "chart.js";
import type { Shade } from "../report/chart.js";
import type { Box } from "./labels.js";
import { faded, type Theme } from "./theme.js";

const PADDING = 4;
const LINE_HEIGHT = 14;

/** The positions of the ranges' names. */
export function shadeNames(
  { ctx, chartArea, scales }: Chart,
  shades: readonly Shade[],
  edge: "start" | "end",
): Box[] {
  return shades.map(({ to, name = "" }) => {
    const right = Math.min(
      chartArea.right,
      to === null ? Infinity : scales["x"]!.getPixelForValue(to),
    );
    const height = LINE_HEIGHT + 2 * PADDING;
    const top = edge === "start" ? chartArea.top : chartArea.bottom - height;
    const left = right - ctx.measureText(name).width - 2 * PADDING;
    return { left, top, right, bottom: top + height };
  });
}

/**
 * Options for the annotation plugin.
 * @param edge the edge of the plot that gets the names; rising lines leave room at the bottom
 */
export function shadedBoxes(
  shades: readonly Shade[],
  theme: Theme,
  edge: "start" | "end" = "start",
): object {
  const boxes = shades.map(({ from, to, name = "" }, index) => [
    `shade-${index}`,
    {
      type: "box",
      xMin: from,
      ...(to === null ? {} : { xMax: to }),
      adjustScaleRange: false,
      borderWidth: 0,
      drawTime: "beforeDatasetsDraw",
      backgroundColor: faded(theme.muted, 0.16),
      label: {
        display: name !== "",
        content: name,
        position: { x: "end", y: edge },
        color: theme.muted,
        font: { family: theme.font, size: 11, weight: "normal" },
        padding: PADDING,
      },
    },
  ]);
  return { annotation: { annotations: Object.fromEntries(boxes) as object } };
}
