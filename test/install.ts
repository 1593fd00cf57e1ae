/** Installs packages that only some slow tests need. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { packageRoot } from "../src/shared/artifacts.js";
import { HANG_MS } from "./time-limits.js";

/**
 * @param project a folder with a lockfile
 * @returns the folder node_modules, which later runs use again, or why there is none
 */
export function installLocked(
  project: string,
): { readonly modules: string } | { readonly failure: string } {
  const hash = createHash("sha256").update(readFileSync(join(project, "package-lock.json")));
  const folder = join(
    packageRoot,
    "node_modules",
    ".cache",
    `${basename(project)}-${hash.digest("hex").slice(0, 12)}`,
  );
  const modules = join(folder, "node_modules");
  if (existsSync(modules)) return { modules };
  const target = `${folder}.${process.pid}`;
  mkdirSync(target, { recursive: true });
  for (const name of ["package.json", "package-lock.json"])
    copyFileSync(join(project, name), join(target, name));
  const { status, stderr, error } = spawnSync(
    "npm ci --ignore-scripts --no-audit --no-fund --loglevel=error",
    {
      cwd: target,
      shell: true,
      encoding: "utf8",
      timeout: HANG_MS,
      // npm passes its own project to the scripts that it runs.
      env: { ...process.env, npm_config_local_prefix: undefined },
    },
  );
  if (status === 0) renameSync(target, folder);
  else rmSync(target, { recursive: true, force: true });
  return status === 0 ? { modules } : { failure: error?.message ?? stderr.split("\n")[0]! };
}
