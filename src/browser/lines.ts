/**
 * Chart.js configuration for line charts. A line may have a band around it, which shows its interval. The chart may
 * also mark faults, such as an outage, as ranges of the x axis. The model calls those ranges `shades`.
 */
import type { Chart, ChartConfiguration, ChartDataset } from "chart.js";
import { axisTitleOf } from "../report/chart-axes.js";
import { dashOf, MARKERS, type LineSeries, type LinesModel } from "../report/chart.js";
import { valueAxis } from "./axes.js";
import { axisTitle, lineLabels } from "./labels.js";
import { faultMarks, faultNames, type Edge } from "./shades.js";
import { colourOf, withOpacity, type Theme } from "./theme.js";
import { tooltip } from "./tooltip.js";

/** The most markers on a long line: enough to distinguish lines without colour. */
const MARKERS_ALONG = 7;
/** Lines with up to this many points show a marker on every point. */
const MARKED_MAX = 12;
/** With more lines than this, bands are omitted because they would obscure the chart. */
const BANDS_MAX = 12;

/**
 * A series is either prominent (coloured, with markers and a label) or faint (a thin grey line without a label).
 * @param onLabels reports whether every label fitted in the plot. It is not called if the chart has no such labels
 */
export function linesConfig(
  model: LinesModel,
  theme: Theme,
  onLabels: (complete: boolean) => void,
): ChartConfiguration {
  const prominent = model.series.filter(({ isFaint }) => isFaint !== true);
  const isCrowded = prominent.length > BANDS_MAX;
  const lines = model.series.map((series, index) => ({
    ...lineOf(series, index, theme),
    ...areaOf(model, index, theme),
  }));
  const bands = isCrowded
    ? []
    : model.series.flatMap((series, index) => bandOf(series, index, theme));
  const edge = faultLabelEdge(model);
  const { shades: faults = [] } = model;
  // The legend replaces the labels in two cases. Lines with a `level` on an ordered colour scale are too close together
  // for labels. Lines with a `panel` are spread over several plots, which share one legend.
  const hasLabels = prominent.every(
    ({ level, panel }) => level === undefined && panel === undefined,
  );
  // `lineLabels` finds each line by its dataset's `order`, and keeps clear of the fault labels.
  const firstLineOrder = 0;
  const faultLabelBoxes = (chart: Chart) => faultNames(chart, faults, edge, theme);
  const labels = lineLabels(prominent, theme, onLabels, firstLineOrder, faultLabelBoxes);
  const isLineDataset = (datasetIndex: number): boolean => datasetIndex < lines.length;
  return {
    type: "line",
    data: { datasets: [...lines, ...bands] as never },
    options: {
      parsing: false,
      normalized: true,
      font: { family: theme.font },
      layout: { padding: { top: 24, right: 10 } },
      // With faint lines, the tooltip shows only the nearest line ("xy"). Otherwise it shows all lines at that x.
      interaction: {
        mode: "nearest",
        axis: prominent.length < model.series.length ? "xy" : "x",
        intersect: false,
      },
      scales: {
        x: { ...valueAxis(model.x, "x", theme), offset: false },
        y: { ...valueAxis(model.y, "y", theme), stacked: model.areas === "stacked" },
      },
      plugins: {
        tooltip: tooltip(theme, model.x, model.y, isLineDataset),
      },
    },
    plugins: [
      axisTitle(axisTitleOf(model.y), theme),
      faultMarks(faults, edge, theme),
      ...(hasLabels ? [labels] : []),
    ],
  };
}

/**
 * Chooses the edge for fault labels, top ("start") or bottom ("end"): the one farther from the first line when the
 * first fault starts.
 */
function faultLabelEdge({ series, y, shades: faults = [] }: LinesModel): Edge {
  const points = series[0]?.points ?? [];
  const heights = points.map(([, value]) => (y.scale === "log" ? Math.log(value) : value));
  const faultStart = faults[0]?.from ?? 0;
  const indexAtFault = points.findIndex(([x]) => x >= faultStart);
  const heightAtFault = heights[indexAtFault] ?? 0;
  const middle = (Math.min(...heights) + Math.max(...heights)) / 2;
  return heightAtFault > middle ? "end" : "start";
}

function lineOf(series: LineSeries, order: number, theme: Theme): ChartDataset<"line"> {
  if (series.isFaint === true) return faintLine(series, order, theme);
  const { label, style, points } = series;
  const colour = colourOf(series, theme);
  const stride = points.length <= MARKED_MAX ? 1 : Math.ceil(points.length / MARKERS_ALONG);
  // `style` is a number from 0 that selects the line's colour, dash and marker. It also staggers the markers, so that
  // different lines do not place them at the same x.
  const shift = (style * 2) % stride;
  return {
    label,
    order,
    data: points.map(([x, y]) => ({ x, y })),
    borderColor: colour,
    backgroundColor: colour,
    borderWidth: 2,
    borderDash: [...dashOf(series)],
    borderJoinStyle: "round",
    pointStyle: MARKERS[style % MARKERS.length]!,
    pointRadius: points.map((_, index) => (index % stride === shift ? 3.5 : 0)),
    pointHitRadius: 6,
    pointHoverRadius: 5,
    clip: 6,
  };
}

/** The options that turn a line into an area. A thin line in the background's colour separates stacked areas. */
function areaOf({ areas, series }: LinesModel, index: number, theme: Theme): object {
  if (areas === undefined) return {};
  const colour = colourOf(series[index]!, theme);
  if (areas === "overlaid")
    return { fill: "origin", backgroundColor: withOpacity(colour, 0.2), pointRadius: 0 };
  const edge = { borderColor: theme.paper, borderWidth: 0.5, borderDash: [] };
  const points = { pointRadius: 0, pointStyle: "rect" };
  return { fill: index === 0 ? "origin" : "-1", stepped: "middle", ...edge, ...points };
}

function faintLine(
  { label, points }: LineSeries,
  order: number,
  theme: Theme,
): ChartDataset<"line"> {
  return {
    label,
    order,
    data: points.map(([x, y]) => ({ x, y })),
    borderColor: withOpacity(theme.muted, 0.45),
    backgroundColor: theme.muted,
    borderWidth: 1,
    borderJoinStyle: "round",
    pointRadius: 0,
    pointHitRadius: 4,
    pointHoverRadius: 4,
    clip: 6,
  };
}

/** A band: two invisible lines with the space between them filled. */
function bandOf(series: LineSeries, index: number, theme: Theme): ChartDataset<"line">[] {
  const { band } = series;
  if (band === undefined) return [];
  const colour = colourOf(series, theme);
  // Chart.js draws a higher `order` underneath, so bands stay behind all lines.
  const boundary = { order: 1000 + index, borderWidth: 0, pointRadius: 0, pointHoverRadius: 0 };
  return [
    { ...boundary, label: "", data: band.map(([x, low]) => ({ x, y: low })) },
    {
      ...boundary,
      label: "",
      data: band.map(([x, , high]) => ({ x, y: high })),
      // Fill down to the previous dataset, which is the lower boundary.
      fill: "-1",
      backgroundColor: withOpacity(colour, 0.16),
    },
  ];
}
