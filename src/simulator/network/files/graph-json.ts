/**
 * Reads networks in JSON or JSON Lines. These forms are accepted:
 *
 *     nodes and edges         { "nodes": [{ "id": "a" }, ...], "links": [{ "source": "a", "target": "b" }] }
 *     edges alone             [["a", "b", 12.5]] or [{ "from": "a", "to": "b" }]
 *     nodes with neighbours   [{ "id": "a", "peers": ["b", "c"] }]
 *     adjacency map           { "a": ["b", "c"], "b": ["c"] }
 *     matrix of latencies     [[0, 5, 7], [5, 0, 0], [7, 0, 0]]
 *
 * networkx, D3, Cytoscape, vis.js and JSON Graph write variants of the first form. A `Mapping` is a JSON object.
 */
import { firstLineOf } from "../../../shared/errors.js";
import { isMapping, type Mapping } from "../../../shared/json.js";
import { endColumns } from "./columns.js";
import type { Attributes, EdgeCollector } from "./edge-collector.js";

/** What `nameOf` returns for a value that cannot name a node. The collector refuses an edge with such an endpoint. */
const NO_NAME = "";

/** A node's name, and its neighbours as the file gives them. */
type Adjacency = readonly [name: string, neighbours: unknown];

export function readJson(text: string, collector: EdgeCollector): void {
  const content = parseDocument(text, collector);
  if (isMatrix(content)) {
    readMatrix(content, collector);
    return;
  }
  const graph = graphIn(content);
  if (graph["directed"] === true) collector.isDirected = true;
  const nodes = graph["nodes"] ?? graph["vertices"];
  readNodes(nodes, collector);
  if (Array.isArray(nodes) && nodes.some(hasNeighbours)) {
    readNodesWithNeighbours(nodes, collector);
    return;
  }
  const list = graph["links"] ?? graph["edges"] ?? content;
  if (!Array.isArray(list)) {
    checkIsAdjacencyMap(graph, collector);
    readNeighbours(Object.entries(graph), collector);
  } else if (list.some(hasNeighbours)) {
    readNodesWithNeighbours(list, collector);
  } else {
    for (const edge of list) readEdge(edge, collector);
  }
}

/** Reads an array or a mapping of nodes, if there is one. A node without an id or name is named by its index or key. */
function readNodes(nodes: unknown, collector: EdgeCollector): void {
  if (!Array.isArray(nodes) && !isMapping(nodes)) return;
  for (const [key, node] of Object.entries<unknown>(nodes)) {
    const attributes = isMapping(node) ? dataOf(node) : { id: node };
    collector.node(nameOf(attributes["id"] ?? attributes["name"] ?? key));
  }
}

type Matrix = readonly (readonly (number | null)[])[];

/** Whether this is a square matrix of numbers and nulls. */
function isMatrix(content: unknown): content is Matrix {
  if (!Array.isArray(content) || content.length < 3) return false;
  const isRow = (row: unknown): boolean =>
    Array.isArray(row) &&
    row.length === content.length &&
    row.every((cell) => cell === null || typeof cell === "number");
  if (!content.every(isRow)) return false;
  const rows = content as Matrix;
  if (rows.length > 3) return true;
  // Three rows of three numbers could also be three edges with latencies, so they need more evidence.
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

/** Tells an adjacency map from other JSON: its values list names, and at least half of those are also its keys. */
function checkIsAdjacencyMap(graph: Mapping, collector: EdgeCollector): void {
  const neighbours = Object.values(graph).flatMap((value) => {
    if (Array.isArray(value)) return value.map(nameOf);
    return isMapping(value) ? Object.keys(value) : [NO_NAME];
  });
  const neighboursThatAreKeys = neighbours.filter((name) => Object.hasOwn(graph, name)).length;
  if (neighbours.includes(NO_NAME) || 2 * neighboursThatAreKeys < neighbours.length) {
    throw collector.failure('has neither "links" nor "edges"');
  }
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
    throw collector.failure(`is not valid JSON: ${firstLineOf(error)}`);
  }
}

/** The mapping with links or edges: the document, or its "graph", "elements" or "data". */
function graphIn(content: unknown): Mapping {
  if (!isMapping(content)) return {};
  const inner = [content, content["graph"], content["elements"], content["data"]];
  return inner.filter(isMapping).find((each) => "links" in each || "edges" in each) ?? content;
}

/** Reads an object such as { "from": "a", "to": "b" }, or an array [source, target, attributes or latency]. */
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
  // The indices of the two keys that name the endpoints, such as "source" and "target".
  const ends = endColumns(keys);
  // Skip a node, which Cytoscape may list among the edges. The collector refuses anything else without endpoints.
  if (ends === undefined && "id" in attributes) return;
  const [sourceKey = "", targetKey = ""] = (ends ?? []).map((index) => keys[index]!);
  const { [sourceKey]: source, [targetKey]: target, ...rest } = attributes;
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
  const adjacencies = nodes.filter(isMapping).map((node): Adjacency => {
    const neighbours = Object.entries(node).find(([key, value]) => isNeighbours(key, value))?.[1];
    return [nameOf(node), neighbours ?? []];
  });
  readNeighbours(adjacencies, collector);
}

/** A node's neighbours are an array, ["b", "c"], or a mapping to each edge's latency or attributes, { "b": 12.5 }. */
function readNeighbours(adjacencies: readonly Adjacency[], collector: EdgeCollector): void {
  for (const [node, neighbours] of adjacencies) {
    if (isMapping(neighbours)) {
      collector.node(node);
      for (const [neighbour, edge] of Object.entries(neighbours)) {
        collector.edge(node, neighbour, isMapping(edge) ? edge : { latency: edge });
      }
    } else {
      const names = Array.isArray(neighbours) ? neighbours.map(nameOf) : undefined;
      if (names === undefined || names.includes(NO_NAME)) {
        throw collector.failure('has neither "links" nor "edges"');
      }
      collector.node(node);
      for (const neighbour of names) collector.edge(node, neighbour, {});
    }
  }
}

/** Cytoscape stores the attributes of an element in "data". */
function dataOf(element: Mapping): Attributes {
  return isMapping(element["data"]) ? element["data"] : element;
}

/** The name of a node that is given as a string, a number or a whole node object, as in D3's edges. */
function nameOf(node: unknown): string {
  if (isMapping(node)) return nameOf(node["id"] ?? node["name"]);
  return typeof node === "string" || typeof node === "number" ? String(node) : NO_NAME;
}
