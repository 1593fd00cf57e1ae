/**
 * Reads stalls (measured pauses of a node) from a column of durations: on its own, next to dates, or in a table with
 * a header. A table may also have a column that counts the stalls of each row, and one that names the node:
 *
 *     node,duration_ms,count
 *     db-1,350,2
 */
import { InputError } from "../../../../shared/errors.js";
import { cellsOf, TWO_WAYS, type Separator } from "../../../../shared/text/cells.js";
import { quantityIn, unitMs } from "../../../../shared/units.js";
import { NODE_NAME, numberOf, unitOfName, type Counted, type Line } from "./bins.js";

const DURATION_NAME = /duration|pause|stall|took|latency|fsync|elapsed|length/i;
const TIMESTAMP_NAME = /stamp|epoch|unix|date|start|uptime|^ts|_at(?:_|$)/i;
const COUNT_NAME =
  /^(?:n|number|times|occurrences|frequency|stalls|pauses)$|(?<![a-z])counts?(?![a-z])|(?:stall|pause|event)counts?$/i;
/** Column names of aggregates, as exported by dashboards. */
const AGGREGATE_NAME =
  /(?<![a-z])(?:sum|avg|average|mean|median|max|p\d\d+|\d\dth|quantile|percentile|rate|cumulative)(?![a-z])|s_total/i;
/** Names of columns with numbers that are not counts. */
const LABEL_NAME = /^\W*$|(?<![a-z])(?:id|no|nr|row|index|time|[kmg]i?b|bytes)(?![a-z])/i;
/** A date or a time of day. */
const TIMESTAMP = /^\d{1,4}[-/.]\d\d?[-/.]\d|^\d\d?:\d\d/;
/** The label of a row that a spreadsheet has computed from the others. */
const SUMMARY = /^(?:(?:grand |sub)?totals?|sum|summe|gesamt|average|avg|mean|median)\W*$/i;

/** The "sep=" line and the empty rows that spreadsheets export. */
const FILLER_LINE = /^(?:sep=.?|[,;"\s]*)$/;
/** A cell that starts with a number or contains a duration, such as "350", "> 5s" or "about 20 ms". */
const DATA_CELL = /^\W*\d|\d ?[a-zµμ]{0,3}s\b/i;

/** The index of a column that the table does not have, as `findIndex` returns it. */
const NO_COLUMN = -1;

/** What each column holds. Columns are given by index. */
interface Layout {
  /** The number of columns. */
  readonly width: number;
  readonly durationColumn: number;
  /** The count and node columns may be NO_COLUMN. */
  readonly countColumn: number;
  readonly nodeColumn: number;
  /** The unit of durations that are written without one, if the header names it. */
  readonly msPerUnit: number | undefined;
  /** The other columns whose names do not show what they hold. */
  readonly unknownColumns: readonly number[];
}

interface Row {
  readonly line: Line;
  readonly cells: readonly string[];
}

/** @throws InputError "FILE:LINE: …" */
export function readColumn(given: readonly Line[]): Counted {
  const lines = given.filter(({ text }) => !FILLER_LINE.test(text));
  const [first, second] = lines;
  if (first === undefined) return { bins: [], nodes: 1 };
  const separator = (["\t", ";", ","] as const).find((each) => first.text.includes(each));
  const firstCells = split(first, separator);
  const hasHeader = !firstCells.some((cell) => DATA_CELL.test(cell));
  const layout = hasHeader
    ? layoutFromHeader(columnNames(first, second, separator), first)
    : layoutWithoutHeader(firstCells, first);
  const rows = lines
    .slice(hasHeader ? 1 : 0)
    .map((line) => ({ line, cells: split(line, separator) }));
  checkRows(rows, layout);

  const durationCells = rows.map(({ cells }) => cells[layout.durationColumn]!);
  const decimals = decimalMarks(durationCells, separator);
  const countByMs = new Map<number, number>();
  const durations: number[] = [];
  for (const row of rows) {
    const cell = withDecimalPoint(row.cells[layout.durationColumn]!, decimals, row.line);
    const ms = parseDuration(cell, layout, row.line);
    countByMs.set(ms, (countByMs.get(ms) ?? 0) + parseCount(row, layout));
    durations.push(ms);
  }
  checkUnknownColumns(rows, durations, layout, first);
  // Without a node column every row gives undefined, which counts as one node.
  const nodeNames = new Set(rows.map(({ cells }) => cells[layout.nodeColumn]));
  return {
    bins: [...countByMs].map(([ms, count]) => ({ fromMs: ms, toMs: ms, count })),
    nodes: nodeNames.size,
  };
}

/** The names in a header. Above a single column, the whole line is one name, even if it has several words. */
function columnNames(
  header: Line,
  firstRow: Line | undefined,
  separator: Separator | undefined,
): string[] {
  const isSingleColumn =
    separator === undefined && firstRow !== undefined && split(firstRow, separator).length === 1;
  return isSingleColumn ? [header.text] : split(header, separator);
}

/** @throws InputError for a malformed or summary row, and for counts that look like row numbers */
function checkRows(rows: readonly Row[], { width, countColumn }: Layout): void {
  for (const { line, cells } of rows) {
    if (cells.length !== width) {
      throw new InputError(
        `${line.place}: this line has ${cells.length} columns, but the first has ${width}`,
      );
    }
    if (cells.some((cell) => SUMMARY.test(cell)))
      throw new InputError(`${line.place}: this is a summary row; remove it`);
  }
  const countAt = (row: number): number => Number(rows[row]!.cells[countColumn]);
  const hasCountColumn = countColumn !== NO_COLUMN;
  if (
    hasCountColumn &&
    rows.length > 2 &&
    rows.every((_, row) => countAt(row) === countAt(0) + row)
  ) {
    throw new InputError(
      `${rows[0]!.line.place}: the counts increase by one per line; if they are row numbers, name the column "id"`,
    );
  }
}

/**
 * Rejects a table with sorted durations next to an unknown column of numbers. A log of stalls is not sorted by
 * duration, so this is probably a frequency table, or the durations are timestamps.
 * @throws InputError
 */
function checkUnknownColumns(
  rows: readonly Row[],
  durations: readonly number[],
  { unknownColumns, countColumn }: Layout,
  { place }: Line,
): void {
  const directions = new Set(durations.slice(1).map((ms, row) => Math.sign(ms - durations[row]!)));
  const isStrictlySorted = directions.size === 1 && !directions.has(0);
  const hasCountColumn = countColumn !== NO_COLUMN;
  if (hasCountColumn || rows.length < 3 || !isStrictlySorted) return;
  const column = unknownColumns.find((at) =>
    rows.every(({ cells }) => /^[\d.,]+$/.test(cells[at]!)),
  );
  if (column === undefined) return;
  throw new InputError(
    `${place}: column ${column + 1} may hold stall counts or durations; name it count or duration_ms, or remove it`,
  );
}

/**
 * The characters that these cells use as decimal separators. "1,5" proves that the comma is one. "1,234" proves
 * nothing, because its comma could also separate thousands; `TWO_WAYS` matches such numbers. Without proof the point
 * is assumed, except in semicolon-separated files, where a point often marks thousands.
 */
function decimalMarks(cells: readonly string[], separator: string | undefined): string[] {
  const unambiguousMarks = [".", ","].filter((mark) =>
    cells.some((cell) => /^\d*([.,])\d/.exec(cell)?.[1] === mark && !TWO_WAYS.test(cell)),
  );
  return unambiguousMarks.length > 0 || separator === ";" ? unambiguousMarks : ["."];
}

/**
 * Splits a line at the separator or, if there is none, at spaces. A unit then stays attached to the preceding word, so
 * "350 ms", "pause (ms)" and "pause in ms" are one cell each.
 */
function split({ text }: Line, separator: Separator | undefined): string[] {
  if (separator !== undefined) return cellsOf(text, separator, true);
  const words = text.replace(/^"([^"]*)"$/, "$1").split(/ +/);
  const cells: string[] = [];
  for (const word of words) {
    const withoutBrackets = word.replace(/^[([]|[)\]]$/g, "");
    const isUnit = word === "in" || unitMs(withoutBrackets) !== undefined;
    if (isUnit && cells.length > 0) cells[cells.length - 1] += ` ${word}`;
    else cells.push(word);
  }
  return cells;
}

function layoutFromHeader(names: readonly string[], { place }: Line): Layout {
  const columnsWhere = (fits: (name: string) => boolean): number[] =>
    names.flatMap((name, index) => (fits(name) ? [index] : []));
  const mayBeDuration = (name: string): boolean =>
    !TIMESTAMP_NAME.test(name) && !COUNT_NAME.test(name);
  const named = columnsWhere((name) => mayBeDuration(name) && DURATION_NAME.test(name));
  const withUnit = columnsWhere((name) => mayBeDuration(name) && unitOfName(name) !== undefined);
  const candidates = named.length > 0 ? named : withUnit;
  // A table's only column holds the durations, whatever its name.
  const found = names.length === 1 ? [0] : candidates;
  if (found.length !== 1) {
    throw new InputError(
      `${place}: exactly one column must hold the stall durations; name it duration_ms or duration_s`,
    );
  }
  const durationColumn = found[0]!;
  const camelCaseAsWords = names[durationColumn]!.replace(/(?<=[a-z])(?=[A-Z])/g, " ");
  if (AGGREGATE_NAME.test(camelCaseAsWords)) {
    throw new InputError(
      `${place}: this column name suggests an aggregate, such as a mean; if each line is one stall, name the column duration_ms or duration_s`,
    );
  }
  const isKnown = (name: string): boolean =>
    !mayBeDuration(name) || NODE_NAME.test(name) || LABEL_NAME.test(name);
  return {
    width: names.length,
    durationColumn,
    unknownColumns: columnsWhere((name) => !isKnown(name)).filter(
      (index) => index !== durationColumn,
    ),
    countColumn: names.length === 1 ? NO_COLUMN : names.findIndex((name) => COUNT_NAME.test(name)),
    nodeColumn: names.length === 1 ? NO_COLUMN : names.findIndex((name) => NODE_NAME.test(name)),
    msPerUnit: unitOfName(names[durationColumn]!),
  };
}

/**
 * The layout of a table without a header. Other columns must be dates, because anything else could be a count or a
 * node.
 */
function layoutWithoutHeader(cells: readonly string[], { place }: Line): Layout {
  const others = cells.filter((cell) => !TIMESTAMP.test(cell));
  if (others.length !== 1) {
    throw new InputError(
      `${place}: give one duration per line, such as 350ms or 1.2s, or add a header line, such as time,duration_ms`,
    );
  }
  return {
    width: cells.length,
    durationColumn: cells.indexOf(others[0]!),
    countColumn: NO_COLUMN,
    nodeColumn: NO_COLUMN,
    msPerUnit: undefined,
    unknownColumns: [],
  };
}

/**
 * Turns a decimal comma into a point.
 * @throws InputError for a number such as 1,234, unless its mark is one of the known `decimals`
 */
function withDecimalPoint(cell: string, decimals: readonly string[], line: Line): string {
  const mark = TWO_WAYS.exec(cell)?.[1];
  if (mark !== undefined && !decimals.includes(mark)) {
    throw new InputError(
      `${line.place}: the ${mark === "," ? "comma" : "point"} in this number is ambiguous; remove it if it separates thousands, or add a trailing zero if it marks decimals`,
    );
  }
  return cell.replace(/^(\d+),(?=\d)/, "$1.");
}

/** The number of stalls that a row stands for. */
function parseCount({ line, cells }: Row, { countColumn }: Layout): number {
  if (countColumn === NO_COLUMN) return 1;
  const cell = cells[countColumn]!;
  const count = numberOf(cell);
  if (count === undefined || TWO_WAYS.test(cell))
    throw new InputError(`${line.place}: the count must be a number without a thousands separator`);
  return count;
}

/** The duration in a cell, in milliseconds. */
function parseDuration(cell: string, { msPerUnit }: Layout, { place }: Line): number {
  const plain = numberOf(cell);
  if (plain === 0) return 0;
  if (plain !== undefined && msPerUnit === undefined) {
    throw new InputError(
      `${place}: this number has no unit; write 350ms or 1.2s, or put "ms" or "s" on a header line`,
    );
  }
  const ms = plain === undefined ? (quantityIn("ms", cell) ?? NaN) : plain * msPerUnit!;
  if (!(Number.isFinite(ms) && ms >= 0))
    throw new InputError(`${place}: this is not a duration; write it as 350ms or 1.2s`);
  // Remove floating-point noise: 0.07 s must give 70 ms, not 70.00000000000001.
  return Number(ms.toPrecision(12));
}
