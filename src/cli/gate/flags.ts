/** Flags and help of the commands that time code in pairs: compare, gate, calibrate, history and bisect. */
import type { Command } from "commander";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { FigureName } from "../../gate/figures.js";
import type { ShardChoice } from "../../gate/shards.js";
import { exportFlags } from "./exports.js";
import { numberFlag, seedFlag, timeFlag, appendFlag } from "../frame/flags.js";

const ROUNDS = { min: 2, max: 1000, integer: true };
const QUADS = { min: 1, max: 400, integer: true };
export const SHARDS_MAX = 1000;
const FLOOR = { min: 0, max: 10, unit: "%" };
const SIZE_LIMIT = { min: 0, max: 1000, unit: "%" };

export const VERDICT_HELP = `
Each row is one arm of one bench, timed in rounds of two fresh processes that
take turns block by block (ABBA or BAAB, drawn from --seed). A row is
regressed, improved, equivalent, inconclusive or advisory. Exits: 0 no
regression, 1 a confirmed one, 2 usage, 3 undecided (--strict), 4 wrong
results or a crash, 5 a bench is missing from the head (--require-all).
`;

/** What all commands have that measure in pairs. */
export function timingFlags(command: Command): Command {
  return command
    .option("--only <part>", "benches with this in their name", "")
    .option("--also <figures>", "rows besides time: usage,tails,growth", alsoFlag)
    .option("--budget <time>", "end within this time, e.g. 5m or 90s", timeFlag("--budget"))
    .option("--rounds <count>", "rounds of the first and only look", numberFlag("--rounds", ROUNDS))
    .option("--quads <count>", "quads per round", numberFlag("--quads", QUADS), 20)
    .option("--floor <percent>", "smallest change that counts", numberFlag("--floor", FLOOR), 2)
    .option("--seed <number>", "seed of all random orders", seedFlag, 1)
    .option("--smallest", "smallest size of each bench")
    .option(
      "--suite <file>",
      "benches of yours, tinybench or vitest; or a pattern, in quotes",
      appendFlag,
    );
}

/** Of commands that measure commits, not folders as they stand. */
export function buildFlag(command: Command): Command {
  return command.option("--build <line>", "builds a commit, e.g. 'npm run build'");
}

export function countFlag(command: Command): Command {
  return command.option("--count", "count the work and time nothing; --floor applies");
}

export function ownBenchesFlag(command: Command): Command {
  return command.option("--own-benches", "each commit runs its own form of a bench file");
}

/** What those have beside it that judge: their runs can be cut into shards, and their verdicts go to a CI. */
export function judgeFlags(command: Command): Command {
  return exportFlags(timingFlags(command))
    .option("--size <file>", "compare sizes of built files, e.g. 'dist/*.js'", appendFlag)
    .option("--size-limit <percent>", "growth that fails", numberFlag("--size-limit", SIZE_LIMIT))
    .option("--shard <i/n>", "measure part i of n; hearsay merge joins them", shardFlag)
    .option("--past <record...>", "records whose times make the shards equally long")
    .option("--accept <file>", "slowdowns that are accepted (hearsay.accept.yaml)")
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
