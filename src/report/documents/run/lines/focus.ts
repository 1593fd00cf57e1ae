/** Highlights a few lines in a crowded chart and greys out the rest. */
import type { LinesModel } from "../../../chart.js";
import { timeToName } from "../../../../simulator/metrics/coverage.js";
import { meanOf, type Measured } from "../values.js";

/** With more lines than this a reader cannot distinguish them. */
const LINES_MAX = 8;
/** The number of labels that fit beside their lines. */
const HIGHLIGHTED_LINES = 6;

/**
 * Puts the highlighted lines first, greys out the others, and notes this in the summary.
 * @param runs the runs that the lines represent
 */
export function highlightFewLines(model: LinesModel, runs: readonly Measured[]): LinesModel {
  if (runs.length <= LINES_MAX) return model;
  const { series, summary } = model;
  const highlighted = highlightedLabels(runs);
  const chosen = highlighted.flatMap((label, style) => {
    const found = series.find((each) => each.label === label);
    return found === undefined ? [] : [{ ...found, style }];
  });
  const others = series
    .filter(({ label }) => !highlighted.includes(label))
    .map(({ band: _, ...each }) => ({ ...each, isFaint: true }));
  const note = `${others.length} of ${series.length} runs are greyed out. Hover over a line to see its name.`;
  return { ...model, summary: `${summary} ${note}`, series: [...chosen, ...others] };
}

/** The labels of the fastest run, the slowest, and some evenly between them. */
function highlightedLabels(runs: readonly Measured[]): string[] {
  const ranked = runs
    .map((run) => ({
      label: run.label,
      at: meanOf(run, timeToName(run.record.scenario.clock.kind, 99)) ?? Infinity,
    }))
    .sort((a, b) => (a.at === b.at ? 0 : a.at - b.at));
  const step = (ranked.length - 1) / (HIGHLIGHTED_LINES - 1);
  const chosen = Array.from(
    { length: HIGHLIGHTED_LINES },
    (_, index) => ranked[Math.round(index * step)]!,
  );
  return [...new Set(chosen.map(({ label }) => label))];
}
