/** Histograms of rumor hops, lookup hops and node degrees. */
import { sum } from "../../../../shared/statistics/sum.js";
import { trimmed } from "../../../../shared/units.js";
import { zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable, LineSeries } from "../../../chart.js";
import { roundForPlot } from "../lines/curves.js";
import { highlightFewLines } from "../lines/focus.js";
import { quoted, type Run } from "../runs.js";

interface Distribution {
  readonly id: string;
  readonly title: string;
  readonly x: string;
  readonly y: string;
  /** Entry h counts the cases with the value h. */
  readonly histogram: (run: Run) => readonly number[] | undefined;
}

const DISTRIBUTIONS: readonly Distribution[] = [
  {
    id: "hops",
    title: "Hops from the origin",
    x: "hops until a node is informed",
    y: "share of informed nodes",
    histogram: ({ record }) => record.observed?.hopHistogram,
  },
  {
    id: "lookup-hops",
    title: "Hops per lookup",
    x: "hops until a lookup ends",
    y: "share of the lookups",
    histogram: lookupHops,
  },
  {
    id: "degrees",
    title: "Initial neighbours per node",
    x: "neighbours that send to a node",
    y: "share of the nodes",
    histogram: ({ record }) => record.observed?.degreeHistogram,
  },
];

/** Builds a histogram from the `hops<N>Share` measures that lookup models report. */
function lookupHops({ trials }: Run): number[] {
  const histogram: number[] = [];
  for (const [name, values] of Object.entries(trials[0]?.series.measures ?? {})) {
    const hops = /^hops(\d+)Share$/.exec(name)?.[1];
    if (hops !== undefined) histogram[Number(hops)] = values.at(-1) ?? 0;
  }
  // Fill the holes of the sparse array.
  return Array.from(histogram, (share) => share ?? 0);
}

export function distributionCharts(runs: readonly Run[]): ChartWithTable[] {
  return DISTRIBUTIONS.flatMap((distribution) => chartOf(runs, distribution) ?? []);
}

function chartOf(
  runs: readonly Run[],
  { id, title, x, y, histogram }: Distribution,
): ChartWithTable | undefined {
  const plotted = runs.flatMap((run) => {
    const counts = histogram(run) ?? [];
    const total = sum(counts);
    if (total === 0) return [];
    const shares = counts.map((count) => count / total);
    return { run, shares, mean: sum(shares.map((share, value) => share * value)) };
  });
  if (plotted.length === 0) return undefined;
  // The chart ends one step after the largest value that occurs. `end` is exclusive, hence + 2.
  const end = Math.max(...plotted.map(({ shares }) => shares.findLastIndex(Boolean))) + 2;
  const series = plotted.map(({ run, shares }): LineSeries => {
    const points = shares
      .slice(0, end)
      .map((share, value) => [value, roundForPlot(share)] as const);
    return { label: run.label, style: run.index, points };
  });
  const sorted = plotted.toSorted((a, b) => a.mean - b.mean);
  const [least, most] = [sorted[0]!, sorted.at(-1)!].map(
    ({ run, mean }) => `${trimmed(mean)} (${quoted(run.label)})`,
  );
  const amount = plotted.length === 1 ? trimmed(plotted[0]!.mean) : `between ${least} and ${most}`;
  const summary = `The mean number of ${x} is ${amount}.`;
  const axes = { x: zeroAxis(x, "count"), y: zeroAxis(y, "percent") };
  const shown = plotted.map(({ run }) => run);
  return withTable(
    highlightFewLines({ id, title, summary, kind: "lines", ...axes, series }, shown),
  );
}
