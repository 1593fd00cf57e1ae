/**
 * Reads adjacency lists, which have one line per node: its name and neighbours (networkx, "a: b
 * c"), or only its neighbours, after a header line with counts (METIS). They are recognised by
 * features that edge lists never have. The "owner" of a line is the node whose neighbours it lists.
 */
import { InputError } from "../../../shared/errors.js";
import { cellsOf, separatorOf } from "../../../shared/text/cells.js";
import { endsByWord, noLatency } from "./columns.js";
import { EdgeStore, type FoundEdges } from "./edge-store.js";
import { LineSplitter, LONG_LINE_BYTES } from "./lines.js";
import { isComment } from "./table.js";

/**
 * "list" is recognised by the file extension or by colons, "ragged" only by varying line lengths.
 */
export type AdjacencyKind = "list" | "ragged" | "metis";

/** The number of lines sampled to detect the separator. */
const SAMPLE_LINES = 100;
/** The columns of a usual edge list: from, to, weight and time. */
const EDGE_COLUMNS_MAX = 4;
/** The maximum size of a Set in V8. */
const NAMES_MAX = 2 ** 24 - 1;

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
  const hasColons = data.length > 0 && data.every((line) => /^\s*[^\s:]+\s*:(\s|$)/.test(line));
  if (hasColons || /\.adjlist\b/.test(label)) return [...kinds, "list"];
  return isRagged(data) ? [...kinds, "ragged"] : kinds;
}

/** Whether lines vary in length, each starts with a different node, and some list two or more neighbours. */
function isRagged(data: readonly string[]): boolean {
  const separator = separatorOf(data.slice(0, SAMPLE_LINES));
  if (endsByWord(cellsOf(data[0] ?? "", separator)) !== undefined) return false;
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
    if (/^\s*%/.test(line)) return true;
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
   * The links that only one of their two ends has listed so far, as "owner neighbour". If any remain at the end, the
   * file may be an edge list. Once a line cannot be an edge, that is ruled out, and the set is dropped.
   */
  #oneWay: Set<string> | undefined = new Set();

  constructor(label: string) {
    this.#label = label;
  }

  accepts(line: string): boolean {
    if (isComment(line)) return true;
    const [owner = "", ...others] = cellsOf(line, "");
    if (this.#owners.has(owner)) return false;
    const largestSetSize = Math.max(
      this.#owners.size + this.#withoutOwnLine.size,
      this.#oneWay?.size ?? 0,
    );
    if (largestSetSize + others.length >= NAMES_MAX) throw ambiguousFormat(this.#label);
    const cannotBeEdge = others.length === 0 || others.length >= EDGE_COLUMNS_MAX;
    if (cannotBeEdge) this.#oneWay = undefined;
    for (const other of others) {
      // Undefined if the set was dropped.
      const wasListedInReverse = this.#oneWay?.delete(`${other} ${owner}`);
      if (wasListedInReverse === false) this.#oneWay!.add(`${owner} ${other}`);
    }
    this.#owners.add(owner);
    this.#withoutOwnLine.delete(owner);
    for (const other of others) if (!this.#owners.has(other)) this.#withoutOwnLine.add(other);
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
    "give all edges the same columns, or use the extension .adjlist for an adjacency list";
  return new InputError(
    `${label} has lines of different lengths, which may be edges or neighbours; ${advice}`,
  );
}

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
    // Pick the check of this kind. A "list" needs none, because its extension or colons identify it.
    this.#check = { list: undefined, ragged: new RaggedCheck(label), metis: new MetisCheck() }[
      kind
    ];
    this.#store = new EdgeStore(label, false);
    this.#lines = new LineSplitter(label, LONG_LINE_BYTES, (text, start, end) => {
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
    const advice = 'put a header "from to" above it if its lines are edges';
    return this.#store.finish([`read as ${kind} of ${this.#nodes} nodes; ${advice}`], this.#nodes);
  }

  #readLine(line: string): void {
    if (this.#kind === "metis") {
      if (/^\s*%/.test(line)) return;
      // The first line counts nodes and edges.
      if (this.#isPastMetisHeader) this.#readNeighbours(`${this.#nodes + 1}`, line);
      this.#isPastMetisHeader = true;
    } else if (!isComment(line)) {
      const [owner = ""] = cellsOf(line, "");
      this.#readNeighbours(owner.replace(/:$/, ""), line.trim().slice(owner.length));
    }
  }

  #readNeighbours(owner: string, line: string): void {
    this.#nodes++;
    for (const other of cellsOf(line, "")) {
      if (other !== "" && other !== ":") this.#store.addNamed(owner, other, 0);
    }
  }
}
