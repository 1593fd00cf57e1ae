/** Highlights a few lines in a crowded chart and greys out the rest. */
import type { LinesModel } from "../../../chart.js";
import { meanOf, type Measured } from "../values.js";

/** With more lines than this a reader cannot distinguish them. */
const LINES_MAX = 8;
/** The number of labels that fit beside their lines. */
const HIGHLIGHTED_LINES = 6;

/**
 * Puts the highlighted lines first, greys out the others, and notes this in the summary.
 * @param runs the runs that the lines represent. A line has the label of its run.
 */
export function highlightFewLines(model: LinesModel, runs: readonly Measured[]): LinesModel {
  if (runs.length <= LINES_MAX) return model;
  const { series, summary } = model;
  const labels = highlightedLabels(runs);
  // A style is the index of a line's look. The highlighted lines get the first styles, so that they all differ.
  const highlighted = labels.flatMap((label, style) => {
    const line = series.find((each) => each.label === label);
    return line === undefined ? [] : [{ ...line, style }];
  });
  // A greyed-out line loses its band, the shaded spread around it.
  const others = series
    .filter(({ label }) => !labels.includes(label))
    .map(({ band: _, ...line }) => ({ ...line, isFaint: true }));
  const note = `${others.length} of ${series.length} runs are greyed out. Hover over a line to see its name.`;
  return { ...model, summary: `${summary} ${note}`, series: [...highlighted, ...others] };
}

/** The labels of the run that is fastest to reach 99 % of the nodes, the slowest, and some evenly between them. */
function highlightedLabels(runs: readonly Measured[]): string[] {
  const ranked = runs
    .map((run) => ({
      label: run.label,
      time: meanOf(run, "timeTo99") ?? Infinity,
    }))
    // Test for equality first, because Infinity - Infinity is NaN.
    .sort((a, b) => (a.time === b.time ? 0 : a.time - b.time));
  const rankStride = (ranked.length - 1) / (HIGHLIGHTED_LINES - 1);
  const chosen = Array.from(
    { length: HIGHLIGHTED_LINES },
    (_, index) => ranked[Math.round(index * rankStride)]!,
  );
  return [...new Set(chosen.map(({ label }) => label))];
}
