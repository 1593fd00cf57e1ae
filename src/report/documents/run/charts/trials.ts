/** Plots one measure trial by trial. Used for a single run, whose mean alone would be just one point. */
import { measureIn } from "../../../../simulator/metrics/stored.js";
import { measureValues } from "../../../../simulator/metrics/measures.js";
import { AXIS_MARGIN, type ChartWithTable } from "../../../chart.js";
import { plural } from "../../../format.js";
import { axisOf, headOf, unitText } from "../../../measure-words.js";
import { figureColumns } from "../../../table.js";
import type { Run } from "../runs.js";

/** A chart with more trials than this draws small marks. */
const LARGE_MARKS_MAX = 60;

export function trialsChart({ record, trials }: Run, name: string): ChartWithTable | undefined {
  const measure = measureIn(record, name);
  if (measure === undefined) return undefined;
  const points = measureValues(record, measure).flatMap((value, index) => {
    if (value === null) return [];
    const words = [`seed ${trials[index]!.seed}`, unitText(measure, value)];
    return [{ x: index + 1, y: value, words }];
  });
  if (new Set(points.map(({ y }) => y)).size < 2) return undefined;
  const missing = trials.length - points.length;
  const title = `${headOf(measure)}, in each trial`;
  const most = points.reduce((max, { y }) => Math.max(max, y), 0);
  const least = points.reduce((min, { y }) => Math.min(min, y), 0);
  return {
    model: {
      id: "answer",
      kind: "scatter",
      title,
      summary: `The trials differ only in their seed.${missing === 0 ? "" : ` ${plural(missing, "trial")} without a value ${missing === 1 ? "has" : "have"} no mark.`}`,
      x: { label: "trial", format: "count", scale: "linear", min: 0.5, max: trials.length + 0.5 },
      y: { ...axisOf(measure), scale: "linear", min: least * AXIS_MARGIN, max: most * AXIS_MARGIN },
      series: [{ label: "", style: 0, points }],
      lines: [],
      ...(points.length > LARGE_MARKS_MAX ? { isFine: true } : {}),
    },
    table: {
      caption: title,
      columns: figureColumns("Trial", headOf(measure)),
      // A point's words, its seed and its value, are also the two cells of its row.
      rows: points.map(({ words }) => words),
    },
  };
}
