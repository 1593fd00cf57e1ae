/** What the bench report makes of a row whose times come from one process. */
import type { BenchRow } from "../../../records/bench/record.js";
import { plural } from "../../format.js";

/** Whether a row times a kernel in a single process. Another process can then differ by a fifth. */
export function restsOnOneProcess({ processes = 1, workers }: BenchRow): boolean {
  return processes === 1 && workers === undefined;
}

/** Drops the intervals that an old record has computed within one process. They miss about half of the time. */
export function withoutOneProcessIntervals(row: BenchRow): BenchRow {
  if (!restsOnOneProcess(row)) return row;
  const arms = row.arms.map(({ overWasm, ...variant }): BenchRow["arms"][number] => ({
    ...variant,
    overWasm: overWasm && { ratio: overWasm.ratio, ci95: [null, null] },
  }));
  return { ...row, arms };
}

export function oneProcessNotes(rows: readonly BenchRow[]): string[] {
  const count = rows.filter(restsOnOneProcess).length;
  if (count === 0) return [];
  return [`Only one process timed ${plural(count, "benchmark")}. For intervals, use --rounds 6.`];
}
