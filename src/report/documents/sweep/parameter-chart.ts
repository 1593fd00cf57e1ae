/** The first chart of a sweep: what its first measure comes to along the parameter that matters. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import type { ChartWithTable, LineSeries } from "../../chart.js";
import { axisOf, headOf, unitText } from "../../measure-words.js";
import { textOf, valueOf } from "../run/values.js";
import { groupedBy, mainSetting, rangedOf, type Combination, type Ranged } from "./combinations.js";

/** Lines of a chart that can be told apart. */
const LINES_MAX = 7;

/** Values further apart than this factor need a log scale. */
const LINEAR_FACTOR_MAX = 20;

/** A measure over the main setting, with a line for each combination of the others. Each unit has its own chart. */
export function parameterCharts(
  record: SweepRecord,
  all: readonly Combination[],
  name: string,
): ChartWithTable[] {
  const ranged = rangedOf(record);
  const along = mainSetting(ranged);
  if (along === undefined) return [];
  const having = all.filter((each) => valueOf(each, name) !== undefined);
  const byUnit = Map.groupBy(having, (each) => textOf(each.record, name).unit);
  return [...byUnit.values()].flatMap((own) => parameterChart(ranged, along, own, name) ?? []);
}

function parameterChart(
  ranged: readonly Ranged[],
  along: Ranged,
  all: readonly Combination[],
  name: string,
): ChartWithTable | undefined {
  // Near 100 % only those left out can be seen.
  const shown = name === "coverage" ? "residue" : name;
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
  const limit = limitOf(all[0]!, name, shown);
  if (limit !== undefined && (!isLog || limit > 0)) {
    const points = [ends[0]!, ends.at(-1)!].map((x) => [x, limit] as const);
    series.push({ label: "goal", style: lines.size, points });
  }
  const { name: axis, unit } = along;
  return {
    model: {
      id: `by-setting-${name}-${measure.unit.replace(/\W/g, "")}`,
      kind: "lines",
      title: `${headOf(measure)}, by ${axis}`,
      summary:
        isLog && positive.length < values.length ? "Values of 0 have no place on this scale." : "",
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

/** What a goal allows the measure that is shown; those left out are what coverage lacks. */
function limitOf({ run }: Combination, name: string, shown: string): number | undefined {
  const goal = run.goals?.find(({ measure, of }) => measure === name && of === "mean");
  if (goal === undefined) return undefined;
  return shown === name ? goal.limit : 1 - goal.limit;
}
