/** Annotations shared by several chart types: dashed goal lines, circled results and error bars. */
import type { ChartConfiguration } from "chart.js";
import type { ChartModel } from "../report/chart.js";
import type { Theme } from "./theme.js";

export const CIRCLE_RADIUS = 11;

/**
 * Adds a dashed line at the limit of each of the model's `goals`. Also circles its `answers`, the points that the
 * report's headline refers to. Modifies and returns `config`.
 */
export function withMarks(
  config: ChartConfiguration,
  model: ChartModel,
  theme: Theme,
): ChartConfiguration {
  const { goals = [], answers = [] } = model;
  if (goals.length + answers.length === 0) return config;
  // A chart with a y axis shows that axis's title above the plot. In other charts, that space is free.
  const hasRoomAbove = !("y" in model);
  const lines = goals.map(({ axis, at, label }) => {
    const line = { ...labelledLine(label, theme.ink, theme), scaleID: axis, value: at };
    // If there is room, a vertical line's label goes above the plot, clear of other labels.
    const isVertical = axis === "x";
    const place = isVertical && hasRoomAbove ? { position: "start", yAdjust: -18 } : {};
    return { ...line, borderDash: [6, 3], label: { ...line.label, ...place } };
  });
  const circles = answers.map(([xValue, yValue]) => ({
    type: "point",
    xValue,
    yValue,
    radius: CIRCLE_RADIUS,
    adjustScaleRange: false,
    backgroundColor: "transparent",
    borderColor: theme.ink,
    borderWidth: 2,
  }));
  const plugins = config.options!.plugins as { annotation?: { annotations: object } };
  const existing = Object.values(plugins.annotation?.annotations ?? {}) as object[];
  // Do not clip, because a circle at the end of a line reaches beyond the plot.
  const annotation = { clip: false, annotations: [...existing, ...lines, ...circles] };
  plugins.annotation = annotation;
  return config;
}

/** A line across a plot with a label at its end, for the annotation plugin. */
export function labelledLine(content: string, colour: string, theme: Theme) {
  return {
    type: "line",
    drawTime: "beforeDatasetsDraw",
    borderColor: colour,
    borderWidth: 1,
    label: {
      display: true,
      content,
      position: "end",
      backgroundColor: theme.paper,
      color: colour,
      font: { family: theme.font, size: 11, weight: "normal" },
      padding: 2,
    },
  };
}

/** Error bar options for a dataset. */
export function errorBars<Colour>(colour: Colour, lineWidth = 1.5, whiskerSize = 8) {
  return {
    errorBarColor: colour,
    errorBarWhiskerColor: colour,
    errorBarLineWidth: lineWidth,
    errorBarWhiskerLineWidth: lineWidth,
    errorBarWhiskerSize: whiskerSize,
  };
}
