/**
 * A forest plot of two runs: for every measure, the ratio of the second to the first, with its
 * interval.
 */
import { CHART_ROWS_MAX, type ChartWithTable } from "../../../chart.js";
import type { Change } from "../tables/comparison.js";
import { plural } from "../../../format.js";
import { DECIDED_BY, dotOf, ratioCells, ratioDots } from "../../../ratio-words.js";
import { tableOf } from "../../../table.js";

const WORDS = {
  higher: "▲ higher",
  lower: "▼ lower",
  same: "= the same",
  open: "undecided",
  "not compared": "not compared: different machine",
} as const;

/** @param labels the labels of the two runs */
export function changesChart(
  changes: readonly Change[],
  labels: readonly [string, string],
): ChartWithTable | undefined {
  const plotted = changes
    .flatMap(({ label, ratio }) => (ratio === undefined ? [] : [{ label, ...ratio }]))
    .slice(0, CHART_ROWS_MAX);
  if (plotted.length === 0) return undefined;
  const values = plotted.map((each) => dotOf(each)!);
  const hasIntervals = values.some(([, low, high]) => low < high);
  const count = (verdict: Change["verdict"]): string =>
    String(changes.filter((change) => change.verdict === verdict).length || "none");
  const all = plural(changes.length, "measure");
  const summary = hasIntervals
    ? `Of ${all} for ${labels[1]}: ${count("higher")} higher, ${count("lower")} lower, ${count("same")} unchanged, ${count("open")} undecided. ${DECIDED_BY}`
    : `Too few trials for intervals: any of these ${all} may differ by chance.`;
  const texts = { id: "change-ratios", title: `${labels[1]} relative to ${labels[0]}`, summary };
  const series = [
    { label: hasIntervals ? "ratio with its 95 % interval" : "ratio", style: 0, values },
  ];
  return {
    model: ratioDots(
      { ...texts, rows: plotted.map(({ label }) => label), series },
      "ratio of means",
    ),
    table: tableOf(
      "Every measure of both runs: mean with its 95 % interval, and the ratio",
      changes,
      [
        ["Measure", ({ label }) => label],
        [labels[0], (change) => change.values[0]],
        [labels[1], (change) => change.values[1]],
        ...ratioCells<Change>("Ratio", ({ ratio }) => ratio),
        ["Verdict", ({ verdict, better }) => verdictText(verdict, better), "text"],
      ],
    ),
  };
}

/** "▲ higher, which is worse". */
function verdictText(verdict: Change["verdict"], better: Change["better"]): string {
  if (better === undefined || (verdict !== "higher" && verdict !== "lower")) return WORDS[verdict];
  return `${WORDS[verdict]}, which is ${verdict === better ? "better" : "worse"}`;
}
