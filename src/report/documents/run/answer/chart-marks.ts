/** Marks the goals, and the run that the answer names, in the first chart of a page. */
import {
  ROW_SHIFT,
  withGoals,
  type ChartModel,
  type ChartWithTable,
  type GoalLine,
} from "../../../chart.js";
import { axisOf, unitText } from "../../../measure-words.js";
import type { Run } from "../runs.js";
import { definitionOf } from "../values.js";

/** A coverage curve is circled where it reaches this share of the nodes. */
const NEARLY_ALL = 0.99;

/** Adds the goal lines to a chart and, if it has several runs, a circle around the best. */
export function withAnswerMarks(
  chart: ChartWithTable,
  runs: readonly Run[],
  best: Run | undefined,
): ChartWithTable {
  const model = withGoals(chart.model, goalLines(chart.model, runs));
  const place = best !== undefined && runs.length > 1 ? placeOf(model, best.label) : undefined;
  if (place === undefined) return { ...chart, model };
  const summary = `${model.summary} The circle marks the answer: ${best!.label}.`;
  return { ...chart, model: { ...model, answers: [place], summary: summary.trim() } };
}

/** A line for each goal whose measure is on an axis. A goal is a limit that the user set for a measure. */
export function goalLines(model: ChartModel, runs: readonly Run[]): GoalLine[] {
  const lines = runs.flatMap(({ record, goals }) =>
    goals.flatMap(({ measure: name, of: statistic, limit }): GoalLine[] => {
      const measure = definitionOf(record, name);
      const axis = axisLabelled(model, axisOf(measure).label);
      if (axis === undefined) return [];
      // A goal may limit another statistic of the trials than their mean: "goal (p99): 5 s".
      const suffix = statistic === "mean" ? "" : ` (${statistic})`;
      return [{ axis, at: limit, label: `goal${suffix}: ${unitText(measure, limit)}` }];
    }),
  );
  // Runs often share a goal, which needs only one line.
  const distinctLines = new Map(lines.map((line) => [line.axis + line.label, line]));
  return [...distinctLines.values()];
}

function axisLabelled(model: ChartModel, axisLabel: string): "x" | "y" | undefined {
  if (model.x.label === axisLabel) return "x";
  if ("y" in model && model.y.label === axisLabel) return "y";
  return undefined;
}

/** The position of the circle that marks the run with this label. */
function placeOf(model: ChartModel, label: string): readonly [x: number, y: number] | undefined {
  if (model.kind === "lines") {
    const points = model.series.find((series) => series.label === label)?.points;
    return points?.find(([, share]) => share >= NEARLY_ALL) ?? points?.at(-1);
  }
  if (model.kind !== "dots" || model.series.length > 1) return undefined;
  const row = model.rows.indexOf(label);
  // A dot is [mean, low, high], and is drawn ROW_SHIFT below the middle of its row.
  const [value] = model.series[0]?.values[row] ?? [];
  return value === undefined ? undefined : [value, row + ROW_SHIFT];
}
