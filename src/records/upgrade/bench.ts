/** Gives a record of `hearsay bench` of any release today's form. */
import type { BenchRecord, BenchRow, StoredBench } from "../bench/record.js";

export function upgradeBench(stored: StoredBench): BenchRecord {
  return { ...stored, rows: stored.rows.map(upgradeRow) };
}

/** Early releases ran all rounds in one process. A kernel's interval from there misses about half of the time. */
function upgradeRow({ processes, ...row }: StoredBench["rows"][number]): BenchRow {
  const isWholeRound = row.workers !== undefined;
  if (processes !== undefined || isWholeRound) return { ...row, processes: processes ?? 1 };
  const arms = row.arms.map(({ overWasm, ...variant }): BenchRow["arms"][number] => ({
    ...variant,
    overWasm: overWasm && { ratio: overWasm.ratio, ci95: [null, null] },
  }));
  return { ...row, processes: 1, arms };
}
