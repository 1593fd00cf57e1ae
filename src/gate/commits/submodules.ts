/** Checks out the submodules of a commit's folder. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { checkOut } from "./clone.js";
import { git, gitList } from "./git.js";

/**
 * A submodule is cloned from the user's checkout if that has the commit, else from its URL.
 * @returns the paths of submodules that could not be checked out. The benchmarks may not need them.
 */
async function fillSubmodules(repository: string, root: string): Promise<string[]> {
  if (!existsSync(join(root, ".gitmodules"))) return [];
  const empty: string[] = [];
  for (const entry of await gitList(root, ["ls-tree", "-r", "-z", "HEAD"])) {
    // Mode 160000 marks a submodule.
    const [, commit, path] = /^160000 commit (\w+)\t(.*)$/s.exec(entry) ?? [];
    if (commit === undefined || path === undefined) continue;
    try {
      const inner = await cloneAt(join(repository, path), join(root, path), commit);
      empty.push(...inner.map((each) => `${path}/${each}`));
    } catch {
      await rm(join(root, path), { recursive: true, force: true });
      const update = ["submodule", "update", "--init", "--recursive", "--", path];
      await git(root, update).catch(() => empty.push(path));
    }
  }
  return empty;
}

/**
 * Makes `target` a checkout of a local repository, with its submodules.
 * @returns the paths of submodules that could not be checked out
 */
export async function cloneAt(local: string, target: string, commit: string): Promise<string[]> {
  await checkOut(local, target, commit);
  return fillSubmodules(local, target);
}
