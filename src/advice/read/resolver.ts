/**
 * Resolves the value of a key: finds the entries that set it, applies precedence, and notes the overridden ones. An
 * entry's `member` is its container's id (0 outside containers), and its `unit` is the id of its command or file.
 */
import type { System } from "../../protocols/system.js";
import { InputError } from "../../shared/errors.js";
import { ignoreText, type Ledger } from "./guard.js";
import type { Family } from "./recognize.js";
import type { Servers } from "./servers.js";
import type { Entry } from "./text.js";
import { FORMS, type Filled, type Form, type Variables } from "./values.js";

/** An entry that sets a key. */
export interface Source extends Filled {
  readonly entry: Entry;
  readonly value: number;
}

/** A key to resolve. */
export interface Wanted {
  /** The full name of the key. */
  readonly key: string;
  readonly form: Form;
  /** The value to use if nothing sets the key. */
  readonly byDefault: number;
  /** Matches the names of its entries, if the key's own name is not enough. */
  readonly names?: RegExp;
  /** The option that gives the value on the command line. Default: --set KEY=VALUE. */
  readonly flag?: string;
  /** Whether it is acceptable for only some servers to set the key. */
  readonly isPartial?: boolean;
  /** Whether to trust an entry even though it is inside a conditional branch. */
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
  readonly family: Family;
  readonly system: System;
  /** The entries that the system uses, in the order of reading. */
  readonly entries: readonly Entry[];
  /** The entries that the system ignores, and why. */
  readonly unused: { readonly entries: readonly Entry[]; readonly reason: string };
  readonly servers: Servers;
  /** The documents of ConfigMaps and Secrets that reach no server. */
  readonly unreferenced: ReadonlySet<number>;
  readonly variables: Variables;
  readonly ledger: Ledger;
  /** Values of --set by the full names of their keys. */
  readonly stated: ReadonlyMap<string, string>;
  /** Whether the system refuses to start when a flag and its variable are both set. */
  readonly refusesBoth: boolean;
}

/** The ranks are two apart, so that `rankOf` can place an entry between two origins. */
const RANKS = { program: 0, local: 0, file: 2, env: 4, flag: 6 };

/**
 * An entry's precedence; higher wins. A container's own variable outranks a ConfigMap's, and a file that Redis reads
 * through --include ranks with the flags.
 */
export function rankOf({ origin, syntax, isLate, member }: Entry): number {
  // A "late" entry is applied after the others of its origin: it comes from -hcl, --include or an EnvironmentFile.
  const isRedisInclude = isLate === true && syntax === "directive";
  if (isRedisInclude) return RANKS.flag;
  const isContainerVariable = origin === "env" && member > 0;
  return isLate === true || isContainerVariable ? RANKS[origin] + 1 : RANKS[origin];
}

/** Why an entry of a lower rank has no effect. */
function reasonOf(winner: Entry): string {
  if (rankOf(winner) === RANKS.flag) return "a flag overrides it";
  if (winner.origin === "file") return "-hcl overrides it";
  return winner.isLate === true ? "an EnvironmentFile overrides it" : "a variable overrides it";
}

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

/** The entries that set a key: by its own name, by its environment variable, or by an Ansible or Helm variable. */
export function entriesOf(
  { key, names }: Pick<Wanted, "key" | "names">,
  { family, system, servers }: Context,
  entries: readonly Entry[],
): Entry[] {
  const keyPattern = keyPathPattern(key);
  const rolePattern = roleVariablePattern(key, family);
  const variable = variableOf(key, system);
  // All spellings of a key end in the same letter, so compare that first, which is much faster than a pattern. Setting
  // `lowerCaseBit` in an ASCII letter's code makes it lower case.
  const lowerCaseBit = 32;
  const lastLetter = key.charCodeAt(key.length - 1);
  const found = entries.filter((entry) => {
    const { origin, name, path, holds } = entry;
    if (
      names === undefined &&
      (path.name.charCodeAt(path.name.length - 1) | lowerCaseBit) !== lastLetter
    )
      return false;
    if (origin === "program" || origin === "local" || holds === "block") return false;
    if (names !== undefined) return names.test(name);
    if (origin === "env") return path.name === variable;
    // `doubts` is true if the entry may be meant for another program.
    if (keyPattern.test(name)) return !servers.doubts(entry);
    return origin === "file" && rolePattern.test(name);
  });
  // If the key itself is set, drop the Ansible and Helm variables: they then count only through placeholders.
  const direct = found.filter(({ origin, name }) => origin !== "file" || keyPattern.test(name));
  return direct.length > 0 && names === undefined ? direct : found;
}

/** @throws InputError when the value is not valid or not certain */
export function resolve(wanted: Wanted, context: Context): Resolved {
  const { key, form, byDefault } = wanted;
  const { ledger, stated, unused, servers } = context;
  const statedText = stated.get(key);
  if (statedText !== undefined) {
    const value = FORMS[form].parse(statedText);
    if (value === undefined) throw new InputError(`--set: ${key} must be ${FORMS[form].what}`);
    return { value, sources: [], isStated: true };
  }
  const noteOverridden = (entry: Entry, reason: string): void => {
    account(entry, context.variables.fill(entry), context);
    ledger.note(`${key} has no effect here: ${reason}.`, entry.key);
  };
  for (const entry of entriesOf(wanted, context, unused.entries))
    noteOverridden(entry, unused.reason);
  const candidates = entriesOf(wanted, context, context.entries);
  const { winners, serverWithDefault } = winnersOf(candidates, context, (entry, winner) => {
    if (winner.origin === "flag" && entry.origin === "env")
      checkFlagAndVariable(key, winner, entry, context);
    noteOverridden(
      entry,
      rankOf(entry) === rankOf(winner) ? "a later line overrides it" : reasonOf(winner),
    );
  });
  const sources = winners.map((entry) => sourceOf(wanted, entry, context));
  const last = sources.at(-1);
  if (last === undefined) return { value: byDefault, sources, isStated: false };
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
      `${key} is ${last.value} here, but the server at ${serverWithDefault.key.place} has the default; ${remedy}`,
    );
  }
  return { value: last.value, sources, isStated: false };
}

/** The entries that share a scope: one command, one container, or all servers. */
interface Group {
  /** The highest-ranking entries, at most one per file or command. */
  readonly top: Entry[];
  readonly lower: Entry[];
  /** An entry that outranks `top` on some server. */
  beatenBy?: Entry;
  /** Set if `top` has the highest rank on at least one server. */
  wins?: true;
}

/**
 * Applies precedence in three steps: later lines override earlier ones in the same place, higher ranks override lower
 * ones in a group, and then each server uses the best of the groups that reach it.
 * @returns the entries in effect for at least one server, and a server for which nothing sets the key
 */
function winnersOf(
  candidates: readonly Entry[],
  { servers }: Context,
  noteOverridden: (entry: Entry, winner: Entry) => void,
): { winners: Entry[]; serverWithDefault: Entry | undefined } {
  if (candidates.length === 0) return { winners: [], serverWithDefault: servers.all[0]?.at };
  // 1. Later lines override earlier ones.
  const remaining = dropOverwritten(candidates, noteOverridden);
  // 2. Group the entries by the id of their command or container, or under ALL_SERVERS (0), and split groups by rank.
  const groups = new Map<number, Group>();
  // A conditional entry overrides nothing, so it is kept alongside the winners.
  const conditional = [...remaining].filter((entry) => servers.conditionOf(entry) !== undefined);
  for (const entry of conditional) remaining.delete(entry);
  for (const entry of [...remaining].sort((a, b) => rankOf(b) - rankOf(a))) {
    const id = groupIdOf(entry, servers);
    const group = groups.get(id) ?? { top: [], lower: [] };
    groups.set(id, group);
    const isTop = rankOf(entry) === rankOf(group.top[0] ?? entry);
    (isTop ? group.top : group.lower).push(entry);
  }
  // 3. For each server, compare the groups that reach it: its command's, its container's, and that of all servers.
  let serverWithDefault: Entry | undefined;
  for (const { member, unit, at } of servers.all) {
    const ids =
      unit === undefined ? [member, ALL_SERVERS] : [commandGroup(unit), member, ALL_SERVERS];
    const serverGroups = ids.map((id) => groups.get(id)).filter((group) => group !== undefined);
    let best: Entry | undefined;
    for (const { top } of serverGroups) if (!best || rankOf(top[0]!) > rankOf(best)) best = top[0];
    if (best === undefined) serverWithDefault ??= at;
    for (const group of serverGroups) {
      if (rankOf(group.top[0]!) === rankOf(best!)) group.wins = true;
      else group.beatenBy = best!;
    }
  }
  // Collect the winners, and report every other entry as overridden.
  const winners = new Set(conditional);
  for (const { top, lower, wins, beatenBy } of groups.values()) {
    for (const entry of lower) noteOverridden(entry, top[0]!);
    for (const entry of top) {
      // A group that reaches no known server has neither field, and stays in effect.
      if (wins === true || beatenBy === undefined) winners.add(entry);
      else noteOverridden(entry, beatenBy);
    }
  }
  return { winners: candidates.filter((entry) => winners.has(entry)), serverWithDefault };
}

/** The candidates that no later line of the same rank and place overrides. */
function dropOverwritten(
  candidates: readonly Entry[],
  noteOverridden: (entry: Entry, winner: Entry) => void,
): Set<Entry> {
  const slots = new Map<string, Entry>();
  const remaining = new Set(candidates);
  for (const entry of candidates) {
    const { member, unit, origin, path } = entry;
    // The variables of a container are one list, wherever they are written.
    const place = origin === "env" && member > 0 ? "" : `${unit} ${path.parent!.names.join(".")}`;
    const slot = `${member} ${rankOf(entry)} ${place}`;
    const earlier = slots.get(slot);
    slots.set(slot, entry);
    if (earlier === undefined) continue;
    const isInOtherBranch = entry.branch !== undefined && entry.branch !== earlier.branch;
    if (isInOtherBranch) continue;
    remaining.delete(earlier);
    noteOverridden(earlier, entry);
  }
  return remaining;
}

/** The group of the entries that apply to all servers. The id of any other group is that of its container or command. */
const ALL_SERVERS = 0;

/** Unit and container ids share a counter and collide only at 0, so unit 0 is mapped to -1. */
const commandGroup = (unit: number): number => (unit === 0 ? -1 : unit);

function groupIdOf(entry: Entry, servers: Servers): number {
  if (servers.commandOf(entry) !== undefined) return commandGroup(entry.unit);
  return servers.runsIn(entry.member) ? entry.member : ALL_SERVERS;
}

/** From 3.4, etcd rejects a key that is set by both a flag and a variable (verifyEnv in pkg/flags/flag.go). */
function checkFlagAndVariable(key: string, flag: Entry, variable: Entry, context: Context): void {
  if (!context.refusesBoth) return;
  const problem = `etcd 3.4 and later does not start when ${key} is set by both a flag and a variable`;
  // When the flag takes its value from this variable, the value is certain.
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
  const definitions = (filled?.via ?? []).flatMap((each) => [
    each,
    ...variables.takeNamesakes(each),
  ]);
  for (const { key, value, origin, path } of [entry, ...definitions]) {
    ledger.account(key);
    if (!/\s/.test(value.text)) ledger.account(value);
    if (origin === "env" || origin === "local") ledger.accountVariable(path.name);
  }
}

function sourceOf(wanted: Wanted, entry: Entry, context: Context): Source {
  const { key, form, flag = setText(key) } = wanted;
  // A boolean flag without a value means true. Only Redis takes the next word (`holds: "next"`) as such a flag's value;
  // in Go, the value must follow "=".
  const hasNoValue = entry.holds === "next" ? context.family !== "redis" : entry.value.text === "";
  const found =
    form === "switch" && entry.origin === "flag" && hasNoValue
      ? { text: "true", at: entry.key, via: [] }
      : context.variables.fill(entry);
  if (found === undefined) {
    throw entry.value.failure(
      `${key} has a placeholder; give its value with --env NAME=VALUE, or specify the key with ${flag}`,
    );
  }
  // etcd ignores an empty variable (pkg/flags/flag.go), but in Compose it may inherit the shell's value.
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
    const text = `${key} is taken from a variable named after it. The template that uses it may differ.`;
    context.ledger.note(text, entry.key);
  }
  return { text: found.text, at: found.at, by: found.by, via: found.via, entry, value };
}
