/**
 * Parses HCL 1 as Consul does: attributes, labelled blocks, lists, heredocs and three comment styles. In a Nomad job,
 * it also finds the tasks with their commands, variables and templates.
 */
import { readCommand, readImage } from "./command.js";
import { FREE_FIELD, UNINTERPRETED } from "./recognize.js";
import { printsNoKey } from "./templates.js";
import { DEPTH_MAX, MASK, Path, type Sink, type Text } from "./text.js";

const BLANK = /(?:\s+|#.*|\/\/.*|\/\*[^]*?\*\/)*/y;
const STRING = /"(?:[^"\\\n]|\\.)*"/y;
/** An unquoted word. \ue000 is `MASK`, which stands for each character of a template tag. */
const BARE = /[\p{L}\d_.+\ue000$-]+/uy;
const OPERATOR = /(?=[([]|[ \t]+(?:[-+*?<>]|[=!]=|&&|\|\||\/ ))/y;
const HEREDOC = /<<-?(\w+)\n/y;
/** Nomad and Terraform attributes whose value is the content of a file. */
const FILE_ATTRIBUTES = ["data", "content", "user_data"];

/** @throws InputError with line and column */
export function readHcl(source: Text, sink: Sink): void {
  new HclReader(source).body(Path.TOP, undefined, sink);
}

class HclReader {
  readonly #source: Text;
  #offset = 0;
  #depth = 0;
  /** Whether the reader is inside a field for free-form text, such as Consul's node_meta, which yields no entries. */
  #isInFreeField = false;

  constructor(source: Text) {
    this.#source = source;
  }

  /** @param opened the offset of the block's opening brace; undefined at the top level */
  body(path: Path, opened: number | undefined, outer: Sink): void {
    let command: Text[] = [];
    let args: Text[] = [];
    const topBlock = path.at(0);
    while (opened === undefined ? this.#peek() !== undefined : !this.#skipClosing("}", opened)) {
      const key = this.#scalar("a key");
      if (key.text.startsWith(MASK) && !/[={]/.test(this.#peek() ?? "")) {
        // A masked template tag stands in place of a whole entry, so it may render keys.
        if (!printsNoKey(key)) outer.refer({ kind: "lines", name: key });
        continue;
      }
      let entryPath = path.below(key.text);
      // Without "=" or ":", block labels may follow, as in `task "redis" {`. They extend the path.
      if (!this.#skip("=") && !this.#skip(":")) {
        while (this.#peek() !== "{" && entryPath.length < 3 * DEPTH_MAX) {
          entryPath = entryPath.below(this.#scalar('"=" or "{"').text);
        }
      }
      const isJob = (topBlock ?? key.text) === "job";
      // A Nomad task is scoped like a container (`member`), and a task group like a Kubernetes manifest (`document`).
      let sink = outer;
      if (isJob && key.text === "task") sink = outer.within({ member: outer.fresh() });
      if (isJob && key.text === "group") sink = outer.within({ document: outer.fresh() });
      const from = this.#offset;
      const isFree = FREE_FIELD.test(entryPath.tail(3));
      this.#isInFreeField ||= isFree;
      const values = this.#value(entryPath, key, sink);
      if (isFree) sink.excuse(this.#source.slice(from, this.#offset), UNINTERPRETED);
      if (isFree) this.#isInFreeField = false;
      if (isJob && key.text === "image" && values.length === 1) readImage(values[0]!, sink);
      if (isJob && key.text === "command") command = values;
      if (isJob && key.text === "args") args = values;
      this.#skip(",");
    }
    const words = [...command, ...args];
    if (words.length > 0) readCommand(words, outer);
  }

  /** @returns the scalar, or the scalars of a list */
  #value(path: Path, key: Text, sink: Sink): Text[] {
    const next = this.#peek();
    const origin = path.at(-2) === "env" ? "env" : "file";
    if (next !== "{" && next !== "[") {
      const value = this.#heredoc() ?? this.#expression();
      if (this.#isInFreeField) return [];
      sink.add({ path, origin, syntax: "hcl", key, value });
      if (origin === "env" || FILE_ATTRIBUTES.includes(key.text)) sink.embedded(value);
      return [value];
    }
    const opened = this.#offset++;
    if (++this.#depth > DEPTH_MAX)
      throw this.#source.failure("blocks are nested too deeply", opened);
    const empty = this.#source.slice(opened, opened);
    if (!this.#isInFreeField)
      sink.add({ path, origin, syntax: "hcl", key, value: empty, holds: "block" });
    const items: Text[] = [];
    if (next === "{") this.body(path, opened, sink);
    else {
      while (!this.#skipClosing("]", opened)) {
        for (const item of this.#value(path, key, sink)) items.push(item);
        this.#skip(",");
      }
    }
    this.#depth--;
    return items;
  }

  #heredoc(): Text | undefined {
    const opening = this.#token(HEREDOC);
    if (opening === undefined) return undefined;
    const closing = new RegExp(`^[ \\t]*${opening.text.replace(/\W/g, "")}(?!\\w)`, "gm");
    const from = (closing.lastIndex = this.#offset);
    const found = closing.exec(this.#source.text);
    if (found === null) throw opening.failure("this here-document is not closed");
    this.#offset = closing.lastIndex;
    return this.#source.slice(from, found.index);
  }

  /** Reads a scalar. An HCL 2 call or operation is returned as raw text, which is never a valid value for a key. */
  #expression(): Text {
    const from = this.#offset;
    const scalar = this.#scalar("a value");
    const { text } = this.#source;
    if (this.#token(OPERATOR) === undefined) return scalar;
    // The expression ends at the first line end, comma or closing bracket outside its own brackets.
    for (let depth = 0; this.#offset < text.length; this.#offset++) {
      const character = text[this.#offset]!;
      if ("([{".includes(character)) depth++;
      if (depth === 0 && /[\n,\]}]/.test(character)) break;
      if (")]}".includes(character)) depth--;
    }
    return this.#source.slice(from, this.#offset);
  }

  /** Consumes the closing bracket if it is next, and returns whether it was. */
  #skipClosing(bracket: string, opened: number): boolean {
    if (this.#peek() === undefined)
      throw this.#source.failure("this bracket is not closed", opened);
    return this.#skip(bracket);
  }

  #scalar(expected: string): Text {
    const isQuoted = this.#peek() === '"';
    const found = this.#token(isQuoted ? STRING : BARE);
    if (found !== undefined)
      return isQuoted ? found.slice(1, found.text.length - 1).unescaped : found;
    const isComment = this.#source.text.startsWith("/*", this.#offset);
    const unclosed = isQuoted ? "quote" : isComment ? "comment" : undefined;
    const problem =
      unclosed === undefined
        ? `invalid HCL: expected ${expected}`
        : `this ${unclosed} is not closed`;
    throw this.#source.failure(problem, this.#offset);
  }

  /** Skips blanks and comments, and returns the next character without consuming it. */
  #peek(): string | undefined {
    this.#token(BLANK);
    return this.#source.text[this.#offset];
  }

  #skip(character: string): boolean {
    const isThere = this.#peek() === character;
    if (isThere) this.#offset++;
    return isThere;
  }

  /** Consumes and returns the text that a sticky pattern matches at the current offset. */
  #token(pattern: RegExp): Text | undefined {
    const from = (pattern.lastIndex = this.#offset);
    if (!pattern.test(this.#source.text)) return undefined;
    this.#offset = pattern.lastIndex;
    return this.#source.slice(from, this.#offset);
  }
}
