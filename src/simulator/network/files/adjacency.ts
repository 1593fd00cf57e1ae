/**
 * Networks with a line for each node: its name and its neighbours (networkx, "a: b c"), or its neighbours after a first
 * line with counts (METIS). They are distinguished from edge lists by features that edge lists never have.
 */
import { InputError } from "../../../shared/errors.js";
import { cellsOf } from "./cells.js";
import { noLatency } from "./columns.js";
import { EdgeStore, type FoundEdges } from "./edge-store.js";
import { LineDecoder, LineSplitter, LONG_LINE_BYTES } from "./lines.js";
import { isComment } from "./table.js";

export type AdjacencyKind = "list" | "metis";

/** Number of lines that are examined in a file above a megabyte. */
const SAMPLE_LINES = 200;

/**
 * @param head text from the start of the file
 * @param isWhole true when `head` is the whole file
 * @returns undefined for an edge list
 */
export function adjacencyKind(
  label: string,
  head: string,
  isWhole: boolean,
): AdjacencyKind | undefined {
  const lines = head.split("\n", isWhole ? undefined : SAMPLE_LINES + 1);
  // The last line of a part may be cut.
  if (!isWhole) lines.pop();
  if (isWhole && isMetis(lines)) return "metis";
  const data = lines.filter((line) => !isComment(line));
  return /\.adjlist\b/.test(label) || isAdjacencyList(data, isWhole) ? "list" : undefined;
}

/** "n m", then n lines of neighbours, 2 m in all. A line may be empty. */
function isMetis(lines: readonly string[]): boolean {
  const [counts = "", ...rows] = lines.filter((line) => !/^\s*%/.test(line));
  const [nodes, edges, format = "0"] = counts.trim().split(/\s+/).map(Number);
  while (rows.length > nodes! && rows.at(-1)!.trim() === "") rows.pop();
  if (!(nodes! > 1) || rows.length !== nodes || Number(format) !== 0) return false;
  const cells = rows.flatMap((row) => (row.trim() === "" ? [] : row.trim().split(/\s+/)));
  const own = rows.every(
    (row, node) =>
      !row
        .trim()
        .split(/\s+/)
        .includes(`${node + 1}`),
  );
  return own && cells.length === 2 * edges! && cells.every((cell) => Number(cell) <= nodes);
}

/** Lines of many lengths, one for each node, some with two neighbours or more; or "a: b c". */
function isAdjacencyList(data: readonly string[], isWhole: boolean): boolean {
  if (data.length === 0) return false;
  if (data.every((line) => /^\s*[^\s:]+\s*:(\s|$)/.test(line))) return true;
  const rows = data.map((line) => cellsOf(line, ""));
  if (rows.every((row) => row.length === rows[0]!.length)) return false;
  // Lines of two nodes are edges, so a shorter line is an error.
  if (rows.every((row) => row.length <= 2)) return false;
  const owners = new Set(rows.map(([owner]) => owner));
  if (owners.size !== rows.length) return false;
  return !isWhole || rows.every((row) => row.every((name) => owners.has(name)));
}

export class AdjacencyParser {
  readonly #label: string;
  readonly #kind: AdjacencyKind;
  readonly #store: EdgeStore;
  readonly #lines: LineSplitter;
  readonly #decoder = new LineDecoder();
  /** The number of nodes whose line has been read. */
  #nodes = 0;
  #isStarted = false;

  /** @throws InputError when latencies are asked for */
  constructor(label: string, kind: AdjacencyKind, wantsLatency: boolean) {
    if (wantsLatency) throw noLatency(label, ["names of neighbours"]);
    this.#label = label;
    this.#kind = kind;
    this.#store = new EdgeStore(label, false);
    this.#lines = new LineSplitter(label, LONG_LINE_BYTES, (text, start, end) => {
      if (start === end && kind === "list") return;
      const bytes = text.subarray(start, end);
      this.#readLine(this.#decoder.decode(bytes, label, this.#lines.line));
    });
  }

  push(chunk: Buffer): void {
    this.#lines.push(chunk);
  }

  finish(): FoundEdges {
    this.#lines.finish();
    if (this.#store.size === 0) throw new InputError(`${this.#label} has no edge`);
    const kind = { list: "an adjacency list", metis: "a graph of METIS" }[this.#kind];
    const way = 'put a header "from to" above it if its lines are edges';
    return this.#store.finish([`taken as ${kind} of ${this.#nodes} nodes; ${way}`], this.#nodes);
  }

  #readLine(line: string): void {
    if (this.#kind === "metis") {
      if (/^\s*%/.test(line)) return;
      // The first line counts nodes and edges.
      if (this.#isStarted) this.#readNeighbours(`${this.#nodes + 1}`, line);
      this.#isStarted = true;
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
