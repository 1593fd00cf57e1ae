/**
 * A chart as plain data. A report builds it from records and embeds it in the page as JSON, and the page's script draws
 * it. A "mark" is anything drawn for one value: a point, dot or bar.
 */
import type { Interval } from "../shared/statistics/interval.js";
import type { Format } from "./format.js";
import type { Table } from "./table.js";

/** The factor by which an axis extends beyond its values and goals, so that no mark lies on the edge. */
export const AXIS_MARGIN = 1.08;

export interface Axis {
  /** The label, with its unit: "copies per node". */
  readonly label: string;
  readonly format: Format;
  readonly scale: "linear" | "log";
  readonly min?: number;
  readonly max?: number;
  /** The values to mark, if not round numbers. */
  readonly ticks?: readonly number[];
  /** Labels that replace the numbers 1, 2, 3 ... */
  readonly names?: readonly string[];
  /** On an axis of commits, whose `names` are dates: the commit at each position, which labels it. */
  readonly commits?: readonly string[];
  /** An extra position past the largest value, where points without a value are drawn. `max` lies beyond it. */
  readonly gutter?: { readonly at: number; readonly label: string };
}

/** The limit of a goal, as a line across an axis. */
export interface GoalLine {
  readonly axis: "x" | "y";
  readonly at: number;
  readonly label: string;
}

interface Annotations {
  readonly goals?: readonly GoalLine[];
  /** The points that the report's headline refers to. They are circled. */
  readonly answers?: readonly (readonly [x: number, y: number])[];
}

interface ChartBase extends Annotations {
  /** Unique within a page; the element's id. */
  readonly id: string;
  readonly title: string;
  /** What the chart shows, in one sentence made from its numbers. */
  readonly summary: string;
  /** The chart with all its rows, if only the first are drawn. */
  readonly uncut?: ChartModel;
}

/** Curves over a common x axis; the label is beside the line where there is room. */
export interface LinesModel extends ChartBase {
  readonly kind: "lines";
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly LineSeries[];
  /** Fills the area under each curve. "stacked" draws each series as steps on top of the one before. */
  readonly areas?: "stacked" | "overlaid";
  /** Shaded ranges of the x axis, which show faults such as an outage. */
  readonly shades?: readonly Shade[];
}

export interface LineSeries {
  readonly label: string;
  /** A number from 0 that selects the colour, dash and marker. `style` means this in every kind of chart. */
  readonly style: number;
  readonly points: readonly (readonly [x: number, y: number])[];
  /** A shaded interval around the line. */
  readonly band?: readonly (readonly [x: number, low: number, high: number])[];
  /** Draws the line thin, grey and unlabelled, as background for the highlighted lines. */
  readonly isFaint?: boolean;
  /** For ordered series: an index into the sequential colour scale (below LEVELS). Overrides colour and dash. */
  readonly level?: number;
  /** The title of the panel that shows this line. Panels are side by side, and share axes and legend. */
  readonly panel?: string;
}

/** A horizontal stacked bar per row, labelled with its total. */
export interface BarsModel extends ChartBase {
  readonly kind: "bars";
  readonly x: Axis;
  readonly rows: readonly string[];
  /** The segments of the bars. Each has one value per row. */
  readonly parts: readonly { label: string; values: readonly (number | null)[] }[];
}

/** A dot plot: in each row, one dot per series, with its range. */
export interface DotsModel extends ChartBase {
  readonly kind: "dots";
  readonly x: Axis;
  readonly rows: readonly string[];
  readonly series: readonly {
    label: string;
    style: number;
    values: readonly (readonly [value: number, low: number, high: number] | null)[];
  }[];
  /** What `low` and `high` are, for the legend and the tooltips: "range of the trials". */
  readonly range: string;
  /** Makes the chart a "race": a page draws the values as large bars, with the speed-up of each row beside them. */
  readonly speedups?: readonly ({
    readonly ratio: number;
    readonly ci95: Readonly<Interval>;
  } | null)[];
  /** A vertical line of reference. */
  readonly reference?: { readonly at: number; readonly label: string };
}

/** A scatter plot, with optional error bars, point labels and lines. Marks that are out of range are drawn at the edge. */
export interface ScatterModel extends ChartBase {
  readonly kind: "scatter";
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly {
    readonly label: string;
    readonly style: number;
    readonly points: readonly ScatterPoint[];
    /** Keeps full-size marks despite `isFine`, for a series that summarises the others. */
    readonly isLarge?: boolean;
  }[];
  readonly lines: readonly ScatterLine[];
  /** Draws marks only a few pixels wide, for a chart with hundreds of points. */
  readonly isFine?: boolean;
  /** Shaded ranges of the x axis. */
  readonly shades?: readonly Shade[];
}

export interface Shade {
  readonly from: number;
  /** Null extends the range to the end of the axis. */
  readonly to: number | null;
  readonly name?: string;
}

export interface ScatterPoint {
  readonly x: number;
  readonly y: number;
  /** The ends of the vertical error bar. */
  readonly low?: number;
  readonly high?: number;
  /** The ends of the horizontal error bar. */
  readonly left?: number;
  readonly right?: number;
  /** Shown beside the point. If not all names fit, points get numbers, and the legend explains them. */
  readonly name?: string;
  /** From 0 to 1: draws a ring instead of a filled mark. A larger value gives a wider ring. */
  readonly ring?: number;
  /** The point's description: a title, followed by detail lines. On an axis of commits it may be empty, to save space. */
  readonly words: readonly string[];
}

export interface ScatterLine {
  /** Shown beside the line if there is room. An empty label is not drawn. */
  readonly label: string;
  readonly style: number;
  readonly points: readonly (readonly [x: number, y: number])[];
  /** Faint and dashed, for a line that was not measured. */
  readonly isReference?: boolean;
  /** A level of a trend: solid, drawn above the points, and not in the key. */
  readonly isLevel?: boolean;
}

/** A forest plot: each benchmark's change and confidence interval, over a band of changes too small to count. */
export interface ForestModel extends ChartBase {
  readonly kind: "forest";
  /** Always includes zero. Marks that are out of range are clamped to the edge. */
  readonly x: Axis & { readonly min: number; readonly max: number };
  readonly rows: readonly ForestRow[];
}

export interface ForestRow {
  readonly name: string;
  /** The verdict, such as "regressed": a key of FOREST_LOOKS. */
  readonly state: string;
  /** What the key calls that state, if not by its name. */
  readonly stateLabel?: string;
  readonly value: number;
  readonly low: number;
  readonly high: number;
  /** The range of changes that are too small to count. */
  readonly band: readonly [low: number, high: number];
  /** The row's description: a title, followed by detail lines. */
  readonly words: readonly string[];
}

/** The colour and marker for each verdict, and whether the marker is filled. */
export const FOREST_LOOKS: Readonly<
  Record<string, { readonly style: number; readonly marker: string; readonly isFull: boolean }>
> = {
  regressed: { style: 1, marker: "triangle", isFull: true },
  improved: { style: 2, marker: "rectRot", isFull: true },
  equivalent: { style: 0, marker: "rect", isFull: true },
  inconclusive: { style: 6, marker: "circle", isFull: false },
  advisory: { style: 4, marker: "crossRot", isFull: false },
};

export type ChartModel = LinesModel | BarsModel | DotsModel | ScatterModel | ForestModel;

export interface ChartWithTable {
  readonly model: ChartModel;
  readonly table: Table;
}

/** A dot plot draws its dots this fraction of a row's height below the middle of their row. */
export const ROW_SHIFT = 0.08;

/** Adds goal lines to a chart, and extends the axes to show them. Goals that an axis cannot show are left out. */
export function withGoals<T extends ChartModel>(model: T, given: readonly GoalLine[]): T {
  let chart = model;
  for (const goal of given) {
    const axis = (chart as unknown as Record<GoalLine["axis"], Axis>)[goal.axis];
    if (!canShow(axis, goal.at)) continue;
    const goals = [...(chart.goals ?? []), goal];
    chart = { ...chart, [goal.axis]: extendedTo(axis, goal.at), goals };
  }
  return chart;
}

function canShow({ scale, gutter }: Axis, value: number): boolean {
  const isOffLogScale = scale === "log" && value <= 0;
  const reachesGutter = gutter !== undefined && value >= gutter.at;
  return !isOffLogScale && !reachesGutter;
}

/** A copy of the axis whose `min` and `max`, if it has them, include the value. */
function extendedTo(axis: Axis, value: number): Axis {
  const extended = { ...axis };
  if (axis.min !== undefined && axis.min > value) extended.min = value / AXIS_MARGIN;
  if (axis.max !== undefined && axis.max < value) extended.max = value * AXIS_MARGIN;
  return extended;
}

/** The most rows that a chart shows and stays readable. Further rows are only in its table. */
export const CHART_ROWS_MAX = 40;

/** The titles of a chart's panels. Empty for a chart of one plot. */
export function panelsOf(model: ChartModel): string[] {
  if (model.kind !== "lines") return [];
  return [...new Set(model.series.flatMap(({ panel }) => panel ?? []))];
}

/** The series to list in the legend. A line that appears in several panels is listed once. */
export function keySeries(
  model: LinesModel | DotsModel | ScatterModel,
): Pick<LineSeries, "label" | "style" | "level">[] {
  if (model.kind !== "lines") return [...model.series];
  const named = model.series.filter(({ isFaint }) => isFaint !== true);
  if (panelsOf(model).length === 0) return named;
  return [...new Map(named.map((each) => [each.label, each])).values()];
}

// A series' `style` selects a colour, a dash and a marker, each modulo the number available. These numbers differ
// (7, 4 and 5), so two series with the same colour still look different.

/** The number of series colours. */
export const COLOURS = 7;
/** Alternating lengths of dashes and gaps. The empty pattern is a solid line. */
export const DASHES: readonly (readonly number[])[] = [[], [7, 3], [2, 3], [9, 3, 2, 3]];
/** Point styles of Chart.js. "Rot" means rotated by 45 degrees. */
export const MARKERS = ["circle", "rect", "triangle", "rectRot", "crossRot"] as const;

/** The number of colours in the sequential scale, which ordered series use. */
export const LEVELS = 7;

export type Look = Pick<LineSeries, "style" | "level">;

export function dashOf({ style, level }: Look): readonly number[] {
  return level === undefined ? DASHES[style % DASHES.length]! : [];
}

/** The SVG of each marker for the legend, centred in a box of 30 × 12. */
export const MARKER_PATHS: Readonly<Record<(typeof MARKERS)[number], string>> = {
  circle: '<circle cx="15" cy="6" r="3.5" fill="currentColor"/>',
  rect: '<path d="M12 3h6v6h-6z" fill="currentColor"/>',
  triangle: '<path d="M15 2l4 7h-8z" fill="currentColor"/>',
  rectRot: '<path d="M15 1.5l4.5 4.5l-4.5 4.5l-4.5-4.5z" fill="currentColor"/>',
  crossRot: '<path d="M12 3l6 6m0-6l-6 6" stroke="currentColor" stroke-width="2"/>',
};
