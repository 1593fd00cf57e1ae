/**
 * The commit that git is about to make, for a gate in a commit hook. The working tree may differ from it: edits may be
 * unstaged, and `git commit FILE` takes only that file.
 */
import { copyFile, mkdtempDisposable, realpath } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { git, gitList } from "../../project/git.js";

/** `git commit-tree` needs an author, and the user may have configured none. */
const IDENTITY = {
  GIT_AUTHOR_NAME: "hearsay",
  GIT_AUTHOR_EMAIL: "hearsay@localhost",
  GIT_COMMITTER_NAME: "hearsay",
  GIT_COMMITTER_EMAIL: "hearsay@localhost",
};

export interface Staged {
  /** Null for the first commit of a branch. */
  readonly parent: string | null;
  /** No branch has this commit, so git removes it at a later garbage collection. It is `parent` if nothing is staged. */
  readonly commit: string;
}

/** @returns null outside a commit hook of this repository */
export async function stagedCommit(folder: string): Promise<Staged | null> {
  const index = await indexOfHook(folder);
  if (index === null) return null;
  const gitOutput = async (args: readonly string[], env?: NodeJS.ProcessEnv): Promise<string> =>
    (await git(folder, args, env)).trim();
  await using scratch = await mkdtempDisposable(join(tmpdir(), "hearsay-index-"));
  // write-tree also writes to the index, so it gets a copy.
  const copy = join(scratch.path, "index");
  await copyFile(index, copy);
  const tree = await gitOutput(["write-tree"], { GIT_INDEX_FILE: copy });
  const parent = await gitOutput(["rev-parse", "--verify", "HEAD"]).catch(() => null);
  if (parent !== null && tree === (await gitOutput(["rev-parse", "HEAD^{tree}"]))) {
    return { parent, commit: parent };
  }
  const parents = parent === null ? [] : ["-p", parent];
  const args = ["commit-tree", "--no-gpg-sign", ...parents, "-m", "staged changes", tree];
  return { parent, commit: await gitOutput(args, IDENTITY) };
}

/**
 * The index file that git gave a commit hook, or null if it is not from the repository of `folder`. A relative path
 * starts at the top folder, where git starts hooks, even if the hook has since changed directory.
 */
async function indexOfHook(folder: string): Promise<string | null> {
  const indexVariable = process.env["GIT_INDEX_FILE"];
  if (!indexVariable) return null;
  try {
    const revParseArgs = ["rev-parse", "--show-toplevel", "--absolute-git-dir"];
    const [top = "", gitFolder = ""] = await gitList(folder, revParseArgs);
    const index = await realpath(resolve(top, indexVariable));
    return dirname(index) === (await realpath(gitFolder)) ? index : null;
  } catch {
    // There is no repository, or the index is not one of its files.
    return null;
  }
}
