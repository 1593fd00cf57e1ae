/** Collects the parsers' output for one file. There can be a million entries, so they share one object shape for speed. */
import { InputError } from "../../shared/errors.js";
import { readHcl } from "./hcl.js";
import { MENTION } from "./recognize.js";
import { readShell } from "./shell.js";
import { readerOf } from "./syntax.js";
import type { Template } from "./templates.js";
import type { Entry, RawEntry, Reference, Scope, Sink, Start, Text } from "./text.js";

/** The deepest nesting of configurations inside strings that is still parsed. */
const EMBEDDED_MAX = 6;

/** Text in which a key has no effect, so that guard.ts accepts its mention. */
export interface Excuse {
  readonly at: Text;
  readonly reason: string | undefined;
}

export type Item =
  | Entry
  | { readonly reference: Reference; readonly scope: Scope }
  | { readonly mount: Text; readonly target: string; readonly scope: Scope }
  | { readonly start: Start; readonly scope: Scope }
  | { readonly excuse: Excuse };

/** What all sinks of a file share. */
interface Shared {
  /** The output list, in reading order. */
  readonly items: Item[];
  readonly template: Template;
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

  add({ path, origin, syntax, key, value, holds, hasProgram }: RawEntry): void {
    const { member, document, unit, isLate, isHelper, branch: outer } = this.scope;
    const templateBranch = this.#shared.template.branchAt(key.start);
    // The entry may be in both a template's branch and a script's. The one that starts later is the inner one.
    const branch =
      templateBranch !== undefined && templateBranch.start >= (outer?.start ?? 0)
        ? templateBranch
        : outer;
    const name = path.tail(3);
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
   * @param syntax if omitted, the string is parsed only if it mentions a key; its syntax is then detected, and it gets
   * its own scope id (`unit`), like a file
   */
  embedded(text: Text, syntax?: "shell" | "hcl"): void {
    const isConfiguration =
      syntax !== undefined || (/[\s={]/.test(text.text) && MENTION.test(text.text));
    if (!isConfiguration || this.#depth >= EMBEDDED_MAX) return;
    const reader =
      syntax === undefined ? readerOf(text) : { shell: readShell, hcl: readHcl }[syntax];
    const inner = this.within(syntax === undefined ? { unit: this.fresh() } : {}, this.#depth + 1);
    // The string may be in any language. If parsing fails, drop its items; guard.ts still finds any keys in it.
    const { items } = this.#shared;
    const itemsBefore = items.length;
    const failure = attempt(text, () => reader(text, inner));
    if (failure !== undefined) items.length = itemsBefore;
  }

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

  fresh(name?: string): number {
    return this.#shared.fresh(name);
  }
}

/** Runs a parser, and returns its InputError instead of throwing it. */
export function attempt(source: Text, read: () => void): InputError | undefined {
  try {
    read();
    return undefined;
  } catch (error) {
    if (error instanceof RangeError) return source.failure("the text is nested too deeply to read");
    if (error instanceof InputError) return error;
    throw error;
  }
}
