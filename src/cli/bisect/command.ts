/** `hearsay bisect`: flags and help. The work is in bisect.ts. */
import type { BisectFlags } from "./bisect.js";
import { defineCommand, RECORD_FLAGS } from "../frame/command.js";
import { buildFlag, countFlag, timingFlags, ownBenchesFlag } from "../gate/flags.js";

const HELP = `
Each step measures a commit between the last good and the first bad one, beside
the last good one, until that row is regressed or equivalent. Commits that do
not build or load, or lack the row, are skipped. Exits: 0 found, 1 it is not
slower at --bad, 3 the range cannot be made smaller.

Examples:
  hearsay bisect random/raw-words/wasm --good v1.0 --bad HEAD
  hearsay bisect parse/long --good v1.0 --bad HEAD --count
  hearsay bisect "size/dist/hearsay.wasm raw" --good v1.0 --bad HEAD
`;

export const bisectCommand = defineCommand({
  name: "bisect",
  summary: "find the commit that made one row slower",
  description: "Measure one row between two commits until one commit is left.",
  flags: (command) =>
    ownBenchesFlag(countFlag(buildFlag(timingFlags(command))))
      .argument("<row>", "row of a record, whole")
      .requiredOption("--good <ref>", "a commit where it was fast")
      .requiredOption("--bad <ref>", "a later one where it is slow"),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, row: string, flags: BisectFlags) =>
    (await import("./bisect.js")).runBisect(row, flags, context),
});
