/** YAML and JSON, also Kubernetes and Compose files: keys, variables, commands, and configurations within strings. */
import { isAlias, isMap, isScalar, isSeq, parseAllDocuments, visit } from "yaml";
import type { Document, Node, Pair, Scalar, YAMLMap } from "yaml";
import { readCommand } from "./shell.js";
import { DEPTH_MAX, type Entry, type Sink, type Text } from "./text.js";

const COMMANDS = ["entrypoint", "command", "args"];
/** Aliases can multiply a small file. */
const NODES_MAX = 500_000;
/** kubectl keeps an older copy of the whole object among the annotations. */
const SKIPPED = ["annotations", "managedFields", "status"];
const VARIABLE = /^[A-Z][A-Z\d_]*$/;

/** @throws InputError with line and column. The messages of the parser quote the text, so they are not used. */
export function readYaml(source: Text, sink: Sink): void {
  const options = { prettyErrors: false, uniqueKeys: false, logLevel: "silent" } as const;
  for (const document of parseAllDocuments(source.text, options)) {
    const [broken] = document.errors;
    if (broken !== undefined) {
      const kind = /^\s*[{[]/.test(source.text) ? "JSON" : "YAML";
      const cause = broken.code.toLowerCase().replaceAll("_", " ").replace("char", "character");
      throw source.failure(`this is not valid ${kind} (${cause})`, broken.pos[0]);
    }
    new YamlReader(source, document).read(document.contents, [], sink.within("document"));
  }
}

class YamlReader {
  readonly #source: Text;
  readonly #anchored = new Map<unknown, Node | undefined>();
  #nodes = 0;
  #depth = 0;

  constructor(source: Text, document: Document) {
    this.#source = source;
    const anchors = new Map<string, Node>();
    visit(document, {
      Node: (_, node) => {
        if (isAlias(node)) this.#anchored.set(node, anchors.get(node.source));
        else if (node.anchor !== undefined) anchors.set(node.anchor, node);
      },
    });
  }

  read(given: unknown, path: readonly string[], sink: Sink): void {
    const node = this.#resolved(given);
    if (!isMap(node) && !isSeq(node)) return;
    this.#nested(node, () => {
      if (isMap(node)) this.#readMap(node, path, sink);
      else for (const item of node.items) this.read(item, path, sink);
    });
  }

  #nested<T>(node: Node, work: () => T): T {
    if (++this.#depth > DEPTH_MAX || this.#nodes > NODES_MAX) {
      throw this.#source.failure("aliases or blocks are nested too deeply", node.range?.[0]);
    }
    const result = work();
    this.#depth--;
    return result;
  }

  #resolved(node: unknown): unknown {
    this.#nodes++;
    if (!isAlias(node)) return node;
    const anchored = this.#anchored.get(node);
    if (anchored !== undefined) return anchored;
    throw this.#source.failure("this alias has no anchor above it", node.range?.[0]);
  }

  /** Merged keys come first, so that the mapping's own keys win. */
  #pairs(map: YAMLMap): (readonly [key: Text, value: unknown])[] {
    const isMerge = ({ key }: Pair): boolean => isScalar(key) && key.source === "<<";
    const merged = map.items.filter(isMerge).flatMap(({ value }) => {
      const bases = (isSeq(value) ? value.items : [value]).map((each) => this.#resolved(each));
      return bases
        .filter((base) => isMap(base))
        .reverse()
        .flatMap((base) => this.#nested(base, () => this.#pairs(base)));
    });
    const own = map.items.flatMap((pair) =>
      isScalar(pair.key) && !isMerge(pair)
        ? [[this.#textOf(pair.key), this.#resolved(pair.value)] as const]
        : [],
    );
    return [...merged, ...own];
  }

  #readMap(map: YAMLMap, path: readonly string[], outer: Sink): void {
    const pairs = this.#pairs(map);
    const fields = new Map(pairs.map(([key, value]) => [key.text, value]));
    const isContainer = path.length > 0 && ["image", ...COMMANDS].some((name) => fields.has(name));
    const sink = isContainer ? outer.within("member") : outer;
    this.#readNamed(fields, sink);
    const syntax = map.flow === true ? "json" : "yaml";
    for (const [key, node] of pairs) {
      if (SKIPPED.includes(key.text) || COMMANDS.includes(key.text)) continue;
      const origin = VARIABLE.test(key.text) ? "env" : "file";
      const entry = { path: [...path, key.text], origin, syntax, key } as const;
      if (isScalar(node)) {
        const value = this.#textOf(node);
        sink.add({ ...entry, value });
        if (key.text !== "image") sink.embedded(value);
        else {
          const name = value.text.replace(/.*\//, "").replace(/[:@].*/, "");
          sink.add({ ...entry, path: [name], origin: "program", value });
        }
      } else {
        sink.add({ ...entry, value: key.slice(0, 0), holds: "block" });
        if (/^(?:environment|extra\w*)$/.test(key.text)) readCommand(this.#words(node), sink);
        this.read(node, entry.path, sink);
      }
    }
    readCommand(
      COMMANDS.flatMap((name) => this.#words(fields.get(name))),
      sink,
    );
  }

  /** Reads an item with a name and a value, or with a reference to the entry of a ConfigMap. */
  #readNamed(fields: ReadonlyMap<string, unknown>, sink: Sink): void {
    const [name, own, from] = ["name", "value", "valueFrom"].map((field) => fields.get(field));
    const reference = isMap(from)
      ? (from.getIn(["configMapKeyRef", "key"], true) ?? name)
      : undefined;
    const given = own ?? reference;
    if (!isScalar(name) || !isScalar(given)) return;
    const [key, value] = [this.#textOf(name), this.#textOf(given)];
    const origin: Entry["origin"] = VARIABLE.test(key.text) ? "env" : "file";
    const entry = { path: [key.text], origin, syntax: "pair", key, value } as const;
    sink.add(own === undefined ? { ...entry, holds: "reference" } : entry);
  }

  #words(node: unknown): Text[] {
    const items = isSeq(node) ? node.items.map((item) => this.#resolved(item)) : [node];
    return items.filter((item) => isScalar(item)).map((item) => this.#textOf(item));
  }

  /** The content of a scalar. Its characters are in the same order in the file, between quotes, escapes and blanks. */
  #textOf({ source = "", range, type }: Scalar): Text {
    const [from, to] = range ?? [0, 0];
    const written = this.#source.text.slice(from, to);
    if (written === source) return this.#source.slice(from, to);
    const raw = type === "QUOTE_DOUBLE" ? written.replace(ESCAPE, unescaped) : written;
    let at = type?.startsWith("BLOCK") === true ? raw.indexOf("\n") : type === "PLAIN" ? 0 : 1;
    const indexes: number[] = [];
    for (let index = 0; index < source.length; index++) {
      const found = /\s/.test(source[index]!) ? -1 : raw.indexOf(source[index]!, at);
      indexes.push(from + (found < 0 ? at : found));
      if (found >= 0) at = found + 1;
    }
    return this.#source.pick(source, indexes, from);
  }
}

const ESCAPE = /\\(?:u\w{4}|x\w{2}|[^])/g;

/** The character of an escape, padded to the same length. */
function unescaped(escape: string): string {
  const code = escape.length > 2 ? String.fromCharCode(parseInt(escape.slice(2), 16)) : "";
  return (/["\\/]/.test(escape[1]!) ? escape[1]! : code).padStart(escape.length);
}
