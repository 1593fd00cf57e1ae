/** Charts the share of uninformed nodes on a log axis. This shows the final phase, where the coverage curve looks flat. */
import { logAxis } from "../../../chart-axes.js";
import type { ChartWithTable, LineSeries } from "../../../chart.js";
import { unitText } from "../../../measure-words.js";
import { remainingCurve } from "../lines/curves.js";
import { reachWords } from "../questions/reach-words.js";
import { hasStream, quoted, type Run } from "../runs.js";
import { lacks, meanOf } from "../values.js";
import { finishedRuns, timeChart, type Clock } from "./over-time.js";

export function remainingChart(runs: readonly Run[], clock: Clock): ChartWithTable | undefined {
  const finished = finishedRuns(runs, clock);
  const series = finished.map((run): LineSeries => {
    const { points, band } = remainingCurve(run.trials);
    // A log axis cannot show 0: the line ends with the last uninformed node.
    return {
      label: run.label,
      style: run.index,
      points: points.filter(([, share]) => share > 0),
      ...(band === undefined ? {} : { band: band.filter(([, low]) => low > 0) }),
    };
  });
  const shares = series.flatMap(({ points }) => points.map(([, share]) => share));
  if (shares.length === 0 || Math.min(...shares) > 0.5) return undefined;
  const isRound = clock === "round";
  const { left, uncovered } = reachWords(finished);
  return timeChart(finished, clock, series, {
    id: `remaining-${clock}`,
    title: `${left}, by ${isRound ? "round" : "simulated time"}`,
    summary: remainingSummary(finished, clock),
    y: { ...logAxis(uncovered, "percent", shares), max: 1 },
  });
}

/** Names the fastest and the slowest run from 99 % to full coverage. */
function remainingSummary(runs: readonly Run[], clock: Clock): string {
  if (runs.some(hasStream)) {
    return "Items are created one after the other, so nodes lack some until the last one has spread.";
  }
  const ends = runs
    .flatMap((run) => {
      const start = meanOf(run, "timeTo99");
      const end = meanOf(run, "timeTo100");
      return start === null || end === null || lacks(run, "timeTo100")
        ? []
        : [{ label: run.label, took: end - start }];
    })
    .sort((a, b) => a.took - b.took);
  const first = ends[0];
  const last = ends.at(-1);
  if (first === undefined || last === undefined) return reachWords(runs).noneHas("all");
  const timeText = (took: number): string =>
    unitText({ unit: clock === "round" ? "rounds" : "ms" }, took);
  const rest = last === first ? "" : `, ${quoted(last.label)} ${timeText(last.took)}`;
  return `${quoted(first.label)} needs ${timeText(first.took)} for the last 1 % of the nodes${rest}.`;
}
