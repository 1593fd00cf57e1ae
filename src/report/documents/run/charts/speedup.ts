/** The time of a trial on both backends for each run, with the speed-up. */
import { isSure } from "../../../../shared/statistics/interval.js";
import { NS_PER_MS } from "../../../../shared/units.js";
import type { ChartWithTable } from "../../../chart.js";
import { asSentence } from "../../../format.js";
import { DECIDED_BY, type Ratio } from "../../../ratio-words.js";
import { speedupsChart } from "../../../speedups.js";
import { speedupOf, variantOf, type Run } from "../runs.js";

export function speedupChart(runs: readonly Run[]): ChartWithTable {
  const rows = runs.flatMap((run) => {
    const speedup = speedupOf(run);
    if (speedup === null || speedup.ratio <= 0) return [];
    const nsOn = (backend: "wasm" | "ts"): number =>
      NS_PER_MS * (variantOf(run, backend)?.summary["elapsedMs"]?.mean ?? 0);
    return [{ name: run.label, ns: { wasm: nsOn("wasm"), ts: nsOn("ts") }, speedup }];
  });
  const speedups = rows.map(({ speedup }) => speedup);
  const hasIntervals = speedups.some(({ ci95 }) => !ci95.includes(null));
  const summary = hasIntervals
    ? asSentence(`${tallyText(speedups)}. ${DECIDED_BY}`)
    : "Too few pairs of trials for a confidence interval, so any difference may be due to chance.";
  const texts = { id: "speedup", title: "A trial on WASM and on TypeScript", summary };
  return speedupsChart(rows, texts, "Run");
}

/** "WASM is faster in 3 of 4 runs; it is undecided which backend is faster in 1 of 4 runs". */
function tallyText(speedups: readonly Ratio[]): string {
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
