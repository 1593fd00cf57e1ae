/** Copies of HEAD, each built in a folder of its own, for the studies beside this file. */
import { execFileSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { root } from "../built.ts";
import { isolatedEnv } from "../../src/shared/git-env.ts";

/** @param change is called with the copy's folder before it is built */
export function builtCopy(folder: string, name: string, change?: (copy: string) => void): string {
  const copy = join(folder, name);
  execFileSync("git", ["clone", "--quiet", root, copy], { env: isolatedEnv() });
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"), "dir");
  change?.(copy);
  const build = ["tools/build/build.mjs", "--force", "--for-measuring"];
  execFileSync(process.execPath, build, { cwd: copy, env: isolatedEnv(), stdio: "ignore" });
  return copy;
}
