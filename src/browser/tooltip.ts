/** The text of tooltips. Screen readers get the same text. */
import type { Chart, TooltipItem, TooltipOptions } from "chart.js";
import type { Axis } from "../report/chart.js";
import { formatValue } from "../report/format.js";
import type { Theme } from "./theme.js";

/**
 * A data point as Chart.js holds it. There are two kinds of chart:
 *
 * - In a line chart, `x` locates the point and `y` is its value.
 * - A row chart has named rows of horizontal bars or of dots. There `y` locates the point and `x` is its value.
 */
interface Point {
  /** Custom tooltip lines, which replace the default text. */
  readonly words?: readonly string[];
  readonly x: number;
  readonly y: number;
  /** For a dot in a row chart: the name of its range, and the two ends. */
  readonly range?: string;
  readonly xMin?: number;
  readonly xMax?: number;
  /** The index of the row. Only dots have it, because their `y` may lie off the row's centre. A bar uses `y`. */
  readonly row?: number;
}

/**
 * A tooltip with the point's position as its title, and a line "series: value".
 * @param where what locates a point: the x axis in a line chart, or the row names in a row chart
 * @param valueAxis the axis that holds the value: y in a line chart, x in a row chart
 */
export function tooltip(
  theme: Theme,
  where: Axis | readonly string[],
  valueAxis: Axis,
  isShown: (datasetIndex: number) => boolean,
): TooltipOptions {
  const format = pointFormatter(where, valueAxis);
  return {
    ...tooltipStyle(theme),
    filter: ({ datasetIndex }: TooltipItem<"line">) => isShown(datasetIndex),
    callbacks: {
      title: (items: TooltipItem<"line">[]) =>
        items[0] === undefined ? "" : format.position(items[0].raw as Point),
      label: ({ dataset, raw }: TooltipItem<"line">) =>
        `${dataset.label ?? ""}: ${format.value(raw as Point)}`,
    },
  } as unknown as TooltipOptions;
}

/** A tooltip for points that have their own lines of text. The first line is the title. */
export function textTooltip(
  theme: Theme,
  isShown: (datasetIndex: number) => boolean,
): TooltipOptions {
  return {
    ...tooltipStyle(theme),
    usePointStyle: false,
    displayColors: false,
    filter: ({ datasetIndex }: TooltipItem<"line">) => isShown(datasetIndex),
    callbacks: {
      title: (items: TooltipItem<"line">[]) =>
        (items[0]?.raw as Point | undefined)?.words?.[0] ?? "",
      label: ({ raw }: TooltipItem<"line">) => (raw as Point).words?.slice(1) ?? [],
    },
  } as unknown as TooltipOptions;
}

function tooltipStyle(theme: Theme): object {
  return {
    animation: false,
    backgroundColor: theme.paper,
    borderColor: theme.rule,
    borderWidth: 1,
    titleColor: theme.muted,
    bodyColor: theme.ink,
    titleFont: { family: theme.font, size: 11, weight: "normal" },
    bodyFont: { family: theme.font, size: 12 },
    padding: 8,
    cornerRadius: 3,
    caretSize: 0,
    usePointStyle: true,
    boxPadding: 4,
  };
}

interface PointFormatter {
  position(point: Point): string;
  value(point: Point): string;
}

function pointFormatter(where: Axis | readonly string[], valueAxis: Axis): PointFormatter {
  if (isRowNames(where)) {
    return {
      position: ({ row, y }) => where[row ?? Math.round(y)] ?? "",
      value: ({ x, range, xMin, xMax }) => {
        const text = formatValue(x, valueAxis.format);
        if (xMin === undefined || xMax === undefined || xMin === xMax) return text;
        const low = formatValue(xMin, valueAxis.format);
        const high = formatValue(xMax, valueAxis.format);
        return `${text}, ${range} ${low} to ${high}`;
      },
    };
  }
  return {
    position: ({ x }) => `${where.label}: ${formatValue(x, where.format)}`,
    value: ({ y }) => formatValue(y, valueAxis.format),
  };
}

function isRowNames(where: Axis | readonly string[]): where is readonly string[] {
  return Array.isArray(where);
}

/** Describes one data point for screen readers. */
export function readPoint(
  chart: Chart,
  where: Axis | readonly string[],
  valueAxis: Axis,
  selected: { datasetIndex: number; index: number },
): string {
  const dataset = chart.data.datasets[selected.datasetIndex];
  const point = dataset?.data[selected.index] as unknown as Point | undefined;
  if (dataset === undefined || point === undefined) return "";
  if (point.words !== undefined) return `${point.words[0]!}: ${point.words.slice(1).join(", ")}.`;
  const format = pointFormatter(where, valueAxis);
  return `${dataset.label ?? ""}, ${format.position(point)}: ${format.value(point)}.`;
}
