/** `hearsay validate`: flags and help; the work is in run-validation.ts, loaded when it is needed. */
import type { Command } from "commander";
import type { ValidateFlags } from "./validation.js";

const HELP = `
SOURCE is the name of a source or part of it; without one all are run. A hard
case that is missed ends with exit code 1. A soft case beyond its tolerance is
told as off, and fails beyond three times of it. Where half of the figure would
pass too, a case is open: more runs decide. --quick takes under a minute and
leaves out large sizes; --full takes as many runs as the tolerances ask.
The source reductions holds tracked nodes against exact runs of our own.

Examples:
  hearsay validate --quick
  hearsay validate pittel
  hearsay validate reductions
  hearsay validate bloom --full --json > bloom.json
`;

export function addValidateCommand(
  program: Command,
  args: readonly string[],
  finish: (code: number) => void,
): void {
  program
    .command("validate")
    .summary("reproduce published figures")
    .description("Run published figures as cases: expected, measured, tolerance, verdict.")
    .argument("[source]", "a source or part of its name; without it all", "")
    .option("--quick", "few runs, small sizes: under a minute")
    .option("--full", "as many runs as the tolerances ask, sizes up to 1e8")
    .option("-o, --out <folder>", "where the record and the report go", "reports")
    .option("--no-report", "write no HTML report")
    .option("--json", "print the record as JSON, and nothing else, on stdout")
    .option("--quiet", "no progress, no table")
    .addHelpText("after", HELP)
    .action(async (source: string, flags: ValidateFlags) => {
      const { runValidation } = await import("./validation.js");
      finish(await runValidation(source, flags, args));
    });
}
