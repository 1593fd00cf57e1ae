/** GML: keys with numbers, texts or lists in brackets (Himsolt 1997). Nodes and edges are lists within "graph". */
import type { EdgeCollector } from "./edge-collector.js";

/** A bracket, a text, or a word; a line that begins with # is a comment. */
const TOKEN = /\s*(?:#[^\n]*\n\s*)*(?:(\[)|(\])|"([^"]*)"|([^\s[\]"]+))/y;
/** Maximum depth of lists. Files of yEd need a little less. */
const DEPTH_MAX = 32;

export function readGml(text: string, collector: EdgeCollector): void {
  const token = new RegExp(TOKEN);
  const next = (): RegExpExecArray | null => token.exec(text);

  /** The values of a list; of equal keys the last is kept. Lists inside it are read and ignored. */
  function readList(depth: number): Record<string, string> {
    const values: Record<string, string> = {};
    for (let key = next(); key !== null && key[2] === undefined; key = next()) {
      const name = key[4]?.toLowerCase();
      const value = next();
      if (name === undefined || value === null || value[2] !== undefined || depth > DEPTH_MAX) {
        throw collector.failure(`is not valid GML near character ${token.lastIndex}`);
      }
      if (value[1] === undefined) values[name] = value[3] ?? value[4]!;
      else take(name, readList(depth + 1));
    }
    return values;
  }

  function take(name: string, values: Readonly<Record<string, string>>): void {
    if (name === "node") collector.node(values["id"] ?? "");
    if (name === "graph" && values["directed"] === "1") collector.isDirected = true;
    if (name !== "edge") return;
    const { source = "", target = "", ...attributes } = values;
    collector.edge(source, target, attributes);
  }

  readList(0);
  if (text.slice(token.lastIndex).trim() !== "" && token.lastIndex > 0) {
    throw collector.failure(`is not valid GML near character ${token.lastIndex}`);
  }
}
