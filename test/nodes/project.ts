/** Runs TypeScript nodes as a user does, and installs the packages of the examples in docs/nodes. */
import { join } from "node:path";
import { expect } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { words } from "../cli/examples.js";
import { hearsay } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { installLocked } from "../install.js";

export const EXAMPLES = join(packageRoot, "docs", "nodes");

/** The record of `hearsay run`, which must succeed. */
export async function recordOf<Result = RunRecord>(cwd: string, line: string): Promise<Result> {
  const { code, stdout, stderr } = await hearsayHere(
    ["run", ...words(line), "--json", "--no-report"],
    cwd,
  );
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout) as Result;
}

/** The record of `hearsay run --count`. It gets a process of its own, because counting turns V8's optimisers off for good. */
export function countedRecordOf(cwd: string, line: string): RunRecord {
  const args = ["run", ...words(line), "--count", "--json", "--no-report"];
  const { code, stdout, stderr } = hearsay(args, { cwd });
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout) as RunRecord;
}

/** The values of a measure in all trials. */
export function valuesOf({ arms }: RunRecord, name: string): (number | null | undefined)[] {
  return arms[0]!.trials.map(({ metrics }) => metrics[name]);
}

export const installExamples = (): ReturnType<typeof installLocked> => installLocked(EXAMPLES);
