/**
 * Renders timing records as one Markdown comment for a pull request. It always fits: GitHub refuses a
 * comment of more than 65 536 characters, so each text has a limit, and the full table gets the remaining space.
 */
import { escapeMarkdown, printable } from "../../escape.js";
import { plural } from "../../format.js";
import { machineLine } from "../../heading.js";
import { codeBlock, renderMarkdownTable } from "../../formats/markdown.js";
import { tableOf, wholeText, type Table } from "../../table.js";
import { acceptedText } from "../../../records/timing/accept.js";
import { endingOf, type Ending, type TimingOptions } from "../../../records/timing/ending.js";
import type { TimingRecord } from "../../../records/timing/record.js";
import { countsOf, wordsOf } from "./answer.js";
import { taskWarnings } from "../tasks/warnings.js";
import { listingsOf } from "./listings.js";
import { isNotable, isUndecided, judgedRows, measuredRows, rank, type Measured } from "./rows.js";
import { suspectsOf } from "./suspects.js";
import { cellsOf, countTable, isCounted } from "./tables.js";
import { workFindings, workRemarks } from "./work.js";

/** The marker by which a bot finds its earlier comment. Record text cannot forge it, because `<` is escaped. */
export const COMMENT_MARKER = "<!-- hearsay: paired measuring -->";

/** Below GitHub's 65 536, so that a bot may add a line. */
export const COMMENT_CHARS_MAX = 60_000;

/** The limit on rows of the table that is always visible, and on entries of each list. */
const ROWS_MAX = 20;
const ENTRIES_MAX = 10;
const COMMANDS_MAX = 3;
const MACHINES_MAX = 3;
/**
 * Limits on the characters of a cell, a sentence and a command, before escaping. Escaping makes
 * them up to 5 times as long.
 */
const CELL_CHARS_MAX = 80;
const LINE_CHARS_MAX = 220;
const COMMAND_CHARS_MAX = 1500;

/** The worst outcome comes first, in the order of the exit codes. */
const ENDINGS: Readonly<Record<Ending, string>> = {
  wrong: "✗ Wrong results, or nothing measured",
  interrupted: "△ Cut short",
  regressed: "▲ Regression",
  missing: "✗ The head lacks a benchmark",
  undecided: "? Undecided",
  passed: "✓ No regression found",
};

/** @returns fewer than COMMENT_CHARS_MAX characters, whatever the records contain */
export function renderTimingComment(
  records: readonly TimingRecord[],
  options: TimingOptions = {},
): string {
  const { accepted = [] } = options;
  const all = measuredRows(records, accepted);
  const { question, answer, findings, notes } = wordsOf(records, all, options.title);
  const rows = judgedRows(all);
  const headers = records.map(({ header }) => header);
  const machines = new Set(
    headers.flatMap((header) =>
      [header, ...(header.parts ?? [])].map(({ environment }) => machineLine(environment)),
    ),
  );
  const moved = mostMoved(rows.filter(isNotable));
  const aboveFullTable = [
    COMMENT_MARKER,
    `### ${endingText(records, rows, options)} · ${line(question)}`,
    [`**${line(answer)}**`, ...findings.map(line)].join("  \n"),
    // With a minimum count of 0, every verdict is listed.
    countsOf(rows, 0).join(" · "),
    ...(moved.length === 0 ? [] : [renderMarkdownTable(verdictTable(moved))]),
  ];
  const remarks = [...workRemarks(all), ...taskWarnings(all.map(({ row }) => row))];
  const belowFullTable = [
    ...workFindings(all).map(({ heading, lines }) =>
      [line(heading), ...lines.map((each) => `- ${line(each)}`)].join("\n"),
    ),
    ...(remarks.length === 0 ? [] : [list("Remarks", remarks)]),
    ...listingsOf(all.map(({ row }) => row)).map(({ name, summary, changes }) =>
      changes.length === 0 ? `${name}: ${summary}.` : list(`${name}: ${summary}`, changes),
    ),
    ...(accepted.length === 0 ? [] : [list("Accept file", accepted.map(acceptedText))]),
    [...limitList([...machines], "machines", MACHINES_MAX), ...notes].map(line).join("  \n"),
    ...commandBlocks(headers.map(({ command }) => printable(command))),
  ];
  // The characters left for the collapsed table of all rows. Each part is followed by two newlines.
  const room =
    COMMENT_CHARS_MAX -
    [...aboveFullTable, ...belowFullTable].reduce((sum, part) => sum + part.length + 2, 0);
  const fullTable = moved.length < rows.length ? foldedTable(rows, room) : [];
  return `${[...aboveFullTable, ...fullTable, ...belowFullTable].join("\n\n")}\n`;
}

function endingText(
  records: readonly TimingRecord[],
  rows: readonly Measured[],
  options: TimingOptions,
): string {
  const endings = records.map((record) => endingOf(record, options));
  const worst = (Object.keys(ENDINGS) as Ending[]).find((ending) => endings.includes(ending));
  const [suspect] = suspectsOf(rows);
  if (suspect !== undefined && (worst === "passed" || worst === "undecided")) {
    return `? ${line(truncate(suspect.name, CELL_CHARS_MAX))} may be slower`;
  }
  // A run also passes when no row was decided.
  if (worst === "passed" && isUndecided(rows)) return "? Nothing decided";
  return ENDINGS[worst ?? "wrong"];
}

/** The rows that changed most, in the order of the table. */
function mostMoved(rows: readonly Measured[]): readonly Measured[] {
  const distance = ({ row }: Measured): number => {
    const sortKey = rank(row);
    // A row without an estimate has the rank -Infinity, and must come last.
    return sortKey === -Infinity ? -1 : Math.abs(sortKey);
  };
  const chosen = new Set(rows.toSorted((a, b) => distance(b) - distance(a)).slice(0, ROWS_MAX));
  return rows.filter((row) => chosen.has(row));
}

function verdictTable(rows: readonly Measured[]): Table {
  const workColumn = isCounted(rows) ? ["Work"] : [];
  const timeTable = tableOf(
    "Benchmarks, sorted by change relative to their floor. Detectable: the smallest change this run could detect with 80 % power",
    rows,
    cellsOf(
      "Benchmark",
      "Base",
      "Head",
      ...workColumn,
      "Change",
      "95 % interval",
      "Detectable",
      "Verdict",
    ),
  );
  const table = rows.some(({ row }) => row.kind === "count") ? countTable(rows) : timeTable;
  const short = table.rows.map((cells) =>
    cells.map((cell) => truncate(wholeText(cell), CELL_CHARS_MAX)),
  );
  return { ...table, rows: short };
}

/** A collapsed table with as many rows as fit. */
function foldedTable(rows: readonly Measured[], room: number): string[] {
  const table = verdictTable(rows);
  const render = (count: number): string => {
    const missing = rows.length - count;
    const rest =
      missing === 0
        ? ""
        : `\n\n${plural(missing, "benchmark")} omitted for length. See the record.`;
    const shown = renderMarkdownTable({ ...table, rows: table.rows.slice(0, count) });
    return `<details><summary>All ${rows.length} benchmarks</summary>\n\n${shown}${rest}\n\n</details>`;
  };
  // A binary search finds the most rows that fit.
  let fits = 0;
  let tooMany = rows.length + 1;
  while (tooMany - fits > 1) {
    const count = (fits + tooMany) >> 1;
    if (render(count).length + 2 < room) fits = count;
    else tooMany = count;
  }
  return [render(fits)];
}

function list(heading: string, entries: readonly string[]): string {
  const items = limitList(entries).map((entry) => `- ${line(entry)}`);
  return `#### ${heading}\n\n${items.join("\n")}`;
}

function commandBlocks(all: readonly string[]): string[] {
  const commands = [...new Set(all)];
  if (commands.length === 0) return [];
  // Never shorten a command, because it would run something else.
  const blocks = commands
    .slice(0, COMMANDS_MAX)
    .map((command) =>
      command.length > COMMAND_CHARS_MAX
        ? `The command is too long to show (${command.length} characters). See the record.`
        : codeBlock(command),
    );
  const others = commands.length - blocks.length;
  return ["To reproduce:", ...blocks, ...(others === 0 ? [] : [`and ${others} more commands`])];
}

/** Truncates a list, ending it with "and N more". */
function limitList(texts: readonly string[], nouns = "", max = ENTRIES_MAX): readonly string[] {
  const others = texts.length - max;
  return others <= 0 ? texts : [...texts.slice(0, max), `and ${others} more ${nouns}`.trimEnd()];
}

/** One line of text within its limit, escaped. */
function line(text: string): string {
  return escapeMarkdown(truncate(text, LINE_CHARS_MAX));
}

function truncate(text: string, max: number): string {
  return text.length > max ? `${text.slice(0, max - 1)}…` : text;
}
