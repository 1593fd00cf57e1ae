/** Adds the times of the last comparable run in the output folder to a new bench record. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  benchRecordSchema,
  roundsOf,
  type BenchRecord,
  type BenchRow,
} from "../../records/bench/record.js";
import { upgradeBench } from "../../records/upgrade/bench.js";
import { packageRoot } from "../../shared/artifacts.js";

export function withPrevious(record: BenchRecord, folder: string): BenchRecord {
  const [previousRun] = globSync("bench-*.json", { cwd: folder })
    .flatMap((name) => readBench(join(folder, name)) ?? [])
    .filter((other) => isComparable(record, other))
    .sort((a, b) => b.createdAt.localeCompare(a.createdAt));
  if (previousRun === undefined) return record;
  const rows = record.rows.map((row) => ({
    ...row,
    arms: row.arms.map((variant) => {
      const previousVariant = sameRow(previousRun, row)?.arms.find(
        ({ name }) => name === variant.name,
      );
      // A variant's `note` flags a problem with its measurement.
      return previousVariant?.summary && previousVariant.note === null
        ? { ...variant, previousNs: previousVariant.summary.p50 }
        : variant;
    }),
  }));
  const { commit, dirty } = previousRun.environment;
  // In an installed package, the commit is that of the user's project.
  const isHearsayCheckout = existsSync(join(packageRoot, ".git"));
  const previous = {
    id: previousRun.id,
    createdAt: previousRun.createdAt,
    commit: isHearsayCheckout ? commit : null,
    dirty: isHearsayCheckout && dirty === true,
    // The largest share of processor time that other programs took during that run.
    busyShare: Math.max(0, ...previousRun.rows.map(({ busyShare = 0 }) => busyShare)),
  };
  return { ...record, rows, previous };
}

/**
 * Whether `other` is complete, used the same kind of machine and block duration, and has every row (benchmark and size)
 * of `record`. A row of several processes needs an earlier row of several, and a kernel needs a process for each round.
 */
function isComparable(record: BenchRecord, other: BenchRecord): boolean {
  return (
    other.status === "complete" &&
    other.blockMs === record.blockMs &&
    other.environment.class === record.environment.class &&
    other.environment.cores === record.environment.cores &&
    record.rows.every((row) => {
      const earlier = sameRow(other, row);
      if (earlier === undefined || earlier.processes < Math.min(2, row.processes)) return false;
      return earlier.workers !== undefined || earlier.processes >= roundsOf(earlier);
    })
  );
}

/** Before 4.0, a whole round had another load, and no `span`. */
function sameRow({ rows }: BenchRecord, { id, size, parts }: BenchRow): BenchRow | undefined {
  return rows.find((row) => row.id === id && row.size === size && row.parts?.span === parts?.span);
}

function readBench(file: string): BenchRecord | undefined {
  try {
    return upgradeBench(benchRecordSchema.parse(JSON.parse(readFileSync(file, "utf8"))));
  } catch {
    // The folder may hold other files with such a name.
    return undefined;
  }
}
