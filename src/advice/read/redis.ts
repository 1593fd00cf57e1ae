/** Parses redis.conf, valkey.conf and pasted redis-cli output (CONFIG GET, CLUSTER INFO and CLUSTER NODES). */
import { posix } from "node:path";
import { printsNoKey } from "./templates.js";
import { MASK, Path, type Entry, type Sink, type Text } from "./text.js";

/** The names of the entries made from CLUSTER NODES lines. Such an entry's key is the node's id. */
export const MASTER = "cluster master";
export const REPLICA = "cluster replica";
/** Marks a line that is not a member: a pending handshake, or the old id of a replaced node. */
export const LEFTOVER = "cluster leftover";

/** The CLUSTER NODES entries. If a node is listed twice, the later line is used. */
export function nodeLines(entries: readonly Entry[]): Entry[] {
  const lines = entries.filter(({ name }) => [MASTER, REPLICA, LEFTOVER].includes(name));
  return [...new Map(lines.map((line) => [line.key.text, line])).values()];
}

/** One quoted or bare word. The capture group matches only an unclosed quote. */
const ARGUMENT = /"(?:[^"\\]|\\.)*"|'(?:\\'|[^'])*'|[^\s"']+|(\S)/g;
/** A line of CLUSTER NODES. Captures the node's id and its flags. */
const NODE_LINE = /^[ \t]*(?:\d+\) )?"?([0-9a-f]{40}) +\S+ +([a-z?,]+) .*/dgm;
/** A field of CLUSTER INFO. It may directly follow an escaped line end (\n). */
const INFO = /(?<!\w)(?:n(?<=\\n))?(cluster_known_nodes|cluster_size):(\d*)/dg;
const NAME = String.raw`(cluster-[\w-]+|hz)`;
const SET_COMMAND = new RegExp(String.raw`config set ${NAME} "?(\w+)"?\s+OK$`, "dgim");
/** The three formats of a CONFIG GET reply: a numbered list, a RESP3 map, and raw text. */
const GET_REPLIES = [
  String.raw`^[ \t]*\d+\) "?${NAME}"?[ \t]*\n\s*\d+\) "?([^"\s]*)`,
  String.raw`^[ \t]*\d+# "${NAME}" => "([^"\n]*)"`,
  String.raw`^[ \t]*"?${NAME}"?[ \t]*(?:\n|,)[ \t]*"?([^"\s]*)`,
].map((form) => new RegExp(form, "dgm"));
const GET_COMMAND = /config get .*/dgi;

/** Matches the start of a line that only the output of redis-cli has. */
export const PASTED_LINE =
  /^(?:\d+[)#] "|"?cluster-[\w-]+"?(?:,|$)|"?cluster_(?:state|size|known_nodes):\S|"?[0-9a-f]{40} |\S+> *(?:config|cluster) |\S*\$ .*-cli )/i;

/**
 * Reads the output of redis-cli, and the directives among it.
 * @throws InputError for a quote that is not closed, and for a name without its value
 */
export function readPaste(whole: Text, sink: Sink): void {
  // Comments, and later the lines that are not directives, are replaced by spaces so that all offsets stay valid.
  const text = whole.text.replace(/^[ \t]*#.*/gm, (line) => " ".repeat(line.length));
  const source = whole.masked(text);
  const unclosed = /^[ \t]*\d+\) (")[^"\n]*$/dm.exec(text);
  if (unclosed !== null) throw source.group(unclosed, 1).failure("this quote is not closed");
  const keyWithoutValue = /\) "(cluster-[\w-]+)"$/d.exec(text.trimEnd());
  if (keyWithoutValue !== null)
    throw source.group(keyWithoutValue, 1).failure("the text ends before this key's value");
  const directives = text.replace(/^(?![ \t]*(?:cluster-[\w-]+|hz|include) +\S).+/gim, (line) =>
    " ".repeat(line.length),
  );
  readDirectives(source.masked(directives), sink);
  for (const match of text.matchAll(GET_COMMAND)) sink.excuse(source.group(match, 0));
  const add = (name: string, match: RegExpMatchArray, unit: number): void => {
    const key = source.group(match, 1);
    const value = source.group(match, 2);
    sink.within({ unit }).add({ path: Path.of(name), origin: "file", syntax: "paste", key, value });
  };
  // Replies may come from different nodes, so each gets its own scope (`unit`) and overrides nothing. Only CONFIG SET
  // reuses the scope of the previous reply, and so overrides it.
  const units = new Map<string, number>();
  const matches = [...GET_REPLIES, SET_COMMAND, INFO].flatMap((form) =>
    [...text.matchAll(form)].map((match) => ({ match, isSet: form === SET_COMMAND })),
  );
  for (const { match, isSet } of matches.sort((a, b) => a.match.index - b.match.index)) {
    const name = match[1]!.toLowerCase();
    if (!isSet || !units.has(name)) units.set(name, sink.fresh());
    add(name, match, units.get(name)!);
  }
  for (const match of text.matchAll(NODE_LINE)) {
    const flags = match[2]!.split(",");
    const flagsText = source.group(match, 2);
    sink.excuse(flagsText);
    // The nofailover flag reveals the setting. A flag entry with an empty value means "true".
    if (flags.includes("slave") && flags.includes("nofailover")) {
      const entry = {
        path: Path.of("cluster-replica-no-failover"),
        origin: "flag",
        syntax: "paste",
      } as const;
      sink.add({ ...entry, key: flagsText, value: flagsText.slice(0, 0) });
    }
    // A master without slots has no vote, like a replica. A slot in brackets is only being moved.
    const hasVote = flags.includes("master") && /connected +\d/.test(match[0]);
    const isLeftover = /handshake|noaddr|master,fail(?:,|$)/.test(match[2]!);
    const kindWithoutVote = isLeftover ? LEFTOVER : REPLICA;
    add(hasVote ? MASTER : kindWithoutVote, match, sink.scope.unit);
  }
}

/** One directive per line. "#" begins a comment only at the start of a line. */
export function readDirectives(source: Text, sink: Sink): void {
  /** The working directory. `dir` changes it immediately, which affects later relative paths. */
  let folder = ".";
  for (const { 0: whole, 1: content, index } of source.text.matchAll(/^[^\S\n]*([^#\s].*)/gm)) {
    const line = source.slice(index + whole.length - content!.length, index + whole.length);
    const words: Text[] = [];
    ARGUMENT.lastIndex = 0;
    for (let match; (match = ARGUMENT.exec(line.text)) !== null;) {
      if (match[1] !== undefined) throw line.failure("this quote is not closed", match.index);
      const quoteChars = match[0][0] === '"' || match[0][0] === "'" ? 1 : 0;
      // Three words are enough to tell one argument from several.
      if (words.length < 3)
        words.push(line.slice(match.index + quoteChars, ARGUMENT.lastIndex - quoteChars));
    }
    const key = words[0]!;
    // `MASK` (\ue000) stands for the characters of a template tag.
    if (key.text.startsWith(MASK) && printsNoKey(line)) continue;
    const name = key.text.toLowerCase();
    // Keep multiple arguments together as one value, so that a numeric key rejects them.
    const value = words.length === 2 ? words[1]! : line.slice(line.text.search(/(?<=\s)\S|$/));
    const path = (): string =>
      posix.isAbsolute(value.plain) ? value.plain : posix.join(folder, value.plain);
    const isPlaceholder = name.startsWith(MASK) || name.startsWith("$");
    if (name === "dir") folder = path();
    if (name === "include") {
      const isRelativeToDir = folder !== "." && !/^[$\ue000]/.test(value.text);
      sink.refer({ kind: "include", name: value, ...(isRelativeToDir && { path: path() }) });
    } else if (isPlaceholder) sink.refer({ kind: "lines", name: key });
    else sink.add({ path: Path.of(name), origin: "file", syntax: "directive", key, value });
  }
}
