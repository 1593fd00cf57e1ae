/** Resolves the value of a key: finds the entries that set it, applies precedence, and notes the overridden ones. */
import type { System } from "../../../../protocols/system.js";
import { InputError } from "../../../../shared/errors.js";
import { ignoreText, type Ledger } from "./guard.js";
import { winnersOf, whyOverriddenBy } from "./precedence.js";
import type { Family } from "./recognize.js";
import type { Servers } from "./servers.js";
import type { Entry } from "./text.js";
import { FORMS, type Filled, type Form, type Variables } from "./values.js";

/**
 * An entry that sets a key, with its value. `Filled` adds the value's `text` after placeholders have been filled in,
 * and `at`, the place that the user must edit to change it.
 */
export interface Source extends Filled {
  readonly entry: Entry;
  readonly value: number;
}

/** A key to resolve. */
export interface Wanted {
  /** The full name of the key. */
  readonly key: string;
  /** The type of the value, such as "duration" or "switch" (a boolean). */
  readonly form: Form;
  /** The value to use if nothing sets the key. */
  readonly byDefault: number;
  /** Matches the names of its entries, if the key's own name is not enough. */
  readonly names?: RegExp;
  /** The option that gives the value on the command line. Default: --set KEY=VALUE. */
  readonly flag?: string;
  /** Whether it is acceptable for only some servers to set the key. */
  readonly isPartial?: boolean;
  /** Whether to trust an entry even though it is inside a conditional branch of a template or script. */
  readonly isSure?: (entry: Entry) => boolean;
}

export interface Resolved {
  readonly value: number;
  /** The entries that are in effect. All have this value. */
  readonly sources: readonly Source[];
  /** The value is from --set. */
  readonly isStated: boolean;
}

export interface Context {
  /** Which system is configured: "consul", "redis" (also for Valkey), "etcd" or "cassandra". */
  readonly family: Family;
  readonly system: System;
  /** The entries that the system uses, in the order of reading. */
  readonly entries: readonly Entry[];
  /** The entries that the system ignores, and why. */
  readonly unused: { readonly entries: readonly Entry[]; readonly reason: string };
  readonly servers: Servers;
  /** The ids of the ConfigMaps and Secrets that reach no server. */
  readonly unreferenced: ReadonlySet<number>;
  /** Fills in the placeholders of a value, such as ${TIMEOUT}. */
  readonly variables: Variables;
  /**
   * Collects the notes for the user, and records which text is accounted for. A later check rejects every mention of
   * a key that is not accounted for.
   */
  readonly ledger: Ledger;
  /** Values of --set by the full names of their keys. */
  readonly stated: ReadonlyMap<string, string>;
  /** Whether the system refuses to start when a flag and its variable are both set. */
  readonly refusesBoth: boolean;
}

/** The environment variable that sets a key, such as ETCD_ELECTION_TIMEOUT. Undefined if the system reads none. */
export function variableOf(key: string, { variablePrefix }: System): string | undefined {
  return variablePrefix && variablePrefix + key.toUpperCase().replaceAll("-", "_");
}

export const shortName = (key: string): string => key.slice(key.lastIndexOf(".") + 1);
export const setText = (key: string): string => `--set ${shortName(key)}=VALUE`;

/** Matches an Ansible or Helm variable named after the system and the key, such as etcd_election_timeout. */
function roleVariablePattern(key: string, family: Family): RegExp {
  const words = key.split(/[-_.]/).join("[-_.]?");
  return new RegExp(
    `(?:^|[._])(?:${family === "redis" ? "redis|valkey" : family})[_.]${words}$`,
    "i",
  );
}

/** Matches the key itself, even when nested in other blocks, as in a Helm chart or an operator's resource. */
function keyPathPattern(key: string): RegExp {
  const name = key.replaceAll(".", "\\.").replace("-replica-", "-(?:replica|slave)-");
  return new RegExp(`(?:^|\\.)${name}$`);
}

/** Whether the entry can set a key at all. A program's name, an unexported variable and a block of entries cannot. */
function canSetKey({ origin, holds }: Entry): boolean {
  return origin !== "program" && origin !== "local" && holds !== "block";
}

/** Whether `name` ends in the last letter of the lower-case `key`, in either case. */
function endsInSameLetter(name: string, key: string): boolean {
  const asciiLowerCaseBit = 32;
  return (name.charCodeAt(name.length - 1) | asciiLowerCaseBit) === key.charCodeAt(key.length - 1);
}

/** The entries that set a key: by its own name, by its environment variable, or by an Ansible or Helm variable. */
export function entriesOf(
  { key, names }: Pick<Wanted, "key" | "names">,
  { family, system, servers }: Context,
  entries: readonly Entry[],
): Entry[] {
  if (names !== undefined)
    return entries.filter((entry) => canSetKey(entry) && names.test(entry.name));
  const keyPattern = keyPathPattern(key);
  const rolePattern = roleVariablePattern(key, family);
  const variable = variableOf(key, system);
  const found = entries.filter((entry) => {
    const { origin, name, path } = entry;
    // All spellings of a key end in the same letter, which is much faster to test than a pattern.
    if (!endsInSameLetter(path.name, key) || !canSetKey(entry)) return false;
    if (origin === "env") return path.name === variable;
    // `doubts` is true if the entry may be meant for another program.
    if (keyPattern.test(name)) return !servers.doubts(entry);
    return origin === "file" && rolePattern.test(name);
  });
  // An Ansible or Helm variable only suggests the value, so it is used only if nothing sets the key directly.
  const direct = found.filter(({ origin, name }) => origin !== "file" || keyPattern.test(name));
  return direct.length > 0 ? direct : found;
}

/**
 * The value of a key: that of --set, else that of the entries which no other entry overrides, else the default.
 * @throws InputError when the value is not valid or not certain
 */
export function resolve(wanted: Wanted, context: Context): Resolved {
  const { key, form, byDefault } = wanted;
  const { ledger, stated, unused, servers } = context;
  const statedText = stated.get(key);
  if (statedText !== undefined) {
    const value = FORMS[form].parse(statedText);
    if (value === undefined) throw new InputError(`--set: ${key} must be ${FORMS[form].what}`);
    return { value, sources: [], isStated: true };
  }

  // Tell the user about the entries that have no effect: those that are overridden, and those that the system ignores.
  const noteNoEffect = (entry: Entry, reason: string): void => {
    account(entry, context.variables.fill(entry), context);
    ledger.note(`${key} has no effect here: ${reason}.`, entry.key);
  };
  const onOverridden = (entry: Entry, winner: Entry): void => {
    if (winner.origin === "flag" && entry.origin === "env")
      checkFlagAndVariable(key, winner, entry, context);
    noteNoEffect(entry, whyOverriddenBy(winner, entry));
  };
  for (const entry of entriesOf(wanted, context, unused.entries))
    noteNoEffect(entry, unused.reason);

  // `serverWithDefault` is set if some server is left without an entry for the key.
  const candidates = entriesOf(wanted, context, context.entries);
  const { winners, serverWithDefault } = winnersOf(candidates, servers, onOverridden);
  const sources = winners.map((entry) => sourceOf(wanted, entry, context));
  const last = sources.at(-1);
  if (last === undefined) return { value: byDefault, sources, isStated: false };
  checkCertain(wanted, sources, serverWithDefault, servers);
  return { value: last.value, sources, isStated: false };
}

/**
 * Rejects a value that may not hold on all servers: its sources disagree, or they all depend on a condition, or some
 * server keeps the default.
 */
function checkCertain(
  wanted: Wanted,
  sources: readonly Source[],
  serverWithDefault: Entry | undefined,
  servers: Servers,
): void {
  const { key, byDefault } = wanted;
  const last = sources.at(-1)!;
  const remedy = `specify the value with ${wanted.flag ?? setText(key)}`;
  const other = sources.find(({ value }) => value !== last.value);
  if (other !== undefined) {
    throw last.at.failure(
      `${key} is ${last.value} here and ${other.value} at ${other.at.place}, and neither overrides the other; ${remedy}`,
    );
  }
  const hasCertainSource = sources.some(
    ({ entry }) => !servers.conditionOf(entry) || wanted.isSure?.(entry),
  );
  if (!hasCertainSource && last.value !== byDefault) {
    throw last.at.failure(
      `${key} is set under a condition, which hearsay does not evaluate; ${remedy}, or skip the line with ${ignoreText(last.entry.key)}`,
    );
  }
  if (serverWithDefault !== undefined && last.value !== byDefault && wanted.isPartial !== true) {
    throw last.at.failure(
      `${key} is ${last.value} here, but the server at ${serverWithDefault.key.place} has the default value; ${remedy}`,
    );
  }
}

/** From 3.4, etcd rejects a key that is set by both a flag and a variable (verifyEnv in pkg/flags/flag.go). */
function checkFlagAndVariable(key: string, flag: Entry, variable: Entry, context: Context): void {
  if (!context.refusesBoth) return;
  const problem = `etcd 3.4 or later refuses to start when ${key} is set by both a flag and a variable`;
  // If the flag takes its value from this variable, the value is certain. `via` lists the variables that a value uses.
  if (context.variables.fill(flag)?.via.includes(variable)) {
    context.ledger.note(`${problem} in its environment.`, variable.key);
    return;
  }
  throw flag.key.failure(
    `${problem} (${variable.key.place}); remove one, or specify the value with ${setText(key)}`,
  );
}

/** Marks an entry as accounted for, along with every assignment of the variables that its value uses. */
function account(entry: Entry, filled: Filled | undefined, { ledger, variables }: Context): void {
  // The "namesakes" of an assignment are the assignments to the same variable.
  const definitions = (filled?.via ?? []).flatMap((each) => [
    each,
    ...variables.takeNamesakes(each),
  ]);
  for (const { key, value, origin, path } of [entry, ...definitions]) {
    ledger.account(key);
    // A value of several words may mention other keys, so it stays subject to the check.
    if (!/\s/.test(value.text)) ledger.account(value);
    if (origin === "env" || origin === "local") ledger.accountVariable(path.name);
  }
}

/**
 * Whether the entry is a flag without a value, such as -dev. `holds: "next"` means that the parser took the next word
 * as the value. That is right for Redis, but the Go programs give a boolean flag a value only after "=".
 */
function isBareFlag({ origin, holds, value }: Entry, family: Family): boolean {
  if (origin !== "flag") return false;
  return holds === "next" ? family !== "redis" : value.text === "";
}

/** Fills in and parses the entry's value, and marks the entry as accounted for. */
function sourceOf(wanted: Wanted, entry: Entry, context: Context): Source {
  const { key, form, flag = setText(key) } = wanted;
  const found =
    form === "switch" && isBareFlag(entry, context.family)
      ? { text: "true", at: entry.key, via: [] }
      : context.variables.fill(entry);
  if (found === undefined) {
    throw entry.value.failure(
      `${key} has a placeholder; give its value with --env NAME=VALUE, or specify the key with ${flag}`,
    );
  }
  // etcd treats an empty variable as unset (pkg/flags/flag.go). YAML is the exception: in a Compose file, a variable
  // without a value inherits the shell's value, which is unknown.
  const isUnset =
    found.text === "" &&
    entry.origin === "env" &&
    entry.syntax !== "yaml" &&
    context.family === "etcd";
  const value = isUnset ? wanted.byDefault : FORMS[form].parse(found.text);
  if (value === undefined) {
    throw found.at.failure(
      `${key} must be ${FORMS[form].what}; correct it, or specify it with ${flag}`,
    );
  }
  account(entry, found, context);
  const isAnsibleOrHelmVariable =
    entry.origin === "file" && wanted.names === undefined && !keyPathPattern(key).test(entry.name);
  if (isAnsibleOrHelmVariable) {
    const text = `${key} is taken from a variable with a matching name. Your template may set a different value.`;
    context.ledger.note(text, entry.key);
  }
  return { text: found.text, at: found.at, by: found.by, via: found.via, entry, value };
}
