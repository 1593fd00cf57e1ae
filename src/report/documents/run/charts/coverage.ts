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

/** Says when the fastest and the slowest run reach 99 % of the nodes. */
function coverageSummary(runs: readonly Run[], clock: Clock): string {
  const reached = runs
    .flatMap((run) => {
      const at = meanOf(run, timeToName(clock, 99));
      return at === null ? [] : [{ label: run.label, at }];
    })
    .sort((a, b) => a.at - b.at);
  const bandNote = runs.some(({ trials }) => trials.length > 1)
    ? " Lines are medians over the trials; bands span the 10th to the 90th percentile."
    : "";
  const fastest = reached[0];
  if (fastest === undefined) return `${reachWords(runs).noneHas("99 %")}${bandNote}`;
  const timeText = (at: number): string =>
    clock === "round" ? `round ${formatValue(at, "number")}` : formatValue(at, "duration");
  const slowest = reached.at(-1)!;
  if (runs.some(hasStream)) {
    const slowestText =
      slowest === fastest ? "" : `, in ${quoted(slowest.label)} within ${timeText(slowest.at)}`;
    return `Each node is weighted by the share of items it has. In ${quoted(fastest.label)}, 99 % of the deliveries arrive within ${timeText(fastest.at)} of the item's creation${slowestText}.${bandNote}`;
  }
  if (reached.length === 1)
    return `${quoted(fastest.label)} reaches 99 % at ${timeText(fastest.at)}.${bandNote}`;
  if (timeText(fastest.at) === timeText(slowest.at)) {
    const all = runs.length === 2 ? "Both" : "All";
    const who = reached.length === runs.length ? all : `${reached.length} of ${runs.length} runs`;
    return `${who} reach 99 % at ${timeText(fastest.at)}.${bandNote}`;
  }
  return `On average, ${reachWords(runs).between} between ${timeText(fastest.at)} (${quoted(fastest.label)}) and ${timeText(slowest.at)} (${quoted(slowest.label)}).${bandNote}`;
}
