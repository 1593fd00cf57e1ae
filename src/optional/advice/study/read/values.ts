/**
 * Parses the value of an entry. `Variables` first fills in placeholders, such as ${TIMEOUT} or {{ timeout }}. `FORMS`
 * then converts the text to a number.
 */
import { quantityIn } from "../../../../shared/units.js";
import type { SystemKey } from "../../../../protocols/system.js";
import { PLACEHOLDER } from "./templates.js";
import { NO_CONTAINER, type Entry, type Scope, type Text } from "./text.js";
import { countBefore } from "../../../../shared/bisect.js";

/** A value whose placeholders have been filled in. If it had several, `at` and `by` describe the last one. */
export interface Filled {
  readonly text: string;
  /** The text to edit for a different result: the value itself, its placeholder's default, or a variable's value. */
  readonly at: Text;
  /** Where the placeholder's value came from. Undefined if there was no placeholder. */
  readonly by?: "--env" | "default" | "variable" | undefined;
  /** The definitions of the variables that gave the text. */
  readonly via: readonly Entry[];
}

/** The definition of a variable that is in effect. "uncertain" if that cannot be decided; undefined if it has none. */
type Lookup = Entry | "uncertain" | undefined;

/**
 * A value that may contain placeholders. `member` is the id of its container, and `branch` its conditional branch.
 * `holds` marks a special value: a "block" of other entries, or a "reference" to a ConfigMap entry.
 */
type Use = Pick<Entry, "value" | "holds" | "member" | "branch">;

/** Two namespaces of `Variables`: the variables of all containers together, and the keys of files. */
const ANY_CONTAINER = "*";
const FILE_KEYS = "file";

/** The key of a variable in `Variables`. `container` is a container's id, NO_CONTAINER or ANY_CONTAINER. */
const variableKey = (container: number | string, name: string): string => `${container} ${name}`;
/** The key in `Variables` of a value in a file, such as "etcd.port". */
const fileKey = (dottedName: string): string => `${FILE_KEYS} ${dottedName}`;

/** ${...}, $(...), a template tag or $NAME, with the extra "$" that Compose uses as an escape. */
const ANY_PLACEHOLDER = new RegExp(`\\$?(?:${PLACEHOLDER.source}|\\$[A-Za-z_]\\w*)`, "g");
/** Variables may refer to each other, so a value takes at most this many lookups. */
const LOOKUPS_MAX = 200;
/**
 * Matches $NAME, ${NAME}, $(NAME), ${NAME[@]}, ${NAME:?message}, and the forms with a default: ${NAME:-x}, ${NAME:=x}
 * and ${NAME:x}.
 */
const SHELL = /^\$+(?:[{(](\w+)(?:\[[@*]\]|:?\?.*|(?::?[-=]|:(?![?+]))(.*))?[})]|(\w+))$/;
/**
 * Matches a template variable whose filters leave a number unchanged, such as {{ .Values.a | default 5 | quote }} or
 * <%= @a %>. Captures its name and its default.
 */
const TEMPLATE =
  /^(?:\{\{-?|<%=) *[$@.]*([\w.]+) *(?:\| *(?:quote|int|string|toString|d(?:efault)?[ (] *["']?([\w.]*)["']?\)?) *)*-?(?:\}\}|%>)$/;
/** Matches a Terraform variable, such as ${var.name}. */
const TERRAFORM = /^\$\{([\w.]+)\}$/;
/** The name of a placeholder that is a more complex expression. Those are not evaluated. */
const NO_NAME = "";

/** The variable that a placeholder names, and its default if it has one. */
function partsOf(placeholder: string): { name: string; byDefault: string | undefined } {
  const shell = SHELL.exec(placeholder);
  if (shell !== null) {
    const [, nameInBrackets, byDefault, bareName] = shell;
    return { name: nameInBrackets ?? bareName!, byDefault };
  }
  const template = TEMPLATE.exec(placeholder) ?? TERRAFORM.exec(placeholder);
  return { name: template?.[1] ?? NO_NAME, byDefault: template?.[2] };
}

/** Values of placeholders: from --env, then from the configuration. The environment of this process is never read. */
export class Variables {
  readonly #envOptions: ReadonlyMap<string, string>;
  /**
   * The definitions of each variable in reading order, keyed by "NAMESPACE NAME":
   * - "7 PORT": the variable PORT in the container with the id 7, or outside containers if the id is `NO_CONTAINER`
   * - "* PORT": the variable PORT in any container
   * - "file etcd.port": a key in a file, such as a Helm value or a ConfigMap's data
   */
  readonly #defined = new Map<string, Entry[]>();
  /** The lists of `#defined` whose definitions have different values, so that it matters which one is in effect. */
  readonly #conflicting = new Set<readonly Entry[]>();
  /** The keys of `#defined` that `takeNamesakes` has already returned. */
  readonly #taken = new Set<string>();
  /** Entries that are not indexed yet. */
  readonly #pending: Entry[];
  /** The number of lookups in the current call of `fill`. */
  #lookups = 0;

  constructor(envOptions: ReadonlyMap<string, string>, entries: readonly Entry[] = []) {
    this.#envOptions = envOptions;
    this.#pending = [...entries];
  }

  add(entry: Entry): void {
    this.#pending.push(entry);
  }

  /** Looks up `#defined`. It indexes the entries only now, because most configurations need no lookup at all. */
  #definitions(key: string): readonly Entry[] {
    for (const entry of this.#pending.splice(0)) this.#index(entry);
    return this.#defined.get(key) ?? [];
  }

  #index(entry: Entry): void {
    // For the path a.b.c.d, `path.name` is "d". `dottedName` has at most the last three parts: "b.c.d".
    const { origin, holds, member: container, path, name: dottedName, syntax } = entry;
    const isVariable = origin === "env" || origin === "local";
    // A template may refer to a scalar in a file, other than a line of redis.conf, if `dottedName` is its whole path.
    const isFileValue =
      origin === "file" && holds !== "block" && syntax !== "directive" && path.length <= 3;
    if (isVariable) {
      this.#define(variableKey(container, path.name), entry);
      if (container !== NO_CONTAINER) this.#define(variableKey(ANY_CONTAINER, path.name), entry);
      // A variable in a ConfigMap's `data` is also a key of that file.
      else if (path.at(-2) === "data") this.#define(fileKey(dottedName), entry);
    } else if (isFileValue) {
      this.#define(fileKey(dottedName), entry);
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

  /** All definitions of the entry's variable in its namespace. A second call for that variable returns none. */
  takeNamesakes({ origin, name, member, path }: Entry): readonly Entry[] {
    const key = origin === "file" ? fileKey(name) : variableKey(member, path.name);
    const isNew = !this.#taken.has(key);
    this.#taken.add(key);
    return isNew ? this.#definitions(key) : [];
  }

  /** The --env value for a single placeholder, if any. */
  givenFor(placeholder: Text): string | undefined {
    return this.#envOptionFor(partsOf(placeholder.plain.trim()).name);
  }

  /** For a dotted name such as Values.etcd.port, --env may give the whole name or only its last part. */
  #envOptionFor(name: string): string | undefined {
    return (
      this.#envOptions.get(name) ?? this.#envOptions.get(name.slice(name.lastIndexOf(".") + 1))
    );
  }

  /** Whether a single placeholder has a definition or a default. */
  knows(value: Text, { member }: Scope): boolean {
    const { name, byDefault } = partsOf(value.plain.trim());
    if (byDefault !== undefined) return true;
    const keys = [variableKey(member, name), variableKey(NO_CONTAINER, name), fileKey(name)];
    if (member === NO_CONTAINER) keys.push(variableKey(ANY_CONTAINER, name));
    return keys.some((key) => this.#definitions(key).length > 0);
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
    if (holds === "reference") return this.#fillReference(use, expanding);
    const mayHavePlaceholder = /[${<]/.test(plain);
    if (!mayHavePlaceholder) return { text: plain, at: value, via: [] };
    // `result` is the filled-in form of `plain` up to the offset `end`.
    let result: Filled = { text: "", at: value, via: [] };
    let end = 0;
    for (const { 0: placeholder, index } of plain.matchAll(ANY_PLACEHOLDER)) {
      if (++this.#lookups > LOOKUPS_MAX) return undefined;
      const part = this.#fillPlaceholder(placeholder, index, use, expanding);
      if (part === undefined) return undefined;
      const text = result.text + plain.slice(end, index) + part.text;
      result = { text, at: part.at, by: part.by, via: [...result.via, ...part.via] };
      end = index + placeholder.length;
    }
    return end === plain.length ? result : { ...result, text: result.text + plain.slice(end) };
  }

  /** Fills in a Kubernetes `valueFrom`, whose whole value is the name of a ConfigMap entry. */
  #fillReference(use: Use, expanding: readonly Entry[]): Filled | undefined {
    const { value } = use;
    const envValue = this.#envOptionFor(value.plain);
    const definition = this.#lastDefinition(fileKey(`data.${value.plain}`), use, expanding);
    if (envValue !== undefined) return { text: envValue, at: value, by: "--env", via: [] };
    if (definition === undefined || definition === "uncertain") return undefined;
    return this.#expand(definition, expanding);
  }

  /**
   * The value of one placeholder: from --env, or else from its variable's definition, or else its default.
   * @param index where the placeholder starts in `use.value`
   */
  #fillPlaceholder(
    placeholder: string,
    index: number,
    use: Use,
    expanding: readonly Entry[],
  ): Filled | undefined {
    const { name, byDefault } = partsOf(placeholder);
    const envValue = this.#envOptionFor(name);
    const definition = this.#findDefinition(name, placeholder.startsWith("$"), use, expanding);
    if (envValue !== undefined) {
      const via = definition === undefined || definition === "uncertain" ? [] : [definition];
      return { text: envValue, at: use.value, by: "--env", via };
    }
    if (definition === "uncertain") return undefined;
    if (definition !== undefined) return this.#expand(definition, expanding);
    if (byDefault === undefined) return undefined;
    const defaultStart = index + placeholder.lastIndexOf(byDefault);
    const at = use.value.slice(defaultStart, defaultStart + byDefault.length);
    return { text: byDefault, at, by: "default", via: [] };
  }

  /** The value of a definition, with its own placeholders filled in. */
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

  /** Searches the namespaces that the placeholder can see, the nearest first. */
  #findDefinition(name: string, isShell: boolean, use: Use, expanding: readonly Entry[]): Lookup {
    // A shell placeholder names a variable of its container. A template tag names a key of a file, such as values.yaml.
    const nearest = isShell
      ? variableKey(use.member, name)
      : fileKey(name.replace(/^Values\./, ""));
    const keys = [nearest, variableKey(NO_CONTAINER, name)];
    // A script outside containers may be run in any of them.
    if (isShell && use.member === NO_CONTAINER) keys.push(variableKey(ANY_CONTAINER, name));
    for (const key of keys) {
      const found = this.#lastDefinition(key, use, expanding);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Among the definitions under one key of `#defined`, the one that is in effect at the use. */
  #lastDefinition(key: string, { value, branch }: Use, expanding: readonly Entry[]): Lookup {
    const list = this.#definitions(key);
    // An assignment in a script has the syntax "word". It has no effect on an earlier command.
    const canAffectUse = (each: Entry): boolean =>
      each.value.file !== value.file || each.value.start < value.start || each.syntax !== "word";
    // A binary search for the last of the leading definitions that can affect the use.
    let index = countBefore(list, canAffectUse) - 1;
    // Skip definitions that would refer to themselves, as in A="$A x".
    while (index >= 0 && (list[index]!.value === value || expanding.includes(list[index]!)))
      index--;
    const definition = list[index];
    if (definition === undefined) return undefined;
    // A later definition overrides an earlier one only within one `unit`: a command, or a file with its includes.
    // Across units or containers the winner is unknown, which matters if the values differ.
    const spansContainers = key.startsWith(ANY_CONTAINER);
    const spansUnits = definition.member === NO_CONTAINER && list[0]!.unit !== definition.unit;
    if ((spansContainers || spansUnits) && this.#conflicting.has(list)) return "uncertain";
    const isInOtherBranch = definition.branch !== undefined && definition.branch !== branch;
    return isInOtherBranch ? "uncertain" : definition;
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

/** For each type of value, its description for error messages, and a parser that returns undefined for invalid text. */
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
    what: "true, false, yes or no",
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
  const endsInSecondsOrLonger = /(?:\ds|m|h)$/; // "5s", "2m" or "1h", but not "500ms"
  const isSeconds = like === "" ? value % 1000 === 0 : endsInSecondsOrLonger.test(like);
  return isSeconds ? `${value / 1000}s` : `${value}ms`;
}
