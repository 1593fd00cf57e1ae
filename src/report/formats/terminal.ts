/**
 * A report as text for a terminal or a log: goals, short tables, then headline, facts, notes and status. It computes no
 * figure, so it cannot differ from the page. No-break spaces (\u00a0) keep a number and its unit together while lines
 * are wrapped, and are then printed as plain spaces.
 */
import { styleText } from "node:util";
import { tablesOf, type Block, type PageContent } from "../content.js";
import type { DiffLine } from "../diff.js";
import { printable } from "../escape.js";
import { factParts, ownersText, sharedOwners, withOwnNames, type Fact } from "../facts.js";
import { unbroken } from "../format.js";
import { factOfGoal, goalText } from "../goals.js";
import { asMarkedText, withoutEmpty, type Column, type MarkedText, type Table } from "../table.js";
import { alignedLines, GAP, TERMINAL_COLUMNS, widest, wrapLines, wrapped } from "./text-table.js";
import { sum } from "../../shared/statistics/sum.js";

/** Where the text goes. Only a terminal gets colours; NO_COLOR and FORCE_COLOR are respected. */
export type Screen = NodeJS.WritableStream & {
  readonly isTTY?: boolean;
  readonly columns?: number;
};

export type TerminalContent = Pick<
  PageContent,
  "answer" | "facts" | "notes" | "goals" | "status" | "sections" | "terminal"
>;

/** The text has no line break at its end. */
export function renderTerminal(content: TerminalContent, screen: Screen): string {
  const { answer, facts = [], notes, goals, status } = content;
  const blocks = content.terminal?.() ?? shortTables(content);
  // A document may print its status or a note before the answer.
  const isNew = (line: string): boolean =>
    line !== "" && !blocks.some((block) => block.kind === "text" && block.text === line);
  const ending = [
    styleText("bold", wrapped(answer), { stream: screen }),
    ...factLines(facts),
    ...notes.concat(status).filter(isNew).map(wrapped),
  ];
  return [
    goals.map((goal) => wrapped(goalText(goal, factOfGoal(goal, facts)))).join("\n"),
    renderBlocks(blocks, screen),
    ending.join("\n"),
  ]
    .filter((part) => part !== "")
    .join("\n\n");
}

/** Longer names push their value to the next line, unless all values are short. */
const FACT_NAME_MAX = 38;

/** One line for each fact, with the values in a column. A line above them names the runs that they belong to. */
export function factLines(given: readonly Fact[]): string[] {
  const facts = withOwnNames(given);
  const names = facts.map(({ name }) => printable(name));
  const owners = facts.map(ownersText);
  const shared = sharedOwners(facts);
  const values = facts.map((fact, at) =>
    [...factParts(fact), ...(owners[at] === shared ? [] : [`(${owners[at]})`])].map(printable),
  );
  // A line is INDENT, name, GAP, value. `room` is the space that the name and the value share.
  const room = TERMINAL_COLUMNS - INDENT.length - GAP.length;
  const longestValue = widest(values.map((parts) => parts.join(GAP)));
  // The name column is as wide as the longest name that may share a line with its value.
  const nameWidth = widest(
    names.filter(({ length }) => length <= Math.max(FACT_NAME_MAX, room - longestValue)),
  );
  const margin = " ".repeat(INDENT.length + nameWidth + GAP.length);
  const lines = names.flatMap((name, at) => {
    const whole = values[at]!.join(GAP);
    const parts = whole.length <= room - nameWidth ? [whole] : values[at]!;
    const [first = "", ...rest] = parts.flatMap((part) =>
      wrapLines(unbroken(part), TERMINAL_COLUMNS, margin),
    );
    // Every value line begins with the blank margin. A name that fits overwrites the margin of the first line.
    const start = INDENT + name;
    return name.length > nameWidth
      ? [indented(name), first, ...rest]
      : [start + first.slice(start.length), ...rest];
  });
  const head = shared === "" ? [] : [indented(`${shared}:`)];
  return [...head, ...lines].map((line) => line.replaceAll("\u00a0", " "));
}

/** The tables that have "short" columns, which are those marked for the terminal. */
function shortTables({ sections }: TerminalContent): Block[] {
  return tablesOf(sections).flatMap(([, table]): Block[] =>
    table.columns.some(({ short }) => short !== undefined) ? [{ kind: "table", table }] : [],
  );
}

function indented(text: string): string {
  return wrapLines(printable(text), TERMINAL_COLUMNS, INDENT).join("\n").replaceAll("\u00a0", " ");
}

/** Renders tables and text. A blank line precedes each table, or the lead text that introduces it. */
export function renderBlocks(blocks: readonly Block[], screen: Screen): string {
  const lines: string[] = [];
  let isAfterLead = false;
  for (const block of blocks) {
    const isLead = block.kind === "text" && block.look === "lead";
    if (lines.length > 0 && !isAfterLead && (isLead || block.kind === "table")) lines.push("");
    if (block.kind === "table") lines.push(terminalTable(block.table, screen));
    if (block.kind === "facts") lines.push(...factLines(block.facts));
    if (block.kind === "text") lines.push(lineOf(block.text, block.look));
    if (block.kind === "diff") lines.push(...block.lines.map((line) => diffLine(line, screen)));
    isAfterLead = isLead;
  }
  return lines.join("\n");
}

function diffLine({ kind, text }: DiffLine, stream: Screen): string {
  const line = lineOf(text, "command");
  if (kind !== "added" && kind !== "removed") return line;
  return styleText(kind === "added" ? "green" : "red", line, { stream });
}

/** A command stays on one line, so that it can be copied. */
function lineOf(text: string, look: string | undefined): string {
  // Patch lines must match the file exactly, including tabs, byte-order mark and line ending.
  if (look === "patch") return text.replace(/[^\t\ufeff\r]+|\r(?!$)/g, printable);
  if (look === "command") return INDENT + printable(text);
  return look === "note" ? indented(text) : wrapped(text);
}

type Rows = readonly (readonly string[])[];

/** The short columns of a table, with their short titles and cells. */
interface ShortTable {
  readonly columns: readonly Column[];
  readonly rows: Rows;
  /** The cell of each row that has a colour. */
  readonly coloured: readonly (MarkedText | undefined)[];
  /** The heading of each row; "" if the table has no heading column. */
  readonly headings: readonly string[];
}

function toShortTable(table: Table): ShortTable {
  const hasShortColumns = table.columns.some(({ short }) => short !== undefined);
  const { columns, rows } = withoutEmpty(table);
  const cellOf = (row: Table["rows"][number], index: number): string =>
    printable(asMarkedText(row[index] ?? "").text).replaceAll("\u00a0", " ");
  const heading = columns.findIndex(({ short }) => short?.isHeading === true);
  const kept = [...columns.keys()].filter(
    (index) => index !== heading && (!hasShortColumns || columns[index]!.short !== undefined),
  );
  return {
    columns: kept.map((index) => {
      const column = columns[index]!;
      return { ...column, title: printable(column.short?.title ?? column.title) };
    }),
    rows: rows.map((row) => kept.map((index) => cellOf(row, index))),
    coloured: rows.map((row) => row.map(asMarkedText).find(({ verdict }) => verdict !== undefined)),
    headings: rows.map((row) => cellOf(row, heading)),
  };
}

/** Names may be shortened to this length before columns move to a second table. */
const NAME_MIN = 16;
const INDENT = "  ";

function inColour(line: string, cell: MarkedText | undefined, stream: Screen): string {
  const at = cell === undefined ? -1 : line.lastIndexOf(cell.text);
  if (at < 0) return line;
  const painted = styleText(cell!.verdict === "better" ? "green" : "red", cell!.text, { stream });
  return line.slice(0, at) + painted + line.slice(at + cell!.text.length);
}

/**
 * Fits a table into 80 columns or the terminal's width, moving excess columns to a second table. Long names are
 * truncated on a terminal but kept whole in a pipe, so that grep finds them.
 */
function terminalTable(table: Table, screen: Screen): string {
  const { columns, rows, coloured, headings } = toShortTable(table);
  const indent = headings.some((heading) => heading !== "") ? INDENT : "";
  const isTerminal = screen.isTTY === true;
  const width = Math.max(TERMINAL_COLUMNS, isTerminal ? (screen.columns ?? 0) : 0) - indent.length;
  // Below a heading, a row with text and no figure is a remark: it takes the whole line.
  const isRemark = (row: readonly string[]): boolean =>
    indent !== "" && row.slice(1).every((cell) => cell === "–");
  const dataRows = rows.filter((row) => !isRemark(row));
  const wrapsTitles = table.columns.every(({ short }) => short === undefined);
  // Column titles may take several lines. (`headings` are different: each stands above a group of rows.)
  const titleLines = wrapsTitles
    ? wrapTitles(columns, dataRows, width)
    : [columns.map(({ title }) => title)];
  // Each part is one printed table, with the columns in `indexes`.
  const parts = splitColumns(columns, [...titleLines, ...dataRows], width).map((indexes) => {
    const partTitleLines = titleLines.filter((line) => indexes.some((index) => line[index] !== ""));
    const cells = [...partTitleLines, ...dataRows].map((row) =>
      indexes.map((index) => row[index]!),
    );
    const aligned = alignedLines(
      indexes.map((index) => columns[index]!),
      cells,
      isTerminal ? width : Infinity,
    );
    // `aligned` has no lines for headings or remarks, so it needs its own cursor.
    let alignedIndex = partTitleLines.length;
    const body = rows.flatMap((row, at) => [
      ...(headings[at] === (headings[at - 1] ?? "") ? [] : [wrapped(headings[at]!)]),
      ...(isRemark(row)
        ? [indented(row[0]!)]
        : [indent + inColour(aligned[alignedIndex++]!, coloured[at], screen)]),
    ]);
    const boldTitles =
      dataRows.length === 0
        ? []
        : aligned
            .slice(0, partTitleLines.length)
            .map((titles) => styleText("bold", indent + titles, { stream: screen }));
    return [...boldTitles, ...body].join("\n");
  });
  return parts.join("\n\n");
}

/** Column titles wrap to the width of their values, but no narrower than this. */
const TITLE_MIN = 13;

/** The titles as one line where the table fits, or else wrapped into several. */
function wrapTitles(columns: readonly Column[], rows: Rows, width: number): string[][] {
  const titles = columns.map(({ title }) => title);
  const widths = columns.map((_, index) => widest(rows.map((row) => row[index]!)));
  const needed = sum(
    [...titles.keys()],
    (index) => GAP.length + Math.max(widths[index]!, titles[index]!.length),
  );
  if (needed - GAP.length <= width) return [titles];
  // No break before a unit.
  const folded = titles.map((title, index) =>
    wrapLines(title.replaceAll(" %", "\u00a0%"), Math.max(TITLE_MIN, widths[index]!)),
  );
  const height = Math.max(...folded.map(({ length }) => length));
  // Titles with fewer lines are aligned at the bottom.
  return Array.from({ length: height }, (_, line) =>
    folded.map((lines) => (lines[line - height + lines.length] ?? "").replaceAll("\u00a0", " ")),
  );
}

/** Splits columns across tables that fit the width. Each table repeats the leading columns that identify a row. */
function splitColumns(columns: readonly Column[], rows: Rows, width: number): number[][] {
  const minWidths = columns.map(({ align }, index) => {
    const full = widest(rows.map((row) => row[index]!));
    return GAP.length + (align === "left" ? Math.min(full, NAME_MIN) : full);
  });
  const firstFigure = columns.findIndex(
    ({ align, isKey }, index) => index > 0 && align === "right" && isKey !== true,
  );
  const all = [...columns.keys()];
  const keyColumns = firstFigure < 0 ? all : all.slice(0, firstFigure);
  const parts = [[...keyColumns]];
  for (const index of all.slice(keyColumns.length)) {
    const part = parts.at(-1)!;
    const needed = sum([...part, index], (each) => minWidths[each]!) - GAP.length;
    if (needed <= width || part.length === keyColumns.length) part.push(index);
    else parts.push([...keyColumns, index]);
  }
  return parts;
}
