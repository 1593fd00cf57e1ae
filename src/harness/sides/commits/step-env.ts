/** Builds the environment for a commit's install and build, which must not change the user's files. */
import fs, { existsSync } from "node:fs";
import { delimiter, join, resolve, sep } from "node:path";
import { isolatedEnv } from "../../../shared/git-env.js";
import { isFile, isFolder } from "../../../shared/paths.js";
import type { CommitSide } from "./side.js";
import { isIn, realPath, statsOf } from "../../project/disk.js";
import type { CopiedTree } from "../copies/origins.js";
import { isProgram } from "../copies/tree.js";
import { redirectValue, SYSTEM_VARIABLE } from "../copies/variables.js";
import { below } from "../../project/folder.js";
import { PACKAGES } from "../../project/manifests.js";

/** CI jobs keep the package manager's cache in the checkout. No benchmark needs a copy of it. */
const MANAGER_SETTING = /^(npm|pnpm|yarn|bun)_/i;

export interface StepEnv {
  readonly env: NodeJS.ProcessEnv;
  /** Variables that pointed to a folder found only in the user's checkout. They now point to an empty folder. */
  readonly emptied: readonly string[];
}

/**
 * Each path into the checkout, in any variable, becomes the same path in the commit's folder. If only the checkout has it:
 * - A folder is created empty, since it may hold the user's build. One in node_modules is left for the install to create.
 * - A plain file, such as a certificate, is copied.
 * - A program or a special file keeps its path. So does any file in node_modules, which an install would remove.
 */
export async function stepEnv(side: CommitSide): Promise<StepEnv> {
  const emptied = new Set<string>();
  const files: string[] = [];
  const folders: string[] = [];
  const prepare = (name: string, { original, copy }: CopiedTree): boolean => {
    if (below(side.repository, original)?.split(sep).includes(PACKAGES)) return !isFile(original);
    if (statsOf(copy) !== undefined || !existsSync(original)) return true;
    if (isFolder(original)) {
      fs.mkdirSync(copy, { recursive: true });
      emptied.add(name);
      if (!SYSTEM_VARIABLE.test(name) && !MANAGER_SETTING.test(name)) folders.push(original);
      return true;
    }
    if (!isFile(original) || isProgram(realPath(original))) return false;
    files.push(original);
    return true;
  };
  // An install script may write git hooks, so it gets a hooks folder of its own.
  const env = isolatedEnv(process.env, join(side.scratch, "hooks"));
  for (const [name, value = ""] of Object.entries(env)) {
    if (/^PATH$/i.test(name)) env[name] = searchPathForCommit(value, side);
    else env[name] = redirectValue(value, side, (path) => prepare(name, path));
  }
  // In a shared folder, Cargo would take both commits and the user's checkout for one crate.
  for (const name of ["CARGO_TARGET_DIR", "CARGO_BUILD_TARGET_DIR", "CARGO_BUILD_BUILD_DIR"]) {
    const value = env[name] ?? "";
    // A value may begin with a template, such as {cargo-cache-home}.
    if (value.startsWith("{") || !isIn(side.root, resolve(side.root, value)))
      env[name] = join(side.root, "target");
  }
  await side.provide(files);
  for (const folder of folders) side.withhold(folder);
  // pnpm and Yarn must copy packages, because hard links would share files with the user's node_modules.
  const pnpm = {
    // pnpm 11 ignores the value "clone-or-copy" in this variable.
    package_import_method: "copy",
    enable_global_virtual_store: "false",
    verify_deps_before_run: "false",
    ...pnpmStore(side.repository),
  };
  for (const [name, value] of Object.entries(pnpm)) {
    // Up to version 10, pnpm reads the variables that start with npm_config_.
    Object.assign(env, { [`npm_config_${name}`]: value, [`pnpm_config_${name}`]: value });
  }
  return { env: { ...env, YARN_NM_MODE: "classic" }, emptied: [...emptied] };
}

/**
 * The new value of PATH. Each folder of the checkout is preceded by the same folder of the commit. The checkout's
 * folder stays in the list, because the package manager itself may be installed only there.
 */
function searchPathForCommit(searchPath: string, side: CommitSide): string {
  const paths = searchPath.split(delimiter).flatMap((path) => [redirectValue(path, side), path]);
  return [...new Set(paths)].join(delimiter);
}

/**
 * Reuses the user's pnpm store. pnpm has one store per file system, so the temporary folder might otherwise get an empty
 * one.
 */
function pnpmStore(repository: string): { store_dir?: string } {
  const file = join(repository, PACKAGES, ".modules.yaml");
  const text = existsSync(file) ? fs.readFileSync(file, "utf8") : "";
  // The line `storeDir: /home/me/store/v10` gives "/home/me/store". Its JSON form, with quotes, matches too.
  const store = /^\s*"?storeDir"?: "?(.+?)[\\/]+v\d+"?,?$/m.exec(text)?.[1];
  if (store === undefined) return {};
  const isInCheckout = below(repository, store) !== null;
  return isInCheckout ? {} : { store_dir: store };
}
