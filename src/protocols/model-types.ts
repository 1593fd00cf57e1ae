/** The memory layout of a model's types: member offsets and sizes. */
import type { Members, SizeSettings } from "./model.js";

/** A number that depends on settings. Equal keys mean equal values. */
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
  /** The type that steps see: u32 for u8 and u16, f64 for f32. */
  readonly name: string;
  readonly bits: number;
  readonly isNullable: boolean;
}
export interface RecordType extends Sized {
  readonly sort: "record";
  readonly slots: readonly Slot[];
}
export interface ListType extends Sized {
  readonly sort: "list";
  readonly entry: Type;
  /** For a bounded list, this is its capacity. */
  readonly length: Extent | undefined;
  /** The byte of its first entry. It is 0, except in a bounded list, which begins with its length. */
  readonly start: number;
}
export interface SetType extends Sized {
  readonly sort: "set";
  readonly length: Extent;
  readonly words: Extent;
  /** The name of the size that bounds the set. For example, a set of `nodes` contains node ids. */
  readonly of: string;
}
export type Type = NumberType | RecordType | ListType | SetType;

/** A member of a record. It begins `bit` bits after byte `base`. */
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
  length(name: string): Formula;
}

export function valueOf(extent: Extent, settings: SizeSettings): number {
  return typeof extent === "number" ? extent : extent.value(settings);
}

/** Lifts a binary operation to extents. Two constants give a constant; otherwise the result is a new formula. */
function combine(name: string, rule: (a: number, b: number) => number) {
  return (a: Extent, b: Extent): Extent => {
    if (typeof a === "number" && typeof b === "number") return rule(a, b);
    const key = `${name}(${[a, b].map((each) => (typeof each === "number" ? each : each.key)).join()})`;
    return { key, value: (settings) => rule(valueOf(a, settings), valueOf(b, settings)) };
  };
}
const plus = combine("plus", (a, b) => a + b);
const times = combine("times", (a, b) => a * b);
const ceilDiv = combine("parts", (a, b) => Math.ceil(a / b));
const roundUpTo = combine("padded", (a, b) => Math.ceil(a / b) * b);
const larger = combine("larger", Math.max);

/** A member's text, such as "Node?:24[<=8] @3.16 durable": type, nullable, bit width, list lengths, word and bit, flags. */
const MEMBER =
  /^(\w+)(\?)?(?::(\d+))?((?:\[(?:<=\w+|\w*)\])*)(?: @(\d+)(?:\.(\d+))?)?((?: (?:durable|ahead|scratch))*)$/;
const BITS: Readonly<Record<string, number>> = { u8: 8, u16: 16, f64: 64 };
const TYPE_IN_STEPS: Readonly<Record<string, string>> = { u8: "u32", u16: "u32", f32: "f64" };
export const NUMBERS = ["u8", "u16", "u32", "i32", "f32", "f64", "bool"];

export interface Member {
  readonly type: Type;
  /** The position in bits, if the text gives one. */
  readonly at: number | undefined;
  readonly flags: readonly string[];
}

/** @param label names the member in errors */
export function readMember(label: string, text: string, names: Names): Member {
  const match = typeof text === "string" ? MEMBER.exec(text) : null;
  if (match === null) {
    throw new Error(
      `${label} must be a type like "u32" or "Node?[8]" or "Node[<=8]", got ${JSON.stringify(text)}`,
    );
  }
  const [, base = "", optional, width, lists = "", word, bit = "0", flags = ""] = match;
  try {
    const lengths = [...lists.matchAll(/\[(.*?)\]/g)].map(([, length]) => length!);
    // In a set the last length is its size. Other lengths wrap the type in lists, the innermost first.
    let type = base === "bits" ? setOf(lengths.pop() ?? "", names) : names.type(base);
    if (type !== undefined && (optional ?? width) !== undefined) {
      throw new Error("only a number can be nullable (?) or have a bit width");
    }
    type ??= numberOf(base, optional !== undefined, width);
    for (const length of lengths.toReversed()) type = listOf(type, length, names);
    const at = word === undefined ? undefined : Number(word) * 32 + Number(bit);
    return { type, at, flags: flags.split(" ").slice(1) };
  } catch (error) {
    throw new Error(`${label}: ${(error as Error).message}`);
  }
}

function numberOf(base: string, isNullable: boolean, width: string | undefined): NumberType {
  const bits = width === undefined ? (BITS[base] ?? 32) : Number(width);
  const isSigned = ["i32", "f32", "f64"].includes(base);
  if (width !== undefined && (isSigned || bits < 1 || bits > 32)) {
    throw new Error(`a bit width requires an unsigned integer type, and must be from 1 to 32`);
  }
  if (isNullable && (isSigned || base === "bool")) throw new Error(`${base} cannot be null`);
  const text = `${base}${isNullable ? "?" : ""}${width === undefined ? "" : `:${width}`}`;
  const bytes = bits <= 8 ? 1 : bits <= 16 ? 2 : Math.max(4, bits / 8);
  const name = TYPE_IN_STEPS[base] ?? base;
  return { sort: "number", text, name, bits, isNullable, bytes, alignment: Math.max(4, bytes) };
}

function lengthOf(name: string, names: Names): Extent {
  return /^\d+$/.test(name) ? Number(name) : names.length(name);
}

function setOf(name: string, names: Names): Type {
  if (!/^\w/.test(name)) throw new Error('a set needs its size, as in "bits[nodes]"');
  const length = lengthOf(name, names);
  const words = ceilDiv(length, 32);
  const bytes = times(words, 4);
  return { sort: "set", text: `bits[${name}]`, of: name, length, words, bytes, alignment: 4 };
}

/** @param name the text in the brackets: a length, "<=" and the capacity of a bounded list, or "" for no length */
function listOf(entry: Type, name: string, names: Names): ListType {
  if (entry.sort === "number" && ![8, 16, 32, 64].includes(entry.bits)) {
    throw new Error("the entries of a list must have 8, 16 or 32 bits");
  }
  const length = name === "" ? undefined : lengthOf(name.replace("<=", ""), names);
  // The new length goes first: a list of 4 "u32[8]" is "u32[4][8]".
  const text = entry.text.replace(/(?=\[)|$/, `[${name}]`);
  const { alignment } = entry;
  const start = name.startsWith("<=") ? alignment : 0;
  const entriesBytes = length === undefined ? 0 : times(length, entry.bytes);
  const bytes = start === 0 ? entriesBytes : roundUpTo(plus(start, entriesBytes), 4);
  return { sort: "list", text, entry, length, start, bytes, alignment };
}

/** Whether a type is or contains a bounded list. */
export function hasLength(type: Type): boolean {
  if (type.sort === "record") return type.slots.some((slot) => hasLength(slot.type));
  return type.sort === "list" && (type.start > 0 || hasLength(type.entry));
}

/** A position in a record: `bit` bits after byte `base`. `base` is 0 until a member's size depends on the settings. */
type Position = Pick<Slot, "base" | "bit">;

/** The first position from this one on at which a member of the type is aligned, and fits into its word. */
function alignFor(type: Type, { base, bit }: Position): Position {
  const bits = type.sort === "number" ? type.bits : type.alignment * 8;
  const wordBits = type.alignment * 8;
  // A base that depends on the settings is only a multiple of 4, so an 8-byte member needs a new, aligned base.
  if (wordBits > 32 && base !== 0)
    return { base: roundUpTo(plus(base, Math.ceil(bit / 8)), 8), bit: 0 };
  const fits = (bit % wordBits) + bits <= wordBits;
  return { base, bit: fits ? bit : Math.ceil(bit / wordBits) * wordBits };
}

/** The position after a member. Lists, sets and records are padded to whole words. */
function positionAfter(type: Type, { base, bit }: Position): Position {
  if (type.sort === "number") return { base, bit: bit + type.bits };
  if (typeof type.bytes === "number")
    return { base, bit: Math.ceil((bit / 8 + type.bytes) / 4) * 32 };
  return { base: roundUpTo(plus(plus(base, bit / 8), type.bytes), 4), bit: 0 };
}

/** Whether a number at this bit crosses a word boundary, or any other member starts within a byte. */
function isMisaligned(type: Type, bit: number): boolean {
  const wordBits = type.alignment * 8;
  return type.sort === "number" ? (bit % wordBits) + type.bits > wordBits : bit % 8 !== 0;
}

/** Lays members out in their order, from word `first` on. A member with "@word.bit" lies at that position instead. */
export function recordOf(text: string, members: Members, names: Names, first = 0): RecordType {
  let next: Position = { base: 0, bit: first * 32 };
  let end: Extent = first * 4;
  /** The end of the members whose position does not depend on the settings. */
  let fixedEndBits = 0;
  const slots = Object.entries(members).map(([name, given]): Slot => {
    const { type, at, flags } = readMember(`${text}.${name}`, given, names);
    const start = at === undefined ? alignFor(type, next) : { base: 0, bit: at };
    if (isMisaligned(type, start.bit)) throw new Error(`${text}.${name} crosses a word boundary`);
    const slot = { name, type, ...start, flags, isView: at !== undefined && at < fixedEndBits };
    next = positionAfter(type, start);
    if (next.base === 0) fixedEndBits = Math.max(fixedEndBits, next.bit);
    end = larger(end, plus(next.base, Math.ceil(next.bit / 8)));
    return slot;
  });
  const alignment = Math.max(4, ...slots.map(({ type }) => type.alignment));
  // A record of one or two bytes is not padded.
  const bytes = end === 1 || end === 2 ? end : roundUpTo(end, alignment);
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
