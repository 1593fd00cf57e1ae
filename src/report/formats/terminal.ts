/**
 * A report as text for a terminal or a log. It prints the goals and the tables, then the answer, the facts (key
 * figures), the notes and the status. It computes no figure, so it cannot differ from the HTML page.
 */
import { styleText } from "node:util";
import { MODEL_LIMITATION, tablesOf, type Block, type PageContent } from "../content.js";
import type { DiffLine } from "../diff.js";
import { printable } from "../escape.js";
import { factParts, runLabelsText, sharedRunLabels, withOwnNames, type Fact } from "../facts.js";
import { unbroken } from "../format.js";
import { factOfGoal, goalText } from "../goals.js";
import {
  asMarkedText,
  NO_VALUE,
  withoutEmpty,
  type Column,
  type MarkedText,
  type Table,
} from "../table.js";
import {
  alignedLines,
  GAP,
  TERMINAL_COLUMNS,
  widest,
  widthOf,
  wrapLines,
  wrapped,
} from "./text-table.js";
import { sum } from "../../shared/statistics/sum.js";

/** Where the text goes. Only a terminal gets colours; NO_COLOR and FORCE_COLOR are respected. */
export type Screen = NodeJS.WritableStream & {
  readonly isTTY?: boolean;
  readonly columns?: number;
};

export type TerminalContent = Pick<
  PageContent,
  | "answer"
  | "lead"
  | "facts"
  | "areFactsInTable"
  | "notes"
  | "goals"
  | "status"
  | "sections"
  | "terminal"
>;

const INDENT = "  ";

/** Renders the whole report, without a line break at its end. */
export function renderTerminal(content: TerminalContent, screen: Screen): string {
  const { answer, lead, facts = [], notes, goals, status } = content;
  // A report may choose its own blocks for the terminal. These may already contain the status or a note.
  const blocks = content.terminal?.() ?? tablesForTerminal(content);
  const needsPrinting = (line: string): boolean =>
    line !== "" && !blocks.some((block) => block.kind === "text" && block.text === line);
  const bold = (line: string): string => styleText("bold", wrapped(line), { stream: screen });
  const headline = lead === undefined ? bold(answer) : wrapped(answer);
  const leadNotes = lead?.notes.filter((note) => !notes.includes(note)) ?? [];
  const ending = [
    headline,
    ...(content.areFactsInTable === true ? [] : factLines(facts)),
    ...notes.concat(status).filter(needsPrinting).map(wrapped),
  ];
  return [
    // The reader must see this warning before any figure.
    answer.startsWith(MODEL_LIMITATION) ? headline : "",
    goals.map((goal) => wrapped(goalText(goal, factOfGoal(goal, facts)))).join("\n"),
    renderBlocks(blocks, screen),
    ending.join("\n"),
    lead === undefined ? "" : [bold(lead.answer), ...leadNotes.map(wrapped)].join("\n"),
  ]
    .filter((part) => part !== "")
    .join("\n\n");
}

function tablesForTerminal({ sections }: TerminalContent): Block[] {
  return tablesOf(sections).flatMap(([, table]): Block[] =>
    hasTerminalColumns(table) ? [{ kind: "table", table }] : [],
  );
}

/** A column is marked for the terminal by its `short` field, which holds the title to print there. */
function hasTerminalColumns({ columns }: Table): boolean {
  return columns.some(({ short }) => short !== undefined);
}

/** Longer names push their value to the next line, unless all values are short. */
const FACT_NAME_MAX = 38;
/** The width that a fact's name and value share. The line is INDENT, name, GAP, value. */
const FACT_WIDTH = TERMINAL_COLUMNS - INDENT.length - GAP.length;

interface FactRow {
  readonly name: string;
  /** The value, in pieces between which the line may break. */
  readonly pieces: readonly string[];
}

/**
 * Lists facts with their values in a column. If all facts are about the same runs, the first line names those runs.
 * Otherwise each value is followed by its runs, in brackets.
 *
 *     fanout 1 → fanout 3:
 *     Time until 99 % know  12.4 s → 7.9 s  ✓ 36 % less
 *     Messages              100 → 300  ✕ worse: 3 times as much
 */
export function factLines(given: readonly Fact[]): string[] {
  // Facts that all have the same name are named after their runs instead.
  const facts = withOwnNames(given);
  const sharedRuns = sharedRunLabels(facts);
  const rows = facts.map((fact): FactRow => {
    const runs = runLabelsText(fact);
    const pieces = runs === sharedRuns ? factParts(fact) : [...factParts(fact), `(${runs})`];
    return { name: printable(fact.name), pieces: pieces.map(printable) };
  });
  const nameWidth = nameColumnWidth(rows);
  const lines = rows.flatMap((row) => factRowLines(row, nameWidth));
  if (sharedRuns !== "") lines.unshift(indented(`${sharedRuns}:`));
  return lines.map(withPlainSpaces);
}

/** The width of the widest name that may share a line with its value. */
function nameColumnWidth(rows: readonly FactRow[]): number {
  const longestValue = widest(rows.map(({ pieces }) => pieces.join(GAP)));
  const lengthMax = Math.max(FACT_NAME_MAX, FACT_WIDTH - longestValue);
  return widest(rows.map(({ name }) => name).filter((name) => widthOf(name) <= lengthMax));
}

/** The lines of one fact. A value that is too long for its column gets a line for each piece. */
function factRowLines({ name, pieces }: FactRow, nameWidth: number): string[] {
  const wholeValue = pieces.join(GAP);
  const texts = widthOf(wholeValue) <= FACT_WIDTH - nameWidth ? [wholeValue] : pieces;
  const margin = " ".repeat(INDENT.length + nameWidth + GAP.length);
  const [first = "", ...rest] = texts.flatMap((text) =>
    wrapLines(unbroken(text), TERMINAL_COLUMNS, margin),
  );
  if (widthOf(name) > nameWidth) return [indented(name), first, ...rest];
  // The name overwrites the start of the first line's blank margin.
  const label = INDENT + name;
  return [label + first.slice(widthOf(label)), ...rest];
}

function indented(text: string): string {
  return withPlainSpaces(wrapLines(printable(text), TERMINAL_COLUMNS, INDENT).join("\n"));
}

/** No-break spaces keep a number and its unit together while lines are wrapped. They are printed as plain spaces. */
function withPlainSpaces(text: string): string {
  return text.replaceAll("\u00a0", " ");
}

/**
 * Renders tables, facts, text and diffs, and skips other blocks. A lead is a text that introduces the next block. A
 * blank line precedes each lead, and each table that has no lead.
 */
export function renderBlocks(blocks: readonly Block[], screen: Screen): string {
  const lines: string[] = [];
  let isAfterLead = false;
  for (const block of blocks) {
    const isLead = block.kind === "text" && block.look === "lead";
    if (lines.length > 0 && !isAfterLead && (isLead || block.kind === "table")) lines.push("");
    if (block.kind === "table") lines.push(terminalTable(block.table, screen));
    if (block.kind === "facts") lines.push(...factLines(block.facts));
    if (block.kind === "text") lines.push(renderText(block.text, block.look));
    if (block.kind === "diff") lines.push(...block.lines.map((line) => diffLine(line, screen)));
    isAfterLead = isLead;
  }
  return lines.join("\n");
}

function diffLine({ kind, text }: DiffLine, stream: Screen): string {
  const line = renderText(text, "command");
  if (kind !== "added" && kind !== "removed") return line;
  return styleText(kind === "added" ? "green" : "red", line, { stream });
}

/** Renders a text in its style (`look`). Patches and commands are not wrapped, so that they can be copied. */
function renderText(text: string, look: string | undefined): string {
  // A patch line must match its file, so tabs, a byte-order mark and a final CR are not passed through `printable`.
  if (look === "patch") return text.replace(/[^\t\ufeff\r]+|\r(?!$)/g, printable);
  if (look === "command") return INDENT + printable(text);
  return look === "note" ? indented(text) : wrapped(text);
}

/** Texts by line, then by column. */
type Grid = readonly (readonly string[])[];

interface TerminalRow {
  readonly cells: readonly string[];
  /** The heading of the group of rows that this one belongs to; "" if the table has no groups. */
  readonly heading: string;
  /** The first cell with a verdict ("better" or "worse"). It is printed in colour. */
  readonly verdictCell: MarkedText | undefined;
}

/**
 * Fits a table into 80 columns or the terminal's width, moving excess columns to further tables below it. A long name
 * gets its own line on a terminal. In a pipe it stays beside its figures, so that grep finds both.
 *
 *       Size   Time     column titles
 *     parse             heading of a group of rows
 *       small  1 ms     data row
 *       not measured    remark: a row of a group that has only text in its first cell, and takes the whole line
 */
function terminalTable(table: Table, screen: Screen): string {
  const { columns, rows } = selectColumns(table);
  const hasGroups = rows.some(({ heading }) => heading !== "");
  const indent = hasGroups ? INDENT : "";
  const isTerminal = screen.isTTY === true;
  const width = Math.max(TERMINAL_COLUMNS, isTerminal ? (screen.columns ?? 0) : 0) - indent.length;
  const isRemark = ({ cells }: TerminalRow): boolean =>
    hasGroups && cells.slice(1).every((cell) => cell === NO_VALUE);
  const dataRows = rows.filter((row) => !isRemark(row));
  const dataCells = dataRows.map(({ cells }) => cells);
  // Titles that were written for the terminal are short, so only the others are wrapped.
  const titleCells = hasTerminalColumns(table)
    ? [columns.map(({ title }) => title)]
    : wrapTitles(columns, dataCells, width);

  const subtables = splitColumns(columns, [...titleCells, ...dataCells], width).map((indexes) => {
    const pick = <T>(row: readonly T[]): T[] => indexes.map((index) => row[index]!);
    const titles = titleCells.map(pick).filter((line) => line.some((title) => title !== ""));
    const cells = [...titles, ...dataCells.map(pick)];
    const aligned = alignedLines(pick(columns), cells, isTerminal ? width : Infinity).map((row) =>
      row.replace(/^/gm, indent),
    );
    const titleLines = dataRows.length === 0 ? [] : aligned.slice(0, titles.length);
    const dataLines = new Map(dataRows.map((row, at) => [row, aligned[titles.length + at]!]));

    const lines = titleLines.map((line) => styleText("bold", line, { stream: screen }));
    let currentHeading = "";
    for (const row of rows) {
      if (row.heading !== currentHeading) lines.push(wrapped(row.heading));
      currentHeading = row.heading;
      if (isRemark(row)) lines.push(indented(row.cells[0]!));
      else lines.push(inColour(dataLines.get(row)!, row.verdictCell, screen));
    }
    return lines.join("\n");
  });
  return subtables.join("\n\n");
}

/**
 * Reduces a table to the columns that are marked for the terminal, or keeps all if none is marked. A column marked
 * `isHeading` is not printed as a column: its cells become the headings of the rows.
 */
function selectColumns(table: Table): { columns: Column[]; rows: TerminalRow[] } {
  const keepsAll = !hasTerminalColumns(table);
  const { columns, rows } = withoutEmpty(table);
  const textAt = (row: Table["rows"][number], index: number): string =>
    withPlainSpaces(printable(asMarkedText(row[index] ?? "").text));
  const headingIndex = columns.findIndex(({ short }) => short?.isHeading === true);
  const keptIndexes = [...columns.keys()].filter(
    (index) => index !== headingIndex && (keepsAll || columns[index]!.short !== undefined),
  );
  return {
    columns: keptIndexes.map((index) => {
      const column = columns[index]!;
      return { ...column, title: printable(column.short?.title ?? column.title) };
    }),
    rows: rows.map((row) => ({
      cells: keptIndexes.map((index) => textAt(row, index)),
      heading: headingIndex < 0 ? "" : textAt(row, headingIndex),
      verdictCell: row.map(asMarkedText).find(({ verdict }) => verdict !== undefined),
    })),
  };
}

/** Colours the cell's text within the line, if the line contains it. */
function inColour(line: string, cell: MarkedText | undefined, stream: Screen): string {
  if (cell === undefined) return line;
  const at = line.lastIndexOf(cell.text);
  if (at < 0) return line;
  const coloured = styleText(cell.verdict === "better" ? "green" : "red", cell.text, { stream });
  return line.slice(0, at) + coloured + line.slice(at + cell.text.length);
}

/** Column titles wrap to the width of their values, but no narrower than this. */
const TITLE_MIN = 13;

/** The titles as one line where the table fits, or else wrapped into several. */
function wrapTitles(columns: readonly Column[], rows: Grid, width: number): Grid {
  const titles = columns.map(({ title }) => title);
  const valueWidths = columns.map((_, index) => widest(rows.map((row) => row[index]!)));
  const fullWidths = titles.map((title, index) => Math.max(valueWidths[index]!, widthOf(title)));
  if (widthWithGaps(fullWidths) <= width) return [titles];
  const wrappedTitles = titles.map((title, index) => {
    const withUnitAttached = title.replaceAll(" %", "\u00a0%");
    return wrapLines(withUnitAttached, Math.max(TITLE_MIN, valueWidths[index]!));
  });
  const height = Math.max(...wrappedTitles.map(({ length }) => length));
  const bottomAligned = wrappedTitles.map((lines) => {
    const blankLines = Array.from({ length: height - lines.length }, () => "");
    return [...blankLines, ...lines.map(withPlainSpaces)];
  });
  return Array.from({ length: height }, (_, line) => bottomAligned.map((lines) => lines[line]!));
}

/** A column of names may be narrowed to this width before columns move to a further table. */
const NAME_MIN = 16;

/**
 * Splits columns across tables that fit the width. Each table repeats the key columns, which identify a row: all those
 * before the first column of figures. Figures are right-aligned, and names are left-aligned.
 * @returns the column indexes of each table
 */
function splitColumns(columns: readonly Column[], rows: Grid, width: number): number[][] {
  const minWidths = columns.map(({ align }, index) => {
    const full = widest(rows.map((row) => row[index]!));
    return align === "left" ? Math.min(full, NAME_MIN) : full;
  });
  const firstFigure = columns.findIndex(
    ({ align, isKey }, index) => index > 0 && align === "right" && isKey !== true,
  );
  const all = [...columns.keys()];
  const keyColumns = firstFigure < 0 ? all : all.slice(0, firstFigure);
  const subtables = [[...keyColumns]];
  for (const index of all.slice(keyColumns.length)) {
    const current = subtables.at(-1)!;
    const fits = widthWithGaps([...current, index].map((each) => minWidths[each]!)) <= width;
    const hasOnlyKeys = current.length === keyColumns.length;
    if (fits || hasOnlyKeys) current.push(index);
    else subtables.push([...keyColumns, index]);
  }
  return subtables;
}

function widthWithGaps(columnWidths: readonly number[]): number {
  return sum(columnWidths, (width) => width + GAP.length) - GAP.length;
}
