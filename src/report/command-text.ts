/**
 * Command lines that repeat a run: the one that its record stores, and those that a page proposes.
 */

import { mayHavePassword } from "../shared/postgres/address.js";
import { shellWord, shellWords } from "../shared/shell.js";

/**
 * Joins arguments, quoted for this system's shell where needed. A queue is left out: one machine
 * gives the same results. So is the text of any value that may contain a password, such as a line
 * for --build.
 */
export function commandText(args: readonly string[]): string {
  const quoted = args
    .filter((arg, index) => !/^--queue(=|$)/.test(arg) && args[index - 1] !== "--queue")
    .map((arg) => (mayHavePassword(arg) ? `${/^--[\w-]+=/.exec(arg)?.[0] ?? ""}…` : arg))
    .map((arg) => shellWord(arg));
  return ["hearsay", ...quoted].join(" ");
}

/** @returns the arguments that made a line of `commandText` */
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
