/**
 * Derives parts of a protocol's declaration from its `model`: memory fields, message and link sizes, and message names.
 * A "column" is a piece of state as the model declares it, with one value per owner (such as a node or a shard). A
 * "field" is the typed array that the engine allocates for it.
 */
import { fieldBytes, type FieldSpec } from "../shared/memory/layout.js";
import { lettersOf, lineage, type Model, type SizeSettings } from "./model.js";
import { HEADER_WORDS, layoutOf, type Column, type Layout } from "./model-layout.js";
import { valueOf, type Type } from "./model-types.js";
import type { Protocol } from "./protocol.js";

type Entries = Pick<
  Protocol,
  "fields" | "sizes" | "payloadWords" | "messages" | "kinds" | "timers" | "overTcp"
> &
  Pick<Protocol, "needsLinks" | "linkWords" | "scratchBytes">;

/** @param declaredFields the declaration's own fields */
export function modelEntries(model: Model, declaredFields: Protocol["fields"]): Entries {
  // The layout is computed lazily, because most commands use only one protocol.
  let laidOut: Layout | undefined;
  const layout = (): Layout => (laidOut ??= layoutOf(model));
  // A "letter" is a message or a timer.
  const letters = lettersOf(model);
  const messageNames = letters.filter(({ isTimer }) => !isTimer).map(({ name }) => name);
  const timerNames = letters.filter(({ isTimer }) => isTimer).map(({ name }) => name);
  const connections = lineage(model).flatMap((each) => each.connections ?? []);
  const overTcp = letters.filter(({ name }) => connections.includes(name)).map(({ kind }) => kind);
  const hasDatagrams = overTcp.length < messageNames.length;
  const entries: Entries = {
    fields: (settings) => withColumns(declaredFields(settings), layout().columns, settings),
    sizes: (settings) => layout().table.map(({ value }) => value(settings)),
    scratchBytes: (settings) =>
      model.measuredAs === undefined ? scratchBytes(layout(), settings) : 0,
    payloadWords: (parameters, nodes) => payloadWords(layout(), { parameters, nodes }),
    // `true` if all messages go over a connection, otherwise the kinds that do.
    ...(overTcp.length === 0 ? {} : { overTcp: !hasDatagrams || overTcp }),
  };
  // Without link state, messages only get names. With it, the protocol needs links, and declares kinds and timers.
  if (lineage(model).every(({ link }) => link === undefined)) {
    const messages = Object.fromEntries(letters.map(({ kind, name }) => [kind, name]));
    return letters.length === 0 ? entries : { ...entries, messages };
  }
  return {
    ...entries,
    needsLinks: true,
    linkWords(parameters, nodes) {
      const bytes = valueOf(layout().link!.bytes, { parameters, nodes } as SizeSettings);
      return Math.max(1, Math.ceil(bytes / 4));
    },
    kinds: Object.fromEntries(messageNames.map((name) => [name, `${name} messages`])),
    timers: timerNames,
  };
}

/** The size of a `scratch` list declared without a length: 3 words per message in an inbox batch. */
const OPEN_LIST_BYTES = 12_288;

function scratchBytes({ scratch }: Layout, settings: SizeSettings): number {
  const hasOpenList = scratch.slots.some(
    ({ type }) => type.sort === "list" && type.length === undefined,
  );
  return valueOf(scratch.bytes, settings) + (hasOpenList ? OPEN_LIST_BYTES : 0);
}

/** The words of the longest message after its header and first word; an even number if a message has an f64. */
function payloadWords({ letters }: Layout, settings: Partial<SizeSettings>): number {
  const bytes = letters.map(({ type }) => valueOf(type.bytes, settings as SizeSettings));
  const words = Math.max(0, Math.max(...bytes) / 4 - HEADER_WORDS - 1);
  return letters.some(({ type }) => type.alignment === 8) ? words + (words & 1) : words;
}

/** Whether a column of this type is stored as a bit field. */
export function isBit(type: Type): boolean {
  return type.text === "bool" || type.text === "bool:1";
}

/**
 * The element type of the typed array that stores a column, and its size in bytes. A list without a length prefix
 * (`start` is 0) has the element type of its entries.
 */
function elementOf(type: Type): readonly [FieldSpec["type"], number] {
  if (type.sort === "list" && type.start === 0) return elementOf(type.entry);
  if (type.bytes === 1) return ["u8", 1];
  if (type.bytes === 2) return ["u16", 2];
  return type.alignment === 8 ? ["f64", 8] : ["u32", 4];
}

function fieldOf(column: Column, settings: SizeSettings): FieldSpec {
  const { field: name, owner, type, flags } = column;
  const owners = valueOf(column.owners, settings);
  const [element, bytes] = elementOf(type);
  const isSharedByAll = owner === "world" && !flags.includes("byShard");
  const isDerived = flags.includes("scratch") || owner === "tallies";
  return {
    name,
    type: isBit(type) ? "bits" : element,
    count: isBit(type) ? owners : (owners * valueOf(type.bytes, settings)) / bytes,
    meaning: column.isRow ? name : `${name}: ${type.text}`,
    ...(isDerived ? {} : { digest: true }),
    ...(flags.includes("durable") ? { durable: true } : {}),
    ...(flags.includes("ahead") ? { ahead: true } : {}),
    ...(owner === "Node" ? {} : { shared: isSharedByAll ? true : "by shard" }),
  };
}

/**
 * Completes the declared fields: sizes the placeholders from `modelField`, and appends a field for each other column.
 * @throws Error when a given field cannot contain its column
 */
function withColumns(
  declaredFields: readonly FieldSpec[],
  columns: readonly Column[],
  settings: SizeSettings,
): readonly FieldSpec[] {
  const sized = declaredFields.map((field) => {
    // Only a placeholder has `changes`: its overrides of the derived field.
    if (!("changes" in field)) return field;
    const column = columns.find((each) => each.field === field.name);
    if (column === undefined) throw new Error(`the model has no field ${field.name}`);
    return { ...fieldOf(column, settings), ...(field.changes as Partial<FieldSpec>) };
  });
  const added = columns.flatMap((column) => {
    const needed = fieldOf(column, settings);
    const field = sized.find(({ name }) => name === needed.name);
    if (field === undefined) return [needed];
    const hasWrongNumberType = column.type.sort === "number" && field.type !== needed.type;
    if (hasWrongNumberType || (field.count > 0 && fieldBytes(field) < fieldBytes(needed))) {
      const [has, needs] = [field, needed].map(({ type, count }) => `${type}[${count}]`);
      throw new Error(`the field ${field.name} is ${has}, but the model needs ${needs}`);
    }
    return [];
  });
  return [...sized, ...added];
}
