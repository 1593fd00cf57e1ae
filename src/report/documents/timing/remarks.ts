/** The terminal output of a timing report, and the remarks shown below the verdict table. */
import { acceptedText, type Accepted } from "../../../records/timing/accept.js";
import { growthLines } from "../../../records/timing/figure-values.js";
import { resultFlaw, voidingFlaw } from "../../../records/timing/flaws.js";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { table, text, type Block } from "../../content.js";
import { asSentence, plural } from "../../format.js";
import { taskWarnings } from "../tasks/warnings.js";
import { listingsOf } from "./listings.js";
import { profileBlocks, profilesOf } from "./profiles.js";
import { byWeight, isNotable, judgedRows, stateOf, timedRows, type Measured } from "./rows.js";
import { suspectWords } from "./suspects.js";
import { countTable, verdictTable } from "./tables.js";
import { workFindings, workRemarks } from "./work.js";

/** The terminal lists at most this many changed protocols or files. The page lists them all. */
const CHANGES_MAX = 10;

/** The terminal output: tables of the notable benchmarks, the largest change first, then remarks and profiles. */
export function terminalBlocks(
  records: readonly TimingRecord[],
  all: readonly Measured[],
  accepted: readonly Accepted[],
): Block[] {
  const rows = byWeight(judgedRows(all));
  const notable = byWeight(judgedRows(all)).filter(isNotable);
  const listingBlocks = listingsOf(records.flatMap((record) => record.rows)).flatMap(
    ({ name, summary, changes }) => [
      text(`${name}: ${summary}.`),
      ...changes.slice(0, CHANGES_MAX).map((change) => text(change, "note")),
      ...(changes.length > CHANGES_MAX
        ? [text(`and ${changes.length - CHANGES_MAX} more`, "note")]
        : []),
    ],
  );
  const isFailed = all.some(
    ({ row, isAccepted }) => !isAccepted && ["regressed", "wrong"].includes(stateOf(row)),
  );
  const suspect = isFailed ? null : suspectWords(all);
  return [
    // A suspected slowdown does not fail the run, so it goes first, where it cannot be overlooked.
    ...(suspect === null ? [] : [text(`? ${asSentence(suspect)}.`)]),
    ...table(verdictTable(timedRows(notable))),
    ...table(countTable(notable.filter(({ row }) => row.kind === "count"))),
    ...reasonLines(judgedRows(all)).map((line) => text(line)),
    ...workRemarks(all).map((line) => text(line)),
    ...listingBlocks,
    ...remarkBlocks(rows, accepted),
    ...workFindings(all).flatMap(({ heading, lines }) => [
      text(heading, "lead"),
      ...lines.map((line) => text(line, "note")),
    ]),
    ...profileBlocks(profilesOf(all)),
  ];
}

/** Remarks that the table of verdicts does not show. */
export function remarkBlocks(judged: readonly Measured[], accepted: readonly Accepted[]): Block[] {
  const rows = timedRows(judged);
  const overhead = Math.max(0, ...rows.map(({ row }) => row.overhead ?? 0));
  return [
    ...rows.flatMap(growthOf),
    ...taskWarnings(judged.map(({ row }) => row)),
    ...digestLines(rows.map(({ row }) => row)),
    ...accepted.map(acceptedText),
    ...(rows.every(({ row }) => row.overhead === null)
      ? []
      : [`Loop overhead was at most ${(100 * overhead).toFixed(2)} % of the measured time.`]),
  ].map((line) => text(line));
}

/** Lists each reason once, with the benchmark's name or the number of benchmarks affected. */
function reasonLines(rows: readonly Measured[]): string[] {
  const verdictNote = (row: TimingRow): string | null => {
    // The remarks on step counts and the warnings about flawed benchmarks explain these verdicts better.
    const isExplainedElsewhere = isDecidedByStepCounts(row) || voidingFlaw(row) !== undefined;
    return isExplainedElsewhere ? null : row.verdict.note;
  };
  // The row's own note says what went wrong, so it takes priority over the verdict's note.
  const reasonOf = ({ row }: Measured): string | null => row.note ?? verdictNote(row);
  const byReason = Map.groupBy(rows, reasonOf);
  return [...byReason].flatMap(([reason, affected]) => {
    if (reason === null) return [];
    const subject = affected.length === 1 ? affected[0]!.name : `${affected.length} benchmarks`;
    return [`${subject}: ${reason}`];
  });
}

function isDecidedByStepCounts({ verdict }: TimingRow): boolean {
  return verdict.reason === "counts" && verdict.state !== "inconclusive";
}

/** Lists the fitted exponents for a growth metric, whose change is hard to interpret without them. */
function growthOf({ row, name }: Measured): string[] {
  if (row.metric !== "growth" || row.rounds.length < 2) return [];
  return growthLines(row).map((line) => `${name}: ${line}`);
}

/** A user's suite may have no digest. Then a faster but wrong result goes unnoticed. */
export function digestLines(rows: readonly TimingRow[]): string[] {
  const withoutDigest = rows.filter(
    (row) => row.rounds.length > 0 && row.digests.head === null && !resultFlaw(row),
  );
  if (withoutDigest.length === 0) return [];
  return [
    `Results of ${plural(withoutDigest.length, "benchmark")} were not compared: no digest is defined.`,
  ];
}
