/**
 * Derives parts of a protocol's declaration from its `model`: memory fields, message and link sizes, and message names.
 * A "column" is a piece of state as the model declares it, with one value per owner (such as a node or a shard). A
 * "field" is the typed array that the engine allocates for it.
 */
import { fieldBytes, type FieldSpec } from "../shared/memory/layout.js";
import { lettersOf, lineage, type Letter, type Model, type SizeSettings } from "./model.js";
import { HEADER_WORDS, layoutOf, type Column, type Layout } from "./model-layout.js";
import { isBoundedList, valueOf, type Type } from "./model-types.js";
import type { Protocol } from "./protocol.js";

/** The properties of a `Protocol` that follow from its model. */
type DerivedProperties = Pick<
  Protocol,
  "fields" | "sizes" | "payloadWords" | "messages" | "kinds" | "timers" | "overTcp"
> &
  Pick<Protocol, "needsLinks" | "linkWords" | "scratchBytes">;

/** @param declaredFields the fields that the declaration lists by hand */
export function modelEntries(model: Model, declaredFields: Protocol["fields"]): DerivedProperties {
  // The layout is computed lazily, because most commands use only one protocol.
  let laidOut: Layout | undefined;
  const layout = (): Layout => (laidOut ??= layoutOf(model));
  // A "letter" is a message or a timer. Its `kind` is the number that identifies it.
  const letters = lettersOf(model);
  const modelAndBases = lineage(model);
  const hasLinkState = modelAndBases.some(({ link }) => link !== undefined);
  return {
    fields: (settings) => withColumns(declaredFields(settings), layout().columns, settings),
    sizes: (settings) => layout().table.map(({ value }) => value(settings)),
    // A model with standard measures (`measuredAs`) has its scratch memory among its columns instead.
    scratchBytes: (settings) =>
      model.measuredAs === undefined ? scratchBytes(layout(), settings) : 0,
    payloadWords: (parameters, nodes, clock = "round") =>
      payloadWords(layout(), { parameters, nodes, clock }),
    ...tcpProperty(modelAndBases, letters),
    ...(hasLinkState ? linkProperties(letters, layout) : labelProperty(letters)),
  };
}

/** `overTcp` lists the kinds that go over a connection. It is true if all messages do, and absent if none does. */
function tcpProperty(
  models: readonly Model[],
  letters: readonly Letter[],
): Pick<Protocol, "overTcp"> {
  const tcpNames = models.flatMap((each) => each.connections ?? []);
  const tcpKinds = letters.filter(({ name }) => tcpNames.includes(name)).map(({ kind }) => kind);
  if (tcpKinds.length === 0) return {};
  const messageCount = letters.filter(({ isTimer }) => !isTimer).length;
  return { overTcp: tcpKinds.length < messageCount ? tcpKinds : true };
}

/** For a model without state on links: `messages`, which only labels the kinds for display. */
function labelProperty(letters: readonly Letter[]): Pick<Protocol, "messages"> {
  if (letters.length === 0) return {};
  return { messages: Object.fromEntries(letters.map(({ kind, name }) => [kind, name])) };
}

/** For a model with state on links: the size of that state, and `kinds`, which makes the engine count each kind. */
function linkProperties(
  letters: readonly Letter[],
  layout: () => Layout,
): Pick<Protocol, "needsLinks" | "linkWords" | "kinds" | "timers"> {
  const messageNames = letters.filter(({ isTimer }) => !isTimer).map(({ name }) => name);
  const timerNames = letters.filter(({ isTimer }) => isTimer).map(({ name }) => name);
  return {
    needsLinks: true,
    linkWords(parameters, nodes) {
      const bytes = valueOf(layout().link!.bytes, { parameters, nodes } as SizeSettings);
      return Math.max(1, Math.ceil(bytes / 4));
    },
    kinds: Object.fromEntries(messageNames.map((name) => [name, `${name} messages`])),
    timers: timerNames,
  };
}

/**
 * The room for an "open" list in scratch memory, which is one declared without a length, such as "u32[]". It holds
 * 3 words for each message in a batch of received messages.
 */
const OPEN_LIST_BYTES = 12_288;

function scratchBytes({ scratch }: Layout, settings: SizeSettings): number {
  const hasOpenList = scratch.slots.some(
    ({ type }) => type.sort === "list" && type.length === undefined,
  );
  return valueOf(scratch.bytes, settings) + (hasOpenList ? OPEN_LIST_BYTES : 0);
}

/** Every message has room for its header and one word of data. */
const FIXED_WORDS = HEADER_WORDS + 1;

/** The words that the longest message or timer needs beyond FIXED_WORDS. */
function payloadWords({ letters }: Layout, settings: Partial<SizeSettings>): number {
  const bytes = letters.map(({ type }) => valueOf(type.bytes, settings as SizeSettings));
  const words = Math.max(0, Math.max(...bytes) / 4 - FIXED_WORDS);
  // An even number of words keeps an f64 aligned in consecutive messages.
  const hasF64 = letters.some(({ type }) => type.alignment === 8);
  const paddingWords = hasF64 ? words & 1 : 0;
  return words + paddingWords;
}

/** Whether a column of this type is stored as a bit field. */
export function isBit(type: Type): boolean {
  return type.text === "bool" || type.text === "bool:1";
}

/** The element of the typed array that stores a column. A list of fixed length is stored as its entries. */
function elementOf(type: Type): { type: FieldSpec["type"]; bytes: number } {
  if (type.sort === "list" && !isBoundedList(type)) return elementOf(type.entry);
  if (type.bytes === 1) return { type: "u8", bytes: 1 };
  if (type.bytes === 2) return { type: "u16", bytes: 2 };
  return type.alignment === 8 ? { type: "f64", bytes: 8 } : { type: "u32", bytes: 4 };
}

function fieldOf(column: Column, settings: SizeSettings): FieldSpec {
  const { field: name, owner, type, flags } = column;
  const ownerCount = valueOf(column.owners, settings);
  const element = elementOf(type);
  // The "world" is state that exists once. Shards read each other's writes to it, unless it is flagged "byShard".
  const isSharedByAll = owner === "world" && !flags.includes("byShard");
  // The digest is the hash of a trial's final state. Temporary memory and counters ("tallies") are not part of it.
  const isInDigest = !flags.includes("scratch") && owner !== "tallies";
  return {
    name,
    type: isBit(type) ? "bits" : element.type,
    count: isBit(type) ? ownerCount : (ownerCount * valueOf(type.bytes, settings)) / element.bytes,
    // A row is a record of several members, and has no type text to show.
    meaning: column.isRow ? name : `${name}: ${type.text}`,
    ...(isInDigest ? { digest: true } : {}),
    // A "durable" field survives a restart, and an "ahead" field is prefetched.
    ...(flags.includes("durable") ? { durable: true } : {}),
    ...(flags.includes("ahead") ? { ahead: true } : {}),
    // A `shared` field is no node's own state, so it survives when a node loses that.
    ...(owner === "Node" ? {} : { shared: isSharedByAll ? true : "by shard" }),
  };
}

/**
 * Returns the declared fields, followed by a field for each column that they do not include.
 * @throws Error when a declared field cannot contain its column
 */
function withColumns(
  declaredFields: readonly FieldSpec[],
  columns: readonly Column[],
  settings: SizeSettings,
): readonly FieldSpec[] {
  const declared = declaredFields.map((field) => fillPlaceholder(field, columns, settings));
  const added: FieldSpec[] = [];
  for (const column of columns) {
    const needed = fieldOf(column, settings);
    const field = declared.find(({ name }) => name === needed.name);
    if (field === undefined) added.push(needed);
    else checkFits(field, needed, column.type);
  }
  return [...declared, ...added];
}

/**
 * A declaration can list a placeholder, `modelField(name, changes)`, to set the position of a column among its fields.
 * This returns that column's field with the `changes` applied. Any other field is returned as it is.
 */
function fillPlaceholder(
  field: FieldSpec,
  columns: readonly Column[],
  settings: SizeSettings,
): FieldSpec {
  if (!("changes" in field)) return field;
  const column = columns.find((each) => each.field === field.name);
  if (column === undefined) throw new Error(`the model has no field ${field.name}`);
  return { ...fieldOf(column, settings), ...(field.changes as Partial<FieldSpec>) };
}

function checkFits(field: FieldSpec, needed: FieldSpec, columnType: Type): void {
  const hasWrongNumberType = columnType.sort === "number" && field.type !== needed.type;
  // A count of 0 is allowed: a declaration uses it to give a field no memory.
  if (hasWrongNumberType || (field.count > 0 && fieldBytes(field) < fieldBytes(needed))) {
    const has = `${field.type}[${field.count}]`;
    const needs = `${needed.type}[${needed.count}]`;
    throw new Error(`the field ${field.name} is ${has}, but the model needs ${needs}`);
  }
}
