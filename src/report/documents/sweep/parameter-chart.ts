/**
 * Charts a measure of a sweep against its settings. Each combination of values is a point. Of the settings that have
 * several values (`ranged`), the main numeric one is the x axis, a second one is the colour, and the rest are panels.
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import type { Measure } from "../../../simulator/metrics/common.js";
import { possibleInterval } from "../../../simulator/metrics/summary.js";
import {
  AXIS_MARGIN,
  LEVELS,
  panelsOf,
  withGoals,
  type Axis,
  type ChartWithTable,
  type GoalLine,
  type LineSeries,
  type LinesModel,
} from "../../chart.js";
import { axisOf, headOf, unitText } from "../../measure-words.js";
import { isDoubling, LINEAR_FACTOR_MAX, logBounds } from "../../chart-axes.js";
import { figureColumns, type Table } from "../../table.js";
import { groupedBy, inOrder, numberAt, pointsAlong, wordsOf } from "../results.js";
import { measureKey } from "../run/questions/wording.js";
import { boundNotes, isMost, meanOf, definitionOf, valueOf } from "../run/values.js";
import { mainSetting, rangedOf, type Combination, type Ranged } from "./combinations.js";

/** The most lines that a reader can distinguish in a chart. */
const LINES_MAX = 7;
/** The most panels that a reader can compare. The table has the other combinations. */
const PANELS_MAX = 12;

/**
 * The charts of one measure: one for each unit and meaning that it has among the combinations.
 * @param chosen the combinations that the report recommends
 */
export function parameterCharts(
  record: SweepRecord,
  all: readonly Combination[],
  name: string,
  chosen: readonly Combination[] = [],
): ChartWithTable[] {
  const ranged = rangedOf(record);
  const xSetting = mainSetting(ranged);
  if (xSetting === undefined) return [];
  const withMeasure = all.filter((each) => valueOf(each, name) !== undefined);
  const groups = [...Map.groupBy(withMeasure, (each) => measureKey(each, name)).values()];
  const units = groups.map(([first]) => definitionOf(first!.record, name).unit);
  // An ID contains the unit, so only a later group with the same unit needs a suffix to be unique.
  const idSuffixes = units.map((unit, index) => (units.indexOf(unit) === index ? "" : `-${index}`));
  return groups.flatMap((group, index) => {
    const chart = parameterChart(ranged, xSetting, group, name);
    if (chart === undefined) return [];
    const id = chart.model.id + idSuffixes[index]!;
    const model = withGoals({ ...chart.model, id }, goalLines(group[0]!, name));
    const chosenInGroup = group.filter(({ run }) => chosen.some((each) => each.run === run));
    const chosenLines = linesOf(ranged, chosenInGroup, xSetting, plottedNameOf(name));
    return [{ ...chart, model: withCircles(model, chosenLines) }];
  });
}

/** Circles the points of these lines, unless their panel is not drawn or a log axis cannot show their value. */
function withCircles(model: LinesModel, lines: readonly LineSeries[]): LinesModel {
  const drawnPanels = new Set(panelsOf(model));
  const circled = lines
    .filter(({ panel }) => panel === undefined || drawnPanels.has(panel))
    .flatMap((line) => line.points)
    .filter(([, y]) => y > 0 || model.y.scale === "linear");
  if (circled.length === 0) return model;
  const summary = `A circle marks the answer. ${model.summary}`.trim();
  return { ...model, answers: circled, summary };
}

/** Coverage is plotted as the residue, the share of missed nodes, because differences near 100 % would be invisible. */
const plottedNameOf = (name: string): string => (name === "coverage" ? "residue" : name);

/** Undefined if there is nothing to see: all values are equal, or none is positive. */
function parameterChart(
  ranged: readonly Ranged[],
  xSetting: Ranged,
  all: readonly Combination[],
  name: string,
): (ChartWithTable & { readonly model: LinesModel }) | undefined {
  const plottedName = plottedNameOf(name);
  const measure = definitionOf(all[0]!.record, plottedName);
  const lines = linesOf(ranged, all, xSetting, plottedName);
  const panels = [...new Set(lines.map(({ panel }) => panel))];
  const drawn = lines.filter(({ panel }) => panels.indexOf(panel) < PANELS_MAX);
  const values = drawn.flatMap(({ points }) => points.map(([, y]) => y));
  if (new Set(values).size < 2) return undefined;
  const positive = values.filter((value) => value > 0);
  if (positive.length === 0) return undefined;

  const hasPanels = panels.length > 1;
  const yAxis = measureAxis(measure, positive, hasPanels);
  const isLogY = yAxis.scale === "log";
  const series = drawn.map((line) => ({
    ...line,
    points: line.points.filter(([, y]) => !isLogY || y > 0),
    band: line.band!.filter(([, low]) => !isLogY || low > 0),
  }));
  const notes = boundNotes(all, [plottedName]);
  if (isLogY && positive.length < values.length)
    notes.push("Values of 0 cannot be shown on this scale.");
  if (panels.length > PANELS_MAX)
    notes.push(`These are the first ${PANELS_MAX} of ${panels.length} panels.`);
  return {
    model: {
      id: `by-setting-${name}-${measure.unit.replace(/\W/g, "")}`,
      kind: "lines",
      title: `${headOf(measure)}, by ${xSetting.name}`,
      summary: notes.join(" "),
      x: settingAxis(xSetting, hasPanels),
      y: yAxis,
      series,
    },
    table: pointsTable(measure, xSetting, lines),
  };
}

/** The y axis. Panels can be compared only on equal axes, so with panels both of its ends are fixed. */
function measureAxis(measure: Measure, positive: readonly number[], hasPanels: boolean): Axis {
  const largest = Math.max(...positive);
  const isLog = largest / Math.min(...positive) > LINEAR_FACTOR_MAX;
  const axis: Axis = { ...axisOf(measure), scale: isLog ? "log" : "linear" };
  if (isLog) return hasPanels ? { ...axis, ...logBounds(positive) } : axis;
  return hasPanels ? { ...axis, min: 0, max: largest * AXIS_MARGIN } : { ...axis, min: 0 };
}

/** The x axis. It is logarithmic if the setting's values span a wide range, or double each time. */
function settingAxis({ name, unit, field, values }: Ranged, hasPanels: boolean): Axis {
  const numbers = values.map(Number).sort((a, b) => a - b);
  const min = numbers[0]!;
  const max = numbers.at(-1)!;
  const isWideRange = min > 0 && max / min > LINEAR_FACTOR_MAX;
  const isLog = isWideRange || isDoubling(numbers);
  const numberFormat = numbers.every(Number.isInteger) ? "count" : "number";
  const axis: Axis = {
    label: unit === "" || unit === name ? name : `${name}, ${unit}`,
    format: field === "network.lossRatio" ? "percent" : numberFormat,
    scale: isLog ? "log" : "linear",
    ...(isDoubling(numbers) && { ticks: numbers }),
  };
  return hasPanels || isLog ? { ...axis, min, max } : axis;
}

/** The chart's data as a table, with one row per point. */
function pointsTable(measure: Measure, xSetting: Ranged, lines: readonly LineSeries[]): Table {
  return {
    caption: `${headOf(measure)}, by ${xSetting.name}`,
    columns: figureColumns(xSetting.name, "Line", headOf(measure)),
    rows: lines.flatMap(({ label, panel, points }) => {
      const line = [label, panel].filter(Boolean).join(", ") || "–";
      return points.map(([x, y]) => [String(x), line, unitText(measure, y)]);
    }),
  };
}

/** Picks the setting to show as colour: preferably not cluster size, then a numeric one, then the most values. */
function colourSetting(others: readonly Ranged[]): Ranged | undefined {
  const isSize = ({ field }: Ranged): number => Number(field === "nodes");
  return others.toSorted(
    (a, b) =>
      isSize(a) - isSize(b) ||
      Number(b.isNumeric) - Number(a.isNumeric) ||
      b.values.length - a.values.length,
  )[0];
}

/**
 * The look of a combination's line, which is the same in every panel. Its `style` is the position of its value among
 * those of the colour setting, and selects a colour and a dash. Numeric values use a sequential colour scale instead.
 */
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
  xSetting: Ranged,
  name: string,
): LineSeries[] {
  const others = ranged.filter((setting) => setting !== xSetting);
  const colour = colourSetting(others);
  const colourSettings = colour ? [colour] : [];
  const panelSettings = others.filter((each) => each !== colour);
  const measured = all.filter((each) => !isMost(each, name));
  return groupedBy(panelSettings, measured).flatMap((panelCombinations) =>
    groupedBy(colourSettings, panelCombinations)
      .map((line): LineSeries => ({
        label: wordsOf(colourSettings, line[0]!).join(", "),
        ...lookOf(colour, line[0]!),
        ...(panelSettings.length > 0 && { panel: wordsOf(panelSettings, line[0]!).join(", ") }),
        points: pointsAlong(xSetting, line, (each) => meanOf(each, name)),
        band: bandAlong(xSetting, line, name),
      }))
      .filter(({ points }) => points.length > 0)
      .sort((a, b) => a.style - b.style),
  );
}

/** The 95 % interval of each point that has one. */
function bandAlong(
  xSetting: Ranged,
  line: readonly Combination[],
  name: string,
): [x: number, low: number, high: number][] {
  return inOrder(xSetting, line).flatMap((each) => {
    const summary = valueOf(each, name);
    if (summary === undefined) return [];
    const [low, high] = possibleInterval(summary, definitionOf(each.record, name).unit === "share");
    return low === null || high === null ? [] : [[numberAt(xSetting, each), low, high]];
  });
}

/** A horizontal line at each limit that a goal sets on the measure. A limit on coverage becomes one on the residue. */
function goalLines({ goals, record }: Combination, name: string): GoalLine[] {
  const plottedName = plottedNameOf(name);
  return goals
    .filter(({ measure }) => measure === name)
    .map(({ of, limit }) => {
      const at = plottedName === name ? limit : 1 - limit;
      const statistic = of === "mean" ? "" : ` (${of})`;
      return {
        axis: "y",
        at,
        label: `goal${statistic}: ${unitText(definitionOf(record, plottedName), at)}`,
      };
    });
}
