/**
 * Checks out a commit into a separate repository that borrows the user's git objects and configuration. A worktree would
 * let a build modify the user's configuration, hooks and refs, and `git clone` would miss commits of a shallow or partial
 * clone.
 */
import { existsSync } from "node:fs";
import { cp, mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { git, gitList } from "../../project/git.js";
import { fillPointers } from "./lfs.js";

/** The parts of `.git` that are copied. The objects and the configuration are only referred to. */
const COPIED_PARTS = ["info", "shallow"];
const PARTS = ["objects", "config", ...COPIED_PARTS];

/**
 * With a detached HEAD, `rm -rf previews/$(git branch --show-current)` would remove all previews.
 * Under the name of the user's branch, a build could publish another commit in its place.
 */
const BRANCH = "refs/heads/hearsay-copy";

/** @param target a folder that is empty or does not exist yet */
export async function checkOut(repository: string, target: string, commit: string): Promise<void> {
  const hash = await borrowRepository(repository, target, commit);
  // Check out through the user's repository, which has the Git LFS content and can fetch missing objects.
  const readTree = ["read-tree", "-u", "--reset", "--no-recurse-submodules", hash];
  const places = { GIT_WORK_TREE: target, GIT_INDEX_FILE: join(target, ".git", "index") };
  await git(repository, ["-c", "core.splitIndex=false", ...readTree], places);
  await fillPointers(repository, target);
}

/**
 * Creates only `target/.git`, with the commit as its HEAD.
 * @returns the hash of the commit
 */
export async function borrowRepository(
  repository: string,
  target: string,
  commit: string,
): Promise<string> {
  // git prints one line each: the commit's hash, the hash algorithm, and the path of each of PARTS.
  const args = [commit, "--show-object-format", ...PARTS.flatMap((name) => ["--git-path", name])];
  const [hash = "", format, ...paths] = await gitList(repository, ["rev-parse", ...args]);
  const [objects = "", config = "", ...copied] = paths.map((path) => resolve(repository, path));
  const gitFolder = join(target, ".git");
  await mkdir(join(gitFolder, "hooks"), { recursive: true });
  const formats = { GIT_DEFAULT_HASH: format, GIT_DEFAULT_REF_FORMAT: "files" };
  await git(target, ["init", "--quiet", "--template="], formats);
  await git(target, ["config", "include.path", config]);
  // A build may take its version from `git describe`.
  const refs = await git(repository, ["for-each-ref", "--format=%(objectname) %(refname)"]);
  await writeFile(join(gitFolder, "packed-refs"), refs);
  await writeFile(join(gitFolder, "objects", "info", "alternates"), `${objects}\n`);
  await writeFile(join(gitFolder, BRANCH), `${hash}\n`);
  await writeFile(join(gitFolder, "HEAD"), `ref: ${BRANCH}\n`);
  for (const [at, path] of copied.entries()) {
    if (existsSync(path))
      await cp(path, join(gitFolder, COPIED_PARTS[at]!), { recursive: true, dereference: true });
  }
  return hash;
}
