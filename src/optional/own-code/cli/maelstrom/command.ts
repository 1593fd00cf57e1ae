/** `hearsay maelstrom test`: Maelstrom's own flags. translate.ts turns them into those of `run`. */
import { Option, type Command } from "commander";
import { RECORD_FLAGS, type CommandDefinition } from "../../../../cli/frame/command.js";
import { appendFlag } from "../../../../cli/frame/flags.js";
import type { MaelstromFlags } from "./translate.js";

const HELP = `
The flags and their defaults are Maelstrom's. This prints the equivalent
hearsay run command, and runs it. --bin is a JavaScript or TypeScript program,
or the folder of a Go program (docs/optional/workloads.md).

Examples:
  hearsay maelstrom test -w echo --bin ./echo.js --node-count 1 --time-limit 10
  hearsay maelstrom test -w broadcast --bin ./cmd/broadcast --nemesis partition
`;

/** Maelstrom flags that are accepted but ignored: they apply only to workloads that hearsay does not have. */
const UNUSED = ["consistency-models", "key-count", "max-txn-length", "max-writes-per-key"];

function addFlags(command: Command): Command {
  command
    .argument("[args...]", "arguments for the program")
    .requiredOption("--bin <file>", "program to test")
    .option("-w, --workload <name>", "workload to run", "lin-kv")
    .option("--node-count <count>", "number of nodes (default: 5)")
    .option("--concurrency <count>", "number of clients; 3n means three per node")
    .option("--time-limit <seconds>", "duration of the workload", "60")
    .option("--rate <count>", "operations per second", "5")
    .option("--latency <ms>", "mean latency", "0")
    .option("--latency-dist <kind>", "constant, uniform or exponential", "constant")
    .option("--topology <name>", "grid, line, total, tree2, tree3 or tree4")
    .option("--nemesis <faults>", "faults to inject: partition")
    .option("--nemesis-interval <seconds>", "mean time between fault changes", "10")
    .option("--availability <share>", "required success rate: 0 to 1, or total")
    .option("--test-count <count>", "number of trials", "1")
    .option("--log-stderr", "print the nodes' log output")
    .option("--seed <number>", "random seed (not a Maelstrom flag)", "1");
  const hidden = [
    new Option("-n, --node <name>").argParser(appendFlag),
    ...["--nodes <names>", "--log-net-send", "--log-net-recv"].map((flag) => new Option(flag)),
    ...UNUSED.map((name) => new Option(`--${name} <value>`)),
  ];
  for (const option of hidden) command.addOption(option.hideHelp());
  return command;
}

const test: CommandDefinition = {
  name: "test",
  summary: "simulate one test",
  description: "Simulate a Maelstrom test, using Maelstrom's own flags.",
  flags: addFlags,
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, programArgs: string[], flags: MaelstromFlags) =>
    (await import("./run-tests.js")).runTests(flags, programArgs, context),
};

export const maelstromCommand: CommandDefinition = {
  name: "maelstrom",
  summary: "run a Maelstrom command line in the simulator",
  description: "Run Maelstrom and Gossip Glomers tests in the simulator.",
  commands: [test],
  help: HELP,
};
