/** `hearsay validate`: flags and help. The work is in validation.ts. */
import type { ValidateFlags } from "./validation.js";
import { RECORD_FLAGS, type CommandDefinition } from "../frame/command.js";

const HELP = `
SOURCE is the name of a source, or a part of the name. The default is all
sources. The source "reductions" compares models that track only some nodes
with exact runs.

A strict case fails outside its tolerance. An approximate case is "off" outside
its tolerance, and fails outside three times the tolerance. A case is "open"
when it has so few runs that even half the published value would pass. A failed
case gives exit code 1.

Examples:
  hearsay validate --quick
  hearsay validate pittel
  hearsay validate reductions
  hearsay validate bloom --full --json > bloom.json
`;

export const validateCommand: CommandDefinition = {
  name: "validate",
  summary: "reproduce published figures",
  description: "Reproduce published figures. Print expected and measured values, and a verdict.",
  flags: (command) =>
    command
      .argument("[source]", "a source or part of its name (default: all)", "")
      .option("--quick", "few runs, small sizes: under a minute")
      .option("--full", "as many runs as the tolerances need, sizes up to 1e8"),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, source: string, flags: ValidateFlags) =>
    (await import("./validation.js")).runValidation(source, flags, context),
};
