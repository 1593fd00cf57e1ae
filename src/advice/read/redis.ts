/** redis.conf and valkey.conf, and pasted output of redis-cli: CONFIG GET, CLUSTER INFO and CLUSTER NODES. */
import type { Sink, Text } from "./text.js";

/** Paths of the entries for the lines of CLUSTER NODES. The key is the node's id. */
export const MASTER = "cluster master";
export const REPLICA = "cluster replica";

const ARGUMENT = /"((?:[^"\\]|\\.)*)"|'((?:\\'|[^'])*)'|([^\s"']+)|(\S)/dg;
const NODE_LINE = /^[ \t]*(?:\d+\) )?"?([0-9a-f]{40}) +\S+ +([a-z?,]+) .*/dgm;
const INFO = /(cluster_known_nodes|cluster_size):(\d*)/dg;
/** A name and its value: numbered and quoted, as a map of RESP3, bare, or in a command that was accepted. */
const SETTINGS = [
  /^[ \t]*\d+\) "?(cluster-[\w-]+)"?[ \t]*\n\s*\d+\) "?([^"\n]*?)"?[ \t]*$/dgm,
  /^[ \t]*\d+# "(cluster-[\w-]+)" => "([^"\n]*)"/dgm,
  /^[ \t]*"?(cluster-[\w-]+)"?[ \t]*(?:\n[ \t]*|,)"?([^"\n]*?)"?[ \t]*$/dgm,
  /config set (cluster-[\w-]+) "?(\d+)"?\s+OK$/dgim,
];

export function isPaste({ text }: Text): boolean {
  const forms =
    /^[ \t]*\d+[)#] "|^"?cluster-node-timeout"?(?:[ \t]*\n\s*|,)"?\d|^\S+> *(?:config|cluster) /im;
  return forms.test(text) || [NODE_LINE, INFO].some((form) => text.search(form) >= 0);
}

/** @throws InputError for a quote that is not closed, and for a name without its value */
export function readPaste(source: Text, sink: Sink): void {
  const { text } = source;
  const cut = /^[ \t]*\d+\) (")[^"\n]*$/dm.exec(text);
  if (cut !== null) throw source.group(cut, 1).failure("this quote is not closed");
  const last = /\) "(cluster-[\w-]+)"\s*$/d.exec(text);
  if (last !== null) throw source.group(last, 1).failure("the text ends before this key's value");
  const add = (name: string, match: RegExpMatchArray): void => {
    const [key, value] = [source.group(match, 1), source.group(match, 2)];
    sink.add({ path: [name], origin: "file", syntax: "paste", key, value });
  };
  const matches = [...SETTINGS, INFO].flatMap((form) => [...text.matchAll(form)]);
  for (const match of matches.sort((a, b) => a.index - b.index))
    add(match[1]!.toLowerCase(), match);
  for (const match of text.matchAll(NODE_LINE)) {
    const flags = match[2]!.split(",");
    if (flags.includes("handshake") || flags.includes("noaddr")) continue;
    // A master without slots has no vote, like a replica.
    const hasSlots = /connected +\[?\d/.test(match[0]);
    add(flags.includes("master") && hasSlots ? MASTER : REPLICA, match);
  }
}

/** One directive per line. "#" begins a comment only at the start of a line. */
export function readDirectives(source: Text, sink: Sink): void {
  for (const found of source.text.matchAll(/^[^\S\n]*([^#\s].*)/dgm)) {
    const line = source.group(found, 1);
    const [key, first, ...others] = [...line.text.matchAll(ARGUMENT)].map((match) => {
      if (match[4] !== undefined) throw line.failure("this quote is not closed", match.index);
      return line.group(
        match,
        [1, 2, 3].find((group) => match[group] !== undefined)!,
      );
    }) as [Text, ...Text[]];
    // Otherwise HCL or YAML below a title would be read as directives, and its keys would be lost.
    if (/^[\w-]+(?::\s|\s+=\s|\s*\{\s*$)/.test(line.text)) {
      throw line.failure("this line has a different syntax from the first line of the text");
    }
    const name = key.text.toLowerCase();
    // Several arguments are one value, which no key with a number accepts.
    const rest = line.slice(line.text.search(/(?<=\s)\S|$/));
    const value = first === undefined || others.length > 0 ? rest : first;
    if (name === "include") sink.follow(value, true);
    else sink.add({ path: [name], origin: "file", syntax: "directive", key, value });
  }
}
