/**
 * Parses text as a table, detecting its separator, comments, title, rows and decimal mark. Edge lists, matrices and
 * churn traces are all read through this file, cells.ts and values.ts.
 */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { ANY_SEPARATOR, cellsOf, separatorOf, type Separator } from "../../../shared/text/cells.js";
import { LineSplitter } from "./lines.js";
import { decimalsOf, type Decimals } from "./values.js";
import { sum } from "../../../shared/statistics/sum.js";

/** A line that is neither blank nor a comment, as cells. */
export interface Row {
  readonly cells: readonly string[];
  /** Number of its line, from 1. */
  readonly line: number;
}

/** How the cells of a table are written. */
export interface Dialect {
  readonly separator: Separator;
  readonly decimals: Decimals;
}

/** The first rows of a table. */
export interface Sample extends Dialect {
  /** Rows above the table that have one cell, such as a title or "sep=;". */
  readonly titles: readonly Row[];
  /** The other rows, without empty ones. */
  readonly rows: readonly Row[];
  /** The text of the comment directly above a row, without its mark. */
  readonly commentAbove: (row: Row) => string | undefined;
}

export interface SampleOptions {
  readonly rowsMax: number;
  /** False if the text is only the start of the file, so that its last line may be cut off. */
  readonly isWhole: boolean;
  /**
   * Whether to keep all empty cells at the ends of a line, so that cells stay in their columns. By default, tabs at
   * either end are ignored, and so is a final separator in a line with quotes.
   */
  readonly isExact?: boolean;
}

/** The maximum number of rows, such as export metadata, that may precede the header. */
export const ROWS_ABOVE_HEADER_MAX = 8;

/** What may follow the indentation of a line without data. */
const NON_DATA_STARTS = [
  /#(?!N\/A|DIV\/0!|REF!|VALUE!|NUM!)/, // A comment, but not a spreadsheet's error value such as #N/A.
  /%|\/\//, // Other comment marks.
  /```/, // A Markdown code fence.
  /[|+: ]*---[-|+: ]*\r?$/, // The rule below a Markdown or psql header, such as |---|---|.
  /$/, // Nothing: the line is blank.
];
const NON_DATA_LINE = new RegExp(`^\\s*(${NON_DATA_STARTS.map(({ source }) => source).join("|")})`);

/** Whether a line holds no data: it is a comment, blank, or a table's decoration. */
export function isComment(line: string): boolean {
  return NON_DATA_LINE.test(line);
}

/**
 * Splits the first `rowsMax` lines of data into cells, and detects how they are written.
 * @param head text from the start of the file
 */
export function sampleOf(
  head: string,
  { rowsMax, isWhole, isExact = false }: SampleOptions,
): Sample {
  const lines = head.split("\n");
  if (!isWhole && lines.length > 1) lines.pop();
  const data: { text: string; line: number }[] = [];
  for (let index = 0; index < lines.length && data.length < rowsMax; index++) {
    if (!isComment(lines[index]!)) data.push({ text: lines[index]!, line: index + 1 });
  }
  const separator = separatorIn(data.map(({ text }) => text));
  const all = data
    .map(({ text, line }) => ({ cells: cellsOf(text, separator, isExact), line }))
    .filter(({ cells }) => filledCount(cells) > 0);
  // The rows above the first one with several cells are titles. Without such a row, there are no titles.
  const firstWideRow = all.findIndex(({ cells }) => filledCount(cells) > 1);
  const titleCount = Math.max(0, firstWideRow);
  const rows = all.slice(titleCount);
  return {
    separator,
    decimals: decimalsOf(rows, separator),
    titles: all.slice(0, titleCount),
    rows,
    commentAbove: ({ line }) => {
      const rowIndex = line - 1;
      const above = lines[rowIndex - 1];
      if (above === undefined || !isComment(above)) return undefined;
      return above.replace(/^[\s#%/]+/, "");
    },
  };
}

/** Detects the separator from the second half of the lines, because titles at the top may contain anything. */
function separatorIn(lines: readonly string[]): Separator {
  const later = lines.length > 3 ? lines.slice(Math.floor(lines.length / 2)) : lines;
  const found = separatorOf(later);
  if (found !== ANY_SEPARATOR || later.length < 3) return found;
  // The lines have no separator in common. The last one may be a footnote below a wide table, so try without it.
  const withoutLast = separatorOf(later.slice(0, -1));
  const isWideTable = cellsOf(later[0]!, withoutLast).length > 3;
  return isWideTable ? withoutLast : ANY_SEPARATOR;
}

/** The number of cells that are not empty. */
export function filledCount(cells: readonly string[]): number {
  return sum(cells, (cell) => Number(cell !== ""));
}

/** true for a row that repeats the header, as in files that were joined. */
export function repeats(header: readonly string[] | undefined, cells: readonly string[]): boolean {
  return header?.every((name, column) => name === (cells[column] ?? "")) ?? false;
}

/**
 * The cells of a line; undefined for a comment or an empty row.
 * @param place names the file and line, for the error message
 * @param isExact whether to keep all empty cells at the ends of the line
 * @throws InputError for a quote that does not end
 */
export function rowCells(
  line: string,
  separator: Separator,
  place: () => string,
  isExact = false,
): string[] | undefined {
  if (isComment(line)) return undefined;
  const cells = cellsOf(line, separator, isExact);
  // Spreadsheets write empty rows as separators alone.
  if (cells.every((cell) => cell === "")) return undefined;
  // An odd number of quotes splits the line into an even number of pieces.
  const hasUnclosedQuote = line.includes('"') && line.split('"').length % 2 === 0;
  if (hasUnclosedQuote) {
    throw new InputError(`${place()}: a quoted cell must end on the same line, got ${shown(line)}`);
  }
  return cells;
}

export interface RowOptions {
  /** Name of the file in messages. */
  readonly label: string;
  readonly separator: Separator;
  /** Lines above it are left out. */
  readonly firstLine: number;
  readonly lineBytesMax: number;
}

/** Returns a splitter that accepts chunks of bytes and calls `read` for each row. Empty cells are preserved. */
export function rowReader(
  { label, separator, firstLine, lineBytesMax }: RowOptions,
  read: (row: Row) => void,
): LineSplitter {
  const lines: LineSplitter = new LineSplitter(label, lineBytesMax, (bytes, start, end) => {
    const { line } = lines;
    if (line < firstLine || start === end) return;
    const text = lines.decode(bytes.subarray(start, end));
    const cells = rowCells(text, separator, lines.place, /* isExact */ true);
    if (cells !== undefined) read({ cells, line });
  });
  return lines;
}

/**
 * Formats a cell's location, as in `FILE:3: column 5 ("oslo")`.
 * @param column zero-based
 */
export function cellPlace(label: string, line: number, column: number, name = ""): string {
  return `${label}:${line}: column ${column + 1}${name === "" ? "" : ` (${shown(name)})`}`;
}
