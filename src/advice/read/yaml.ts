/** Extracts keys, variables, commands and embedded configurations from YAML and JSON, including Kubernetes and Compose. */
import { Collection } from "../../shared/text/yaml-tree.js";
import {
  IMAGE_PATH,
  readCommand,
  readEtcdArgs,
  readImage,
  readMount,
  readStart,
} from "./command.js";
import { FREE_FIELD, UNINTERPRETED } from "./recognize.js";
import { wordsIn } from "./shell.js";
import { DEPTH_MAX, Path, Text, type RawEntry, type Sink } from "./text.js";
import { documentsOf, type Node } from "./yaml-tree.js";

// Findings go to a `Sink`: `add` reports an entry, `refer` something outside the text that can set keys, and `excuse`
// a text whose keys have no effect. `within` opens a nested scope, and `fresh` allocates an id for it. A scope has:
// - `document`: the id of the YAML document or Kubernetes object.
// - `member`: the id of the container or Compose service.
// - `unit`: the id of a group of entries in which a later one overrides an earlier one, such as a file or a command.
// - `branch`: the span of the enclosing text, if that text applies only under a condition.

const COMMANDS = ["entrypoint", "command", "args"];
/** Limits alias expansion. Without aliases, a file has at most one node per two characters. */
const NODES_MAX = 500_000;
/** Fields in which Kubernetes keeps an older copy of the object. Keys in them have no effect. */
const COPY = /last-applied-configuration$|^managedFields$/;
/** Kubernetes fields that yield no entries. */
const SKIPPED = ["annotations", "status"];
/** Fields in Ansible tasks and Helm charts that contain a description or a search pattern. */
const PROSE = ["description", "regexp", "search_string", "insertafter", "insertbefore", "msg"];
/** Tags with which a later Compose file removes settings from an earlier one. */
const MERGE_TAG = /^[^#\n]*?:[ \t]+(!(?:reset|override))(?!\S)/dm;
const VARIABLE = /^[A-Z][A-Z\d_]*$/;

/** @throws InputError with line and column */
export function readYaml(source: Text, sink: Sink): void {
  const reader = new YamlReader(source);
  for (const [index, document] of documentsOf(source, (name) => sink.excuse(name)).entries()) {
    if (document instanceof Text) continue;
    // Documents do not override each other, so only the first one stays in the file's unit.
    const unit = index > 0 ? sink.fresh() : sink.scope.unit;
    reader.read(document, Path.TOP, sink.within({ document: sink.fresh(), unit }));
  }
}

const isMap = (node: Node | undefined): node is Collection<Text> & { isMap: true } =>
  node instanceof Collection && node.isMap;
const isList = (node: Node | undefined): node is Collection<Text> & { isMap: false } =>
  node instanceof Collection && !node.isMap;
const itemsOf = (node: Node | undefined): readonly Node[] =>
  isList(node) ? node.items : node === undefined ? [] : [node];
const wordsOf = (node: Node | undefined): Text[] =>
  itemsOf(node).filter((item) => item instanceof Text);

/** A mapping as a flat list: each key is at an even index, and its value at the next. */
type Pairs = readonly Node[];

/** The last value of a key. */
function fieldOf(pairs: Pairs, name: string): Node | undefined {
  for (let at = pairs.length - 2; at >= 0; at -= 2) {
    const key = pairs[at];
    if (key instanceof Text && key.text === name) return pairs[at + 1];
  }
  return undefined;
}

/**
 * Reports what a key's scalar value stands for: an image, a ConfigMap or Secret, a mount, or else a text that may be a
 * configuration of its own. The value of etcd-arg is left out, because `#readPair` has already read it as an etcd flag.
 */
function followScalar(name: string, path: Path, value: Text, sink: Sink): void {
  if (name === "image") readImage(value, sink);
  else if (name === "name" && /^(?:configMap|secret)Ref$/.test(path.at(-2) ?? "")) {
    sink.refer({ kind: "object", name: value });
  } else if (name === "mountPath" && IMAGE_PATH.test(value.text)) {
    sink.refer({ kind: "mounted", name: value });
  } else if (name === "name" && /\s/.test(value.text)) {
    // A name of several words is prose, such as the title of an Ansible task.
    sink.excuse(value);
  } else if (!name.startsWith("etcd-arg")) sink.embedded(value);
}

class YamlReader {
  readonly #source: Text;
  /** The services of the Compose file that is being read. */
  readonly #services = new Map<string, Node>();
  readonly #mergeTag: RegExpExecArray | null;
  #nodeCount = 0;
  #depth = 0;

  constructor(source: Text) {
    this.#source = source;
    this.#mergeTag = source.text.includes("!") ? MERGE_TAG.exec(source.text) : null;
  }

  read(node: Collection<Text>, path: Path, sink: Sink): void {
    this.#enter(node);
    if (node.isMap) this.#readMap(node, path, sink);
    else {
      for (const item of node.items) {
        if (item instanceof Text || item.items.length === 0) continue;
        // kubectl prints several objects as one list.
        const isObject = path.length === 1 && path.name === "items";
        const document = isObject ? sink.fresh() : sink.scope.document;
        this.read(item, path, sink.within({ unit: sink.fresh(), document }));
      }
    }
    this.#depth--;
  }

  /** Counts a collection against the size and depth limits. The caller must decrement `#depth` when it is done. */
  #enter({ items, from }: Collection<Text>): void {
    this.#nodeCount += items.length;
    if (++this.#depth > DEPTH_MAX || this.#nodeCount > NODES_MAX + this.#source.text.length / 2) {
      throw this.#source.failure("aliases or blocks are nested too deeply", from);
    }
  }

  /** A mapping's pairs, with merge keys ("<<") expanded. Merged pairs come first, so that its own keys win. */
  #pairs(map: Node | undefined): Pairs {
    if (!isMap(map)) return [];
    const { items } = map;
    if (fieldOf(items, "<<") === undefined) return items;
    // The key of the pair to which index `at` belongs: `at` itself if it is even, otherwise the index before it.
    // A filter on `keyAt` therefore keeps or drops a key together with its value.
    const keyAt = (pairs: Pairs, at: number): string | undefined =>
      (pairs[at - (at % 2)] as Partial<Text>).text;
    // The value of "<<" is a mapping or a list of mappings. In a list the first one wins, so the list is reversed.
    const merged = items
      .filter((_, at) => at % 2 === 1 && keyAt(items, at) === "<<")
      .flatMap((value) => itemsOf(value).filter(isMap).reverse())
      .flatMap((base) => {
        this.#enter(base);
        const pairs = this.#pairs(base);
        this.#depth--;
        return pairs;
      });
    const ownPairs = items.filter((_, at) => keyAt(items, at) !== "<<");
    // Drop a merged list or mapping if an own key replaces it, or else its inner keys would still be read as in effect.
    // A merged scalar can stay: the own entry comes later and overrides it, like any repeated key.
    const names = new Set(ownPairs.map((_, at) => keyAt(ownPairs, at)));
    const survivesOwnKeys = (at: number): boolean => {
      // The value of the pair to which index `at` belongs.
      const value = merged[at % 2 === 0 ? at + 1 : at];
      return value instanceof Text || !names.has(keyAt(merged, at));
    };
    return [...merged.filter((_, at) => survivesOwnKeys(at)), ...ownPairs];
  }

  #readMap(map: Collection<Text>, path: Path, outer: Sink): void {
    const pairs = this.#pairs(map);
    const has = (name: string): boolean => fieldOf(pairs, name) !== undefined;
    const isService = path.length === 2 && path.at(0) === "services";
    const hasCommand = COMMANDS.some(has);
    let sink = outer;
    const isContainer = isService || (path.length > 0 && (hasCommand || has("image")));
    if (isContainer) {
      // Compose merges services with the same name across files, so they share an id.
      const member = outer.fresh(isService ? `service ${path.name}` : undefined);
      sink = outer.within({ member, isHelper: path.name === "initContainers" });
    }
    // An Ansible task may be conditional, or may remove the line instead of adding it.
    if (has("when") || this.#scalarOf(map, "state")?.text === "absent") {
      const { file, start, end } = this.#spanOf(map);
      sink = sink.within({ branch: { file, start, end } });
    }
    const isCompose = path.length === 0 && isMap(fieldOf(pairs, "services"));
    if (isCompose) this.#readCompose(pairs, sink);
    if (isService) this.#readService(map, path, sink);
    if (has("value") || has("valueFrom")) this.#readNamed(pairs, sink);
    const syntax = map.isFlow ? "json" : "yaml";
    for (let at = 0; at < pairs.length; at += 2) {
      const key = pairs[at];
      if (!(key instanceof Text)) continue;
      if (COMMANDS.includes(key.text) || (isCompose && key.text.startsWith("x-"))) continue;
      this.#readPair(path.below(key.text), syntax, key, pairs[at + 1]!, sink);
    }
    if (!hasCommand || isService) return;
    readStart(
      COMMANDS.flatMap((name) => wordsOf(fieldOf(pairs, name))),
      sink,
    );
  }

  #readPair(path: Path, syntax: RawEntry["syntax"], key: Text, node: Node, sink: Sink): void {
    const name = key.text;
    const origin = VARIABLE.test(name) ? "env" : "file";
    // k3s and RKE2 pass the items of etcd-arg to their embedded etcd as flags, so the items form a unit like a command.
    // The plain key replaces earlier lists, and is passed on to mark that. With the suffix "+", it appends to them.
    if (name === "etcd-arg" || name === "etcd-arg+") {
      readEtcdArgs(
        wordsOf(node),
        name.endsWith("+") ? undefined : key,
        sink.within({ unit: sink.fresh() }),
      );
    }
    // First come the fields that set nothing: Consul's free text (not in a Compose file), copies, prose and metadata.
    if (syntax === "json" && this.#services.size === 0 && FREE_FIELD.test(path.tail(3)))
      sink.excuse(this.#spanOf(node), UNINTERPRETED);
    else if (COPY.test(name) || (PROSE.includes(name) && node instanceof Text))
      sink.excuse(this.#spanOf(node));
    else if (SKIPPED.includes(name)) {
      const pairs = this.#pairs(node);
      for (const [at, inner] of pairs.entries()) {
        if (at % 2 === 0 && inner instanceof Text && COPY.test(inner.text))
          sink.excuse(this.#spanOf(pairs[at + 1]!));
      }
    } else if (node instanceof Text) {
      sink.add({ path, origin, syntax, key, value: node });
      followScalar(name, path, node, sink);
    } else {
      sink.add({ path, origin, syntax, key, value: key.slice(0, 0), holds: "block" });
      const listsVariablesOrFlags =
        !node.isMap && /^(?:environment|env|extra\w*|\w+Flags)$/.test(name);
      if (listsVariablesOrFlags) readCommand(wordsOf(node), sink);
      this.read(node, path, sink);
    }
  }

  #readCompose(pairs: Pairs, sink: Sink): void {
    const tag = this.#mergeTag;
    if (tag !== null) {
      const problem = "this tag is not supported; pass the output of docker compose config";
      throw this.#source.group(tag, 1).failure(problem);
    }
    sink.refer({ kind: "interpolation", name: this.#spanOf(pairs[0]!), path: ".env" });
    const services = this.#pairs(fieldOf(pairs, "services"));
    for (let at = 0; at < services.length; at += 2) {
      this.#services.set(this.#spanOf(services[at]!).text, services[at + 1]!);
    }
    // Compose ignores x- extensions, so their keys have no effect unless an alias pulls them into a service.
    const excuseKeys = (node: Node | undefined): void => {
      if (!isMap(node) || node.isAliased) return;
      for (const [at, item] of node.items.entries()) {
        if (at % 2 === 0) sink.excuse(this.#spanOf(item));
        else excuseKeys(item);
      }
    };
    for (let at = 0; at < pairs.length; at += 2) {
      if (!this.#spanOf(pairs[at]!).text.startsWith("x-")) continue;
      sink.excuse(this.#spanOf(pairs[at]!));
      excuseKeys(pairs[at + 1]);
    }
  }

  /** Reads a Compose service: the service that it extends in the same file, its files, and its command. */
  #readService(map: Collection<Text>, path: Path, sink: Sink): void {
    const pairs = this.#pairs(map);
    const extended = fieldOf(pairs, "extends");
    const name = extended instanceof Text ? extended : this.#scalarOf(extended, "service");
    const extendsInSameFile = name !== undefined && !this.#scalarOf(extended, "file");
    const base = extendsInSameFile ? this.#services.get(name.text) : undefined;
    if (isMap(base)) this.read(base, path, sink);
    this.#readFiles(pairs, sink);
    let previousWord = "";
    for (const part of ["entrypoint", "command"] as const) {
      const node = fieldOf(pairs, part);
      if (node === undefined) continue;
      // A string of flags is appended to the entrypoint. Other strings are parsed as a script.
      const isFlags =
        node instanceof Text && node.text.startsWith("-") && !previousWord.endsWith("-c");
      const words = isFlags ? wordsIn(node) : wordsOf(node).filter(({ text }) => text !== "");
      sink.start({ part, words, isOfImage: false });
      previousWord = words.at(-1)?.text ?? "";
    }
  }

  /** The files that a service of Compose builds, mounts, or takes its variables from. */
  #readFiles(pairs: Pairs, sink: Sink): void {
    // Compose accepts either a mapping or, as a short form, a plain string.
    const field = (node: Node | undefined, name: string): Text | undefined =>
      isMap(node) ? this.#scalarOf(node, name) : wordsOf(node)[0];
    const build = fieldOf(pairs, "build");
    const context = field(build, "context");
    if (context !== undefined) {
      const path = `${context.plain}/${this.#scalarOf(build, "dockerfile")?.plain ?? "Dockerfile"}`;
      sink.refer({ kind: "script", name: context, path });
    }
    for (const item of itemsOf(fieldOf(pairs, "env_file"))) {
      const name = field(item, "path");
      const isOptional = this.#scalarOf(item, "required")?.text === "false";
      if (name !== undefined) sink.refer({ kind: "variables", name, isOptional });
    }
    for (const item of itemsOf(fieldOf(pairs, "volumes"))) {
      const source = field(item, "source");
      const target = field(item, "target");
      if (source === undefined || target === undefined) continue;
      if (!isMap(item)) readMount(source, sink);
      else if (this.#scalarOf(item, "type")?.text === "bind") sink.mount(source, target.text);
    }
  }

  /** The scalar of a key in a mapping. */
  #scalarOf(map: Node | undefined, name: string): Text | undefined {
    const node = fieldOf(this.#pairs(map), name);
    return node instanceof Text ? node : undefined;
  }

  #spanOf(node: Node): Text {
    return node instanceof Text ? node : this.#source.slice(node.from, node.to);
  }

  /** Reads an item with a name and a value, or with a reference to the entry of a ConfigMap. */
  #readNamed(pairs: Pairs, sink: Sink): void {
    const [key, literal, valueFrom] = ["name", "value", "valueFrom"].map((name) =>
      fieldOf(pairs, name),
    );
    const reference = isMap(valueFrom)
      ? (this.#scalarOf(fieldOf(this.#pairs(valueFrom), "configMapKeyRef"), "key") ?? key)
      : undefined;
    const value = literal ?? reference;
    if (!(key instanceof Text && value instanceof Text)) return;
    const origin = VARIABLE.test(key.text) ? "env" : "file";
    const holds = literal === undefined ? "reference" : undefined;
    sink.add({ path: Path.of(key.text), origin, syntax: "pair", key, value, holds });
  }
}
