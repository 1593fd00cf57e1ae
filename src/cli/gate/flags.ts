/** Flags and help of the commands that time code in pairs: compare, gate, calibrate, history and bisect. */
import type { Command } from "commander";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { FigureName } from "../../gate/figures/figures.js";
import type { ShardChoice } from "../../gate/timing/shards.js";
import { exportFlags } from "./exports.js";
import { numberFlag, seedFlag, timeFlag, appendFlag } from "../frame/flags.js";

const ROUNDS = { min: 2, max: 1000, integer: true };
const QUADS = { min: 1, max: 400, integer: true };
export const SHARDS_MAX = 1000;
const FLOOR = { min: 0, max: 10, unit: "%" };
const SIZE_LIMIT = { min: 0, max: 1000, unit: "%" };

export const VERDICT_HELP = `
A row is one variant of one bench. Each round times it in two new processes,
base (A) and head (B). They take turns in quads: four blocks of calls, ABBA or
BAAB at random. The verdict is regressed, improved, equivalent, inconclusive or
advisory.

Exit codes:
  0  no regression
  1  a confirmed regression
  2  wrong usage
  3  undecided (with --strict)
  4  wrong results, or a crash
  5  the head lacks a bench (with --require-all)
`;

/** Flags of all commands that measure in pairs. */
export function timingFlags(command: Command): Command {
  command
    .option("--only <part>", "only benches with this text in their name", "")
    .option("--also <figures>", "measure more than time: usage,tails,growth", alsoFlag)
    .option("--budget <time>", "end within this time, e.g. 5m or 90s", timeFlag("--budget"))
    .option(
      "--rounds <count>",
      "run exactly this many rounds, then decide",
      numberFlag("--rounds", ROUNDS),
    )
    .option(
      "--quads <count>",
      "quads (four timed blocks) per round",
      numberFlag("--quads", QUADS),
      20,
    )
    .option("--floor <percent>", "smallest change that counts", numberFlag("--floor", FLOOR), 2)
    .option("--seed <number>", "seed of all random orders", seedFlag, 1)
    .option("--smallest", "only the smallest size of each bench")
    .option(
      "--suite <file>",
      "your benches (a file, or a pattern in quotes), or NAME.node.ts",
      appendFlag,
    );
  return nodeFlag(command);
}

export function nodeFlag(command: Command): Command {
  const help = "run your benches with this flag of Node or V8";
  return command.option("--node-flag <flag>", help, (flag: string, earlier?: string[]) =>
    appendFlag(checkNodeFlag(flag), earlier),
  );
}

/** Node decides, because its flags differ between versions. With some, such as --version, it runs no script. */
function checkNodeFlag(flag: string): string {
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  const probe = [flag, "--eval", "process.exit(7)"];
  const runs = (): boolean => spawnSync(process.execPath, probe, { timeout: 30_000 }).status === 7;
  if (flag.startsWith("--") && runs()) return flag;
  throw new InputError(
    `--node-flag must be one flag that Node accepts, such as --no-opt or --stack-size=2000, got ${shown(flag)}`,
  );
}

/** For commands that build the commits that they measure. */
export function buildFlag(command: Command): Command {
  return command.option("--build <line>", "build command, e.g. 'npm run build'");
}

export function countFlag(command: Command): Command {
  return command.option("--count", "judge by counted work; time only briefly");
}

export function ownBenchesFlag(command: Command): Command {
  return command.option("--own-benches", "each commit runs its own version of a bench file");
}

/** Flags of the commands that give verdicts: shards, and outputs for a CI. */
export function judgeFlags(command: Command): Command {
  return exportFlags(timingFlags(command))
    .option("--size <file>", "compare sizes of built files, e.g. 'dist/*.js'", appendFlag)
    .option(
      "--size-limit <percent>",
      "fail when a size grows by more than this",
      numberFlag("--size-limit", SIZE_LIMIT),
    )
    .option("--shard <i/n>", "measure part i of n; hearsay merge joins them", shardFlag)
    .option("--past <record...>", "earlier records, used to balance the shards")
    .option("--accept <file>", "file of accepted slowdowns (hearsay.accept.yaml)")
    .option("--strict", "exit 3 when a row stays inconclusive")
    .option("--require-all", "exit 5 when the head lacks a bench");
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
      `--also takes usage (memory, and CPU time or loading), tails (latency under load) and growth (with size), got ${shown(wrong)}`,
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
