/** Labels scatter plot points by name, or by numbers listed in the legend if the names do not all fit. */
import type { Chart, Plugin } from "chart.js";
import type { ScatterModel } from "../report/chart.js";
import {
  distance,
  LABEL_HEIGHT,
  linePixels,
  outlinedWriter,
  overlaps,
  type Box,
  type Point,
} from "./labels.js";
import { CIRCLE_RADIUS } from "./marks.js";
import type { Theme } from "./theme.js";
import { sum } from "../shared/statistics/sum.js";

interface PlottedPoint extends Point {
  readonly options: { readonly radius: number };
}

/** A named point of the plot, in pixels. Its radius includes the circle around it, if it has one. */
interface Mark extends Point {
  readonly name: string;
  readonly radius: number;
}

/** What the placement of labels needs to know about the plot. */
interface Plot {
  readonly marks: readonly Mark[];
  /** Each mark's label: its name or its number. */
  readonly texts: readonly string[];
  /** Pixels sampled along all lines of the plot. */
  readonly linePoints: readonly Point[];
}

/** Possible distances from a mark's edge to its label. All but the first get a thin leader line. */
const GAPS = [5, 16, 30, 48, 70] as const;
const ATTEMPTS = 6;
/** The pixels between two samples of an error bar. */
const BAR_STEP = 4;
/** Directions in the order in which readers expect a name: beside, above, below, then diagonal. */
const DIRECTIONS = [
  [1, 0],
  [0, -1],
  [0, 1],
  [-1, 0],
  [0.7, -0.7],
  [0.7, 0.7],
  [-0.7, -0.7],
  [-0.7, 0.7],
] as const;

/** @param done called with true if names were drawn, or false if numbers were used instead */
export function pointNames(
  model: ScatterModel,
  theme: Theme,
  done: (complete: boolean) => void,
): Plugin {
  return {
    id: "pointNames",
    afterDatasetsDraw(chart) {
      const { ctx } = chart;
      const marks = marksOf(chart, model);
      // `linePixels` finds a line by its dataset's `order`. The lines are numbered after the series of points.
      const linePoints = model.lines.flatMap((_, index) =>
        linePixels(chart, model.series.length + index),
      );
      linePoints.push(...horizontalBarPixels(chart, model));
      ctx.save();
      ctx.textBaseline = "middle";
      ctx.textAlign = "left";
      ctx.font = `600 12px ${theme.font}`;
      const names = marks.map(({ name }) => name);
      // Try names first, then numbers, and finally numbers that may overlap.
      const nameBoxes = placeLabels(chart, { marks, texts: names, linePoints });
      done(nameBoxes !== undefined);
      const texts = nameBoxes === undefined ? marks.map((_, index) => String(index + 1)) : names;
      const boxes =
        nameBoxes ??
        placeLabels(chart, { marks, texts, linePoints }) ??
        besideMarks(chart, marks, texts);
      boxes.forEach((box, index) =>
        drawLabel(chart, { box, mark: marks[index]!, text: texts[index]! }, theme),
      );
      ctx.restore();
    },
  };
}

/** Pixels along the horizontal error bars, which would strike through a label beside their point. */
function horizontalBarPixels({ scales }: Chart, model: ScatterModel): Point[] {
  return model.series
    .flatMap(({ points }) => points)
    .flatMap(({ y, left, right }) => {
      if (left === undefined || right === undefined) return [];
      const start = scales["x"]!.getPixelForValue(left);
      const length = Math.ceil((scales["x"]!.getPixelForValue(right) - start) / BAR_STEP);
      const at = scales["y"]!.getPixelForValue(y);
      return Array.from({ length }, (_, step) => ({ x: start + BAR_STEP * step, y: at }));
    });
}

/** Fallback placement that allows overlaps. The list below the chart still names every point. */
function besideMarks(chart: Chart, marks: readonly Mark[], texts: readonly string[]): Box[] {
  return marks.map(
    (mark, index) => boxesAround(mark, chart.ctx.measureText(texts[index]!).width)[0]!,
  );
}

function marksOf(chart: Chart, model: ScatterModel): Mark[] {
  return model.series.flatMap(({ points }, series) => {
    const elements = chart.getDatasetMeta(series).data as unknown as PlottedPoint[];
    return points.flatMap((point, index) => {
      const { x, y, options } = elements[index]!;
      // The chart circles the `answers`, the points that the report's headline refers to.
      const isCircled = model.answers?.some((at) => at[0] === point.x && at[1] === point.y);
      const radius = Math.max(options.radius, isCircled === true ? CIRCLE_RADIUS : 0);
      return point.name === undefined ? [] : [{ x, y, name: point.name, radius }];
    });
  });
}

/**
 * Returns one label box per mark, or undefined if they do not all fit. A box covers no mark, no other label and, if
 * possible, no line. Crowded marks are placed first.
 */
function placeLabels(chart: Chart, plot: Plot): Box[] | undefined {
  const { marks } = plot;
  const order = marks
    .map((mark, index) => ({ index, crowd: crowdOf(mark, marks) }))
    .sort((a, b) => b.crowd - a.crowd)
    .map(({ index }) => index);

  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const placement = placeInOrder(chart, plot, order);
    if ("boxes" in placement) return placement.boxes;
    // The label that did not fit is placed first in the next attempt.
    order.splice(order.indexOf(placement.failedIndex), 1);
    order.unshift(placement.failedIndex);
  }
  return undefined;
}

/** @returns the boxes, or the index of the first mark whose label has no room */
function placeInOrder(
  chart: Chart,
  { marks, texts, linePoints }: Plot,
  order: readonly number[],
): { boxes: Box[] } | { failedIndex: number } {
  const placed = new Array<Box | undefined>(marks.length);
  for (const index of order) {
    const width = chart.ctx.measureText(texts[index]!).width;
    const free = boxesAround(marks[index]!, width).filter(
      (candidate) =>
        isInside(candidate, chart) &&
        !marks.some((mark) => distance(candidate, mark) < mark.radius + 2) &&
        !placed.some((other) => other !== undefined && overlaps(candidate, other)),
    );
    const clearOfLines = free.find(
      (candidate) => !linePoints.some((point) => distance(candidate, point) < 2),
    );
    const box = clearOfLines ?? free[0];
    if (box === undefined) return { failedIndex: index };
    placed[index] = box;
  }
  return { boxes: placed.filter((box) => box !== undefined) };
}

/** How crowded a mark's surroundings are: each mark adds more the nearer it is. */
function crowdOf(mark: Mark, marks: readonly Mark[]): number {
  return sum(marks, ({ x, y }) => 1 / (20 + Math.hypot(x - mark.x, y - mark.y)));
}

/** Candidate boxes for a mark's label, in order of preference. */
function boxesAround({ x, y, radius }: Mark, width: number): Box[] {
  return GAPS.flatMap((gap) =>
    DIRECTIONS.map(([dx, dy]) => {
      const reach = radius + gap;
      const left = leftEdge(x + dx * reach, dx, width);
      // Directly above or below the mark, the box's centre is half its height farther away, to keep the gap.
      const centreReach = dx === 0 ? reach + LABEL_HEIGHT / 2 : reach;
      const top = y + dy * centreReach - LABEL_HEIGHT / 2;
      return { left, top, right: left + width, bottom: top + LABEL_HEIGHT };
    }),
  );
}

/** The left edge of a box that extends from `anchorX` in the direction `dx`, or is centred on it if `dx` is 0. */
function leftEdge(anchorX: number, dx: number, width: number): number {
  if (dx > 0) return anchorX;
  if (dx < 0) return anchorX - width;
  return anchorX - width / 2;
}

function isInside({ left, right, top, bottom }: Box, { chartArea, width }: Chart): boolean {
  return (
    left >= chartArea.left + 2 &&
    right <= width &&
    top >= chartArea.top - 4 &&
    bottom <= chartArea.bottom
  );
}

function nearestPoint(box: Box, { x, y }: Point): Point {
  return {
    x: Math.min(box.right, Math.max(box.left, x)),
    y: Math.min(box.bottom, Math.max(box.top, y)),
  };
}

function drawLabel(
  { ctx }: Chart,
  { box, mark, text }: { readonly box: Box; readonly mark: Mark; readonly text: string },
  theme: Theme,
): void {
  const end = nearestPoint(box, mark);
  const gapToMark = distance(box, mark) - mark.radius;
  if (gapToMark > GAPS[0] * 2) {
    // Draw a leader line, starting at the mark's edge.
    const share = mark.radius / (gapToMark + mark.radius);
    ctx.beginPath();
    ctx.moveTo(mark.x + (end.x - mark.x) * share, mark.y + (end.y - mark.y) * share);
    ctx.lineTo(end.x, end.y);
    ctx.lineWidth = 1;
    ctx.strokeStyle = theme.muted;
    ctx.stroke();
  }
  outlinedWriter(ctx, theme)(text, box.left, (box.top + box.bottom) / 2, theme.ink);
}
