/** The command that finds which commit in a gap caused a step of a trend. */
import { SIZE_PREFIX } from "../../../records/timing/record.js";
import { shellWord } from "../../../shared/shell.js";
import { commandText, flagsOf } from "../../command-text.js";
import { shortCommit } from "../../format.js";
import type { Gap } from "./gap.js";

/** A step whose commit is wanted. */
export interface Search {
  readonly gap: Gap;
  readonly benchmark: string;
  /** The key of the record that measured the end of the gap. */
  readonly key: string;
  /** Whether it is a slowdown, or the growth of a file. */
  readonly isWorse: boolean;
  /** Whether to search by counted work. Default: as that record was measured. */
  readonly isCounted?: boolean;
}

export interface SearchOptions {
  /** The arguments of the command that measured a record, given its key. */
  readonly argumentsOf?: (key: string) => readonly string[];
  /** The value of --store, unless it is the default. */
  readonly store?: string | undefined;
  /** Set for the times of another tool. No command of hearsay measured them, and none can search them. */
  readonly isUnpaired?: boolean;
}

/** The flags that decide which code runs, and how. Without them, a search would measure something else. */
const RUN_FLAGS = ["--suite", "--build", "--script", "--node-flag"];
const RUN_SWITCHES = ["--no-script", "--no-isolate", "--no-build", "--own-benches", "--smallest"];
/** The flags that choose what is measured. `bisect` takes that from the benchmark's name. */
export const CHOICE_FLAGS = ["--only", "--also", "--run"];

export function runFlagsOf(args: readonly string[]): string[] {
  return [...flagsOf(args, RUN_FLAGS), ...args.filter((arg) => RUN_SWITCHES.includes(arg))];
}

/**
 * `bisect` for a slowdown or a file that grew. Otherwise `history measure`, which measures each commit of the main line.
 * @returns undefined if neither command can narrow the gap
 */
export function findCommand(search: Search, options: SearchOptions): string | undefined {
  const { gap, benchmark, key, isWorse } = search;
  if (gap.from === gap.to || gap.commits === 1 || options.isUnpaired) return undefined;
  const args = options.argumentsOf?.(key) ?? [];
  const flags = [
    ...((search.isCounted ?? args.includes("--count")) ? ["--count"] : []),
    ...runFlagsOf(args),
  ];
  if (isWorse) {
    const ends = ["--good", shortCommit(gap.from), "--bad", shortCommit(gap.to)];
    // The name is no secret, even if it looks like an address with a login.
    const rest = commandText([...ends, ...flags]).replace(/^hearsay /, "");
    return `hearsay bisect ${shellWord(benchmark)} ${rest}`;
  }
  // `history measure` takes no --size, so it cannot measure the files that a gate was given.
  if (gap.isMerge || (benchmark.startsWith(SIZE_PREFIX) && flagsOf(args, ["--size"]).length > 0))
    return undefined;
  const range = `${shortCommit(gap.from)}..${shortCommit(gap.to)}`;
  const store = options.store === undefined ? [] : ["--store", options.store];
  const choices = flagsOf(args, CHOICE_FLAGS);
  return commandText(["history", "measure", range, ...flags, ...choices, ...store]);
}
