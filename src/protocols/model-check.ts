/** Validates the top-level entries of a model, so that a misspelt one is not silently ignored. */
import { meantName } from "../shared/check.js";
import { lettersOf, lineage, type Members, type Model } from "./model.js";

/** What each entry holds: a mapping by name, a list of message names, a list of timer names, or something else. */
const ENTRIES: Readonly<Record<keyof Model, "mapping" | "messages" | "timers" | "other">> = {
  extends: "other",
  measuredAs: "other",
  plainRumor: "other",
  counts: "mapping",
  gauges: "mapping",
  until: "mapping",
  caps: "mapping",
  sizes: "mapping",
  enums: "mapping",
  types: "mapping",
  node: "mapping",
  groups: "mapping",
  shard: "mapping",
  world: "mapping",
  firstShard: "mapping",
  tallies: "mapping",
  link: "mapping",
  scratch: "mapping",
  messages: "mapping",
  timers: "mapping",
  numbers: "mapping",
  copies: "messages",
  connections: "messages",
  direct: "messages",
  whileDown: "timers",
};

export function isModelEntry(name: string): boolean {
  return Object.hasOwn(ENTRIES, name);
}

/** @throws Error that names the entry */
export function checkModel(model: Model): void {
  // A "letter" is a message or a timer.
  const letters = lettersOf(model);
  const messages = letters.filter(({ isTimer }) => !isTimer).map(({ name }) => name);
  const timers = letters.filter(({ isTimer }) => isTimer).map(({ name }) => name);
  // The lineage is the model and all models that it extends.
  const entries = lineage(model).flatMap((each) => Object.entries(each) as [string, object][]);
  for (const [entry, value] of entries) {
    if (!Object.hasOwn(ENTRIES, entry)) {
      throw new Error(`it has no entry ${entry}${meantName(entry, Object.keys(ENTRIES))}`);
    }
    const content = ENTRIES[entry as keyof Model];
    if (content === "mapping") checkKeysAreIdentifiers(entry, value);
    if (content === "messages") checkNamesAreKnown(entry, value, messages, "message");
    if (content === "timers") checkNamesAreKnown(entry, value, timers, "timer");
  }
  if (model.measuredAs !== undefined) checkDurable(model);
  checkMeasuredAs(model, messages);
}

function checkKeysAreIdentifiers(entry: string, mapping: object): void {
  const invalidKey = Object.keys(mapping).find((name) => !/^[A-Za-z_]\w*$/.test(name));
  if (invalidKey !== undefined)
    throw new Error(`${entry} must be a mapping with alphanumeric keys, got "${invalidKey}"`);
}

function checkNamesAreKnown(
  entry: string,
  nameOrNames: unknown,
  known: readonly string[],
  noun: "message" | "timer",
): void {
  const names = [nameOrNames].flat().map(String);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`${entry}: ${unknown} is not a ${noun}${meantName(unknown, known)}`);
}

/** `measuredAs` selects a model's standard measures. Checks the entries that need it, or that conflict with it. */
function checkMeasuredAs(model: Model, messages: readonly string[]): void {
  if (model.plainRumor === true && model.measuredAs !== undefined) {
    throw new Error("measuredAs and plainRumor cannot be used together");
  }
  if (model.measuredAs === undefined && (model.counts ?? model.gauges) !== undefined) {
    throw new Error("counts and gauges require measuredAs");
  }
  if (model.measuredAs === undefined && model.until !== undefined) {
    throw new Error('until needs measuredAs, such as "own"');
  }
  if (model.measuredAs === "rumor" && (model.copies ?? []).length === 0) {
    throw new Error(
      `a rumor model must list the messages that carry the rumor, such as copies: ["${messages[0] ?? "rumor"}"]`,
    );
  }
}

/**
 * Rejects a misplaced `durable`, the suffix of a type whose value survives a restart. A restart keeps or clears each
 * entry of `node` as a whole. So a "row", an entry with several members, cannot be partly durable:
 *
 *     node: { term: "u32 durable" }                      valid
 *     node: { vote: { for: "u8 durable", at: "u32" } }   invalid
 */
function checkDurable({ node = {}, types = {}, link = {} }: Model): void {
  for (const [name, members] of Object.entries(node)) {
    const durableCount = durableNames(members).length;
    if (durableCount !== 0 && durableCount !== Object.keys(members).length) {
      throw new Error(`${name}: either all members of a row must be durable, or none`);
    }
  }
  for (const [name, members] of Object.entries({ ...types, link })) {
    const [member] = durableNames(members);
    if (member !== undefined)
      throw new Error(`${name}.${member}: only members declared under node can be durable`);
  }
}

/** The names of the durable members. A single type, such as "u32 durable", has no members. */
function durableNames(members: string | Members): string[] {
  if (typeof members === "string") return [];
  return Object.keys(members).filter((name) => String(members[name]).includes(" durable"));
}
