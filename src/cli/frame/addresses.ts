/**
 * Removes database addresses, such as postgres://user:password@host, from a command line before anything reads it.
 * Messages, stacks and records are made from the rest, so they cannot contain a password, whatever is wrong with the
 * line.
 */
import type { Command } from "commander";
import {
  HIDDEN_ADDRESS,
  isAddress,
  isServer,
  mayHavePassword,
} from "../../shared/postgres/address.js";

export interface HiddenAddresses {
  /** The arguments, with a placeholder for each address. */
  readonly args: readonly string[];
  /** Gives a command the real values of its --queue and --store, after its line is parsed. */
  readonly restore: (command: Command) => void;
}

export function hideAddresses(originalArgs: readonly string[]): HiddenAddresses {
  const addressByFlag = new Map<string, string>();
  const args: string[] = [];
  for (const [index, arg] of originalArgs.entries()) {
    const { flag, prefix, value } = splitArgument(arg, originalArgs[index - 1]);
    if (mustHide(flag, value)) {
      addressByFlag.set(flag, value);
      args.push(prefix + HIDDEN_ADDRESS);
    } else {
      args.push(arg);
    }
  }
  const restore = (command: Command): void => {
    for (const name of ["queue", "store"]) {
      const address = addressByFlag.get(`--${name}`);
      if (command.getOptionValue(name) === HIDDEN_ADDRESS) command.setOptionValue(name, address);
    }
  };
  return { args, restore };
}

/**
 * Reads an argument as the value of a flag. `prefix` is the part of the argument before the value:
 *
 *     --store=db    flag "--store", prefix "--store=", value "db"
 *     --store db    flag "--store", prefix "",         value "db"
 */
function splitArgument(
  arg: string,
  previousArg = "",
): { flag: string; prefix: string; value: string } {
  const prefix = /^--[\w-]+=/.exec(arg)?.[0];
  if (prefix === undefined) return { flag: previousArg, prefix: "", value: arg };
  return { flag: prefix.slice(0, -1), prefix, value: arg.slice(prefix.length) };
}

function mustHide(flag: string, value: string): boolean {
  if (flag === "--queue") return true;
  // --store takes either a local path or the address of a database server.
  if (flag === "--store") return isServer(value);
  // These flags take free text, such as a variable for the build, which must reach the command unchanged.
  // commandText() keeps any address in them out of records.
  if (flag === "--build" || flag === "--set") return false;
  // Also hide an address that follows a mistyped flag, or no flag at all.
  return isAddress(value) && mayHavePassword(value);
}
