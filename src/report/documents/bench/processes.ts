/** What the bench report says of the number of processes behind its rows. */
import { roundsOf, type BenchRecord, type BenchRow } from "../../../records/bench/record.js";
import { plural, pluralRange } from "../../format.js";

/** Whether a row times a whole gossip round, and not a kernel. */
export function isWholeRound({ workers }: BenchRow): boolean {
  return workers !== undefined;
}

/** Whether a row times a kernel in a single process. Another process can then differ by a fifth. */
export function restsOnOneProcess(row: BenchRow): boolean {
  return row.processes === 1 && !isWholeRound(row);
}

export function oneProcessNotes(rows: readonly BenchRow[], isInterrupted: boolean): string[] {
  const count = rows.filter(restsOnOneProcess).length;
  if (count === 0) return [];
  const remedy = isInterrupted ? "let the command finish" : "use --rounds 6";
  return [`Only one process timed ${plural(count, "benchmark")}. For intervals, ${remedy}.`];
}

/** The rounds that each kernel of a record got. A kernel without times still had a process in each. */
export function kernelRounds({ rows }: BenchRecord): number[] {
  const kernels = rows.filter((row) => !isWholeRound(row));
  return kernels.map((row) => Math.max(row.processes, roundsOf(row)));
}

/** What an interrupted record lacks. */
export function interruptedText(record: BenchRecord): string {
  const counts = kernelRounds(record);
  return counts.some((count) => count < record.rounds)
    ? `Interrupted after ${pluralRange(counts, "round")} of ${record.rounds}.`
    : "Interrupted: some benchmarks or rounds are missing.";
}
