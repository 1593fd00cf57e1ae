/** A user's folder with filter files, and commands that run them. */
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { recordSchema, type RunRecord } from "../../src/records/run/record.js";
import { upgradeRun } from "../../src/records/upgrade/run.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { emptyFolder, type Outcome } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { read } from "../docs/generated.js";

/** It also has the scripts that the manual shows, under the names in their first lines. */
export function projectWith(files: Readonly<Record<string, string | Uint8Array>> = {}): string {
  const folder = emptyFolder();
  symlinkSync(join(packageRoot, "assembly"), join(folder, "assembly"), "junction");
  for (const [, name, text] of read("docs/your-kernel.md").matchAll(/```js\n\/\/ (\S+)\n([^`]*)/g))
    writeFileSync(join(folder, name!), text!);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}

export function hearsay(folder: string, line: string): Promise<Outcome> {
  return hearsayHere(line.split(" "), folder);
}

export async function recordOf(folder: string, flags: string): Promise<RunRecord> {
  const { code, stdout, stderr } = await hearsay(
    folder,
    `run replica-sync ${flags} --json --no-report`,
  );
  expect(code, stderr).toBe(0);
  return upgradeRun(recordSchema.parse(JSON.parse(stdout)));
}

export const meanIn = ({ arms }: RunRecord, name: string): number | null =>
  arms[0]!.summary[name]!.mean;
export const digestsOf = ({ arms }: RunRecord): string[] =>
  arms.flatMap(({ trials }) => trials.map(({ digest }) => digest));

/** An exact set for each node. */
export const EXACT = `let sets = [];
export function create(nodes) { sets = Array.from({ length: nodes }, () => new Set()); }
export const has = (node, id) => sets[node].has(id);
export const addUnseen = (node, id) => !sets[node].has(id) && Boolean(sets[node].add(id));
`;
