/** `hearsay tune`: flags and help; the work is in run-tune.ts, loaded when it is needed. */
import { QUEUE_FLAG } from "../run/options.js";
import { Option, type Command } from "commander";
import { addScenarioFlags, type TuneFlags } from "../run/options.js";
import { timeOf } from "../terminal/time-flag.js";

const HELP = `
Settings are searched that have a range (--set fanout=1..8); without ranges,
parameters for which the protocol knows good values. The search ends when the
choice is sure, or after --budget.

Exit code: 0 with a choice, 1 when no setting meets all goals, 3 when the
budget was too short to find one; with --strict also when it was too short to
rule out a cheaper one.

Examples:
  hearsay tune push --set fanout=1..9 --goal "coverage >= 1" --least redundancy
  hearsay tune consul-lan --goal "allKnow <= 9 s" --least bytesPerNode
`;

/** @param args the command line, which enters the record */
export function addTuneCommand(
  program: Command,
  args: readonly string[],
  finish: (code: number) => void,
): void {
  const command = program
    .command("tune")
    .summary("find the cheapest settings that meet your goals")
    .description("Find the settings that meet all goals and are best in one measure.")
    .argument("<scenario>", "built-in scenario, protocol or scenario file")
    .requiredOption("--least <measure>", "what is to be as low as possible (or high)")
    .addOption(
      new Option("--budget <time>", "end within this time, e.g. 90s")
        .argParser(timeOf("--budget"))
        .default(300_000, "5m"),
    );
  addScenarioFlags(command)
    .option("-o, --out <folder>", "where the record goes", "reports")
    .option(QUEUE_FLAG, "play on the runners of this queue: postgres://USER@HOST/DB")
    .option("--no-report", "write no HTML report")
    .option("--strict", "exit 3 when a cheaper setting is undecided")
    .option("--json", "print the record as JSON, and nothing else, on stdout")
    .option("--quiet", "no progress, no summary")
    .addHelpText("after", HELP)
    .action(async (scenario: string, flags: TuneFlags) => {
      const { runTune } = await import("./tune.js");
      finish(await runTune(scenario, flags, args));
    });
}
