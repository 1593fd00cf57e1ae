/** What the bench report says of the number of processes behind its rows. */
import type { BenchRecord, BenchRow } from "../../../records/bench/record.js";
import { plural, pluralRange } from "../../format.js";

/** Whether a row times a whole gossip round, and not a kernel. */
export function isWholeRound({ workers }: BenchRow): boolean {
  return workers !== undefined;
}

/** Whether a row times a kernel in a single process. Another process can then differ by a fifth. */
export function restsOnOneProcess(row: BenchRow): boolean {
  return (row.processes ?? 1) === 1 && !isWholeRound(row);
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

export function oneProcessNotes(rows: readonly BenchRow[], isInterrupted: boolean): string[] {
  const count = rows.filter(restsOnOneProcess).length;
  if (count === 0) return [];
  const remedy = isInterrupted ? "let the command finish" : "use --rounds 6";
  return [`Only one process timed ${plural(count, "benchmark")}. For intervals, ${remedy}.`];
}

/** The rounds that each kernel of a record got. An old record ran all that it planned, in one process. */
export function kernelRounds({ rows, rounds }: BenchRecord): number[] {
  const kernels = rows.filter((row) => !isWholeRound(row));
  return kernels.map(({ processes }) => processes ?? rounds);
}

/** What an interrupted record lacks. */
export function interruptedText(record: BenchRecord): string {
  const counts = kernelRounds(record);
  return counts.some((count) => count < record.rounds)
    ? `Interrupted after ${pluralRange(counts, "round")} of ${record.rounds}.`
    : "Interrupted: some benchmarks or rounds are missing.";
}
