/**
 * Reads a model's state from raw memory by member name, for the functions of a protocol's declaration that inspect a
 * node: `roles`, which finds targets for faults, and `knows`, which gives the state to display.
 *
 * A "member" is a named piece of state, such as `term` in `node.term`. Its "owner" is what it belongs to: each node,
 * each node of a group, or the world, which exists once. The state is stored in "fields": arrays with one value per
 * owner. A `Column` describes one field. That value is either a single member or, if the column has `isRow`, a record
 * of several members, each described by a `Slot`.
 */
import { isBit } from "./model-entries.js";
import { layoutOf, type Column } from "./model-layout.js";
import { isBoundedList } from "./model-types.js";
import type { Extent, ListType, NumberType, SetType, Slot, Type } from "./model-types.js";
import type { Model } from "./model.js";
import type { MemberPath, Protocol } from "./protocol.js";

/** Where a member is stored: in the field of `column`, `base` bytes plus `bit` bits into its owner's value. */
type MemberLocation = Pick<Slot, "type" | "base" | "bit"> & { readonly column: Column };
/** A value that begins `bit` bits into the memory of a field. */
interface ValueLocation {
  readonly type: Type;
  readonly bit: number;
}
/** Evaluates a size, offset or length for the current run. */
type Size = (extent: Extent) => number;

/** The number that a declaration reads for null. `NodeState.member` also returns it for state that a node lacks. */
export const NULL = -1;

interface ModelIndex {
  /** The location of each member, by its name. */
  readonly locations: Map<string, MemberLocation>;
  /** The index of each size formula in the model's table of sizes, by the formula's key. */
  readonly sizeIndexes: Map<string, number>;
}
const indexCache = new WeakMap<Model, ModelIndex>();

/** Indexes the members of nodes, groups and the world. A node's member shadows others of the same name. */
function indexModel(model: Model): ModelIndex {
  const cached = indexCache.get(model);
  if (cached !== undefined) return cached;
  const { columns, groups, table } = layoutOf(model);
  const nodeColumnsLast = ["world", ...Object.keys(groups), "Node"].flatMap((name) =>
    columns.filter(({ owner }) => owner === name),
  );
  const locations = new Map<string, MemberLocation>();
  for (const column of nodeColumnsLast) {
    if (column.isRow && column.type.sort === "record") {
      for (const slot of column.type.slots) locations.set(slot.name, { ...slot, column });
    } else {
      locations.set(column.field, { column, type: column.type, base: 0, bit: 0 });
    }
  }
  const sizeIndexes = new Map(table.map(({ key }, index) => [key, index]));
  indexCache.set(model, { locations, sizeIndexes });
  return { locations, sizeIndexes };
}

/** Reads the number that starts at this bit. The type named "f64" also covers numbers that are stored in 32 bits. */
function numberAt({ name, bits, isNullable }: NumberType, data: DataView, bit: number): number {
  const firstByte = bit >>> 3;
  if (name === "f64")
    return bits === 64 ? data.getFloat64(firstByte, true) : data.getFloat32(firstByte, true);
  if (name === "i32") return data.getInt32(firstByte, true);
  // An unsigned number need not start or end at a byte. Read the bytes that hold it, little-endian, and cut it out.
  const lastByte = (bit + bits - 1) >>> 3;
  let word = 0;
  for (let byte = lastByte; byte >= firstByte; byte--) word = 256 * word + data.getUint8(byte);
  const stored = (word >>> (bit & 7)) % 2 ** bits;
  if (!isNullable) return stored;
  // A nullable number is stored as its value plus 1, so that 0 can mean null.
  return stored === 0 ? NULL : stored - 1;
}

/**
 * Follows one segment of a path: a name to a member of a record, or an index to an entry of a list or a bit of a set.
 * Returns undefined if the index is out of range.
 */
function descend(
  found: ValueLocation,
  segment: string | number,
  size: Size,
  data: DataView,
): ValueLocation | undefined {
  const { type, bit } = found;
  if (type.sort === "record" || typeof segment === "string") {
    const slot =
      type.sort === "record" ? type.slots.find(({ name }) => name === segment) : undefined;
    if (slot === undefined)
      throw new Error(`is not a valid path: ${type.text} has no member ${segment}`);
    return { type: slot.type, bit: bit + 8 * size(slot.base) + slot.bit };
  }
  if (type.sort === "number")
    throw new Error(`is not a valid path: ${type.text} has no entry ${segment}`);
  const isInRange =
    Number.isInteger(segment) && segment >= 0 && segment < lengthOf(type, bit, size, data);
  if (!isInRange) return undefined;
  if (type.sort === "set") return { type: wholeNumber(1), bit: bit + segment };
  const { entry, start: firstEntryByte } = type;
  return { type: entry, bit: bit + 8 * (firstEntryByte + segment * size(entry.bytes)) };
}

/** The length of a list or set. A bounded list, whose length varies, stores it in a word before its entries. */
function lengthOf(type: ListType | SetType, bit: number, size: Size, data: DataView): number {
  if (type.sort === "set" || !isBoundedList(type)) return size(type.length ?? 0);
  const hasMemory = data.byteLength > 0;
  return hasMemory ? data.getUint32(bit >>> 3, true) : 0;
}

/** The type with which `numberAt` reads this many raw bits. */
function wholeNumber(bits: number): NumberType {
  return {
    sort: "number",
    text: "u32",
    name: "u32",
    bits,
    isNullable: false,
    bytes: 4,
    alignment: 4,
  };
}

/** Flattens a value into the locations of its numbers. A set yields its words. */
function numbersOf(found: ValueLocation, size: Size, data: DataView): ValueLocation[] {
  const { type, bit } = found;
  if (type.sort === "number") return [found];
  if (type.sort === "set") {
    return Array.from({ length: size(type.words) }, (_, word) => ({
      type: wholeNumber(32),
      bit: bit + 32 * word,
    }));
  }
  const segments =
    type.sort === "record"
      ? type.slots.map(({ name }) => name)
      : [...Array(lengthOf(type, bit, size, data)).keys()];
  return segments.flatMap((segment) => numbersOf(descend(found, segment, size, data)!, size, data));
}

/** The names that `readMembers` knows. */
export function memberNames(model: Model): string[] {
  return [...indexModel(model).locations.keys()];
}

/**
 * Returns a reader of one node's state.
 * @param sizes the values of the model's table of sizes
 * @param fieldMemory returns the memory of a whole field
 * @returns a function that gives the numbers at a path. Its result is empty for state that the node does not have, and
 *   undefined if the model has no member of this name.
 */
export function readMembers(
  model: Model,
  sizes: readonly number[],
  node: number,
  fieldMemory: (field: string) => ArrayBufferView,
): (name: string, path: MemberPath) => number[] | undefined {
  const { locations, sizeIndexes } = indexModel(model);
  const size: Size = (extent) =>
    typeof extent === "number" ? extent : sizes[sizeIndexes.get(extent.key)!]!;
  return (name, path) => {
    const location = locations.get(name);
    if (location === undefined) return undefined;
    const { field, owner, type } = location.column;
    // A group consists of the nodes with the lowest ids, so other nodes have no value in its fields.
    const isGroupState = owner !== "Node" && owner !== "world";
    if (isGroupState && node >= size(location.column.owners)) return [];
    const ownerIndex = owner === "world" ? 0 : node;
    // A field of bools is packed, with one bit per owner.
    const bitsPerOwner = isBit(type) ? 1 : 8 * size(type.bytes);
    let found: ValueLocation | undefined = {
      type: isBit(type) ? wholeNumber(1) : location.type,
      bit: ownerIndex * bitsPerOwner + 8 * size(location.base) + location.bit,
    };
    const { buffer, byteOffset, byteLength } = fieldMemory(field);
    const data = new DataView(buffer, byteOffset, byteLength);
    for (const segment of path) found &&= descend(found, segment, size, data);
    // With some settings a declaration gives a field no memory.
    if (found === undefined || byteLength === 0) return [];
    return numbersOf(found, size, data).map((each) =>
      numberAt(each.type as NumberType, data, each.bit),
    );
  };
}

/**
 * The default of `knows`: it displays each member of a node that is a single number, bool or enumeration value. It
 * leaves out temporary ("scratch") members, and padding, whose names begin with "_".
 */
export function modelKnows(model: Model): NonNullable<Protocol["knows"]> {
  const { enums } = layoutOf(model);
  const displayed = [...indexModel(model).locations].filter(
    ([name, { type, column }]) =>
      column.owner === "Node" &&
      !column.flags.includes("scratch") &&
      type.sort === "number" &&
      !name.startsWith("_"),
  );
  const displayValue = (
    { name, isNullable }: NumberType,
    value: number,
  ): string | number | boolean => {
    if (isNullable && value === NULL) return "none";
    if (!Number.isFinite(value)) return String(value);
    return name === "bool" ? value !== 0 : (enums[name]?.[value] ?? value);
  };
  return ({ member }) => ({
    ...(model.measuredAs === "rumor" && { informed: member("informed") === 1 }),
    ...Object.fromEntries(
      displayed.map(([name, { type }]) => [name, displayValue(type as NumberType, member(name))]),
    ),
  });
}
