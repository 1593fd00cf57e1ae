/** `hearsay compare`, `gate`, `calibrate`, `explain`: flags and help; the work is in command/. */
import type { Command } from "commander";
import { shown } from "../../shared/check.js";
import { timeOf } from "../terminal/time-flag.js";
import { InputError } from "../../shared/errors.js";
import type { FigureName } from "../../gate/figures.js";
import type { ShardChoice } from "../../gate/shards.js";
import { exportFlags, refuseExports } from "./exports.js";
import { parseNumber } from "../run/options.js";
import type { GateFlags, MeasureFlags } from "./measure.js";
import type { MergeFlags } from "../merge/merge.js";

const SEED = { min: 0, max: 2 ** 32 - 1, integer: true };
const ROUNDS = { min: 2, max: 1000, integer: true };
const QUADS = { min: 1, max: 400, integer: true };
const SHARDS_MAX = 1000;
const SPLIT = { min: 2, max: SHARDS_MAX, integer: true };
const FLOOR = { min: 0, max: 10, unit: "%" };
const SIZE_LIMIT = { min: 0, max: 1000, unit: "%" };

const HELP = `
Each row is one arm of one bench, timed in rounds of two fresh processes that
take turns block by block (ABBA or BAAB, drawn from --seed). A row is
regressed, improved, equivalent, inconclusive or advisory. Exits: 0 no
regression, 1 a confirmed one, 2 usage, 3 undecided (--strict), 4 wrong
results or a crash, 5 a bench is missing from the head (--require-all).
`;

const COMPARE_EXAMPLES = `
--also adds rows: usage (cpu, heap), tails (p50, p90, p99 from when a message
was due, at half load), growth (of time as the size doubles).

Examples:
  hearsay compare ts wasm --only random
  hearsay compare ../before . --only merkle --also tails
  hearsay compare split scan --suite bench/parse.bench.js
  hearsay compare last-week.jsonl today.jsonl
`;

type Finish = (code: number) => void;

export function addMeasureCommands(
  program: Command,
  args: readonly string[],
  finish: Finish,
): void {
  judgeFlags(program.command("compare"))
    .summary("measure two built folders, or two arms, side by side")
    .description(
      "Compare two built checkouts (A the base, B the head), two arms, or two stored results.",
    )
    .argument(
      "<A>",
      "built folder, an arm (wasm, ts), a task of --suite, a record, or results of another tool",
    )
    .argument("<B>", "the same")
    .option("--cross-class", "compare stored times of two classes of machine")
    .addHelpText("after", `${HELP}${COMPARE_EXAMPLES}`)
    .action(async (a: string, b: string, flags: MeasureFlags & { crossClass?: true }) => {
      const { isForeign } = await import("../import/files.js");
      // With --suite a name is a folder or a task, whatever else stands there.
      if (flags.suite === undefined && (isForeign(a) || isForeign(b))) {
        refuseExports(flags, "comparing results of other tools");
        const { runForeignCompare } = await import("../import/exchange.js");
        finish(runForeignCompare(a, b, flags));
        return;
      }
      const { runCompare } = await import("./measure.js");
      finish(await runCompare(a, b, flags, args));
    });
  buildFlag(judgeFlags(program.command("gate")))
    .summary("measure a commit against another; exit 1 if it is slower")
    .description("Build a base commit and HEAD side by side, measure both, judge.")
    .requiredOption("--base <ref>", "commit to compare HEAD with, e.g. main")
    .addHelpText(
      "after",
      `${HELP}\nExamples:\n  hearsay gate --base main --budget 5m\n  hearsay gate --base main --suite "bench/*.bench.js" --build "npm run build"\n`,
    )
    .action(async (flags: GateFlags) => {
      const { runGate } = await import("./measure.js");
      finish(await runGate(flags, args));
    });
  buildFlag(judgeFlags(program.command("calibrate")))
    .summary("measure HEAD against itself; write floors")
    .description("Build HEAD twice, in two folders, and keep how far equal code differs here.")
    .addHelpText(
      "after",
      "\nFloors count from the tenth run on, on one class of machine.\n\nExamples:\n  hearsay calibrate --budget 10m\n",
    )
    .action(async (flags: MeasureFlags) => {
      const { runCalibrate } = await import("./measure.js");
      finish(await runCalibrate(flags, args));
    });
  program
    .command("explain")
    .summary("the arithmetic of one verdict, from its record")
    .description("Print how a row's verdict follows from its raw quads.")
    .argument("<id>", "row, or part of its name")
    .argument("<record>", "file written by compare, gate or calibrate")
    .addHelpText("after", "\nExamples:\n  hearsay explain raw-words reports/gate-1234abcd.jsonl\n")
    .action(async (id: string, file: string) => {
      const { runExplain } = await import("./measure.js");
      finish(await runExplain(id, file));
    });
  addMergeCommand(program, finish);
}

function addMergeCommand(program: Command, finish: Finish): void {
  exportFlags(program.command("merge"))
    .summary("put the shards of a run together and judge all rows again")
    .description("Make one record of the shards of a run; exits as the run would have.")
    .argument("<part...>", "records of all shards, in any order")
    .requiredOption("-o, --output <file>", "where the whole record goes")
    .option("--split <count>", "the other way: cut one record into parts", number("--split", SPLIT))
    .option("--accept <file>", "slowdowns that are accepted (hearsay.accept.yaml)")
    .option("--strict", "exit 3 when a row stays inconclusive")
    .option("--require-all", "exit 5 when the head lacks a bench")
    .option("--quiet", "no table")
    .addHelpText("after", "\nExamples:\n  hearsay merge shard-*.jsonl -o run.jsonl\n")
    .action(async (files: string[], flags: MergeFlags) => {
      const { runMerge } = await import("../merge/merge.js");
      finish(await runMerge(files, flags));
    });
}

/** What all commands have that measure in pairs. */
export function measureFlags(command: Command): Command {
  return command
    .option("--only <part>", "benches with this in their name", "")
    .option("--also <figures>", "rows besides time: usage,tails,growth", alsoFlag)
    .option("--budget <time>", "end within this time, e.g. 5m or 90s", timeOf("--budget"))
    .option("--rounds <count>", "rounds of the first and only look", number("--rounds", ROUNDS))
    .option("--quads <count>", "quads per round", number("--quads", QUADS), 20)
    .option("--floor <percent>", "smallest change that counts", number("--floor", FLOOR), 2)
    .option("--seed <number>", "draws all orders", number("--seed", SEED), 1)
    .option("--smallest", "smallest size of each bench")
    .option(
      "--suite <file>",
      "benches of yours, tinybench or vitest; or a pattern, in quotes",
      listed,
    )
    .option("-o, --out <folder>", "where records and floors go", "reports")
    .option("--no-report", "no HTML page, the record only")
    .option("--json", "print the record, and nothing else, on stdout")
    .option("--quiet", "no progress, no table");
}

/** Of commands that measure commits, not folders as they stand. */
export function buildFlag(command: Command): Command {
  return command.option("--build <line>", "with --suite: builds a commit, e.g. 'npm run build'");
}

/** What those have beside it that judge: their runs can be cut into shards, and their verdicts go to a CI. */
function judgeFlags(command: Command): Command {
  return exportFlags(measureFlags(command))
    .option("--size <file>", "compare sizes of built files, e.g. 'dist/*.js'", listed)
    .option("--size-limit <percent>", "growth that fails", number("--size-limit", SIZE_LIMIT))
    .option("--shard <i/n>", "measure part i of n; hearsay merge joins them", shardFlag)
    .option("--past <record...>", "records whose times make the shards equally long")
    .option("--accept <file>", "slowdowns that are accepted (hearsay.accept.yaml)")
    .option("--strict", "exit 3 when a row stays inconclusive")
    .option("--require-all", "exit 5 when the head lacks a bench");
}

/** Of a flag that may be given several times. */
function listed(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}

function number(
  flag: string,
  range: { readonly min: number; readonly max: number },
): (text: string) => number {
  return (text) => parseNumber(flag, text, range);
}

const FIGURE_NAMES: readonly FigureName[] = ["usage", "tails", "growth"];

/** "tails,usage" -> both, each once. */
function alsoFlag(text: string): readonly FigureName[] {
  const names = [...new Set(text.split(","))];
  const isKnown = (name: string): name is FigureName =>
    (FIGURE_NAMES as readonly string[]).includes(name);
  const wrong = names.find((name) => !isKnown(name));
  if (wrong !== undefined) {
    throw new InputError(
      `--also takes usage (CPU time and heap), tails (latency under load) and growth (with size), got ${shown(wrong)}`,
    );
  }
  return names.filter(isKnown);
}

/** "2/3" -> the second part of three. */
function shardFlag(text: string): ShardChoice {
  const [, index, count] = /^(\d{1,4})\/(\d{1,4})$/.exec(text)?.map(Number) ?? [];
  if (
    !(index !== undefined && count !== undefined && index >= 1 && index <= count) ||
    count > SHARDS_MAX
  ) {
    throw new InputError(
      `--shard must be I/N with I from 1 to N and N up to ${SHARDS_MAX}, e.g. 1/3, got ${shown(text)}`,
    );
  }
  return { index, count };
}
