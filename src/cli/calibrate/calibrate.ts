/**
 * Implements `hearsay calibrate`: measures HEAD against itself. Any difference is noise, and goes into the benchmark's
 * noise floor, the smallest change that later comparisons count on this class of machine.
 */
import { withRun } from "../../records/timing/floors.js";
import { rowName } from "../../records/timing/record.js";
import { withFolderLock } from "../../records/folder-lock.js";
import { replaceWhole } from "../../records/whole-file.js";
import { isJudged } from "../../gate/verdicts/verdicts.js";
import { checkExports } from "../gate/exports.js";
import { floorsFile, readFloors } from "../gate/sides.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { runCommits } from "../gate/commits.js";
import { withBenches } from "../gate/find-benches.js";
import { type TimingFlags, reportOutcome } from "../gate/timing.js";

const NO_ACCEPTED_CHANGES = [] as const;

export async function runCalibrate(flags: TimingFlags, context: Context): Promise<Result> {
  checkExports(flags);
  const { resolveCommit } = await context.git();
  const head = await resolveCommit(process.cwd(), "HEAD");
  const benchFlags = await withBenches(flags, head, context);
  const stored = await runCommits("calibrate", [head, head], benchFlags, context);
  const { header, rows } = stored.record;
  const deltas = [
    ...rows.filter(isJudged).flatMap((row) => {
      const { delta } = row.verdict;
      return delta === null ? [] : [[rowName(row), delta] as const];
    }),
    // Canaries (control benchmarks that detect a disturbed machine) get floors too.
    ...header.canaries.map(({ id, delta }) => [id, delta] as const),
  ];
  // Only complete runs count for floors.
  if (header.status === "partial") return reportOutcome(stored, NO_ACCEPTED_CHANGES, flags);
  const machineClass = header.environment.class;
  // Reread the floors under the lock, because another run may have updated them meanwhile.
  withFolderLock(flags.out, () => {
    const floors = withRun(readFloors(flags.out, machineClass), machineClass, deltas);
    replaceWhole(floorsFile(flags.out, machineClass), `${JSON.stringify(floors, null, 1)}\n`);
  });
  return reportOutcome(stored, NO_ACCEPTED_CHANGES, flags);
}
