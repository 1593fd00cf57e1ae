/** S-curves: share of nodes informed over rounds or simulated time. */
import type { ChartWithTable, LineSeries } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { timeToName } from "../../../../simulator/metrics/coverage.js";
import { shareAxis } from "../../../chart-axes.js";
import { seriesCurve } from "../lines/curves.js";
import { reachWords } from "../questions/reach-words.js";
import { hasStream, quoted, type Run } from "../runs.js";
import { meanOf } from "../values.js";
import { finishedRuns, timeChart, type Clock } from "./over-time.js";

export function coverageChart(runs: readonly Run[], clock: Clock): ChartWithTable | undefined {
  const finished = finishedRuns(runs, clock);
  if (finished.length === 0) return undefined;
  const series: LineSeries[] = finished.map((run) => ({
    label: run.label,
    style: run.index,
    ...seriesCurve(run.trials),
  }));
  const isRound = clock === "round";
  const { covered, reached } = reachWords(finished);
  return timeChart(finished, clock, series, {
    id: `coverage-${clock}`,
    title: `${reached}, by ${isRound ? "round" : "simulated time"}`,
    summary: coverageSummary(finished, clock),
    y: shareAxis(covered),
  });
}

function coverageSummary(runs: readonly Run[], clock: Clock): string {
  const reached = runs
    .flatMap((run) => {
      const at = meanOf(run, timeToName(clock, 99));
      return at === null ? [] : [{ label: run.label, at }];
    })
    .sort((a, b) => a.at - b.at);
  const band = runs.some(({ trials }) => trials.length > 1)
    ? " Lines are medians over the trials; bands span the 10th to the 90th percentile."
    : "";
  const first = reached[0];
  if (first === undefined) return `${reachWords(runs).noneHas("99 %")}${band}`;
  const timeText = (at: number): string =>
    clock === "round" ? `round ${formatValue(at, "number")}` : formatValue(at, "duration");
  const last = reached.at(-1)!;
  if (runs.some(hasStream)) {
    const slowest = last === first ? "" : `, in ${quoted(last.label)} within ${timeText(last.at)}`;
    return `Each node is weighted by the share of items it has. In ${quoted(first.label)}, 99 % of the deliveries arrive within ${timeText(first.at)} of the item's creation${slowest}.${band}`;
  }
  if (reached.length === 1)
    return `${quoted(first.label)} reaches 99 % at ${timeText(first.at)}.${band}`;
  if (timeText(first.at) === timeText(last.at)) {
    const all = runs.length === 2 ? "Both" : "All";
    const who = reached.length === runs.length ? all : `${reached.length} of ${runs.length} runs`;
    return `${who} reach 99 % at ${timeText(first.at)}.${band}`;
  }
  return `On average, ${reachWords(runs).between} between ${timeText(first.at)} (${quoted(first.label)}) and ${timeText(last.at)} (${quoted(last.label)}).${band}`;
}
