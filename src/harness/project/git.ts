/** Runs git. It runs no hook, and never asks for a password, because nobody may be there to answer. */
import { execFile } from "node:child_process";
import { devNull } from "node:os";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { isolatedEnv } from "../../shared/git-env.js";
import { topOf } from "./folder.js";

const run = promisify(execFile);

/**
 * No hook runs, and no signature is mixed into the output of `log` or `show`. They are passed as arguments, because git
 * before version 2.31 reads no settings from the environment.
 */
const SETTINGS = ["-c", `core.hooksPath=${devNull}`, "-c", "log.showSignature=false"];

/** Lists a folder that is ignored as a whole with a trailing slash. */
export const LIST_IGNORED = [
  "ls-files",
  "-z",
  "--others",
  "--ignored",
  "--exclude-standard",
  "--directory",
];

/**
 * Runs git in a folder.
 * @param env additional environment variables
 * @returns its standard output
 */
export async function git(
  folder: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<string> {
  const options = { cwd: folder, env: { ...envIn(folder), ...env }, maxBuffer: 2 ** 28 };
  return (await run("git", [...SETTINGS, ...args], options)).stdout;
}

/** Runs git and splits its output: at NUL characters with `-z`, otherwise into lines. */
export async function gitList(folder: string, args: readonly string[]): Promise<string[]> {
  const separator = args.includes("-z") ? "\0" : "\n";
  return (await git(folder, args)).split(separator).filter((entry) => entry !== "");
}

/**
 * The files below a folder that git tracks or would track.
 * @param paths git pathspecs; all files by default
 */
export function sourceFiles(folder: string, ...paths: readonly string[]): Promise<string[]> {
  const listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  return gitList(folder, [...listing, "--", ...paths]);
}

/**
 * The environment for git in a folder. `isolatedEnv` drops the variables that point to the user's repository, so git
 * finds the repository from the folder. If there is no `.git` at or above the folder, git cannot do that, and GIT_DIR
 * and GIT_WORK_TREE are passed on after all. Folders that hearsay creates always have a `.git`.
 */
function envIn(folder: string): NodeJS.ProcessEnv {
  const env: NodeJS.ProcessEnv = {
    ...isolatedEnv(),
    GIT_TERMINAL_PROMPT: "0",
    GIT_OPTIONAL_LOCKS: "0",
  };
  for (const name of ["GIT_DIR", "GIT_WORK_TREE"]) {
    const path = process.env[name];
    if (!path) continue;
    const hasGitFolder = topOf(folder) !== null;
    if (!hasGitFolder) env[name] = resolve(path);
  }
  return env;
}
