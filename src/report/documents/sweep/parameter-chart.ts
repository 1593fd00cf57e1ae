/** Charts a sweep's measures against its main parameter. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import {
  AXIS_MARGIN,
  LEVELS,
  panelsOf,
  withGoals,
  type ChartWithTable,
  type GoalLine,
  type LineSeries,
  type LinesModel,
} from "../../chart.js";
import { axisOf, headOf, unitText } from "../../measure-words.js";
import { isDoubling, LINEAR_FACTOR_MAX, logBounds } from "../../chart-axes.js";
import { figureColumns } from "../../table.js";
import { groupedBy, pointsAlong, wordsOf } from "../results.js";
import { measureKey } from "../run/questions/wording.js";
import { meanOf, textOf, valueOf } from "../run/values.js";
import { mainSetting, rangedOf, type Combination, type Ranged } from "./combinations.js";

/** The most lines that a reader can distinguish in a chart. */
const LINES_MAX = 7;
/** The most panels that a reader can compare. The table has the other combinations. */
const PANELS_MAX = 12;

/**
 * Plots a measure against the main setting, with a second setting as colour and any others as panels. Different
 * units get separate charts.
 */
export function parameterCharts(
  record: SweepRecord,
  all: readonly Combination[],
  name: string,
  chosen: readonly Combination[] = [],
): ChartWithTable[] {
  const ranged = rangedOf(record);
  const along = mainSetting(ranged);
  if (along === undefined) return [];
  const withMeasure = all.filter((each) => valueOf(each, name) !== undefined);
  const groups = [...Map.groupBy(withMeasure, (each) => measureKey(each, name)).values()];
  const units = groups.map(([first]) => textOf(first!.record, name).unit);
  return groups.flatMap((group, at) => {
    const draft = parameterChart(ranged, along, group, name);
    if (draft === undefined) return [];
    // An ID contains the unit, so only a later group with the same unit needs a suffix to be unique.
    const isFirstOfUnit = units.indexOf(units[at]!) === at;
    const id = isFirstOfUnit ? draft.model.id : `${draft.model.id}-${at}`;
    const chart = { ...draft, model: { ...draft.model, id } };
    // Add a line at the limit of each goal.
    const model = withGoals(chart.model, goalLines(group[0]!, name));
    const drawnPanels = new Set(panelsOf(model));
    // Circle the chosen combinations, unless their panel is not drawn or a log axis cannot show their value.
    const chosenInGroup = group.filter(({ run }) => chosen.some((each) => each.run === run));
    const chosenPoints = linesOf(ranged, chosenInGroup, along, shownFor(name))
      .filter(({ panel }) => panel === undefined || drawnPanels.has(panel))
      .flatMap((line) => line.points);
    const answers = chosenPoints.filter(([, y]) => y > 0 || model.y.scale === "linear");
    if (answers.length === 0) return [{ ...chart, model }];
    const summary = `A circle marks the answer. ${model.summary}`.trim();
    return [{ ...chart, model: { ...model, answers, summary } }];
  });
}

/** Plots coverage as the share of missed nodes, because differences near 100 % would be invisible. */
const shownFor = (name: string): string => (name === "coverage" ? "residue" : name);

function parameterChart(
  ranged: readonly Ranged[],
  along: Ranged,
  all: readonly Combination[],
  name: string,
): (ChartWithTable & { readonly model: LinesModel }) | undefined {
  const plottedName = shownFor(name);
  const measure = textOf(all[0]!.record, plottedName);
  const lines = linesOf(ranged, all, along, plottedName);
  const panels = [...new Set(lines.map(({ panel }) => panel))];
  const drawn = lines.filter(({ panel }) => panels.indexOf(panel) < PANELS_MAX);
  const values = drawn.flatMap(({ points }) => points.map(([, y]) => y));
  if (new Set(values).size < 2) return undefined;
  const positive = values.filter((value) => value > 0);
  if (positive.length === 0) return undefined;
  const isLogY = Math.max(...positive) / Math.min(...positive) > LINEAR_FACTOR_MAX;
  const series = drawn.map((line) => ({
    ...line,
    points: line.points.filter(([, y]) => !isLogY || y > 0),
  }));
  const notes = [
    isLogY && positive.length < values.length ? "Values of 0 cannot be shown on this scale." : "",
    panels.length > PANELS_MAX
      ? `These are the first ${PANELS_MAX} of ${panels.length} panels.`
      : "",
  ];
  // Panels can be compared only on equal axes.
  const hasPanels = panels.length > 1;
  const linearBounds = {
    min: 0,
    ...(hasPanels ? { max: Math.max(...positive) * AXIS_MARGIN } : {}),
  };
  const logYBounds = isLogY && hasPanels ? logBounds(positive) : {};
  const settingValues = along.values.map(Number).sort((a, b) => a - b);
  const xBounds = { min: settingValues[0]!, max: settingValues.at(-1)! };
  const isWideRange = xBounds.min > 0 && xBounds.max / xBounds.min > LINEAR_FACTOR_MAX;
  const isLogX = isWideRange || isDoubling(settingValues);
  const { name: settingName, unit } = along;
  const numberFormat = settingValues.every(Number.isInteger) ? "count" : "number";
  return {
    model: {
      id: `by-setting-${name}-${measure.unit.replace(/\W/g, "")}`,
      kind: "lines",
      title: `${headOf(measure)}, by ${settingName}`,
      summary: notes.join(" ").trim(),
      x: {
        label: unit === "" || unit === settingName ? settingName : `${settingName}, ${unit}`,
        format: along.field === "network.lossRatio" ? "percent" : numberFormat,
        scale: isLogX ? "log" : "linear",
        ...(hasPanels || isLogX ? xBounds : {}),
      },
      y: {
        ...axisOf(measure),
        scale: isLogY ? "log" : "linear",
        ...(isLogY ? logYBounds : linearBounds),
      },
      series,
    },
    table: {
      caption: `${headOf(measure)}, by ${settingName}`,
      columns: figureColumns(settingName, "Line", headOf(measure)),
      rows: lines.flatMap(({ label, panel, points }) => {
        const line = [label, panel].filter(Boolean).join(", ") || "–";
        return points.map(([x, y]) => [String(x), line, unitText(measure, y)]);
      }),
    },
  };
}

/** Picks the setting to show as colour: preferably not cluster size, then a numeric one, then the one with most values. */
function colourSetting(others: readonly Ranged[]): Ranged | undefined {
  const isSize = ({ field }: Ranged): number => Number(field === "nodes");
  return others.toSorted(
    (a, b) =>
      isSize(a) - isSize(b) ||
      Number(b.isNumeric) - Number(a.isNumeric) ||
      b.values.length - a.values.length,
  )[0];
}

/** Styles a value consistently across panels. Numeric values use the sequential colour scale. */
function lookOf(
  colour: Ranged | undefined,
  { settings }: Combination,
): Omit<LineSeries, "label" | "points"> {
  if (colour === undefined) return { style: 0 };
  const { values, field, isNumeric } = colour;
  const order = isNumeric ? values.toSorted((a, b) => Number(a) - Number(b)) : values;
  const style = Math.max(0, order.indexOf(settings.get(field)!));
  // `level` spreads the values evenly over the steps of the colour scale.
  if (isNumeric) return { style, level: Math.round((style / (order.length - 1)) * (LEVELS - 1)) };
  return style < LINES_MAX ? { style } : { style, isFaint: true };
}

/** A line for each combination of the other settings. */
function linesOf(
  ranged: readonly Ranged[],
  all: readonly Combination[],
  along: Ranged,
  name: string,
): LineSeries[] {
  const others = ranged.filter((setting) => setting !== along);
  const colour = colourSetting(others);
  const colourSettings = colour ? [colour] : [];
  const panelSettings = others.filter((each) => each !== colour);
  return groupedBy(panelSettings, all).flatMap((panelCombinations) =>
    groupedBy(colourSettings, panelCombinations)
      .map((line): LineSeries => ({
        label: wordsOf(colourSettings, line[0]!).join(", "),
        ...lookOf(colour, line[0]!),
        ...(panelSettings.length > 0 && { panel: wordsOf(panelSettings, line[0]!).join(", ") }),
        points: pointsAlong(along, line, (each) => meanOf(each, name)),
      }))
      .filter(({ points }) => points.length > 0)
      .sort((a, b) => a.style - b.style),
  );
}

/**
 * The limits that goals set on the shown measure. A goal on coverage becomes a limit on the
 * residue.
 */
function goalLines({ goals, record }: Combination, name: string): GoalLine[] {
  const plottedName = shownFor(name);
  return goals
    .filter(({ measure }) => measure === name)
    .map(({ of, limit }) => {
      const at = plottedName === name ? limit : 1 - limit;
      const statistic = of === "mean" ? "" : ` (${of})`;
      return {
        axis: "y",
        at,
        label: `goal${statistic}: ${unitText(textOf(record, plottedName), at)}`,
      };
    });
}
