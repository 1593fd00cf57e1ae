/** Checks out a commit of a local repository into another folder, together with its submodules. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { checkOut } from "./clone.js";
import { git, gitList } from "../../project/git.js";

/**
 * Makes `target` a checkout of the repository in the folder `local`, with its submodules.
 * @returns the paths of submodules that could not be checked out. That is no error, as benchmarks may not need them.
 */
export async function cloneAt(local: string, target: string, commit: string): Promise<string[]> {
  await checkOut(local, target, commit);
  return checkOutSubmodules(local, target);
}

/** @returns the paths of submodules that could not be checked out */
async function checkOutSubmodules(local: string, target: string): Promise<string[]> {
  if (!existsSync(join(target, ".gitmodules"))) return [];
  const failedPaths: string[] = [];
  for (const entry of await gitList(target, ["ls-tree", "-r", "-z", "HEAD"])) {
    // Mode 160000 marks a submodule.
    const [, commit, path] = /^160000 commit (\w+)\t(.*)$/s.exec(entry) ?? [];
    if (commit === undefined || path === undefined) continue;
    try {
      const failedInside = await cloneAt(join(local, path), join(target, path), commit);
      failedPaths.push(...failedInside.map((each) => `${path}/${each}`));
    } catch {
      // The local repository lacks the submodule or that commit of it, so let git clone the submodule from its URL.
      await rm(join(target, path), { recursive: true, force: true });
      const update = ["submodule", "update", "--init", "--recursive", "--", path];
      await git(target, update).catch(() => failedPaths.push(path));
    }
  }
  return failedPaths;
}
