/** The types that all configuration parsers share. README.md defines the terms. */
import { countBefore } from "../../../../shared/bisect.js";
import { InputError } from "../../../../shared/errors.js";
import { pathLabel } from "../../../../shared/text/file.js";

export class SourceFile {
  readonly path: string;
  /** The file's number, from 1, in the order of reading. A saved result stores it instead of the path. */
  readonly number: number;
  readonly text: string;
  /** The offset at which each line starts, computed on first use. */
  #starts: number[] | undefined;

  constructor(path: string, number: number, text: string) {
    this.path = path;
    this.number = number;
    this.text = text;
  }

  /** The number of the line that has this offset, from 1. */
  lineAt(offset: number): number {
    return countBefore(this.#lineStarts(), (start) => start <= offset);
  }

  /** The offsets of a line's first character and of its line end. */
  spanOf(line: number): readonly [start: number, end: number] {
    const starts = this.#lineStarts();
    const { length } = this.text;
    const nextLineStart = starts[line];
    return [starts[line - 1] ?? length, nextLineStart === undefined ? length : nextLineStart - 1];
  }

  #lineStarts(): number[] {
    if (this.#starts !== undefined) return this.#starts;
    const starts = [0];
    for (let at = 0; (at = this.text.indexOf("\n", at) + 1) > 0;) starts.push(at);
    return (this.#starts = starts);
  }
}

/**
 * A placeholder is a shell variable or template tag, such as ${PORT} or {{ port }}. Before parsing, each of its
 * characters is replaced by this one ("masked"), so that no parser sees its braces, blanks and quotes.
 */
export const MASK = "\ue000";

/**
 * A part of a file that knows the file offset of each of its characters. There are two cases:
 * - A contiguous part has no `#offsets`. Its character `i` is at the file offset `#from + i`.
 * - A part whose quotes, escapes or indentation were removed has gaps. Its character `i` is at `#offsets[#from + i]`,
 *   so its slices can share one array.
 */
export class Text {
  readonly file: SourceFile;
  /** The text, with its placeholders masked. */
  readonly text: string;
  readonly #from: number;
  readonly #offsets: readonly number[] | undefined;

  private constructor(file: SourceFile, text: string, from: number, offsets?: readonly number[]) {
    this.file = file;
    this.text = text;
    this.#from = from;
    this.#offsets = offsets;
  }

  static of(file: SourceFile): Text {
    return new Text(file, file.text, 0);
  }

  /** `start` and `end` are offsets in the file. */
  get start(): number {
    return this.#offsetOf(0);
  }

  get end(): number {
    return this.text === "" ? this.start : this.#offsetOf(this.text.length - 1) + 1;
  }

  /** The file offset of the character at `index`. */
  #offsetOf(index: number): number {
    const at = this.#from + index;
    if (this.#offsets === undefined) return at;
    // An empty slice at the very end has no character of its own, so it uses the last offset.
    return this.#offsets[at] ?? this.#offsets.at(-1)!;
  }

  /** The text with its placeholders unmasked. */
  get plain(): string {
    if (!this.text.includes(MASK)) return this.text;
    return this.text.replaceAll(MASK, (_, index: number) => this.file.text[this.#offsetOf(index)]!);
  }

  get line(): number {
    return this.file.lineAt(this.start);
  }

  /** The text before this part, on the same line of the file. */
  get lineHead(): string {
    return this.file.text.slice(this.file.spanOf(this.line)[0], this.start);
  }

  /** The text after this part, on the same line of the file. */
  get lineTail(): string {
    return this.file.text.slice(this.end, this.file.spanOf(this.file.lineAt(this.end))[1]);
  }

  /** The position, such as "redis.conf:12:1". */
  get place(): string {
    return `${pathLabel(this.file.path)}:${this.line}:${this.lineHead.length + 1}`;
  }

  /**
   * A copy with the same file positions but different characters.
   * @param text must be as long as the current text
   */
  masked(text: string): Text {
    return new Text(this.file, text, this.#from, this.#offsets);
  }

  slice(from: number, to = this.text.length): Text {
    return new Text(this.file, this.text.slice(from, to), this.#from + from, this.#offsets);
  }

  /**
   * Creates a decoded form of this text. For example, to drop the backslash from `a\$b`, pass "a$b" and [0, 2, 3].
   * @param indexes for each character of `text`, the index in this text that it comes from
   * @param from the index in this text at which to place the result if it is empty
   */
  pick(text: string, indexes: readonly number[], from: number): Text {
    const offsets = (indexes.length > 0 ? indexes : [from]).map((index) => this.#offsetOf(index));
    return new Text(this.file, text, 0, offsets);
  }

  /** The text without the matches of a pattern with the flag "g". */
  without(pattern: RegExp): Text {
    const text = this.text.replace(pattern, "");
    if (text.length === this.text.length) return this;
    const indexes: number[] = [];
    let at = 0;
    for (const { 0: found, index } of this.text.matchAll(pattern)) {
      while (at < index) indexes.push(at++);
      at += found.length;
    }
    while (at < this.text.length) indexes.push(at++);
    return this.pick(text, indexes, 0);
  }

  /** The content of a JSON or HCL string, with single-character escapes decoded. */
  get unescaped(): Text {
    if (!this.text.includes("\\")) return this;
    const characters = [...this.text.matchAll(/\\?[^]/g)];
    const decoded = characters.map(([character]) => {
      if (character === "\\n") return "\n";
      return character === "\\t" ? "\t" : character.at(-1);
    });
    // An escape maps back to the character after its backslash.
    const indexes = characters.map(({ 0: character, index }) => index + character.length - 1);
    return this.pick(decoded.join(""), indexes, 0);
  }

  /** The text of a capture group. The pattern must have the "d" flag. */
  group(match: RegExpMatchArray, group: number): Text {
    return this.slice(...match.indices![group]!);
  }

  /**
   * Creates an error that starts with the position of the character at `index`.
   * @param problem must not quote the file, which may contain secrets
   */
  failure(problem: string, index = 0): InputError {
    return new InputError(`${this.slice(index).place}: ${problem}`);
  }
}

/** A position as a saved result stores it: the file's number and the line. */
export const placeOf = (at?: Text) => ({ file: at?.file.number ?? null, line: at?.line ?? null });

/**
 * The name of a key and of the blocks that enclose it, such as gossip_lan.probe_interval. It is a linked list from the
 * last name upwards, so that the keys in one block share their parent.
 */
export class Path {
  /** The empty path, which is the parent of every top-level key. */
  static readonly TOP = new Path(undefined, "");
  readonly parent: Path | undefined;
  /** The last name. */
  readonly name: string;
  readonly length: number;

  private constructor(parent: Path | undefined, name: string) {
    this.parent = parent;
    this.name = name;
    this.length = parent === undefined ? 0 : parent.length + 1;
  }

  static of(name: string): Path {
    return new Path(Path.TOP, name);
  }

  below(name: string): Path {
    return new Path(this, name);
  }

  /** Like `Array.prototype.at`. */
  at(index: number): string | undefined {
    if (this.parent === undefined) return undefined;
    const isLast = index === -1 || index === this.length - 1;
    return isLast ? this.name : this.parent.at(index < 0 ? index + 1 : index);
  }

  get names(): string[] {
    return this.parent === undefined ? [] : [...this.parent.names, this.name];
  }

  /** The last `count` names, joined by dots. Each is truncated to its last 80 characters. */
  tail(count: number): string {
    const lastName = this.name.length > 80 ? this.name.slice(-80) : this.name;
    return count === 1 || this.length <= 1
      ? lastName
      : `${this.parent!.tail(count - 1)}.${lastName}`;
  }
}

/** A message for the user about a position in a file. It never quotes the file, which may contain secrets. */
export interface Note {
  readonly text: string;
  readonly at?: Text | undefined;
}

/** How an entry is written. */
type Syntax =
  | "hcl"
  | "json"
  | "yaml"
  /** An item with `name` and `value`, as Kubernetes lists variables. */
  | "pair"
  /** A line of redis.conf: the name, a space and the value. */
  | "directive"
  /** A word of a command line. */
  | "word"
  /** Pasted redis-cli output. */
  | "paste";

/** Text that is in effect only under a condition: a branch of a template or of a script. */
export interface Branch {
  readonly file: SourceFile;
  /** `start` and `end` are offsets in the file. `end` is updated when the parser finds the end of the branch. */
  readonly start: number;
  end: number;
}

/** The `member` of an entry that is not in a container. */
export const NO_CONTAINER = 0;

/** Where an entry is in effect. */
export interface Scope {
  /** The id of the entry's container, or NO_CONTAINER if the entry applies to all containers. */
  readonly member: number;
  /** The id of the entry's YAML document or Nomad task group, or 0 outside them. */
  readonly document: number;
  /** The id of the entry's command, or of its file together with any includes. Within a unit, later entries win. */
  readonly unit: number;
  /**
   * Whether the entry overrides others of its `origin` (file or variable) because it is applied after them. That is so
   * for entries from Consul's -hcl, Redis's --include and systemd's EnvironmentFile.
   */
  readonly isLate?: boolean | undefined;
  /** Whether this is an init container, which exits before the servers start. */
  readonly isHelper?: boolean | undefined;
  readonly branch?: Branch | undefined;
}

/**
 * A name and its value, as a parser reports them. For example, `etcd --name a` gives one entry for the program, and one
 * for the flag, with the path "name" and the value "a".
 */
export interface RawEntry {
  /** The entry's name. A flag's name has no leading dashes. */
  readonly path: Path;
  /**
   * - file: a key in a configuration file
   * - flag: a command-line flag
   * - env: an environment variable
   * - local: a script's variable that is not passed to any program
   * - program: the name of a command or an image
   */
  readonly origin: "file" | "flag" | "env" | "local" | "program";
  readonly syntax: Syntax;
  /** Where the name is written. */
  readonly key: Text;
  /** Empty for a block, a list, and a flag without a value. */
  readonly value: Text;
  /**
   * Set if the entry does not hold an ordinary value:
   * - block: it contains other entries
   * - next: the value is the word after a flag, as in `--name a`, so it may be an unrelated argument
   * - reference: the value names a ConfigMap entry that has the real value (Kubernetes' valueFrom)
   * - command: the entry is a program that is started here, and not just named
   */
  readonly holds?: "block" | "next" | "reference" | "command" | undefined;
  /** For a flag, whether its command begins with a program name. */
  readonly hasProgram?: boolean | undefined;
}

/** A `RawEntry` together with the scope in which it was found. */
export interface Entry extends RawEntry, Scope {
  /** The last three names of the path, joined by dots. The length is limited, so matching takes constant time. */
  readonly name: string;
}

/** Something outside the text that can set keys. */
export interface Reference {
  /**
   * - include: a file that Redis reads in place
   * - config: a file or folder that a command names
   * - mounted: a file or folder at a path that the image reads
   * - variables: an env file
   * - script: a file that is run or sourced
   * - interpolation: Compose's .env file
   * - object: a ConfigMap of variables
   * - words: a placeholder among a command's arguments
   * - lines: a placeholder that stands for whole entries
   */
  readonly kind:
    | "include"
    | "config"
    | "mounted"
    | "variables"
    | "script"
    | "interpolation"
    | "object"
    | "words"
    | "lines";
  readonly name: Text;
  /** The path, if it is not the text of `name`. */
  readonly path?: string;
  /** Whether the file may be missing. */
  readonly isOptional?: boolean;
}

/** A container's entrypoint or command. It is parsed last, because a later file may replace it. */
export interface Start {
  readonly part: "entrypoint" | "command";
  readonly words: readonly Text[];
  /** Whether this part comes from a Dockerfile. */
  readonly isOfImage: boolean;
}

export type Reader = (source: Text, sink: Sink) => void;

/** Where a reader puts what it finds. */
export interface Sink {
  readonly scope: Scope;
  add(entry: RawEntry): void;
  /**
   * Reads text that may be a configuration of its own, such as an entry of a ConfigMap.
   * @param syntax if it is known
   */
  embedded(text: Text, syntax?: "shell" | "hcl"): void;
  refer(reference: Reference): void;
  start(start: Start): void;
  /** A container sees the file or folder `source` at `target`. */
  mount(source: Text, target: string): void;
  /**
   * Declares that keys in this text have no effect.
   * @param reason the explanation shown in a note; omit it to show no note
   */
  excuse(text: Text, reason?: string): void;
  /** A sink for a nested scope, which differs from this one in the given fields. */
  within(scope: Partial<Scope>): Sink;
  /** Allocates an id for a scope's `member`, `document` or `unit`. Calls with the same name return the same id. */
  fresh(name?: string): number;
}

/** Limits the parsers' recursion. No real configuration is nested this deeply. */
export const DEPTH_MAX = 100;
