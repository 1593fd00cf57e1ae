/** `hearsay validate`: flags and help. The work is in validation.ts. */
import type { ValidateFlags } from "./validation.js";
import { defineCommand, RECORD_FLAGS } from "../frame/command.js";

const HELP = `
SOURCE is the name of a source or part of it; without one all are run. A strict
case that is missed ends with exit code 1. An approximate case is "off" beyond
its tolerance, and fails beyond three times of it. Where half of the figure
would pass too, a case is open: more runs decide. --quick takes under a minute
and leaves out large sizes; --full takes as many runs as the tolerances ask.
The source reductions holds tracked nodes against exact runs of our own.

Examples:
  hearsay validate --quick
  hearsay validate pittel
  hearsay validate reductions
  hearsay validate bloom --full --json > bloom.json
`;

export const validateCommand = defineCommand({
  name: "validate",
  summary: "reproduce published figures",
  description: "Run published figures as cases: expected, measured, tolerance, verdict.",
  flags: (command) =>
    command
      .argument("[source]", "a source or part of its name; without it all", "")
      .option("--quick", "few runs, small sizes: under a minute")
      .option("--full", "as many runs as the tolerances ask, sizes up to 1e8"),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, source: string, flags: ValidateFlags) =>
    (await import("./validation.js")).runValidation(source, flags, context),
});
