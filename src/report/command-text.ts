/** Builds and parses the command lines that records and reports show for reproducing a run. */

import { mayHavePassword } from "../shared/postgres/address.js";
import { shellWord, shellWords } from "../shared/shell.js";

/**
 * Joins arguments, quoting them for this system's shell. Drops --queue, because a single machine gives the same
 * results. Redacts any value that may contain a password, such as a --build command.
 */
export function commandText(args: readonly string[]): string {
  const quoted = args
    .filter((arg, index) => !/^--queue(=|$)/.test(arg) && args[index - 1] !== "--queue")
    .map((arg) => (mayHavePassword(arg) ? `${/^--[\w-]+=/.exec(arg)?.[0] ?? ""}…` : arg))
    .map((arg) => shellWord(arg));
  return ["hearsay", ...quoted].join(" ");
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
