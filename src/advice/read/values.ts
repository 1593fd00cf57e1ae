/** Parses the value of an entry: placeholders, Go's durations, numbers and switches. */
import type { SystemKey } from "../../protocols/system.js";
import { PLACEHOLDER, type Entry, type Text } from "./text.js";

/** Values of placeholders: from --env, then from the configuration. The environment of this process is never read. */
export interface Variables {
  readonly given: ReadonlyMap<string, string>;
  readonly entries: readonly Entry[];
}

export interface Filled {
  readonly text: string;
  /** What a change must replace: the value itself, the default of its placeholder, or the value of a variable. */
  readonly at: Text;
  readonly by?: "--env" | "default" | "variable";
}

const ANY_PLACEHOLDER = new RegExp(`${PLACEHOLDER.source}|\\$[A-Za-z_]\\w*`, "g");
/** The limit on nesting: a variable may refer to other variables. */
const VARIABLES_DEEP = 4;

/** The name of a placeholder, and its default: ${NAME:-x}, ${NAME:x}, {{ name | default(x) }}. */
function partsOf(placeholder: string): readonly [name: string, byDefault: string | undefined] {
  const shell = /^\$[{(]?(\w+)(?::?[-=]|:(?![?+]))?(.*?)[})]?$/.exec(placeholder);
  if (shell !== null) return [shell[1]!, /^(?::?[?+]|$)/.test(shell[2]!) ? undefined : shell[2]];
  const name = /[A-Za-z_][\w.]*/.exec(placeholder)?.[0] ?? "";
  return [name, /\|\s*default[ (]\s*["']?([\w.]+)/.exec(placeholder)?.[1]];
}

/** @returns undefined when a placeholder has no value */
export function filled(entry: Entry, variables: Variables, depth = 0): Filled | undefined {
  const { value, holds } = entry;
  const written = holds === "reference" ? `\${${value.plain.replace(/\W/g, "_")}}` : value.plain;
  let result: Filled = { text: written, at: value };
  for (const { 0: placeholder, index } of written.matchAll(ANY_PLACEHOLDER)) {
    const [name, byDefault] = partsOf(placeholder);
    const given = variables.given.get(name) ?? variables.given.get(name.replace(/.*\./, ""));
    const own = variables.entries.findLast(
      (each) =>
        each.holds !== "block" &&
        each.value !== value &&
        each.origin !== "program" &&
        each.path.at(-1)!.replace(/\W/g, "_") === name &&
        (each.origin === "env" || holds === "reference") &&
        (each.member === 0 || each.member === entry.member || entry.member === 0),
    );
    const inner = own && depth < VARIABLES_DEEP ? filled(own, variables, depth + 1) : undefined;
    let part: Filled;
    if (given !== undefined) part = { text: given, at: value, by: "--env" };
    else if (inner !== undefined) part = { by: "variable", ...inner };
    else if (byDefault === undefined) return undefined;
    else {
      const from = index + placeholder.lastIndexOf(byDefault);
      part = { text: byDefault, at: value.slice(from, from + byDefault.length), by: "default" };
    }
    result = { ...part, text: result.text.replace(placeholder, () => part.text) };
  }
  return result;
}

/** @throws InputError when a placeholder has no value */
export function needed(name: string, entry: Entry, variables: Variables): Filled {
  const found = filled(entry, variables);
  if (found !== undefined) return found;
  throw entry.value.failure(`${name} has a placeholder; give its value with --env NAME=VALUE`);
}

const GO_UNITS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};
const GO_PART = /(\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h)/g;

/** Milliseconds of a duration of Go, such as "1m30s". Only "0" may lack a unit. */
function goDuration(text: string): number | undefined {
  if (text === "0") return 0;
  if (text === "" || text.replace(/^\+/, "").replace(GO_PART, "") !== "") return undefined;
  const parts = [...text.matchAll(GO_PART)].map(
    ([, size, unit]) => Number(size) * GO_UNITS[unit!]!,
  );
  return Number(parts.reduce((sum, part) => sum + part, 0).toFixed(6));
}

type Form = NonNullable<SystemKey["form"]>;

export const FORMS: Readonly<
  Record<Form, { readonly what: string; readonly parse: (text: string) => number | undefined }>
> = {
  duration: { what: 'a duration with a unit, such as "500ms"', parse: goDuration },
  whole: {
    what: "a whole number with nothing after it",
    parse: (text) => (/^\d{1,12}$/.test(text) ? Number(text) : undefined),
  },
  real: {
    what: "a number",
    parse: (text) => (/^\d{1,12}(?:\.\d*)?$/.test(text) ? Number(text) : undefined),
  },
  switch: {
    what: "true or false",
    parse: (text) =>
      /^(?:1|t|true)$/i.test(text) ? 1 : /^(?:0|f|false)$/i.test(text) ? 0 : undefined,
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
