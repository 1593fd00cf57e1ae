/** A gate's answer for one screen, which states each finding once. A log and the page have all rows and remarks. */
import { acceptedText, type Accepted } from "../../../records/timing/accept.js";
import type { TimingRecord } from "../../../records/timing/record.js";
import { table, text, type Block } from "../../content.js";
import type { TerminalContent } from "../../formats/terminal.js";
import { profileBlocks } from "../profile.js";
import { briefWords, soleRegressionWords } from "./answer.js";
import { listingsOf } from "./listings.js";
import { outcomeTable } from "./outcome.js";
import { isInPartTable, partTables } from "./parts.js";
import { profilesOf } from "./profiles.js";
import { listingBlocks, reasonLines, warningLines } from "./remarks.js";
import { isNotable, isWorrying, worstFirst } from "./order.js";
import { judgedRows, tableRows } from "./listed.js";
import { byWeight, failsRun, measuredRows, stateOf, type Measured } from "./rows.js";
import { resultTables } from "./tables.js";
import { workFindings, workRemarks } from "./work.js";

/** Rows without a change fill the table up to this length. */
const ROWS_WANTED = 10;
const FUNCTIONS_MAX = 2;

/** The regression that fails a run in which no other row is worse, or may be. */
export function soleRegressionOf(all: readonly Measured[]): Measured | undefined {
  const judged = judgedRows(all);
  const [first, ...others] = all.filter(
    (one) => isWorrying(one) && (one.row.kind !== "wall" || judged.includes(one)),
  );
  if (first === undefined || others.length > 0) return undefined;
  const isOfSpeed = judged.includes(first) && stateOf(first.row) === "regressed";
  return isOfSpeed && failsRun(first) ? first : undefined;
}

export function briefContent(record: TimingRecord, accepted: readonly Accepted[]): TerminalContent {
  const all = measuredRows([record], accepted);
  const rows = worstFirst(byWeight(tableRows(all)));
  const changed = rows.filter((one) => isWorrying(one) || stateOf(one.row) === "improved");
  // Once the run has failed, the rows without a change are only counted. Beside a sole regression, so are the gains.
  const sole = soleRegressionOf(all);
  const relevant = sole ? [sole] : all.some(failsRun) ? changed : rows;
  // The answer itself has the figures and the cause of a sole regression.
  const shown = sole
    ? []
    : relevant
        .filter((one) => isNotable(one) && !isInPartTable(one, all))
        .slice(0, Math.max(ROWS_WANTED, changed.length));
  const remarks = [
    ...reasonLines(relevant.filter(({ row }) => row.isLeftOpen !== true)),
    ...workRemarks(relevant),
    ...warningLines(relevant),
    ...accepted.map(acceptedText),
  ];
  const tooFast = relevant.filter(({ row }) => row.status === "dead-code");
  const blocks = [
    ...[outcomeTable(all), ...partTables(all), ...resultTables(shown)].flatMap(table),
    ...(sole === undefined ? causeBlocks([...changed, ...tooFast], shown) : []),
    ...remarks.map((line) => text(line)),
    ...listingsOf(record.rows)
      .filter(({ changes }) => changes.length > 0)
      .flatMap(listingBlocks),
    ...profileBlocks(profilesOf(all)),
  ];
  const words = sole ? soleRegressionWords(record, all, sole) : briefWords(record, all);
  return { ...words, goals: [], sections: [], terminal: () => blocks };
}

/** The functions behind the worst change. Below a table of one row, they need no heading. */
function causeBlocks(changed: readonly Measured[], shown: readonly Measured[]): Block[] {
  const [finding] = workFindings(changed, FUNCTIONS_MAX);
  if (finding === undefined) return [];
  const lines = finding.lines.map((line) => text(line, "note"));
  return shown.length === 1 && finding.showsCause && shown[0]!.row.status === "measured"
    ? lines
    : [text(finding.heading), ...lines];
}
