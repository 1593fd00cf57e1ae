/** A chart as plain data: documents make it from records, the page embeds it as JSON, and the client draws it. */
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
  /** Labels that replace the numbers 1, 2, 3 ... */
  readonly names?: readonly string[];
  /** An extra position beyond the scale, for points without a value. `max` extends past it. */
  readonly gutter?: { readonly at: number; readonly label: string };
}

/** The limit of a goal, as a line across an axis. */
export interface GoalLine {
  readonly axis: "x" | "y";
  readonly at: number;
  readonly label: string;
}

interface ChartMarks {
  readonly goals?: readonly GoalLine[];
  /** The points that the report's headline refers to. They are circled. */
  readonly answers?: readonly (readonly [x: number, y: number])[];
}

interface ChartText extends ChartMarks {
  /** Unique within a page; the element's id. */
  readonly id: string;
  readonly title: string;
  /** What the chart shows, in one sentence made from the figures. */
  readonly summary: string;
}

/** Curves over a common x axis; the label is beside the line where there is room. */
export interface LinesModel extends ChartText {
  readonly kind: "lines";
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly LineSeries[];
  /** Faults, such as an outage. */
  readonly shades?: readonly Shade[];
}

export interface LineSeries {
  readonly label: string;
  /** Decides colour, dash and marker. */
  readonly style: number;
  readonly points: readonly (readonly [x: number, y: number])[];
  readonly band?: readonly (readonly [x: number, low: number, high: number])[];
  /** Draws the line thin, grey and unlabelled, as background for the highlighted lines. */
  readonly isFaint?: boolean;
  /** For ordered series: an index into the sequential colour scale (below LEVELS). Overrides colour and dash. */
  readonly level?: number;
  /** The title of the panel that shows this line. Panels are side by side, and share axes and legend. */
  readonly panel?: string;
}

/** A horizontal stacked bar per row, labelled with its total. */
export interface BarsModel extends ChartText {
  readonly kind: "bars";
  readonly x: Axis;
  readonly rows: readonly string[];
  readonly parts: readonly { label: string; values: readonly (number | null)[] }[];
}

/** A dot plot: in each row, one dot per series, with its interval. */
export interface DotsModel extends ChartText {
  readonly kind: "dots";
  readonly x: Axis;
  readonly rows: readonly string[];
  readonly series: readonly {
    label: string;
    style: number;
    values: readonly (readonly [value: number, low: number, high: number] | null)[];
  }[];
  /** "race": one series of ratios, as large bars beside the bar of the reference. */
  readonly look?: "race";
  /** A vertical line of reference. */
  readonly reference?: { readonly at: number; readonly label: string };
}

/** A scatter plot, with optional error bars, point labels and lines. */
export interface ScatterModel extends ChartText {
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
  /** Marks of a few pixels, for hundreds of points. */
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
  /** Ends of the whisker, along y. */
  readonly low?: number;
  readonly high?: number;
  /** Shown beside the point. If not all names fit, points get numbers, and the key explains them. */
  readonly name?: string;
  /** From 0 to 1: draws a ring instead of a filled mark. A larger value gives a wider ring. */
  readonly ring?: number;
  /** The point's description: a title, followed by detail lines. */
  readonly words: readonly string[];
}

export interface ScatterLine {
  /** Shown beside the line if there is room. An empty label is not drawn. */
  readonly label: string;
  readonly style: number;
  readonly points: readonly (readonly [x: number, y: number])[];
  /** Faint and dashed, for a line that was not measured. */
  readonly isReference?: boolean;
}

/** A forest plot: each benchmark's change and confidence interval, over a band of changes too small to count. */
export interface ForestModel extends ChartText {
  readonly kind: "forest";
  /** Always includes zero. Marks that are out of range are clamped to the edge. */
  readonly x: Axis & { readonly min: number; readonly max: number };
  readonly rows: readonly ForestRow[];
}

export interface ForestRow {
  readonly name: string;
  /** Decides shape and colour, see FOREST_LOOKS. */
  readonly state: string;
  readonly value: number;
  readonly low: number;
  readonly high: number;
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

/** The marks of a row are this far below its middle, in rows. */
export const ROW_SHIFT = 0.08;

/** Adds goal lines to a chart, and extends the axes to show them. A goal of 0 on a log axis is left out. */
export function withGoals<T extends ChartModel>(model: T, given: readonly GoalLine[]): T {
  return given.reduce((marked, goal) => {
    const axis = (marked as unknown as Record<GoalLine["axis"], Axis>)[goal.axis];
    if (axis.scale === "log" && goal.at <= 0) return marked;
    // A value beyond the gutter cannot be shown.
    if (axis.gutter !== undefined && goal.at >= axis.gutter.at) return marked;
    const grown = {
      ...axis,
      ...(axis.min !== undefined && axis.min > goal.at ? { min: goal.at / AXIS_MARGIN } : {}),
      ...(axis.max !== undefined && axis.max < goal.at ? { max: goal.at * AXIS_MARGIN } : {}),
    };
    return { ...marked, [goal.axis]: grown, goals: [...(marked.goals ?? []), goal] };
  }, model);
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

/**
 * The style of a series follows from its number. Seven colours, four dashes and five markers cycle
 * at different lengths, so the combinations differ.
 */
export const COLOURS = 7;
export const DASHES: readonly (readonly number[])[] = [[], [7, 3], [2, 3], [9, 3, 2, 3]];
export const MARKERS = ["circle", "rect", "triangle", "rectRot", "crossRot"] as const;

/** The number of colours in the ordered scale. */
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
