/**
 * Parses the types that a model declares as text, such as "u32" or "Node[<=8]", and computes their sizes and the
 * offsets of their members. A word has 32 bits.
 */
import type { Members, SizeSettings } from "./model.js";

/** A number that depends on the settings of a run. `key` spells it out, as in "times(nodes,4)", and identifies it. */
export interface Formula {
  readonly key: string;
  readonly value: (settings: SizeSettings) => number;
}
/** A size, offset or length: either a constant, or a formula of the settings. */
export type Extent = number | Formula;

interface Sized {
  /** The type's text in the declaration. */
  readonly text: string;
  readonly bytes: Extent;
  /** 8 when it contains an f64, otherwise 4. */
  readonly alignment: number;
}
export interface NumberType extends Sized {
  readonly sort: "number";
  /** The type that a protocol's step functions compute with: the declared one, but u32 for u8 and u16, f64 for f32. */
  readonly name: string;
  readonly bits: number;
  readonly isNullable: boolean;
}
export interface RecordType extends Sized {
  readonly sort: "record";
  readonly slots: readonly Slot[];
}
/**
 * "T[8]" always has 8 entries, and "T[]" has no declared length. "T[<=8]" is a "bounded" list: it has up to 8 entries,
 * and stores its current length before them.
 */
export interface ListType extends Sized {
  readonly sort: "list";
  readonly entry: Type;
  /** For a bounded list, this is its capacity. */
  readonly length: Extent | undefined;
  /** The byte offset of its first entry: after the stored length in a bounded list, and otherwise 0. */
  readonly start: number;
}
/** "bits[n]": a set of numbers below `length`, with one bit for each. */
export interface SetType extends Sized {
  readonly sort: "set";
  readonly length: Extent;
  readonly words: Extent;
  /** The name of the size that bounds the set. For example, a set of `nodes` contains node ids. */
  readonly of: string;
}
export type Type = NumberType | RecordType | ListType | SetType;

/**
 * A member of a record. Its offset has two parts: `base` bytes, which may depend on the settings, plus a constant `bit`
 * bits. `base` is 0 until an earlier member has a size that depends on the settings.
 */
export interface Slot {
  readonly name: string;
  readonly type: Type;
  readonly base: Extent;
  readonly bit: number;
  readonly flags: readonly string[];
  /** Whether this member overlays an earlier one, as in a union. */
  readonly isView: boolean;
}

/** Resolves the names within a type. */
export interface Names {
  /**
   * Returns the record or aliased type, or undefined for a scalar type.
   * @throws for unknown names
   */
  type(name: string): Type | undefined;
  /** Resolves a name in brackets, such as "nodes" in "u8[nodes]". */
  length(name: string): Formula;
}

export function valueOf(extent: Extent, settings: SizeSettings): number {
  return typeof extent === "number" ? extent : extent.value(settings);
}

/**
 * Lifts a binary operation to extents. Two constants give a constant; otherwise the result is a new formula.
 * @param nameInKey how the formula's key spells the operation: `ceilDiv` appears as in "parts(nodes,32)"
 */
function combine(nameInKey: string, rule: (a: number, b: number) => number) {
  return (a: Extent, b: Extent): Extent => {
    if (typeof a === "number" && typeof b === "number") return rule(a, b);
    const key = `${nameInKey}(${[a, b].map((each) => (typeof each === "number" ? each : each.key)).join()})`;
    return { key, value: (settings) => rule(valueOf(a, settings), valueOf(b, settings)) };
  };
}
const plus = combine("plus", (a, b) => a + b);
const times = combine("times", (a, b) => a * b);
const ceilDiv = combine("parts", (a, b) => Math.ceil(a / b));
const roundUpTo = combine("padded", (a, b) => Math.ceil(a / b) * b);
const larger = combine("larger", Math.max);

/**
 * A member's text. Only the type name is required. The groups, for "Node?:16[<=8] @3.16 durable":
 *
 *     Node        ?          :16         [<=8]          @3     .16   durable
 *     type name   nullable   bit width   list lengths   word   bit   flags
 */
const MEMBER =
  /^(\w+)(\?)?(?::(\d+))?((?:\[(?:<=\w+|\w*)\])*)(?: @(\d+)(?:\.(\d+))?)?((?: (?:durable|ahead|scratch))*)$/;
const BITS: Readonly<Record<string, number>> = { u8: 8, u16: 16, f64: 64 };
const TYPE_IN_STEPS: Readonly<Record<string, string>> = { u8: "u32", u16: "u32", f32: "f64" };
export const NUMBERS = ["u8", "u16", "u32", "i32", "f32", "f64", "bool"];

export interface Member {
  readonly type: Type;
  /** The offset in bits from the start of the record, if the text has "@word.bit". */
  readonly at: number | undefined;
  readonly flags: readonly string[];
}

/**
 * Parses a member's text.
 * @param label names the member in errors
 */
export function readMember(label: string, text: string, names: Names): Member {
  const match = typeof text === "string" ? MEMBER.exec(text) : null;
  if (match === null) {
    throw new Error(
      `${label} must be a type like "u32", "Node?[8]" or "Node[<=8]", got ${JSON.stringify(text)}`,
    );
  }
  const [, typeName = "", nullMark, width, brackets = "", word, bit = "0", flags = ""] = match;
  try {
    const lengths = [...brackets.matchAll(/\[(.*?)\]/g)].map(([, length]) => length!);
    // A set uses up the last length: "bits[4][nodes]" is a list of 4 sets.
    const resolved = typeName === "bits" ? setOf(lengths.pop() ?? "", names) : names.type(typeName);
    const isNullable = nullMark !== undefined;
    if (resolved !== undefined && (isNullable || width !== undefined)) {
      throw new Error("only a number can be nullable (?) or have a bit width");
    }
    let type = resolved ?? numberOf(typeName, isNullable, width);
    // The last length is that of the innermost list.
    for (const length of lengths.toReversed()) type = listOf(type, length, names);
    const at = word === undefined ? undefined : Number(word) * 32 + Number(bit);
    // Each flag follows a space, as in " durable ahead", so the first piece is empty.
    return { type, at, flags: flags.split(" ").slice(1) };
  } catch (error) {
    throw new Error(`${label}: ${(error as Error).message}`);
  }
}

function numberOf(typeName: string, isNullable: boolean, width: string | undefined): NumberType {
  const bits = width === undefined ? (BITS[typeName] ?? 32) : Number(width);
  const isSigned = ["i32", "f32", "f64"].includes(typeName);
  if (width !== undefined && (isSigned || bits < 1 || bits > 32)) {
    throw new Error(`a bit width requires an unsigned integer type, and must be from 1 to 32`);
  }
  if (isNullable && (isSigned || typeName === "bool"))
    throw new Error(`${typeName} cannot be null`);
  const text = `${typeName}${isNullable ? "?" : ""}${width === undefined ? "" : `:${width}`}`;
  const bytes = bits <= 8 ? 1 : bits <= 16 ? 2 : Math.max(4, bits / 8);
  const name = TYPE_IN_STEPS[typeName] ?? typeName;
  return { sort: "number", text, name, bits, isNullable, bytes, alignment: Math.max(4, bytes) };
}

function lengthOf(lengthText: string, names: Names): Extent {
  return /^\d+$/.test(lengthText) ? Number(lengthText) : names.length(lengthText);
}

function setOf(lengthText: string, names: Names): Type {
  if (!/^\w/.test(lengthText)) throw new Error('a set must have a size, as in "bits[nodes]"');
  const length = lengthOf(lengthText, names);
  const words = ceilDiv(length, 32);
  const bytes = times(words, 4);
  return {
    sort: "set",
    text: `bits[${lengthText}]`,
    of: lengthText,
    length,
    words,
    bytes,
    alignment: 4,
  };
}

/** @param lengthText the text in the brackets, such as "8", "nodes", "<=8" or "" */
function listOf(entry: Type, lengthText: string, names: Names): ListType {
  if (entry.sort === "number" && ![8, 16, 32, 64].includes(entry.bits)) {
    throw new Error("the entries of a list must have 8, 16, 32 or 64 bits");
  }
  const length = lengthText === "" ? undefined : lengthOf(lengthText.replace("<=", ""), names);
  // The new length goes first: a list of 4 "u32[8]" is "u32[4][8]".
  const text = entry.text.replace(/(?=\[)|$/, `[${lengthText}]`);
  const { alignment } = entry;
  const isBounded = lengthText.startsWith("<=");
  // The stored length takes 4 bytes, or 8 if the entries need that alignment.
  const start = isBounded ? alignment : 0;
  const entriesBytes = length === undefined ? 0 : times(length, entry.bytes);
  const bytes = isBounded ? roundUpTo(plus(start, entriesBytes), 4) : entriesBytes;
  return { sort: "list", text, entry, length, start, bytes, alignment };
}

/** Whether a list stores its current length before its entries, as "T[<=8]" does. */
export function isBoundedList(list: ListType): boolean {
  return list.start > 0;
}

/** Whether a type is or contains a bounded list. */
export function containsBoundedList(type: Type): boolean {
  if (type.sort === "record") return type.slots.some((slot) => containsBoundedList(slot.type));
  return type.sort === "list" && (isBoundedList(type) || containsBoundedList(type.entry));
}

/** An offset in a record, in the two parts that `Slot` describes. */
type Position = Pick<Slot, "base" | "bit">;

/**
 * The first position from this one on where a member of the type can start. Memory is seen as blocks of the type's
 * alignment. A number must fit within one block, and any other member must start a block.
 */
function alignFor(type: Type, { base, bit }: Position): Position {
  const blockBits = type.alignment * 8;
  const neededBits = type.sort === "number" ? type.bits : blockBits;
  // A base that depends on the settings is only a multiple of 4, so an 8-byte member needs a new, aligned base.
  if (type.alignment > 4 && base !== 0)
    return { base: roundUpTo(plus(base, Math.ceil(bit / 8)), 8), bit: 0 };
  const fits = (bit % blockBits) + neededBits <= blockBits;
  return { base, bit: fits ? bit : Math.ceil(bit / blockBits) * blockBits };
}

/** The position after a member. Lists, sets and records are padded to whole words. */
function positionAfter(type: Type, { base, bit }: Position): Position {
  if (type.sort === "number") return { base, bit: bit + type.bits };
  if (typeof type.bytes === "number") {
    const endWord = Math.ceil((bit / 8 + type.bytes) / 4);
    return { base, bit: endWord * 32 };
  }
  // The size depends on the settings, so the whole offset moves into `base`.
  return { base: roundUpTo(plus(plus(base, bit / 8), type.bytes), 4), bit: 0 };
}

/** Whether a number at this bit crosses into the next block, or any other member starts within a byte. */
function isMisaligned(type: Type, bit: number): boolean {
  const blockBits = type.alignment * 8;
  return type.sort === "number" ? (bit % blockBits) + type.bits > blockBits : bit % 8 !== 0;
}

/**
 * Lays members out in their order, from `firstWord` on. A member with "@word.bit" lies at that position instead.
 * @param text the record's name, such as "Entry". It is how declarations refer to the type, so it is the type's `text`.
 */
export function recordOf(text: string, members: Members, names: Names, firstWord = 0): RecordType {
  const slots: Slot[] = [];
  let next: Position = { base: 0, bit: firstWord * 32 };
  // The furthest byte that any member reaches. It can lie beyond `next`, because "@" can move backwards.
  let endByte: Extent = firstWord * 4;
  // The furthest bit at a constant offset that a member reaches. A member placed before it counts as an overlay.
  let constantEndBit = 0;
  for (const [name, given] of Object.entries(members)) {
    const { type, at, flags } = readMember(`${text}.${name}`, given, names);
    const start = at === undefined ? alignFor(type, next) : { base: 0, bit: at };
    if (isMisaligned(type, start.bit)) throw new Error(`${text}.${name} crosses a word boundary`);
    const isView = at !== undefined && at < constantEndBit;
    slots.push({ name, type, ...start, flags, isView });
    next = positionAfter(type, start);
    if (next.base === 0) constantEndBit = Math.max(constantEndBit, next.bit);
    endByte = larger(endByte, plus(next.base, Math.ceil(next.bit / 8)));
  }
  const alignment = Math.max(4, ...slots.map(({ type }) => type.alignment));
  // A record of one or two bytes is not padded.
  const bytes = endByte === 1 || endByte === 2 ? endByte : roundUpTo(endByte, alignment);
  return { sort: "record", text, slots, bytes, alignment };
}

/** The formulas that steps need to compute addresses within a type. */
export function formulasOf(type: Type): Formula[] {
  const extents: (Extent | undefined)[] = [type.bytes];
  if (type.sort === "record") {
    extents.push(...type.slots.flatMap((slot) => [slot.base, ...formulasOf(slot.type)]));
  }
  if (type.sort === "list") extents.push(type.length, ...formulasOf(type.entry));
  if (type.sort === "set") extents.push(type.length, type.words);
  return extents.filter((each) => typeof each === "object");
}
