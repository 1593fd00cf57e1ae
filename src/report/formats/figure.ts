/**
 * Renders a column-width SVG figure for a paper. Lines differ in marker and dash as well as colour, so they work
 * in greyscale. Only basic shapes and text are used, for compatibility with converters. Dimensions are in points, and
 * y grows downwards. Small unnamed numbers are gaps and offsets that suit the 8-point font.
 */
import { DASHES, MARKERS, MARKER_PATHS } from "../chart.js";
import { escape } from "../escape.js";
import { scaleOf, type Scale } from "./figure-scale.js";

export interface Figure {
  readonly title: string | undefined;
  /** The x axis, or labelled rows. With rows, a point's `at` is its row index, and values run from left to right. */
  readonly along: FigureAxis | { readonly rows: readonly string[] };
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
  /** Why the value needs a caveat. Such a point is hollow. */
  readonly doubt?: keyof typeof DOUBTS | undefined;
}

/** 3.3 inches, a column of ACM and IEEE papers. */
const WIDTH = 238;
const PLOT_HEIGHT = 125;
const RIGHT = WIDTH - 10;
/** The height of a line of text. */
const LINE_HEIGHT = 10;
/** Mean width of a character of the font, with some room. */
const CHARACTER_WIDTH = 4.3;
/** The width of the line sample in front of a legend label. */
const SWATCH = 24;
/** Dark enough for print, and distinct for colour-blind readers. */
const COLOURS = ["#000000", "#0072b2", "#d55e00", "#009e73", "#882255", "#666666", "#997700"];
const DOUBTS = {
  partial: "mean of only those trials that have a value",
  least: "lower bound, because some trials hit the round limit",
  cut: "value when trials hit the round limit",
};

/** Markup, and the height at which the next part begins. */
type Part = readonly [svg: string, bottom: number];
/** Maps data to coordinates. Throughout this file, `style` is the index of a series, which also selects its look. */
type ToPosition = (at: number, value: number, style: number) => readonly [x: number, y: number];

export function renderFigure(figure: Figure): string {
  const { along, value, series, title = "" } = figure;
  const [heading, top] = paragraph(title, 2, 0, WIDTH - 4, ' font-weight="bold"');
  const [legendSvg, legendEnd] = legend(
    series.length > 1 || figure.hasLegend === true ? series : [],
    top + 2,
    "rows" in along,
  );
  const points = series.flatMap((each) => each.points);
  const bands = series.flatMap(({ band = [] }) => band);
  const ends = [...points, ...bands].flatMap(({ low, high }) => [low, high]);
  const scale = scaleOf(
    points.map((point) => point.value),
    ends,
    /* hasZero */ true,
    value.scale,
  );
  const [plot, plotEnd] =
    "rows" in along
      ? rowPlot(figure, along.rows, scale, legendEnd + 2)
      : linePlot(figure, along, scale, legendEnd + 6);
  const doubts = [...new Set(points.flatMap(({ doubt }) => (doubt ? DOUBTS[doubt] : [])))];
  const notes = [
    doubts.length > 0 ? `Hollow: ${doubts.join("; or ")}` : "",
    ...(figure.notes ?? []),
  ].join(" ");
  const [note, bottom] = paragraph(notes, 2, plotEnd, WIDTH - 4);
  const height = Math.ceil(bottom + 4);
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}pt" height="${height}pt" viewBox="0 0 ${WIDTH} ${height}" font-family="Helvetica, Arial, sans-serif" font-size="8" role="img">
<title>${escape(title || value.label)}</title>
<rect width="${WIDTH}" height="${height}" fill="#fff"/>
${[heading, legendSvg, plot, note].filter((part) => part !== "").join("\n")}
</svg>
`;
}

const round = (value: number): number => Number(value.toFixed(2));

function text(content: string, x: number, y: number, attributes = ""): string {
  return `<text x="${round(x)}" y="${round(y)}"${attributes}>${content}</text>`;
}

function stroke(points: readonly (readonly number[])[], attributes: string): string {
  return `<path d="M${points.map((point) => point.map(round).join(" ")).join("L")}" fill="none" ${attributes}/>`;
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
  return [svg.join("\n"), top + lines.length * LINE_HEIGHT];
}

function marker(style: number, [x, y]: readonly [number, number], isHollow = false): string {
  const colour = COLOURS[style % COLOURS.length]!;
  const shape = MARKER_PATHS[MARKERS[style % MARKERS.length]!]
    .replace(
      'fill="currentColor"',
      isHollow ? `fill="#fff" stroke="${colour}"` : `fill="${colour}"`,
    )
    .replace("currentColor", colour);
  // The shapes in MARKER_PATHS are centred on (15, 6).
  return `<g transform="translate(${round(x)} ${round(y)}) scale(.62) translate(-15 -6)">${shape}</g>`;
}

function lineLook(style: number): string {
  const dashes = DASHES[style % DASHES.length]!.map((length) => length * 0.6).map(round);
  const dash = dashes.length === 0 ? "" : ` stroke-dasharray="${dashes.join(" ")}"`;
  return `stroke="${COLOURS[style % COLOURS.length]}" stroke-width="0.9"${dash}`;
}

/** Fills as many equal columns as fit, row by row. An entry is a line sample with a marker, and then the label. */
function legend(series: readonly FigureSeries[], top: number, hasRows: boolean): Part {
  if (series.length === 0) return ["", top];
  const widest =
    Math.max(...series.map(({ label }) => label.length)) * CHARACTER_WIDTH + SWATCH + 6;
  const columns = Math.max(1, Math.floor((WIDTH - 4) / widest));
  let y = top;
  let bottom = top;
  const entries = series.map(({ label, isLoose = hasRows }, style) => {
    // The series' index also gives the entry's column. The first column starts a new row.
    if (style % columns === 0) y = bottom;
    const x = 4 + (style % columns) * widest;
    const [words, end] = paragraph(label, x + SWATCH, y, WIDTH - SWATCH - 6);
    bottom = Math.max(end, y + LINE_HEIGHT);
    // The sample is 20 long. 7.3 below the entry's top, it is level with the middle of the label's first line.
    const line = isLoose ? "" : segment(x, y + 7.3, x + 20, y + 7.3, lineLook(style));
    return `${line}${marker(style, [x + 10, y + 7.3])}${words}`;
  });
  return [entries.join("\n"), bottom + 2];
}

/** Formats a tick label, using scientific notation if the axis has very large or small values. */
function tickText(axis: FigureAxis, { isLog, ticks }: Scale, tick: number): string {
  if (axis.text !== undefined) return escape(axis.text(tick));
  const isLong = ticks.some(
    (each) => each !== 0 && (Math.abs(each) >= 1e5 || Math.abs(each) < 1e-3),
  );
  if (!isLong || tick === 0) return String(tick).replace("-", "−");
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
  const [label, bottom] = paragraph(axis.label, (left + RIGHT) / 2, y + 13, RIGHT - left, MIDDLE);
  const tick = (at: number, length: number) => segment(xOf(at), y, xOf(at), y + length, AXIS);
  const svg = [
    segment(left, y, RIGHT, y, AXIS),
    ...scale.minor.map((at) => tick(at, 1.5)),
    ...scale.ticks.map(
      (at) => tick(at, 3) + text(tickText(axis, scale, at), xOf(at), y + 12, MIDDLE),
    ),
    label,
  ];
  return { svg: svg.join("\n"), bottom, xOf };
}

/** A plot with `along` as its x axis and the values on its y axis. `scale` is that of the y axis. */
function linePlot(figure: Figure, along: FigureAxis, scale: Scale, top: number): Part {
  const { value: yAxis, series } = figure;
  // The left margin holds the y axis's rotated label and its widest tick label, at 4.6 per character without markup.
  const tickLabels = scale.ticks.map((tick) => tickText(yAxis, scale, tick));
  const labelLines = wrapToWidth(yAxis.label, PLOT_HEIGHT + 20);
  const widest = Math.max(...tickLabels.map((tick) => tick.replace(/<.*?>/g, "").length));
  const left = labelLines.length * LINE_HEIGHT + widest * 4.6 + 8;
  // The x axis lies at the height `base`.
  const base = top + PLOT_HEIGHT;
  const yOf = (value: number): number => base - scale.share(value) * PLOT_HEIGHT;
  const xValues = series.flatMap(({ points, band = [] }) =>
    [...points, ...band].map(({ at }) => at),
  );
  const {
    svg: xAxisSvg,
    bottom,
    xOf,
  } = bottomAxis(along, scaleOf(xValues, [], /* hasZero */ false, along.scale), left, base);
  const place: ToPosition = (at, value) => [xOf(at), yOf(value)];
  const tick = (value: number, length: number) =>
    segment(left - length, yOf(value), left, yOf(value), AXIS);
  const turned = `${MIDDLE} transform="rotate(-90)"`;
  const parts = [
    // The grid and the y axis. Lowering a tick label by 2.8 centres it on its tick.
    ...scale.ticks.map(
      (value) => segment(left, yOf(value), RIGHT, yOf(value), GRID) + tick(value, 3),
    ),
    ...scale.minor.map((value) => tick(value, 1.5)),
    ...scale.ticks.map((value, index) =>
      text(tickLabels[index]!, left - 5, yOf(value) + 2.8, ' text-anchor="end"'),
    ),
    // The rotation also turns the label's coordinates: (x, y) is written as (-y, x).
    ...labelLines.map((line, index) =>
      text(escape(line), -(top + base) / 2, 8 + index * LINE_HEIGHT, turned),
    ),
    segment(left, top, left, base, AXIS),
    // The x axis, then the data on top.
    xAxisSvg,
    ...(figure.marks ?? []).map((at) => vertical(xOf(at), top, base)),
    ...bandsOf(series, place),
    ...seriesShapes(series, place, /* hasRows */ false),
  ];
  return [parts.join("\n"), bottom];
}

/** The name of a row is above its points, so long names take no width from the axis. */
function rowPlot(
  { value: xAxis, series }: Figure,
  rows: readonly string[],
  scale: Scale,
  top: number,
): Part {
  let y = top;
  // A row has its name, then a lane of height 6 for each of its series, then a rule. `first` is the first lane's y.
  const rowLayouts = rows.map((row, index) => {
    const [label, end] = paragraph(row, 4, y, WIDTH - 8);
    const seriesInRow = series.filter(({ points }) => points.some(({ at }) => at === index));
    y = end + 3 + Math.max(1, seriesInRow.length) * 6;
    const rule = segment(4, y + 1, RIGHT, y + 1, GRID);
    return { label: label + rule, first: end + 5, seriesInRow };
  });
  const base = y + 1;
  const { svg: xAxisSvg, bottom, xOf } = bottomAxis(xAxis, scale, 8, base);
  const place: ToPosition = (rowIndex, value, style) => {
    const { first: firstLaneY, seriesInRow } = rowLayouts[rowIndex]!;
    return [xOf(value), firstLaneY + seriesInRow.indexOf(series[style]!) * 6];
  };
  const grid = scale.ticks.map((tick) => segment(xOf(tick), top + 2, xOf(tick), base, GRID));
  const parts = [
    ...grid,
    ...rowLayouts.map(({ label }) => label),
    xAxisSvg,
    ...seriesShapes(series, place, /* hasRows */ true),
  ];
  return [parts.join("\n"), bottom];
}

function vertical(x: number, top: number, base: number): string {
  return `<path d="M${round(x)} ${round(top)}V${round(base)}" stroke="#666" stroke-width="0.4" stroke-dasharray="1 1.5"/>`;
}

function bandsOf(series: readonly FigureSeries[], place: ToPosition): string[] {
  return series.flatMap(({ band = [] }, style) => {
    const edge = [
      ...band.map(({ at, low }) => place(at, low, style)),
      ...band.map(({ at, high }) => place(at, high, style)).reverse(),
    ];
    const path = edge.map((point) => point.map(round).join(" ")).join("L");
    const look = `fill="${COLOURS[style % COLOURS.length]}" fill-opacity="0.16"`;
    return band.length < 2 ? [] : `<path class="band" d="M${path}Z" ${look}/>`;
  });
}

/** A curve has about this many markers. */
const CURVE_MARKERS = 6;

/** Lines, error bars and markers. */
function seriesShapes(
  series: readonly FigureSeries[],
  place: ToPosition,
  hasRows: boolean,
): string[] {
  const [capX, capY] = hasRows ? [0, 2] : [2, 0];
  return series.flatMap(({ points: given, band, isLoose = hasRows }, style) => {
    const points = given.toSorted((a, b) => a.at - b.at);
    const look = `stroke="${COLOURS[style % COLOURS.length]}" stroke-width="0.6"`;
    const bars = points
      .filter(({ low, high }) => high > low)
      .map(({ at, low, high }) => {
        const ends = [low, high].map((end) => place(at, end, style));
        const caps = ends.map(([x, y]) => segment(x - capX, y - capY, x + capX, y + capY, look));
        return `<g class="interval">${stroke(ends, look)}${caps.join("")}</g>`;
      });
    const centres = points.map(({ at, value }) => place(at, value, style));
    const stride = band === undefined ? 1 : Math.ceil(points.length / CURVE_MARKERS);
    return [
      ...(isLoose || points.length === 0 ? [] : [stroke(centres, lineLook(style))]),
      ...bars,
      ...points.flatMap(({ doubt }, index) =>
        doubt || (points.length - 1 - index) % stride === 0
          ? marker(style, centres[index]!, doubt !== undefined)
          : [],
      ),
    ];
  });
}
