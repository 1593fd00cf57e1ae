/** The names that the history job uses in git, and the advice for a clone that has its branch. */
import { existsSync } from "node:fs";
import { git, gitList } from "../../harness/project/git.js";
import { InputError } from "../../shared/errors.js";
import { isServer } from "../../shared/postgres/address.js";
import { shellWord } from "../../shared/shell.js";

/** The tag with which a team keeps the reference of its job in place. */
export const REFERENCE_TAG = "hearsay-reference";
/** The file in --out that has the job's warning, as a workflow command of GitHub. */
export const ANNOTATION_FILE = "annotation.txt";

/** "hearsay", or "hearsay-packages-a" for the package in that folder of a repository. */
export function jobName(folder: string): string {
  return ["hearsay", ...(folder.toLowerCase().match(/[\p{L}\d]+/gu) ?? [])].join("-");
}

/** @throws InputError with the command that checks the job's branch out, if the store is missing but the branch is there */
export async function refuseIfOnBranch(store: string): Promise<void> {
  if (store === "" || isServer(store) || existsSync(store)) return;
  const [branch] = await git(process.cwd(), ["rev-parse", "--show-prefix"])
    .then((folder) => `refs/remotes/*/${jobName(folder)}-history`)
    .then((refs) => gitList(process.cwd(), ["for-each-ref", "--format=%(refname:short)", refs]))
    .catch(() => []);
  if (branch === undefined) return;
  const command = `git worktree add --force --detach ${shellWord(store)} ${shellWord(branch)}`;
  throw new InputError(`the history is on a branch. To read it, run: ${command}`);
}
