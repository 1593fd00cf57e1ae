/**
 * Reads a user's network from a file, such as the links of a real overlay. It reads edge lists with any usual
 * separator, header and order of columns, adjacency lists and matrices, Matrix Market, GraphML, GEXF, GML and JSON;
 * plain or compressed, in any usual encoding. docs/simulate/networks.md has the formats.
 *
 * The file identifies nodes by any numbers or names, here called "ids". The simulator numbers its nodes from 0 without
 * gaps, so the ids are "compacted": 10, 500 and 42 become the nodes 0, 2 and 1.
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
  /** The graph, in compressed sparse rows: `targets` lists all neighbours, and `offsets` where each node's begin. */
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
  const found = await findEdges(file, label, options);
  const { sources, targets, latencyMs } = found;
  const compacted = compactIds(found);
  if (compacted.ids.length < 2) {
    throw new InputError(`${label}: a network needs at least 2 nodes, got 1`);
  }
  const symmetric = options.directed !== true;
  const edges = {
    nodes: compacted.ids.length,
    sources: sources.map(compacted.nodeOf),
    targets: targets.map(compacted.nodeOf),
    latencyMs,
  };
  // Dropping self-loops can leave a node without edges. `kept` holds 1 for each node that stays; undefined means all.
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
  const notes = isolated === 0 ? found.notes : [...found.notes, isolatedNote(isolated)];
  return {
    csr,
    nodes,
    ids,
    lines: sources.length,
    edges: symmetric ? csr.targets.length / 2 : csr.targets.length,
    notes: notes.map((note) => `${basename(label)}: ${note}`),
    ...components(csr),
  };
}

function isolatedNote(count: number): string {
  return `${formatCount(count)} ${count === 1 ? "node has no edge and is" : "nodes have no edge and are"} left out`;
}

function deadEndFailure(label: string, id: number | string): InputError {
  return new InputError(
    `${label}: node ${id} has no outgoing edge, so it could never gossip; ` +
      "add an outgoing edge, remove the node, or set network.directed to false",
  );
}

/**
 * Reads the edges as the file has them. The start of a file may look like a kind of adjacency list that the rest does
 * not fit. The file is then read again in the next possible format. The last format returns its edges or throws.
 * @param label the file's name in messages
 */
async function findEdges(
  file: string,
  label: string,
  options: EdgeListOptions,
): Promise<FoundEdges> {
  for (let attempt = 0; ; attempt++) {
    const found = await readText(file, label, (text) => readEdges(text, label, options, attempt));
    if (found !== undefined) return found;
  }
}

/**
 * Chooses a format from the first bytes of the file (`head`), and reads the whole file (`chunks`) in it.
 * @param attempt how many kinds of adjacency list have been ruled out
 * @returns undefined if this attempt rules out another
 */
async function readEdges(
  { head, isWhole, chunks }: FileText,
  label: string,
  { latency = false }: EdgeListOptions,
  attempt: number,
): Promise<FoundEdges | undefined> {
  const start = textOf(head, label, { isWhole });
  // A document is a format that is not read line by line, such as GraphML or JSON.
  const document = documentKind(start, label);
  if (document !== undefined) return readDocument(document, chunks, label, latency);
  const matrix = matrixLayout(start, isWhole);
  if (matrix !== undefined) return parseAll(new MatrixParser(label, matrix, latency), chunks);
  const adjacencyKind = adjacencyKinds(label, start, isWhole)[attempt];
  if (adjacencyKind !== undefined)
    return parseAll(new AdjacencyParser(label, adjacencyKind, latency), chunks);
  return parseAll(new EdgeLineParser(label, tableLayout(label, start, latency)), chunks);
}

async function parseAll(
  parser: MatrixParser | AdjacencyParser | EdgeLineParser,
  chunks: FileText["chunks"],
): Promise<FoundEdges | undefined> {
  for await (const chunk of chunks) parser.push(chunk);
  return parser.finish();
}

interface Compacted {
  /** Each node's id or name in the file. */
  readonly ids: Uint32Array | readonly string[];
  /** The node for a value in `FoundEdges.sources` or `targets`: a numeric id, or the index of a name. */
  readonly nodeOf: (endpoint: number) => number;
}

/** Use a lookup table if the largest id is below this multiple of the endpoint count, and binary search otherwise. */
const LOOK_UP_RATIO = 4;

/** Sorts the distinct ids or names, and maps each to its index. */
function compactIds({ sources, targets, names }: FoundEdges): Compacted {
  if (names !== undefined) return compactNames(sources, targets, names);
  const endpoints = sources.length + targets.length;
  let largest = 0;
  for (const list of [sources, targets]) {
    for (let edge = 0; edge < list.length; edge++) largest = Math.max(largest, list[edge]!);
  }
  return largest < LOOK_UP_RATIO * endpoints
    ? compactByLookUp(sources, targets, largest)
    : compactBySearch(sources, targets);
}

/** For a file with node names: each endpoint is an index into `names`. Names without an edge are left out. */
function compactNames(
  sources: Uint32Array,
  targets: Uint32Array,
  names: readonly string[],
): Compacted {
  const usedIndexes = distinctValues(sources, targets, names.length - 1);
  const sortedByName = [...usedIndexes].sort((one, other) =>
    names[one]! < names[other]! ? -1 : 1,
  );
  const nodeByIndex = new Uint32Array(names.length);
  for (const [node, nameIndex] of sortedByName.entries()) nodeByIndex[nameIndex] = node;
  return {
    ids: sortedByName.map((nameIndex) => names[nameIndex]!),
    nodeOf: (nameIndex) => nodeByIndex[nameIndex]!,
  };
}

function compactByLookUp(sources: Uint32Array, targets: Uint32Array, largest: number): Compacted {
  const ids = distinctValues(sources, targets, largest);
  const nodeById = new Uint32Array(largest + 1);
  for (let node = 0; node < ids.length; node++) nodeById[ids[node]!] = node;
  return { ids, nodeOf: (id) => nodeById[id]! };
}

/** The values that occur in either list, in ascending order. None may be above `largest`. */
function distinctValues(sources: Uint32Array, targets: Uint32Array, largest: number): Uint32Array {
  const occurs = new Uint8Array(largest + 1);
  for (const list of [sources, targets]) {
    for (let edge = 0; edge < list.length; edge++) occurs[list[edge]!] = 1;
  }
  let count = 0;
  for (let value = 0; value <= largest; value++) count += occurs[value]!;
  const values = new Uint32Array(count);
  for (let value = 0, next = 0; value <= largest; value++) {
    if (occurs[value] === 1) values[next++] = value;
  }
  return values;
}

function compactBySearch(sources: Uint32Array, targets: Uint32Array): Compacted {
  const sorted = new Uint32Array(sources.length + targets.length);
  sorted.set(sources);
  sorted.set(targets, sources.length);
  sorted.sort();
  // Remove duplicates in place: the first `nodes` entries are the distinct ids so far.
  let nodes = 0;
  for (let index = 0; index < sorted.length; index++) {
    if (index === 0 || sorted[index] !== sorted[nodes - 1]) sorted[nodes++] = sorted[index]!;
  }
  const ids = sorted.slice(0, nodes);
  return { ids, nodeOf: (id) => binarySearch(ids, id) };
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
