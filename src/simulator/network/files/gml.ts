/**
 * Reads GML (Himsolt 1997): keys whose values are numbers, strings or bracketed lists. Nodes and edges are lists within
 * "graph":
 *
 *     graph [
 *       node [ id 1 label "Oslo" ]
 *       node [ id 2 ]
 *       edge [ source 1 target 2 latency 12.5 ]
 *     ]
 */
import type { EdgeCollector } from "./edge-collector.js";

/** Matches a bracket, a quoted string or a bare word, skipping # comments. */
const TOKEN = /\s*(?:#[^\n]*\n\s*)*(?:(\[)|(\])|"([^"]*)"|([^\s[\]"]+))/y;
/** A match of TOKEN. Exactly one of the four capture groups below is set. */
type Token = RegExpExecArray;
const OPENING = 1;
const CLOSING = 2;
const QUOTED = 3;
const WORD = 4;
/** The maximum nesting depth, which is slightly more than yEd's files need. */
const DEPTH_MAX = 32;

export function readGml(text: string, collector: EdgeCollector): void {
  // The scanner's `lastIndex` is the position in the text. When no token is left, `exec` resets it to 0.
  const scanner = new RegExp(TOKEN);
  const nextToken = (): Token | null => scanner.exec(text);
  const syntaxError = (): Error =>
    collector.failure(`is not valid GML near character ${scanner.lastIndex}`);

  /**
   * Reads pairs of a key and a value, up to a "]" or the last token. Nested lists are passed to `collect`.
   * @returns the other values; the last of duplicate keys wins
   */
  function readList(depth: number): Record<string, string> {
    const values: Record<string, string> = {};
    for (;;) {
      const key = nextToken();
      if (key === null && depth > 0) throw collector.failure('is not valid GML: a "]" is missing');
      if (key === null || closesList(key)) return values;
      const name = key[WORD]?.toLowerCase();
      const value = nextToken();
      const isValueMissing = value === null || closesList(value);
      if (name === undefined || isValueMissing || depth > DEPTH_MAX) throw syntaxError();
      if (opensList(value)) collect(name, readList(depth + 1));
      else values[name] = value[QUOTED] ?? value[WORD]!;
    }
  }

  /** Passes on what a finished list says about the graph. `name` is the key before the list. */
  function collect(name: string, values: Readonly<Record<string, string>>): void {
    if (name === "node") collector.node(values["id"] ?? "");
    if (name === "graph" && values["directed"] === "1") collector.isDirected = true;
    if (name !== "edge") return;
    const { source = "", target = "", ...attributes } = values;
    collector.edge(source, target, attributes);
  }

  readList(0);
  const stoppedAtStrayBracket = scanner.lastIndex > 0;
  if (stoppedAtStrayBracket && text.slice(scanner.lastIndex).trim() !== "") throw syntaxError();
}

function opensList(token: Token): boolean {
  return token[OPENING] !== undefined;
}

function closesList(token: Token): boolean {
  return token[CLOSING] !== undefined;
}
