/**
 * Reads a network from a square matrix. A positive cell is an edge from the row's node to the column's node. The header
 * and the column of row names are both optional:
 *
 *     corner   oslo   rome   bern     <- header, with the column names
 *     oslo     0      31     0
 *     rome     31     0      12
 *     bern     0      12     0
 *     ^ name column, with the row names
 *
 * `matrixLayout` examines the start of a file. It must tell a matrix from an edge list (one edge per line), and does so
 * by matching row and column names, or else by the values. `MatrixParser` then reads the whole file.
 */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { normalName } from "../../../shared/text/decode.js";
import { cellsOf, separatorOf } from "../../../shared/text/cells.js";
import { shortUnitMs } from "../../../shared/units.js";
import { endsByWord, latencyMs, type LatencyColumn } from "./columns.js";
import { EdgeStore, type FoundEdges } from "./edge-store.js";
import { LONG_LINE_BYTES, type LineSplitter } from "./lines.js";
import {
  cellPlace,
  filledCount,
  repeats,
  rowReader,
  ROWS_ABOVE_HEADER_MAX,
  sampleOf,
  type Dialect,
  type Row,
  type Sample,
} from "./table.js";
import { isMissing, quantityOf } from "./values.js";

/** Where the names and values of a matrix are in its table. */
interface Shape {
  /** The node of each column. */
  readonly names: readonly string[];
  readonly header?: Row | undefined;
  /** Column of each node's values. */
  readonly columns: readonly number[];
  /** Column whose cells name the node of each row, so that rows may have any order. */
  readonly nameColumn?: number | undefined;
  /** Whether each row ends at the diagonal. */
  readonly isTriangle?: boolean;
}

export interface MatrixLayout extends Shape, Dialect {
  /** The line number of the first row of values. */
  readonly firstLine: number;
}

/** The number of rows that are examined in a file above a megabyte, of which only the start is known. */
const SAMPLE_ROWS = 200;
/** A smaller file is examined in full. This many rows suffice, as a matrix of a megabyte has fewer than 1,024. */
const WHOLE_FILE_ROWS = 1100;
/** An edge list is assumed to have at most this many columns of numbers. */
const EDGE_COLUMNS_MAX = 16;
/** A table with a larger share of non-numeric cells is not a matrix, not even one with typing errors. */
const NON_NUMERIC_SHARE_MAX = 0.25;
/** How cells are read as latencies: in ms, unless a cell has its own unit. */
const CELLS: LatencyColumn = { name: "cells", msPerUnit: 1, isExact: false, unit: "ms" };

/** Parses a cell such as "12", "12 ms" or "yes" (1). Text such as "3a" is a name, and gives undefined. */
function numberIn(cell: string): number | undefined {
  const { number, unit = "" } = quantityOf(cell) ?? {};
  if (number === undefined) {
    if (/^(true|yes)$/i.test(cell)) return 1;
    return /^(false|no)$/i.test(cell) ? 0 : undefined;
  }
  const isPlainOrTime = unit === "" || shortUnitMs(unit) !== undefined;
  return isPlainOrTime ? number : undefined;
}

/** Whether a cell can be a value of a matrix: a number, or a missing value such as "" or "n/a". */
function isValue(cell: string): boolean {
  return numberIn(cell) !== undefined || isMissing(cell);
}

/**
 * @param head text from the start of the file
 * @param isWhole true when `head` is the whole file
 * @returns undefined for a file that is not a matrix
 */
export function matrixLayout(head: string, isWhole: boolean): MatrixLayout | undefined {
  const rowsMax = isWhole ? WHOLE_FILE_ROWS : SAMPLE_ROWS;
  // `isExact` keeps empty cells at the ends of a line, such as the corner, so that cells stay in their columns.
  const sample = sampleOf(head, { rowsMax, isWhole, isExact: true });
  const { separator, decimals, rows } = sample;
  const width = rows.reduce((most, { cells }) => Math.max(most, filledWidth(cells)), 0);
  const firstFilled = ({ cells }: Row): number => cells.findIndex((cell) => cell !== "");
  // The number of empty columns on the left.
  const margin = Math.min(width, ...rows.map(firstFilled));
  // Try by names, then by values (with and without the margin), then by names below some title rows.
  let shape = shapeByNames(rows, margin) ?? shapeByValues(sample, [0, width], isWhole);
  if (margin > 0) shape ??= shapeByValues(sample, [margin, width], isWhole);
  for (let top = 1; top <= ROWS_ABOVE_HEADER_MAX; top++)
    shape ??= shapeByNames(rows.slice(top), margin);
  if (shape === undefined) return undefined;
  const firstLine = shape.header === undefined ? rows[0]!.line : shape.header.line + 1;
  return { ...shape, separator, decimals, firstLine };
}

/** The number of cells up to and including the last one that is not empty. */
function filledWidth(cells: readonly string[]): number {
  return cells.findLastIndex((cell) => cell !== "") + 1;
}

/** Normalises case and Unicode form, to match row names with column names. */
function keyOf(name: string): string {
  return normalName(name).toLowerCase();
}

/** A table whose first row is assumed to be a header. */
interface HeadedTable {
  readonly header: Row;
  /** The header's cells, each at the index of the column that it names. */
  readonly columnNames: readonly string[];
  /** The rows below the header. */
  readonly rows: readonly Row[];
  /** The number of empty columns on the left. */
  readonly margin: number;
}

/**
 * Recognises a matrix by row names, in the first or last column, that match the column names in the header.
 * @param margin the number of empty columns on the left
 */
function shapeByNames([header, ...rows]: readonly Row[], margin: number): Shape | undefined {
  if (header === undefined || rows.length < 2) return undefined;
  const headerCells = header.cells.slice(0, filledWidth(header.cells));
  // R omits the corner cell. Insert an empty one, so that each name is above its column.
  const lacksCornerCell =
    headerCells.length > 2 &&
    rows[0]!.cells.length === headerCells.length + 1 &&
    rows.some(({ cells }) => cells[margin] === headerCells[margin]);
  const columnNames = lacksCornerCell ? headerCells.toSpliced(margin, 0, "") : headerCells;
  for (const nameColumn of new Set([margin, columnNames.length - 1])) {
    const shape = shapeWithNameColumn({ header, columnNames, rows, margin }, nameColumn);
    if (shape !== undefined) return shape;
  }
  return undefined;
}

/** Tests whether the table is a matrix with its row names in `nameColumn`. Names are compared as keys (`keyOf`). */
function shapeWithNameColumn(table: HeadedTable, nameColumn: number): Shape | undefined {
  const { header, columnNames, rows } = table;
  const rowKeys = rows.map(({ cells }) => keyOf(cells[nameColumn] ?? ""));
  const rowKeySet = new Set(rowKeys);
  // A number in the corner, or many repeated row names, indicates an edge list.
  const hasNumberInCorner = quantityOf(columnNames[nameColumn] ?? "") !== undefined;
  if (hasNumberInCorner || !isMajority(rowKeySet.size, rows.length)) return undefined;

  // Most row names must also be column names.
  const columns = valueColumns(table, nameColumn, rowKeySet);
  const columnKeys = columns.map((column) => keyOf(columnNames[column]!));
  const columnKeySet = new Set(columnKeys);
  const matchedRows = rowKeys.filter((key) => columnKeySet.has(key)).length;
  if (matchedRows < 2 || !isMajority(matchedRows, rows.length)) return undefined;

  const values = rows.flatMap(({ cells }) => columns.map((column) => cells[column] ?? ""));
  if (!areMostlyNumbers(values)) {
    // A square table of marks such as "x" still counts as a matrix, so that the parser's error can name the cell.
    const isSquare = columnKeys.length > 2 && matchedRows === columnKeys.length;
    if (!isSquare) return undefined;
    const listsNeighboursByName = values.some((cell) => columnKeySet.has(keyOf(cell)));
    if (listsNeighboursByName) return undefined;
  }

  // Some row names may match no column, such as abbreviations. If the others are in column order, the parser
  // ignores the name column, and identifies each row by its position.
  const isInOrder = rowKeys.every((key, row) => !columnKeySet.has(key) || key === columnKeys[row]);
  const matchesRowsByPosition = isInOrder && matchedRows < rows.length;
  return {
    names: columns.map((column) => normalName(columnNames[column]!)),
    header,
    columns,
    nameColumn: matchesRowsByPosition ? undefined : nameColumn,
    isTriangle: rows.every(({ cells }, row) => cells.length === columns[row]! + 1),
  };
}

/** All columns but the margin, the name column and columns of remarks, which match no row and have no numbers. */
function valueColumns(
  { columnNames, rows, margin }: HeadedTable,
  nameColumn: number,
  rowKeys: ReadonlySet<string>,
): number[] {
  const holdsRemarks = (column: number): boolean =>
    !rowKeys.has(keyOf(columnNames[column]!)) &&
    rows.every(({ cells }) => quantityOf(cells[column] ?? "") === undefined);
  return [...columnNames.keys()].filter(
    (column) => column >= margin && column !== nameColumn && !holdsRemarks(column),
  );
}

function isMajority(count: number, total: number): boolean {
  return count * 2 > total;
}

/** Missing values do not count against the cells, but there must be at least one number. */
function areMostlyNumbers(cells: readonly string[]): boolean {
  return (
    nonNumericShare(cells) <= NON_NUMERIC_SHARE_MAX &&
    cells.some((cell) => numberIn(cell) !== undefined)
  );
}

function nonNumericShare(cells: readonly string[]): number {
  return cells.filter((cell) => !isValue(cell)).length / cells.length;
}

/**
 * Recognises a matrix by its square block of values, with or without names. Only the columns `left` to `right - 1` are
 * examined.
 */
function shapeByValues(
  sample: Sample,
  [left, right]: readonly [number, number],
  isWhole: boolean,
): Shape | undefined {
  const [firstRow] = sample.rows;
  if (firstRow === undefined) return undefined;
  // The first row is a header if it is mostly words. Missing values are left out, because "NA" may also be a name.
  const possibleNames = firstRow.cells.slice(left + 1, right).filter((cell) => !isMissing(cell));
  const header = nonNumericShare(possibleNames) > 0.5 ? firstRow : undefined;
  const hasFromToHeader = header !== undefined && endsByWord(header.cells) !== undefined;
  if (hasFromToHeader) return undefined;
  const rows = header === undefined ? sample.rows : sample.rows.slice(1);

  const firstColumn = startsWithNameColumn(header, rows, [left, right]) ? left + 1 : left;
  const size = right - firstColumn;
  // If only the start of the file is known, its rows cannot be counted, so its width must rule out an edge list.
  const mayBeSquare = isWhole ? rows.length === size : size > EDGE_COLUMNS_MAX;
  if (size < 3 || rows.length === 0 || !mayBeSquare) return undefined;
  if (rows.some(({ cells }) => cells.length < right)) return undefined;

  const grid = rows.map(({ cells }) => cells.slice(firstColumn, right));
  if (!holdsMatrixValues(grid, size)) return undefined;

  // Name the nodes by the header, by a comment above the table, or by their numbers.
  const names =
    header?.cells.slice(0, filledWidth(header.cells)).slice(-size) ??
    commentNames(sample.commentAbove(firstRow), size) ??
    Array.from({ length: size }, (_, column) => `${column}`);
  const columns = names.map((_, node) => firstColumn + node);
  return names.length === size ? { names: names.map(normalName), header, columns } : undefined;
}

/** Whether column `left` is a name column: one of row names, of row numbers, or of blanks in their place. */
function startsWithNameColumn(
  header: Row | undefined,
  rows: readonly Row[],
  [left, right]: readonly [number, number],
): boolean {
  const namedRows = rows.filter(({ cells }) => !isValue(cells[left] ?? "")).length;
  if (isMajority(namedRows, rows.length)) return true;
  if (header === undefined) return false;
  const otherColumns = right - left - 1;
  // pandas and R number the rows, and leave the corner cell empty or omit it.
  const hasRowNumbers = filledCount(header.cells) === otherColumns;
  if (hasRowNumbers) return true;
  return rows.every(({ cells }) => cells[left] === "") && rows.length === otherColumns;
}

/** Whether a block of cells, `size` columns wide, looks like the values of a matrix rather than an edge list. */
function holdsMatrixValues(grid: readonly (readonly string[])[], size: number): boolean {
  // Without matching names as evidence, fewer words are tolerated. With three columns, any word means an edge list.
  const toleratedShare = size > 3 ? NON_NUMERIC_SHARE_MAX / 2 : 0;
  if (nonNumericShare(grid.flat()) > toleratedShare) return false;
  if (size > EDGE_COLUMNS_MAX) return true;
  // A block as narrow as an edge list needs more evidence.
  const numberAt = (row: number, column: number): number =>
    quantityOf(grid[row]![column]!)?.number ?? 0;
  const hasEmptyDiagonal = grid.every((_, row) => !(numberAt(row, row) > 0));
  if (hasEmptyDiagonal) return true;
  const isSymmetric = grid.every((cells, row) =>
    cells.every((_, column) => numberAt(row, column) === numberAt(column, row)),
  );
  return isSymmetric;
}

/** Reads column names from a comment such as "# a, b, c". It must have a different name for each column. */
function commentNames(comment: string | undefined, size: number): string[] | undefined {
  const names = cellsOf(comment ?? "", separatorOf([comment ?? ""]));
  const distinct = new Set(names.map(normalName).filter((name) => name !== ""));
  return names.length === size && distinct.size === size ? names : undefined;
}

/** The error for a header in which a column name is empty or repeated. */
function columnNameError(label: string, { names, header, columns }: MatrixLayout): InputError {
  const name = names.find((each, at) => each === "" || names.indexOf(each) < at)!;
  const place = cellPlace(label, header!.line, columns[names.lastIndexOf(name)]!, name);
  return new InputError(`${place} must have a unique name`);
}

/** Receives the text of one file with push(), and returns its edges from finish(). */
export class MatrixParser {
  readonly #label: string;
  readonly #layout: MatrixLayout;
  readonly #store: EdgeStore;
  readonly #lines: LineSplitter;
  /** Undefined unless latencies were asked for. */
  readonly #latency: LatencyColumn | undefined;
  /** Nodes whose row has not been read yet. */
  readonly #unreadRows: Set<string>;
  readonly #notes: string[] = [];

  /** @param label the file's name in messages */
  constructor(label: string, layout: MatrixLayout, wantsLatency: boolean) {
    const { names, decimals } = layout;
    this.#label = label;
    this.#layout = layout;
    this.#latency = wantsLatency ? { ...CELLS, decimals } : undefined;
    this.#store = new EdgeStore(label, wantsLatency);
    this.#lines = rowReader({ ...layout, label, lineBytesMax: LONG_LINE_BYTES }, (row) =>
      this.#readRow(row),
    );
    this.#unreadRows = new Set(names);
    const hasRepeatedName = this.#unreadRows.size < names.length;
    if (hasRepeatedName || this.#unreadRows.has("")) throw columnNameError(label, layout);
  }

  push(chunk: Buffer): void {
    this.#lines.push(chunk);
  }

  finish(): FoundEdges {
    this.#lines.finish();
    const nodes = this.#layout.names.length;
    const [missing] = this.#unreadRows;
    if (missing !== undefined) {
      const got = `${nodes} columns of numbers and ${nodes - this.#unreadRows.size} lines`;
      throw new InputError(
        `${this.#label} is neither an edge list nor a square matrix: ${got}; node ${shown(missing)} has no row`,
      );
    }
    const latencies = this.#latency === undefined ? "" : ", with latencies in ms";
    const note = `read as a matrix of ${nodes} nodes${latencies}`;
    const advice = 'if each line is an edge, add the header "from to" to the file';
    return this.#store.finish([`${note}; ${advice}`, ...this.#notes], nodes);
  }

  #readRow({ cells, line }: Row): void {
    const { names, header, columns, isTriangle = false } = this.#layout;
    const isRepeatedHeader = repeats(header?.cells, cells);
    if (isRepeatedHeader) return;
    if (this.#unreadRows.size === 0 && filledCount(cells) === 1) {
      // Only the first such line gets a note.
      this.#notes[0] ??= `line ${line} (${shown(cells.join(""))}) is skipped as a comment below the matrix`;
      return;
    }
    const rowNode = this.#claimRow({ cells, line });
    // In a triangle, the first row has one value, the second has two, and so on.
    const rowNumber = names.length - this.#unreadRows.size;
    const valueCount = isTriangle ? rowNumber : names.length;
    const cellsMin = columns[valueCount - 1]! + 1;
    const cellsMax = Math.max(cellsMin, header?.cells.length ?? 0);
    if (rowNode === undefined || cells.length < cellsMin || filledWidth(cells) > cellsMax) {
      const got =
        rowNode === undefined ? "an extra row" : `a row of length ${cells.length - columns[0]!}`;
      throw new InputError(
        `${this.#label}:${line}: expected a square matrix of ${names.length} nodes, got ${got}`,
      );
    }
    for (let node = 0; node < valueCount; node++) {
      const cell = cells[columns[node]!]!;
      if (cell === "0" || isMissing(cell)) continue;
      const place = (): string =>
        cellPlace(this.#label, line, columns[node]!, header === undefined ? "" : names[node]);
      const quantity = numberIn(cell);
      if (quantity === undefined) {
        throw new InputError(
          `${place()} must be a number, got ${shown(cell)}; for no edge write 0 or n/a`,
        );
      }
      if (!(quantity > 0)) continue;
      const delay = this.#latency === undefined ? 0 : latencyMs(cell, this.#latency, place);
      this.#store.addNamed(rowNode, names[node]!, delay);
    }
  }

  /** Finds the node of a row, and marks its row as read. Returns undefined when all rows have been read. */
  #claimRow({ cells, line }: Row): string | undefined {
    const { names, nameColumn } = this.#layout;
    if (nameColumn === undefined) {
      // Without row names, the rows are in the order of the columns.
      const rowsRead = names.length - this.#unreadRows.size;
      const rowNode = names[rowsRead];
      this.#unreadRows.delete(rowNode ?? "");
      return rowNode;
    }
    const name = normalName(cells[nameColumn] ?? "");
    const rowNode = this.#unreadRows.has(name)
      ? name
      : names.find((each) => keyOf(each) === keyOf(name));
    if (rowNode !== undefined && this.#unreadRows.delete(rowNode)) return rowNode;
    const problem = rowNode === undefined ? "is not the name of a column" : "has a second row";
    throw new InputError(`${cellPlace(this.#label, line, nameColumn)}: ${shown(name)} ${problem}`);
  }
}
