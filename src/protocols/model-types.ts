/** The memory layout of a model's types: member offsets and sizes. */
import type { Members, SizeSettings } from "./model.js";

/** A number that depends on settings. Equal keys mean equal values. */
export interface Formula {
  readonly key: string;
  readonly value: (settings: SizeSettings) => number;
}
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

function combine(name: string, rule: (a: number, b: number) => number) {
  return (a: Extent, b: Extent): Extent => {
    if (typeof a === "number" && typeof b === "number") return rule(a, b);
    const key = `${name}(${[a, b].map((each) => (typeof each === "number" ? each : each.key)).join()})`;
    return { key, value: (settings) => rule(valueOf(a, settings), valueOf(b, settings)) };
  };
}
const plus = combine("plus", (a, b) => a + b);
const times = combine("times", (a, b) => a * b);
const parts = combine("parts", (a, b) => Math.ceil(a / b));
const padded = combine("padded", (a, b) => Math.ceil(a / b) * b);
const larger = combine("larger", Math.max);

const MEMBER =
  /^(\w+)(\?)?(?::(\d+))?((?:\[(?:<=\w+|\w*)\])*)(?: @(\d+)(?:\.(\d+))?)?((?: (?:durable|ahead|scratch))*)$/;
const BITS: Readonly<Record<string, number>> = { u8: 8, u16: 16, f64: 64 };
const SEEN_AS: Readonly<Record<string, string>> = { u8: "u32", u16: "u32", f32: "f64" };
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
  const name = SEEN_AS[base] ?? base;
  return { sort: "number", text, name, bits, isNullable, bytes, alignment: Math.max(4, bytes) };
}

function lengthOf(name: string, names: Names): Extent {
  return /^\d+$/.test(name) ? Number(name) : names.length(name);
}

function setOf(name: string, names: Names): Type {
  if (!/^\w/.test(name)) throw new Error('a set needs its size, as in "bits[nodes]"');
  const length = lengthOf(name, names);
  const words = parts(length, 32);
  const bytes = times(words, 4);
  return { sort: "set", text: `bits[${name}]`, of: name, length, words, bytes, alignment: 4 };
}

function listOf(entry: Type, name: string, names: Names): ListType {
  if (entry.sort === "number" && ![8, 16, 32, 64].includes(entry.bits)) {
    throw new Error("the entries of a list must have 8, 16 or 32 bits");
  }
  const length = name === "" ? undefined : lengthOf(name.replace("<=", ""), names);
  const text = entry.text.replace(/(?=\[)|$/, `[${name}]`);
  const { alignment } = entry;
  const start = name.startsWith("<=") ? alignment : 0;
  const entries = length === undefined ? 0 : times(length, entry.bytes);
  const bytes = start === 0 ? entries : padded(plus(start, entries), 4);
  return { sort: "list", text, entry, length, start, bytes, alignment };
}

/** Whether a type is or contains a bounded list. */
export function hasLength(type: Type): boolean {
  if (type.sort === "record") return type.slots.some((slot) => hasLength(slot.type));
  return type.sort === "list" && (type.start > 0 || hasLength(type.entry));
}

/** Lays members out in their order, from word `first` on. */
export function recordOf(text: string, members: Members, names: Names, first = 0): RecordType {
  let base: Extent = 0;
  let bit: number = first * 32;
  let end: Extent = first * 4;
  /** End of the members whose place is known here, in bits. */
  let taken = 0;
  const slots = Object.entries(members).map(([name, given]): Slot => {
    const { type, at, flags } = readMember(`${text}.${name}`, given, names);
    const bits = type.sort === "number" ? type.bits : type.alignment * 8;
    const unit = type.alignment * 8;
    if (at !== undefined) [base, bit] = [0, at];
    else if (unit > 32 && base !== 0) [base, bit] = [padded(plus(base, Math.ceil(bit / 8)), 8), 0];
    else if ((bit % unit) + bits > unit) bit = Math.ceil(bit / unit) * unit;
    if (type.sort === "number" ? (bit % unit) + bits > unit : bit % 8 !== 0) {
      throw new Error(`${text}.${name} crosses a word boundary`);
    }
    const slot = { name, type, base, bit, flags, isView: at !== undefined && at < taken };
    if (type.sort === "number") bit += bits;
    else if (typeof type.bytes === "number") bit = Math.ceil((bit / 8 + type.bytes) / 4) * 32;
    else [base, bit] = [padded(plus(plus(base, bit / 8), type.bytes), 4), 0];
    if (base === 0) taken = Math.max(taken, bit);
    end = larger(end, plus(base, Math.ceil(bit / 8)));
    return slot;
  });
  const alignment = Math.max(4, ...slots.map(({ type }) => type.alignment));
  const bytes = end === 1 || end === 2 ? end : padded(end, alignment);
  return { sort: "record", text, slots, bytes, alignment };
}

/** The formulas that steps need to compute addresses within a type. */
export function formulasOf(type: Type): Formula[] {
  const own: (Extent | undefined)[] = [type.bytes];
  if (type.sort === "record") {
    own.push(...type.slots.flatMap((slot) => [slot.base, ...formulasOf(slot.type)]));
  }
  if (type.sort === "list") own.push(type.length, ...formulasOf(type.entry));
  if (type.sort === "set") own.push(type.length, type.words);
  return own.filter((each) => typeof each === "object");
}
