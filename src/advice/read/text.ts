/** Configuration text with its position in the file, and the entries that readers find in it. */
import { InputError } from "../../shared/errors.js";
import { pathLabel } from "../../shared/text/file.js";

export interface SourceFile {
  readonly path: string;
  /** The file's number, from 1, in the order of reading. Records store it instead of the path. */
  readonly number: number;
  readonly text: string;
}

/** Takes the place of each character of a placeholder, so that no parser sees its braces, blanks and quotes. */
const MASK = "\ue000";
const TEMPLATE = String.raw`\{\{.*?\}\}|\{%.*?%\}|<%.*?%>`;
export const PLACEHOLDER = new RegExp(String.raw`\$\{[^{}\n]*\}|\$\(\w+\)|${TEMPLATE}`, "g");
/** A template line that has only a control statement, such as {{- if .Values.tls }}. */
export const TEMPLATE_LINE = /^[ \t]*(?:\{\{.*\}\}|\{%.*%\}|<%.*%>|%\{.*\})[ \t]*$/gm;

/** A part of a file, possibly without its quotes, escapes and indentation. */
export class Text {
  readonly file: SourceFile;
  /** The text, with its placeholders masked. */
  readonly text: string;
  readonly #offsetOf: (index: number) => number;

  constructor(file: SourceFile, text: string, offsetOf: (index: number) => number) {
    this.file = file;
    this.text = text;
    this.#offsetOf = offsetOf;
  }

  static of(file: SourceFile): Text {
    const masked = file.text
      .replace(TEMPLATE_LINE, (line) => " ".repeat(line.length))
      .replace(PLACEHOLDER, (found) => MASK.repeat(found.length));
    return new Text(file, masked, (index) => index);
  }

  /** `start` and `end` are offsets in the file. */
  get start(): number {
    return this.#offsetOf(0);
  }

  get end(): number {
    return this.text === "" ? this.start : this.#offsetOf(this.text.length - 1) + 1;
  }

  /** The text with its placeholders unmasked. */
  get plain(): string {
    return this.text.replaceAll(MASK, (_, index: number) => this.file.text[this.#offsetOf(index)]!);
  }

  get line(): number {
    return this.file.text.slice(0, this.start).split("\n").length;
  }

  /** The text before this part, on the same line of the file. */
  get lineHead(): string {
    const before = this.file.text.slice(0, this.start);
    return before.slice(before.lastIndexOf("\n") + 1);
  }

  /** The text after this part, on the same line of the file. */
  get lineTail(): string {
    return this.file.text.slice(this.end).split("\n", 1)[0]!;
  }

  /** The position, such as "redis.conf:12:1". */
  get place(): string {
    return `${pathLabel(this.file.path)}:${this.line}:${this.lineHead.length + 1}`;
  }

  get wholeFile(): Text {
    return new Text(this.file, this.file.text, (index) => index);
  }

  slice(from: number, to = this.text.length): Text {
    return new Text(this.file, this.text.slice(from, to), (index) => this.#offsetOf(from + index));
  }

  /**
   * Makes a text whose characters come from these indexes.
   * @param from the position of an empty text
   */
  pick(text: string, indexes: readonly number[], from: number): Text {
    return new Text(this.file, text, (at) => this.#offsetOf(indexes[at] ?? indexes.at(-1) ?? from));
  }

  /** A group of a match with the flag "d". */
  group(match: RegExpMatchArray, group: number): Text {
    return this.slice(...match.indices![group]!);
  }

  /** @param problem must contain no text of the file, which may be a secret */
  failure(problem: string, index = 0): InputError {
    return new InputError(`${this.slice(index).place}: ${problem}`);
  }
}

/** How an entry is written. */
type Syntax =
  | "hcl"
  | "json"
  | "yaml"
  /** An item with `name` and `value`, as Kubernetes lists variables. */
  | "pair"
  | "directive"
  | "word"
  | "paste";

export interface Entry {
  /** The names of the enclosing blocks, then the entry's name. A flag's name has no dashes. */
  readonly path: readonly string[];
  /** program: the name of a command or an image. */
  readonly origin: "file" | "flag" | "env" | "program";
  readonly syntax: Syntax;
  readonly key: Text;
  /** Empty for a block, a list, and a flag without a value. */
  readonly value: Text;
  /** block: it contains other entries. next: the word after a flag. reference: the name of a variable. */
  readonly holds?: "block" | "next" | "reference";
  /** Entries of one container have the same number; 0 is for all containers. */
  readonly member: number;
  /** The number of the entry's YAML document. */
  readonly document: number;
}

/** Where a reader puts what it finds. */
export interface Sink {
  add(entry: Omit<Entry, "member" | "document">): void;
  /** Reads text that may be a configuration of its own, such as an entry of a ConfigMap. */
  embedded(text: Text): void;
  /** Reads the files that a value names. @param isNeeded whether the system fails without them */
  follow(name: Text, isNeeded: boolean): void;
  /** The sink of a new container or document. */
  within(scope: "member" | "document"): Sink;
}

/** No configuration is nested so deeply, and the readers recurse. */
export const DEPTH_MAX = 100;
