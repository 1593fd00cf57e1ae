/**
 * The headline, findings and notes of a timing report, which compares a base commit with a head commit.
 *
 * A row is one metric of one benchmark. The "judged" rows are those that measure speed, either by time or by counting
 * executed steps (`--count`). The other rows measure such things as memory, file sizes and simulated clusters.
 */
import { isOfSteps } from "../../../records/timing/estimate.js";
import type { Flaw } from "../../../records/timing/flaw-schema.js";
import { causeOfFlaw, resultFlaw, voidingFlaw } from "../../../records/timing/flaws.js";
import {
  isOfScenario,
  ignoredLockWords,
  type TimingHeader,
  type TimingRecord,
  type TimingRow,
} from "../../../records/timing/record.js";
import { isRegressedOrImproved } from "../../../records/timing/states.js";
import { firstInWords } from "../../../shared/words.js";
import { busyRowNotes } from "../../busy.js";
import type { PageContent } from "../../content.js";
import { warningNotes } from "../run/answer/incidents.js";
import { asSentence, formatValue, plural, shortCommit } from "../../format.js";
import { clusterWords, failedClusters } from "./clusters.js";
import { decidingWords } from "./deciding.js";
import { growthWords, listingsOf } from "./listings.js";
import { isOutcome } from "./outcome.js";
import { isPartTime } from "../../../records/timing/scenario-times.js";
import { partNameOf, partWords, spanOf } from "./parts.js";
import { judgedRows, tableRows, timedRows } from "./listed.js";
import {
  changeText,
  quotedChangeText,
  failsRun,
  formatOf,
  intervalText,
  isSteady,
  isUnconfirmed,
  isWrong,
  sidesText,
  stateOf,
  statusWord,
  withinText,
  type Measured,
  type RowState,
} from "./rows.js";
import { suspectsOf, suspectWords } from "./suspects.js";
import { soleSimulation } from "./tables.js";
import { partlyUnmeasuredWords, staleSimulationWords, unmeasuredWords } from "./unmeasured.js";
import { grownUsage, usageText } from "./usage.js";
import { causeSentences, grownFunctionWords, CLOCK_CHECK, COUNT_LIMITS } from "./work.js";

/** The opening sentences of every format. `findings` follow the answer, and `notes` qualify the measurement. */
export function wordsOf(
  records: readonly TimingRecord[],
  all: readonly Measured[],
  title?: string,
): Pick<PageContent, "question" | "answer" | "notes"> & { readonly findings: readonly string[] } {
  const headers = records.map(({ header }) => header);
  const [answer, ...findings] = withWarnings(findingsOf(records, all), headers).map((each) =>
    asSentence(`${each}.`),
  );
  return {
    question: title ?? questionOf(headers),
    answer: answer!,
    findings,
    notes: [
      ...busyRowNotes(judgedRows(all).map(({ row }) => row)),
      ...decidingWords(timedRows(all)),
      ...noiseNotes(headers, all),
      ...countNotes(all),
    ],
  };
}

/** The sentences below a table that fits on the screen. The count of verdicts stands for all that the table shows. */
export function briefWords(
  record: TimingRecord,
  all: readonly Measured[],
): Pick<PageContent, "answer" | "notes" | "status"> {
  const count = countWords(all);
  return briefOf(record, all, [...findingsOf([record], all, count), count]);
}

/** The same if one row fails the run. Its verdict, its limit and its cause then stand together, before all else. */
export function soleRegressionWords(
  record: TimingRecord,
  all: readonly Measured[],
  sole: Measured,
): Pick<PageContent, "answer" | "notes" | "status"> {
  const { floor, ci95 } = sole.row.verdict;
  const count = countWords(all);
  // The table of parts has a round's interval, and says more than a count of its outcomes.
  const isRound = isSoleTime(sole, all);
  const interval = isRound || ci95 === null ? "" : `; the 95 % interval is ${intervalText(ci95)}`;
  const limit = `The limit is ${formatValue(floor, "percent")}${interval}`;
  const findings = [
    `${changeWords([sole], "slower", all)!}. ${limit}`,
    ...partWords(all),
    ...causeSentences(sole),
    ...findingsOf([record], all, count),
    count,
  ];
  const hasGain = countedRows(all).some(({ row }) => stateOf(row) === "improved");
  const needsCount = hasGain || (!isRound && countedRows(all).length > 1);
  return briefOf(
    record,
    all,
    findings.filter((finding) => needsCount || finding !== count),
  );
}

function briefOf(record: TimingRecord, all: readonly Measured[], given: readonly string[]) {
  const { canaries, status } = record.header;
  const sentences = new Set(withWarnings(given, [record.header]));
  const [answer, ...findings] = [...sentences].map((each) => asSentence(`${each}.`));
  const notes = [
    ...findings,
    ...busyRowNotes(judgedRows(all).map(({ row }) => row)),
    ...(canaries.some(({ stable }) => !stable) ? [canaryWords(canaries)] : []),
    ...(all.some(failsRun) ? [] : [...decidingWords(timedRows(all)), ...countNotes(all)]),
  ];
  return { answer: answer!, notes, status: status === "partial" ? [INTERRUPTED] : [] };
}

/**
 * The note on the canaries, which are benchmarks that compare identical code to detect a noisy machine. If none ran,
 * the note says that the noise is unknown, but only where noise could matter.
 */
function noiseNotes(headers: readonly TimingHeader[], all: readonly Measured[]): string[] {
  const canaries = headers.flatMap((header) => header.canaries);
  // The sides of a scenario take turns within a trial, and start no canaries.
  const timed = timedRows(all).filter((one) => wasTimed(one) && !isOfScenario(one.row));
  const couldMatter =
    timed.length > 0 && (reliesOnTimesAlone(all) || timed.some(isSensitiveToNoise));
  const isNeeded = canaries.length > 0 || couldMatter;
  return isNeeded ? [canaryWords(canaries)] : [];
}

function reliesOnTimesAlone(all: readonly Measured[]): boolean {
  const hasOtherEvidence = ({ row }: Measured): boolean =>
    row.kind === "count" || (row.work ?? row.code) !== undefined;
  return !judgedRows(all).some(hasOtherEvidence);
}

function isSensitiveToNoise(measured: Measured): boolean {
  const { reason, state } = measured.row.verdict;
  // With a tolerance, the canaries run only to check a change.
  if (measured.record.header.tolerance !== undefined) return false;
  const isDecidedByCounts = reason === "counts";
  const isClearChange = isRegressedOrImproved(state);
  return !isDecidedByCounts && !isClearChange;
}

/** Timing is done in rounds, so a row without rounds was never timed. */
function wasTimed({ row }: Measured): boolean {
  return row.rounds.length > 0;
}

/** The notes on `--count`, which judges by steps and then checks each change with a brief timing (the clock check). */
function countNotes(all: readonly Measured[]): string[] {
  const counted = all.filter(({ row }) => row.kind === "count");
  if (counted.length === 0) return [];
  const notes = [counted.some(wasTimed) ? CLOCK_CHECK : `Nothing was timed. ${COUNT_LIMITS}`];
  const timeContradictsCounts = counted.some(
    ({ row }) => row.verdict.reason === "clock" && stateOf(row) === "inconclusive",
  );
  if (timeContradictsCounts)
    notes.push("If the timing contradicts the step counts, run without --count to get a verdict.");
  return notes;
}

/**
 * Warns that the base has commits that the head lacks. A speed-up in those commits looks like a regression of the
 * head, and a slowdown in them can hide one.
 */
export function baseAheadWords({ name, commits }: NonNullable<TimingHeader["baseAhead"]>): string {
  return `the base has moved on: ${name} has ${plural(commits, "commit")} that the head lacks. Use --base ${name}... to measure only your own changes`;
}

/** The first sentence is the answer. A warning that the base has moved on comes before any finding. */
function withWarnings(findings: readonly string[], headers: readonly TimingHeader[]): string[] {
  const ahead = headers.flatMap(({ baseAhead }) => baseAhead ?? []).map(baseAheadWords);
  const locks = headers.flatMap(({ ignoredLocks }) => ignoredLocks ?? []).map(ignoredLockWords);
  const omissions = [...headers.flatMap(omissionWords), ...locks];
  return [...new Set(ahead), ...findings, ...new Set(omissions)];
}

/** Names the files without rows: either those that fail the run, or the others. */
export function leftOutWords({ leftOut = [] }: TimingHeader, failing: boolean): string[] {
  const files = leftOut.filter(({ isRefused = false }) => isRefused === failing);
  if (files.length === 0) return [];
  const lead = failing ? "not measured, which fails the run" : "not measured";
  const causes = new Set(files.map(({ cause }) => cause));
  const cause = causes.size === 1 ? ` (${files[0]!.cause})` : "";
  return [`${lead}: ${firstInWords(files.map(({ file }) => file))}${cause}`];
}

/** The files that were not measured but do not fail the run, and the install scripts that did not run. */
function omissionWords(header: TimingHeader): string[] {
  const { omittedScripts } = header;
  return [
    ...leftOutWords(header, false),
    ...(omittedScripts
      ? [`packages were installed without your ${firstInWords(omittedScripts)}`]
      : []),
  ];
}

function questionOf(headers: readonly TimingHeader[]): string {
  const [first, ...others] = headers;
  if (first === undefined) return "Nothing measured";
  if (others.length > 0) return plural(headers.length, "measurement");
  const [head, base] = (["head", "base"] as const).map((side) => {
    const title = first.titles?.[side];
    return `${shortCommit(first.commits[side] ?? "nothing")}${title ? ` "${shortTitle(title)}"` : ""}`;
  });
  return `${asSentence(first.purpose)}: ${head} against ${base}`;
}

/** Git's conventional limit for a commit subject. */
const TITLE_CHARS_MAX = 72;

function shortTitle(title: string): string {
  const letters = [...title];
  return letters.length > TITLE_CHARS_MAX
    ? `${letters.slice(0, TITLE_CHARS_MAX - 1).join("")}…`
    : title;
}

/**
 * The findings, one sentence each, the most serious first. The first becomes the headline.
 * @param all the largest slowdown first
 * @param count replaces each finding that only repeats a row
 */
function findingsOf(
  records: readonly TimingRecord[],
  all: readonly Measured[],
  count?: string,
): string[] {
  const orCount = (words: string | null | undefined) => words && (count ?? words);
  if (all.length === 0) return ["nothing was measured"];
  const rows = all.map(({ row }) => row);
  const judged = judgedRows(all);
  const inState = (state: RowState) => judged.filter(({ row }) => stateOf(row) === state);
  const slower = inState("regressed");
  const faster = inState("improved").toReversed();
  // A user accepts an intended slowdown by listing it in a file. It is then less serious.
  const areSlowdownsAccepted = slower.every((each) => each.isAccepted);
  const hasFailedCluster = failedClusters(rows).length > 0;
  const hasSuspectOutcome = !hasFailedCluster && rows.some(({ looksWorse }) => looksWorse);
  const nonClusterRows = all.filter(({ row }) => row.kind !== "cluster");
  const wrong = nonClusterRows.filter(isWrong);
  const unstableCanary = unstableCanaryOf(records);
  const foundNoChange = judged.length > 0 && slower.length + faster.length === 0;
  const isTooNoisy = unstableCanary !== undefined && foundNoChange;
  // A suspect is an undecided benchmark that looks slower.
  const hasBadResult =
    slower.length + wrong.length + suspectsOf(all).length > 0 ||
    failedClusters(rows).some(isOfScenario);
  const unmeasured = unmeasuredWords(records);

  // Some findings have two possible places. Clusters come first if one has failed, and otherwise last. Slowdowns move
  // down the list if all are accepted. An entry is null or undefined where there is nothing to report.
  const findings: (string | null | undefined)[] = [];
  if (hasFailedCluster) findings.push(orCount(clusterWords(rows)));
  findings.push(...wrongWords(wrong));
  if (!areSlowdownsAccepted) findings.push(orCount(changeWords(slower, "slower", all)));
  findings.push(
    ...growthWords(rows, "regressed").map(orCount),
    ...new Set(records.flatMap(({ header }) => leftOutWords(header, true))),
    hasSuspectOutcome ? clusterWords(rows) : null,
    all.some(failsRun) ? orCount(suspectWords(all)) : suspectWords(all),
    unmeasured,
    ...staleSimulationWords(rows),
    flawWords(judged, "was not compared", voidingFlaw),
    flawWords(judged, "may be broken", resultFlaw),
  );
  if (areSlowdownsAccepted) findings.push(orCount(changeWords(slower, "slower", all)));
  findings.push(all.some(failsRun) ? orCount(usageRiseWords(rows)) : usageRiseWords(rows));
  if (isTooNoisy) findings.push(tooNoisyWords(unstableCanary));
  const allowed = judged.filter(({ mayHaveOtherResults }) => mayHaveOtherResults);
  if (allowed.length > 0) findings.push(`${wrongResultWords(allowed)}, which is accepted`);
  findings.push(
    behaviourWords(rows),
    baseFailureWords(rows),
    oneSidedWords(judged, "missing-head"),
  );
  // The gate asks whether anything is slower, but `compare` asks how the sides differ.
  const isGainTheAnswer =
    records.every(({ header }) => header.purpose === "compare") &&
    faster.length + inState("equivalent").length === judged.length;
  if (isGainTheAnswer) findings.push(changeWords(faster, "faster", all));
  if (nonClusterRows.length > 0 && !hasBadResult && !isTooNoisy)
    findings.push(noRegressionWords(judged.filter(isCompared)));
  findings.push(hasBadResult ? null : grownFunctionWords(judged));
  findings.push(unmeasured ? null : unloadedWords(judged), oneSidedWords(judged, "missing-base"));
  findings.push(...growthWords(rows, "advisory"));
  if (!isGainTheAnswer) findings.push(orCount(changeWords(faster, "faster", all)));
  if (!hasFailedCluster && !hasSuspectOutcome) findings.push(orCount(clusterWords(rows)));
  findings.push(...partWords(all), ...skippedWords(judged));
  const idsOf = (some: readonly TimingRow[]): string => firstInWords(some.map(({ id }) => id));
  findings.push(...warningNotes(rows, ({ warnings = [] }) => warnings, idsOf));
  return findings.filter((finding) => typeof finding === "string");
}

function unstableCanaryOf(records: readonly TimingRecord[]) {
  return records.flatMap(({ header }) => header.canaries).find(({ stable }) => !stable);
}

function wrongResultWords([first, ...others]: readonly Measured[]): string | null {
  if (first === undefined) return null;
  const more = others.length === 0 ? "" : ` and ${plural(others.length, "more benchmark")}`;
  return `base and head give different results in ${first.name}${more}`;
}

/** A benchmark that threw or crashed has no result that could differ. */
function wrongWords(wrong: readonly Measured[]): (string | null)[] {
  const failed = wrong.filter(({ row }) => row.status === "failed");
  const more = failed.length > 1 ? ` and ${failed.length - 1} more` : "";
  return [
    wrongResultWords(wrong.filter((each) => !failed.includes(each))),
    failed.length === 0 ? null : `benchmark ${failed[0]!.name}${more} failed`,
  ];
}

function isCompared({ row }: Measured): boolean {
  const isOneSided = row.status === "missing-head" || row.status === "missing-base";
  return !isOneSided && !row.skipped && row.rival === undefined;
}

/** One sentence for each reason: "skipped a and 3 more: the run has already failed". */
function skippedWords(rows: readonly Measured[]): string[] {
  const skipped = rows.filter(({ row }) => row.skipped);
  return [...Map.groupBy(skipped, ({ row }) => row.note)].map(([reason, [first, ...others]]) => {
    const more = others.length === 0 ? "" : ` and ${others.length} more`;
    return `skipped ${first!.name}${more}: ${reason}`;
  });
}

function baseFailureWords(rows: readonly TimingRow[]): string | null {
  const failed = rows.filter((row) => row.failsInBase && row.status === "missing-base");
  const ids = [...new Set(failed.map(({ id }) => id))];
  if (ids.length === 0) return null;
  return `the base fails, so there is no verdict for ${firstInWords(ids)}`;
}

/** Reports the benchmarks that only one commit has: "benchmark a is missing from the head". */
function oneSidedWords(
  rows: readonly Measured[],
  status: "missing-head" | "missing-base",
): string | null {
  const [first, ...others] = rows.filter(({ row }) => row.status === status && !row.failsInBase);
  if (first === undefined) return null;
  const subject =
    others.length === 0 ? `benchmark ${first.name} is` : `${others.length + 1} benchmarks are`;
  return `${subject} ${status === "missing-head" ? "missing from the head" : "new in the head"}`;
}

/** Reports the worst rise in memory use or in load time. */
function usageRiseWords(rows: readonly TimingRow[]): string | null {
  const [worst] = grownUsage(rows);
  if (worst === undefined) return null;
  const resource = formatOf(worst) === "bytes" ? "memory" : "time";
  return `benchmark ${worst.id} needs more ${resource}: ${usageText(worst)}`;
}

function tooNoisyWords(canary: TimingHeader["canaries"][number]): string {
  return `this run is too noisy for a verdict: ${canary.id}, which compares identical code, changed by ${changeText(canary.delta)}`;
}

/**
 * Reports a flaw, which is a defect of a benchmark itself: "benchmark a was not compared: its work is unfinished".
 * A voiding flaw makes the times meaningless. A result flaw means that base and head return different values.
 */
function flawWords(
  rows: readonly Measured[],
  consequence: string,
  flawOf: (row: TimingRow) => Flaw | undefined,
): string | null {
  const [first, ...others] = rows.filter(({ row }) => flawOf(row) !== undefined);
  if (first === undefined) return null;
  const more =
    others.length === 0 ? "" : `; see the remarks for ${plural(others.length, "more benchmark")}`;
  return `benchmark ${first.name} ${consequence}: ${causeOfFlaw(flawOf(first.row)!)}${more}`;
}

/** The finding when no benchmark is slower or suspected to be. A "floor" is the smallest change that matters. */
function noRegressionWords(all: readonly Measured[]): string {
  // No further round would decide these, so they do not count as undecided.
  const rows = all.filter(({ row }) => row.status !== "dead-code");
  const tooFast = all.length - rows.length;
  if (tooFast === 0) return comparedWords(rows);
  const words = `${plural(tooFast, "benchmark")} ${tooFast === 1 ? "is" : "are"} too fast to time`;
  return rows.length === 0 ? words : `${comparedWords(rows)}; ${words}`;
}

function comparedWords(rows: readonly Measured[]): string {
  if (rows.length === 0) return "no benchmark was timed";
  if (rows.every(({ row }) => row.verdict.reason === "same-work"))
    return `${rows.length === 1 ? "the benchmark does" : `all ${rows.length} benchmarks do`} the same work (counts are identical)`;
  if (rows.every(({ row }) => row.verdict.reason === "same-code"))
    return `${rows.length === 1 ? "the benchmark has" : `all ${rows.length} benchmarks have`} the same code and data, so nothing was timed`;
  const areAllOfSteps = rows.every(({ row }) => isOfSteps(row));
  const undecidedCount = rows.filter(
    ({ row }) => !["equivalent", "improved"].includes(stateOf(row)),
  ).length;
  if (undecidedCount > 0)
    return `${undecidedCount} of ${plural(rows.length, "benchmark")} stayed undecided`;
  const within = withinText(rows.map(({ row }) => row));
  if (within !== null) return `no benchmark became slower, to ${within} (${rows.length} compared)`;
  return `no benchmark ${areAllOfSteps ? "does more work than its floor allows" : "became slower"} (${rows.length} compared)`;
}

/** Names the changed source files that no benchmark loads. Each shard of a run has its own list. */
function unloadedWords(rows: readonly Measured[]): string | null {
  const unmeasuredPart = partlyUnmeasuredWords(rows.map(({ row }) => row));
  if (unmeasuredPart !== null) return unmeasuredPart;
  const lists = rows.flatMap(({ row: { work } }) => (work === undefined ? [] : [work.unloaded]));
  const [shortest] = lists.toSorted((a, b) => (a?.count ?? 0) - (b?.count ?? 0));
  if (shortest === undefined || lists.includes(undefined)) return null;
  const files = shortest.files.filter((file) => lists.every((list) => list!.files.includes(file)));
  const count = shortest.count - (shortest.files.length - files.length);
  if (files.length === 0) return null;
  if (shortest.isModuleUnchanged)
    return `the module is unchanged by the edit of ${firstInWords(files, count)}`;
  return `no benchmark loads the changed source ${count === 1 ? "file" : "files"} ${firstInWords(files, count)}`;
}

/** How a change is described, for one benchmark and for several. */
const CHANGE_PHRASES = {
  time: {
    slower: { one: "is slower", many: "are slower" },
    faster: { one: "is faster", many: "are faster" },
  },
  steps: {
    slower: { one: "does more work", many: "do more work" },
    faster: { one: "does less work", many: "do less work" },
  },
};

/**
 * "benchmark a is slower: +20 % time (1 µs → 1.2 µs)", or "3 benchmarks do less work; the best is b: −5 % steps".
 * @param rows the largest change first
 */
function changeWords(
  rows: readonly Measured[],
  direction: "slower" | "faster",
  all: readonly Measured[],
): string | null {
  const [largest] = rows;
  if (largest === undefined) return null;
  const { name, row } = largest;
  const quantity = isOfSteps(row) ? "steps" : "time";
  const times = sidesText(row);
  const amount = `${quotedChangeText(row.verdict)} ${quantity}${times === null ? "" : ` (${times})`}`;
  const { one, many } = CHANGE_PHRASES[quantity][direction];
  const subject = isSoleTime(largest, all) ? timeSubject(largest) : `benchmark ${name}`;
  if (rows.length === 1) return `${subject} ${one}: ${amount}`;
  const extreme = direction === "slower" ? "worst" : "best";
  return `${rows.length} benchmarks ${many}; the ${extreme} is ${name}: ${amount}`;
}

/** Whether this is a time of the only scenario, which then needs no name. */
function isSoleTime({ row }: Measured, all: readonly Measured[]): boolean {
  return row.kind === "wall" && soleSimulation(tableRows(all)) !== undefined;
}

const timeSubject = (time: Measured): string =>
  isPartTime(time.row) ? partNameOf(time) : `a ${spanOf(time.row)}`;

function behaviourWords(rows: readonly TimingRow[]): string | null {
  const changed = rows.filter(
    (row) => row.verdict.state === "behaviour-changed" && !isOutcome(row),
  );
  const [first, ...others] = new Set(changed.map(({ id }) => id));
  if (first === undefined) return null;
  const more = others.length === 0 ? "" : ` and ${others.length} more`;
  return `the behaviour of ${first}${more} changed`;
}

const VERDICTS = ["regressed", "improved", "equivalent", "inconclusive", "advisory"] as const;

/** The rows of the table, and any other that has regressed, such as a file's size. */
function countedRows(all: readonly Measured[]): readonly Measured[] {
  return [
    ...new Set([...tableRows(all), ...all.filter(({ row }) => stateOf(row) === "regressed")]),
  ];
}

/**
 * Counts results by verdict ("1 regressed", "2 improved"), and unmeasured ones by status.
 * @param least omit verdicts with a lower count
 */
export function countsOf(all: readonly Measured[], least = 1): readonly string[] {
  const byStatus = Map.groupBy(countedRows(all), ({ row }) => statusWord(row));
  const measured = byStatus.get("measured") ?? [];
  byStatus.delete("measured");
  const accepted = new Set(measured.filter(({ isAccepted }) => isAccepted).map(({ row }) => row));
  return [
    ...VERDICTS.flatMap((state) => {
      const inState = measured
        .map(({ row }) => row)
        .filter(
          ({ verdict }) => (verdict.state === "same" ? "equivalent" : verdict.state) === state,
        );
      if (inState.length === 0) return least > 0 ? [] : [`0 ${state}`];
      const byWord = Map.groupBy(inState, (row) => {
        if (state === "regressed" && accepted.has(row)) return "regressed (accepted)";
        if (row.verdict.within !== undefined) return withinText(inState)!;
        return isUnconfirmed(row) ? "unconfirmed" : state;
      });
      return [...byWord].map(([word, { length }]) => `${length} ${word}`);
    }),
    ...[...byStatus].map(([status, { length }]) => `${length} ${status}`),
  ];
}

/** "12 benchmarks: 1 regressed, 2 improved, 9 equivalent" */
function countWords(all: readonly Measured[]): string {
  const { length } = countedRows(all);
  const total = plural(length, length === judgedRows(all).length ? "benchmark" : "result");
  return length === 0 ? total : `${total}: ${countsOf(all).join(", ")}`;
}

const INTERRUPTED = "Interrupted: some rounds are missing.";

/** The count of verdicts, and whether anything is missing. */
export function statusOf(all: readonly Measured[], isPartial: boolean): string[] {
  return [
    `${countWords(all)}.`,
    ...listingsOf(all.map(({ row }) => row)).map(({ name, summary }) => `${name}: ${summary}.`),
    ...(isPartial ? [INTERRUPTED] : []),
  ];
}

/** Reports whether the machine was steady, based on the canaries. */
export function canaryWords(canaries: TimingHeader["canaries"]): string {
  if (canaries.length === 0)
    return "Noise check: too few rounds to show whether the machine was steady.";
  const moved = canaries.filter(({ stable }) => !stable);
  if (moved.length > 0) {
    const changes = moved.map(({ id, delta }) => `${id} ${changeText(delta)}`);
    return `Noise check: identical code differed in ${moved.length} of ${canaries.length} comparisons (${changes.join(", ")}).`;
  }
  return isSteady(canaries)
    ? `Noise check: identical code was equally fast in ${canaries.length} of ${canaries.length} comparisons.`
    : "Noise check: too much variance to show whether the machine was steady.";
}
