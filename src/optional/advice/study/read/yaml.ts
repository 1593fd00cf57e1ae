/** Extracts keys, variables, commands and embedded configurations from YAML and JSON, including Kubernetes and Compose. */
import { Collection } from "../../../../shared/text/yaml-tree.js";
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

// A `Node` is a mapping or list (`Collection`), or a scalar (`Text`: a string that knows its position in the file).
//
// The reader reports what it finds to a `Sink`:
// - `add`: a key with its value.
// - `refer`: something outside the text that can set keys, such as an env file.
// - `excuse`: a text whose keys have no effect, such as a description.
// - `embedded`: a text that may be a configuration of its own, such as an entry of a ConfigMap.
//
// Each sink has a scope, a few ids that say where its keys apply. For example, `sink.within({ unit: sink.fresh() })`
// is a sink for a new "unit": a group of entries in which a later one overrides an earlier one, such as a command.

/** The fields that together make up the command line of a container. */
const COMMAND_FIELDS = ["entrypoint", "command", "args"];
/** The most nodes that aliases may add. Without aliases, a file has at most one node per two characters. */
const NODES_MAX = 500_000;
/** Fields in which Kubernetes keeps an older copy of the object. Keys in them have no effect. */
const OLD_COPY_FIELD = /last-applied-configuration$|^managedFields$/;
/** Kubernetes fields that yield no entries. */
const METADATA_FIELDS = ["annotations", "status"];
/** Fields in Ansible tasks and Helm charts that contain a description or a search pattern. */
const PROSE_FIELDS = [
  "description",
  "regexp",
  "search_string",
  "insertafter",
  "insertbefore",
  "msg",
];
/** Tags with which a later Compose file removes settings from an earlier one. */
const MERGE_TAG = /^[^#\n]*?:[ \t]+(!(?:reset|override))(?!\S)/dm;
const VARIABLE = /^[A-Z][A-Z\d_]*$/;

/** @throws InputError with line and column */
export function readYaml(source: Text, sink: Sink): void {
  const reader = new YamlReader(source);
  for (const [index, document] of documentsOf(source, (name) => sink.excuse(name)).entries()) {
    if (document instanceof Text) continue;
    // Each document gets its own id. Documents do not override each other, so only the first stays in the file's unit.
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

/** A key of a mapping, with its value. */
interface Pair {
  readonly key: Node;
  readonly value: Node;
}
type Pairs = readonly Pair[];

/** The pairs as they are written. In a mapping's `items`, each key is followed by its value. */
function writtenPairs({ items }: Collection<Text>): Pairs {
  const pairs: Pair[] = [];
  for (let at = 0; at < items.length; at += 2)
    pairs.push({ key: items[at]!, value: items[at + 1]! });
  return pairs;
}

/** The text of a pair's key, or undefined if the key is not a scalar. */
const nameOf = ({ key }: Pair): string | undefined => (key instanceof Text ? key.text : undefined);
const isMergePair = (pair: Pair): boolean => nameOf(pair) === "<<";

/** The last value of a key. */
function fieldOf(pairs: Pairs, name: string): Node | undefined {
  return pairs.findLast((pair) => nameOf(pair) === name)?.value;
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
    else this.#readList(node, path, sink);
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
    const written = writtenPairs(map);
    if (!written.some(isMergePair)) return written;
    // The value of "<<" is a mapping or a list of mappings. In a list the first one wins, so the list is reversed.
    const merged = written
      .filter(isMergePair)
      .flatMap(({ value }) => itemsOf(value).filter(isMap).reverse())
      .flatMap((base) => {
        this.#enter(base);
        const pairs = this.#pairs(base);
        this.#depth--;
        return pairs;
      });
    const own = written.filter((pair) => !isMergePair(pair));
    const ownNames = new Set(own.map(nameOf));
    // Drop a merged list or mapping if an own key replaces it, or else its inner keys would still be read as in effect.
    // A merged scalar can stay: the own entry comes later and overrides it, like any repeated key.
    const kept = merged.filter((pair) => pair.value instanceof Text || !ownNames.has(nameOf(pair)));
    return [...kept, ...own];
  }

  #readList(list: Collection<Text>, path: Path, sink: Sink): void {
    for (const item of list.items) {
      if (item instanceof Text || item.items.length === 0) continue;
      // kubectl prints several objects as one top-level list named "items".
      const isObject = path.length === 1 && path.name === "items";
      const document = isObject ? sink.fresh() : sink.scope.document;
      this.read(item, path, sink.within({ unit: sink.fresh(), document }));
    }
  }

  /** Narrows the scope if the mapping is a container or a conditional task, and then reads its contents. */
  #readMap(map: Collection<Text>, path: Path, outer: Sink): void {
    const pairs = this.#pairs(map);
    const has = (name: string): boolean => fieldOf(pairs, name) !== undefined;
    const isService = path.length === 2 && path.at(0) === "services";
    const hasCommand = COMMAND_FIELDS.some(has);
    const isContainer = isService || (path.length > 0 && (hasCommand || has("image")));

    let sink = outer;
    if (isContainer) {
      // `member` is the id of the container. Compose merges services with the same name across files, so `fresh`
      // returns the same id for the same name.
      const member = outer.fresh(isService ? `service ${path.name}` : undefined);
      const isInitContainer = path.name === "initContainers";
      sink = outer.within({ member, isHelper: isInitContainer });
    }
    // An Ansible task may be conditional, or may remove the line instead of adding it.
    // A scope's `branch` is the span of such text, whose keys are not certain to apply.
    if (has("when") || this.#scalarOf(map, "state")?.text === "absent") {
      const { file, start, end } = this.#spanOf(map);
      sink = sink.within({ branch: { file, start, end } });
    }

    // Some mappings mean something as a whole: a Compose file, one of its services, or an item with name and value.
    const isCompose = path.length === 0 && isMap(fieldOf(pairs, "services"));
    if (isCompose) this.#readCompose(pairs, sink);
    if (isService) this.#readService(map, path, sink);
    if (has("value") || has("valueFrom")) this.#readNamed(pairs, sink);

    // In any mapping, each pair is then read by itself. Only the fields of a command line are read together.
    const syntax = map.isFlow ? "json" : "yaml";
    for (const { key, value } of pairs) {
      if (!(key instanceof Text)) continue;
      const isComposeExtension = isCompose && key.text.startsWith("x-");
      if (COMMAND_FIELDS.includes(key.text) || isComposeExtension) continue;
      this.#readPair(path.below(key.text), syntax, key, value, sink);
    }
    // `#readService` has already read the command of a Compose service.
    if (hasCommand && !isService) {
      const commandLine = COMMAND_FIELDS.flatMap((name) => wordsOf(fieldOf(pairs, name)));
      readStart(commandLine, sink);
    }
  }

  #readPair(path: Path, syntax: RawEntry["syntax"], key: Text, node: Node, sink: Sink): void {
    const name = key.text;
    // k3s and RKE2 pass the items of etcd-arg to their embedded etcd as flags, so the items form a unit like a command.
    // "etcd-arg" replaces earlier lists, and "etcd-arg+" appends to them.
    if (name === "etcd-arg" || name === "etcd-arg+") {
      const replacingKey = name.endsWith("+") ? undefined : key;
      readEtcdArgs(wordsOf(node), replacingKey, sink.within({ unit: sink.fresh() }));
    }
    if (this.#excuseIfInert(path, syntax, name, node, sink)) return;

    const origin = VARIABLE.test(name) ? "env" : "file";
    if (node instanceof Text) {
      sink.add({ path, origin, syntax, key, value: node });
      followScalar(name, path, node, sink);
      return;
    }
    // A list or mapping is reported as a "block" with an empty value, followed by its contents.
    sink.add({ path, origin, syntax, key, value: key.slice(0, 0), holds: "block" });
    const listsVariablesOrFlags =
      !node.isMap && /^(?:environment|env|extra\w*|\w+Flags)$/.test(name);
    if (listsVariablesOrFlags) readCommand(wordsOf(node), sink);
    this.read(node, path, sink);
  }

  /**
   * Handles the fields that set nothing: Consul's free text, old copies, prose and metadata.
   * @returns whether the field is one of these
   */
  #excuseIfInert(
    path: Path,
    syntax: RawEntry["syntax"],
    name: string,
    node: Node,
    sink: Sink,
  ): boolean {
    // `#services` is filled only for Compose, whose "services" must not be taken for Consul's.
    const mayBeConsulJson = syntax === "json" && this.#services.size === 0;
    // `tail(3)` joins the last three names of the path with dots.
    if (mayBeConsulJson && FREE_FIELD.test(path.tail(3))) {
      sink.excuse(this.#spanOf(node), UNINTERPRETED);
      return true;
    }
    if (OLD_COPY_FIELD.test(name) || (PROSE_FIELDS.includes(name) && node instanceof Text)) {
      sink.excuse(this.#spanOf(node));
      return true;
    }
    if (METADATA_FIELDS.includes(name)) {
      for (const { key, value } of this.#pairs(node)) {
        if (key instanceof Text && OLD_COPY_FIELD.test(key.text)) sink.excuse(this.#spanOf(value));
      }
      return true;
    }
    return false;
  }

  /** Reads the top level of a Compose file, and fills `#services`. */
  #readCompose(pairs: Pairs, sink: Sink): void {
    const tag = this.#mergeTag;
    if (tag !== null) {
      const problem = "this tag is not supported; pass the output of docker compose config";
      throw this.#source.group(tag, 1).failure(problem);
    }
    // Compose reads .env without being told to, so the first key stands in as the place of the reference.
    sink.refer({ kind: "interpolation", name: this.#spanOf(pairs[0]!.key), path: ".env" });
    for (const { key, value } of this.#pairs(fieldOf(pairs, "services"))) {
      this.#services.set(this.#spanOf(key).text, value);
    }
    for (const pair of pairs) {
      if (this.#spanOf(pair.key).text.startsWith("x-")) this.#excuseExtension(pair, sink);
    }
  }

  /** Compose ignores x- extensions, so their keys have no effect unless an alias pulls them into a service. */
  #excuseExtension({ key, value }: Pair, sink: Sink): void {
    sink.excuse(this.#spanOf(key));
    if (!isMap(value) || value.isAliased) return;
    for (const inner of writtenPairs(value)) this.#excuseExtension(inner, sink);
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
      // A string of flags is split into words. Any other string, or one after "sh -c", stays whole as a script.
      const isFlags =
        node instanceof Text && node.text.startsWith("-") && !previousWord.endsWith("-c");
      const words = isFlags ? wordsIn(node) : wordsOf(node).filter(({ text }) => text !== "");
      // The sink parses this part last, because a later file may replace it.
      // It comes from the Compose file, and not from the Dockerfile of the image.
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

  /** The text that a node covers in the file. */
  #spanOf(node: Node): Text {
    return node instanceof Text ? node : this.#source.slice(node.from, node.to);
  }

  /**
   * Reads an item that gives a key by `name`, such as a variable of a Kubernetes container:
   * - `{ name: A, value: 1 }` sets A to the literal 1.
   * - `{ name: A, valueFrom: { configMapKeyRef: { key: B } } }` makes A a reference to B.
   * - Any other `valueFrom`, such as a Secret, makes A a reference to its own name.
   */
  #readNamed(pairs: Pairs, sink: Sink): void {
    const [key, literal, valueFrom] = ["name", "value", "valueFrom"].map((name) =>
      fieldOf(pairs, name),
    );
    const referencedKey = isMap(valueFrom)
      ? (this.#scalarOf(fieldOf(this.#pairs(valueFrom), "configMapKeyRef"), "key") ?? key)
      : undefined;
    const value = literal ?? referencedKey;
    if (!(key instanceof Text && value instanceof Text)) return;
    const origin = VARIABLE.test(key.text) ? "env" : "file";
    const holds = literal === undefined ? "reference" : undefined;
    sink.add({ path: Path.of(key.text), origin, syntax: "pair", key, value, holds });
  }
}
