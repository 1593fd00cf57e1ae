/**
 * The terminal output of a timing report, and the remarks shown below the verdict table.
 *
 * A row is one metric of one benchmark. The "judged" rows are those that measure speed, either by time or by counting
 * executed steps. The steps are also called the row's "work".
 */
import { acceptedText, type Accepted } from "../../../records/timing/accept.js";
import { growthLines } from "../../../records/timing/figure-values.js";
import { resultFlaw, voidingFlaw } from "../../../records/timing/flaws.js";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { table, text, type Block } from "../../content.js";
import { asSentence, plural } from "../../format.js";
import { taskWarnings } from "../tasks/warnings.js";
import { listingsOf } from "./listings.js";
import { outcomeTable } from "./outcome.js";
import { partTables } from "./parts.js";
import { profileBlocks } from "../profile.js";
import { profilesOf } from "./profiles.js";
import { isNotable, worstFirst } from "./order.js";
import { timedRows, tableRows } from "./listed.js";
import { byWeight, failsRun, type Listing, type Measured } from "./rows.js";
import { suspectWords } from "./suspects.js";
import { resultTables } from "./tables.js";
import { workFindings, workRemarks } from "./work.js";

/** The terminal lists at most this many changed protocols or files. The page lists them all. */
const CHANGES_MAX = 10;

/** The text for a log: tables of the notable rows, the worst first, then remarks and profiles. */
export function terminalBlocks(
  records: readonly TimingRecord[],
  all: readonly Measured[],
  accepted: readonly Accepted[],
): Block[] {
  const rows = tableRows(all);
  const mostImportantFirst = worstFirst(byWeight(rows));
  const notable = mostImportantFirst.filter(isNotable);
  return [
    ...suspectBlocks(all),
    ...[outcomeTable(all), ...partTables(all)].flatMap(table),
    ...resultTables(notable).flatMap(table),
    ...reasonLines(rows).map((line) => text(line)),
    ...workRemarks(all).map((line) => text(line)),
    ...listingsOf(records.flatMap((record) => record.rows)).flatMap(listingBlocks),
    ...remarkBlocks(mostImportantFirst, accepted),
    ...workFindings(all).flatMap(({ heading, lines }) => [
      text(heading, "lead"),
      ...lines.map((line) => text(line, "note")),
    ]),
    ...profileBlocks(profilesOf(all)),
  ];
}

/**
 * A warning about undecided benchmarks that look slower. They may not fail the run, so they are easy to overlook. A run
 * that fails anyway needs no such warning.
 */
function suspectBlocks(all: readonly Measured[]): Block[] {
  if (all.some(failsRun)) return [];
  const warning = suspectWords(all);
  return warning === null ? [] : [text(`? ${asSentence(warning)}.`)];
}

/** A listing summarises one kind of result other than speed, such as file sizes. */
export function listingBlocks({ name, summary, changes }: Listing): Block[] {
  const lines = changes.slice(0, CHANGES_MAX);
  if (changes.length > CHANGES_MAX) lines.push(`and ${changes.length - CHANGES_MAX} more`);
  return [text(`${name}: ${summary}.`), ...lines.map((line) => text(line, "note"))];
}

/**
 * Remarks that the table of verdicts does not show.
 * @param accepted the entries of the accept file, in which a user lists intended slowdowns
 */
export function remarkBlocks(judged: readonly Measured[], accepted: readonly Accepted[]): Block[] {
  const timed = timedRows(judged);
  return [
    ...warningLines(judged),
    ...digestLines(timed.map(({ row }) => row)),
    ...accepted.map(acceptedText),
  ].map((line) => text(line));
}

/** What a reader must know to understand the figures of these rows. */
export function warningLines(rows: readonly Measured[]): string[] {
  return [...timedRows(rows).flatMap(exponentLines), ...taskWarnings(rows.map(({ row }) => row))];
}

/** Lists each reason for a verdict or failure once, with the benchmark's name or the number of benchmarks affected. */
export function reasonLines(rows: readonly Measured[]): string[] {
  const byReason = Map.groupBy(rows, ({ row }) => reasonOf(row));
  return [...byReason].flatMap(([reason, affected]) => {
    if (reason === null) return [];
    const subject = affected.length === 1 ? affected[0]!.name : `${affected.length} benchmarks`;
    return [`${subject}: ${reason}`];
  });
}

function reasonOf(row: TimingRow): string | null {
  // The findings name skipped rows.
  if (row.skipped) return null;
  // `taskWarnings` says the same, with advice.
  if (row.status === "dead-code" && row.tasks?.head.isEmpty) return null;
  // The row's own note says why it could not be measured, so it takes priority over the verdict's note.
  if (row.note !== null) return row.note;
  const { verdict } = row;
  const isDecidedByStepCounts = verdict.reason === "counts" && verdict.state !== "inconclusive";
  const isBenchmarkDefective = voidingFlaw(row) !== undefined;
  // `workRemarks` and `taskWarnings` explain these two cases better than the note does.
  if (isDecidedByStepCounts || isBenchmarkDefective) return null;
  return verdict.note;
}

/** The metric "growth" measures how time grows with input size. These lines give each side's exponent: "size^1.020". */
function exponentLines({ row, name }: Measured): string[] {
  if (row.metric !== "growth" || row.rounds.length < 2) return [];
  return growthLines(row).map((line) => `${name}: ${line}`);
}

/**
 * Warns about benchmarks that have no digest. A digest is a hash of a benchmark's result, by which base and head are
 * compared. Without one, a faster but wrong result can go unnoticed.
 */
export function digestLines(rows: readonly TimingRow[]): string[] {
  // A result flaw means that the return values were compared after all, and differ. It has its own warning.
  const withoutDigest = rows.filter(
    (row) => row.rounds.length > 0 && row.digests.head === null && !resultFlaw(row),
  );
  if (withoutDigest.length === 0) return [];
  return [
    `Results of ${plural(withoutDigest.length, "benchmark")} were not compared: no digest is defined.`,
  ];
}
