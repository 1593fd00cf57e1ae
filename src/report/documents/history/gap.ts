/** Describes where a step of a trend lies: in the gap between two measured commits, which may hold many others. */
import { commandText } from "../../command-text.js";
import { plural, shortCommit } from "../../format.js";
import type { CellText } from "../../table.js";
import type { TrendBreak } from "./levels.js";

export interface Gap {
  /** The measured commits just before and just after the step. If they are the same, the code is not the cause. */
  readonly from: string;
  readonly to: string;
  /** The number of commits after `from`, up to and including `to`. Undefined if the repository cannot tell. */
  readonly commits?: number | undefined;
}

/** The first line of a commit's message, if the repository knows the commit. */
export type SubjectOf = (commit: string) => string | undefined;

export function gapOfBreak({ lastGood, firstBad, commits }: TrendBreak): Gap {
  return { from: lastGood, to: firstBad, commits };
}

/** A commit as headlines and axes show it. */
export function briefCommit(commit: string): string {
  return shortCommit(commit) === commit ? commit : commit.slice(0, 7);
}

/** The commit that caused a step, as far as it is known: "5ca42ed", "one of the 74 commits up to 5ca42ed". */
export function causeText({ from, to, commits }: Gap): string {
  if (commits === undefined) return `a commit in ${briefCommit(from)}..${briefCommit(to)}`;
  if (commits === 1) return briefCommit(to);
  return `one of the ${plural(commits, "commit")} up to ${briefCommit(to)}`;
}

/** The subject of the commit that caused a step. There is none unless the gap is known to have only one. */
export function gapSubject({ to, commits }: Gap, subjectOf: SubjectOf): string | undefined {
  return commits === 1 ? subjectOf(to) : undefined;
}

const SAME_COMMIT = ": caused by the machine or its packages, not the code";

/** Says where a step happened, for a sentence. */
export function gapText(gap: Gap, subjectOf: SubjectOf): string {
  if (gap.from === gap.to) return `within ${shortCommit(gap.to)}${SAME_COMMIT}`;
  const subject = gapSubject(gap, subjectOf);
  return `at ${causeText(gap)}${subject === undefined ? "" : ` "${subject}"`}`;
}

/** The same as a table cell. The terminal leaves out its `detail`. */
export function gapCell({ from, to, commits }: Gap): CellText {
  if (from === to) return { text: `within ${shortCommit(to)}`, detail: SAME_COMMIT };
  if (commits === 1) return shortCommit(to);
  const count = commits === undefined ? "" : ` (${commits}\u00a0commits)`;
  return `${briefCommit(from)}..${briefCommit(to)}${count}`;
}

/**
 * The command that finds the commit in a gap. `bisect` finds only slowdowns, so for a gain it measures each commit.
 * Benchmark names come from users' files, so `commandText` quotes them for the shell.
 * @returns undefined if there is nothing to find
 */
export function findCommand(
  gap: Gap,
  { benchmark, isWorse, flags }: { benchmark: string; isWorse: boolean; flags: readonly string[] },
): string | undefined {
  if (gap.from === gap.to || gap.commits === 1) return undefined;
  const from = shortCommit(gap.from);
  const to = shortCommit(gap.to);
  const command = isWorse
    ? ["bisect", benchmark, "--good", from, "--bad", to]
    : ["history", "measure", `${from}..${to}`];
  return commandText([...command, ...flags]);
}
