/** Applies the styling flags of `hearsay report` to a figure: axis titles, legend labels and scales. */
import { meantName, shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { plural } from "../../format.js";
import type { Figure, FigureAxis } from "../../formats/figure.js";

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
  const x = axisLook("x", look.xTitle, look);
  const y = axisLook("y", look.yTitle, look);
  const { along, value } = given;
  // A figure has a `value` axis, plotted `along` a second axis or a list of rows. With rows, x and y both mean `value`.
  if ("rows" in along && Object.keys(x).some((key) => key in y))
    throw new InputError(
      "this figure is drawn as rows and has only one axis: set x or y, not both",
    );
  const figure =
    "rows" in along
      ? { ...given, value: { ...value, ...x, ...y } }
      : { ...given, along: { ...along, ...x }, value: { ...value, ...y } };
  return dropPointsOffLogScale(applyLegend(figure, look.legend ?? []));
}

function axisLook(
  axis: "x" | "y",
  label: string | undefined,
  { log = [], linear = [] }: Look,
): Partial<FigureAxis> {
  if (log.includes(axis) && linear.includes(axis))
    throw new InputError(`--log and --linear must name different axes, got ${axis} for both`);
  const scale = log.includes(axis) ? "log" : linear.includes(axis) ? "linear" : undefined;
  return { ...(label !== undefined && { label }), ...(scale && { scale }) };
}

/** Applies --legend OLD=NEW. OLD matches a whole line or row label, or one of its comma-separated parts. */
function applyLegend(figure: Figure, legend: readonly string[]): Figure {
  if (legend.length === 0) return figure;
  const { along, series } = figure;
  const labels = [...series.map(({ label }) => label), ...("rows" in along ? along.rows : [])];
  // Labels may contain non-breaking spaces, which users type as plain spaces.
  const normaliseSpaces = (text: string): string => text.replace(/\s+/g, " ").trim();
  const wholeLabels = [...new Set(labels.map(normaliseSpaces))].filter((label) => label !== "");
  const labelsAndParts = [
    ...new Set([...wholeLabels, ...wholeLabels.flatMap((label) => label.split(", "))]),
  ];
  const replacements = new Map(
    legend.map((entry) => {
      const [, old = "", name = ""] = /^(.*?)=(.+)$/s.exec(entry) ?? [];
      if (labelsAndParts.includes(normaliseSpaces(old))) return [normaliseSpaces(old), name];
      const labelList =
        wholeLabels.length === 0 ? "this figure has no labels" : wholeLabels.map(shown).join(", ");
      throw new InputError(
        `--legend must be OLD=NEW where OLD is a label in the figure (${labelList}), got ${shown(entry)}${meantName(old, labelsAndParts)}`,
      );
    }),
  );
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
    hasLegend: series.some(({ label }) => renamed(label) !== label),
  };
}

function dropPointsOffLogScale(figure: Figure): { figure: Figure; notes: string[] } {
  const { along, value } = figure;
  const fits = (at: number, amount: number): boolean =>
    ("rows" in along || along.scale !== "log" || at > 0) && (value.scale !== "log" || amount > 0);
  const series = figure.series.map(({ points, band, ...line }) => ({
    ...line,
    points: points.filter((point) => fits(point.at, point.value)),
    ...(band && { band: band.filter(({ at, high }) => fits(at, high)) }),
  }));
  const [before, after] = [figure.series, series].map(
    (all) => all.flatMap(({ points }) => points).length,
  ) as [number, number];
  if (after === 0)
    throw new InputError("a log axis needs values above 0, and this figure has none");
  const droppedNote = `a log axis cannot show 0 or less: ${plural(before - after, "point")} left out`;
  return { figure: { ...figure, series }, notes: before === after ? [] : [droppedNote] };
}
