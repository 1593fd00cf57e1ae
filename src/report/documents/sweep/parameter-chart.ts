/** The first chart of a sweep: what its first measure comes to along the parameter that matters. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import type { ChartWithTable, LineSeries } from "../../chart.js";
import { formatValue } from "../../format.js";
import { headOf, textOf, valueOf } from "../run/values.js";
import { isChoice, valueWords, type Combination } from "./combinations.js";
import { formatOf } from "../../measure-words.js";

/** Lines of a chart that can be told apart. */
const LINES_MAX = 7;

/** The first measure over the parameter with the most values, a line for each combination of the others. */
export function parameterChart(
  { settings, scenario }: SweepRecord,
  all: readonly Combination[],
  name: string,
): ChartWithTable | undefined {
  const along = axisOf(settings);
  if (along === undefined || all.length === 0) return undefined;
  // Near 100 % only those left out can be seen.
  const shown = name === "coverage" ? "residue" : name;
  const measure = textOf(all[0]!.record, shown);
  const clock = scenario.clock.kind;
  const lines = linesOf(settings, all, along.index, shown);
  const values = [...lines.values()].flatMap((points) => points.map(([, y]) => y));
  if (new Set(values).size < 2) return undefined;
  const positive = values.filter((value) => value > 0);
  if (positive.length === 0) return undefined;
  const isLog = Math.max(...positive) / Math.min(...positive) > 20;
  const series = [...lines].map(([label, points], style): LineSeries => ({
    label,
    style,
    points: points.filter(([, y]) => !isLog || y > 0).sort(([a], [b]) => a - b),
    ...(style >= LINES_MAX ? { isFaint: true } : {}),
  }));
  const limit = limitOf(all[0]!, name, shown);
  if (limit !== undefined && (!isLog || limit > 0)) {
    const ends = along.setting.values.map(Number).sort((a, b) => a - b);
    const points = [ends[0]!, ends.at(-1)!].map((x) => [x, limit] as const);
    series.push({ label: "goal", style: lines.size, points });
  }
  const { name: axis, unit } = along.setting;
  return {
    model: {
      id: "answer",
      kind: "lines",
      title: `${headOf(measure)}, by ${axis}`,
      summary:
        isLog && positive.length < values.length ? "Values of 0 have no place on this scale." : "",
      x: { label: unit === "" ? axis : `${axis}, ${unit}`, format: "number", scale: "linear" },
      y: {
        label: headOf(measure),
        format: formatOf(measure, clock),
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
        points.map(([x, y]) => [String(x), label, formatValue(y, formatOf(measure, clock))]),
      ),
    },
  };
}

/** The numeric parameter with the most values; one that a user chooses comes before what befalls the nodes. */
function axisOf(settings: SweepRecord["settings"]) {
  const numeric = settings.flatMap((setting, index) =>
    setting.values.length > 1 && setting.values.every((value) => typeof value === "number")
      ? [{ setting, index }]
      : [],
  );
  return numeric.toSorted(
    (a, b) =>
      Number(isChoice(b.setting)) - Number(isChoice(a.setting)) ||
      b.setting.values.length - a.setting.values.length,
  )[0];
}

/** Points by the values of the other parameters. */
function linesOf(
  settings: SweepRecord["settings"],
  all: readonly Combination[],
  along: number,
  name: string,
): Map<string, [number, number][]> {
  const lines = new Map<string, [number, number][]>();
  for (const each of all) {
    const mean = valueOf(each, name)?.mean;
    if (typeof mean !== "number") continue;
    const others = settings.flatMap((setting, index) =>
      index === along || setting.values.length < 2
        ? []
        : [valueWords(setting, each.run.values[index]!)],
    );
    const key = others.join(", ") || "mean of the trials";
    lines.set(key, [...(lines.get(key) ?? []), [Number(each.run.values[along]), mean]]);
  }
  return lines;
}

/** What a goal allows the measure that is shown; those left out are what coverage lacks. */
function limitOf({ run }: Combination, name: string, shown: string): number | undefined {
  const goal = run.goals?.find(({ measure, of }) => measure === name && of === "mean");
  if (goal === undefined) return undefined;
  return shown === name ? goal.limit : 1 - goal.limit;
}
