/** The headline, findings and notes of a timing report. */
import type { Flaw } from "../../../records/timing/flaw-schema.js";
import { causeOfFlaw, resultFlaw, voidingFlaw } from "../../../records/timing/flaws.js";
import type { TimingHeader, TimingRecord, TimingRow } from "../../../records/timing/record.js";
import type { PageContent } from "../../content.js";
import { asSentence, plural, shortCommit } from "../../format.js";
import { clusterWords, failedClusters } from "./clusters.js";
import { decidingWords } from "./deciding.js";
import { growthWords, listingsOf } from "./listings.js";
import {
  changeText,
  formatOf,
  isOfSteps,
  isSteady,
  judgedRows,
  sidesText,
  stateOf,
  timedRows,
  type Measured,
  type RowState,
} from "./rows.js";
import { suspectsOf, suspectWords } from "./suspects.js";
import { grownUsage, usageText } from "./usage.js";
import { CLOCK_CHECK, COUNT_LIMITS } from "./work.js";

/** The opening sentences of every format. `findings` follow the answer, and `notes` qualify the measurement. */
export function wordsOf(
  records: readonly TimingRecord[],
  all: readonly Measured[],
  title?: string,
): Pick<PageContent, "question" | "answer" | "notes"> & { readonly findings: readonly string[] } {
  const headers = records.map(({ header }) => header);
  // The first sentence is the answer. A warning that the base has moved on comes before any finding.
  const baseAheadWarnings = new Set(
    headers.flatMap(({ baseAhead }) => baseAhead ?? []).map(baseAheadWords),
  );
  const [answer, ...findings] = [...baseAheadWarnings, ...findingsOf(records, all)].map((each) =>
    asSentence(`${each}.`),
  );

  // The rest chooses the notes. `judged` has the rows with a verdict on speed, from times or from step counts.
  const judged = judgedRows(all);
  const isTimed = ({ row }: Measured): boolean => row.rounds.length > 0;
  // The note on noise reports the canaries, which compare identical code. A run that counts steps may skip them, so if
  // none ran, the note appears only if the run relied on times alone, or if noise matters to some row.
  const canaries = headers.flatMap((header) => header.canaries);
  const isStepCounted = ({ row }: Measured): boolean =>
    row.kind === "count" || row.work !== undefined;
  const isOfClusters = judged.length === 0 && all.some(({ row }) => row.kind === "cluster");
  const isTimeOnly = !isOfClusters && !judged.some(isStepCounted);
  // Noise matters to a timed row unless step counts decided it or it shows a clear change.
  const hasNoiseSensitiveRow = timedRows(all).some(
    (one) =>
      isTimed(one) &&
      one.row.verdict.reason !== "counts" &&
      one.row.verdict.state !== "regressed" &&
      one.row.verdict.state !== "improved",
  );
  const needsNoiseNote = canaries.length > 0 || isTimeOnly || hasNoiseSensitiveRow;

  // The notes on `--count`: what counts can miss, and what to do if a brief timing ("clock") contradicted them.
  const counted = judged.filter(({ row }) => row.kind === "count");
  const countNote = counted.some(isTimed) ? CLOCK_CHECK : `Nothing was timed. ${COUNT_LIMITS}`;
  const timeContradictsCounts = counted.some(
    ({ row }) => row.verdict.reason === "clock" && stateOf(row) === "inconclusive",
  );
  return {
    question: title ?? questionOf(headers),
    answer: answer!,
    findings,
    notes: [
      ...decidingWords(timedRows(all)),
      ...(needsNoiseNote ? [canaryWords(canaries)] : []),
      ...(counted.length === 0 ? [] : [countNote]),
      ...(timeContradictsCounts
        ? ["Where time and counts disagree, run without --count to get a verdict."]
        : []),
    ],
  };
}

/**
 * Warns that the base has commits that the head lacks. A speed-up in those commits looks like a regression of the
 * head, and a slowdown in them can hide one.
 */
export function baseAheadWords({ name, commits }: NonNullable<TimingHeader["baseAhead"]>): string {
  return `the base has moved on: ${name} has ${plural(commits, "commit")} that the head lacks. Use --base ${name}... to measure only your own changes`;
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

/** The findings, one sentence each, the most serious first. The first becomes the headline. */
function findingsOf(records: readonly TimingRecord[], all: readonly Measured[]): string[] {
  if (all.length === 0) return ["nothing was measured"];
  const rows = all.map(({ row }) => row);
  const codeRows = all.filter(({ row }) => row.kind !== "cluster");
  const judged = judgedRows(all);
  const inState = (state: RowState) => judged.filter(({ row }) => stateOf(row) === state);
  const slower = inState("regressed");
  const faster = inState("improved").toReversed();
  // A list of one sentence, or empty if no cluster was simulated.
  const clusterFindings = [clusterWords(rows) ?? []].flat();
  const hasFailedCluster = failedClusters(rows).length > 0;
  const wrong = codeRows.filter(({ row }) => stateOf(row) === "wrong");
  const [worstUsageRise] = grownUsage(rows);
  const unstableCanary = records
    .flatMap(({ header }) => header.canaries)
    .find(({ stable }) => !stable);
  const foundNoChange = judged.length > 0 && slower.length + faster.length === 0;
  const isUnsteady = unstableCanary !== undefined && foundNoChange;
  const areAllAccepted = slower.every((each) => each.isAccepted);
  // Each entry is a sentence, a list of sentences, or falsy if there is nothing to report.
  const serious = [
    hasFailedCluster && clusterFindings,
    wrong.length > 0 &&
      `base and head give different results in ${wrong[0]!.name}${wrong.length > 1 ? ` and ${plural(wrong.length - 1, "more benchmark")}` : ""}`,
    // Slowdowns rank here, unless the accept file permits them all.
    !areAllAccepted && changeWords(slower, "slower"),
    growthWords(rows, "regressed"),
    suspectWords(all),
    flawWords(judged, "was not compared", voidingFlaw),
    flawWords(judged, "may be broken", resultFlaw),
    // If it does, the same sentence ranks here, below the flaws.
    areAllAccepted && changeWords(slower, "slower"),
    worstUsageRise &&
      `benchmark ${worstUsageRise.id} needs more ${formatOf(worstUsageRise) === "bytes" ? "memory" : "time"}: ${usageText(worstUsageRise)}`,
    isUnsteady &&
      `this run is too noisy for a verdict: ${unstableCanary.id}, which compares identical code, changed by ${changeText(unstableCanary.delta)}`,
    behaviourWords(rows),
  ].flatMap((each) => each || []);
  const hasNoRegression =
    codeRows.length > 0 &&
    slower.length + wrong.length + suspectsOf(all).length === 0 &&
    !isUnsteady;
  return [
    ...serious,
    ...(hasNoRegression ? [noRegressionWords(judged)] : []),
    ...growthWords(rows, "advisory"),
    ...changeWords(faster, "faster"),
    ...(hasFailedCluster ? [] : clusterFindings),
  ];
}

/** "benchmark a was not compared: its work is unfinished". */
function flawWords(
  rows: readonly Measured[],
  state: string,
  flawOf: (row: TimingRow) => Flaw | undefined,
): string | null {
  const [first, ...others] = rows.filter(({ row }) => flawOf(row) !== undefined);
  if (first === undefined) return null;
  const more =
    others.length === 0 ? "" : `; see the remarks for ${plural(others.length, "more benchmark")}`;
  return `benchmark ${first.name} ${state}: ${causeOfFlaw(flawOf(first.row)!)}${more}`;
}

/** The finding when no benchmark is slower or suspected to be. */
function noRegressionWords(rows: readonly Measured[]): string {
  if (rows.length === 0) return "no benchmark was timed";
  if (rows.every(({ row }) => row.verdict.reason === "same-work"))
    return `${rows.length === 1 ? "the benchmark does" : `all ${rows.length} benchmarks do`} the same work (counts are identical)`;
  const isCount = rows.every(({ row }) => isOfSteps(row));
  const undecidedCount = rows.filter(
    ({ row }) => !["equivalent", "improved"].includes(stateOf(row)),
  ).length;
  if (undecidedCount > 0)
    return `${undecidedCount} of ${plural(rows.length, "benchmark")} stayed undecided`;
  return `no benchmark ${isCount ? "does more work than its floor allows" : "became slower"} (${rows.length} compared)`;
}

/** @param rows the largest change first */
function changeWords(rows: readonly Measured[], word: "slower" | "faster"): string[] {
  const [largest] = rows;
  if (largest === undefined) return [];
  const { name, row } = largest;
  const sides = sidesText(row);
  const amount = `${changeText(row.verdict.delta)} ${isOfSteps(row) ? "steps" : "time"}${sides === null ? "" : ` (${sides})`}`;
  const [one, many] = isOfSteps(row) ? ["does", "do"] : ["is", "are"];
  const how = isOfSteps(row) ? `${word === "slower" ? "more" : "less"} work` : word;
  const sentence =
    rows.length === 1
      ? `benchmark ${name} ${one} ${how}: ${amount}`
      : `${rows.length} benchmarks ${many} ${how}; the ${word === "slower" ? "worst" : "best"} is ${name}: ${amount}`;
  return [sentence];
}

function behaviourWords(rows: readonly TimingRow[]): string[] {
  const changed = rows.filter(({ verdict }) => verdict.state === "behaviour-changed");
  const [first, ...others] = new Set(changed.map(({ id }) => id));
  return first === undefined
    ? []
    : [
        `the behaviour of ${first}${others.length === 0 ? "" : ` and ${others.length} more`} changed`,
      ];
}

const VERDICTS = ["regressed", "improved", "equivalent", "inconclusive", "advisory"] as const;

/**
 * Counts benchmarks by verdict ("1 regressed", "2 improved"), and unmeasured ones by status.
 * @param least omit verdicts with a lower count
 */
export function countsOf(rows: readonly Measured[], least = 1): readonly string[] {
  const byStatus = Map.groupBy(rows, ({ row }) => row.status);
  const timed = byStatus.get("measured") ?? [];
  byStatus.delete("measured");
  return [
    ...VERDICTS.flatMap((state) => {
      const { length } = timed.filter(({ row }) => row.verdict.state === state);
      return length < least ? [] : [`${length} ${state}`];
    }),
    ...[...byStatus].map(([status, { length }]) => `${length} ${status}`),
  ];
}

/** "12 benchmarks: 1 regressed, 2 improved, 9 equivalent", and whether anything is missing. */
export function statusOf(all: readonly Measured[], isPartial: boolean): string[] {
  const rows = judgedRows(all);
  const counts = countsOf(rows);
  const hasOnlyClusters = rows.length === 0 && all.some(({ row }) => row.kind === "cluster");
  const countsText = counts.length === 0 ? "" : `: ${counts.join(", ")}`;
  return [
    ...(hasOnlyClusters ? [] : [`${plural(rows.length, "benchmark")}${countsText}.`]),
    ...listingsOf(all.map(({ row }) => row)).map(({ name, summary }) => `${name}: ${summary}.`),
    ...(isPartial ? ["Interrupted: the results are valid, but rounds are missing."] : []),
  ];
}

/** Reports whether the machine was steady, based on the canaries (benchmarks that compare identical code). */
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
