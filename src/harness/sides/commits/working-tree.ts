/** Edits that are not committed. They are copied into a checkout of HEAD, so the user's folder and git stay as they are. */
import { existsSync } from "node:fs";
import { cp, lstat, rm } from "node:fs/promises";
import { join } from "node:path";
import { git, gitList } from "../../project/git.js";
import { cloneAt } from "./submodules.js";

export interface Edit {
  /** Below the top folder of the repository. */
  readonly path: string;
  /** Whether git tracks the file. */
  readonly isTracked: boolean;
}

/** Changed, removed and new files of the whole repository, without ignored files and packages. */
export async function editsOf(folder: string): Promise<readonly Edit[]> {
  const status = ["status", "--porcelain=v1", "-z", "--untracked-files=all", "--no-renames"];
  // Each entry is "XY PATH", where the status XY is "??" for an untracked file.
  return (await gitList(folder, status))
    .map((entry) => ({ path: entry.slice(3), isTracked: !entry.startsWith("??") }))
    .filter(({ path }) => !path.split("/").includes("node_modules"));
}

/**
 * @param root a checkout of the HEAD of `repository`
 * @param isResult gets the absolute path of a new file. A result stays behind, or it would count as the head's change.
 */
export async function copyEdits(
  repository: string,
  root: string,
  isResult?: (file: string) => boolean,
): Promise<void> {
  const edits = (await editsOf(repository)).filter(
    ({ path, isTracked }) => isTracked || !isResult?.(join(repository, path)),
  );
  // All are removed first, because a file may have become a folder.
  for (const { path } of edits) await rm(join(root, path), { recursive: true, force: true });
  for (const { path } of edits) {
    const from = join(repository, path);
    const to = join(root, path);
    const stats = await lstat(from).catch(() => null);
    if (stats === null) continue;
    if (!stats.isDirectory()) await cp(from, to, { verbatimSymlinks: true });
    else if (existsSync(join(from, ".git"))) await copyRepository(from, to);
  }
}

/** Copies a submodule or other nested repository: its HEAD, then its own edits. */
async function copyRepository(from: string, to: string): Promise<void> {
  const head = await git(from, ["rev-parse", "--verify", "HEAD"]).catch(() => null);
  if (head !== null) await cloneAt(from, to, head.trim());
  await copyEdits(from, to);
}
