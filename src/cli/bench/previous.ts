/** Adds the times of the last comparable run in the output folder to a new bench record. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { benchRecordSchema, type BenchRecord, type BenchRow } from "../../records/bench/record.js";
import { packageRoot } from "../../shared/artifacts.js";

export function withPrevious(record: BenchRecord, folder: string): BenchRecord {
  const [last] = globSync("bench-*.json", { cwd: folder })
    .flatMap((name) => readBench(join(folder, name)) ?? [])
    .filter((other) => isComparable(record, other))
    .sort((a, b) => b.createdAt.localeCompare(a.createdAt));
  if (last === undefined) return record;
  const rows = record.rows.map((row) => ({
    ...row,
    arms: row.arms.map((variant) => {
      const before = sameRow(last, row)?.arms.find(({ name }) => name === variant.name);
      return before?.summary && before.note === null
        ? { ...variant, previousNs: before.summary.p50 }
        : variant;
    }),
  }));
  const { commit, dirty } = last.environment;
  // In an installed package, the commit is that of the user's project.
  const isClone = existsSync(join(packageRoot, ".git"));
  const previous = {
    id: last.id,
    createdAt: last.createdAt,
    commit: isClone ? commit : null,
    dirty: isClone && dirty === true,
    busyShare: Math.max(0, ...last.rows.map(({ busyShare = 0 }) => busyShare)),
  };
  return { ...record, rows, previous };
}

/** Whether `other` used the same machine, method and effort, and covers every row of `record`. */
function isComparable(record: BenchRecord, other: BenchRecord): boolean {
  return (
    other.status === "complete" &&
    other.blockMs === record.blockMs &&
    other.environment.class === record.environment.class &&
    other.environment.cores === record.environment.cores &&
    record.rows.every((row) => sameRow(other, row)?.busyShare !== undefined)
  );
}

function sameRow({ rows }: BenchRecord, { id, size }: BenchRow): BenchRow | undefined {
  return rows.find((row) => row.id === id && row.size === size);
}

function readBench(file: string): BenchRecord | undefined {
  try {
    return benchRecordSchema.parse(JSON.parse(readFileSync(file, "utf8")));
  } catch {
    // The folder may hold other files with such a name.
    return undefined;
  }
}
