/**
 * Chart.js plugins that draw labels inside the plot: next to lines, above rows and at the ends of bars. In a chart with
 * rows (bars or dots), the y axis counts the rows: row 0 is on top, and row n is at y = n.
 */
import type { Chart, Plugin } from "chart.js";
import type { BarsModel } from "../report/chart.js";
import { formatValue } from "../report/format.js";
import { colourOf, type Theme } from "./theme.js";
import { sum } from "../shared/statistics/sum.js";
import { capitalised } from "../shared/capital.js";

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

export const LABEL_HEIGHT = 14;
/** More names than this are unreadable in the plot; the legend lists them instead. */
const LINE_LABELS_MAX = 7;

/** Returns a function that draws text with a background-coloured outline, so that it stays legible over lines. */
export function outlinedWriter(ctx: CanvasRenderingContext2D, theme: Theme) {
  ctx.lineWidth = 4;
  ctx.lineJoin = "round";
  ctx.strokeStyle = theme.paper;
  return (text: string, x: number, y: number, colour: string): void => {
    ctx.strokeText(text, x, y);
    ctx.fillStyle = colour;
    ctx.fillText(text, x, y);
  };
}

/** Title of the y axis, above the plot at its left edge. */
export function axisTitle(text: string, theme: Theme): Plugin {
  return {
    id: "axisTitle",
    afterDraw({ ctx, width }) {
      ctx.save();
      ctx.font = `11px ${theme.font}`;
      ctx.fillStyle = theme.muted;
      ctx.textBaseline = "top";
      ctx.fillText(truncateToWidth(ctx, text, width - 4), 0, 2);
      ctx.restore();
    },
  };
}

/** The part of a line's model that its label needs. */
interface LabelledLine {
  /** An empty label is not drawn. */
  readonly label: string;
  /** Selects the line's colour. */
  readonly style: number;
}

/**
 * Labels each line without overlap. `done` reports whether every label fitted; if not, the caller shows a legend.
 * @param firstOrder identifies the lines' data sets: line i is the one whose Chart.js `order` is `firstOrder + i`
 * @param taken returns the boxes that already contain text
 * @param marks returns the boxes of measured points and their error bars, which a label covers only if it must
 */
export function lineLabels(
  lines: readonly LabelledLine[],
  theme: Theme,
  done: (complete: boolean) => void,
  firstOrder = 0,
  taken: (chart: Chart) => readonly Box[] = () => [],
  marks: (chart: Chart) => readonly Box[] = () => [],
): Plugin {
  return {
    id: "lineLabels",
    afterDatasetsDraw(chart) {
      if (lines.length > LINE_LABELS_MAX) return done(false);
      const placed = placeLabels(chart, lines, firstOrder, taken(chart), marks(chart));
      done(placed !== undefined);
      const { ctx } = chart;
      ctx.save();
      ctx.font = `600 12px ${theme.font}`;
      ctx.textBaseline = "middle";
      const write = outlinedWriter(ctx, theme);
      placed?.forEach((box, index) => {
        const { label, style } = lines[index]!;
        const y = (box.top + box.bottom) / 2;
        write(label, box.left, y, colourOf({ style }, theme));
      });
      ctx.restore();
    },
  };
}

/** The box of an empty label. It is far off the canvas, so it overlaps nothing. */
const NOWHERE: Box = { left: -1e6, top: -1e6, right: -1e6, bottom: -1e6 };

// A label takes the position with the lowest cost. These are the parts of that cost.
/** For each sample of a line that the label covers. */
const COVERED_POINT_COST = 10;
/** For each measured point or error bar that the label covers. */
const COVERED_MARK_COST = 50;
/** For touching another line. It falls with the distance from that line. */
const OTHER_LINE_COST = 40;
/** For a position at the start of the label's own line. It falls towards the end, where a reader looks for a name. */
const LINE_START_COST = 2;

/** Returns one label box per line, or undefined if the labels cannot be placed without overlap. */
function placeLabels(
  chart: Chart,
  lines: readonly LabelledLine[],
  firstOrder: number,
  taken: readonly Box[],
  marks: readonly Box[],
): Box[] | undefined {
  const { ctx, chartArea } = chart;
  ctx.font = `600 12px ${String(chart.options.font?.family ?? "sans-serif")}`;
  const pixelsByLine = lines.map((_, index) => linePixels(chart, firstOrder + index));
  const placed: Box[] = [];
  for (const [index, { label }] of lines.entries()) {
    if (label === "") {
      placed.push(NOWHERE);
      continue;
    }
    const width = ctx.measureText(label).width;
    let best: Box | undefined;
    let bestCost = Infinity;
    const pixels = pixelsByLine[index]!;
    for (const [pointIndex, point] of pixels.entries()) {
      const earlinessCost = LINE_START_COST * (1 - pointIndex / pixels.length);
      for (const box of boxesBeside(point, width)) {
        if (!isInside(box, chartArea)) continue;
        if ([...placed, ...taken].some((other) => overlaps(box, other))) continue;
        const marksCost = COVERED_MARK_COST * marks.filter((mark) => overlaps(box, mark)).length;
        const cost = costOf(box, index, pixelsByLine) + marksCost + earlinessCost;
        if (cost < bestCost) {
          best = box;
          bestCost = cost;
        }
      }
    }
    if (best === undefined) return undefined;
    placed.push(best);
  }
  return placed;
}

/** Whether a box is inside the plot. It may reach 2 pixels above it. */
function isInside({ left, right, top, bottom }: Box, plot: Box): boolean {
  return left >= plot.left && right <= plot.right && top >= plot.top - 2 && bottom <= plot.bottom;
}

const SAMPLE_SPACING_PIXELS = 8;
const SAMPLES_PER_SEGMENT_MAX = 60;

/**
 * Samples the line whose data set has the given `order`. The samples include points between the data points, so that
 * a label that covers the line there is detected too.
 */
export function linePixels(chart: Chart, order: number): Point[] {
  const index = chart.data.datasets.findIndex((dataset) => dataset.order === order);
  const elements = chart.getDatasetMeta(index).data as unknown as Point[];
  const pixels: Point[] = [];
  elements.forEach(({ x, y }, at) => {
    const before = elements[at - 1];
    if (before !== undefined) {
      const length = Math.hypot(x - before.x, y - before.y);
      const count = Math.min(SAMPLES_PER_SEGMENT_MAX, Math.floor(length / SAMPLE_SPACING_PIXELS));
      for (let step = 1; step < count; step++) {
        const share = step / count;
        pixels.push({ x: before.x + share * (x - before.x), y: before.y + share * (y - before.y) });
      }
    }
    pixels.push({ x, y });
  });
  return pixels;
}

/** Candidate label positions around a point: right, left, lower right, upper left and above. */
function boxesBeside({ x, y }: Point, width: number): Box[] {
  const half = LABEL_HEIGHT / 2;
  const at = (left: number, top: number): Box => {
    return { left, top, right: left + width, bottom: top + LABEL_HEIGHT };
  };
  return [
    at(x + 9, y - half),
    at(x - width - 9, y - half),
    at(x + 6, y + 4),
    at(x - width - 6, y - LABEL_HEIGHT - 4),
    at(x - width / 2, y - LABEL_HEIGHT - 5),
  ];
}

/**
 * The cost of a label's position. Each covered point of a line adds to it, and so does being near a
 * line other than the label's own.
 */
function costOf(box: Box, ownLineIndex: number, lines: readonly (readonly Point[])[]): number {
  let cost = 0;
  lines.forEach((line, index) => {
    let nearest = Infinity;
    for (const point of line) {
      const away = distance(box, point);
      const isCovered = away < 2;
      if (isCovered) cost += COVERED_POINT_COST;
      nearest = Math.min(nearest, away);
    }
    if (index !== ownLineIndex) cost += OTHER_LINE_COST / (1 + nearest);
  });
  return cost;
}

/** Distance from a point to a box; 0 if the point is inside. */
export function distance({ left, top, right, bottom }: Box, { x, y }: Point): number {
  return Math.hypot(Math.max(left - x, 0, x - right), Math.max(top - y, 0, y - bottom));
}

/** Whether two boxes overlap, or are less than 4 pixels apart side by side. */
export function overlaps(a: Box, b: Box): boolean {
  return a.left < b.right + 4 && b.left < a.right + 4 && a.top < b.bottom && b.top < a.bottom;
}

/** Below this row spacing in pixels, names are drawn smaller and higher to keep clear of the values. */
const DENSE_ROW_SPACING = 36;
/** How far above its row the text is drawn, as a fraction of the row spacing. */
const TEXT_LIFT = 0.34;
const DENSE_TEXT_LIFT = 0.4;

/** Charts at least this many pixels wide show row names beside the rows instead of above them. */
const BESIDE_WIDTH = 640;
/** Widths of the name column (a fraction of the chart) and the column of formatted values (pixels). */
const NAME_SHARE = 0.3;
const FIGURES_WIDTH = 120;
/** Longer values widen their column by this many pixels per character, up to the width of the names. */
const FIGURE_CHARACTER_WIDTH = 7;

/** Padding that rowLabels needs, left and right of the plot. */
export function rowLabelPadding(
  { width }: Pick<Chart, "width">,
  figures: readonly string[],
): { left: number; right: number } {
  if (width < BESIDE_WIDTH) return { left: 4, right: 14 };
  const left = Math.round(width * NAME_SHARE);
  const widths = figures.map(({ length }) => Math.min(left, length * FIGURE_CHARACTER_WIDTH));
  return { left, right: Math.max(FIGURES_WIDTH, ...widths) };
}

/**
 * Draws each row's name at the left edge, and its formatted values (`figures`) at the right edge.
 * @param place where the text goes relative to the row. In a narrow chart, it always goes above
 */
export function rowLabels(
  rows: readonly string[],
  theme: Theme,
  figures: readonly string[] = [],
  place: "beside" | "above" = "above",
): Plugin {
  return {
    id: "rowLabels",
    afterDatasetsDraw(chart) {
      const { ctx, chartArea, scales, width } = chart;
      const axis = scales["y"];
      if (axis === undefined) return;
      const rowSpacing = Math.abs(axis.getPixelForValue(1) - axis.getPixelForValue(0));
      const isBeside = place === "beside" && width >= BESIDE_WIDTH;
      const isDense = rowSpacing < DENSE_ROW_SPACING;
      const liftRows = isDense ? DENSE_TEXT_LIFT : TEXT_LIFT;
      const liftPixels = isBeside ? 0 : rowSpacing * liftRows;
      const left = isBeside ? 0 : chartArea.left;
      const right = isBeside ? width - 4 : chartArea.right;
      const linesMax = isBeside && !isDense ? 2 : 1;
      ctx.save();
      ctx.font = `${isDense ? 11 : 12}px ${theme.font}`;
      ctx.textBaseline = "middle";
      const write = outlinedWriter(ctx, theme);
      const roomForName = (figure: string): number => {
        if (isBeside) return chartArea.left - 12;
        if (figure === "") return width - chartArea.left;
        return chartArea.width - ctx.measureText(figure).width - 8;
      };
      const hasOverlongName = rows.some((row, index) => {
        return ctx.measureText(row).width > roomForName(figures[index] ?? "");
      });
      const names = hasOverlongName ? withoutSharedStart(rows) : rows;
      names.forEach((name, index) => {
        const y = axis.getPixelForValue(index) - liftPixels;
        const figure = figures[index] ?? "";
        ctx.textAlign = "left";
        const lines = wrapToLines(ctx, name, roomForName(figure), linesMax);
        const middleLine = (lines.length - 1) / 2;
        lines.forEach((line, at) => {
          write(line, left, y + (at - middleLine) * LABEL_HEIGHT, theme.ink);
        });
        ctx.textAlign = "right";
        write(figure, right, y, theme.muted);
      });
      ctx.restore();
    },
  };
}

/** How far below a row its dividing line is, as a fraction of the row spacing. The next row's name is just below. */
const RULE_OFFSET = 0.42;

/**
 * Draws thin lines between rows whose names are above them. Otherwise a low dot seems to belong to
 * the next name.
 */
export function rowRules(rows: number, theme: Theme): Plugin {
  return {
    id: "rowRules",
    beforeDatasetsDraw({ ctx, chartArea, scales, width }) {
      const axis = scales["y"];
      if (axis === undefined || width >= BESIDE_WIDTH) return;
      ctx.save();
      ctx.fillStyle = theme.rule;
      for (let row = 0; row < rows - 1; row++) {
        const y = Math.round(axis.getPixelForValue(row + RULE_OFFSET));
        ctx.fillRect(chartArea.left, y, chartArea.width, 1);
      }
      ctx.restore();
    },
  };
}

/** Draws the sum of a row's parts after its bar. */
export function barTotals(model: BarsModel, theme: Theme): Plugin {
  const totals = model.rows.map((_, row) => sum(model.parts, ({ values }) => values[row] ?? 0));
  // Shares of a whole always add up to 100 %.
  const allRowsSumToOne =
    model.x.format === "percent" && totals.every((total) => Math.abs(total - 1) < 1e-6);
  return {
    id: "barTotals",
    afterDatasetsDraw({ ctx, scales }) {
      const { x, y } = scales;
      if (x === undefined || y === undefined || allRowsSumToOne) return;
      ctx.save();
      ctx.font = `600 12px ${theme.font}`;
      ctx.fillStyle = theme.ink;
      ctx.textBaseline = "middle";
      totals.forEach((total, row) => {
        const text = formatValue(total, model.x.format);
        ctx.fillText(text, x.getPixelForValue(total) + 6, y.getPixelForValue(row));
      });
      ctx.restore();
    },
  };
}

/**
 * Removes a common prefix, so that shortened names stay distinct: "SWIM, a leave" and "SWIM, a
 * crash" keep their ends.
 */
function withoutSharedStart(names: readonly string[]): readonly string[] {
  const [first = "", ...others] = names;
  const isShared = (length: number): boolean =>
    others.every((name) => name.startsWith(first.slice(0, length)));
  // A prefix may end only after ", " or "/".
  const prefixLengths = [...first.matchAll(/, |\//g)].map((match) => match.index + match[0].length);
  const length = others.length === 0 ? 0 : (prefixLengths.findLast(isShared) ?? 0);
  // After ", " the rest is prose, which gets a capital. After "/" it is part of an id.
  const isSentence = first[length - 1] === " ";
  return names.map((name) => {
    const rest = name.slice(length);
    return isSentence ? capitalised(rest) : rest;
  });
}

/** Wraps words into at most `linesMax` lines of `width` pixels; the last one is cut. */
function wrapToLines(
  ctx: CanvasRenderingContext2D,
  text: string,
  width: number,
  linesMax: number,
): readonly string[] {
  const lines = [""];
  for (const word of text.split(" ")) {
    const longer = `${lines.at(-1)!} ${word}`.trimStart();
    const isFull = ctx.measureText(longer).width > width && lines.at(-1) !== "";
    if (isFull && lines.length < linesMax) lines.push(word);
    else lines[lines.length - 1] = longer;
  }
  return lines.map((line) => truncateToWidth(ctx, line, width));
}

/** Text cut with an ellipsis to `width` pixels. */
export function truncateToWidth(
  ctx: CanvasRenderingContext2D,
  text: string,
  width: number,
  cut: "start" | "end" = "end",
): string {
  if (ctx.measureText(text).width <= width) return text;
  const characters = [...text];
  const shown = (): string =>
    cut === "end" ? `${characters.join("")}…` : `…${characters.join("")}`;
  while (characters.length > 1 && ctx.measureText(shown()).width > width)
    characters.splice(cut === "end" ? -1 : 0, 1);
  return shown();
}
