/**
 * Implements `hearsay calibrate`: measures HEAD against itself. Any difference is noise, and goes into the benchmark's
 * noise floor, the smallest change that later comparisons count on this class of machine.
 */
import { floorsFile, readFloors, withRun } from "../../records/timing/floors.js";
import { rowName, type TimingRecord } from "../../records/timing/record.js";
import { withFolderLock } from "../../records/folder-lock.js";
import { replaceWhole } from "../../records/whole-file.js";
import { isJudged } from "../../harness/verdicts/verdicts.js";
import { checkExports } from "../gate/exports.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { commitSides } from "../gate/commits.js";
import type { TimingFlags } from "../gate/timing-flags.js";
import { runComparison } from "../gate/comparison.js";
import { answer } from "../gate/outcome.js";

export async function runCalibrate(flags: TimingFlags, context: Context): Promise<Result> {
  // Fail before measuring if an output file cannot be written.
  checkExports(flags);
  const { resolveCommit } = await context.git();
  const head = await resolveCommit(process.cwd(), "HEAD");
  const withSides = commitSides([head, head], flags, context);
  const request = { purpose: "calibrate", flags, plan: head, withSides } as const;
  const stored = await runComparison(request, context);
  const result = await answer(stored, [], flags);
  const { record } = stored;
  const { header } = record;
  const noise = noiseOf(record);
  // Only complete runs count for floors.
  if (header.status === "partial") return result;
  const machineClass = header.environment.class;
  // The floors file keeps each benchmark's noise from recent runs, and `withRun` appends this run's. The file is read
  // under the lock, because another run may be updating it.
  withFolderLock(flags.out, () => {
    const floors = withRun(readFloors(flags.out, machineClass), machineClass, noise);
    replaceWhole(floorsFile(flags.out, machineClass), `${JSON.stringify(floors, null, 1)}\n`);
  });
  return result;
}

/** Each benchmark's noise: its `delta`, the logarithm of the ratio between the two timings of the same commit. */
function noiseOf({ header, rows }: TimingRecord): [name: string, delta: number][] {
  const noise: [name: string, delta: number][] = [];
  // A row is one benchmark's result. It is "judged" if its times went through the statistical test.
  for (const row of rows.filter(isJudged)) {
    const { delta } = row.verdict;
    if (delta !== null) noise.push([rowName(row), delta]);
  }
  // Canaries (control benchmarks that detect a disturbed machine) get floors too.
  for (const { id, delta } of header.canaries) noise.push([id, delta]);
  return noise;
}
