/**
 * Removes database URLs from a command line before anything reads it. Messages, stacks and records
 * are made from the rest, so they cannot contain a password, whatever is wrong with the line.
 */
import type { Command } from "commander";
import {
  HIDDEN_ADDRESS,
  isAddress,
  isServer,
  mayHavePassword,
} from "../../shared/postgres/address.js";

export interface HiddenAddresses {
  /** The arguments, with a placeholder for each URL. */
  readonly args: readonly string[];
  /** Gives a command the real values of its --queue and --store, after its line is parsed. */
  readonly restore: (command: Command) => void;
}

export function hideAddresses(originalArgs: readonly string[]): HiddenAddresses {
  const addressByFlag = new Map<string, string>();
  const args = originalArgs.map((arg, index) => {
    // "--flag=" for the form --flag=value. Otherwise the flag is the previous argument.
    const flagPrefix = /^--[\w-]+=/.exec(arg)?.[0] ?? "";
    const flag = flagPrefix === "" ? (originalArgs[index - 1] ?? "") : flagPrefix.slice(0, -1);
    const value = arg.slice(flagPrefix.length);
    if (!mustHide(flag, value)) return arg;
    addressByFlag.set(flag, value);
    return flagPrefix + HIDDEN_ADDRESS;
  });
  const restore = (command: Command): void => {
    for (const name of ["queue", "store"]) {
      const address = addressByFlag.get(`--${name}`);
      if (command.getOptionValue(name) === HIDDEN_ADDRESS) command.setOptionValue(name, address);
    }
  };
  return { args, restore };
}

function mustHide(flag: string, value: string): boolean {
  if (flag === "--queue") return true;
  if (flag === "--store") return isServer(value);
  // These flags take free text, such as a variable for the build, which must reach the command unchanged.
  // commandText() keeps any URL in them out of records.
  if (flag === "--build" || flag === "--set") return false;
  // Also hide a URL that follows a mistyped flag, or no flag at all.
  return isAddress(value) && mayHavePassword(value);
}
