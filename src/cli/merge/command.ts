/** `hearsay merge`: flags and help. The work is in merge.ts. */
import type { MergeFlags } from "./merge.js";
import { SHARDS_MAX } from "../gate/flags.js";
import { numberFlag } from "../frame/flags.js";
import { exportFlags } from "../gate/exports.js";
import type { CommandDefinition } from "../frame/command.js";

const SPLIT = { min: 2, max: SHARDS_MAX, integer: true };

export const mergeCommand: CommandDefinition = {
  name: "merge",
  summary: "merge the shards of a run and recompute the verdicts",
  description: "Merge the shards of a run into one record. Exit codes are the same as for gate.",
  flags: (command) =>
    exportFlags(command)
      .argument("<part...>", "records of all shards, in any order")
      .requiredOption("-o, --output <file>", "file for the merged record")
      .option(
        "--split <count>",
        "split one record into parts instead of merging",
        numberFlag("--split", SPLIT),
      )
      .option("--accept <file>", "file of accepted slowdowns (hearsay.accept.yaml)")
      .option("--strict", "exit 3 when a result is inconclusive")
      .option("--fail-on-suspect", "exit 3 when an undecided benchmark looks slower")
      .option("--require-all", "exit 5 when a benchmark is missing from the head"),
  common: ["quiet"],
  help: "\nExamples:\n  hearsay merge shard-*.jsonl -o run.jsonl\n",
  run: async (_, files: string[], flags: MergeFlags) =>
    (await import("./merge.js")).runMerge(files, flags),
};
