/** Runs TypeScript nodes as a user does, and installs the packages of the examples in docs/nodes. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { words } from "../cli/examples.js";
import { hearsayHere } from "../cli/in-process.js";

export const EXAMPLES = join(packageRoot, "docs", "nodes");
const INSTALL_MS_MAX = 120_000;

/** The record of `hearsay run`, which must succeed. */
export async function recordOf<Result = RunRecord>(cwd: string, line: string): Promise<Result> {
  const { code, stdout, stderr } = await hearsayHere(
    ["run", ...words(line), "--json", "--no-report"],
    cwd,
  );
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout) as Result;
}

/** The values of a measure in all trials. */
export function valuesOf({ arms }: RunRecord, name: string): (number | null | undefined)[] {
  return arms[0]!.trials.map(({ metrics }) => metrics[name]);
}

/** @returns the folder node_modules, which later runs use again, or why there is none */
export function installExamples(
  source = EXAMPLES,
): { readonly modules: string } | { readonly failure: string } {
  const hash = createHash("sha256").update(readFileSync(join(source, "package-lock.json")));
  const folder = join(
    packageRoot,
    "node_modules",
    ".cache",
    `nodes-${hash.digest("hex").slice(0, 12)}`,
  );
  const modules = join(folder, "node_modules");
  if (existsSync(modules)) return { modules };
  const target = `${folder}.${process.pid}`;
  mkdirSync(target, { recursive: true });
  for (const name of ["package.json", "package-lock.json"])
    copyFileSync(join(source, name), join(target, name));
  const { status, stderr, error } = spawnSync(
    "npm ci --ignore-scripts --no-audit --no-fund --loglevel=error",
    {
      cwd: target,
      shell: true,
      encoding: "utf8",
      timeout: INSTALL_MS_MAX,
      // npm passes its own project to the scripts that it runs.
      env: { ...process.env, npm_config_local_prefix: undefined },
    },
  );
  if (status === 0) renameSync(target, folder);
  else rmSync(target, { recursive: true, force: true });
  return status === 0 ? { modules } : { failure: error?.message ?? stderr.split("\n")[0]! };
}
