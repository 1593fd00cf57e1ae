/**
 * Infers the layout of an edge list from its first lines: the separator, where the edges start, and which columns hold
 * the latency and the two ends (the nodes) of an edge. Each guess is reported to the user as a note. Everything above
 * the edges is optional:
 *
 *     Exported on Monday       titles
 *     5 6                      counts: 5 nodes and 6 edges
 *     from to latency_ms       header, which may also be a comment
 *     1 2 12.5                 edges
 *
 * Two imported functions find the ends by their names in a header. `endsByWord` knows words such as "from" and "to".
 * `endColumns` also accepts pairs such as "host1 host2" or "a b", which are weaker evidence, as they may be nodes.
 */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { ANY_SEPARATOR, cellsOf, type Separator } from "../../../shared/text/cells.js";
import { endColumns, endsByWord, findLatency, noLatency, type LatencyColumn } from "./columns.js";
import { repeats, ROWS_ABOVE_HEADER_MAX, sampleOf, type Row, type Sample } from "./table.js";

export interface TableLayout {
  readonly separator: Separator;
  /** Lines before the first edge, comments included. */
  readonly skippedLines: number;
  /** The number of cells in an edge's line. */
  readonly columns: number;
  /** Columns of the two ends. */
  readonly ends: readonly [number, number];
  /** The column of latencies, if they were asked for. */
  readonly latency: (LatencyColumn & { readonly column: number }) | undefined;
  /** The numbers of nodes and edges, if the file states them before the edges. */
  readonly counts: Counts | undefined;
  /** Whether a header was recognised. The opening lines of a DIMACS or Pajek file count as one. */
  readonly hasHeader: boolean;
  /** The header's cells, unless the header is a comment. */
  readonly header?: readonly string[] | undefined;
  /** Whether the sampled endpoints are numeric, in which case R's NA means a missing node rather than a name. */
  readonly hasIds?: boolean;
  /** Formats in which only some lines are edges: "e 1 2" (DIMACS), lines below "*Edges" (Pajek). */
  readonly sections?: "dimacs" | "pajek" | undefined;
  readonly notes: readonly string[];
}

/** "5 6" or "5 5 6" in the first line. It means 5 nodes and 6 edges if 6 edges follow. Otherwise it is an edge. */
export interface Counts {
  readonly nodes: number;
  readonly edges: number;
  readonly line: number;
  /** Whether the line has as many cells as an edge, and so is provisionally read as one. */
  readonly isEdge: boolean;
}

interface Header {
  readonly names: readonly string[];
  /** A header in a comment is not one of the table's rows. */
  readonly isComment: boolean;
}

/** A choice of columns, and the notes that tell the user what was guessed. */
interface Choice<T> {
  readonly chosen: T;
  readonly notes: readonly string[];
}

/** Number of rows that are examined. */
const SAMPLE_ROWS = 100;
const WHOLE_NUMBER = /^\d+$/;
/** Matches a Unix timestamp or a date, so that a leading time column is not mistaken for node ids. */
const TIME = /^(1\d{9}(\d{3})?(\.\d+)?|\d{4}-\d\d-\d\d.*)$/;
/** Matches a number with a fractional part, such as 0.5 or 0,5, but not 2.0. */
const FRACTION = /^-?\d*[.,]\d*[1-9]\d*$/;
/** Matches a line such as "p edge 5 6", below any "c" comments. */
const DIMACS_START = /^(c\b.*\n)*p\s+[a-z]+\s+\d+\s+\d+/;
/** Matches "*Vertices" or "*Network", below any "%" comments. */
const PAJEK_START = /^(\s*%.*\n)*\s*\*(vertices|network)\b/i;
/** Names of columns that are not an end of an edge. */
const NON_ENDPOINT_NAME = /^(|id|index|no|nr|time.*|date|weight|label|type|kind|key|unnamed.*)$/i;

/**
 * @param label the file's name in messages
 * @param head text from the start of the file
 * @param wantsLatency the user asked for latencies
 */
export function tableLayout(label: string, head: string, wantsLatency: boolean): TableLayout {
  const fixedLayout = sectionLayout(label, head, wantsLatency);
  if (fixedLayout !== undefined) return fixedLayout;
  const sample = sampleOf(head, { rowsMax: SAMPLE_ROWS, isWhole: true });
  const { separator, decimals } = sample;

  // Take the titles, the counts and the header off the top. Titles of one cell are already in `sample.titles`, but
  // wide titles, which have several cells, are still at the start of `sample.rows`.
  const wideTitleCount = rowsAboveHeader(sample.rows);
  const titles = [...sample.titles, ...sample.rows.slice(0, wideTitleCount)];
  const belowTitles = sample.rows.slice(wideTitleCount);
  const counts = countsOf(belowTitles);
  const hasCountsRow = counts !== undefined && !counts.isEdge;
  const belowCounts = hasCountsRow ? belowTitles.slice(1) : belowTitles;
  const header = headerOf(belowCounts) ?? commentHeader(sample, belowCounts[0]);
  const hasHeaderRow = header !== undefined && !header.isComment;
  const edges = hasHeaderRow ? belowCounts.slice(1) : belowCounts;

  const columns = edges[0]?.cells.length ?? 0;
  // R writes no header cell for the column of row names.
  const hasRowNames = header?.names.length === columns - 1;
  const names = hasRowNames ? ["", ...header.names] : header?.names;
  const { chosen: ends, notes: endNotes } = chooseEnds(label, edges, names, wantsLatency);
  const latencyChoice = wantsLatency ? chooseLatency(label, columns, names) : undefined;
  const latency = latencyChoice && { ...latencyChoice.chosen, decimals };
  if (latency !== undefined && ends.includes(latency.column)) {
    throw new InputError(
      `${label}: expected two node columns in addition to ${shown(latency.name)}`,
    );
  }
  const hasIds = edges.every(({ cells }) =>
    ends.every((end) => /^(\d+|NA)$/.test(cells[end] ?? "")),
  );
  // A file without edges is skipped down to its last row.
  const lastRowLine = belowTitles.at(-1)?.line ?? 0;
  return {
    separator,
    skippedLines: edges[0] === undefined ? lastRowLine : edges[0].line - 1,
    columns,
    ends,
    latency,
    counts,
    hasHeader: header !== undefined,
    header: hasHeaderRow ? header.names : undefined,
    hasIds,
    notes: [...titleNotes(titles), ...endNotes, ...(latencyChoice?.notes ?? [])],
  };
}

/** The fixed layout of a DIMACS or Pajek file, or undefined for any other file. */
function sectionLayout(
  label: string,
  head: string,
  wantsLatency: boolean,
): TableLayout | undefined {
  const isDimacs = DIMACS_START.test(head);
  if (!isDimacs && !PAJEK_START.test(head)) return undefined;
  if (wantsLatency) throw noLatency(label, ["columns without a name"]);
  const rest = {
    separator: ANY_SEPARATOR,
    skippedLines: 0,
    latency: undefined,
    counts: undefined,
    hasHeader: true,
    notes: [],
  } as const;
  return isDimacs
    ? { ...rest, sections: "dimacs", columns: 3, ends: [1, 2] }
    : { ...rest, sections: "pajek", columns: 2, ends: [0, 1] };
}

/** Counts the rows of export metadata or column group titles above a header that contains "from" and "to". */
function rowsAboveHeader(rows: readonly Row[]): number {
  const isHeader = ({ cells }: Row): boolean =>
    endsByWord(cells) !== undefined && !cells.some((cell) => /^\d/.test(cell));
  const index = rows.slice(0, ROWS_ABOVE_HEADER_MAX + 1).findIndex(isHeader);
  if (index <= 0) return 0;
  // If rows other than repeats of the header contain these words too, they are node names and not a header.
  const { cells: names } = rows[index]!;
  const ends = endsByWord(names)!.map((column) => names[column]!);
  const others = rows.filter(({ cells }) => !repeats(names, cells));
  const areNodeNames = others.some(({ cells }) => ends.some((end) => cells.includes(end)));
  return areNodeNames ? 0 : index;
}

function titleNotes([first, ...others]: readonly Row[]): string[] {
  const text = first?.cells.join(" ").trim() ?? "";
  // A line such as "sep=;" is a hint for Excel, and needs no note.
  if (first === undefined || text.startsWith("sep=")) return [];
  const more = others.length === 0 ? "" : `, down to line ${others.at(-1)!.line}`;
  return [`line ${first.line} (${shown(text)}) is skipped as a title${more}`];
}

/** Reads the first row as node and edge counts, if it has that form. */
function countsOf([first, second]: readonly Row[]): Counts | undefined {
  if (first === undefined || second === undefined) return undefined;
  const numbers = first.cells.map(Number);
  const [nodes = 0] = numbers;
  const areCounts = nodes > 1 && first.cells.every((cell) => WHOLE_NUMBER.test(cell));
  // Matrix Market writes "rows columns entries", and a graph has as many columns as rows.
  const isSquareMatrix = numbers.length === 3 && numbers[1] === nodes;
  if (!areCounts || (numbers.length > 2 && !isSquareMatrix)) return undefined;
  // The edge count comes last. A line with a single number has none.
  const edges = numbers.length > 1 ? numbers.at(-1)! : 0;
  const isEdge = first.cells.length === second.cells.length;
  return { nodes, edges, line: first.line, isEdge };
}

/** Returns the first row as a header, if it names columns rather than nodes. */
function headerOf([first, ...rest]: readonly Row[]): Header | undefined {
  if (first === undefined) return undefined;
  const names = first.cells;
  const others = rest.filter(({ cells }) => !repeats(names, cells));
  const hasNumber = names.some((name) => /^[-+]?\d/.test(name));
  if (hasNumber) return undefined;
  const isAboveNumericIds = others.length > 0 && others.every(hasTwoIds);
  const isHeader = isAboveNumericIds || isHeaderOfNamedNodes(names, others);
  return isHeader ? { names, isComment: false } : undefined;
}

function hasTwoIds({ cells }: Row): boolean {
  return cells.filter((cell) => WHOLE_NUMBER.test(cell)).length > 1;
}

/** Where nodes have names, tells a header such as "from to" from a first edge such as "alice bob". */
function isHeaderOfNamedNodes(names: readonly string[], others: readonly Row[]): boolean {
  // "host1 host2" alone may well be an edge, so such a pair counts only if there is a third column.
  const ends = names.length > 2 ? endColumns(names) : endsByWord(names);
  if (ends === undefined) return false;
  const [from, to] = ends;
  // Single letters, as in "a b c", may be nodes. So may words that appear again in later rows.
  const isSingleLetter = names[from]!.length <= 1;
  const laterCells = new Set(others.flatMap(({ cells }) => cells));
  const appearsAgain = laterCells.has(names[from]!) || laterCells.has(names[to]!);
  return !isSingleLetter && !appearsAgain;
}

/** Reads a header from the last comment before the edges, such as "# from to latency_s". */
function commentHeader({ commentAbove }: Sample, first: Row | undefined): Header | undefined {
  const comment = first === undefined ? undefined : commentAbove(first);
  if (comment === undefined) return undefined;
  const names = cellsOf(comment, ANY_SEPARATOR);
  const isHeader = names.length === first?.cells.length && endColumns(names) !== undefined;
  return isHeader ? { names, isComment: true } : undefined;
}

/**
 * Chooses the columns of the two ends.
 * @param names the header's cells, if there is a header
 */
function chooseEnds(
  label: string,
  edges: readonly Row[],
  names: readonly string[] | undefined,
  wantsLatency: boolean,
): Choice<readonly [number, number]> {
  const named = endColumns(names ?? []);
  const columns = edges[0]?.cells.length ?? 0;
  if (columns < 3) return { chosen: named ?? [0, 1], notes: [] };
  // Trust names such as "from" or "host1". Single letters, as in "a b c", count only as a guess.
  const isNamedByWords = named !== undefined && names![named[0]]!.length > 1;
  if (isNamedByWords) return { chosen: named, notes: [] };

  const [from, to] = named ?? possibleEnds(edges, columns, names);
  if (from === undefined || to === undefined) {
    const foundText = `only ${(names ?? []).join(", ")}`;
    throw new InputError(
      `${label} does not have two node columns (it has ${foundText}); name the node columns "from" and "to"`,
    );
  }
  // Tell the user about the guess, unless the third column is accounted for: it holds the latencies, or the attributes
  // that networkx writes in braces.
  const isThirdLatency = wantsLatency && columns === 3;
  const isThirdAttributes = edges[0]!.cells[2]!.startsWith("{");
  if (isThirdLatency || isThirdAttributes) return { chosen: [from, to], notes: [] };
  const note = `columns ${from + 1} and ${to + 1} are assumed to be the endpoints; to use others, name them "from" and "to" in a header`;
  return { chosen: [from, to], notes: [note] };
}

/** The columns that may hold nodes, from left to right. */
function possibleEnds(
  edges: readonly Row[],
  columns: number,
  names: readonly string[] | undefined,
): number[] {
  const allColumns = Array.from({ length: columns }, (_, column) => column);
  if (names === undefined) {
    const holdsTimes = (column: number): boolean =>
      edges.every(({ cells }) => TIME.test(cells[column] ?? ""));
    // If the first two columns both look like times, they are more likely large ids.
    const startsWithTime = holdsTimes(0) && !holdsTimes(1);
    return startsWithTime ? allColumns.slice(1) : allColumns;
  }
  const hasFraction = (column: number): boolean =>
    edges.some(({ cells }) => FRACTION.test(cells[column] ?? ""));
  return allColumns.filter(
    (column) => !NON_ENDPOINT_NAME.test(names[column] ?? "") && !hasFraction(column),
  );
}

/** Chooses the column of latencies by its name. Without a header, it is the third of exactly three columns. */
function chooseLatency(
  label: string,
  columns: number,
  names: readonly string[] | undefined,
): Choice<NonNullable<TableLayout["latency"]>> {
  const found = findLatency(names ?? []);
  if (names !== undefined && found !== undefined) {
    const chosen = { ...found, column: names.indexOf(found.name) };
    // A name such as "delay_ms" is exact. "delay" has no unit, and "rtt_ms" is not one-way.
    if (found.isExact) return { chosen, notes: [] };
    return { chosen, notes: [`column ${shown(found.name)} is assumed to hold ${found.unit}`] };
  }
  if (names !== undefined || columns !== 3) {
    throw noLatency(label, names ?? [`${columns} columns without a header`]);
  }
  return {
    chosen: { name: "column 3", msPerUnit: 1, isExact: false, unit: "ms", column: 2 },
    notes: [
      'column 3 is assumed to hold latencies in ms; for another unit, add a header such as "from to latency_s"',
    ],
  };
}
