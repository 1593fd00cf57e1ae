/**
 * The result of a hunt (a fault-injection search) in plain words, for the terminal, the page and the message of a
 * failed test. A "case" is a cluster with a schedule of faults, and a "law" is a property that the hunt checks.
 * "Kept" cases are earlier failures, saved with --keep. A replay runs a case that the user gave instead of searching.
 */
import type {
  Doubt,
  Failure,
  Fault,
  Finding,
  HuntResult,
  TimeUnit,
} from "../../../records/hunt/record.js";
import { faultName, FAULTS, type FaultKind } from "../../../shared/fault-kinds.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { nodeNoteLines } from "../../../shared/node-notes.js";
import { formatCount, formatDuration, trimmed } from "../../../shared/units.js";
import { plural } from "../../format.js";

const HOUR_MS = 3_600_000;

export const faultWords = (kind: FaultKind): readonly [one: string, many: string] =>
  FAULTS[faultName(kind)].words;

/** An exact time since the start of a trial. */
export const timeText = (time: number, unit: TimeUnit): string =>
  unit === "ms" ? `${Number((time / 1000).toFixed(6))}\u00a0s` : `round\u00a0${time}`;

/** A rounded length of simulated time. */
export const spanText = (span: number, unit: TimeUnit): string => {
  if (unit === "rounds") return plural(span, "round");
  return span >= HOUR_MS ? `${trimmed(span / HOUR_MS)} h` : formatDuration(span);
};

export function headline(result: HuntResult): string {
  const { subject, seed, verdict, failures, tried, kept, keptIn } = result;
  const isSearch = tried.cases > 0 || kept.length === 0;
  const cases = [
    ...(isSearch ? [plural(tried.cases, "case")] : []),
    ...(kept.length === 0
      ? []
      : [
          plural(kept.length, keptIn === undefined || keptIn.isReplay ? "given case" : "kept case"),
        ]),
  ].join(" and ");
  const counted = `${cases}${isSearch ? ` (--seed\u00a0${seed})` : ""}`;
  if (verdict === "passed") return `${subject} passed ${counted}`;
  if (verdict === "failed")
    return `${subject} has ${plural(failures.length, "failure")} in ${counted}`;
  return `${subject}: nothing failed in ${counted}, but the hunt is inconclusive`;
}

export function failureTitle({ kind, law }: Finding): string {
  const name = JSON.stringify(law);
  if (kind === "always") return `invariant ${name} was violated`;
  if (kind === "slow") return `slow: ${name} becomes true too late`;
  if (kind === "stuck") return `stuck: ${name} does not become true`;
  if (kind === "unstable") return `unstable: ${name} does not stay true`;
  return kind === "throws" ? `a node dies: ${law}` : law;
}

/** Describes the case: the cluster size, then one line per fault. */
export function doneLines({ case: { nodes, faults, unit } }: Pick<Failure, "case">): string[] {
  return [
    `${plural(nodes, "node")} start${faults.length === 0 ? ", and no fault is needed" : ""}.`,
    ...faults.map((fault) => `At ${timeText(fault.from, unit)}, ${faultText(fault, unit)}.`),
  ];
}

const groupText = ({ first, count }: Pick<Fault, "first" | "count">): string =>
  count === 1
    ? `node ${first}`
    : `nodes ${first} ${count === 2 ? "and" : "to"} ${first + count - 1}`;

export function faultText(
  { kind, first, count, until, amount = 0, direction, others }: Fault,
  unit: TimeUnit,
): string {
  const who = groupText({ first, count });
  const peers = others && groupText(others);
  const byCount = (one: string, many: string): string => (count === 1 ? one : many);
  const end = until === undefined ? "" : timeText(until, unit);
  const restarts = `${who} ${byCount("crashes. It restarts", "crash. They restart")} at ${end}`;
  // `amount` is in ms for delays and clock jumps, and in per cent for loss and duplicates.
  const duration = timeText(Math.abs(amount), "ms");
  const texts: Record<FaultKind, string> = {
    crash: restarts,
    wipe: `${restarts} with ${byCount("an empty disk", "empty disks")}`,
    stop: `${who} ${byCount("crashes", "crash")} permanently`,
    partition: `${who} ${byCount("is", "are")} cut off from the others until ${end}`,
    cut:
      direction === "out"
        ? `${who} can receive, but not send to the others, until ${end}`
        : `${who} can send, but not receive from the others, until ${end}`,
    pause: `${who} ${byCount("is", "are")} paused until ${end}`,
    slow: `messages to and from ${who} take ${duration} longer, until ${end}`,
    loss: `the network loses ${amount}\u00a0% of the packets, until ${end}`,
    duplicates: `${amount}\u00a0% of the datagrams arrive twice, until ${end}`,
    skew: `the clock of ${who} jumps ${duration} ${amount > 0 ? "ahead" : "back"}. It is corrected at ${end}`,
    partial: `${who} ${byCount("is", "are")} cut off from ${peers} until ${end}. The other nodes reach both sides`,
    kill: `the ${byCount("process", "processes")} of ${who} ${byCount("is killed. It restarts", "are killed. They restart")} at ${end}`,
    reset: `the connections of ${who}${peers === undefined ? "" : ` to ${peers}`} are reset`,
    split: `${who} ${byCount("reads its", "read their")} streams in pieces of any size, until ${end}`,
    slowdisk: `each file operation on ${who} takes ${duration} longer, until ${end}`,
  };
  return texts[kind];
}

/** A sentence on what failed and when, followed by the assertion message or stack trace. */
export function violationLines(failure: Failure): string[] {
  const assertion = (failure.assertion ?? []).map(
    (line) => `  ${withNodeNames(line, failure.case.nodes)}`,
  );
  return [...failedCheckLines(failure), ...assertion];
}

/** The sentence for each kind of failure, followed by the operations that prove it or the stack trace. */
function failedCheckLines(failure: Failure): string[] {
  const { kind, message, at, node, waitedUntil = 0, stack = [] } = failure;
  const { unit } = failure.case;
  const when = at === undefined ? "" : `At ${timeText(at, unit)}`;
  const waited = timeText(waitedUntil, unit);
  const [cause, ...operations] = failure.proof ?? [];
  if (cause !== undefined) return [`${when}, the check fails: ${cause}.`, ...operations];
  if (kind === "always")
    return [
      `${when}, ${node === undefined ? "the invariant is false" : `node ${node} violates the invariant`}.`,
    ];
  if (kind === "slow")
    return [
      `${when}, the liveness property misses its deadline. It only becomes true at ${waited}.`,
    ];
  if (kind === "stuck") {
    const later =
      waitedUntil > at!
        ? `It is still false at ${waited}.`
        : "It was not retried with a longer trial.";
    return [`${when}, the liveness property misses its deadline. ${later}`];
  }
  if (kind === "unstable")
    return [
      `${when}, the property becomes false again. It had to stay true from ${timeText(failure.due!, unit)} on.`,
    ];
  if (kind === "throws")
    return [`${when}, node ${node} dies.`, ...stack.map((place) => `at ${place}`)];
  return kind === "hangs" ? [`${when} or soon after: ${message}.`] : [];
}

/** Each node's view (its reported state) at the time of the failure. Empty if no node reports one. */
export function stateTexts({ views = [] }: Failure): string[] {
  if (views.every((view) => view === null || view === "")) return [];
  return views.map((view) => withNodeNames(view ?? "down", views.length));
}

/** How the failure was found, with any caveats. */
export function foundLines({
  found,
  count,
  isSmallest,
  repeats,
  case: shrunkCase,
  excluded = [],
}: Failure): string[] {
  if (found.isKept) return [];
  const { nodes, faults } = found.case;
  const others = count === 1 ? "" : ` ${plural(count - 1, "other case")} failed the same way.`;
  return [
    `Found in case ${formatCount(found.number)}, with ${plural(nodes, "node")} and ${plural(faults.length, "fault")}.${others}`,
    ...(repeats && !isSmallest ? ["Shrinking ended early, so a smaller case may also fail."] : []),
    ...(repeats
      ? []
      : [
          "A second run did not reproduce it: the nodes depend on something that is not simulated.",
        ]),
    ...(excluded.length === 0
      ? []
      : [`excludedFaults lists ${excluded.join(", ")}, but --faults overrides it.`]),
    ...(shrunkCase.faults.some(({ kind }) => kind === "wipe") && !excluded.includes("wipe")
      ? ['If the nodes need not survive a lost disk, declare excludedFaults:\u00a0["wipe"].']
      : []),
  ];
}

/** Summarises the cluster sizes, faults and properties that were tested. */
export function triedLines({ tried, laws, elapsedMs, ended, verdict }: HuntResult): string[] {
  const { nodes, simulated, unit, refused } = tried;
  const sizes = nodes.min === nodes.max ? `${nodes.min}` : `${nodes.min} to ${nodes.max}`;
  const counts = Object.entries(tried.faults)
    .filter(([, count]) => count > 0)
    .map(
      ([kind, count]) =>
        `${formatCount(count)}\u00a0${faultWords(kind as FaultKind)[count === 1 ? 0 : 1]}`,
    );
  const list = (title: string, names: readonly string[]): string[] =>
    names.length === 0 ? [] : [`${title}: ${names.join(", ")}.`];
  const quoted = (names: readonly string[]): string[] => names.map((name) => JSON.stringify(name));
  const end = ended === "interrupt" ? " The hunt was interrupted." : "";
  if (nodes.max === 0) return [`No case finished in ${formatDuration(elapsedMs)}.${end}`];
  return [
    `Tried: ${sizes} nodes, ${spanText(simulated, unit)} of simulated time, in ${formatDuration(elapsedMs)}.${end}`,
    ...(refused === 0 ? [] : [`The code under test refused ${plural(refused, "more case")}.`]),
    ...list("Injected faults", counts),
    ...(verdict === "failed" ? [] : untestedLines(tried)),
    ...list("Invariants", quoted(laws.always)),
    ...list("Liveness properties", quoted(laws.eventually)),
    ...list(
      "Sometimes",
      laws.sometimes.map(({ law, cases }) => `${JSON.stringify(law)} in ${plural(cases, "case")}`),
    ),
  ];
}

/** Notes on refused operations and restarts, which may have influenced the verdict. */
export const caveatLines = ({ tried }: HuntResult): string[] =>
  nodeNoteLines(tried).map((line) => `Note: ${line}.`);

/** Notes on what a passing hunt did not test. A reason shared by several fault kinds is listed once. */
function untestedLines({ idle, untested = [] }: HuntResult["tried"]): string[] {
  return [...new Set([...idle, ...untested].map(({ reason }) => `Note: ${reason}.`))];
}

/** Reports the outcome of cases saved with --keep, and whether new failures were saved. */
export function keptLines({ keptIn, kept, failures }: HuntResult): string[] {
  if (keptIn === undefined) return [];
  const { file, olderFile, added, isReplay, error } = keptIn;
  if (isReplay && added > 0) return [`Added the case to ${file}. Commit this file.`];
  if (isReplay)
    return [
      failures.length > 0
        ? `${file} already contains this case.`
        : "--keep only saves failing cases.",
    ];
  const failing = kept.flatMap((each, index) =>
    each.outcome === "fails"
      ? [`Kept case ${index + 1} reproduces failure ${each.failure + 1}.`]
      : [],
  );
  const place = olderFile === undefined ? file : `${olderFile}, and newer ones go into ${file}`;
  const hasNew = failures.some(({ found, repeats }) => repeats && !found.isKept);
  return [
    ...(kept.length === 0 ? [] : [[`The kept cases are in ${place}.`, ...failing].join(" ")]),
    ...(added > 0 ? [`Added ${plural(added, "case")} to ${file}. Commit this file.`] : []),
    ...(error === undefined ? [] : [`Not all failures were kept: ${error}.`]),
    ...(added === 0 && hasNew && error === undefined
      ? [`Add --keep to save new failures in ${file}, so that later hunts try them first.`]
      : []),
  ];
}

/** The reasons why a hunt that found no failure is still inconclusive. */
export const doubtLines = ({ doubts }: HuntResult): string[] => doubts.map(doubtText);

function doubtText(doubt: Doubt): string {
  if (doubt.kind === "never happened")
    return `${JSON.stringify(doubt.law)} should happen sometimes, but never did.`;
  if (doubt.kind === "lost again") {
    const at = (time: number): string => timeText(time, doubt.case.unit);
    return (
      `${JSON.stringify(doubt.law)} keeps becoming false, as late as ${at(doubt.last)}, although the faults ended at ${at(doubt.settled)}. ` +
      "Without faults it stays true. To treat this as a failure and shrink the case, move it to eventuallyAlways."
    );
  }
  if (doubt.kind === "kept case")
    return `Kept case ${doubt.number}, for ${JSON.stringify(doubt.law)}, no longer applies. Edit or remove it: ${doubt.reason}`;
  if (doubt.kind === "unjudged")
    return `The workload check was inconclusive in ${plural(doubt.cases, "case")}: ${doubt.reason}.`;
  if (doubt.kind === "refused")
    return `${plural(doubt.cases, "case")} could not run: ${doubt.reason}`;
  return {
    "no law":
      "No properties were found, so only errors and endless loops could fail. Declare always, eventually or sometimes.",
    "no case": "No case ran to completion. A longer --budget, or fewer --nodes, may help.",
    "no fault": "No case had a fault.",
    "no effect": "No fault had an effect on the nodes. Add other kinds to --faults.",
    "no message": "No node sent a message in any case. hearsay run with --log may show why.",
  }[doubt.kind];
}
