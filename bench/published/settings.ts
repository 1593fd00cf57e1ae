/**
 * A source must use all settings of a case. Otherwise the case is refused or fails, by the name of the setting:
 * its figure would be compared with a measurement of something else.
 */
import type { Parameters, PublishedFile } from "./source.js";

/** A source cannot measure this value. The message is "name value". */
export class UnknownSetting extends Error {}

/** Names of the settings that were matched exactly, for each watched case. */
const matched = new WeakMap<Parameters, Set<string>>();

const shown = (name: string, value: unknown): string => `${name} ${JSON.stringify(value)}`;

/**
 * Reads a setting that has one of these values. A word counts as read only through this function or `chosen`.
 * @returns undefined when the case does not have the setting
 * @throws UnknownSetting for any other value
 */
export function oneOf<const Value>(
  given: Parameters,
  name: string,
  values: readonly Value[],
): Value | undefined {
  const value = given[name] as Value | undefined;
  if (value !== undefined && !values.includes(value)) throw new UnknownSetting(shown(name, value));
  matched.get(given)?.add(name);
  return value;
}

/**
 * The entry of a table for the word of a setting.
 * @param absent result for a case without the setting; left out, the case must have it
 * @throws UnknownSetting for a word that is not in the table
 */
export function chosen<Entry>(
  given: Parameters,
  name: string,
  table: Readonly<Record<string, Entry>>,
  absent?: Entry,
): Entry {
  const word = oneOf(given, name, Object.keys(table));
  const entry = word === undefined ? absent : table[word];
  if (entry === undefined) throw new UnknownSetting(`a case without ${name}`);
  return entry;
}

/** A setting that is a number, or one of the words that stand for a number. */
export function numberOr(
  given: Parameters,
  name: string,
  words: Readonly<Record<string, number>>,
): number {
  const value = given[name];
  return typeof value === "number" ? value : chosen(given, name, words);
}

/** The first parameter that the file does not list in its `settings`, as "name value". */
export function unknownSetting(
  { settings }: PublishedFile,
  parameters: Parameters,
): string | undefined {
  if (settings === undefined) return undefined;
  const found = Object.entries(parameters).find(([name, value]) => {
    const known = settings[name] ?? [];
    return !known.includes(value) && !known.includes(kindOf(value));
  });
  return found === undefined ? undefined : shown(...found);
}

/** How a file names all values of a kind. */
function kindOf(value: unknown): string {
  if (Array.isArray(value)) return "any list";
  return typeof value === "object" ? "any parts by name" : `any ${typeof value}`;
}

interface Watch {
  /** The settings to give to the source. */
  readonly watched: Parameters;
  /** The settings that the source should have read, each as "name value". */
  unread(): string[];
  /** The settings that it did not read because the model lacks them, with their reasons. */
  differences(): string[];
}

/**
 * Records which settings a source reads. Three kinds may stay unread: the file's `labels`, its
 * `unmodelled` settings, and a setting with one possible value, which the source has built in.
 */
export function watchSettings(
  { settings = {}, labels = {}, unmodelled = {} }: PublishedFile,
  parameters: Parameters,
): Watch {
  const read = new Set<string | symbol>();
  const words = new Set<string>();
  const watched = new Proxy(parameters, {
    get(target, name) {
      read.add(name);
      return Reflect.get(target, name) as unknown;
    },
  });
  matched.set(watched, words);
  const isBuiltIn = (name: string, value: unknown): boolean =>
    settings[name]?.length === 1 && settings[name][0] === value;
  const left = (): [string, unknown][] =>
    Object.entries(parameters).filter(
      ([name, value]) => !(typeof value === "string" ? words : read).has(name),
    );
  return {
    watched,
    unread: () =>
      left()
        .filter(
          ([name, value]) => !(name in labels || name in unmodelled || isBuiltIn(name, value)),
        )
        .map(([name, value]) => shown(name, value)),
    differences: () =>
      left()
        .filter(([name]) => name in unmodelled)
        .map(([name, value]) => `${shown(name, value)}: ${unmodelled[name]!}`),
  };
}
