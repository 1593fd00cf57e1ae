/** `hearsay merge`: flags and help. The work is in merge.ts. */
import type { MergeFlags } from "./merge.js";
import { SHARDS_MAX } from "../gate/flags.js";
import { defineCommand } from "../frame/command.js";
import { numberFlag } from "../frame/flags.js";
import { exportFlags } from "../gate/exports.js";

const SPLIT = { min: 2, max: SHARDS_MAX, integer: true };

export const mergeCommand = defineCommand({
  name: "merge",
  summary: "put the shards of a run together and judge all rows again",
  description: "Make one record of the shards of a run; exits as the run would have.",
  flags: (command) =>
    exportFlags(command)
      .argument("<part...>", "records of all shards, in any order")
      .requiredOption("-o, --output <file>", "where the whole record goes")
      .option(
        "--split <count>",
        "the other way: cut one record into parts",
        numberFlag("--split", SPLIT),
      )
      .option("--accept <file>", "slowdowns that are accepted (hearsay.accept.yaml)")
      .option("--strict", "exit 3 when a row stays inconclusive")
      .option("--require-all", "exit 5 when the head lacks a bench"),
  common: ["quiet"],
  help: "\nExamples:\n  hearsay merge shard-*.jsonl -o run.jsonl\n",
  run: async (_, files: string[], flags: MergeFlags) =>
    (await import("./merge.js")).runMerge(files, flags),
});
