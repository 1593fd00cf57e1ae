/**
 * Reads networks in JSON: nodes and links (networkx, D3, Cytoscape, vis.js, JSON Graph), a list of
 * pairs or objects, a matrix, neighbour lists by name, and JSON Lines.
 */
import { isMapping, type Mapping } from "../../../shared/json.js";
import { endColumns } from "./columns.js";
import type { Attributes, EdgeCollector } from "./edge-collector.js";

export function readJson(text: string, collector: EdgeCollector): void {
  const content = parseDocument(text, collector);
  if (isMatrix(content)) {
    readMatrix(content, collector);
    return;
  }
  const graph = graphIn(content);
  if (graph["directed"] === true) collector.isDirected = true;
  const nodes = graph["nodes"] ?? graph["vertices"];
  if (Array.isArray(nodes) || isMapping(nodes)) {
    for (const [key, node] of Object.entries<unknown>(nodes)) {
      const attributes = isMapping(node) ? dataOf(node) : { id: node };
      collector.node(nameOf(attributes["id"] ?? attributes["name"] ?? key));
    }
  }
  const edges = graph["links"] ?? graph["edges"] ?? (Array.isArray(content) ? content : undefined);
  // Edges come in three forms: nodes that list their neighbours, a list of edges, or a map of names to neighbours.
  const nodesWithNeighbours = [nodes, edges].find(
    (list) => Array.isArray(list) && list.some(hasNeighbours),
  );
  if (nodesWithNeighbours !== undefined)
    readNodesWithNeighbours(nodesWithNeighbours as readonly unknown[], collector);
  else if (Array.isArray(edges)) for (const edge of edges) readEdge(edge, collector);
  else readNeighbours(adjacencyRows(graph, collector), collector);
}

type Matrix = readonly (readonly (number | null)[])[];

/** Whether this is a square matrix. 3 × 3 could be three weighted edges, so it must be symmetric with an empty diagonal. */
function isMatrix(content: unknown): content is Matrix {
  if (!Array.isArray(content) || content.length < 3) return false;
  const isRow = (row: unknown): boolean =>
    Array.isArray(row) &&
    row.length === content.length &&
    row.every((cell) => cell === null || typeof cell === "number");
  if (!content.every(isRow)) return false;
  const rows = content as Matrix;
  if (rows.length > 3) return true;
  const hasEmptyDiagonal = rows.every((row, node) => !row[node]);
  const isSymmetric = rows.every((row, node) =>
    row.every((cell, other) => cell === rows[other]![node]),
  );
  return hasEmptyDiagonal && isSymmetric;
}

function readMatrix(rows: Matrix, collector: EdgeCollector): void {
  rows.forEach((row, node) => {
    collector.node(`${node}`);
    row.forEach((latency, other) => {
      if (latency !== null && latency > 0) collector.edge(`${node}`, `${other}`, { latency });
    });
  });
}

/** Checks for an adjacency map such as { "a": ["b", "c"], "b": ["c"] }. At least half the neighbours must be keys. */
function adjacencyRows(
  graph: Mapping,
  collector: EdgeCollector,
): readonly (readonly [string, unknown])[] {
  const rows = Object.entries(graph);
  // The neighbours of all rows. "" marks a value that cannot name a neighbour.
  const neighbours = rows.flatMap(([, value]) => {
    if (Array.isArray(value)) return value.map(nameOf);
    return isMapping(value) ? Object.keys(value) : [""];
  });
  const neighboursWithRow = neighbours.filter((name) => Object.hasOwn(graph, name)).length;
  if (neighbours.includes("") || 2 * neighboursWithRow < neighbours.length) {
    throw collector.failure('has neither "links" nor "edges"');
  }
  return rows;
}

function parseDocument(text: string, collector: EdgeCollector): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    // Try JSON Lines: one object per line, as logs and databases write it.
    const lines = text.split("\n").filter((line) => line.trim() !== "");
    try {
      if (lines.length > 1) return lines.map((line) => JSON.parse(line) as unknown);
    } catch {
      // The error of the whole document is more useful.
    }
    throw collector.failure(`is not valid JSON: ${(error as Error).message.split("\n", 1)[0]!}`);
  }
}

/** The mapping with links or edges: the document, or its "graph", "elements" or "data". */
function graphIn(content: unknown): Mapping {
  if (!isMapping(content)) return {};
  const inner = [content, content["graph"], content["elements"], content["data"]];
  return inner.filter(isMapping).find((each) => "links" in each || "edges" in each) ?? content;
}

function readEdge(edge: unknown, collector: EdgeCollector): void {
  if (Array.isArray(edge)) {
    const [source, target, attributes] = edge as readonly unknown[];
    collector.edge(
      nameOf(source),
      nameOf(target),
      isMapping(attributes) ? attributes : { latency: attributes },
    );
    return;
  }
  const attributes = isMapping(edge) ? dataOf(edge) : {};
  const keys = Object.keys(attributes);
  const ends = endColumns(keys);
  // Cytoscape may list nodes among the edges.
  if (ends === undefined && "id" in attributes) return;
  const [from = "", to = ""] = (ends ?? []).map((end) => keys[end]!);
  const { [from]: source, [to]: target, ...rest } = attributes;
  collector.edge(nameOf(source), nameOf(target), rest);
}

const NEIGHBOURS = /^(neighbou?rs|peers|links|connections|connected_?to|adjacent|producers)$/i;

/** true for { "id": "a", "peers": ["b", "c"] }, as crawlers write nodes. */
function hasNeighbours(node: unknown): boolean {
  return isMapping(node) && Object.entries(node).some(([key, value]) => isNeighbours(key, value));
}

function isNeighbours(key: string, value: unknown): boolean {
  return NEIGHBOURS.test(key) && (Array.isArray(value) || isMapping(value));
}

function readNodesWithNeighbours(nodes: readonly unknown[], collector: EdgeCollector): void {
  const rows = nodes.filter(isMapping).map((node): [string, unknown] => {
    const neighbours = Object.entries(node).find(([key, value]) => isNeighbours(key, value))?.[1];
    return [nameOf(node), neighbours ?? []];
  });
  readNeighbours(rows, collector);
}

/** Names with their neighbours: "a": ["b", "c"], or with attributes of each edge: "a": { "b": 12.5 }. */
function readNeighbours(
  rows: readonly (readonly [string, unknown])[],
  collector: EdgeCollector,
): void {
  for (const [owner, neighbours] of rows) {
    const names = Array.isArray(neighbours) ? neighbours.map(nameOf) : [];
    if ((!Array.isArray(neighbours) && !isMapping(neighbours)) || names.includes("")) {
      throw collector.failure('has neither "links" nor "edges"');
    }
    collector.node(owner);
    for (const other of names) collector.edge(owner, other, {});
    if (!isMapping(neighbours)) continue;
    for (const [other, edge] of Object.entries(neighbours)) {
      collector.edge(owner, other, isMapping(edge) ? edge : { latency: edge });
    }
  }
}

/** Cytoscape stores the attributes of an element in "data". */
function dataOf(element: Mapping): Attributes {
  return isMapping(element["data"]) ? element["data"] : element;
}

/** The name of an endpoint. D3 stores the whole node object in its place. */
function nameOf(end: unknown): string {
  if (isMapping(end)) return nameOf(end["id"] ?? end["name"]);
  return typeof end === "string" || typeof end === "number" ? String(end) : "";
}
