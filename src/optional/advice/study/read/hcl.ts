/**
 * Parses HCL 1 as Consul does: attributes, labelled blocks, lists, heredocs and three comment styles. In a Nomad job,
 * it also finds the tasks with their commands, variables and templates.
 *
 * Each attribute and block becomes an entry with a `Path`. In `task "db" { env { A = 1 } }`, the path of the attribute
 * is task.db.env.A.
 */
import { readCommand, readImage } from "./command.js";
import { FREE_FIELD, UNINTERPRETED } from "./recognize.js";
import { printsNoKey } from "./templates.js";
import { DEPTH_MAX, MASK, Path, type Sink, type Text } from "./text.js";

const BLANK = /(?:\s+|#.*|\/\/.*|\/\*[^]*?\*\/)*/y;
const STRING = /"(?:[^"\\\n]|\\.)*"/y;
/** An unquoted word. \ue000 is `MASK`. */
const BARE = /[\p{L}\d_.+\ue000$-]+/uy;
/** Looks ahead for what continues a scalar as an HCL 2 expression: a call, an index or an operator. */
const OPERATOR = /(?=[([]|[ \t]+(?:[-+*?<>]|[=!]=|&&|\|\||\/ ))/y;
const HEREDOC = /<<-?(\w+)\n/y;
/** Nomad and Terraform attributes whose value is the content of a file. */
const FILE_ATTRIBUTES = ["data", "content", "user_data"];
/** Bounds the length of a path: it allows a name and two labels for each level of nesting. */
const PATH_LENGTH_MAX = 3 * DEPTH_MAX;

/** @throws InputError with line and column */
export function readHcl(source: Text, sink: Sink): void {
  new HclReader(source).file(sink);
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

  file(sink: Sink): void {
    this.#body(Path.TOP, sink, () => this.#peek() === undefined);
  }

  /**
   * Reads the attributes and blocks of the file or of one block. In a Nomad job, it also passes on a task's image and
   * command line, which say what program the task runs.
   * @param skipEnd returns whether the body ends here, and consumes its closing brace if it has one
   */
  #body(path: Path, outer: Sink, skipEnd: () => boolean): void {
    // A Nomad task gives its command line in two attributes, in either order.
    let command: Text[] = [];
    let args: Text[] = [];
    // The outermost block around this body. The body of the file has none, so there each key is itself outermost.
    const topBlock = path.at(0);
    while (!skipEnd()) {
      const key = this.#scalar("a key");
      const isLoneTemplateTag = key.text.startsWith(MASK) && !/[={]/.test(this.#peek() ?? "");
      if (isLoneTemplateTag) {
        // A template tag stands in place of an entry. Unless it only controls the template, it may render any keys.
        if (!printsNoKey(key)) outer.refer({ kind: "lines", name: key });
        continue;
      }
      const entryPath = this.#withLabels(path.below(key.text));
      const isInNomadJob = (topBlock ?? key.text) === "job";
      const sink = isInNomadJob ? nomadSink(key.text, outer) : outer;
      const values = this.#entryValue(entryPath, key, sink);
      if (isInNomadJob) {
        if (key.text === "image" && values.length === 1) readImage(values[0]!, sink);
        if (key.text === "command") command = values;
        if (key.text === "args") args = values;
      }
      this.#skip(",");
    }
    const words = [...command, ...args];
    if (words.length > 0) readCommand(words, outer);
  }

  /** Consumes what follows a key: "=", ":", or a block's labels, as in `task "db" {`, which extend the path. */
  #withLabels(keyPath: Path): Path {
    if (this.#skip("=") || this.#skip(":")) return keyPath;
    let path = keyPath;
    while (this.#peek() !== "{" && path.length < PATH_LENGTH_MAX) {
      path = path.below(this.#scalar('"=" or "{"').text);
    }
    return path;
  }

  /**
   * Like `#value`, but handles free-form fields. In `node_meta { gossip_interval = "1s" }`, the inner key is only the
   * user's text. So it yields no entry, and `sink.excuse` declares that keys in this text have no effect.
   */
  #entryValue(path: Path, key: Text, sink: Sink): Text[] {
    const lastThreeNames = path.tail(3);
    if (!FREE_FIELD.test(lastThreeNames)) return this.#value(path, key, sink);
    const from = this.#offset;
    this.#isInFreeField = true;
    const values = this.#value(path, key, sink);
    sink.excuse(this.#source.slice(from, this.#offset), UNINTERPRETED);
    this.#isInFreeField = false;
    return values;
  }

  /**
   * Reads a scalar, block or list, and adds its entries to the sink.
   * @returns the scalar, or the scalars of a list
   */
  #value(path: Path, key: Text, sink: Sink): Text[] {
    const next = this.#peek();
    // The attributes of an `env` block are environment variables.
    const origin = path.at(-2) === "env" ? "env" : "file";
    if (next !== "{" && next !== "[") {
      const value = this.#heredoc() ?? this.#expression();
      if (this.#isInFreeField) return [];
      sink.add({ path, origin, syntax: "hcl", key, value });
      // Such a value may be a whole configuration, which `embedded` parses in turn.
      if (origin === "env" || FILE_ATTRIBUTES.includes(key.text)) sink.embedded(value);
      return [value];
    }
    const openedAt = this.#offset++;
    if (++this.#depth > DEPTH_MAX)
      throw this.#source.failure("blocks are nested too deeply", openedAt);
    // The block or list itself is an entry without a value.
    const empty = this.#source.slice(openedAt, openedAt);
    if (!this.#isInFreeField)
      sink.add({ path, origin, syntax: "hcl", key, value: empty, holds: "block" });
    const items: Text[] = [];
    if (next === "{") this.#body(path, sink, () => this.#skipClosing("}", openedAt));
    else {
      while (!this.#skipClosing("]", openedAt)) {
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
    const delimiter = opening.text.replace(/\W/g, "");
    const closing = new RegExp(`^[ \\t]*${delimiter}(?!\\w)`, "gm");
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
  #skipClosing(bracket: string, openedAt: number): boolean {
    if (this.#peek() === undefined)
      throw this.#source.failure("this bracket is not closed", openedAt);
    return this.#skip(bracket);
  }

  /**
   * Reads a quoted string or a bare word.
   * @param expected what the error message says should be here
   */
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

/**
 * The sink for the content of a block in a Nomad job. A task counts as a container, so its entries get a new container
 * id (`member`). A task group counts as a Kubernetes manifest, so its entries get a new `document` id.
 */
function nomadSink(blockName: string, outer: Sink): Sink {
  if (blockName === "task") return outer.within({ member: outer.fresh() });
  if (blockName === "group") return outer.within({ document: outer.fresh() });
  return outer;
}
