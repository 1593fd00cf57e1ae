/** TypeScript's time divided by WASM's for each run, with intervals. */
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { asSentence } from "../../../format.js";
import { DECIDED_BY, isSure } from "../../../ratio-words.js";
import { speedupDots } from "../../../speedups.js";
import { speedupOf, type Run } from "../runs.js";

export function speedupChart(runs: readonly Run[]): ChartWithTable {
  const rows = runs.flatMap((run) => {
    const speedup = speedupOf(run);
    return speedup === null || speedup.ratio <= 0 ? [] : [{ name: run.label, ...speedup }];
  });
  const sure = rows.filter(isSure);
  const faster = sure.filter(({ ratio }) => ratio > 1).length;
  const parts = Object.entries({
    "WASM is faster": faster,
    "TypeScript is faster": sure.length - faster,
    "it is undecided which backend is faster": rows.length - sure.length,
  }).flatMap(([words, count]) =>
    count === 0 ? [] : `${words}${rows.length === 1 ? "" : ` in ${count} of ${rows.length} runs`}`,
  );
  const summary = rows.some(({ ci95 }) => !ci95.includes(null))
    ? asSentence(`${parts.join("; ")}. ${DECIDED_BY}`)
    : "Too few pairs of trials for an interval: this may be due to chance.";
  return withTable(
    speedupDots(rows, { id: "speedup", title: "WASM speed-up over TypeScript", summary }),
  );
}
