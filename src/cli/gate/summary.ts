/** What compare, gate and calibrate print: a line a row, those that changed most first, and the answer last. */
import { styleText } from "node:util";
import { growthLines } from "../../gate/figures.js";
import { printable } from "../../report/escape.js";
import { plural } from "../../report/format.js";
import { tableOf } from "../../report/table.js";
import { shownPath } from "../terminal/files.js";
import { folded, renderTable, TERMINAL_COLUMNS, wrapped } from "../terminal/table.js";
import { countsOf, wordsOf } from "../../report/documents/timing/answer.js";
import { listingsOf } from "../../report/documents/timing/listings.js";
import {
  byWeight,
  measuredRows,
  timedRows,
  type Measured,
} from "../../report/documents/timing/rows.js";
import { cellsOf } from "../../report/documents/timing/tables.js";
import type { MeasureRecord, MeasureRow } from "../../records/timing/record.js";

/** Changed protocols and files that are named; the record has the others. */
const CHANGES_MAX = 10;

/** Colours go where the stream shows them: NO_COLOR, FORCE_COLOR and pipes are respected. */
const COLOURS = { "▲ regressed": "red", "▼ improved": "green", "✗": "red" } as const;

/** @param file of the record, where it has one @param accepted lines of the accept file's entries */
export function renderMeasureSummary(
  record: MeasureRecord,
  file: string | undefined,
  accepted: readonly string[] = [],
  stream: NodeJS.WriteStream = process.stdout,
): string {
  const all = measuredRows([record]);
  const rows = byWeight(timedRows(all));
  const { answer, notes } = wordsOf([record], all);
  const overhead = Math.max(0, ...rows.map(({ row }) => row.overhead ?? 0));
  const lines = [
    ...(rows.length === 0 ? [] : [countsOf(rows).join(", "), verdictTable(rows, stream)]),
    ...reasonLines(rows),
    ...rows.flatMap(growthOf),
    ...listingsOf(record.rows).flatMap(({ name, summary, changes }) => [
      `${name}: ${summary}`,
      ...changes
        .slice(0, CHANGES_MAX)
        .flatMap((change) => folded(printable(change), TERMINAL_COLUMNS, "  ")),
      ...(changes.length > CHANGES_MAX ? [`  and ${changes.length - CHANGES_MAX} more`] : []),
    ]),
    ...digestLines(rows.map(({ row }) => row)),
    ...accepted,
    ...(rows.length === 0
      ? []
      : [...notes, `A block's empty loop took at most ${(100 * overhead).toFixed(2)} % of it.`]),
    wrapped(answer),
    ...(rows.length === 0 || file === undefined
      ? []
      : [`arithmetic of a row: hearsay explain ID ${shownPath(file)}`]),
  ];
  return lines.join("\n").replaceAll("\u00a0", " ");
}

function verdictTable(rows: readonly Measured[], stream: NodeJS.WriteStream): string {
  const cells = cellsOf("Row", "Change", "95 % interval", "Finds", "Verdict");
  const { columns, rows: texts } = tableOf("", rows, cells);
  const text = renderTable(
    columns,
    // The reasons follow, each once.
    texts.map((row) => row.map(printable).with(-1, row.at(-1)!.split(":")[0]!)),
  );
  return text.replace(/▲ regressed|▼ improved|✗/g, (word) =>
    styleText(COLOURS[word as keyof typeof COLOURS], word, { stream }),
  );
}

/** Each reason once, with the row that has it, or how many do. */
function reasonLines(rows: readonly Measured[]): string[] {
  // What is wrong with the row says more than that it has too few rounds.
  const reasonOf = ({ row }: Measured): string | null => row.note ?? row.verdict.note;
  const byReason = Map.groupBy(rows, reasonOf);
  return [...byReason].flatMap(([reason, { length, 0: first }]) =>
    reason === null ? [] : [wrapped(`${length === 1 ? first!.name : `${length} rows`}: ${reason}`)],
  );
}

/** A change of growth says little without the exponents. */
function growthOf({ row, name }: Measured): string[] {
  if (row.metric !== "growth" || row.rounds.length < 2) return [];
  return [`${printable(name)}:`, ...growthLines(row).map((line) => `  ${line}`)];
}

/** A suite of a user's may give no digest: a faster wrong answer would not be seen. */
export function digestLines(rows: readonly MeasureRow[]): string[] {
  const bare = rows.filter(({ rounds, digests }) => rounds.length > 0 && digests.head === null);
  if (bare.length === 0) return [];
  return [`results of ${plural(bare.length, "row")} were not compared: no digest is given`];
}
