/**
 * Applies the styling flags of `hearsay report` to a figure: axis titles, legend labels and scales. A figure plots its
 * `value` axis `along` either an x axis or a list of labelled rows. A point has the coordinates `at` and `value`.
 */
import { meantName, shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { plural } from "../../format.js";
import type { Figure, FigureAxis, FigureSeries } from "../../formats/figure.js";

export interface Look {
  readonly xTitle?: string | undefined;
  readonly yTitle?: string | undefined;
  /** Each is "OLD=NEW". */
  readonly legend?: readonly string[] | undefined;
  /** Each is "x" or "y". */
  readonly log?: readonly string[] | undefined;
  readonly linear?: readonly string[] | undefined;
}

/**
 * @returns the figure, and a note if points were dropped because a log axis cannot show them
 * @throws InputError
 */
export function withLook(given: Figure, look: Look): { figure: Figure; notes: string[] } {
  const figure = applyAxisLooks(given, look);
  return dropPointsOffLogScale(applyLegend(figure, look.legend ?? []));
}

function applyAxisLooks(figure: Figure, look: Look): Figure {
  const x = axisLook("x", look.xTitle, look);
  const y = axisLook("y", look.yTitle, look);
  const { along, value } = figure;
  if (!("rows" in along))
    return { ...figure, along: { ...along, ...x }, value: { ...value, ...y } };
  // With rows, the flags for x and for y both apply to the `value` axis.
  const setsLabelTwice = x.label !== undefined && y.label !== undefined;
  const setsScaleTwice = x.scale !== undefined && y.scale !== undefined;
  if (setsLabelTwice || setsScaleTwice)
    throw new InputError(
      "this figure is drawn as rows and has only one axis: set x or y, not both",
    );
  return { ...figure, value: { ...value, ...x, ...y } };
}

/** The properties of an axis that the flags set. */
function axisLook(
  axis: "x" | "y",
  label: string | undefined,
  { log = [], linear = [] }: Look,
): Partial<FigureAxis> {
  if (log.includes(axis) && linear.includes(axis))
    throw new InputError(`--log and --linear must name different axes, got ${axis} for both`);
  const titled = label === undefined ? {} : { label };
  if (log.includes(axis)) return { ...titled, scale: "log" };
  if (linear.includes(axis)) return { ...titled, scale: "linear" };
  return titled;
}

/** Applies --legend OLD=NEW. OLD matches a whole line or row label, or one of its comma-separated parts. */
function applyLegend(figure: Figure, legend: readonly string[]): Figure {
  if (legend.length === 0) return figure;
  const { along, series } = figure;
  const labels = [...series.map(({ label }) => label), ...("rows" in along ? along.rows : [])];
  const replacements = parseLegend(legend, labels);
  const renamed = (label: string): string =>
    replacements.get(normaliseSpaces(label)) ??
    label
      .split(", ")
      .map((part) => replacements.get(normaliseSpaces(part)) ?? part)
      .join(", ");
  return {
    ...figure,
    along: "rows" in along ? { rows: along.rows.map(renamed) } : along,
    series: series.map((each) => ({ ...each, label: renamed(each.label) })),
    // A renamed line gets a legend even if it is the only line.
    hasLegend: series.some(({ label }) => renamed(label) !== label),
  };
}

/**
 * @returns each NEW by its OLD
 * @throws InputError if an OLD is neither one of `labels` nor a part of one
 */
function parseLegend(legend: readonly string[], labels: readonly string[]): Map<string, string> {
  const wholeLabels = [...new Set(labels.map(normaliseSpaces))].filter((label) => label !== "");
  const parts = wholeLabels.flatMap((label) => label.split(", "));
  const labelsAndParts = [...new Set([...wholeLabels, ...parts])];
  const replacements = new Map<string, string>();
  for (const entry of legend) {
    const [, old = "", replacement = ""] = /^(.*?)=(.+)$/s.exec(entry) ?? [];
    if (!labelsAndParts.includes(normaliseSpaces(old))) {
      const labelList =
        wholeLabels.length === 0 ? "this figure has no labels" : wholeLabels.map(shown).join(", ");
      const suggestion = meantName(old, labelsAndParts);
      throw new InputError(
        `--legend must be OLD=NEW where OLD is a label in the figure (${labelList}), got ${shown(entry)}${suggestion}`,
      );
    }
    replacements.set(normaliseSpaces(old), replacement);
  }
  return replacements;
}

/** Labels may contain non-breaking spaces, which users type as plain spaces. */
function normaliseSpaces(text: string): string {
  return text.replace(/\s+/g, " ").trim();
}

function dropPointsOffLogScale(figure: Figure): { figure: Figure; notes: string[] } {
  const { along } = figure;
  const isAlongLog = !("rows" in along) && along.scale === "log";
  const isValueLog = figure.value.scale === "log";
  const fits = (at: number, value: number): boolean =>
    (!isAlongLog || at > 0) && (!isValueLog || value > 0);
  const series = figure.series.map(({ points, band, ...rest }): FigureSeries => {
    const line = { ...rest, points: points.filter(({ at, value }) => fits(at, value)) };
    if (band === undefined) return line;
    // The shaded band around a line is kept wherever its upper edge fits.
    return { ...line, band: band.filter(({ at, high }) => fits(at, high)) };
  });
  const keptCount = pointCount(series);
  if (keptCount === 0)
    throw new InputError("a log axis needs values above 0, and this figure has none");
  const droppedCount = pointCount(figure.series) - keptCount;
  const droppedNote = `a log axis cannot show 0 or less: ${plural(droppedCount, "point")} left out`;
  return { figure: { ...figure, series }, notes: droppedCount === 0 ? [] : [droppedNote] };
}

function pointCount(series: readonly FigureSeries[]): number {
  return series.flatMap(({ points }) => points).length;
}
