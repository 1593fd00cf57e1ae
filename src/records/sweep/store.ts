/**
 * Writes the record of a sweep or a parameter search. Repeating a command gives the same file name, so this takes care
 * that an interrupted run does not overwrite a more complete one.
 */
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { withFolderLock } from "../folder-lock.js";
import { isRecordFile, safeName } from "../safe-name.js";
import { replaceWhole } from "../whole-file.js";
import { sweepRecordSchema, type StoredSweep, type SweepRecord } from "./record.js";
import { sum } from "../../shared/statistics/sum.js";

/**
 * @returns the path written: `wanted`, or a numbered variant if that file holds more results or anything else
 * @throws InputError when it cannot be written
 */
export function storeSweep(wanted: string, record: SweepRecord): string {
  return withFolderLock(dirname(wanted), () => {
    const file = safeName(wanted, (name) => supersedes(record, readSweep(name)));
    replaceWhole(file, `${JSON.stringify(record)}\n`);
    return file;
  });
}

/** Whether `record` is the same sweep as `stored`, optimises the same measure (`least`), and got at least as far. */
function supersedes(record: SweepRecord, stored: StoredSweep | undefined): boolean {
  const isSame = stored?.id === record.id && stored.tune?.least === record.tune?.least;
  return isSame && progressOf(record) >= progressOf(stored);
}

/** The number of trials; infinite when nothing is left to do. A search that ran out of time has undecided settings. */
function progressOf({ status, tune, runs }: StoredSweep): number {
  if (status === "complete" && (tune?.undecided.length ?? 0) === 0) return Infinity;
  return sum(runs, ({ trials }) => trials);
}

function readSweep(file: string): StoredSweep | undefined {
  if (!isRecordFile(file)) return undefined;
  try {
    return sweepRecordSchema.safeParse(JSON.parse(readFileSync(file, "utf8"))).data;
  } catch {
    // An unreadable or hand-edited file must not be replaced.
    return undefined;
  }
}
