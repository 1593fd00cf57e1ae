/** TypeScript's time divided by WASM's for each run, with intervals. */
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { asSentence } from "../../../format.js";
import { DECIDED_BY, isSure, type NamedRatio } from "../../../ratio-words.js";
import { speedupDots } from "../../../speedups.js";
import { speedupOf, type Run } from "../runs.js";

export function speedupChart(runs: readonly Run[]): ChartWithTable {
  const rows = runs.flatMap((run) => {
    const speedup = speedupOf(run);
    return speedup === null || speedup.ratio <= 0 ? [] : [{ name: run.label, ...speedup }];
  });
  const hasIntervals = rows.some(({ ci95 }) => !ci95.includes(null));
  const summary = hasIntervals
    ? asSentence(`${tallyText(rows)}. ${DECIDED_BY}`)
    : "Too few pairs of trials for a confidence interval, so any difference may be due to chance.";
  return withTable(
    speedupDots(rows, { id: "speedup", title: "WASM speed-up over TypeScript", summary }),
  );
}

/** "WASM is faster in 3 of 4 runs; it is undecided which backend is faster in 1 of 4 runs". */
function tallyText(speedups: readonly NamedRatio[]): string {
  // A speed-up is sure if its interval excludes 1.
  const sure = speedups.filter(isSure);
  const wasmWins = sure.filter(({ ratio }) => ratio > 1).length;
  const outcomes = [
    { words: "WASM is faster", count: wasmWins },
    { words: "TypeScript is faster", count: sure.length - wasmWins },
    { words: "it is undecided which backend is faster", count: speedups.length - sure.length },
  ];
  const total = speedups.length;
  return outcomes
    .filter(({ count }) => count > 0)
    .map(({ words, count }) => (total === 1 ? words : `${words} in ${count} of ${total} runs`))
    .join("; ");
}
