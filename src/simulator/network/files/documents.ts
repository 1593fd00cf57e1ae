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

/** Detects the format from the start of a file. Returns undefined for line-based formats. */
export function documentKind(head: string, label: string): DocumentKind | undefined {
  const withoutComments = head.replace(/^(\s*(#|\/\/).*\n)+/, "").trimStart();
  if (withoutComments.startsWith("<")) return "xml";
  if (/^(\[|\{)/.test(withoutComments)) return "json";
  if (/^\s*(strict\s+)?(di)?graph\b[^[\n]*\{/i.test(withoutComments)) {
    throw new InputError(`${label} is a Graphviz DOT file; convert it to GML with gv2gml`);
  }
  return /^\s*(\w+\s+("[^"]*"|[-\d.]+)\s+)*graph\s*\[/i.test(withoutComments) ? "gml" : undefined;
}

/** @throws InputError in one line when the document is broken, too long or without an edge */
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
      throw new InputError(`${label}: ${limit}; convert it to an edge list, which may be larger`);
    }
  }
  const collector = new EdgeCollector(label, wantsLatency);
  const reader = await loadReader();
  reader(textOf(Buffer.concat(parts)), collector);
  return collector.finish();
}
