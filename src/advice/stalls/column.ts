/** Reads stalls from a column of durations: on its own, next to dates, or in a table with a header. */
import { InputError } from "../../shared/errors.js";
import { cellsOf, TWO_WAYS, type Separator } from "../../shared/text/cells.js";
import { quantityIn, unitMs } from "../../shared/units.js";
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

/** The number of columns (`width`), and the indexes of the duration, count and node columns; -1 if absent. */
interface Layout {
  readonly width: number;
  readonly duration: number;
  readonly count: number;
  readonly node: number;
  /** Milliseconds per unit, for numbers written without a unit. */
  readonly unit: number | undefined;
  /** The other columns, whose names do not show what they hold. */
  readonly unknown: readonly number[];
}

/** @throws InputError "FILE:LINE: …" */
export function readColumn(given: readonly Line[]): Counted {
  // Skip the "sep=" line and the empty rows that spreadsheets export.
  const lines = given.filter(({ text }) => !/^(?:sep=.?|[,;"\s]*)$/.test(text));
  const [first, second] = lines;
  if (first === undefined) return { bins: [], nodes: 1 };
  const separator = (["\t", ";", ","] as const).find((each) => first.text.includes(each));
  let firstCells = split(first, separator);
  // The first line is a header unless a cell starts with a number or contains a duration. So "> 5s" is (invalid) data.
  const hasHeader = firstCells.every((cell) => !/^\W*\d|\d ?[a-zµμ]{0,3}s\b/i.test(cell));
  // The name of a single column may have several words.
  if (hasHeader && separator === undefined && second && split(second, separator).length === 1)
    firstCells = [first.text];
  const layout = hasHeader
    ? layoutFromHeader(firstCells, first)
    : layoutWithoutHeader(firstCells, first);
  const rows = lines
    .slice(hasHeader ? 1 : 0)
    .map((line) => ({ line, cells: split(line, separator) }));
  checkRows(rows, layout);
  const decimals = decimalMarks(
    rows.map((row) => row.cells[layout.duration]!),
    separator,
  );
  const countByMs = new Map<number, number>();
  const nodes = new Set<string | undefined>();
  const durations: number[] = [];
  for (const { line, cells: row } of rows) {
    const cell = row[layout.duration]!;
    // `TWO_WAYS` matches a number such as 1,234, whose mark could separate thousands or decimals.
    const mark = TWO_WAYS.exec(cell)?.[1];
    if (mark !== undefined && !decimals.includes(mark)) {
      throw new InputError(
        `${line.place}: the ${mark === "," ? "comma" : "point"} in this number could be a thousands or a decimal separator; remove it, or use a different number of decimals`,
      );
    }
    const withDecimalPoint = cell.replace(/^(\d+),(?=\d)/, "$1.");
    const ms = parseDuration(withDecimalPoint, layout, line);
    const count = layout.count < 0 ? 1 : numberOf(row[layout.count]!);
    if (count === undefined || TWO_WAYS.test(row[layout.count] ?? ""))
      throw new InputError(
        `${line.place}: the count must be a number without a thousands separator`,
      );
    countByMs.set(ms, (countByMs.get(ms) ?? 0) + count);
    nodes.add(row[layout.node]);
    durations.push(ms);
  }
  checkUnknown(rows, durations, layout, first);
  return {
    bins: [...countByMs].map(([ms, count]) => ({ fromMs: ms, toMs: ms, count })),
    nodes: nodes.size,
  };
}

interface Row {
  readonly line: Line;
  readonly cells: readonly string[];
}

/** @throws InputError for a malformed or summary row, and for counts that look like row numbers */
function checkRows(rows: readonly Row[], { width, count }: Layout): void {
  for (const { line, cells } of rows) {
    if (cells.length !== width) {
      throw new InputError(
        `${line.place}: this line has ${cells.length} columns, but the first has ${width}`,
      );
    }
    if (cells.some((cell) => SUMMARY.test(cell)))
      throw new InputError(`${line.place}: this is a summary row; remove it`);
  }
  const countAt = (row: number): number => Number(rows[row]!.cells[count]);
  const hasCountColumn = count >= 0;
  if (
    hasCountColumn &&
    rows.length > 2 &&
    rows.every((_, row) => countAt(row) === countAt(0) + row)
  ) {
    throw new InputError(
      `${rows[0]!.line.place}: the counts increase by one per line; if they are row numbers, name the column id`,
    );
  }
}

/**
 * Rejects a table with sorted durations next to an unidentified numeric column. A log of stalls is not sorted by
 * duration, so this is probably a frequency table, or the durations are timestamps.
 * @throws InputError
 */
function checkUnknown(
  rows: readonly Row[],
  durations: readonly number[],
  { unknown, count }: Layout,
  { place }: Line,
): void {
  const directions = new Set(durations.slice(1).map((ms, row) => Math.sign(ms - durations[row]!)));
  const isStrictlySorted = directions.size === 1 && !directions.has(0);
  const hasCountColumn = count >= 0;
  if (hasCountColumn || rows.length < 3 || !isStrictlySorted) return;
  const column = unknown.find((at) => rows.every(({ cells }) => /^[\d.,]+$/.test(cells[at]!)));
  if (column === undefined) return;
  throw new InputError(
    `${place}: column ${column + 1} may hold stall counts or durations; name it count or duration_ms, or remove it`,
  );
}

/** The characters that are certainly decimal separators. In semicolon-separated files, a point often marks thousands. */
function decimalMarks(cells: readonly string[], separator: string | undefined): string[] {
  const unambiguousMarks = [".", ","].filter((mark) =>
    cells.some((cell) => /^\d*([.,])\d/.exec(cell)?.[1] === mark && !TWO_WAYS.test(cell)),
  );
  return unambiguousMarks.length > 0 || separator === ";" ? unambiguousMarks : ["."];
}

/** Splits a line at the separator or, if there is none, at spaces. A unit stays attached to the preceding word. */
function split({ text }: Line, separator: Separator | undefined): string[] {
  if (separator !== undefined) return cellsOf(text, separator, true);
  const words = text.replace(/^"([^"]*)"$/, "$1").split(/ +/);
  return words.reduce<string[]>((cells, word) => {
    const isUnit = word === "in" || unitMs(word.replace(/^[([]|[)\]]$/g, "")) !== undefined;
    cells.push(isUnit && cells.length > 0 ? `${cells.pop()} ${word}` : word);
    return cells;
  }, []);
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
  const duration = found[0]!;
  const camelCaseAsWords = names[duration]!.replace(/(?<=[a-z])(?=[A-Z])/g, " ");
  if (AGGREGATE_NAME.test(camelCaseAsWords)) {
    throw new InputError(
      `${place}: this column name suggests an aggregate, such as a mean; if each line is one stall, name the column duration_ms or duration_s`,
    );
  }
  const isKnown = (name: string): boolean =>
    !mayBeDuration(name) || NODE_NAME.test(name) || LABEL_NAME.test(name);
  return {
    width: names.length,
    duration,
    unknown: columnsWhere((name) => !isKnown(name)).filter((index) => index !== duration),
    count: names.length === 1 ? -1 : names.findIndex((name) => COUNT_NAME.test(name)),
    node: names.length === 1 ? -1 : names.findIndex((name) => NODE_NAME.test(name)),
    unit: unitOfName(names[duration]!),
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
    duration: cells.indexOf(others[0]!),
    count: -1,
    node: -1,
    unit: undefined,
    unknown: [],
  };
}

function parseDuration(cell: string, { unit }: Layout, { place }: Line): number {
  const plain = numberOf(cell);
  if (plain === 0) return 0;
  if (plain !== undefined && unit === undefined) {
    throw new InputError(
      `${place}: this number has no unit; write 350ms or 1.2s, or add a first line "ms" or "s"`,
    );
  }
  const ms = plain === undefined ? (quantityIn("ms", cell) ?? NaN) : plain * unit!;
  if (!(Number.isFinite(ms) && ms >= 0))
    throw new InputError(`${place}: this is not a duration; write it as 350ms or 1.2s`);
  // Remove floating-point noise: 0.07 s must give 70 ms, not 70.00000000000001.
  return Number(ms.toPrecision(12));
}
