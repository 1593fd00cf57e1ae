/** Recognises a parameter of a protocol that was typed as a flag, such as `--fanout 3`. */
import type { Command } from "commander";
import { findProtocol, protocols } from "../../protocols/registry.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";

/**
 * @param args the command line, in which commander found an unknown option
 * @returns the error that names `--set`; undefined if the option is not a parameter, or the command
 * has no `--set`
 */
export function parameterHint(
  program: Command,
  [name, ...args]: readonly string[],
): InputError | undefined {
  const command = program.commands.find((each) => each.name() === name);
  const known = command?.options.map(({ long }) => long) ?? [];
  const at = args.findIndex((arg) => arg.startsWith("--") && !known.includes(arg.split("=")[0]));
  if (at < 0 || !known.includes("--set")) return undefined;
  const [flag = "", inline] = args[at]!.split(/=(.*)/s);
  const normalised = (word: string): string => word.replaceAll(/[-_]/g, "").toLowerCase();
  // Unless the first argument names a protocol, it is not known yet, so check the parameters of all protocols.
  const named = findProtocol(args[0] ?? "");
  const parameter = (named === undefined ? protocols : [named])
    .flatMap(({ parameters }) => Object.keys(parameters))
    .find((each) => normalised(each) === normalised(flag));
  if (parameter === undefined) return undefined;
  const value = inline ?? args[at + 1] ?? "";
  const typed = /^\w[\w.,%/-]{0,40}$/.test(value) ? value : "VALUE";
  return new InputError(`unknown option ${shown(flag)}; did you mean --set ${parameter}=${typed}?`);
}
