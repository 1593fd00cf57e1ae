/** Recognises an unknown flag as a protocol's parameter (`--fanout 3`), or as a word of a flag's help (`--threads`). */
import type { Command } from "commander";
import { findProtocol, protocols } from "../../protocols/registry.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";

/**
 * @param args the command line, in which commander found an unknown option
 * @returns the error that names `--set` or that flag; undefined if there is neither, or the command has no `--set`
 */
export function parameterHint(
  program: Command,
  [name, ...args]: readonly string[],
): InputError | undefined {
  const command = program.commands.find((each) => each.name() === name);
  const knownFlags = command?.options.map(({ long }) => long) ?? [];
  const unknownIndex = args.findIndex(
    (arg) => arg.startsWith("--") && !knownFlags.includes(arg.split("=")[0]),
  );
  if (unknownIndex < 0 || !knownFlags.includes("--set")) return undefined;
  const [flag = "", inlineValue] = args[unknownIndex]!.split(/=(.*)/s);
  const normalised = (word: string): string => word.replaceAll(/[-_]/g, "").toLowerCase();
  // Unless the first argument names a protocol, it is not known yet, so check the parameters of all protocols.
  const named = findProtocol(args[0] ?? "");
  const parameter = (named === undefined ? protocols : [named])
    .flatMap(({ parameters }) => Object.keys(parameters))
    .find((each) => normalised(each) === normalised(flag));
  if (parameter === undefined) return describedHint(command!, flag);
  const value = inlineValue ?? args[unknownIndex + 1] ?? "";
  // Repeat the user's value only if it is short and needs no shell quoting.
  const shownValue = /^\w[\w.,%/-]{0,40}$/.test(value) ? value : "VALUE";
  return new InputError(
    `unknown option ${shown(flag)}; did you mean --set ${parameter}=${shownValue}?`,
  );
}

function describedHint({ options }: Command, flag: string): InputError | undefined {
  // Commander has the better suggestion for an incomplete name.
  if (options.some(({ long }) => long?.startsWith(flag))) return undefined;
  const described = options.filter(({ description }) =>
    description.split(/\W+/).includes(flag.slice(2)),
  );
  if (described.length === 0 || described.length > 2) return undefined;
  const names = described.map(({ long }) => long).join(" or ");
  return new InputError(`unknown option ${shown(flag)}; did you mean ${names}?`);
}
