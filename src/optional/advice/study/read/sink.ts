/** Collects the parsers' output for one file, as a list of items, each with its scope. */
import { InputError } from "../../../../shared/errors.js";
import { readHcl } from "./hcl.js";
import { MENTION } from "./recognize.js";
import { readShell } from "./shell.js";
import { readerOf } from "./syntax.js";
import type { Template } from "./templates.js";
import type {
  Branch,
  Entry,
  RawEntry,
  Reader,
  Reference,
  Scope,
  Sink,
  Start,
  Text,
} from "./text.js";

/** The deepest nesting of configurations inside strings that is still parsed. */
const EMBEDDED_MAX = 6;

/** Text in which keys have no effect. guard.ts rejects any unexplained mention of a key, but accepts those in here. */
export interface Excuse {
  readonly at: Text;
  /** The explanation for the user. If it is undefined, no note is shown. */
  readonly reason: string | undefined;
}

export type Item =
  /** A name and its value: a key in a file, a flag, a variable or a program. */
  | Entry
  /** Something outside the text that can set keys, such as an included file. */
  | { readonly reference: Reference; readonly scope: Scope }
  /** A file or folder that a container sees at the path `target`. */
  | { readonly mount: Text; readonly target: string; readonly scope: Scope }
  /** A container's entrypoint or command. */
  | { readonly start: Start; readonly scope: Scope }
  | { readonly excuse: Excuse };

/** What all sinks of a file share. */
interface Shared {
  /** The output list, in reading order. */
  readonly items: Item[];
  /** Knows the conditional branches that the file's template tags form. */
  readonly template: Template;
  /** Allocates the id of a new container, document or unit. */
  readonly fresh: Sink["fresh"];
}

/** A `Sink` that appends everything that a parser reports to the file's item list, tagged with the current scope. */
export class Collector implements Sink {
  readonly scope: Scope;
  readonly #shared: Shared;
  /** How many levels deep the text is embedded in strings. */
  readonly #depth: number;

  constructor(shared: Shared, scope: Scope, depth = 0) {
    this.scope = scope;
    this.#shared = shared;
    this.#depth = depth;
  }

  /** A sink for a nested scope, which differs from this one in the given fields. */
  within(change: Partial<Scope>, depth = this.#depth): Sink {
    const { scope } = this;
    const inner: Required<Scope> = {
      member: change.member ?? scope.member,
      document: change.document ?? scope.document,
      unit: change.unit ?? scope.unit,
      isLate: change.isLate ?? scope.isLate,
      isHelper: change.isHelper ?? scope.isHelper,
      branch: change.branch ?? scope.branch,
    };
    return new Collector(this.#shared, inner, depth);
  }

  /** Adds a name and its value. `holds` is set if the entry has no ordinary value, as for a block of other entries. */
  add({ path, origin, syntax, key, value, holds, hasProgram }: RawEntry): void {
    const { member, document, unit, isLate, isHelper, branch: scriptBranch } = this.scope;
    const branch = innerBranch(this.#shared.template.branchAt(key.start), scriptBranch);
    // The last three names of the path, such as "spec.volumes.name".
    const name = path.tail(3);
    // There can be a million entries. Listing every field gives them all one object shape, which is faster.
    const entry: Required<Entry> = {
      name,
      path,
      origin,
      syntax,
      key,
      value,
      holds,
      hasProgram,
      member,
      document,
      unit,
      isLate,
      isHelper,
      branch,
    };
    this.#shared.items.push(entry);
  }

  /**
   * Parses a string as a nested script or file.
   * @param syntax if omitted, the string is parsed only if it looks like a configuration. Its syntax is then detected,
   * and it is a unit of its own, like a file.
   */
  embedded(text: Text, syntax?: "shell" | "hcl"): void {
    if (this.#depth >= EMBEDDED_MAX) return;
    if (syntax !== undefined) {
      this.#readNested(text, syntax === "shell" ? readShell : readHcl, {});
    } else if (looksLikeConfiguration(text)) {
      this.#readNested(text, readerOf(text), { unit: this.fresh() });
    }
  }

  #readNested(text: Text, reader: Reader, scopeChange: Partial<Scope>): void {
    const inner = this.within(scopeChange, this.#depth + 1);
    // The string may be in any language. If parsing fails, drop its items; guard.ts still finds any keys in it.
    const { items } = this.#shared;
    const itemsBefore = items.length;
    const failure = attempt(text, () => reader(text, inner));
    if (failure !== undefined) items.length = itemsBefore;
  }

  // Each of the next four methods adds one kind of `Item`.

  refer(reference: Reference): void {
    this.#shared.items.push({ reference, scope: this.scope });
  }

  start(start: Start): void {
    this.#shared.items.push({ start, scope: this.scope });
  }

  mount(mount: Text, target: string): void {
    this.#shared.items.push({ mount, target, scope: this.scope });
  }

  excuse(at: Text, reason?: string): void {
    this.#shared.items.push({ excuse: { at, reason } });
  }

  /** Allocates the id of a container, document or unit. Calls with the same name return the same id. */
  fresh(name?: string): number {
    return this.#shared.fresh(name);
  }
}

/** Of two branches that both enclose an entry, the inner one is the one that starts later. */
function innerBranch(
  ofTemplate: Branch | undefined,
  ofScript: Branch | undefined,
): Branch | undefined {
  if (ofTemplate === undefined) return ofScript;
  if (ofScript === undefined) return ofTemplate;
  return ofTemplate.start >= ofScript.start ? ofTemplate : ofScript;
}

/** Whether the text is more than a single word, and mentions a key or command of a supported system. */
function looksLikeConfiguration({ text }: Text): boolean {
  return /[\s={]/.test(text) && MENTION.test(text);
}

/** Runs a parser, and returns its InputError instead of throwing it. */
export function attempt(source: Text, read: () => void): InputError | undefined {
  try {
    read();
    return undefined;
  } catch (error) {
    // A stack overflow is a RangeError.
    if (error instanceof RangeError) return source.failure("the text is nested too deeply to read");
    if (error instanceof InputError) return error;
    throw error;
  }
}
