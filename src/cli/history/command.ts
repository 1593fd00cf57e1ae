/** `hearsay history`: flags and help. The work is in history.ts. */
import type { Command } from "commander";
import { buildFlag, countFlag, timingFlags, ownBenchesFlag } from "../gate/flags.js";
import type { HistoryTimingFlags, StoreFlags, TrendFlags } from "./history.js";
import { defineCommand, RECORD_FLAGS } from "../frame/command.js";
import { numberFlag } from "../frame/flags.js";

const LAST = { min: 1, max: 1000, integer: true };

const HELP = `
A history is a folder of records, append-only, with an index that is made from
them; or a PostgreSQL database (npm install pg). Each commit is measured beside
a pinned reference build, so that a trend outlives the machine it began on.

Examples:
  hearsay history measure --last 20 --count
  hearsay history measure --reference v1.0 --only merkle
  hearsay history trend -o trend.html
  hearsay history add gate.jsonl --store postgres://ci@db/hearsay
`;

const addCommand = defineCommand({
  name: "add",
  summary: "add records of gate, compare, merge ...",
  description: "Add whole records; one that is there already stays as it is.",
  flags: (command) =>
    storeFlag(command).argument("<record...>", "files written by gate, compare, calibrate, merge"),
  common: ["quiet"],
  run: async (context, files: string[], flags: StoreFlags) =>
    (await import("./history.js")).runHistoryAdd(files, flags, context),
});

const listCommand = defineCommand({
  name: "list",
  summary: "the records, newest first",
  description: "List the records of the history, newest first.",
  flags: storeFlag,
  common: ["json"],
  run: async (_, flags: StoreFlags) => (await import("./history.js")).runHistoryList(flags),
});

const showCommand = defineCommand({
  name: "show",
  summary: "the verdicts of one record",
  description: "Print one record's verdicts, or the record itself.",
  flags: (command) =>
    storeFlag(command).argument("<record>", "its key or id, or how one of them begins"),
  common: ["json"],
  run: async (_, prefix: string, flags: StoreFlags) =>
    (await import("./history.js")).runHistoryShow(prefix, flags),
});

const exportCommand = defineCommand({
  name: "export",
  summary: "all records as JSON Lines",
  description: "Print all records, oldest first, as JSON Lines: what report reads, and add.",
  flags: storeFlag,
  run: async (context, flags: StoreFlags) =>
    (await import("./history.js")).runHistoryExport(flags, context),
});

const rebuildCommand = defineCommand({
  name: "rebuild",
  summary: "make the index anew from the records",
  description: "Throw the index away and make it anew from the records.",
  flags: storeFlag,
  run: async (_, flags: StoreFlags) => (await import("./history.js")).runHistoryRebuild(flags),
});

const trendCommand = defineCommand({
  name: "trend",
  summary: "how each row's time moved, and where",
  description: "Print each row's level and its changes with the range of commits.",
  flags: (command) =>
    storeFlag(command)
      .argument("[part]", "rows with this in their name", "")
      .option("-o, --output <file>", "a page with a chart for each row"),
  common: ["json"],
  run: async (context, part: string, flags: TrendFlags) =>
    (await import("./history.js")).runHistoryTrend(part, flags, context),
});

const measureCommand = defineCommand({
  name: "measure",
  summary: "measure commits against the pinned reference",
  description:
    "Measure HEAD beside the pinned reference, and add the record. With --last or a range: measure each commit that has no record, with today's benches, and write trend.html.",
  flags: (command) =>
    storeFlag(ownBenchesFlag(countFlag(buildFlag(timingFlags(command)))))
      .argument("[range]", "commits, e.g. v1.0..HEAD")
      .option("--last <count>", "the last commits of the branch", numberFlag("--last", LAST))
      .option("--reference <ref>", "the first time: the commit to pin"),
  common: RECORD_FLAGS,
  run: async (context, range: string | undefined, flags: HistoryTimingFlags) =>
    (await import("./history.js")).runHistoryMeasure(range, flags, context),
});

const anchorCommand = defineCommand({
  name: "anchor",
  summary: "move the pinned reference, measuring old and new",
  description: "Measure a new reference beside the old one and pin it.",
  flags: (command) =>
    storeFlag(countFlag(buildFlag(timingFlags(command)))).argument("<ref>", "the new reference"),
  common: RECORD_FLAGS,
  run: async (context, reference: string, flags: HistoryTimingFlags) =>
    (await import("./history.js")).runHistoryAnchor(reference, flags, context),
});

export const historyCommand = defineCommand({
  name: "history",
  summary: "keep records; show how times moved over commits",
  description: "Keep records of measuring and show how each row's time moved, commit by commit.",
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
});

function storeFlag(command: Command): Command {
  return command.option(
    "--store <where>",
    "folder of the history, or postgres://user@host/database",
    "reports/history",
  );
}
