/** `hearsay history`: flags and help. The work is in history.ts and measure.ts. */
import { buildFlag, countFlag, timingFlags, ownBenchesFlag, TIMING_GROUPS } from "../gate/flags.js";
import type { StoreFlags, TrendFlags } from "./history.js";
import type { MeasureFlags } from "./session.js";
import { storeFlag } from "./store-flag.js";
import { RECORD_FLAGS, type CommandDefinition } from "../frame/command.js";
import { numberFlag } from "../frame/flags.js";

const LAST = { min: 1, max: 1000, integer: true };

const HELP = `
A history is an append-only folder of records with an index, or a PostgreSQL
database (npm install pg). Each commit is compared with a pinned reference
build, so trends stay comparable when the machine changes.

Examples:
  hearsay history measure --last 20 --count
  hearsay history measure --reference v1.0 --only merkle
  hearsay history trend -o trend.html
  hearsay history add gate.jsonl --store postgres://ci@db/hearsay
`;

const addCommand: CommandDefinition = {
  name: "add",
  summary: "add records from gate, compare, merge ...",
  description: "Add complete records. Records that are already stored are skipped.",
  flags: (command) =>
    storeFlag(command).argument("<record...>", "files written by gate, compare, merge, export ..."),
  common: ["quiet"],
  run: async (context, files: string[], flags: StoreFlags) =>
    (await import("./history.js")).runHistoryAdd(files, flags, context),
};

const listCommand: CommandDefinition = {
  name: "list",
  summary: "list the records, newest first",
  description: "List the records of the history, newest first.",
  flags: storeFlag,
  common: ["json"],
  run: async (_, flags: StoreFlags) => (await import("./history.js")).runHistoryList(flags),
};

const showCommand: CommandDefinition = {
  name: "show",
  summary: "print the verdicts of one record",
  description: "Print one record's verdicts, or the record itself.",
  flags: (command) =>
    storeFlag(command).argument("<record>", "key or id of the record, or a prefix of it"),
  common: ["json"],
  run: async (_, prefix: string, flags: StoreFlags) =>
    (await import("./history.js")).runHistoryShow(prefix, flags),
};

const exportCommand: CommandDefinition = {
  name: "export",
  summary: "print all records as JSON Lines",
  description:
    "Print all records as JSON Lines, oldest first. hearsay report and hearsay history add can read the output.",
  flags: storeFlag,
  run: async (context, flags: StoreFlags) =>
    (await import("./history.js")).runHistoryExport(flags, context),
};

const rebuildCommand: CommandDefinition = {
  name: "rebuild",
  summary: "rebuild the index from the records",
  description: "Delete the index and build it again from the records.",
  flags: storeFlag,
  run: async (_, flags: StoreFlags) => (await import("./history.js")).runHistoryRebuild(flags),
};

const trendCommand: CommandDefinition = {
  name: "trend",
  summary: "show where each benchmark's time changed",
  description: "Print each benchmark's time, its changes, and the commits that caused them.",
  flags: (command) =>
    storeFlag(command)
      .argument("[part]", "only show benchmarks whose name contains this text", "")
      .option("--ref <ref>", "the branch or commit to follow (default: HEAD)")
      .option("-o, --output <file>", "write a page with one chart per benchmark"),
  common: ["json"],
  run: async (context, part: string, flags: TrendFlags) =>
    (await import("./history.js")).runHistoryTrend(part, flags, context),
};

const measureCommand: CommandDefinition = {
  name: "measure",
  summary: "measure commits against the pinned reference",
  description:
    "Compare HEAD with the pinned reference, and add the record. With --last or a range: measure each commit that has no record, with the current benchmarks, and write trend.html.",
  flags: (command) =>
    storeFlag(ownBenchesFlag(countFlag(buildFlag(timingFlags(command)))))
      .argument("[range]", "commits, e.g. v1.0..HEAD")
      .option(
        "--last <count>",
        "measure this many recent commits of the branch",
        numberFlag("--last", LAST),
      )
      .option("--reference <ref>", "pin this commit, and keep it until anchor")
      .option("--push <before>", "in CI: measure the commits pushed since BEFORE")
      .option("--fail-on-slowdown", "with --push: exit 1 if the push is slower"),
  common: RECORD_FLAGS,
  groups: TIMING_GROUPS,
  run: async (context, range: string | undefined, flags: MeasureFlags) =>
    (await import("./measure.js")).runHistoryMeasure(range, flags, context),
};

const anchorCommand: CommandDefinition = {
  name: "anchor",
  summary: "pin a new reference",
  description: "Compare a new reference with the old one, and pin it.",
  flags: (command) =>
    storeFlag(countFlag(buildFlag(timingFlags(command)))).argument("<ref>", "the new reference"),
  common: RECORD_FLAGS,
  run: async (context, reference: string, flags: MeasureFlags) =>
    (await import("./measure.js")).runHistoryAnchor(reference, flags, context),
};

export const historyCommand: CommandDefinition = {
  name: "history",
  summary: "store results and track performance across commits",
  description:
    "Store timing records, and show how each benchmark's time changed from commit to commit.",
  help: HELP,
  commands: [
    addCommand,
    listCommand,
    showCommand,
    exportCommand,
    rebuildCommand,
    trendCommand,
    measureCommand,
    anchorCommand,
  ],
};
