/** The functions in which TypeScript nodes spent their time, for runs with --profile. */
import { sum } from "../../../../shared/statistics/sum.js";
import { formatValue } from "../../../format.js";
import { tableOf, type Table } from "../../../table.js";
import type { Run } from "../runs.js";

const ROWS_MAX = 12;

/** One table for each run that has a profile. */
export function profileTables(runs: readonly Run[]): Table[] {
  return runs.flatMap(({ label, trials }) => {
    const all = trials.flatMap(({ profile = [] }) => profile);
    if (all.length === 0) return [];
    const rows = [...Map.groupBy(all, ({ name, place }) => `${name} ${place}`).values()]
      .map((same) => ({ ...same[0]!, share: sum(same, ({ share }) => share) / trials.length }))
      .sort((a, b) => b.share - a.share)
      .slice(0, ROWS_MAX);
    const caption = `Where ${label} spends its time. A function's time includes the built-in functions that it calls`;
    return tableOf(caption, rows, [
      ["Function", ({ name }) => name],
      ["Time", ({ share }) => formatValue(share, "percent")],
      // The name of a package is enough to find it.
      ["Location", ({ place }) => place.replace(/^.*node_modules\//, ""), "text"],
    ]);
  });
}
