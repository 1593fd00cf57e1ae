/**
 * Reads adjacency lists. Each line lists the neighbours of one node, which is called the line's owner. There are three
 * kinds, shown here for the path 2 - 1 - 3:
 *
 *     "list"     "ragged"    "metis"
 *                            3 2       (a header: the numbers of nodes and edges)
 *     1: 2 3     1 2 3       2 3
 *     2: 1       2 1         1
 *     3: 1       3 1         1
 *
 * A "list" has colons, or the extension .adjlist of networkx. The other two kinds can look like an edge list, which has
 * one edge per line, so every line of them is checked. Throughout, `label` is the file's name in messages.
 */
import { InputError } from "../../../shared/errors.js";
import { ANY_SEPARATOR, cellsOf, separatorOf } from "../../../shared/text/cells.js";
import { endsByWord, noLatency } from "./columns.js";
import { EdgeStore, type FoundEdges } from "./edge-store.js";
import { LineSplitter, LONG_LINE_BYTES } from "./lines.js";
import { isComment } from "./table.js";

export type AdjacencyKind = "list" | "ragged" | "metis";

/** The number of lines sampled to detect the separator. */
const SAMPLE_LINES = 100;
/** The columns of a usual edge list: from, to, weight and time. */
const EDGE_COLUMNS_MAX = 4;
/** The maximum size of a Set in V8. */
const SET_SIZE_MAX = 2 ** 24 - 1;
/** Matches a line that starts like "a: ". */
const OWNER_AND_COLON = /^\s*[^\s:]+\s*:(\s|$)/;
const METIS_COMMENT = /^\s*%/;

/**
 * The adjacency formats that the start of a file is consistent with, likeliest first. The parser then checks the whole
 * file, so detection does not depend on the file's size.
 * @param head text from the start of the file
 * @param isWhole true when `head` is the whole file
 */
export function adjacencyKinds(label: string, head: string, isWhole: boolean): AdjacencyKind[] {
  const lines = head.split("\n");
  // The last line may be truncated.
  if (!isWhole) lines.pop();
  const metis = new MetisCheck();
  const kinds: AdjacencyKind[] = lines.every((line) => metis.accepts(line)) ? ["metis"] : [];
  const data = lines.filter((line) => !isComment(line));
  const hasColons = data.length > 0 && data.every((line) => OWNER_AND_COLON.test(line));
  if (hasColons || /\.adjlist\b/.test(label)) return [...kinds, "list"];
  return isRagged(data) ? [...kinds, "ragged"] : kinds;
}

/** Whether lines vary in length, each starts with a different node, and some list two or more neighbours. */
function isRagged(data: readonly string[]): boolean {
  const separator = separatorOf(data.slice(0, SAMPLE_LINES));
  const hasFromToHeader = endsByWord(cellsOf(data[0] ?? "", separator)) !== undefined;
  if (hasFromToHeader) return false;
  const owners = new Set<string>();
  const lengths = new Set<number>();
  for (const line of data) {
    const cells = cellsOf(line, separator);
    if (owners.has(cells[0]!)) return false;
    owners.add(cells[0]!);
    lengths.add(cells.length);
  }
  // With at most two cells per line, this is an edge list in which the short lines are errors.
  return lengths.size > 1 && [...lengths].some((length) => length > 2);
}

/** Checks line by line whether a file follows the rules of a format. */
interface FormatCheck {
  accepts(line: string): boolean;
  /** Whether the lines so far form a whole graph, with no node's line missing. */
  readonly isComplete: boolean;
  /** Whether the file could also be an edge list in which some lines have extra columns. */
  readonly mayBeEdges?: boolean;
}

/** METIS: a header "n m", then n possibly empty lines that list 2m neighbours in total. */
class MetisCheck implements FormatCheck {
  #nodes = NaN;
  #neighboursLeft = 0;
  /** The last row read. Row 0 is the header, and row i belongs to node i. */
  #row = -1;

  accepts(line: string): boolean {
    if (METIS_COMMENT.test(line)) return true;
    const cells = line.trim() === "" ? [] : line.trim().split(/\s+/).map(Number);
    this.#row++;
    if (this.#row === 0) {
      // A format other than 0 means that the lines also hold weights.
      const [nodes = 0, edges = NaN, format = 0] = cells;
      this.#nodes = nodes;
      this.#neighboursLeft = 2 * edges;
      return nodes > 1 && edges >= 0 && format === 0;
    }
    this.#neighboursLeft -= cells.length;
    const isNeighbour = (id: number): boolean => id <= this.#nodes && id !== this.#row;
    if (cells.length === 0) return true;
    const isWithinCounts = this.#row <= this.#nodes && this.#neighboursLeft >= 0;
    return isWithinCounts && cells.every(isNeighbour);
  }

  get isComplete(): boolean {
    return this.#row >= this.#nodes && this.#neighboursLeft === 0;
  }
}

/** Checks that every node mentioned has exactly one line of its own. */
class RaggedCheck implements FormatCheck {
  readonly #label: string;
  readonly #owners = new Set<string>();
  readonly #withoutOwnLine = new Set<string>();
  /**
   * The links that only one of their two ends has listed so far, as "owner neighbour". A file that lists every link at
   * both ends is an adjacency list. If links remain here at the end, the file may be an edge list instead.
   * The set becomes undefined once a line is too short or too long for an edge, which settles the question.
   */
  #oneWay: Set<string> | undefined = new Set();

  constructor(label: string) {
    this.#label = label;
  }

  accepts(line: string): boolean {
    if (isComment(line)) return true;
    const [owner = "", ...neighbourNames] = cellsOf(line, ANY_SEPARATOR);
    if (this.#owners.has(owner)) return false;
    const largestSetSize = Math.max(
      this.#owners.size + this.#withoutOwnLine.size,
      this.#oneWay?.size ?? 0,
    );
    if (largestSetSize + neighbourNames.length >= SET_SIZE_MAX) throw ambiguousFormat(this.#label);
    const cannotBeEdge = neighbourNames.length === 0 || neighbourNames.length >= EDGE_COLUMNS_MAX;
    if (cannotBeEdge) this.#oneWay = undefined;
    if (this.#oneWay !== undefined) {
      for (const neighbour of neighbourNames) {
        const wasListedInReverse = this.#oneWay.delete(`${neighbour} ${owner}`);
        if (!wasListedInReverse) this.#oneWay.add(`${owner} ${neighbour}`);
      }
    }
    this.#owners.add(owner);
    this.#withoutOwnLine.delete(owner);
    for (const neighbour of neighbourNames)
      if (!this.#owners.has(neighbour)) this.#withoutOwnLine.add(neighbour);
    return true;
  }

  get isComplete(): boolean {
    return this.#withoutOwnLine.size === 0;
  }

  get mayBeEdges(): boolean {
    return (this.#oneWay?.size ?? 0) > 0;
  }
}

function ambiguousFormat(label: string): InputError {
  const advice =
    "give every edge the same number of columns, or use the extension .adjlist for an adjacency list";
  return new InputError(
    `${label} has lines of different lengths, so it could be an edge list or an adjacency list; ${advice}`,
  );
}

/** A "list" needs no check, because its extension or colons identify it. */
function formatCheckFor(kind: AdjacencyKind, label: string): FormatCheck | undefined {
  if (kind === "ragged") return new RaggedCheck(label);
  if (kind === "metis") return new MetisCheck();
  return undefined;
}

/** Tries to read a file as one kind of adjacency list. Call `push` with each chunk of the file, and then `finish`. */
export class AdjacencyParser {
  readonly #label: string;
  readonly #kind: AdjacencyKind;
  readonly #store: EdgeStore;
  readonly #lines: LineSplitter;
  readonly #check: FormatCheck | undefined;
  readonly #wantsLatency: boolean;
  /** The number of nodes whose line has been read. */
  #nodes = 0;
  #isPastMetisHeader = false;
  /** False once a line breaks the rules of the format. The rest of the file is then ignored. */
  #fits = true;

  constructor(label: string, kind: AdjacencyKind, wantsLatency: boolean) {
    this.#label = label;
    this.#kind = kind;
    this.#wantsLatency = wantsLatency;
    this.#check = formatCheckFor(kind, label);
    const hasLatency = false;
    this.#store = new EdgeStore(label, hasLatency);
    this.#lines = new LineSplitter(label, LONG_LINE_BYTES, (text, start, end) => {
      // Skip an empty line, except in METIS, where it is a node without neighbours.
      if (start === end && kind !== "metis") return;
      const line = this.#lines.decode(text.subarray(start, end));
      this.#fits &&= this.#check?.accepts(line) ?? true;
      if (this.#fits) this.#readLine(line);
    });
  }

  push(chunk: Buffer): void {
    if (this.#fits) this.#lines.push(chunk);
  }

  /**
   * @returns undefined when the file is not of this kind
   * @throws InputError when the format is ambiguous, or latencies were requested
   */
  finish(): FoundEdges | undefined {
    if (this.#fits) this.#lines.finish();
    if (!this.#fits || this.#check?.isComplete === false) return undefined;
    if (this.#check?.mayBeEdges === true) throw ambiguousFormat(this.#label);
    if (this.#wantsLatency) throw noLatency(this.#label, ["names of neighbours"]);
    const kind = this.#kind === "metis" ? "a METIS graph" : "an adjacency list";
    const advice = 'if each line is an edge, add the header "from to" to the file';
    return this.#store.finish([`read as ${kind} of ${this.#nodes} nodes; ${advice}`], this.#nodes);
  }

  #readLine(line: string): void {
    if (this.#kind === "metis") {
      if (METIS_COMMENT.test(line)) return;
      // After the header, the lines belong to the nodes 1, 2, 3 and so on.
      if (this.#isPastMetisHeader) this.#readNeighbours(`${this.#nodes + 1}`, line);
      this.#isPastMetisHeader = true;
    } else if (!isComment(line)) {
      const [owner = ""] = cellsOf(line, ANY_SEPARATOR);
      this.#readNeighbours(owner.replace(/:$/, ""), line.trim().slice(owner.length));
    }
  }

  #readNeighbours(owner: string, neighboursText: string): void {
    this.#nodes++;
    const unusedLatencyMs = 0;
    for (const neighbour of cellsOf(neighboursText, ANY_SEPARATOR)) {
      if (neighbour !== "" && neighbour !== ":")
        this.#store.addNamed(owner, neighbour, unusedLatencyMs);
    }
  }
}
