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
  for (const [entry, value] of lineage(model).flatMap(
    (each) => Object.entries(each) as [string, object][],
  )) {
    if (!Object.hasOwn(ENTRIES, entry)) {
      throw new Error(`it has no entry ${entry}${meantName(entry, Object.keys(ENTRIES))}`);
    }
    const sort = ENTRIES[entry as keyof Model];
    // The keys of a mapping must be identifiers.
    const names = sort === "mapping" ? Object.keys(value) : [];
    const invalidKey = names.find((name) => !/^[A-Za-z_]\w*$/.test(name));
    if (invalidKey !== undefined)
      throw new Error(`${entry} must be a mapping with alphanumeric keys, got "${invalidKey}"`);
    if (sort !== "messages" && sort !== "timers") continue;
    // A list may name only declared messages or timers. `[value].flat()` also accepts a single name.
    const known = sort === "timers" ? timers : messages;
    const noun = sort === "timers" ? "timer" : "message";
    const unknown = [value]
      .flat()
      .map(String)
      .find((name) => !known.includes(name));
    if (unknown !== undefined)
      throw new Error(`${entry}: ${unknown} is not a ${noun}${meantName(unknown, known)}`);
  }
  if (model.measuredAs !== undefined) checkDurable(model);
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

/** Rejects a misplaced `durable`. A restart keeps or clears a whole field, so only whole node fields can be durable. */
function checkDurable({ node = {}, types = {}, link = {} }: Model): void {
  // The durable members of a record. A single type, such as "u32 durable", has no members and gives an empty list,
  // because `Object.entries` yields its characters, and none of them contains " durable".
  const durableNames = (members: string | Members): string[] =>
    Object.entries(members).flatMap(([name, type]) =>
      String(type).includes(" durable") ? name : [],
    );
  for (const [name, members] of Object.entries(node)) {
    const durableCount = durableNames(members).length;
    if (durableCount !== 0 && durableCount !== Object.keys(members).length) {
      throw new Error(`${name}: either all members of a row are durable, or none`);
    }
  }
  for (const [name, members] of Object.entries({ ...types, link })) {
    const [member] = durableNames(members);
    if (member !== undefined)
      throw new Error(`${name}.${member}: only a member of a node can be durable`);
  }
}
