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

/** @returns undefined if the run has no measure of this name, or its values do not vary */
export function trialsChart({ record, trials }: Run, name: string): ChartWithTable | undefined {
  const measure = measureIn(record, name);
  if (measure === undefined) return undefined;
  const points = measureValues(record, measure).flatMap((value, index) => {
    if (value === null) return [];
    // The words describe the point to the reader.
    const words = [`seed ${trials[index]!.seed}`, unitText(measure, value)];
    return [{ x: index + 1, y: value, words }];
  });
  if (new Set(points.map(({ y }) => y)).size < 2) return undefined;
  const title = `${headOf(measure)}, in each trial`;
  // The y axis always includes 0. AXIS_MARGIN is a factor a little above 1, which keeps the marks off the edges.
  const yMin = AXIS_MARGIN * points.reduce((min, { y }) => Math.min(min, y), 0);
  const yMax = AXIS_MARGIN * points.reduce((max, { y }) => Math.max(max, y), 0);
  return {
    model: {
      // This is the ID of the report's main chart.
      id: "answer",
      kind: "scatter",
      title,
      summary: `The trials differ only in their seed.${missingNote(trials.length - points.length)}`,
      x: { label: "trial", format: "count", scale: "linear", min: 0.5, max: trials.length + 0.5 },
      y: { ...axisOf(measure), scale: "linear", min: yMin, max: yMax },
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

/** A sentence to append on the trials that have no value; "" if there are none. */
function missingNote(count: number): string {
  if (count === 0) return "";
  return ` ${plural(count, "trial")} without a value ${count === 1 ? "has" : "have"} no mark.`;
}
