/**
 * Reads a user's network from a file, such as the links of a real overlay. It reads edge lists with any usual
 * separator, header and order of columns, adjacency lists and matrices, Matrix Market, GraphML, GEXF, GML and JSON;
 * plain or compressed, in any usual encoding. docs/networks.md has the formats.
 */
import { basename } from "node:path";
import { InputError } from "../../shared/errors.js";
import { textOf } from "../../shared/text/decode.js";
import { pathLabel } from "../../shared/text/file.js";
import { formatCount } from "../../shared/units.js";
import { buildCsr, components, firstDeadEnd, withoutIsolated, type Components } from "./csr.js";
import { AdjacencyParser, adjacencyKinds } from "./files/adjacency.js";
import { documentKind, readDocument } from "./files/documents.js";
import { EdgeLineParser } from "./files/edge-lines.js";
import type { FoundEdges } from "./files/edge-store.js";
import { readText, type FileText } from "./files/file-text.js";
import { MatrixParser, matrixLayout } from "./files/matrix.js";
import { tableLayout } from "./files/table-layout.js";
import type { Csr } from "./network.js";

export interface EdgeList extends Components {
  readonly csr: Csr;
  /** The number of nodes that have an edge. */
  readonly nodes: number;
  /** Distinct edges without self-loops; undirected ones count once. */
  readonly edges: number;
  /** Edges in the file, with self-loops and repeats. */
  readonly lines: number;
  /** Each node's name in the file: numeric ids in ascending order, or names in lexicographic order. */
  readonly ids: Uint32Array | readonly string[];
  /** Assumptions that were made and data that was ignored, one sentence each. */
  readonly notes: readonly string[];
}

export interface EdgeListOptions {
  /** Whether edges are one-way. If so, every node must have a neighbour to send to. */
  readonly directed?: boolean;
  /** Whether to read csr.latencyMs. If so, a file without latencies is rejected. */
  readonly latency?: boolean;
}

/**
 * Reads a network; the same edges give the same nodes in any order and format.
 * @param file path as the user gave it; messages repeat it
 * @throws InputError "FILE:LINE: expected …, got …", or one line about a problem of the whole file
 */
export async function readEdgeList(file: string, options: EdgeListOptions = {}): Promise<EdgeList> {
  const label = pathLabel(file);
  let found: FoundEdges | undefined;
  // A format that fits the start of the file may fail further on. The file is then read again in the next format.
  for (let attempt = 0; found === undefined; attempt++) {
    found = await readText(file, label, (text) => readEdges(text, label, options, attempt));
  }
  const { sources, targets, latencyMs } = found;
  const compacted = compactIds(found);
  if (compacted.ids.length < 2) {
    throw new InputError(`${label}: a network needs at least 2 nodes, got 1`);
  }
  const symmetric = options.directed !== true;
  const edges = {
    nodes: compacted.ids.length,
    sources: sources.map(compacted.ranks),
    targets: targets.map(compacted.ranks),
    latencyMs,
  };
  const { csr, kept } = withoutIsolated(buildCsr(edges, { symmetric }));
  const nodes = csr.offsets.length - 1;
  if (nodes === 0) throw new InputError(`${label} has no edge between two nodes`);
  const ids =
    kept === undefined
      ? compacted.ids
      : compacted.ids.filter((_: unknown, node: number) => kept[node] === 1);
  const deadEnd = firstDeadEnd(csr);
  if (deadEnd !== undefined) throw deadEndFailure(label, ids[deadEnd]!);
  // Some formats declare their nodes, and may then have more than the edges mention.
  const nodesInFile = Math.max(found.nodes ?? 0, compacted.ids.length);
  const isolated = nodesInFile - nodes;
  return {
    csr,
    nodes,
    ids,
    lines: sources.length,
    edges: symmetric ? csr.targets.length / 2 : csr.targets.length,
    notes: [...found.notes, ...(isolated === 0 ? [] : [isolatedNote(isolated)])].map(
      (note) => `${basename(label)}: ${note}`,
    ),
    ...components(csr),
  };
}

function isolatedNote(count: number): string {
  return `${formatCount(count)} ${count === 1 ? "node has no edge and is" : "nodes have no edge and are"} left out`;
}

function deadEndFailure(label: string, id: number | string): InputError {
  return new InputError(
    `${label}: node ${id} has no outgoing edge, so it could never gossip; ` +
      "give it one, remove it, or set network.directed to false",
  );
}

/**
 * Chooses a reader from the first bytes of the file.
 * @param attempt how many candidate readers have already failed on the whole file
 * @returns undefined if this reader fails too
 */
async function readEdges(
  { head, isWhole, chunks }: FileText,
  label: string,
  { latency = false }: EdgeListOptions,
  attempt: number,
): Promise<FoundEdges | undefined> {
  const start = textOf(head);
  const document = documentKind(start, label);
  if (document !== undefined) return readDocument(document, chunks, label, latency);
  const matrix = matrixLayout(start, isWhole);
  // Each attempt tries the next possible kind of adjacency list. When none is left, the file is read as an edge table.
  const adjacencyKind =
    matrix === undefined ? adjacencyKinds(label, start, isWhole)[attempt] : undefined;
  let parser: MatrixParser | AdjacencyParser | EdgeLineParser;
  if (matrix !== undefined) parser = new MatrixParser(label, matrix, latency);
  else if (adjacencyKind !== undefined) parser = new AdjacencyParser(label, adjacencyKind, latency);
  else parser = new EdgeLineParser(label, tableLayout(label, start, latency));
  for await (const chunk of chunks) parser.push(chunk);
  return parser.finish();
}

interface Compacted {
  /** Each node's id or name in the file. */
  readonly ids: Uint32Array | readonly string[];
  /** Maps an end of an edge in the file to its node. */
  readonly ranks: (end: number) => number;
}

/** Use a lookup table if the largest id is below this multiple of the endpoint count, and binary search otherwise. */
const LOOK_UP_RATIO = 4;

/** Sorts the distinct ids or names, and maps each to its index. */
function compactIds({ sources, targets, names }: FoundEdges): Compacted {
  if (names !== undefined) return compactNames(sources, targets, names);
  const ends = sources.length + targets.length;
  let largest = 0;
  for (const list of [sources, targets]) {
    for (let edge = 0; edge < list.length; edge++) largest = Math.max(largest, list[edge]!);
  }
  return largest < LOOK_UP_RATIO * ends
    ? compactByLookUp(sources, targets, largest)
    : compactBySearch(sources, targets);
}

/** For a file with node names: each end of an edge is an index into `names`. */
function compactNames(
  sources: Uint32Array,
  targets: Uint32Array,
  names: readonly string[],
): Compacted {
  const used = compactByLookUp(sources, targets, names.length - 1);
  const order = [...(used.ids as Uint32Array)].sort((one, other) =>
    names[one]! < names[other]! ? -1 : 1,
  );
  const ranks = new Uint32Array(names.length);
  for (const [rank, nameIndex] of order.entries()) ranks[nameIndex] = rank;
  return {
    ids: order.map((nameIndex) => names[nameIndex]!),
    ranks: (nameIndex) => ranks[nameIndex]!,
  };
}

function compactByLookUp(sources: Uint32Array, targets: Uint32Array, largest: number): Compacted {
  // First holds 1 for each id that occurs, and then that id's node.
  const ranks = new Uint32Array(largest + 1);
  for (const list of [sources, targets]) {
    for (let edge = 0; edge < list.length; edge++) ranks[list[edge]!] = 1;
  }
  let nodes = 0;
  for (let id = 0; id <= largest; id++) nodes += ranks[id]!;
  const ids = new Uint32Array(nodes);
  for (let id = 0, node = 0; id <= largest; id++) {
    if (ranks[id] === 0) continue;
    ids[node] = id;
    ranks[id] = node++;
  }
  return { ids, ranks: (id) => ranks[id]! };
}

function compactBySearch(sources: Uint32Array, targets: Uint32Array): Compacted {
  const sorted = new Uint32Array(sources.length + targets.length);
  sorted.set(sources);
  sorted.set(targets, sources.length);
  sorted.sort();
  let nodes = 0;
  for (let index = 0; index < sorted.length; index++) {
    if (index === 0 || sorted[index] !== sorted[nodes - 1]) sorted[nodes++] = sorted[index]!;
  }
  const ids = sorted.slice(0, nodes);
  return { ids, ranks: (id) => binarySearch(ids, id) };
}

/** Index of `value` in an ascending list that holds it. */
function binarySearch(list: Uint32Array, value: number): number {
  let low = 0;
  let high = list.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (list[middle]! < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
