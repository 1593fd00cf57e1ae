/** `hearsay tune`: flags and help. The work is in tune.ts. */
import { QUEUE_FLAG, timeFlag } from "../frame/flags.js";
import { Option } from "commander";
import { addWorkloadFlags } from "../run/workload-flags.js";
import { addScenarioFlags, type TuneFlags } from "../run/options.js";
import { RECORD_FLAGS, type CommandDefinition } from "../frame/command.js";

const HELP = `
tune searches the settings that have a range (--set fanout=1..8). Without a
range, it searches the parameters for which the protocol suggests values. The
search ends when the choice is certain, or after --budget. When trials have a
fixed length, a total such as bytesPerNode is compared by its rate. If --least
names a time on this machine, such as elapsedMs or kernelMsDedup, the settings
are warmed up and take turns.

Exit codes:
  0  a setting was chosen
  1  no setting meets all goals
  3  the budget was too short to find a setting or, with --strict,
     too short to rule out a cheaper one

Examples:
  hearsay tune push --nodes 1000 --set fanout=1..9 --set activeRounds=1 \\
    --goal "coverage >= 99%" --least messagesPerNode
  hearsay tune consul-lan --nodes 100 --crash 17@10s --goal "allKnow <= 9 s" \\
    --least bytesPerNodeSecond
`;

export const tuneCommand: CommandDefinition = {
  name: "tune",
  summary: "find the cheapest settings that meet your goals",
  description: "Find the settings that meet all goals and optimise one measure.",
  flags: (command) =>
    addScenarioFlags(
      addWorkloadFlags(command)
        .argument("<scenario>", "built-in scenario, protocol or scenario file")
        .requiredOption(
          "--least <measure>",
          "the measure to minimise, or to maximise if higher is better",
        )
        .addOption(
          new Option("--budget <time>", "time limit, e.g. 90s")
            .argParser(timeFlag("--budget"))
            .default(300_000, "5m"),
        ),
    )
      .option(QUEUE_FLAG, "send the trials to this queue: postgres://USER@HOST/DB")
      .option("--strict", "exit 3 when a cheaper setting is undecided"),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, scenario: string, flags: TuneFlags) => {
    const { withRepeatLine } = await import("../run/failed-trial.js");
    const { runTune } = await import("./tune.js");
    // If a trial fails, the error gets a line with the command that repeats that trial.
    const printsNodeLogs = false;
    return withRepeatLine(runTune(scenario, flags, context), printsNodeLogs, context);
  },
};
