/** The headline and notes of an advice report. */
import type { AdviceRecord, Answers, Hunk, Loss } from "../../../records/advice/record.js";
import { capitalised } from "../../../shared/capital.js";
import { formatCount, formatShare } from "../../../shared/units.js";
import { listInWords } from "../../../shared/words.js";
import { causeText } from "../../causes.js";
import { formatValue, plural } from "../../format.js";

/** The name of a file by its number. Without one, pages write "file 2". */
export type FileName = (file: number) => string | undefined;

export const timeText = (ms: number | null): string =>
  ms === null ? "never" : formatValue(ms, "duration");
/** Formats the longest alarm-free pause. Null means that no pause causes an alarm. */
export const pauseText = (ms: number | null): string =>
  ms === null ? "any" : formatValue(ms, "duration");
export const rateText = (bytes: number): string => `${formatValue(bytes, "bytes")}/s`;

export function placeText({ file, line }: Pick<Hunk, "file" | "line">, nameOf: FileName): string {
  if (file === null) return "";
  const name = nameOf(file);
  return name === undefined ? `file ${file}, line ${line}` : `${name}:${line}`;
}

/** "1 of 3 zones (assumed layout)". */
export const lostText = ({ of, unit, isRead }: Loss): string =>
  `1 of ${plural(of, unit)}${isRead ? "" : " (assumed layout)"}`;

/** The mean time until an event, or null unless the event happened in every trial. */
export function meanOf({ trials }: Answers, { ms }: Answers["times"][number]): number | null {
  return ms.count < trials ? null : ms.mean;
}

/** The user's settings, and those with the change. */
export function sidesOf({
  answers,
  change,
}: AdviceRecord): (readonly [name: string, answers: Answers])[] {
  return [
    ["Your settings", answers],
    ...(change === null ? [] : [["With the change", change.answers] as const]),
  ];
}

/** The node that crashes or pauses in the trials, with its article: "the leader", "a master". */
export function victimText({ words }: AdviceRecord): string {
  return `${words.victim === "leader" ? "the" : "a"} ${words.victim}`;
}

/** The cause that prevented a failover in all trials, or undefined if there is no such cause. */
export function noFailoverText({ causes = [], trials }: Answers): string | undefined {
  const cause = causes.find((each) => each.lateMs === null && each.trials === trials);
  return cause && causeText(cause, trials);
}

/** "All nodes know 9.7 s after a node crashes." */
function crashText(record: AdviceRecord): string {
  const { answers } = record;
  const first = answers.times[0]!;
  const mean = meanOf(answers, first);
  const victim = victimText(record);
  const text =
    mean === null
      ? `after ${victim} crashes, ${first.label} in only ${first.ms.count} of ${answers.trials} trials.`
      : `${first.label} ${timeText(mean)} after ${victim} crashes.`;
  return noFailoverText(answers) ?? capitalised(text);
}

/** The headline, then the sentences that explain it. */
export function outcomeTexts(record: AdviceRecord): [headline: string, ...notes: string[]] {
  const { outcome, change, answers, searched, read } = record;
  if (answers.goals.length === 0) return [crashText(record)];
  const goals = answers.goals.length === 1 ? "the goal" : "all goals";
  if (change !== null) {
    const keys = change.keys.map(
      ({ key, from, to }) => `${key.replace(/.*\./, "")} from ${from} to ${to}`,
    );
    return [`Change ${listInWords(keys)}.`, ...certaintyTexts(record, change)];
  }
  const cause = noFailoverText(answers);
  const causes = cause === undefined ? [] : [cause];
  if (outcome === "met") return [`Your settings meet ${goals}. No change is needed.`, ...causes];
  if (outcome === "missed") {
    return [
      "Your settings miss a goal.",
      ...(cause === undefined ? ["Without --check, hearsay searches for a change."] : causes),
    ];
  }
  if (outcome === "undecided") return undecidedTexts(record, goals);
  // The remaining outcome is "impossible": no change meets the goals.
  if (cause !== undefined && searched.length === 0) return [cause, `No timer can meet ${goals}.`];
  const scope = searched.length > 1 ? "No change of one or two keys" : "No value";
  return [
    `${scope} that ${read.system} accepts meets ${goals}.`,
    `Searched: ${searched.join("; ")}.`,
  ];
}

/** Says how the change did when it was verified on new seeds, and how large its safety margin is. */
function certaintyTexts(
  { outcome }: AdviceRecord,
  { margin, answers }: NonNullable<AdviceRecord["change"]>,
): string[] {
  if (answers.seed === undefined) return [];
  const confirmed =
    outcome === "changed"
      ? "The change met the goals again on new seeds."
      : "The change missed no goal on new seeds, but there were too few trials to decide all goals. Try more --trials.";
  if (margin === undefined) return [confirmed];
  const spare =
    margin > 0
      ? `It has a margin of ${formatShare(margin)} on pauses and times.`
      : "It has no safety margin, because no value that leaves one meets the goals.";
  return [`${confirmed} ${spare}`];
}

function undecidedTexts(
  { status, undecidedBy, answers, stalls }: AdviceRecord,
  goals: string,
): [string, ...string[]] {
  if (status === "partial") return ["The search was stopped before it found a change."];
  if (undecidedBy === "seeds") {
    return [
      "No change was confirmed.",
      "Each value that the search found failed on new seeds. More --trials, or a looser goal, would help.",
    ];
  }
  if (undecidedBy === "stalls") {
    return [
      "The histogram does not show how long the longest stalls are, so no value is known to be safe.",
      "Give the durations of these stalls, for example from the log.",
    ];
  }
  if (undecidedBy === "budget" || answers.goals.some(({ state }) => state === "missed")) {
    return ["The search found no change within --budget."];
  }
  return [
    `The trials do not decide whether your settings meet ${goals}.`,
    stalls?.form === "histogram"
      ? "Try more --trials, or give durations instead of buckets."
      : "More --trials would decide it.",
  ];
}

/** Names the smallest cluster size in the growth table that crosses a known limit. */
export function limitText({ growth }: AdviceRecord): string {
  const first = growth.find(({ crosses }) => crosses.length > 0);
  if (first === undefined)
    return `No known limit is crossed up to ${formatCount(growth.at(-1)?.nodes ?? 0)} nodes.`;
  const when = first === growth[0] ? "A limit is already crossed" : "The first limit is crossed";
  return `${when} at ${formatCount(first.nodes)} nodes: ${listInWords(first.crosses)}.`;
}
