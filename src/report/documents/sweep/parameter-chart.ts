/** The first chart of a sweep: its first measure along the main parameter. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import {
  withGoals,
  type ChartWithTable,
  type GoalLine,
  type LineSeries,
  type LinesModel,
} from "../../chart.js";
import { axisOf, headOf, unitText } from "../../measure-words.js";
import { LINEAR_FACTOR_MAX } from "../../log-bounds.js";
import { textOf, valueOf } from "../run/values.js";
import { groupedBy, mainSetting, rangedOf, type Combination, type Ranged } from "./combinations.js";

/** The most lines that a reader can distinguish in a chart. */
const LINES_MAX = 7;

/** A measure over the main setting, with a line for each combination of the others. Each unit has its own chart. */
export function parameterCharts(
  record: SweepRecord,
  all: readonly Combination[],
  name: string,
  chosen: readonly Combination[] = [],
): ChartWithTable[] {
  const ranged = rangedOf(record);
  const along = mainSetting(ranged);
  if (along === undefined) return [];
  const having = all.filter((each) => valueOf(each, name) !== undefined);
  const byUnit = Map.groupBy(having, (each) => textOf(each.record, name).unit);
  return [...byUnit.values()].flatMap((own) => {
    const chart = parameterChart(ranged, along, own, name);
    if (chart === undefined) return [];
    const model = withGoals(chart.model, goalLines(own[0]!, name));
    const marked = own.filter(({ run }) => chosen.some((each) => each.run === run));
    const points = [...linesOf(ranged, marked, along, shownFor(name)).values()].flat();
    const answers = points.filter(([, y]) => y > 0 || model.y.scale === "linear");
    if (answers.length === 0) return [{ ...chart, model }];
    const summary = `A circle marks the answer. ${model.summary}`.trim();
    return [{ ...chart, model: { ...model, answers, summary } }];
  });
}

/** Near 100 % coverage, only the share of missed nodes is visible. */
const shownFor = (name: string): string => (name === "coverage" ? "residue" : name);

function parameterChart(
  ranged: readonly Ranged[],
  along: Ranged,
  all: readonly Combination[],
  name: string,
): (ChartWithTable & { readonly model: LinesModel }) | undefined {
  const shown = shownFor(name);
  const measure = textOf(all[0]!.record, shown);
  const lines = linesOf(ranged, all, along, shown);
  const values = [...lines.values()].flatMap((points) => points.map(([, y]) => y));
  if (new Set(values).size < 2) return undefined;
  const positive = values.filter((value) => value > 0);
  if (positive.length === 0) return undefined;
  const isLog = Math.max(...positive) / Math.min(...positive) > LINEAR_FACTOR_MAX;
  const series = [...lines].map(([label, points], style): LineSeries => ({
    label,
    style,
    points: points.filter(([, y]) => !isLog || y > 0).sort(([a], [b]) => a - b),
    ...(style >= LINES_MAX ? { isFaint: true } : {}),
  }));
  const ends = along.values.map(Number).sort((a, b) => a - b);
  const isWide = ends[0]! > 0 && ends.at(-1)! / ends[0]! > LINEAR_FACTOR_MAX;
  const { name: axis, unit } = along;
  return {
    model: {
      id: `by-setting-${name}-${measure.unit.replace(/\W/g, "")}`,
      kind: "lines",
      title: `${headOf(measure)}, by ${axis}`,
      summary:
        isLog && positive.length < values.length
          ? "Values of 0 cannot be shown on this scale."
          : "",
      x: {
        label: unit === "" || unit === axis ? axis : `${axis}, ${unit}`,
        format: along.field === "network.lossRatio" ? "percent" : "number",
        scale: isWide ? "log" : "linear",
      },
      y: {
        ...axisOf(measure),
        scale: isLog ? "log" : "linear",
        ...(isLog ? {} : { min: 0 }),
      },
      series,
    },
    table: {
      caption: `${headOf(measure)}, by ${axis}`,
      columns: [axis, "Line", headOf(measure)].map((title, index) => ({
        title,
        align: index === 1 ? "left" : "right",
      })),
      rows: series.flatMap(({ label, points }) =>
        points.map(([x, y]) => [String(x), label, unitText(measure, y)]),
      ),
    },
  };
}

/** Points by the values of the other settings. */
function linesOf(
  ranged: readonly Ranged[],
  all: readonly Combination[],
  along: Ranged,
  name: string,
): Map<string, [number, number][]> {
  const lines = [
    ...groupedBy(
      ranged.filter((setting) => setting !== along),
      all,
    ),
  ].map(([label, line]) => {
    const points = line.flatMap((each): [number, number][] => {
      const mean = valueOf(each, name)?.mean;
      return typeof mean === "number" ? [[Number(each.run.values[along.index]), mean]] : [];
    });
    return [label || "mean of the trials", points] as const;
  });
  return new Map(lines.filter(([, points]) => points.length > 0));
}

/**
 * The limits that goals set on the shown measure. A goal on coverage becomes a limit on the
 * residue.
 */
function goalLines({ run, record }: Combination, name: string): GoalLine[] {
  const shown = shownFor(name);
  return (run.goals ?? [])
    .filter(({ measure }) => measure === name)
    .map(({ of, limit }) => {
      const at = shown === name ? limit : 1 - limit;
      const statistic = of === "mean" ? "" : ` (${of})`;
      return { axis: "y", at, label: `goal${statistic}: ${unitText(textOf(record, shown), at)}` };
    });
}
