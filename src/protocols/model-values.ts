/**
 * Reads a model's state from raw memory by member name, for a declaration's `roles` and `knows` functions.
 *
 * A "member" is a named piece of state, such as `term` in `node.term`. Its "owner" is what it belongs to: each node,
 * each node of a group, or the world, which exists once. The state is stored in "fields": arrays with one value per
 * owner. A `Column` describes one field. That value is either a single member or, if the column has `isRow`, a record
 * of several members, each described by a `Slot`.
 */
import { isBit } from "./model-entries.js";
import { layoutOf, type Column } from "./model-layout.js";
import type { Extent, NumberType, Slot, Type } from "./model-types.js";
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

/** What `row` and `member` return for null, and `member` for state that a node does not have. */
export const NULL = -1;

/** Per model: `places` maps a member's name to its location, and `keys` a formula to its index in the size table. */
const locationCache = new WeakMap<
  Model,
  { places: Map<string, MemberLocation>; keys: Map<string, number> }
>();

/** Locates the members of nodes, groups and the world by name. A node's member shadows others of the same name. */
function locateMembers(model: Model) {
  if (!locationCache.has(model)) {
    const { columns, groups, table } = layoutOf(model);
    const owned = ["world", ...Object.keys(groups), "Node"].flatMap((name) =>
      columns.filter(({ owner }) => owner === name),
    );
    const places = owned.flatMap((column): [string, MemberLocation][] =>
      column.isRow && column.type.sort === "record"
        ? column.type.slots.map((slot) => [slot.name, { ...slot, column }])
        : [[column.field, { column, type: column.type, base: 0, bit: 0 }]],
    );
    locationCache.set(model, {
      places: new Map(places),
      keys: new Map(table.map(({ key }, index) => [key, index])),
    });
  }
  return locationCache.get(model)!;
}

function numberAt({ name, bits, isNullable }: NumberType, data: DataView, bit: number): number {
  const firstByte = bit >>> 3;
  if (name === "f64")
    return bits === 64 ? data.getFloat64(firstByte, true) : data.getFloat32(firstByte, true);
  if (name === "i32") return data.getInt32(firstByte, true);
  // Read the bytes that hold the bits, little-endian. A nullable number is stored plus 1, so that 0 is null.
  let word = 0;
  for (let byte = (bit + bits - 1) >>> 3; byte >= firstByte; byte--)
    word = 256 * word + data.getUint8(byte);
  const stored = (word >>> (bit & 7)) % 2 ** bits;
  // Adding NULL (-1) removes that offset, and turns a stored 0 into NULL.
  return stored + (isNullable ? NULL : 0);
}

/** Follows one path segment to a record member, list entry or set element (as a bool). Returns undefined if out of range. */
function descend(
  found: ValueLocation,
  step: string | number,
  size: Size,
  data: DataView,
): ValueLocation | undefined {
  const { type, bit } = found;
  if (type.sort === "record" || typeof step === "string") {
    const slot = type.sort === "record" ? type.slots.find(({ name }) => name === step) : undefined;
    if (slot === undefined)
      throw new Error(`is not a valid path: ${type.text} has no member ${step}`);
    return { type: slot.type, bit: bit + 8 * size(slot.base) + slot.bit };
  }
  if (type.sort === "number")
    throw new Error(`is not a valid path: ${type.text} has no entry ${step}`);
  if (!(Number.isInteger(step) && step >= 0 && step < lengthOf(found, size, data)))
    return undefined;
  if (type.sort === "set") return { type: wholeNumber(1), bit: bit + step };
  return { type: type.entry, bit: bit + 8 * (type.start + step * size(type.entry.bytes)) };
}

/** The length of a list or set. A bounded list, whose length varies, stores it in a word before its entries. */
function lengthOf({ type, bit }: ValueLocation, size: Size, data: DataView): number {
  // `start` is the offset of the first entry. If it is 0, there is no length word, and the type gives the length.
  if (type.sort !== "list" || type.start === 0)
    return size("length" in type ? (type.length ?? 0) : 0);
  return data.byteLength === 0 ? 0 : data.getUint32(bit >>> 3, true);
}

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
  const steps =
    type.sort === "record"
      ? type.slots.map(({ name }) => name)
      : [...Array(lengthOf(found, size, data)).keys()];
  return steps.flatMap((step) => numbersOf(descend(found, step, size, data)!, size, data));
}

/** The names that `readMembers` knows. */
export function memberNames(model: Model): string[] {
  return [...locateMembers(model).places.keys()];
}

/**
 * Returns a reader of one node's state.
 * @param sizes the values of the model's table of sizes
 * @param values the memory of a whole field
 * @returns a function that gives the numbers at a path. Its result is empty for state that the node does not have, and
 *   undefined if the model has no member of this name.
 */
export function readMembers(
  model: Model,
  sizes: readonly number[],
  node: number,
  values: (field: string) => ArrayBufferView,
): (name: string, path: MemberPath) => number[] | undefined {
  const { places, keys } = locateMembers(model);
  const size: Size = (extent) =>
    typeof extent === "number" ? extent : sizes[keys.get(extent.key)!]!;
  return (name, path) => {
    const location = places.get(name);
    if (location === undefined) return undefined;
    const { field, owner, owners, type } = location.column;
    // `owner` names the kind of owner, and `owners` is their count. A kind other than "Node" and "world" is a group,
    // which consists of the nodes with ids below that count.
    if (owner !== "Node" && owner !== "world" && node >= size(owners)) return [];
    const ownerFirstBit = (owner === "world" ? 0 : node) * (isBit(type) ? 1 : 8 * size(type.bytes));
    let found: ValueLocation | undefined = {
      type: isBit(type) ? wholeNumber(1) : location.type,
      bit: ownerFirstBit + 8 * size(location.base) + location.bit,
    };
    const { buffer, byteOffset, byteLength } = values(field);
    const data = new DataView(buffer, byteOffset, byteLength);
    for (const step of path) found &&= descend(found, step, size, data);
    // With some settings a declaration gives a field no memory.
    if (found === undefined || byteLength === 0) return [];
    return numbersOf(found, size, data).map((each) =>
      numberAt(each.type as NumberType, data, each.bit),
    );
  };
}

/** The default of `knows`: each member that is one number, as the steps see it. */
export function modelKnows(model: Model): NonNullable<Protocol["knows"]> {
  const { enums } = layoutOf(model);
  const places = [...locateMembers(model).places].filter(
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
      places.map(([name, { type }]) => [name, displayValue(type as NumberType, member(name))]),
    ),
  });
}
