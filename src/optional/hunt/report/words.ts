/**
 * The result of a hunt (a fault-injection search) in plain words, for the terminal, the page and the message of a
 * failed test. A "case" is a cluster with a schedule of faults, and a "law" is a property that the hunt checks.
 * The hunt "shrinks" a failing case: it looks for a smaller one that fails in the same way.
 * "Kept" cases are earlier failures, saved with --keep. A replay runs a case that the user gave instead of searching.
 */
import type { Doubt, Failure, Fault, Finding, HuntResult, TimeUnit } from "../records/record.js";
import { faultName, FAULTS, type FaultKind } from "../../../shared/fault-kinds.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { nodeNoteLines } from "../../../shared/node-notes.js";
import { formatCount, formatDuration, MS_PER_HOUR, trimmed } from "../../../shared/units.js";
import { plural } from "../../../report/format.js";

export const faultWords = (kind: FaultKind): readonly [one: string, many: string] =>
  FAULTS[faultName(kind)].words;

/** An exact time since the start of a trial. */
export const timeText = (time: number, unit: TimeUnit): string =>
  unit === "ms" ? `${Number((time / 1000).toFixed(6))}\u00a0s` : `round\u00a0${time}`;

/** A rounded length of simulated time. */
export const spanText = (span: number, unit: TimeUnit): string => {
  if (unit === "rounds") return plural(span, "round");
  return span >= MS_PER_HOUR ? `${trimmed(span / MS_PER_HOUR)} h` : formatDuration(span);
};

export function headline(result: HuntResult): string {
  const { subject, verdict, failures } = result;
  const cases = casesRunText(result);
  if (verdict === "passed") return `${subject} passed ${cases}`;
  if (verdict === "failed")
    return `${subject} has ${plural(failures.length, "failure")} in ${cases}`;
  return `${subject}: nothing failed in ${cases}, but the hunt is inconclusive`;
}

/** Counts the cases that ran: "200 cases and 2 kept cases (--seed 7)", or "1 given case" for a replay. */
function casesRunText({ seed, tried, kept, keptIn: keptFile }: HuntResult): string {
  const randomCases = plural(tried.cases, "case");
  const seedNote = `(--seed\u00a0${seed})`;
  if (kept.length === 0) return `${randomCases} ${seedNote}`;
  // A replay also lists its case in `kept`. It has a file of kept cases only with --keep.
  const isReplay = keptFile === undefined || keptFile.isReplay;
  const keptCases = plural(kept.length, isReplay ? "given case" : "kept case");
  return tried.cases > 0 ? `${randomCases} and ${keptCases} ${seedNote}` : keptCases;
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
export function caseLines({ case: { nodes, faults, unit } }: Pick<Failure, "case">): string[] {
  return [
    `${plural(nodes, "node")} start${faults.length === 0 ? ", and no fault is needed" : ""}.`,
    ...faults.map((fault) => `At ${timeText(fault.from, unit)}, ${faultText(fault, unit)}.`),
  ];
}

/** Names `count` consecutive nodes: "node 2", "nodes 2 and 3", "nodes 2 to 5". */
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
  // A check of the clients' operations comes with a proof: a reason, then the operations that show it.
  const [cause, ...operations] = failure.proof ?? [];
  if (cause !== undefined) return [`${when}, the check fails: ${cause}.`, ...operations];
  const waited = timeText(waitedUntil, unit);
  switch (kind) {
    case "always":
      if (node === undefined) return [`${when}, the invariant is false.`];
      return [`${when}, node ${node} violates the invariant.`];
    case "slow":
      return [
        `${when}, the liveness property misses its deadline. It only becomes true at ${waited}.`,
      ];
    case "stuck": {
      const deadline = at!;
      const later =
        waitedUntil > deadline
          ? `It is still false at ${waited}.`
          : "It was not retried with a longer trial.";
      return [`${when}, the liveness property misses its deadline. ${later}`];
    }
    case "unstable":
      return [
        `${when}, the property becomes false again. It had to stay true from ${timeText(failure.due!, unit)} on.`,
      ];
    case "throws": {
      const dies = failure.isLoop ? "dies again: it is in a crash loop" : "dies";
      return [`${when}, node ${node} ${dies}.`, ...stack.map((place) => `at ${place}`)];
    }
    case "hangs":
      return [`${when} or soon after: ${message}.`];
    case "counts":
    case "differs":
    case "error":
      return [];
  }
}

/** Each node's view (its reported state) at the time of the failure. Empty if no node reports one. */
export function stateTexts({ views = [] }: Failure): string[] {
  if (views.every((view) => view === null || view === "")) return [];
  // The view of a node that is down is null.
  return views.map((view) => withNodeNames(view ?? "down", views.length));
}

/** How the failure was found, with any caveats. */
export function foundLines(failure: Failure): string[] {
  const { found, count: failedCases, repeats: failsOnRerun, isSmallest } = failure;
  if (found.isKept) return [];
  // `found.case` is the case before shrinking, and `failure.case` is the case after it.
  const { nodes, faults } = found.case;
  const others =
    failedCases === 1 ? "" : ` ${plural(failedCases - 1, "other case")} failed the same way.`;
  const lines = [
    `Found in case ${formatCount(found.number)}, with ${plural(nodes, "node")} and ${plural(faults.length, "fault")}.${others}`,
  ];
  if (!failsOnRerun)
    lines.push(
      "A second run did not reproduce it: the nodes depend on something that is not simulated.",
    );
  else if (!isSmallest) lines.push("Shrinking ended early, so a smaller case may also fail.");
  return [...lines, ...excludedFaultLines(failure)];
}

/** Advice on `excludedFaults`, where the code under test declares the faults that it does not claim to survive. */
function excludedFaultLines({ case: { faults }, excluded = [] }: Failure): string[] {
  const lines: string[] = [];
  if (excluded.length > 0)
    lines.push(`excludedFaults lists ${excluded.join(", ")}, but --faults overrides it.`);
  if (faults.some(({ kind }) => kind === "wipe") && !excluded.includes("wipe"))
    lines.push(
      'If the nodes are not meant to survive a lost disk, declare excludedFaults:\u00a0["wipe"].',
    );
  return lines;
}

/** Summarises the cluster sizes, faults and properties that were tested. */
export function triedLines({ tried, laws, elapsedMs, ended, verdict }: HuntResult): string[] {
  const { nodes, simulated, unit, refused } = tried;
  const interruptNote = ended === "interrupt" ? " The hunt was interrupted." : "";
  const noCaseFinished = nodes.max === 0;
  if (noCaseFinished) return [`No case finished in ${formatDuration(elapsedMs)}.${interruptNote}`];
  const sizes = nodes.min === nodes.max ? `${nodes.min}` : `${nodes.min} to ${nodes.max}`;
  const lines = [
    `Tried: ${sizes} nodes, ${spanText(simulated, unit)} of simulated time, in ${formatDuration(elapsedMs)}.${interruptNote}`,
  ];
  const addList = (title: string, items: readonly string[]): void => {
    if (items.length > 0) lines.push(`${title}: ${items.join(", ")}.`);
  };
  const quoted = (names: readonly string[]): string[] => names.map((name) => JSON.stringify(name));
  if (refused !== 0) lines.push(`The code under test refused ${plural(refused, "more case")}.`);
  addList("Injected faults", faultCountTexts(tried));
  if (verdict !== "failed") lines.push(...untestedLines(tried));
  addList("Invariants", quoted(laws.always));
  addList("Liveness properties", quoted(laws.eventually));
  addList(
    "Sometimes",
    laws.sometimes.map(({ law, cases }) => `${JSON.stringify(law)} in ${plural(cases, "case")}`),
  );
  return lines;
}

/** A count for each kind of fault that was injected, such as "12 crashes". */
function faultCountTexts({ faults }: HuntResult["tried"]): string[] {
  return Object.entries(faults)
    .filter(([, count]) => count > 0)
    .map(([kind, count]) => {
      const [one, many] = faultWords(kind as FaultKind);
      return `${formatCount(count)}\u00a0${count === 1 ? one : many}`;
    });
}

/** Notes on refused operations and restarts, which may have influenced the verdict. */
export const caveatLines = ({ tried }: HuntResult): string[] =>
  nodeNoteLines(tried).map((line) => `Note: ${line}.`);

/**
 * Notes on what a passing hunt did not test: kinds of faults that had no effect (`idle`), and things that no case used,
 * such as files (`untested`). A reason that several of them share is listed once.
 */
function untestedLines({ idle, untested = [] }: HuntResult["tried"]): string[] {
  return [...new Set([...idle, ...untested].map(({ reason }) => `Note: ${reason}.`))];
}

/** Reports the outcome of cases saved with --keep, and whether new failures were saved. */
export function keptLines({ keptIn: keptFile, kept, failures }: HuntResult): string[] {
  if (keptFile === undefined) return [];
  const { file, olderFile, added, isReplay, error } = keptFile;
  if (isReplay) {
    if (added > 0) return [`Added the case to ${file}. Commit this file.`];
    if (failures.length > 0) return [`${file} already contains this case.`];
    return ["--keep only saves failing cases."];
  }
  const lines: string[] = [];
  if (kept.length > 0) {
    const place =
      olderFile === undefined ? file : `${olderFile}, and new cases are saved in ${file}`;
    lines.push([`The kept cases are in ${place}.`, ...reproductionTexts(kept)].join(" "));
  }
  if (added > 0) lines.push(`Added ${plural(added, "case")} to ${file}. Commit this file.`);
  const hasNewRepeatableFailure = failures.some(({ found, repeats }) => repeats && !found.isKept);
  if (error !== undefined) lines.push(`Not all failures were kept: ${error}.`);
  else if (added === 0 && hasNewRepeatableFailure)
    lines.push(`Add --keep to save new failures in ${file}, so that later hunts try them first.`);
  return lines;
}

/** A sentence for each kept case that still fails. `failure` is an index into the hunt's list of failures. */
function reproductionTexts(kept: HuntResult["kept"]): string[] {
  return kept.flatMap((each, index) =>
    each.outcome === "fails"
      ? [`Kept case ${index + 1} reproduces failure ${each.failure + 1}.`]
      : [],
  );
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
      "Without faults, the property stays true. To treat this as a failure and shrink the case, move the property to eventuallyAlways."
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
    "no message":
      "No node sent a message in any case. To look for the cause, use hearsay run with --log.",
  }[doubt.kind];
}
