/** Reads files and folders into entries: finds the syntax of each text, and follows includes. */
import { globSync, readdirSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { InputError } from "../../shared/errors.js";
import { pathLabel, readTextFile } from "../../shared/text/file.js";
import { readHcl } from "./hcl.js";
import { isPaste, readDirectives, readPaste } from "./redis.js";
import { readShell, readUnit } from "./shell.js";
import { Text, type Entry, type Sink, type SourceFile } from "./text.js";
import { readYaml } from "./yaml.js";

/** Kubernetes limits an object to about 1.5 MB, and a rendered chart has a few. */
export const CONFIG_BYTES_MAX = 2 ** 22;
const INCLUDES_MAX = 8;
const FILES_MAX = 1000;

/** In a folder, only the files of the first kind that it contains are read. */
const FOLDER_FILES = [
  /\.(?:hcl|json)$/,
  /^(?:redis|valkey|nodes)\.conf$|^cassandra\.yaml$/,
  /\.(?:conf|ya?ml|service|env)$/,
];

/** A string is read as a configuration only if it has one of these words. Others may be in any language. */
const MENTION =
  /\b(?:gossip_[lw]an|retry_join|bootstrap_expect|cluster-(?:enabled|node-timeout|message-gossip-perc)|heartbeat-interval|election-timeout|initial-cluster|listen-client-urls|pre-vote|ETCD_[A-Z_]+=|phi_convict_threshold|seed_provider|(?:redis|valkey)-server |consul agent|etcd\s+(?:\\\s+)?--)|"encrypt"|^\s*encrypt\s*=/im;

type Reader = (source: Text, sink: Sink) => void;

/** The first line that is not a comment selects the syntax. */
const SYNTAXES: readonly (readonly [first: RegExp, reader: Reader])[] = [
  [/^\[(?:Unit|Service|Install)\]|^(?:ExecStart|Environment)\w*=/, readUnit],
  // Packages of etcd have such headings in their env file.
  [/^\[[\w. -]+\]$/, readShell],
  [/^(?:[{[]|---|%YAML|- |["']?[^\s"'=]+["']?\s*:(?:\s|$))/, readYaml],
  [/^(?:\/[/*]|"?[a-z_]+"?(?:\s+=|=\s*(?:["[{]|true|false)|(?:\s+"[^"]*")*\s*\{))/, readHcl],
  [/^(?:\w+=|(?:export|set|exec|sudo|docker|if|cat|echo|\$) |-|\S*\/)|\s--?[a-z]|\\$/, readShell],
];

function readerOf(source: Text): Reader {
  const first = /^[^\S\n]*([^#;\s].*)/m.exec(source.text)?.[1]?.trim() ?? "";
  if (/^\s*#!/.test(source.text)) return readShell;
  const found = SYNTAXES.find(([form]) => form.test(first))?.[1];
  // A paste may begin with a title, or with the command line of redis-cli.
  const mayBePaste =
    found !== readYaml || !/^\s*(?:apiVersion|services):|^\s*\{/m.test(source.text);
  return mayBePaste && isPaste(source) ? readPaste : (found ?? readDirectives);
}

/** All that was found in the files of one command. */
export class Reading {
  readonly files: SourceFile[] = [];
  entries: Entry[] = [];
  /** Names of missing files that a command or a unit refers to. */
  readonly missing: Text[] = [];
  /** Real paths of the files that are being read, the outermost first. */
  readonly #open: string[] = [];
  readonly #seen = new Set<string>();
  #scopes = 0;

  /** Reads a file or a folder. Skips a file that an earlier one included. */
  readPath(path: string): void {
    const files = filesOf(path);
    if (files.length === 0) {
      throw new InputError(
        `${pathLabel(path)} has no file that ends in .hcl, .json, .conf, .yaml, .yml, .service or .env`,
      );
    }
    const dropIns = (file: string): string[] =>
      file.endsWith(".service") && kindOf(`${file}.d`) === "folder" ? filesOf(`${file}.d`) : [];
    for (const file of files.flatMap((each) => [each, ...dropIns(each)])) {
      if (!this.#seen.has(realPath(file))) this.#readFile(file, { member: 0, document: 0 });
    }
  }

  readText(path: string, text: string, scope: Scope = { member: 0, document: 0 }): void {
    // Text from a terminal has colour codes, and text from a web page has no-break spaces.
    const plain = stripVTControlCharacters(text).replaceAll("\u00a0", " ");
    const file = { path, text: plain, number: this.files.length + 1 };
    this.files.push(file);
    const source = Text.of(file);
    // An empty ExecStart in a drop-in removes the command of its unit.
    if (/^ExecStart=[ \t]*$/m.test(text)) {
      this.entries = this.entries.filter(({ origin }) => origin !== "flag");
    }
    readerOf(source)(source, this.#sink(scope));
  }

  #readFile(path: string, scope: Scope): void {
    if (this.files.length >= FILES_MAX) {
      throw new InputError(`${pathLabel(path)}: a configuration has at most ${FILES_MAX} files`);
    }
    const text = readTextFile(path, { bytesMax: CONFIG_BYTES_MAX });
    this.#seen.add(realPath(path));
    this.#open.push(realPath(path));
    this.readText(path, text, scope);
    this.#open.pop();
  }

  /** @param outer the string that is being read, within another file */
  #sink(scope: Scope, outer?: Text): Sink {
    return {
      add: (entry) => this.entries.push({ ...entry, ...scope }),
      within: (name) => this.#sink({ ...scope, [name]: ++this.#scopes }, outer),
      embedded: (text) => {
        const isNew = text.text.length < (outer?.text.length ?? Infinity);
        if (!isNew || !/[\s={]/.test(text.text) || !MENTION.test(text.text)) return;
        readerOf(text)(text, this.#sink(scope, text));
      },
      follow: (name, isNeeded) => this.#follow(name, isNeeded && scope.document === 0, scope),
    };
  }

  #follow(name: Text, isNeeded: boolean, scope: Scope): void {
    const path = name.plain.trim();
    const folder = dirname(name.file.path);
    // A path within a container means nothing on this machine.
    const asWritten = scope.document === 0 ? [path] : [];
    const places = isAbsolute(path)
      ? [join(folder, basename(path)), ...asWritten]
      : [join(folder, path), ...asWritten];
    const isPattern = /[*?]/.test(path);
    const found = places
      .map((place) => (isPattern ? globSync(place).sort() : kindOf(place) ? filesOf(place) : []))
      .find((files) => path !== "" && files.length > 0);
    if (found === undefined && isNeeded && !isPattern) {
      throw name.failure("the included file was not found; put it beside this one");
    }
    if (found === undefined) this.missing.push(name);
    for (const file of found ?? []) {
      if (this.#open.includes(realPath(file))) {
        if (isNeeded) throw name.failure("this include forms a loop");
      } else if (this.#open.length > INCLUDES_MAX) {
        throw name.failure(`includes are nested more than ${INCLUDES_MAX} deep`);
      } else this.#readFile(file, scope);
    }
  }
}

type Scope = Pick<Entry, "member" | "document">;

function kindOf(path: string): "folder" | "file" | undefined {
  try {
    const stats = statSync(path);
    return stats.isDirectory() ? "folder" : stats.isFile() ? "file" : undefined;
  } catch {
    return undefined;
  }
}

/** The files in alphabetical order, as Consul reads a folder. */
function filesOf(path: string): string[] {
  if (kindOf(path) !== "folder") return [path];
  const names = readdirSync(path)
    .filter((name) => !name.startsWith("._") && kindOf(join(path, name)) === "file")
    .sort();
  const kinds = FOLDER_FILES.map((form) => names.filter((name) => form.test(name)));
  return (kinds.find(({ length }) => length > 0) ?? []).map((name) => join(path, name));
}

function realPath(path: string): string {
  return kindOf(path) === "file" ? realpathSync(path) : path;
}
