/**
 * Parses the user's files and folders into entries. It follows references to other files, and records whatever it
 * cannot read as a `Gap`. To "load" a file is to fetch its text; to "read" it is to parse that text.
 */
import { dirname, isAbsolute, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { InputError } from "../../../../shared/errors.js";
import { isFile, isFolder } from "../../../../shared/paths.js";
import { pathLabel, readTextFile } from "../../../../shared/text/file.js";
import { IMAGE_PATH, readStart } from "./command.js";
import { findOutsideComments } from "./comments.js";
import { dropInsOf, filesBelow, filesIn, locate, realPath, type Mount } from "./locate.js";
import { MENTION } from "./recognize.js";
import { readShell } from "./shell.js";
import { attempt, Collector, type Excuse, type Item } from "./sink.js";
import { readerOf } from "./syntax.js";
import { Template } from "./templates.js";
import { SourceFile, Text } from "./text.js";
import type { Entry, Note, Reader, Reference, Scope, Start } from "./text.js";
import { Variables } from "./values.js";

/** Kubernetes limits an object to about 1.5 MB, and a rendered chart contains several objects. */
export const CONFIG_BYTES_MAX = 2 ** 22;
const LIMITS = { bytesMax: CONFIG_BYTES_MAX };
/** The limit on the total input size. A file counts once per container that reads it. */
const CHARS_MAX = 8 * CONFIG_BYTES_MAX;
/** Added to the total for each read, so that the size limit also bounds the number of tiny files read. */
const CHARS_PER_READ = 1000;
const INCLUDES_MAX = 8;
const FILES_MAX = 1000;
/** The pseudo file name for text that comes from --env. */
export const GIVEN = "--env";

export const EXTENSIONS = "hcl|json|conf|cfg|ya?ml|service|env|sh|options|nomad|j2|tpl|tmpl|erb";
/** The files that are read from a folder. */
const CONFIG_FILE = new RegExp(`\\.(?:${EXTENSIONS})$|^Dockerfile$|^(?:etcd|consul|cassandra)$`);
/** The files that `findUnread` searches. */
const SEARCHED = new RegExp(`\\.(?:${EXTENSIONS}|tf|tfvars|tftpl|toml)$`);
/** Matches hearsay's own records. They mention the keys too, so the search skips them. */
const RECORD = /^\{\s*"schema":\s*"hearsay\./;
const CONSUL_FILE = /\.(?:hcl|json)$/;
/** Matches Compose's `services` mapping, but not the `services` list of Travis and GitLab files. */
const SERVICES = /^services:[ \t]*(?:#.*)?$(?!(?:\s|#.*$)*-)/m;
/** Lines of a server's own file. Redis, etcd and Cassandra read one such file, and never merge two. */
const NODE_FILE_LINE =
  /^(?:(?:cluster-[\w-]+|include)[ \t]+[^\s:=]|(?:election-timeout|heartbeat-interval|initial-cluster|phi_convict_threshold|seed_provider):)/im;
const COMPOSE_OVERRIDE = /compose\.override\.ya?ml$/;
const STAND_IN_NOTE =
  "Instead of this path, hearsay read the file of the same name in the configuration's folder.";
const RELATIVE_PATH_NOTE =
  "Redis resolves this path from its working directory. hearsay cannot see that directory, and assumes that the file it found is the same one.";

/** Something that may set keys, and that was not read. */
export interface Gap extends Scope {
  /** "syntax" marks a file that could not be parsed. */
  readonly kind: Reference["kind"] | "syntax";
  /** The text that refers to it. */
  readonly name: Text;
  /** The path, with its placeholders filled. */
  readonly path?: string | undefined;
  readonly failure?: InputError;
}

/** The outermost scope: outside any container, YAML document or command. */
export const TOP: Scope = { member: 0, document: 0, unit: 0 };

/** What a container runs when it starts: its entrypoint, followed by its command. */
interface ContainerStart {
  readonly entrypoint?: Start | undefined;
  readonly command?: Start | undefined;
  /** The scope and template of the most recent part. */
  readonly scope: Scope;
  readonly template: Template;
}

/** A container sees the local path `mount` at `target`. */
type MountItem = Extract<Item, { mount: Text }>;

interface FileOptions {
  /** Whether the user passed this file explicitly, in which case a parse failure is an error. */
  readonly isNamed?: boolean;
  /** The parser. By default, it is chosen to suit the file. */
  readonly reader?: Reader;
  /** Whether the file's variables only fill placeholders, and are not passed to programs. */
  readonly asLocal?: boolean;
}

/** Everything parsed from the input files of one `advise` run. */
export class Reading {
  readonly files: SourceFile[] = [];
  /** The files that were parsed. The others are only searched for key names. */
  readonly parsed = new Set<SourceFile>();
  entries: Entry[] = [];
  readonly gaps: Gap[] = [];
  /** Passages in which a key's name has no effect, so that guard.ts accepts it there. */
  readonly excuses: Excuse[] = [];
  /** Assumptions about which file a name means. */
  readonly notes: Note[] = [];
  /** Variables for the paths of references. */
  readonly #variables: Variables;
  /** The files that are being read, the outermost first. */
  readonly #open: SourceFile[] = [];
  readonly #byPath = new Map<string, SourceFile>();
  readonly #folders: string[] = [];
  /** The paths of the Compose .env files that were read. All containers share them. */
  readonly #dotEnvFilesRead = new Set<string>();
  /** The files that were read through a reference, per container, as "CONTAINER_ID FILE_NUMBER". */
  readonly #referredFilesRead = new Set<string>();
  /** The entries of files that were read on their own, before another file referred to them. */
  readonly #standaloneEntries = new Map<SourceFile, readonly Entry[]>();
  /** The entrypoint and command of each container, by container id (`Scope.member`). */
  readonly #starts = new Map<number, ContainerStart>();
  /** The mounts of each container, by container id. */
  readonly #mounts = new Map<number, Mount[]>();
  /** The scope ids that were allocated under a name, such as a Compose service's. */
  readonly #scopeIdsByName = new Map<string, number>();
  /** The last scope id allocated. Containers, documents and units (commands or files) share this counter. */
  #lastScopeId = 0;
  #charsRead = 0;

  /** @param given the variables from --env */
  constructor(given: ReadonlyMap<string, string>) {
    this.#variables = new Variables(given);
  }

  /** Reads a file or a folder. Skips a file that an earlier one referred to. */
  readPath(path: string): void {
    const isFolderPath = isFolder(path);
    const paths = isFolderPath ? filesIn(path, CONFIG_FILE) : [path];
    if (paths.length === 0) {
      throw new InputError(
        `${pathLabel(path)} has no file whose name ends in .hcl, .json, .conf, .yaml, .yml, .service, .env or .sh`,
      );
    }
    if (isFolderPath) checkOneProject(paths);
    if (isFolderPath) this.#folders.push(path);
    for (const filePath of paths) {
      if (this.#byPath.has(realPath(filePath)) || (isFolderPath && COMPOSE_OVERRIDE.test(filePath)))
        continue;
      const file = this.#load(filePath);
      // A file that may belong to a different node gets its own unit, so that it overrides no other file.
      // - In a folder, that is any file but Consul's, because only Consul merges the files in a folder.
      // - Among files passed one by one, it is a server's own file of Redis, etcd or Cassandra.
      const isOwnUnit = isFolderPath ? !CONSUL_FILE.test(filePath) : NODE_FILE_LINE.test(file.text);
      const scope = { ...TOP, unit: isOwnUnit ? ++this.#lastScopeId : 0 };
      const entriesBefore = this.entries.length;
      this.#read(file, scope, { isNamed: !isFolderPath });
      this.#standaloneEntries.set(file, this.entries.slice(entriesBefore));
      // Drop-ins are the files that extend a systemd service or k3s configuration, as in etcd.service.d/.
      for (const dropIn of dropInsOf(filePath)) this.#read(this.#load(dropIn), scope);
    }
  }

  /** Finds the first match in the unloaded files under the input folders, and adds the matching file to `files`. */
  findUnread(pattern: RegExp): Text | undefined {
    for (const path of this.#folders.flatMap((folder) => filesBelow(folder, SEARCHED))) {
      if (this.#byPath.has(realPath(path))) continue;
      let text = "";
      // A file that is too large or unreadable counts as empty. `attempt` returns the error, which is ignored, so its
      // first argument, the place to blame for an error, can be any text.
      attempt(
        Text.of(this.files[0]!),
        () => (text = readTextFile(path, { ...LIMITS, isExact: false })),
      );
      const file = new SourceFile(path, this.files.length + 1, text);
      const [found] = RECORD.test(file.text) ? [] : findOutsideComments(file, pattern);
      if (found === undefined) continue;
      this.files.push(file);
      return Text.of(file).slice(found.index);
    }
    return undefined;
  }

  readText(path: string, text: string): void {
    this.#read(this.#addFile(path, text), TOP, { isNamed: true });
  }

  /** Reads compose.override.yml, which Compose merges automatically unless it is given several files. */
  #readComposeOverride(): void {
    const [composeFile, secondComposeFile] = [...this.parsed].filter(({ text }) =>
      SERVICES.test(text),
    );
    if (composeFile === undefined || secondComposeFile !== undefined) return;
    const base = /^(.*compose)\.ya?ml$/.exec(composeFile.path)?.[1];
    const paths = base === undefined ? [] : [`${base}.override.yml`, `${base}.override.yaml`];
    const path = paths.find((each) => isFile(each));
    if (path === undefined) return;
    this.readPath(path);
    const text = "This file is also read, because Compose loads it when run without -f.";
    this.notes.push({ text, at: Text.of(this.#load(path)) });
  }

  /** Reads what each container runs. Call it after the last file, because a later file may replace a command. */
  readStarts(): void {
    this.#readComposeOverride();
    const allocateScopeId = (name?: string): number => this.#newScopeId(name);
    for (const { entrypoint, command, scope, template } of this.#starts.values()) {
      const items: Item[] = [];
      const words = [...(entrypoint?.words ?? []), ...(command?.words ?? [])];
      readStart(words, new Collector({ items, template, fresh: allocateScopeId }, scope));
      this.#addItems(items, template);
    }
  }

  /** Replaces a container's entrypoint or command. A Compose entrypoint also clears the image's command. */
  #setStart(start: Start, scope: Scope, template: Template): void {
    const { part, isOfImage } = start;
    const earlier = this.#starts.get(scope.member);
    let next: ContainerStart = { ...earlier, [part]: start, scope, template };
    const excuseReplaced = (replaced: Start | undefined): void => {
      const reason = `a later ${part} replaces it`;
      for (const at of replaced?.words ?? []) this.excuses.push({ at, reason });
    };
    excuseReplaced(earlier?.[part]);
    const isComposeEntrypoint = part === "entrypoint" && !isOfImage;
    if (isComposeEntrypoint && next.command?.isOfImage === true) {
      excuseReplaced(next.command);
      next = { ...next, command: undefined };
    }
    this.#starts.set(scope.member, next);
  }

  /**
   * Adds a file to `files`, without reading its entries.
   * @param gap the gap to record if the file cannot be read
   */
  loadReferred(path: string, gap: Gap): SourceFile | undefined {
    const failure = attempt(gap.name, () => void this.#load(path));
    if (failure === undefined) return this.#load(path);
    this.gaps.push({ ...gap, failure });
    return undefined;
  }

  /** Fetches a file's text once. Later calls return the same `SourceFile`. */
  #load(path: string): SourceFile {
    const real = realPath(path);
    return this.#byPath.getOrInsertComputed(real, () => {
      if (this.files.length >= FILES_MAX) {
        throw new InputError(
          `${pathLabel(path)}: a configuration can have at most ${FILES_MAX} files`,
        );
      }
      return this.#addFile(path, readTextFile(path, LIMITS));
    });
  }

  #addFile(path: string, text: string): SourceFile {
    // Text from a terminal has colour codes, and text from a web page has no-break spaces.
    const plain = stripVTControlCharacters(text).replaceAll("\u00a0", " ");
    this.files.push(new SourceFile(path, this.files.length + 1, plain));
    return this.files.at(-1)!;
  }

  #read(file: SourceFile, scope: Scope, { isNamed, reader, asLocal }: FileOptions = {}): void {
    this.#charsRead += file.text.length + CHARS_PER_READ;
    if (this.#charsRead > CHARS_MAX) {
      throw Text.of(file).failure(`a configuration can have at most ${CHARS_MAX} bytes in total`);
    }
    this.parsed.add(file);
    // Any file may be a template. `source` is its text with the template's tags masked, so that a parser can read it.
    const template = new Template(file);
    const { source } = template;
    this.#applySystemdReset(file);
    // The parser reports to `sink`, which appends to `items`: entries, references, mounts, starts and excuses.
    let items: Item[] = [];
    const sink = new Collector({ items, template, fresh: (name) => this.#newScopeId(name) }, scope);
    const failure = attempt(source, () => (reader ?? readerOf(source))(source, sink));
    if (failure !== undefined) {
      items = [];
      // A file in a folder or behind a reference may be in any language. Its failure matters only if it mentions a key.
      if (isNamed === true || MENTION.test(file.text)) {
        this.gaps.push({ ...scope, kind: "syntax", name: source, failure });
      }
    }
    // A line that is only a template tag may render any entries.
    for (const name of template.unknown) items.push({ reference: { kind: "lines", name }, scope });
    this.#addItems(asLocal === true ? items.filter(isEntry).map(toLocal) : items, template);
  }

  /** Applies systemd's reset rule: an empty ExecStart= or Environment= in a drop-in clears the earlier values. */
  #applySystemdReset({ text }: SourceFile): void {
    const removeIfReset = (name: string, isRemoved: (entry: Entry) => boolean): void => {
      if (!new RegExp(`^${name}=[ \\t]*$`, "m").test(text)) return;
      const reason = `a later empty ${name}= removes it`;
      for (const { key } of this.entries.filter(isRemoved)) this.excuses.push({ at: key, reason });
      this.entries = this.entries.filter((entry) => !isRemoved(entry));
    };
    removeIfReset("ExecStart", isPartOfCommand);
    // Variables from an EnvironmentFile, which are marked `isLate`, stay.
    removeIfReset("Environment", ({ origin, isLate }) => origin === "env" && isLate !== true);
  }

  /** Adds a file's items. Variables and mounts come first, because a reference may use one that is defined later. */
  #addItems(items: readonly Item[], template: Template): void {
    this.#open.push(template.source.file);
    for (const item of items) if (isEntry(item)) this.#variables.add(item);
    // An image reads some paths by default, so a mount there counts as a reference.
    const mountsReadByImage: MountItem[] = [];
    for (const item of items) {
      if ("reference" in item && item.reference.kind === "interpolation") {
        this.#readDotEnv(item.reference, item.scope);
      } else if ("mount" in item) {
        this.#addMount(item);
        if (IMAGE_PATH.test(item.target)) mountsReadByImage.push(item);
      }
    }
    for (const item of items) {
      if (isEntry(item)) this.entries.push(item);
      else if ("excuse" in item) this.excuses.push(item.excuse);
      else if ("start" in item) this.#setStart(item.start, item.scope, template);
      else if ("reference" in item) this.#follow(item.reference, item.scope);
    }
    // Consul reads its folder in alphabetical order, not in mount order.
    mountsReadByImage.sort((a, b) => Number(a.target > b.target) - Number(a.target < b.target));
    for (const { mount, target, scope } of mountsReadByImage) {
      this.#follow({ kind: "mounted", name: mount, path: target }, scope);
    }
    this.#open.pop();
  }

  #addMount({ mount: sourceText, target, scope }: MountItem): void {
    const written = this.#pathOf(sourceText, scope) ?? sourceText.plain;
    const source = isAbsolute(written) ? written : join(dirname(sourceText.file.path), written);
    this.#mounts.getOrInsert(scope.member, []).push({ source, target });
  }

  /** Allocates a scope id. The same name always gets the same id. */
  #newScopeId(name?: string): number {
    if (name === undefined) return ++this.#lastScopeId;
    return this.#scopeIdsByName.getOrInsertComputed(name, () => ++this.#lastScopeId);
  }

  /** The path with its placeholders filled, or undefined if one has no certain value. */
  #pathOf(value: Text, scope: Scope): string | undefined {
    return this.#variables.fill({ ...scope, value })?.text.trim();
  }

  /** Reads what a reference points to, or records a gap. */
  #follow(reference: Reference, scope: Scope): void {
    const { kind, name } = reference;
    switch (kind) {
      // A Kubernetes ConfigMap or Secret. gaps.ts checks later whether the input contains it.
      case "object":
        this.gaps.push({ ...scope, kind, name });
        break;
      // A placeholder that stands for arguments of a command, or for whole lines of a file.
      case "words":
      case "lines":
        this.#readPlaceholder(reference, scope);
        break;
      case "interpolation":
        this.#readDotEnv(reference, scope);
        break;
      case "include":
      case "config":
      case "mounted":
      case "variables":
      case "script":
        this.#followPath(reference, scope);
    }
  }

  /** Reads the text that --env gives for a placeholder. A placeholder within such a text is not expanded again. */
  #readPlaceholder({ kind, name }: Reference, scope: Scope): void {
    const text = this.#variables.givenFor(name);
    if (text === undefined || name.file.path === GIVEN) this.gaps.push({ ...scope, kind, name });
    else this.#read(this.#addFile(GIVEN, text), scope);
  }

  /** Reads an "interpolation" reference: Compose's optional .env file, whose variables only fill placeholders. */
  #readDotEnv({ name, path }: Reference, scope: Scope): void {
    const envPath = join(dirname(name.file.path), path ?? this.#pathOf(name, scope)!);
    if (!isFile(envPath) || this.#dotEnvFilesRead.has(envPath)) return;
    this.#dotEnvFilesRead.add(envPath);
    this.#dropStandaloneEntries(this.#load(envPath));
    this.#read(this.#load(envPath), scope, { reader: readShell, asLocal: true });
  }

  /** Reads the file or folder that a reference names. */
  #followPath(reference: Reference, scope: Scope): void {
    const { kind, name, isOptional } = reference;
    const path = reference.path ?? this.#pathOf(name, scope);
    // A file of variables is opened outside the container, by whatever starts it.
    const isInContainer = kind !== "variables" && (scope.member > 0 || scope.document > 0);
    const mounts = isInContainer ? (this.#mounts.get(scope.member) ?? []) : undefined;
    // Even if the path's folder is an unresolved placeholder, its file name may match a local file.
    const found = locate(path ?? name.plain, name.file.path, mounts);
    if (found === undefined) {
      if (isOptional !== true) this.gaps.push({ ...scope, kind, name, path });
      return;
    }
    const isRelativeInclude = kind === "include" && path !== undefined && !isAbsolute(path);
    if (found.standsIn && isOptional !== true) this.notes.push({ text: STAND_IN_NOTE, at: name });
    else if (isRelativeInclude) this.notes.push({ text: RELATIVE_PATH_NOTE, at: name });
    // In a folder of Cassandra or of Bitnami (mounted-etc), read every configuration file. Treat any other folder as
    // Consul's, which reads only .hcl and .json files.
    const fileNamePattern = /cassandra|mounted-etc/.test(path ?? "") ? CONFIG_FILE : CONSUL_FILE;
    for (const each of found.paths) {
      const paths = isFolder(each) ? filesIn(each, fileNamePattern) : [each];
      for (const filePath of paths) {
        const file = this.loadReferred(filePath, { ...scope, kind, name, path });
        if (file !== undefined) this.#readReferred(file, reference, scope);
      }
    }
  }

  #readReferred(file: SourceFile, { kind, name }: Reference, scope: Scope): void {
    if (this.#open.includes(file)) {
      if (kind === "include") throw name.failure("this include is circular");
      return;
    }
    if (this.#open.length > INCLUDES_MAX) {
      throw name.failure(`includes are nested more than ${INCLUDES_MAX} deep`);
    }
    // A container's file may be both mounted and named by its command.
    const readKey = `${scope.member} ${file.number}`;
    const isContainerFile = (kind === "config" || kind === "mounted") && scope.member > 0;
    if (isContainerFile && this.#referredFilesRead.has(readKey)) return;
    this.#referredFilesRead.add(readKey);
    this.#dropStandaloneEntries(file);
    this.#read(file, scope, kind === "variables" ? { reader: readShell } : {});
  }

  /** Drops a file's standalone entries once another file refers to it, so that it counts only in that context. */
  #dropStandaloneEntries(file: SourceFile): void {
    const alone = new Set(this.#standaloneEntries.get(file));
    if (this.#standaloneEntries.delete(file))
      this.entries = this.entries.filter((entry) => !alone.has(entry));
  }
}

function isEntry(item: Item): item is Entry {
  return "origin" in item;
}

/** Turns an environment variable into a local one, which no program sees. Other entries keep their origin. */
function toLocal(entry: Entry): Entry {
  return { ...entry, origin: entry.origin === "env" ? "local" : entry.origin };
}

/** Whether the entry is the program that starts a server, or a flag that follows a program. */
function isPartOfCommand({ hasProgram, holds }: Entry): boolean {
  return hasProgram === true || holds === "command";
}

/** @throws InputError if a folder contains several Compose files, because their merge order is unknown */
function checkOneProject(paths: readonly string[]): void {
  const [first, second] = paths
    .filter((path) => /\.ya?ml$/.test(path) && !COMPOSE_OVERRIDE.test(path))
    .filter((path) => SERVICES.test(readTextFile(path, LIMITS)));
  if (second === undefined) return;
  throw new InputError(
    `${pathLabel(second)}:1:1: the folder also has ${pathLabel(first!)}; pass the Compose files in order, as you would with -f`,
  );
}
