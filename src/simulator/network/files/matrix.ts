/**
 * Reads a network from a square matrix, with or without row and column names. A positive cell is an
 * edge. A matrix is distinguished from an edge list by its names, diagonal or symmetry.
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
  readonly firstLine: number;
}

/** Rows that are examined in a file above a megabyte. */
const SAMPLE_ROWS = 200;
/** An edge list is assumed to have at most this many columns of numbers. */
const EDGE_COLUMNS_MAX = 16;
/** A table with a larger share of non-numeric cells is not a matrix, not even one with typing errors. */
const NON_NUMERIC_SHARE_MAX = 0.25;
/** How cells are read as latencies: in ms, unless a cell has its own unit. */
const CELLS: LatencyColumn = { name: "cells", msPerUnit: 1, isExact: false, unit: "ms" };

/** Parses a cell as a number, latency or boolean. Text such as "3a" is a name, and gives undefined. */
function numberIn(cell: string): number | undefined {
  const { number, unit = "" } = quantityOf(cell) ?? {};
  if (number === undefined) {
    if (/^(true|yes)$/i.test(cell)) return 1;
    return /^(false|no)$/i.test(cell) ? 0 : undefined;
  }
  return unit === "" || shortUnitMs(unit) !== undefined ? number : undefined;
}

function isValue(cell: string): boolean {
  return numberIn(cell) !== undefined || isMissing(cell);
}

/**
 * @param head text from the start of the file
 * @param isWhole true when `head` is the whole file
 * @returns undefined for a file that is not a matrix
 */
export function matrixLayout(head: string, isWhole: boolean): MatrixLayout | undefined {
  // A matrix of a megabyte has fewer than 1,024 rows.
  const sample = sampleOf(head, { rowsMax: isWhole ? 1100 : SAMPLE_ROWS, isWhole, isExact: true });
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

function filledWidth(cells: readonly string[]): number {
  return cells.findLastIndex((cell) => cell !== "") + 1;
}

/** Normalises case and Unicode form, to match row names with column names. */
function keyOf(name: string): string {
  return normalName(name).toLowerCase();
}

/**
 * Recognises a matrix by row labels, in the first or last column, that match the column names in the header. Both are
 * compared as keys (`keyOf`).
 * @param margin the number of empty columns on the left
 */
function shapeByNames([header, ...rows]: readonly Row[], margin: number): Shape | undefined {
  if (header === undefined || rows.length < 2) return undefined;
  const headerCells = header.cells.slice(0, filledWidth(header.cells));
  // R writes no header cell above the row labels. Insert an empty one, so that each name is above its column.
  const lacksCornerCell =
    headerCells.length > 2 &&
    rows[0]!.cells.length === headerCells.length + 1 &&
    rows.some(({ cells }) => cells[margin] === headerCells[margin]);
  const columnNames = lacksCornerCell ? headerCells.toSpliced(margin, 0, "") : headerCells;
  for (const nameColumn of new Set([margin, columnNames.length - 1])) {
    // 1. Can this column hold the row labels? A number above it, or many repeated labels, indicates an edge list.
    const rowKeys = rows.map(({ cells }) => keyOf(cells[nameColumn] ?? ""));
    const rowKeySet = new Set(rowKeys);
    const hasNumberInCorner = quantityOf(columnNames[nameColumn] ?? "") !== undefined;
    const areMostLabelsDistinct = rowKeySet.size * 2 > rows.length;
    if (hasNumberInCorner || !areMostLabelsDistinct) continue;

    // 2. Do the labels match the names of the value columns? A column without a row of its own and without numbers
    // holds remarks, and is left out.
    const isRemark = (column: number): boolean =>
      !rowKeySet.has(keyOf(columnNames[column]!)) &&
      rows.every(({ cells }) => quantityOf(cells[column] ?? "") === undefined);
    const columns = [...columnNames.keys()].filter(
      (column) => column >= margin && column !== nameColumn && !isRemark(column),
    );
    const columnKeys = columns.map((column) => keyOf(columnNames[column]!));
    const columnKeySet = new Set(columnKeys);
    const matchedLabels = rowKeys.filter((label) => columnKeySet.has(label)).length;
    const doMostLabelsMatch = matchedLabels * 2 > rows.length;
    if (matchedLabels < 2 || !doMostLabelsMatch) continue;

    // 3. Are the cells the values of a matrix?
    const values = rows.flatMap(({ cells }) => columns.map((column) => cells[column] ?? ""));
    const hasNumbers =
      nonNumericShare(values) <= NON_NUMERIC_SHARE_MAX &&
      values.some((cell) => numberIn(cell) !== undefined);
    // Accept a square table of marks such as "x", so that the error can name the cell. Cells with
    // node names indicate an adjacency list instead.
    const isSquare =
      columnKeys.length > 2 &&
      matchedLabels === columnKeys.length &&
      !values.some((cell) => columnKeySet.has(keyOf(cell)));
    if (!hasNumbers && !isSquare) continue;

    // 4. If some labels match no column, such as abbreviations, but the others are in column order, a row's position
    // identifies its node.
    const isInOrder = rowKeys.every(
      (label, row) => !columnKeySet.has(label) || label === columnKeys[row],
    );
    const matchesRowsByPosition = isInOrder && matchedLabels < rows.length;
    return {
      names: columns.map((column) => normalName(columnNames[column]!)),
      header,
      columns,
      nameColumn: matchesRowsByPosition ? undefined : nameColumn,
      isTriangle: rows.every(({ cells }, row) => cells.length === columns[row]! + 1),
    };
  }
  return undefined;
}

function nonNumericShare(cells: readonly string[]): number {
  return cells.filter((cell) => !isValue(cell)).length / cells.length;
}

/**
 * A matrix that is recognised by its values, with or without names. It is square. If it is as narrow as an edge list,
 * it must also have an empty diagonal or be symmetric. Only the columns `left` to `right - 1` are examined.
 */
function shapeByValues(
  sample: Sample,
  [left, right]: readonly [number, number],
  isWhole: boolean,
): Shape | undefined {
  const [firstRow] = sample.rows;
  if (firstRow === undefined) return undefined;
  // 1. Is the first row a header? Missing values do not count either way, because "NA" may be a name.
  const possibleNames = firstRow.cells.slice(left + 1, right).filter((cell) => !isMissing(cell));
  const header = nonNumericShare(possibleNames) > 0.5 ? firstRow : undefined;
  if (header !== undefined && endsByWord(header.cells) !== undefined) return undefined;
  const rows = header === undefined ? sample.rows : sample.rows.slice(1);

  // 2. Does the leftmost column hold labels: names, row numbers or blanks? If so, `right - left - 1` columns of values
  // remain.
  const hasRowLabels =
    rows.filter(({ cells }) => !isValue(cells[left] ?? "")).length * 2 > rows.length;
  // pandas and R number the rows, and leave the cell above the numbers empty or omit it.
  const hasRowNumbers = header !== undefined && filledCount(header.cells) === right - left - 1;
  const hasBlankRowLabels =
    header !== undefined &&
    rows.every(({ cells }) => cells[left] === "") &&
    rows.length === right - left - 1;
  const hasLabelColumn = hasRowLabels || hasRowNumbers || hasBlankRowLabels;
  const firstColumn = hasLabelColumn ? left + 1 : left;
  const size = right - firstColumn;

  // 3. Is the table square? If only the start of the file is known, its rows cannot be counted, so its width must rule
  // out an edge list.
  const mayBeSquare = isWhole ? rows.length === size : size > EDGE_COLUMNS_MAX;
  if (size < 3 || rows.length === 0 || !mayBeSquare) return undefined;
  if (rows.some(({ cells }) => cells.length < right)) return undefined;

  // 4. Are the cells the values of a matrix?
  const grid = rows.map(({ cells }) => cells.slice(firstColumn, right));
  // Three columns with a name among them are an edge list.
  const toleratedShare = size > 3 ? NON_NUMERIC_SHARE_MAX / 2 : 0;
  if (nonNumericShare(grid.flat()) > toleratedShare) return undefined;
  const numberAt = (row: number, column: number): number =>
    quantityOf(grid[row]![column]!)?.number ?? 0;
  const hasEmptyDiagonal = (): boolean => grid.every((_, row) => !(numberAt(row, row) > 0));
  const isSymmetric = (): boolean =>
    grid.every((cells, row) =>
      cells.every((_, column) => numberAt(row, column) === numberAt(column, row)),
    );
  if (size <= EDGE_COLUMNS_MAX && !hasEmptyDiagonal() && !isSymmetric()) return undefined;

  // 5. Name the nodes by the header, by a comment above the table, or by their numbers.
  const names =
    header?.cells.slice(0, filledWidth(header.cells)).slice(-size) ??
    commentNames(sample.commentAbove(firstRow), size) ??
    Array.from({ length: size }, (_, column) => `${column}`);
  const columns = names.map((_, node) => firstColumn + node);
  return names.length === size ? { names: names.map(normalName), header, columns } : undefined;
}

/** Reads column names from a comment such as "# a, b, c". It must have a different name for each column. */
function commentNames(comment: string | undefined, size: number): string[] | undefined {
  const names = cellsOf(comment ?? "", separatorOf([comment ?? ""]));
  const distinct = new Set(names.map(normalName).filter((name) => name !== ""));
  return names.length === size && distinct.size === size ? names : undefined;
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

  constructor(label: string, layout: MatrixLayout, wantsLatency: boolean) {
    const { names, header, decimals } = layout;
    this.#label = label;
    this.#layout = layout;
    this.#latency = wantsLatency ? { ...CELLS, decimals } : undefined;
    this.#store = new EdgeStore(label, wantsLatency);
    this.#lines = rowReader({ ...layout, label, lineBytesMax: LONG_LINE_BYTES }, (row) =>
      this.#readRow(row),
    );
    this.#unreadRows = new Set(names);
    if (this.#unreadRows.size === names.length && !this.#unreadRows.has("")) return;
    // A column name is empty or repeated.
    const name = names.find((each, at) => each === "" || names.indexOf(each) < at)!;
    const place = cellPlace(label, header!.line, layout.columns[names.lastIndexOf(name)]!, name);
    throw new InputError(`${place} must have a unique name`);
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
    const advice = 'put a header "from to" above it if its lines are edges';
    return this.#store.finish([`${note}; ${advice}`, ...this.#notes], nodes);
  }

  #readRow({ cells, line }: Row): void {
    const { names, header, columns, isTriangle = false } = this.#layout;
    if (repeats(header?.cells, cells)) return;
    if (this.#unreadRows.size === 0 && filledCount(cells) === 1) {
      this.#notes[0] ??= `line ${line} (${shown(cells.join(""))}) is skipped as a comment below the matrix`;
      return;
    }
    const owner = this.#claimRow({ cells, line });
    // Row k of a triangle has k values, and k is the number of rows claimed so far.
    const valueCount = isTriangle ? names.length - this.#unreadRows.size : names.length;
    const cellsMin = columns[valueCount - 1]! + 1;
    const cellsMax = Math.max(cellsMin, header?.cells.length ?? 0);
    if (owner === undefined || cells.length < cellsMin || filledWidth(cells) > cellsMax) {
      const got = owner === undefined ? "one more row" : `a row of ${cells.length - columns[0]!}`;
      throw new InputError(
        `${this.#label}:${line}: expected a square matrix of ${names.length} nodes, got ${got}`,
      );
    }
    for (let node = 0; node < valueCount; node++) {
      const cell = cells[columns[node]!]!;
      if (cell === "0" || isMissing(cell)) continue;
      const place = (): string =>
        cellPlace(this.#label, line, columns[node]!, header && names[node]);
      const quantity = numberIn(cell);
      if (quantity === undefined) {
        throw new InputError(
          `${place()} must be a number, got ${shown(cell)}; for no edge write 0 or n/a`,
        );
      }
      if (!(quantity > 0)) continue;
      const delay = this.#latency === undefined ? 0 : latencyMs(cell, this.#latency, place);
      this.#store.addNamed(owner, names[node]!, delay);
    }
  }

  /** Finds the node of a row, and marks its row as read. Returns undefined when all rows have been read. */
  #claimRow({ cells, line }: Row): string | undefined {
    const { names, nameColumn } = this.#layout;
    if (nameColumn === undefined) {
      const owner = names[names.length - this.#unreadRows.size];
      this.#unreadRows.delete(owner ?? "");
      return owner;
    }
    const name = normalName(cells[nameColumn] ?? "");
    const owner = this.#unreadRows.has(name)
      ? name
      : names.find((each) => keyOf(each) === keyOf(name));
    if (owner !== undefined && this.#unreadRows.delete(owner)) return owner;
    const problem = owner === undefined ? "is not the name of a column" : "has a second row";
    throw new InputError(`${cellPlace(this.#label, line, nameColumn)}: ${shown(name)} ${problem}`);
  }
}
