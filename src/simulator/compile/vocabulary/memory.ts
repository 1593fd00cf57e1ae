/**
 * Generates the code templates that read and write members of records, lists and sets. The "vocabulary" is the table of
 * types ("shapes") that a protocol's steps can use; each member of a shape has templates for the code it compiles to.
 *
 * In a template:
 * - `%0` is the record, list or set itself, which is an address.
 * - `%1` is the first argument, the index, or a loop's counter.
 * - `%v` is the assigned value.
 * - `$name` is the export `name` of assembly/internal.ts.
 * - `c$` is the address of the worker's context.
 *
 * A member's `get` template reads it, `set` assigns it, and `bound` is the exclusive limit of its index `%1`.
 */
import type { Layout } from "../../../protocols/model-layout.js";
import type { Extent, ListType, NumberType } from "../../../protocols/model-types.js";
import type { RecordType, SetType, Slot, Type } from "../../../protocols/model-types.js";
import { capitalised } from "../../../shared/capital.js";
import { listMethods } from "./lists.js";
import { INDEX, NONE, method } from "./shapes.js";
import type { Member, Shape, Vocabulary } from "./shapes.js";

/** A vocabulary under construction, with the memory layout of its model. */
export interface Draft extends Vocabulary {
  readonly layout: Layout;
  /** Whether the members of a message add to its size on the wire. */
  readonly sizesMembers: boolean;
}

/** Code for a size or offset: a constant, or a run-time lookup if it depends on the settings. */
export function extentCode({ numbered }: Draft, extent: Extent): string {
  if (typeof extent === "number") return `(${extent} as u32)`;
  return `$modelSize(c$, ${numbered.modelSize.indexOf(extent.key)})`;
}

/** Code that decodes a stored number. Nullable values are stored plus 1, so that zeroed memory reads as null. */
export function decodeCode({ name, isNullable }: NumberType, word: string): string {
  if (name === "bool") return `(${word} != 0)`;
  if (name === "i32") return `((${word} as i32) | 0)`;
  return isNullable ? `((${word} - 1) >>> 0)` : word;
}
export function encodeCode({ name, isNullable }: NumberType, value: string): string {
  if (name === "bool") return `((${value} ? 1 : 0) as u32)`;
  if (name === "i32") return `(${value} as u32)`;
  return isNullable ? `(${value} + 1)` : value;
}
/** Code that masks a value and shifts it to its position within a word. */
export function packCode(type: NumberType, value: string, shift: number): string {
  const word = encodeCode(type, value);
  return type.bits === 32 ? word : `((${word} & ${2 ** type.bits - 1}) << ${shift})`;
}

/**
 * Returns a type's name in steps. A record, list or set is named by its declared `text`, such as "Node[8]", and is
 * added to the vocabulary on first use.
 */
export function nameOf(draft: Draft, type: Type): string {
  if (type.sort === "number") return `${type.name}${type.isNullable ? "?" : ""}`;
  if (!Object.hasOwn(draft.shapes, type.text)) {
    draft.shapes[type.text] = { isAddress: true, ...shapeOf(draft, type) };
  }
  return type.text;
}

/** The members that steps can use on a record, list or set. For a list or set, `each` describes its `for…of` loop. */
function shapeOf(draft: Draft, type: RecordType | ListType | SetType): Shape {
  if (type.sort === "set") return setShape(draft, type);
  if (type.sort === "list") return listShape(draft, type);
  return { members: { ...clearAndCopy(draft, type), ...membersOf(draft, type, "%0") } };
}

/** The methods `clear` and `copy`, which treat a record or list as plain bytes. */
function clearAndCopy(draft: Draft, type: RecordType | ListType): Shape["members"] {
  const bytes = extentCode(draft, type.bytes);
  return {
    clear: method("void", `$clearShort(%0, ${bytes})`),
    copy: method("void", `$copyShort(%0, %1, ${bytes})`, `from ${type.text}`),
  };
}

function listShape(draft: Draft, type: ListType): Shape {
  // The entries begin `type.start` bytes after the list's address.
  const entriesAt = (address: string): string =>
    type.start === 0 ? address : `(${address} + ${type.start})`;
  const entry = entryOf(draft, type.entry, entriesAt("%0"), "%1");
  // A list of unknown length can only be indexed.
  if (type.length === undefined) return { members: { [INDEX]: entry } };
  // A bounded list can grow up to a capacity. Only such a list has a length word before its entries.
  const isBounded = type.start > 0;
  const capacity = extentCode(draft, type.length);
  // Code for the current length, which is also where iteration ends.
  const end = isBounded ? "$getU32(%0, 0)" : capacity;
  // Methods such as `indexOf` and `push` become functions or loops in which the variable `list` holds the address. So
  // `start` and `length` use that name in place of `%0`.
  const methods = listMethods(draft, {
    text: type.text,
    entry,
    entryBytes: extentCode(draft, type.entry.bytes),
    start: entriesAt("list"),
    length: end.replace("%0", "list"),
    capacity: isBounded ? capacity : undefined,
  });
  return {
    members: {
      ...clearAndCopy(draft, type),
      length: { type: "u32", get: end },
      ...(isBounded ? {} : keepLargerMethod(type, end)),
      ...methods,
      [INDEX]: { ...entry, bound: end },
    },
    // `isLive` makes the loop evaluate `end` in every pass, because its body may change a bounded list's length.
    each: { type: entry.type, from: "0", end, item: entry.get, isLive: isBounded },
  };
}

/** `keepLarger(other)` stores the element-wise maximum of two fixed-length lists. Only u32 and f32 lists have it. */
function keepLargerMethod(type: ListType, length: string): Shape["members"] {
  const maximumFunction = { u32: "raiseU32", f32: "raiseF32" }[type.entry.text];
  if (maximumFunction === undefined) return {};
  const call = `($${maximumFunction}(%0, %1, ${length}) == 1)`;
  return { keepLarger: method("bool", call, `other ${type.text}`) };
}

/**
 * The type of a set's elements. `of` names what the set ranges over: all nodes, the nodes that a failure detector
 * tracks ("subjects"), a declared group of nodes, or otherwise plain numbers.
 */
function elementTypeOf({ layout, model }: Draft, of: SetType["of"]): string {
  if (of === "nodes") return "Node";
  if (of === "subjects" && model.measuredAs === "detector") return "Subject";
  for (const [groupType, group] of Object.entries(layout.groups)) {
    if (group.name === of) return groupType;
  }
  return "u32";
}

/** The shape of a set, stored as one bit per element. Also adds the shape of its raw `words` to the vocabulary. */
function setShape(draft: Draft, { text, of, length, words }: SetType): Shape {
  const type = elementTypeOf(draft, of);
  const bound = extentCode(draft, length);
  const wordCount = extentCode(draft, words);
  const elementMethod = (result: string, get: string): Member => ({
    ...method(result, get, "element u32"),
    bound,
  });
  const unaryMethod = (name: string, result: string): [string, Member] => {
    return [name, method(result, `$bits${capitalised(name)}(%0, ${wordCount})`)];
  };
  const binaryMethod = (name: string, result: string): [string, Member] => {
    return [
      name,
      method(result, `$bits${capitalised(name)}(%0, %1, ${wordCount})`, `other ${text}`),
    ];
  };
  const word = {
    type: "u32",
    get: "$getU32(%0, %1)",
    set: "$setU32(%0, %1, %v)",
    bound: wordCount,
  };
  draft.shapes[`${text}.words`] = {
    isAddress: true,
    members: { length: { type: "u32", get: wordCount }, [INDEX]: word },
    each: { type: "u32", from: "0", end: wordCount, item: word.get },
  };
  const members = {
    has: elementMethod("bool", "($getBit(%0, %1) != 0)"),
    add: elementMethod("void", "$setBit(%0, %1)"),
    delete: elementMethod("void", "$clearBit(%0, %1)"),
    next: method(`${type}?`, `$bitsNext(%0, %1, ${wordCount})`, "from u32"),
    words: { type: `${text}.words`, get: "%0" },
    ...Object.fromEntries([
      unaryMethod("count", "u32"),
      unaryMethod("isEmpty", "bool"),
      unaryMethod("clear", "void"),
      binaryMethod("intersects", "bool"),
      binaryMethod("countCommon", "u32"),
      ...["copy", "addAll", "deleteAll", "keepOnly"].map((name) => binaryMethod(name, "void")),
    ]),
  };
  // Iteration jumps from element to element, until the search returns NONE. `isOpen` makes the loop compare its counter
  // with `end` by `!=` instead of `<`.
  const firstElementFrom = (at: string): string => `$bitsNext(%0, ${at}, ${wordCount})`;
  const from = firstElementFrom("0");
  const next = firstElementFrom("%1 + 1");
  return { members, each: { type, from, next, end: NONE, isOpen: true } };
}

/** The suffix of the accessor for this type, such as "U16" in `getU16`. */
function accessorSuffix({ name, bytes }: NumberType): string {
  return `${name === "f64" ? "F" : "U"}${(bytes as number) * 8}`;
}

/** Accesses entry `index` of an array that starts at `address`. */
export function entryOf(draft: Draft, type: Type, address: string, index: string): Member {
  const name = nameOf(draft, type);
  if (type.sort !== "number") {
    return { type: name, get: `(${address} + $mul32(${index}, ${extentCode(draft, type.bytes)}))` };
  }
  const get = decodeCode(type, `$get${accessorSuffix(type)}(${address}, ${index})`);
  return {
    type: name,
    get,
    set: `$set${accessorSuffix(type)}(${address}, ${index}, ${encodeCode(type, "%v")})`,
  };
}

/**
 * Accesses one member of the record at the address `record`. The `slot` gives the member's type and position. A number
 * that is not aligned is shifted and masked.
 * @param wordBits the width of each memory access, which is 8 or 16 for a record of that size
 */
export function slotMember(draft: Draft, slot: Slot, record: string, wordBits = 32): Member {
  // The member starts `base` bytes plus `bit` bits into the record.
  const { type, base, bit } = slot;
  const address = base === 0 ? record : `(${record} + ${extentCode(draft, base)})`;
  if (type.sort !== "number") {
    return { type: nameOf(draft, type), get: bit === 0 ? address : `(${address} + ${bit / 8})` };
  }
  const usesWholeBytes = type.bits === (type.bytes as number) * 8;
  const isAligned = bit % type.bits === 0;
  if (usesWholeBytes && isAligned) {
    return entryOf(draft, type, address, String(bit / type.bits));
  }
  const wordIndex = bit >>> 5;
  const place = `${address}, ${wordIndex}`;
  const shift = bit & 31;
  const mask = 2 ** type.bits - 1;
  const word = `$getU${wordBits}(${place})`;
  const otherBits = `(${word} & ${~(mask << shift) >>> 0})`;
  return {
    type: nameOf(draft, type),
    get: decodeCode(type, `((${word} >>> ${shift}) & ${mask})`),
    set: `$setU${wordBits}(${place}, ${packCode(type, "%v", shift)} | ${otherBits})`,
  };
}

/** The slots that steps can access. Padding and internal slots, whose names begin with `_`, are left out. */
export function namedSlots({ slots }: RecordType): Slot[] {
  return slots.filter(({ name }) => !name.startsWith("_"));
}

/** The members of the record whose address the code `address` computes. */
export function membersOf(draft: Draft, type: RecordType, address: string): Shape["members"] {
  const wordBits = type.bytes === 1 || type.bytes === 2 ? type.bytes * 8 : 32;
  return Object.fromEntries(
    namedSlots(type).map((slot) => [slot.name, slotMember(draft, slot, address, wordBits)]),
  );
}
