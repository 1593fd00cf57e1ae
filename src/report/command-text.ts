/** Builds and parses the command lines that records and reports show for reproducing a run. */

import { mayHavePassword } from "../shared/postgres/address.js";
import { shellWord, shellWords } from "../shared/shell.js";

/** Stands for a value that may be secret. */
const HIDDEN = "…";
/** A call of a package script, also in another folder: `npm run build` or `(cd packages/a && yarn build)`. */
const SCRIPT_CALL =
  /^(\(?cd [\w@./-]+|(npm( --force)?|pnpm|yarn|bun)( run( --if-present)?)? \w[\w:.-]*\)?)$/;

/** Whether a build only calls package scripts. Any other shell text may hold a token, in a form that no list covers. */
function isPublicBuild(line: string): boolean {
  return line.split("&&").every((command) => SCRIPT_CALL.test(command.trim()));
}

/**
 * Joins arguments, quoting them for this system's shell. Drops --queue, because a single machine gives the same
 * results. Hides a --build that is not public, and any other value that may contain a password.
 */
export function commandText(args: readonly string[]): string {
  const quoted = withoutFlag(args, "--queue").map((arg, index, all) => {
    const prefix = /^--[\w-]+=/.exec(arg)?.[0] ?? "";
    if (all[index - 1] === "--build") return shellWord(isPublicBuild(arg) ? arg : HIDDEN);
    const isHidden =
      prefix === "--build=" ? !isPublicBuild(arg.slice(prefix.length)) : mayHavePassword(arg);
    return shellWord(isHidden ? prefix + HIDDEN : arg);
  });
  return ["hearsay", ...quoted].join(" ");
}

/** The command with a build from the project's scripts. That may include the given --build, which stays hidden. */
export function commandWithOtherBuild(args: readonly string[], line: string): string {
  const given = flagsOf(args, ["--build"])
    .at(-1)
    ?.replace(/^--build=/, "");
  const shownLine = given && !isPublicBuild(given) ? line.replaceAll(given, HIDDEN) : line;
  const others = withoutFlag(args, "--build").filter((arg) => arg !== "--no-build");
  return `${commandText(others)} --build ${shellWord(mayHavePassword(shownLine) ? HIDDEN : shownLine)}`;
}

/**
 * The arguments of a gate, for a reader in another clone or at a later time. There "HEAD^1" or "main" is another commit.
 * @param isAncestor whether the head has the base. A job measures a merge with the target branch, while the author's
 *   branch may have left that earlier. "HASH...HEAD" is the change's base in both places.
 */
export function withBaseHash(args: readonly string[], base: string, isAncestor: boolean): string[] {
  const [command = "", ...others] = withoutFlag(args, "--base");
  // Without --base, the head is the working tree.
  const needsEdits = others.length === args.length - 1 && !others.includes("--edits");
  const name = base.slice(0, 12) + (isAncestor ? "...HEAD" : "");
  return [command, "--base", name, ...(needsEdits ? ["--edits"] : []), ...others];
}

function withoutFlag(args: readonly string[], name: string): string[] {
  return args.filter((arg, index) => arg.split("=", 1)[0] !== name && args[index - 1] !== name);
}

/** Parses the output of `commandText` back into arguments. */
export function argumentsOf(text: string): string[] {
  return shellWords(text).slice(1);
}

/** The named flags with their values, as they were given. */
export function flagsOf(args: readonly string[], names: readonly string[]): string[] {
  return args.flatMap((arg, index) => {
    if (names.includes(arg)) return args.slice(index, index + 2);
    return names.some((name) => arg.startsWith(`${name}=`)) ? [arg] : [];
  });
}
