/**
 * Parses redis.conf, valkey.conf and pasted redis-cli output (CONFIG GET, CLUSTER INFO and CLUSTER NODES) into entries.
 */
import { posix } from "node:path";
import { printsNoKey } from "./templates.js";
import { MASK, Path, type Entry, type Sink, type Text } from "./text.js";

/** Each CLUSTER NODES line becomes an entry with one of these three names. Its `key` is the text of the node's id. */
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
/**
 * A line of CLUSTER NODES. Captures the node's id and its flags. The slots come last:
 *
 *     07c37dfe...dfd2ca 10.0.0.1:6379@16379 myself,master - 0 1426238317239 1 connected 0-5460
 */
const NODE_LINE = /^[ \t]*(?:\d+\) )?"?([0-9a-f]{40}) +\S+ +([a-z?,]+) .*/dgm;
/** The flags of a line of CLUSTER NODES that is a `LEFTOVER`, unless it is a master with slots. */
const LEFTOVER_FLAGS = /handshake|noaddr|master,fail(?:,|$)/;
/** The start of a word. In a quoted reply, a word may also start after a line break that is written as `\n`. */
const WORD_START = String.raw`(?<!\w)(?:n(?<=\\n))?`;
/** A field of CLUSTER INFO, such as `cluster_size:3`. Captures its name and its value. */
const INFO = new RegExp(String.raw`${WORD_START}(cluster_known_nodes|cluster_size):(\d*)`, "dg");
/** Captures the name of a key that matters to hearsay. */
const NAME = String.raw`(cluster-[\w-]+|hz)`;
const SET_COMMAND = new RegExp(String.raw`config set ${NAME} "?(\w+)"?\s+OK$`, "dgim");
/** The three formats of a CONFIG GET reply. Each captures a name and its value. */
const GET_REPLIES = [
  // A numbered list: `1) "hz"`, and `2) "10"` on the next line.
  String.raw`^[ \t]*\d+\) "?${NAME}"?[ \t]*\n\s*\d+\) "?([^"\s]*)`,
  // A RESP3 map: `1# "hz" => "10"`.
  String.raw`^[ \t]*\d+# "${NAME}" => "([^"\n]*)"`,
  // Raw text or CSV: `hz`, and `10` on the next line or after a comma.
  String.raw`^[ \t]*"?${NAME}"?[ \t]*(?:\n|,)[ \t]*"?([^"\s]*)`,
].map((form) => new RegExp(form, "dgm"));
const GET_COMMAND = /config get .*/dgi;

const COMMENT_LINE = /^[ \t]*#.*/gm;
/** Any line but a directive that matters to hearsay. A directive is a line of redis.conf, such as `hz 10`. */
const NON_DIRECTIVE_LINE = /^(?![ \t]*(?:cluster-[\w-]+|hz|include) +\S).+/gim;

const PASTED_LINE_STARTS = [
  /\d+[)#] "/, // CONFIG GET as a numbered list or a RESP3 map
  /"?cluster-[\w-]+"?(?:,|$)/, // CONFIG GET as raw text or CSV
  /"?cluster_(?:state|size|known_nodes):\S/, // CLUSTER INFO
  /"?[0-9a-f]{40} /, // CLUSTER NODES
  /\S+> *(?:config|cluster) /, // a command at the prompt of redis-cli
  /\S*\$ .*-cli /, // redis-cli at a shell prompt
].map(({ source }) => source);
/** Matches the start of a line that only a redis-cli session has. */
export const PASTED_LINE = new RegExp(`^(?:${PASTED_LINE_STARTS.join("|")})`, "i");

/**
 * Reads the output of redis-cli, and the directives among it.
 * @throws InputError for a quote that is not closed, and for a name without its value
 */
export function readPaste(paste: Text, sink: Sink): void {
  const source = blankOut(paste, COMMENT_LINE);
  checkNotCutOff(source);
  readDirectives(blankOut(source, NON_DIRECTIVE_LINE), sink);
  for (const match of source.text.matchAll(GET_COMMAND)) sink.excuse(source.group(match, 0));
  readReplies(source, sink);
  for (const match of source.text.matchAll(NODE_LINE)) readNodeLine(source, match, sink);
}

/** Replaces the matches by spaces, so that the remaining text keeps its positions. */
function blankOut(source: Text, pattern: RegExp): Text {
  return source.masked(source.text.replace(pattern, (line) => " ".repeat(line.length)));
}

/** Rejects a numbered list that was copied only in part. */
function checkNotCutOff(source: Text): void {
  const unclosed = /^[ \t]*\d+\) (")[^"\n]*$/dm.exec(source.text);
  if (unclosed !== null) throw source.group(unclosed, 1).failure("this quote is not closed");
  const keyWithoutValue = /\) "(cluster-[\w-]+)"$/d.exec(source.text.trimEnd());
  if (keyWithoutValue !== null)
    throw source.group(keyWithoutValue, 1).failure("the text ends before this key's value");
}

/** Reads the values that CONFIG GET, CONFIG SET and CLUSTER INFO show, in the order of the text. */
function readReplies(source: Text, sink: Sink): void {
  const replies = [...GET_REPLIES, SET_COMMAND, INFO].flatMap((form) =>
    [...source.text.matchAll(form)].map((match) => ({ match, isSet: form === SET_COMMAND })),
  );
  // Among entries with the same `unit` id, a later one overrides an earlier one. Replies may come from different
  // nodes, so each gets a fresh id. Only CONFIG SET reuses the id of the key's previous reply, and so overrides it.
  const lastUnitByName = new Map<string, number>();
  for (const { match, isSet } of replies.sort((a, b) => a.match.index - b.match.index)) {
    const name = match[1]!.toLowerCase();
    if (!isSet || !lastUnitByName.has(name)) lastUnitByName.set(name, sink.fresh());
    addPasted(name, source, match, sink.within({ unit: lastUnitByName.get(name)! }));
  }
}

function readNodeLine(source: Text, match: RegExpMatchArray, sink: Sink): void {
  const flagsText = source.group(match, 2);
  const flags = flagsText.text.split(",");
  sink.excuse(flagsText);
  if (flags.includes("slave") && flags.includes("nofailover")) {
    // This replica has cluster-replica-no-failover on. Report it as a command-line flag with no value, meaning "true".
    sink.add({
      path: Path.of("cluster-replica-no-failover"),
      origin: "flag",
      syntax: "paste",
      key: flagsText,
      value: flagsText.slice(0, 0),
    });
  }
  // A master without slots has no vote, so it counts as a replica. A slot in brackets is only being moved.
  const hasSlots = /connected +\d/.test(match[0]);
  let name = REPLICA;
  if (flags.includes("master") && hasSlots) name = MASTER;
  else if (LEFTOVER_FLAGS.test(flagsText.text)) name = LEFTOVER;
  addPasted(name, source, match, sink);
}

/** Adds an entry whose key and value are the two capture groups of `match`. */
function addPasted(name: string, source: Text, match: RegExpMatchArray, sink: Sink): void {
  const key = source.group(match, 1);
  const value = source.group(match, 2);
  sink.add({ path: Path.of(name), origin: "file", syntax: "paste", key, value });
}

/** Reads a redis.conf, which has one directive per line. "#" begins a comment only at the start of a line. */
export function readDirectives(source: Text, sink: Sink): void {
  // The directive `dir` changes the working directory at once, which affects later relative paths.
  let workingDir = ".";
  for (const match of source.text.matchAll(/^[^\S\n]*([^#\s].*)/gm)) {
    const lineEnd = match.index + match[0].length;
    const line = source.slice(lineEnd - match[1]!.length, lineEnd);
    const { key, value } = splitDirective(line);
    // A line of template control tags, such as {% endif %}, sets nothing. `MASK` replaces each character of a tag.
    if (key.text.startsWith(MASK) && printsNoKey(line)) continue;
    const name = key.text.toLowerCase();
    if (name === "dir") workingDir = pathFrom(workingDir, value.plain);
    if (name === "include") {
      const include = { kind: "include", name: value } as const;
      if (workingDir === "." || startsWithPlaceholder(value)) sink.refer(include);
      else sink.refer({ ...include, path: pathFrom(workingDir, value.plain) });
    } else if (startsWithPlaceholder(key)) {
      // The placeholder may expand to whole lines, which could set any key.
      sink.refer({ kind: "lines", name: key });
    } else {
      sink.add({ path: Path.of(name), origin: "file", syntax: "directive", key, value });
    }
  }
}

/** Splits a line into its first word and the rest. */
function splitDirective(line: Text): { key: Text; value: Text } {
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
  if (words.length === 2) return { key, value: words[1]! };
  // Several arguments stay together as one value, so that a numeric key rejects them.
  const secondWordOrEnd = line.text.search(/(?<=\s)\S|$/);
  return { key, value: line.slice(secondWordOrEnd) };
}

/** Whether the text starts with a template tag or a shell variable. */
function startsWithPlaceholder({ text }: Text): boolean {
  return text.startsWith(MASK) || text.startsWith("$");
}

function pathFrom(workingDir: string, path: string): string {
  return posix.isAbsolute(path) ? path : posix.join(workingDir, path);
}
