/** Parses the value of an entry: placeholders, Go's durations, numbers and switches. */
import { quantityIn } from "../../shared/units.js";
import type { SystemKey } from "../../protocols/system.js";
import { PLACEHOLDER } from "./templates.js";
import type { Entry, Scope, Text } from "./text.js";
import { countBefore } from "../../shared/bisect.js";

/** A value whose placeholders have been filled in. */
export interface Filled {
  readonly text: string;
  /** What a change must replace: the value itself, the default of its placeholder, or the value of a variable. */
  readonly at: Text;
  /** Where the placeholder's value came from. Undefined if there was no placeholder. */
  readonly by?: "--env" | "default" | "variable" | undefined;
  /** The definitions of the variables that gave the text. */
  readonly via: readonly Entry[];
}

/** The definition that is in effect. false: there are definitions, but none is certain. undefined: there is none. */
type Lookup = Entry | false | undefined;

/** A value that may contain placeholders, and its scope. */
type Use = Pick<Entry, "value" | "holds" | "member" | "branch">;

const ANY_PLACEHOLDER = new RegExp(`\\$?(?:${PLACEHOLDER.source}|\\$[A-Za-z_]\\w*)`, "g");
/** Variables may refer to each other, so a value takes at most this many lookups. */
const LOOKUPS_MAX = 200;
/** Matches a shell placeholder. The groups are the name in brackets, its default, and a name without brackets. */
const SHELL = /^\$+(?:[{(](\w+)(?:\[[@*]\]|:?\?.*|(?::?[-=]|:(?![?+]))(.*))?[})]|(\w+))$/;
/** Matches a template variable with filters that leave numbers unchanged. Other expressions are not evaluated. */
const TEMPLATE =
  /^(?:\{\{-?|<%=) *[$@.]*([\w.]+) *(?:\| *(?:quote|int|string|toString|d(?:efault)?[ (] *["']?([\w.]*)["']?\)?) *)*-?(?:\}\}|%>)$/;

/** The name of a placeholder, and its default: ${NAME:-x}, ${NAME:x}, {{ name | default(x) }}. */
function partsOf(placeholder: string): readonly [name: string, byDefault: string | undefined] {
  const shell = SHELL.exec(placeholder);
  if (shell !== null) return [shell[1] ?? shell[3]!, shell[2]];
  const template = TEMPLATE.exec(placeholder) ?? /^\$\{([\w.]+)\}$/.exec(placeholder);
  return [template?.[1] ?? "", template?.[2]];
}

/** Values of placeholders: from --env, then from the configuration. The environment of this process is never read. */
export class Variables {
  readonly #envOptions: ReadonlyMap<string, string>;
  /**
   * Definitions in reading order, keyed by "SCOPE NAME". The scope is a container id, 0 (outside containers), "*" (any
   * container) or "file" (a key in a file, such as a Helm value or a ConfigMap's data).
   */
  readonly #defined = new Map<string, Entry[]>();
  /** Lists of `#defined` whose values differ. */
  readonly #conflicting = new Set<readonly Entry[]>();
  /** The keys of `#defined` that `takeNamesakes` has already returned. */
  readonly #taken = new Set<string>();
  /** Entries that are not indexed yet. */
  readonly #pending: Entry[];
  #lookups = 0;

  constructor(envOptions: ReadonlyMap<string, string>, entries: readonly Entry[] = []) {
    this.#envOptions = envOptions;
    this.#pending = [...entries];
  }

  add(entry: Entry): void {
    this.#pending.push(entry);
  }

  /** Indexes the entries lazily, because most configurations have no placeholders in their keys. */
  #definitions(key: string): readonly Entry[] {
    for (const entry of this.#pending.splice(0)) this.#index(entry);
    return this.#defined.get(key) ?? [];
  }

  #index(entry: Entry): void {
    const { origin, holds, member, path, name, syntax } = entry;
    const isVariable = origin === "env" || origin === "local";
    // A short key with a scalar value, which a template may refer to.
    const isFileValue =
      origin === "file" && holds !== "block" && syntax !== "directive" && path.length <= 3;
    if (isVariable) {
      // `member` is the id of the entry's container, or 0 outside containers.
      this.#define(`${member} ${path.name}`, entry);
      if (member > 0) this.#define(`* ${path.name}`, entry);
      else if (path.at(-2) === "data") this.#define(`file ${name}`, entry);
    } else if (isFileValue) {
      this.#define(`file ${name}`, entry);
    }
  }

  #define(key: string, entry: Entry): void {
    const list = this.#defined.get(key);
    if (list === undefined) this.#defined.set(key, [entry]);
    else {
      if (!this.#conflicting.has(list) && list[0]!.value.plain !== entry.value.plain)
        this.#conflicting.add(list);
      list.push(entry);
    }
  }

  /** The definitions of the same variable in the same container or script. Each is returned only once. */
  takeNamesakes({ origin, name, member, path }: Entry): readonly Entry[] {
    const key = origin === "file" ? `file ${name}` : `${member} ${path.name}`;
    const isNew = !this.#taken.has(key);
    this.#taken.add(key);
    return isNew ? this.#definitions(key) : [];
  }

  /** The --env value for a single placeholder, if any. */
  givenFor(placeholder: Text): string | undefined {
    return this.#envOptionFor(partsOf(placeholder.plain.trim())[0]);
  }

  #envOptionFor(name: string): string | undefined {
    return (
      this.#envOptions.get(name) ?? this.#envOptions.get(name.slice(name.lastIndexOf(".") + 1))
    );
  }

  /** Whether a single placeholder has a definition or a default. */
  knows(value: Text, { member }: Scope): boolean {
    const [name, byDefault] = partsOf(value.plain.trim());
    const scopes = [member, 0, "file", ...(member === 0 ? ["*"] : [])];
    return (
      byDefault !== undefined ||
      scopes.some((scope) => this.#definitions(`${scope} ${name}`).length > 0)
    );
  }

  /** @returns undefined when a placeholder has no certain value */
  fill(use: Use): Filled | undefined {
    this.#lookups = 0;
    return this.#fill(use, []);
  }

  /** @param expanding the definitions that are being expanded, which must not be used again */
  #fill(use: Use, expanding: readonly Entry[]): Filled | undefined {
    const { value, holds } = use;
    const { plain } = value;
    // Kubernetes' valueFrom: the whole value is the name of a ConfigMap entry.
    if (holds === "reference") {
      const envValue = this.#envOptionFor(plain);
      const definition = this.#lastDefinition(`file data.${plain}`, use, expanding);
      if (envValue !== undefined) return { text: envValue, at: value, by: "--env", via: [] };
      return definition ? this.#expand(definition, expanding) : undefined;
    }
    const mayHavePlaceholder = /[${<]/.test(plain);
    if (!mayHavePlaceholder) return { text: plain, at: value, via: [] };
    // `result` is the filled-in form of `plain` up to the offset `end`.
    let result: Filled = { text: "", at: value, via: [] };
    let end = 0;
    for (const { 0: placeholder, index } of plain.matchAll(ANY_PLACEHOLDER)) {
      if (++this.#lookups > LOOKUPS_MAX) return undefined;
      const [name, byDefault] = partsOf(placeholder);
      const envValue = this.#envOptionFor(name);
      const definition = this.#findDefinition(name, placeholder.startsWith("$"), use, expanding);
      // --env wins over a definition. The placeholder's default applies only if there is no definition at all.
      let part: Filled | undefined;
      if (envValue !== undefined)
        part = { text: envValue, at: value, by: "--env", via: definition ? [definition] : [] };
      else if (definition) part = this.#expand(definition, expanding);
      else if (definition === undefined && byDefault !== undefined) {
        const from = index + placeholder.lastIndexOf(byDefault);
        const at = value.slice(from, from + byDefault.length);
        part = { text: byDefault, at, by: "default", via: [] };
      }
      if (part === undefined) return undefined;
      const text = result.text + plain.slice(end, index) + part.text;
      result = { text, at: part.at, by: part.by, via: [...result.via, ...part.via] };
      end = index + placeholder.length;
    }
    return end === plain.length ? result : { ...result, text: result.text + plain.slice(end) };
  }

  #expand(definition: Entry, expanding: readonly Entry[]): Filled | undefined {
    const inner = this.#fill(definition, [...expanding, definition]);
    return (
      inner && {
        text: inner.text,
        at: inner.at,
        by: inner.by ?? "variable",
        via: [definition, ...inner.via],
      }
    );
  }

  /** Searches the scopes from the innermost outwards. */
  #findDefinition(name: string, isShell: boolean, use: Use, expanding: readonly Entry[]): Lookup {
    const keys = isShell
      ? [`${use.member} ${name}`, `0 ${name}`, ...(use.member === 0 ? [`* ${name}`] : [])]
      : [`file ${name.replace(/^Values\./, "")}`, `0 ${name}`];
    for (const key of keys) {
      const found = this.#lastDefinition(key, use, expanding);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #lastDefinition(key: string, { value, branch }: Use, expanding: readonly Entry[]): Lookup {
    const list = this.#definitions(key);
    // In a script, a later assignment has no effect on an earlier command.
    const comesLater = (each: Entry): boolean =>
      each.value.file === value.file && each.value.start >= value.start && each.syntax === "word";
    // The usable definitions are the first `usableCount` of the list, and the last of them is in effect.
    let usableCount = countBefore(list, (each) => !comesLater(each));
    // Skip definitions that would refer to themselves, as in A="$A x".
    while (
      usableCount > 0 &&
      (list[usableCount - 1]!.value === value || expanding.includes(list[usableCount - 1]!))
    )
      usableCount--;
    const definition = list[usableCount - 1];
    if (definition === undefined) return undefined;
    // There is no precedence between two ConfigMaps or two containers.
    const hasNoPrecedence =
      key.startsWith("*") || (definition.member === 0 && list[0]!.unit !== definition.unit);
    const isAmbiguous = hasNoPrecedence && this.#conflicting.has(list);
    const isInOtherBranch = definition.branch !== undefined && definition.branch !== branch;
    return isAmbiguous || isInOtherBranch ? false : definition;
  }
}

/** Go's duration syntax, which is stricter than hearsay's. */
const GO_DURATION = /^\+?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:[nuµμm]?s|m|h))+$/;

/** Converts a Go duration such as "1m30s" to milliseconds. Only "0" may omit the unit. */
function goDuration(text: string): number | undefined {
  if (text === "0") return 0;
  return text.length <= 100 && GO_DURATION.test(text) ? quantityIn("ms", text) : undefined;
}

export type Form = NonNullable<SystemKey["form"]>;

export const FORMS: Readonly<
  Record<Form, { readonly what: string; readonly parse: (text: string) => number | undefined }>
> = {
  duration: { what: 'a duration with a unit, such as "500ms"', parse: goDuration },
  whole: {
    // etcd and Consul read 0100 as an octal number, and Redis refuses it.
    what: "a whole number with no leading zero and nothing after it",
    parse: (text) => (/^(?!0\d)\d{1,12}$/.test(text) ? Number(text) : undefined),
  },
  real: {
    what: "a number",
    parse: (text) => (/^\d{1,12}(?:\.\d*)?$/.test(text) ? Number(text) : undefined),
  },
  switch: {
    what: "true or false, or yes or no",
    parse: (text) => {
      if (/^(?:1|t|true|yes)$/i.test(text)) return 1;
      return /^(?:0|f|false|no)$/i.test(text) ? 0 : undefined;
    },
  },
};

/**
 * Formats a value for the system's file.
 * @param like an earlier value, whose unit is kept
 */
export function valueText(form: Form, value: number, like = ""): string {
  if (form === "switch") return String(value === 1);
  if (form !== "duration") return String(value);
  const isSeconds = like === "" ? value % 1000 === 0 : /(?:\ds|m|h)$/.test(like);
  return isSeconds ? `${value / 1000}s` : `${value}ms`;
}
