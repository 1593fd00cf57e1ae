/**
 * Parses an edge list: a table with one edge per line, such as "1 2" or "oslo,paris,12.5". The caller has already
 * inferred its `TableLayout` from the first lines: the separator, the columns of the two endpoints (`ends`), and so on.
 *
 * The fast path reads two leading integers directly from the bytes. Any other line is split into cells, which is a few
 * times slower.
 *
 * A first line such as "5 6" or "user friend" may be an edge, or the counts of nodes and edges, or a header. It is
 * stored as an edge, and `finish` removes it if the rest of the file shows that it is not one.
 */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { LATENCY_MS_MAX } from "../../settings/table.js";
import { latencyMs } from "./columns.js";
import { EdgeStore, NODE_ID_MAX, type FoundEdges } from "./edge-store.js";
import { LineSplitter } from "./lines.js";
import type { Counts, TableLayout } from "./table-layout.js";
import { repeats, rowCells } from "./table.js";
import { nodeName } from "./values.js";

/** Allows long lines with attributes, but rejects a file without line breaks. */
const LINE_BYTES_MAX = 1 << 16;

const TAB = 9;
const RETURN = 13;
const SPACE = 32;
const COMMA = 44;
const ZERO = 48;
const SEMICOLON = 59;
const BAR = 124;
/** Result of reading a column that is not a number. */
const NOT_A_NUMBER = -1;
const DECIMAL = /^(\d+\.?\d*|\.\d+)(e[-+]?\d+)?$/i;

/** Receives the text of one file with push(), and returns its edges from finish(). */
export class EdgeLineParser {
  readonly #label: string;
  readonly #layout: TableLayout;
  readonly #store: EdgeStore;
  readonly #lines: LineSplitter;
  /** Whether the endpoints and latency are in the columns that the fast path expects. */
  readonly #suitsFastPath: boolean;
  /** The current byte offset of the fast path. */
  #at = 0;
  /** The number of lines with a missing endpoint, and the line number of the first. */
  #incompleteLines = 0;
  #firstIncompleteLine = 0;
  /** In a Pajek file, whether the current section lists edges. */
  #isInEdgeSection = false;

  /** @param label the file's name in messages */
  constructor(label: string, layout: TableLayout) {
    const { ends, latency } = layout;
    this.#label = label;
    this.#layout = layout;
    this.#store = new EdgeStore(label, latency !== undefined);
    const areEndsFirst = ends[0] === 0 && ends[1] === 1;
    const isLatencyThirdOrAbsent = (latency?.column ?? 2) === 2;
    this.#suitsFastPath = areEndsFirst && isLatencyThirdOrAbsent && latency?.decimals !== "comma";
    this.#lines = new LineSplitter(label, LINE_BYTES_MAX, (text, start, end) => {
      if (this.#lines.line > layout.skippedLines) this.#readLine(text, start, end);
    });
  }

  /** @throws InputError for the first line that is not an edge, a comment or blank. */
  push(chunk: Buffer): void {
    this.#lines.push(chunk);
  }

  /** @throws InputError when the file has no edge. */
  finish(): FoundEdges {
    this.#lines.finish();
    const skippedNote = `lines skipped for a missing endpoint: ${this.#incompleteLines} (the first is line ${this.#firstIncompleteLine})`;
    if (this.#store.size === 0) {
      const contentNote = this.#layout.hasHeader ? "only a header" : "only comments";
      throw new InputError(
        `${this.#label} has no edges, ${this.#incompleteLines === 0 ? contentNote : skippedNote}`,
      );
    }
    const notes = this.#incompleteLines === 0 ? [] : [skippedNote];
    const found = this.#store.finish([...this.#layout.notes, ...notes]);
    const { counts, hasHeader } = this.#layout;
    if (counts !== undefined) {
      // The first line looks like counts. `isEdge` means that it has as many cells as an edge, and was stored as one.
      if (counts.isEdge) return dropFirstEdgeIfCounts(found, counts);
      this.#checkEdgeCount(counts, found.sources.length);
      return { ...found, nodes: counts.nodes };
    }
    const wasHeaderReadAsEdge = !hasHeader && isFirstEdgeAHeader(found);
    return wasHeaderReadAsEdge ? withoutHeader(found) : found;
  }

  /** Checks a line of counts that cannot be an edge against the number of edges that were read. */
  #checkEdgeCount({ nodes, edges, line }: Counts, size: number): void {
    if (edges === size) return;
    const expected = `${this.#layout.columns} columns, or a header with the number of nodes and of edges (${size})`;
    throw new InputError(`${this.#label}:${line}: expected ${expected}, got "${nodes} ${edges}"`);
  }

  #readLine(text: Buffer, from: number, to: number): void {
    let start = from;
    let end = to;
    while (end > start && isBlank(text[end - 1]!)) end--;
    while (start < end && isBlank(text[start]!)) start++;
    if (start === end) return;
    if (this.#layout.sections !== undefined && !this.#isEdgeLine(text, start, end)) return;
    // Once a node has had a name instead of a number, the store treats all nodes as names, so the fast path is off.
    if (this.#suitsFastPath && !this.#store.isNamed && this.#readNumbers(text, start, end)) return;
    this.#readCells(text.subarray(start, end));
  }

  /**
   * Whether a line of a DIMACS or Pajek file (`layout.sections`) is an edge. In DIMACS, edges look like "e 1 2" or
   * "a 1 2". Pajek has sections with titles such as "*Vertices" and "*Edges", and this method tracks the current one.
   */
  #isEdgeLine(text: Buffer, start: number, end: number): boolean {
    const first = String.fromCharCode(text[start]!);
    if (this.#layout.sections === "dimacs") return first === "e" || first === "a";
    if (first !== "*") return this.#isInEdgeSection;
    const title = text.toString("latin1", start, end);
    this.#isInEdgeSection = /^\*(edges|arcs)\b/i.test(title);
    if (this.#isInEdgeSection || /^\*(vertices|network|partition|vector)\b/i.test(title))
      return false;
    throw new InputError(`${this.#lines.place()}: expected *Edges or *Arcs, got ${shown(title)}`);
  }

  /** The fast path. Returns false, without storing anything, if the line needs the general parser. */
  #readNumbers(text: Buffer, start: number, end: number): boolean {
    const { columns, latency } = this.#layout;
    this.#at = start;
    const source = this.#readId(text, end);
    if (source === NOT_A_NUMBER || !this.#skipSeparator(text, end)) return false;
    const target = this.#readId(text, end);
    if (target === NOT_A_NUMBER || source > NODE_ID_MAX || target > NODE_ID_MAX) return false;
    const isTargetComplete = columns === 2 ? this.#at === end : this.#skipSeparator(text, end);
    if (!isTargetComplete) return false;
    let delay = 0;
    if (latency !== undefined) {
      const column = text.toString("latin1", this.#at, end);
      delay = DECIMAL.test(column) ? Number(column) * latency.msPerUnit : NaN;
      // NaN fails this test too. The general parser then reads the cell or reports the error.
      if (!(delay <= LATENCY_MS_MAX)) return false;
    }
    this.#store.add(source, target, delay);
    return true;
  }

  /** Reads an integer at the current offset, or returns NOT_A_NUMBER if there are no digits. */
  #readId(text: Buffer, end: number): number {
    const start = this.#at;
    let id = 0;
    let at = start;
    for (; at < end; at++) {
      const digit = text[at]! - ZERO;
      if (digit < 0 || digit > 9) break;
      id = id * 10 + digit;
    }
    this.#at = at;
    return at === start ? NOT_A_NUMBER : id;
  }

  /** Skips blanks with at most one other separator between them; false when there is no separator. */
  #skipSeparator(text: Buffer, end: number): boolean {
    const start = this.#at;
    let punctuationCount = 0;
    for (; this.#at < end; this.#at++) {
      const byte = text[this.#at]!;
      if (byte === COMMA || byte === SEMICOLON || byte === BAR) punctuationCount++;
      else if (!isBlank(byte)) break;
    }
    return this.#at > start && punctuationCount <= 1;
  }

  /** The general parser. */
  #readCells(bytes: Buffer): void {
    const line = this.#lines.decode(bytes);
    const { separator, columns, ends, latency, sections, header, hasIds = false } = this.#layout;
    const { place } = this.#lines;
    const cells = rowCells(line, separator, place);
    // Skip comments, empty rows, and repeats of the header, which occur where files were joined.
    if (cells === undefined || repeats(header, cells)) return;
    // Where nodes have numeric ids, "NA" is a missing value and not a name. A missing endpoint gives "".
    const nameIn = (column: number): string =>
      hasIds && cells[column] === "NA" ? "" : nodeName(cells[column] ?? "", place);
    const source = nameIn(ends[0]);
    const target = nameIn(ends[1]);
    const hasExtraCells =
      columns === 2 && sections === undefined && cells.slice(2).some((cell) => cell !== "");
    // `columns` is the number of cells in the file's first edge. Below 2, even that line lacks an endpoint.
    if (cells.length < columns || columns < 2 || hasExtraCells) this.#fail(line);
    if (source === "" || target === "") {
      this.#firstIncompleteLine ||= this.#lines.line;
      this.#incompleteLines++;
      return;
    }
    const delay = latency === undefined ? 0 : latencyMs(cells[latency.column], latency, place);
    // Record the line of the first name. If most nodes are numbers, a note points the user to this likely typing error.
    const wasNamed = this.#store.isNamed;
    this.#store.addNamed(source, target, delay);
    if (!wasNamed && this.#store.isNamed) this.#store.namedLine = this.#lines.line;
  }

  #fail(line: string): never {
    const { columns } = this.#layout;
    const expected = columns > 2 ? `${columns} columns as in the first edge` : '"from to"';
    throw new InputError(`${this.#lines.place()}: expected ${expected}, got ${shown(line)}`);
  }
}

/** Reads a first edge such as "5 6" as 5 nodes and 6 edges, if both counts fit the edges after it. */
function dropFirstEdgeIfCounts(found: FoundEdges, { nodes, edges, line }: Counts): FoundEdges {
  const edgesAfterFirst = found.sources.length - 1;
  if (edges !== edgesAfterFirst) return found;
  const hasNumericIds = found.names === undefined;
  // Ids may be counted from 0 or from 1.
  if (hasNumericIds && !everyLaterEndpoint(found, (id) => id <= nodes)) return found;
  const meaning = `line ${line} (${nodes} ${edges}) is read as the node and edge counts`;
  const note = `${meaning}, because its second number matches the number of edges; if it is an edge, put a header "from to" above it`;
  return { ...withoutFirst(found, note), nodes };
}

/** Drops the first edge, which turned out to be a header or a line of counts. */
function withoutFirst(found: FoundEdges, note: string): FoundEdges {
  const { sources, targets, latencyMs, notes } = found;
  return {
    ...found,
    sources: sources.subarray(1),
    targets: targets.subarray(1),
    latencyMs: latencyMs?.subarray(1),
    notes: [...notes, note],
  };
}

/** Whether the first edge consists of two column titles that no other edge contains, such as "user friend". */
function isFirstEdgeAHeader(found: FoundEdges): boolean {
  const { sources, targets, names } = found;
  if (names === undefined || sources.length < 3) return false;
  // Endpoints are indices into `names`, which is in order of appearance. So a header's two words are 0 and 1.
  if (sources[0] !== 0 || targets[0] !== 1) return false;
  const [from = "", to = "", ...otherNames] = names;
  return mayBeColumnTitles(from, to, otherNames) && everyLaterEndpoint(found, (index) => index > 1);
}

/** Matches a pair such as "host1 host2", and captures the stem "host". */
const NUMBERED_PAIR = /^(\D+)1 \1[2]$/;

/** Words with digits are taken for nodes. The exception is a pair such as "host1 host2", if there is no "host3". */
function mayBeColumnTitles(from: string, to: string, otherNames: readonly string[]): boolean {
  if (!/\d/.test(from + to)) return true;
  const stem = NUMBERED_PAIR.exec(`${from} ${to}`)?.[1];
  return stem !== undefined && !otherNames.some((name) => name.startsWith(stem));
}

function withoutHeader(found: FoundEdges): FoundEdges {
  const [from, to] = found.names!;
  const note = `"${from!} ${to!}" is read as a header, because these names appear on no other line`;
  return withoutFirst(found, `${note}; if it is an edge, put a header "from to" above it`);
}

/** Whether `test` holds for both endpoints of every edge but the first. */
function everyLaterEndpoint(
  { sources, targets }: FoundEdges,
  test: (endpoint: number) => boolean,
): boolean {
  return sources.subarray(1).every(test) && targets.subarray(1).every(test);
}

function isBlank(byte: number): boolean {
  return byte === SPACE || byte === TAB || byte === RETURN;
}
