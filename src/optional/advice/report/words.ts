/**
 * The wording of the report of `hearsay advise`: small formatters that its parts share, then the headline and notes.
 * A record holds the simulated results (`answers`) for the user's settings, and may advise a `change` of settings.
 */
import type { AdviceRecord, Answers, Hunk, Loss } from "../records/record.js";
import { capitalised } from "../../../shared/capital.js";
import { formatCount, formatShare } from "../../../shared/units.js";
import { listInWords } from "../../../shared/words.js";
import { causeText } from "../../../report/causes.js";
import { formatValue, plural } from "../../../report/format.js";

/** The name of a file by its number. Without one, pages write "file 2". */
export type FileName = (file: number) => string | undefined;

export const timeText = (ms: number | null): string =>
  ms === null ? "never" : formatValue(ms, "duration");
/** Formats the longest time that a node can freeze without being taken for failed. Null means that it never is. */
export const pauseText = (ms: number | null): string =>
  ms === null ? "any" : formatValue(ms, "duration");
export const rateText = (bytes: number): string => `${formatValue(bytes, "bytes")}/s`;

/** A place in the user's files: "etcd.yaml:12". */
export function placeText({ file, line }: Pick<Hunk, "file" | "line">, nameOf: FileName): string {
  if (file === null) return "";
  const name = nameOf(file);
  return name === undefined ? `file ${file}, line ${line}` : `${name}:${line}`;
}

/** What fails in a simulated loss: "1 of 3 zones (assumed layout)". `isRead` means that the real layout is known. */
export const lostText = ({ of, unit, isRead }: Loss): string =>
  `1 of ${plural(of, unit)}${isRead ? "" : " (assumed layout)"}`;

/** The mean time from a crash to an event. Null unless all trials saw the event; `ms.count` of them did. */
export function meanOf({ trials }: Answers, { ms }: Answers["times"][number]): number | null {
  return ms.count < trials ? null : ms.mean;
}

/** The sides that a report compares: the results for the user's settings and, if there is one, with the change. */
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
  // A cause either delayed the failover by `lateMs`, or prevented it, in which case `lateMs` is null.
  const cause = causes.find((each) => each.lateMs === null && each.trials === trials);
  return cause && causeText(cause, trials);
}

/** "All nodes know 9.7 s after a node crashes." */
function crashText(record: AdviceRecord): string {
  const { answers } = record;
  // The first event is the main one. Its label is a clause, such as "all nodes know".
  const event = answers.times[0]!;
  const mean = meanOf(answers, event);
  const victim = victimText(record);
  const text =
    mean === null
      ? `after ${victim} crashes, ${event.label} in only ${event.ms.count} of ${answers.trials} trials.`
      : `${event.label} ${timeText(mean)} after ${victim} crashes.`;
  return noFailoverText(answers) ?? capitalised(text);
}

type Texts = [headline: string, ...notes: string[]];
type Change = NonNullable<AdviceRecord["change"]>;

/** The headline, then the sentences that explain it. */
export function outcomeTexts(record: AdviceRecord): Texts {
  const { outcome, change, answers } = record;
  if (answers.goals.length === 0) return [crashText(record)];
  if (change !== null) return [changeText(change), ...certaintyTexts(record, change)];
  const goalsPhrase = answers.goals.length === 1 ? "the goal" : "all goals";
  const cause = noFailoverText(answers);
  if (outcome === "met") {
    const headline = `Your settings meet ${goalsPhrase}. No change is needed.`;
    return cause === undefined ? [headline] : [headline, cause];
  }
  if (outcome === "missed")
    return [
      "Your settings miss a goal.",
      cause ?? "Run without --check to search for settings that meet the goals.",
    ];
  if (outcome === "undecided") return undecidedTexts(record, goalsPhrase);
  return impossibleTexts(record, goalsPhrase);
}

/** Names each changed key by the part after its last dot. */
function changeText({ keys }: Change): string {
  const edits = keys.map(({ key, from, to }) => `${key.replace(/.*\./, "")} from ${from} to ${to}`);
  return `Change ${listInWords(edits)}.`;
}

/** Says that no change meets the goals. `searched` lists the keys whose values were tried, each with its range. */
function impossibleTexts({ answers, searched, read }: AdviceRecord, goalsPhrase: string): Texts {
  const cause = noFailoverText(answers);
  if (cause !== undefined && searched.length === 0)
    return [cause, `No timer can meet ${goalsPhrase}.`];
  const scope = searched.length > 1 ? "No change of one or two keys" : "No value";
  return [
    `${scope} that ${read.system} accepts meets ${goalsPhrase}.`,
    `Searched: ${searched.join("; ")}.`,
  ];
}

/**
 * Says how the change did when it was verified on seeds that the search had not used, and how large its margin is:
 * the share by which pauses and times may grow before a goal is missed.
 */
function certaintyTexts({ outcome }: AdviceRecord, { margin, answers }: Change): string[] {
  // Old records do not say which seeds were used.
  if (answers.seed === undefined) return [];
  const confirmed =
    outcome === "changed"
      ? "The change met the goals again on new seeds."
      : "The change did not miss any goal on new seeds, but there were too few trials to confirm every goal. Increase --trials.";
  if (margin === undefined) return [confirmed];
  const spare =
    margin > 0
      ? `It meets the pause and time goals with a safety margin of ${formatShare(margin)}.`
      : "It has no safety margin, because no value meets the goals with a margin.";
  return [`${confirmed} ${spare}`];
}

/** Says why it remains open whether the goals can be met. `stalls` are the freezes measured in the user's cluster. */
function undecidedTexts(
  { status, undecidedBy, answers, stalls }: AdviceRecord,
  goalsPhrase: string,
): Texts {
  if (status === "partial") return ["The search was stopped before it found a change."];
  if (undecidedBy === "seeds") {
    return [
      "No change was confirmed.",
      "Every value found by the search failed when retested on new seeds. Increase --trials, or relax a goal.",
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
    `The trials do not show whether your settings meet ${goalsPhrase}.`,
    stalls?.form === "histogram"
      ? "Increase --trials, or give the stall durations instead of a histogram."
      : "Increase --trials to find out.",
  ];
}

/**
 * Names the smallest cluster size that crosses a goal or a known limit of the system. `growth` has an entry for each of
 * several rising sizes, whose `crosses` describes the limits that this size is the first to exceed.
 */
export function limitText({ growth }: AdviceRecord): string {
  const first = growth.find(({ crosses }) => crosses.length > 0);
  if (first === undefined)
    return `No known limit is crossed up to ${formatCount(growth.at(-1)?.nodes ?? 0)} nodes.`;
  const when = first === growth[0] ? "A limit is already crossed" : "The first limit is crossed";
  return `${when} at ${formatCount(first.nodes)} nodes: ${listInWords(first.crosses)}.`;
}
