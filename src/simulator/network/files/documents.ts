/**
 * Reads the network formats that must be parsed as a whole: GraphML, GEXF, GML, and the JSON of
 * networkx, D3, Cytoscape and others. Each reader passes edges and their attributes to one
 * collector.
 */
import { InputError } from "../../../shared/errors.js";
import { textOf } from "../../../shared/text/decode.js";
import { EdgeCollector } from "./edge-collector.js";
import type { FoundEdges } from "./edge-store.js";

export type DocumentKind = "xml" | "gml" | "json";

/** V8's maximum string length. */
const TEXT_BYTES_MAX = 2 ** 29 - 24;

/** Lines at the start of a file that begin with # or //. */
const LEADING_COMMENTS = /^(\s*(#|\/\/).*\n)+/;
const JSON_START = /^(\[|\{)/;
/** Matches `graph {` or `strict digraph name {`. */
const DOT_START = /^\s*(strict\s+)?(di)?graph\b[^[\n]*\{/i;
/** Matches `graph [`, after any key-value pairs such as `Creator "yEd"` or `Version 2.2`. */
const GML_START = /^\s*(\w+\s+("[^"]*"|[-\d.]+)\s+)*graph\s*\[/i;

/**
 * Detects the format from the start of a file. Returns undefined for line-based formats.
 * @param label the file's name in messages
 */
export function documentKind(head: string, label: string): DocumentKind | undefined {
  const withoutComments = head.replace(LEADING_COMMENTS, "").trimStart();
  if (withoutComments.startsWith("<")) return "xml";
  if (JSON_START.test(withoutComments)) return "json";
  if (DOT_START.test(withoutComments)) {
    throw new InputError(`${label} is a Graphviz DOT file; convert it to GML with gv2gml`);
  }
  return GML_START.test(withoutComments) ? "gml" : undefined;
}

/**
 * Reads the whole file into memory, and returns its edges.
 * @throws InputError if the document is malformed, is too long or has no edges
 */
export async function readDocument(
  kind: DocumentKind,
  chunks: AsyncIterable<Buffer>,
  label: string,
  wantsLatency: boolean,
): Promise<FoundEdges> {
  const loadReader = {
    xml: async () => (await import("./graph-xml.js")).readXml,
    gml: async () => (await import("./gml.js")).readGml,
    json: async () => (await import("./graph-json.js")).readJson,
  }[kind];
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    parts.push(chunk);
    bytes += chunk.length;
    if (bytes > TEXT_BYTES_MAX) {
      const limit = `${kind === "xml" ? "GraphML" : kind.toUpperCase()} files are limited to 512 MiB`;
      throw new InputError(
        `${label}: ${limit}; convert this file to an edge list, which has a higher limit`,
      );
    }
  }
  const collector = new EdgeCollector(label, wantsLatency);
  const reader = await loadReader();
  reader(textOf(Buffer.concat(parts), label), collector);
  return collector.finish();
}
