/**
 * Reads GML (Himsolt 1997): keys whose values are numbers, strings or bracketed lists. Nodes and edges are lists within
 * "graph".
 */
import type { EdgeCollector } from "./edge-collector.js";

/** Matches a bracket, a quoted string or a bare word, skipping # comments. */
const TOKEN = /\s*(?:#[^\n]*\n\s*)*(?:(\[)|(\])|"([^"]*)"|([^\s[\]"]+))/y;
/** The capture groups of TOKEN. */
const OPENING = 1;
const CLOSING = 2;
const QUOTED = 3;
const WORD = 4;
/** The maximum nesting depth, which is slightly more than yEd's files need. */
const DEPTH_MAX = 32;

export function readGml(text: string, collector: EdgeCollector): void {
  const token = new RegExp(TOKEN);
  const next = (): RegExpExecArray | null => token.exec(text);

  /** Returns a list's scalar values; the last of duplicate keys wins. Nested lists are passed to `collect`. */
  function readList(depth: number): Record<string, string> {
    const values: Record<string, string> = {};
    for (let key = next(); key !== null && key[CLOSING] === undefined; key = next()) {
      const name = key[WORD]?.toLowerCase();
      const value = next();
      if (
        name === undefined ||
        value === null ||
        value[CLOSING] !== undefined ||
        depth > DEPTH_MAX
      ) {
        throw collector.failure(`is not valid GML near character ${token.lastIndex}`);
      }
      if (value[OPENING] === undefined) values[name] = value[QUOTED] ?? value[WORD]!;
      else collect(name, readList(depth + 1));
    }
    return values;
  }

  function collect(name: string, values: Readonly<Record<string, string>>): void {
    if (name === "node") collector.node(values["id"] ?? "");
    if (name === "graph" && values["directed"] === "1") collector.isDirected = true;
    if (name !== "edge") return;
    const { source = "", target = "", ...attributes } = values;
    collector.edge(source, target, attributes);
  }

  readList(0);
  // Text remains if a stray "]" ended the top level. At the end of the text, the failed match resets lastIndex to 0.
  if (text.slice(token.lastIndex).trim() !== "" && token.lastIndex > 0) {
    throw collector.failure(`is not valid GML near character ${token.lastIndex}`);
  }
}
