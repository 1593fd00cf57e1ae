/**
 * Renders a column-width SVG figure for a paper. Lines differ in marker and dash as well as colour, so they work
 * in greyscale. Only basic shapes and text are used, for compatibility with converters. Dimensions are in points, and
 * y grows downwards. Small unnamed numbers are gaps and offsets that suit the 8-point font.
 *
 * From top to bottom, a figure has a title, a legend, a plot and notes. The plot has one of two forms:
 *
 *     line plot                 row plot
 *           |    o---o          first row's name
 *     value | o--                   |--o--|
 *           |                   second row's name
 *           +-----------                 |-o-|
 *               along           ----------------- value
 */
import { DASHES, MARKERS, MARKER_PATHS } from "../chart.js";
import { escape } from "../escape.js";
import { scaleOf, type Scale } from "./figure-scale.js";

export interface Figure {
  readonly title: string | undefined;
  /** The x axis, or labelled rows. With rows, a point's `at` is its row index, and values run from left to right. */
  readonly along: FigureAxis | { readonly rows: readonly string[] };
  /** The axis of the points' values. */
  readonly value: FigureAxis;
  readonly series: readonly FigureSeries[];
  /** Shows a legend even for a single line. */
  readonly hasLegend?: boolean;
  /** The x values at which to draw vertical lines. */
  readonly marks?: readonly number[];
  /** Sentences below the plot. */
  readonly notes?: readonly string[];
}

export interface FigureAxis {
  readonly label: string;
  /** Default: chosen by the values. With "log" all points must be above 0. */
  readonly scale?: "log" | "linear";
  /** Formats a tick. Default: the number. */
  readonly text?: (value: number) => string;
}

export interface FigureSeries {
  readonly label: string;
  readonly points: readonly FigurePoint[];
  /** Draws the points without a connecting line. */
  readonly isLoose?: boolean;
  /** A shaded band. If set, even to an empty list, the series is drawn as a curve with only a few markers. */
  readonly band?: readonly Omit<FigurePoint, "value">[];
}

export interface FigurePoint {
  /** The x value, or the row index. */
  readonly at: number;
  readonly value: number;
  /** `low` and `high` are the ends of the error bar. */
  readonly low: number;
  readonly high: number;
  /** Why the value needs a caveat. Such a point is hollow, and a note below the plot explains it. */
  readonly doubt?: keyof typeof DOUBTS | undefined;
}

/** 3.3 inches, a column of ACM and IEEE papers. */
const WIDTH = 238;
const PLOT_HEIGHT = 125;
/** The x position of the plot's right edge. */
const RIGHT = WIDTH - 10;
/** The height of a line of text. */
const LINE_HEIGHT = 10;
/** Mean width of a character of the font, with some room. */
const CHARACTER_WIDTH = 4.3;
/** The length of the line sample in front of a legend label, and its width with the gap that follows. */
const SAMPLE_LENGTH = 20;
const SAMPLE_WIDTH = 24;
/** The lengths of ticks with and without a label. */
const TICK_LENGTH = 3;
const MINOR_TICK_LENGTH = 1.5;
/** Dark enough for print, and distinct for colour-blind readers. */
const COLOURS = ["#000000", "#0072b2", "#d55e00", "#009e73", "#882255", "#666666", "#997700"];
const DOUBTS = {
  partial: "mean of only those trials that have a value",
  least: "lower bound, because some trials hit the round limit",
  cut: "value at the moment when the trials hit the round limit",
};

/** A drawn part of the figure. */
interface Part {
  readonly svg: string;
  /** The y position of its lower edge, where the next part begins. */
  readonly bottom: number;
}

type Position = readonly [x: number, y: number];
/** Maps a point of a series to its position in the figure. */
type ToPosition = (at: number, value: number, seriesIndex: number) => Position;

export function renderFigure(figure: Figure): string {
  const { along, value, series, title = "" } = figure;
  const heading = paragraph(title, 2, 0, WIDTH - 4, ' font-weight="bold"');
  const hasLegend = series.length > 1 || figure.hasLegend === true;
  const legend = legendOf(hasLegend ? series : [], heading.bottom + 2, "rows" in along);
  const scale = valueScaleOf(figure);
  const plot =
    "rows" in along
      ? rowPlot(figure, along.rows, scale, legend.bottom + 2)
      : linePlot(figure, along, scale, legend.bottom + 6);
  const notes = paragraph(notesText(figure), 2, plot.bottom, WIDTH - 4);
  const height = Math.ceil(notes.bottom + 4);
  const parts = [heading.svg, legend.svg, plot.svg, notes.svg];
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}pt" height="${height}pt" viewBox="0 0 ${WIDTH} ${height}" font-family="Helvetica, Arial, sans-serif" font-size="8" role="img">
<title>${escape(title || value.label)}</title>
<rect width="${WIDTH}" height="${height}" fill="#fff"/>
${parts.filter((part) => part !== "").join("\n")}
</svg>
`;
}

/** The scale of the value axis, which covers all points, error bars and bands. */
function valueScaleOf({ series, value: axis }: Figure): Scale {
  const points = series.flatMap((each) => each.points);
  const bands = series.flatMap(({ band = [] }) => band);
  const values = points.map(({ value }) => value);
  const ends = [...points, ...bands].flatMap(({ low, high }) => [low, high]);
  return scaleOf(values, ends, /* hasZero */ true, axis.scale);
}

/** What the hollow points mean, if there are any, followed by the figure's own notes. */
function notesText({ series, notes = [] }: Figure): string {
  const points = series.flatMap((each) => each.points);
  const doubts = [...new Set(points.flatMap(({ doubt }) => (doubt ? DOUBTS[doubt] : [])))];
  const hollowNote = doubts.length > 0 ? `Hollow: ${doubts.join("; or ")}` : "";
  return [hollowNote, ...notes].join(" ");
}

const round = (value: number): number => Number(value.toFixed(2));

function text(content: string, x: number, y: number, attributes = ""): string {
  return `<text x="${round(x)}" y="${round(y)}"${attributes}>${content}</text>`;
}

/** SVG path data for straight lines through the positions: "M0 0L10 5L20 5". */
function pathThrough(positions: readonly Position[]): string {
  return `M${positions.map((position) => position.map(round).join(" ")).join("L")}`;
}

function polyline(positions: readonly Position[], attributes: string): string {
  return `<path d="${pathThrough(positions)}" fill="none" ${attributes}/>`;
}

function segment(x0: number, y0: number, x1: number, y1: number, attributes: string): string {
  return `<path d="M${round(x0)} ${round(y0)}L${round(x1)} ${round(y1)}" fill="none" ${attributes}/>`;
}

/** Lines that fit into a width. A longer word is cut into pieces. */
function wrapToWidth(content: string, width: number): string[] {
  const most = Math.floor(width / CHARACTER_WIDTH);
  // A line is up to `most` characters that end at a word's end or, failing that, the next `most` characters of a word.
  return content.match(new RegExp(`\\S.{0,${most - 1}}(?=\\s|$)|\\S{${most}}`, "gu")) ?? [];
}

function paragraph(content: string, x: number, top: number, width: number, attributes = ""): Part {
  const lines = wrapToWidth(content, width);
  const svg = lines.map((line, index) =>
    text(escape(line), x, top + (index + 1) * LINE_HEIGHT, attributes),
  );
  return { svg: svg.join("\n"), bottom: top + lines.length * LINE_HEIGHT };
}

const colourOf = (seriesIndex: number): string => COLOURS[seriesIndex % COLOURS.length]!;

/** The outline of a cross. The usual cross is two strokes, which have no inside to leave empty. */
const HOLLOW_CROSS =
  '<path d="M15 3.5l2.5-2.5 2.5 2.5-2.5 2.5 2.5 2.5-2.5 2.5-2.5-2.5-2.5 2.5-2.5-2.5 2.5-2.5-2.5-2.5 2.5-2.5z" fill="currentColor"/>';

/** The symbol of a series, such as a circle or a cross. */
function marker(seriesIndex: number, [x, y]: Position, isHollow = false): string {
  const colour = colourOf(seriesIndex);
  const name = MARKERS[seriesIndex % MARKERS.length]!;
  // The markup in MARKER_PATHS uses "currentColor" for its fill or, in the cross, for its stroke.
  const shape = (isHollow && name === "crossRot" ? HOLLOW_CROSS : MARKER_PATHS[name])
    .replace(
      'fill="currentColor"',
      isHollow ? `fill="#fff" stroke="${colour}"` : `fill="${colour}"`,
    )
    .replace("currentColor", colour);
  // The shapes in MARKER_PATHS are centred on (15, 6).
  return `<g transform="translate(${round(x)} ${round(y)}) scale(.62) translate(-15 -6)">${shape}</g>`;
}

/** The SVG attributes of a series' line. */
function lineLook(seriesIndex: number): string {
  const dashes = DASHES[seriesIndex % DASHES.length]!.map((length) => length * 0.6).map(round);
  const dash = dashes.length === 0 ? "" : ` stroke-dasharray="${dashes.join(" ")}"`;
  return `stroke="${colourOf(seriesIndex)}" stroke-width="0.9"${dash}`;
}

/** Fills as many equal columns as fit, row by row. An entry is a line sample with a marker, and then the label. */
function legendOf(series: readonly FigureSeries[], top: number, isRowPlot: boolean): Part {
  if (series.length === 0) return { svg: "", bottom: top };
  const longestLabel = Math.max(...series.map(({ label }) => label.length));
  const columnWidth = longestLabel * CHARACTER_WIDTH + SAMPLE_WIDTH + 6;
  const columnCount = Math.max(1, Math.floor((WIDTH - 4) / columnWidth));
  const entries: string[] = [];
  let entryTop = top;
  let bottom = top;
  // A row plot has no connecting lines by default, so its legend shows only markers.
  for (const [seriesIndex, { label, isLoose = isRowPlot }] of series.entries()) {
    const column = seriesIndex % columnCount;
    if (column === 0) entryTop = bottom;
    const x = 4 + column * columnWidth;
    const words = paragraph(label, x + SAMPLE_WIDTH, entryTop, WIDTH - SAMPLE_WIDTH - 6);
    bottom = Math.max(words.bottom, entryTop + LINE_HEIGHT);
    const y = entryTop + 7.3; // Level with the middle of the label's first line.
    const sample = isLoose ? "" : segment(x, y, x + SAMPLE_LENGTH, y, lineLook(seriesIndex));
    entries.push(`${sample}${marker(seriesIndex, [x + SAMPLE_LENGTH / 2, y])}${words.svg}`);
  }
  return { svg: entries.join("\n"), bottom: bottom + 2 };
}

/** Formats a tick label, using scientific notation if the axis has very large or small values. */
function tickText(axis: FigureAxis, { isLog, ticks }: Scale, tick: number): string {
  if (axis.text !== undefined) return escape(axis.text(tick));
  const isLong = ticks.some(
    (each) => each !== 0 && (Math.abs(each) >= 1e5 || Math.abs(each) < 1e-3),
  );
  if (!isLong || tick === 0) return String(tick).replace("-", "−");
  // "2e+5" becomes 2·10⁵. On a log axis, "1e+5" becomes just 10⁵.
  const [factor, power] = tick.toExponential().replaceAll("-", "−").split(/e\+?/);
  const lead = factor === "1" && isLog ? "" : `${factor}·`;
  return `${lead}10<tspan dy="-3" font-size="6">${power}</tspan>`;
}

const AXIS = 'stroke="#000" stroke-width="0.5"';
const GRID = 'stroke="#ddd" stroke-width="0.4"';
const MIDDLE = ' text-anchor="middle"';

/** @returns the axis's markup, its lower edge, and a function that maps a value to its x position */
function bottomAxis(axis: FigureAxis, scale: Scale, left: number, y: number) {
  const xOf = (value: number): number => left + 5 + scale.share(value) * (RIGHT - left - 10);
  const label = paragraph(axis.label, (left + RIGHT) / 2, y + 13, RIGHT - left, MIDDLE);
  const tick = (at: number, length: number) => segment(xOf(at), y, xOf(at), y + length, AXIS);
  const svg = [
    segment(left, y, RIGHT, y, AXIS),
    ...scale.minor.map((at) => tick(at, MINOR_TICK_LENGTH)),
    ...scale.ticks.map(
      (at) => tick(at, TICK_LENGTH) + text(tickText(axis, scale, at), xOf(at), y + 12, MIDDLE),
    ),
    label.svg,
  ];
  return { svg: svg.join("\n"), bottom: label.bottom, xOf };
}

/** The width of a character in a tick label. */
const DIGIT_WIDTH = 4.6;

/**
 * The y axis of a line plot, with its grid lines.
 * @returns the markup, the x position of the axis (`left`), and a function that maps a value to its y position
 */
function leftAxis(axis: FigureAxis, scale: Scale, top: number, base: number) {
  // The margin holds the rotated label of the axis, and the longest tick label.
  const tickLabels = scale.ticks.map((tick) => tickText(axis, scale, tick));
  const labelLines = wrapToWidth(axis.label, PLOT_HEIGHT + 20);
  const lengthWithoutTags = (markup: string): number => markup.replace(/<.*?>/g, "").length;
  const longestTickLabel = Math.max(...tickLabels.map(lengthWithoutTags));
  const left = labelLines.length * LINE_HEIGHT + longestTickLabel * DIGIT_WIDTH + 8;
  const yOf = (value: number): number => base - scale.share(value) * PLOT_HEIGHT;
  const tick = (value: number, length: number) =>
    segment(left - length, yOf(value), left, yOf(value), AXIS);
  const turned = `${MIDDLE} transform="rotate(-90)"`;
  const parts = [
    ...scale.ticks.map(
      (value) => segment(left, yOf(value), RIGHT, yOf(value), GRID) + tick(value, TICK_LENGTH),
    ),
    ...scale.minor.map((value) => tick(value, MINOR_TICK_LENGTH)),
    // Lowering a tick label by 2.8 centres it on its tick.
    ...scale.ticks.map((value, index) =>
      text(tickLabels[index]!, left - 5, yOf(value) + 2.8, ' text-anchor="end"'),
    ),
    // The rotation also turns the label's coordinates: (x, y) is written as (-y, x).
    ...labelLines.map((line, index) =>
      text(escape(line), -(top + base) / 2, 8 + index * LINE_HEIGHT, turned),
    ),
    segment(left, top, left, base, AXIS),
  ];
  return { svg: parts.join("\n"), left, yOf };
}

/** A plot with `along` as its x axis and the values on its y axis. */
function linePlot(figure: Figure, along: FigureAxis, yScale: Scale, top: number): Part {
  const { series, marks = [] } = figure;
  const base = top + PLOT_HEIGHT; // The y position of the x axis.
  const yAxis = leftAxis(figure.value, yScale, top, base);
  const xValues = series.flatMap(({ points, band = [] }) =>
    [...points, ...band].map(({ at }) => at),
  );
  const xScale = scaleOf(xValues, [], /* hasZero */ false, along.scale);
  const xAxis = bottomAxis(along, xScale, yAxis.left, base);
  const place: ToPosition = (at, value) => [xAxis.xOf(at), yAxis.yOf(value)];
  const parts = [
    yAxis.svg,
    xAxis.svg,
    ...marks.map((at) => vertical(xAxis.xOf(at), top, base)),
    ...bandsOf(series, place),
    ...seriesShapes(series, place, /* isRowPlot */ false),
  ];
  return { svg: parts.join("\n"), bottom: xAxis.bottom };
}

/** In a row plot, each series in a row has a horizontal lane of this height. */
const LANE_HEIGHT = 6;

/** A row has its name, then its lanes, then a rule. The name is on top so that it takes no width from the axis. */
function rowPlot(
  { value: valueAxis, series }: Figure,
  rows: readonly string[],
  scale: Scale,
  top: number,
): Part {
  const rowLayouts: { svg: string; firstLaneY: number; seriesInRow: FigureSeries[] }[] = [];
  let y = top; // The lower edge of the rows so far.
  for (const [rowIndex, row] of rows.entries()) {
    const name = paragraph(row, 4, y, WIDTH - 8);
    const seriesInRow = series.filter(({ points }) => points.some(({ at }) => at === rowIndex));
    y = name.bottom + 3 + Math.max(1, seriesInRow.length) * LANE_HEIGHT;
    const rule = segment(4, y + 1, RIGHT, y + 1, GRID);
    rowLayouts.push({ svg: name.svg + rule, firstLaneY: name.bottom + 5, seriesInRow });
  }
  const base = y + 1; // The x axis covers the last rule.
  const { svg: xAxisSvg, bottom, xOf } = bottomAxis(valueAxis, scale, /* left */ 8, base);
  const place: ToPosition = (rowIndex, value, seriesIndex) => {
    const { firstLaneY, seriesInRow } = rowLayouts[rowIndex]!;
    const lane = seriesInRow.indexOf(series[seriesIndex]!);
    return [xOf(value), firstLaneY + lane * LANE_HEIGHT];
  };
  const grid = scale.ticks.map((tick) => segment(xOf(tick), top + 2, xOf(tick), base, GRID));
  const parts = [
    ...grid,
    ...rowLayouts.map(({ svg }) => svg),
    xAxisSvg,
    ...seriesShapes(series, place, /* isRowPlot */ true),
  ];
  return { svg: parts.join("\n"), bottom };
}

function vertical(x: number, top: number, base: number): string {
  return `<path d="M${round(x)} ${round(top)}V${round(base)}" stroke="#666" stroke-width="0.4" stroke-dasharray="1 1.5"/>`;
}

function bandsOf(series: readonly FigureSeries[], place: ToPosition): string[] {
  return series.flatMap(({ band = [] }, seriesIndex) => {
    // The outline runs forwards along the lower edge, and back along the upper edge.
    const outline = [
      ...band.map(({ at, low }) => place(at, low, seriesIndex)),
      ...band.map(({ at, high }) => place(at, high, seriesIndex)).reverse(),
    ];
    const look = `fill="${colourOf(seriesIndex)}" fill-opacity="0.16"`;
    return band.length < 2 ? [] : `<path class="band" d="${pathThrough(outline)}Z" ${look}/>`;
  });
}

/** A series with a band has about this many markers. */
const CURVE_MARKERS = 6;

/** Lines, error bars and markers. */
function seriesShapes(
  series: readonly FigureSeries[],
  place: ToPosition,
  isRowPlot: boolean,
): string[] {
  return series.flatMap(({ points: given, band, isLoose = isRowPlot }, seriesIndex) => {
    const points = given.toSorted((a, b) => a.at - b.at);
    const centres = points.map(({ at, value }) => place(at, value, seriesIndex));
    const shapes: string[] = [];
    if (!isLoose && points.length > 0) shapes.push(polyline(centres, lineLook(seriesIndex)));
    for (const { at, low, high } of points.filter((point) => point.high > point.low)) {
      const ends = [place(at, low, seriesIndex), place(at, high, seriesIndex)];
      shapes.push(errorBar(ends, seriesIndex, isRowPlot));
    }
    // Every `stride`-th point gets a marker, counting back from the last. A hollow point always gets one.
    const stride = band === undefined ? 1 : Math.ceil(points.length / CURVE_MARKERS);
    for (const [index, { doubt }] of points.entries()) {
      const isHollow = doubt !== undefined;
      const fromEnd = points.length - 1 - index;
      if (isHollow || fromEnd % stride === 0) {
        shapes.push(marker(seriesIndex, centres[index]!, isHollow));
      }
    }
    return shapes;
  });
}

/** A line between two ends, with a short cap across each end. */
function errorBar(ends: readonly Position[], seriesIndex: number, isHorizontal: boolean): string {
  const look = `stroke="${colourOf(seriesIndex)}" stroke-width="0.6"`;
  const caps = ends.map(([x, y]) =>
    isHorizontal ? segment(x, y - 2, x, y + 2, look) : segment(x - 2, y, x + 2, y, look),
  );
  return `<g class="interval">${polyline(ends, look)}${caps.join("")}</g>`;
}
