/** `hearsay history` and `hearsay bisect`: flags and help; the work is in command/ and measure/command/bisect.ts. */
import type { Command } from "commander";
import { checkChoice } from "../../shared/check.js";
import { buildFlag, measureFlags } from "../gate/command.js";
import type { BisectFlags } from "../bisect/bisect.js";
import type { HistoryMeasureFlags, StoreFlags, TrendFlags } from "./history.js";

const HELP = `
A history is a folder of records, append-only, with an index that is made from
them; or a PostgreSQL database (npm install pg). Each commit is measured beside
a pinned reference build, so that a trend outlives the machine it began on.

Examples:
  hearsay history measure --reference v1.0 --only merkle
  hearsay history trend -o trend.html
  hearsay history add gate.jsonl --store postgres://ci@db/hearsay
`;

const BISECT_HELP = `
Each step measures a commit between the last good and the first bad one, beside
the last good one, until that row is regressed or equivalent. Commits that do
not build or load, or lack the row, are skipped. Exits: 0 found, 1 it is not
slower at --bad, 3 the range cannot be made smaller.

Examples:
  hearsay bisect random/raw-words/wasm --good v1.0 --bad HEAD
  hearsay bisect "size/dist/hearsay.wasm raw" --good v1.0 --bad HEAD
`;

type Finish = (code: number) => void;

export function addHistoryCommands(
  program: Command,
  args: readonly string[],
  finish: Finish,
): void {
  const history = program
    .command("history")
    .summary("keep records; show how times moved over commits")
    .description("Keep records of measuring and show how each row's time moved, commit by commit.")
    .helpCommand(false)
    .addHelpText("after", HELP);
  history.allowExcessArguments().action(() => {
    const [word] = history.args;
    if (word === undefined) history.outputHelp();
    else checkChoice("history", word, names(history));
  });
  addStoredCommands(history, finish);
  addTrendCommand(history, finish);
  storeFlag(buildFlag(measureFlags(history.command("measure"))))
    .summary("measure HEAD against the pinned reference; add it")
    .description("Build HEAD and the pinned reference, measure both side by side, add the record.")
    .option("--reference <ref>", "the first time: the commit to pin")
    .action(async (flags: HistoryMeasureFlags) => {
      const { runHistoryMeasure } = await import("./history.js");
      finish(await runHistoryMeasure(flags, args));
    });
  storeFlag(buildFlag(measureFlags(history.command("anchor"))))
    .summary("move the pinned reference, measuring old and new")
    .description("Measure a new reference beside the old one and pin it.")
    .argument("<ref>", "the new reference")
    .action(async (reference: string, flags: HistoryMeasureFlags) => {
      const { runHistoryAnchor } = await import("./history.js");
      finish(await runHistoryAnchor(reference, flags, args));
    });
  buildFlag(measureFlags(program.command("bisect")))
    .summary("find the commit that made one row slower")
    .description("Measure one row between two commits until one commit is left.")
    .argument("<row>", "row of a record, whole")
    .requiredOption("--good <ref>", "a commit where it was fast")
    .requiredOption("--bad <ref>", "a later one where it is slow")
    .addHelpText("after", BISECT_HELP)
    .action(async (row: string, flags: BisectFlags) => {
      const { runBisect } = await import("../bisect/bisect.js");
      finish(await runBisect(row, flags, args));
    });
}

function names(command: Command): string[] {
  return command.commands.map((each) => each.name());
}

function addStoredCommands(history: Command, finish: Finish): void {
  storeFlag(history.command("add"))
    .summary("add records of gate, compare, merge ...")
    .description("Add whole records; one that is there already stays as it is.")
    .argument("<record...>", "files written by gate, compare, calibrate, merge")
    .option("--quiet", "say nothing")
    .action(async (files: string[], flags: StoreFlags) => {
      const { runHistoryAdd } = await import("./history.js");
      finish(await runHistoryAdd(files, flags));
    });
  storeFlag(history.command("list"))
    .summary("the records, newest first")
    .description("List the records of the history, newest first.")
    .option("--json", "as JSON")
    .action(async (flags: StoreFlags) => {
      const { runHistoryList } = await import("./history.js");
      finish(await runHistoryList(flags));
    });
  storeFlag(history.command("show"))
    .summary("the verdicts of one record")
    .description("Print one record's verdicts, or the record itself.")
    .argument("<record>", "its key or id, or how one of them begins")
    .option("--json", "the record as JSON Lines")
    .action(async (prefix: string, flags: StoreFlags) => {
      const { runHistoryShow } = await import("./history.js");
      finish(await runHistoryShow(prefix, flags));
    });
  storeFlag(history.command("export"))
    .summary("all records as JSON Lines")
    .description("Print all records, oldest first, as JSON Lines: what report reads, and add.")
    .action(async (flags: StoreFlags) => {
      const { runHistoryExport } = await import("./history.js");
      finish(await runHistoryExport(flags));
    });
  storeFlag(history.command("rebuild"))
    .summary("make the index anew from the records")
    .description("Throw the index away and make it anew from the records.")
    .action(async (flags: StoreFlags) => {
      const { runHistoryRebuild } = await import("./history.js");
      finish(await runHistoryRebuild(flags));
    });
}

function addTrendCommand(history: Command, finish: Finish): void {
  storeFlag(history.command("trend"))
    .summary("how each row's time moved, and where")
    .description("Print each row's level and its changes with the range of commits.")
    .argument("[part]", "rows with this in their name", "")
    .option("-o, --output <file>", "a page with a chart for each row")
    .option("--json", "points, levels and changes as JSON")
    .action(async (part: string, flags: TrendFlags) => {
      const { runHistoryTrend } = await import("./history.js");
      finish(await runHistoryTrend(part, flags));
    });
}

function storeFlag(command: Command): Command {
  return command.option(
    "--store <where>",
    "folder of the history, or postgres://user@host/database",
    "reports/history",
  );
}
