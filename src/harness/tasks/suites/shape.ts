/**
 * A shape is a plain copy of the data in a benchmark's result. It can be hashed, shown, sent to another process and
 * compared there. These have equal shapes: NaN and NaN, 0 and -0, 1 and 1n, arrays and typed arrays with the same
 * numbers, and maps, sets or objects with the same entries in any order.
 */
import { createHash, type Hash } from "node:crypto";
import { types } from "node:util";

/** A number, a container, or any other value as text: `true` becomes "true", and a string gains quotation marks. */
export type Shape = number | string | Container;

interface Container {
  readonly kind: "list" | "object" | "Map" | "Set";
  /** The sorted keys, one for each item. A list has none. */
  readonly keys: readonly string[];
  /** A list of nothing but numbers uses a Float64Array. */
  readonly items: readonly Shape[] | Float64Array;
}

/** A set's members are stored as keys, and each gets this placeholder as its item. */
const SET_ITEM = "it";

type ShapeOfPart = (part: unknown) => Shape;

/**
 * @param ancestors the objects that contain `value`, outermost first. A reference to one of them becomes a text such as
 * "(cycle 2)", which means two levels up.
 * @throws Error for a value whose content is hidden, such as a function or an object with only private fields
 */
export function shapeOf(value: unknown, ancestors: readonly unknown[] = []): Shape {
  if (typeof value === "number") return canonicalNumber(value);
  if (typeof value === "bigint") {
    return Number.isSafeInteger(Number(value)) ? Number(value) : `${value}n`;
  }
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") throw notComparableError("a function");
  if (typeof value !== "object" || value === null) return String(value);
  if (ancestors.includes(value)) return `(cycle ${ancestors.length - ancestors.indexOf(value)})`;
  const path = [...ancestors, value];
  return shapeOfObject(value, (part) => shapeOf(part, path));
}

function shapeOfObject(value: object, shapeOfPart: ShapeOfPart): Shape {
  if (types.isAnyArrayBuffer(value)) return shapeOfPart(new Uint8Array(value));
  if (types.isDataView(value)) {
    return shapeOfPart(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  }
  if (types.isTypedArray(value) && typeof value[0] === "number") {
    const items = new Float64Array(value as Float64Array);
    for (let at = 0; at < items.length; at++) items[at] = canonicalNumber(items[at]!);
    return { kind: "list", keys: [], items };
  }
  if (types.isMap(value)) {
    return sortedContainer(
      "Map",
      [...value].map(([key, item]) => [keyText(shapeOfPart(key)), shapeOfPart(item)]),
    );
  }
  if (types.isSet(value)) {
    return sortedContainer(
      "Set",
      [...value].map((member) => [keyText(shapeOfPart(member)), SET_ITEM]),
    );
  }
  if (types.isRegExp(value) || value instanceof Error) return String(value);
  if (types.isBoxedPrimitive(value)) return shapeOfPart(value.valueOf());
  const { toJSON } = value as { toJSON?: unknown };
  if (typeof toJSON === "function" && !types.isTypedArray(value))
    return shapeOfPart(toJSON.call(value));
  if (Symbol.iterator in value) {
    const items = Array.from(value as Iterable<unknown>, (item) => shapeOfPart(item));
    const isNumeric = items.every((item) => typeof item === "number");
    return { kind: "list", keys: [], items: isNumeric ? Float64Array.from(items) : items };
  }
  return shapeOfProperties(value, shapeOfPart);
}

/** The shape of an ordinary object. Methods and undefined properties are left out. */
function shapeOfProperties(value: object, shapeOfPart: ShapeOfPart): Container {
  const entries = Object.entries(value).filter(([, item]) => typeof item !== "function");
  const name = (value.constructor as { name?: string } | undefined)?.name ?? "Object";
  // Without data, only a plain `{}` is comparable. An instance or an object of methods may hide its state.
  const hasNoData = entries.length === 0;
  if (hasNoData && (name !== "Object" || Object.keys(value).length > 0)) {
    throw notComparableError(`a ${name} without visible data`);
  }
  const defined = entries.filter(([, item]) => item !== undefined);
  return sortedContainer(
    "object",
    defined.map(([key, item]) => [key, shapeOfPart(item)]),
  );
}

/** A map's key or a set's member as text. A preview alone may be ambiguous, so a container also gets its digest. */
function keyText(key: Shape): string {
  return typeof key === "object" ? `${preview(key)} #${digestOf(key)}` : String(key);
}

/** Gives every NaN the same bits, and turns -0 into 0. */
function canonicalNumber(value: number): number {
  return Number.isNaN(value) ? NaN : value + 0;
}

/** The message refers to a task's `digest` option: the user's function that picks the part of a result to compare. */
function notComparableError(what: string): Error {
  return new Error(`${what} cannot be compared: digest must return data`);
}

function sortedContainer(kind: Container["kind"], entries: [string, Shape][]): Container {
  entries.sort(([a], [b]) => Number(a > b) - Number(a < b));
  return { kind, keys: entries.map(([key]) => key), items: entries.map(([, item]) => item) };
}

/** A hash of the shape, as 16 hex digits. */
export function digestOf(shape: Shape): string {
  const hash = createHash("sha256");
  hashShape(hash, shape);
  return hash.digest("hex").slice(0, 16);
}

function hashShape(hash: Hash, shape: Shape): void {
  if (typeof shape !== "object") return void hash.update(`${shape};`);
  const { kind, keys, items } = shape;
  hash.update(`${kind}${items.length}${JSON.stringify(keys)}`);
  if (items instanceof Float64Array) hash.update(items);
  else for (const item of items) hashShape(hash, item);
}

/** The approximate size of a shape in bytes: 8 per number, plus 16 per string or item and 64 per container. */
export function weightOf(shape: Shape): number {
  if (typeof shape !== "object") return typeof shape === "string" ? 16 + shape.length : 8;
  const { items } = shape;
  if (items instanceof Float64Array) return 64 + items.byteLength;
  return items.reduce<number>((sum, item) => sum + 16 + weightOf(item), 64);
}

const PREVIEW_CHARS = 40;
/** Containers nested this deep show only their number of items. */
const PREVIEW_DEPTH = 3;
/** How many equal characters are shown before a difference. */
const CONTEXT_CHARS = 8;

/** A short text: `[3, 1, 4, … 200 items]`. */
export function preview(shape: Shape, depth = 0): string {
  if (typeof shape !== "object") return truncate(String(shape));
  const { kind, keys, items } = shape;
  const parts: string[] = [];
  for (let index = 0; index < items.length; index++) {
    const hasRoom = depth < PREVIEW_DEPTH && parts.join(", ").length < PREVIEW_CHARS / 2;
    if (!hasRoom) break;
    const key = truncate(keys[index] ?? "");
    const item = preview(items[index]!, depth + 1);
    parts.push({ list: item, Set: key, Map: `${key} => ${item}`, object: `${key}: ${item}` }[kind]);
  }
  if (parts.length < items.length) parts.push(`… ${items.length} items`);
  if (kind === "list") return `[${parts.join(", ")}]`;
  return `${kind === "object" ? "" : `${kind} `}{${parts.join(", ")}}`;
}

function truncate(text: string): string {
  return text.length > PREVIEW_CHARS ? `${text.slice(0, PREVIEW_CHARS - 1)}…` : text;
}

export interface Difference {
  /** The path to the difference, such as `.rows[3]`; empty for the whole value. */
  readonly path: string;
  /** What each side has at that path, as a short text. */
  readonly values: readonly [string, string];
}

/** Returns null for equal shapes. An undefined argument is an item that one side lacks. */
export function firstDifference(a: Shape | undefined, b: Shape | undefined): Difference | null {
  if (Object.is(a, b)) return null;
  if (typeof a === "string" && typeof b === "string") return textDifference(a, b);
  if (typeof a !== "object" || typeof b !== "object" || a.kind !== b.kind) {
    const shown = (shape: Shape | undefined): string =>
      shape === undefined ? "nothing" : preview(shape);
    return { path: "", values: [shown(a), shown(b)] };
  }
  return containerDifference(a, b);
}

/** Finds the first difference between two containers of the same kind. */
function containerDifference(a: Container, b: Container): Difference | null {
  for (let at = 0; at < Math.max(a.items.length, b.items.length); at++) {
    // Keys are sorted, so if they differ here, one side lacks the smaller one. `sort` puts undefined last.
    const [smallerKey] = [a.keys[at], b.keys[at]].sort();
    // A list has no keys, and uses the index.
    const key = smallerKey ?? String(at);
    const aHasKey = a.kind === "list" || a.keys[at] === key;
    const bHasKey = b.kind === "list" || b.keys[at] === key;
    const found = firstDifference(
      aHasKey ? a.items[at] : undefined,
      bHasKey ? b.items[at] : undefined,
    );
    if (found === null) continue;
    const accessor = accessorText(a.kind, key);
    // The values of `.has(key)` are "true" and "false".
    if (a.kind === "Set") return { path: accessor, values: [String(aHasKey), String(bHasKey)] };
    return { ...found, path: accessor + found.path };
  }
  return null;
}

/** The JavaScript that looks up `key` in a container of this kind. */
function accessorText(kind: Container["kind"], key: string): string {
  if (kind === "list") return `[${key}]`;
  if (kind === "object") return `.${truncate(key)}`;
  if (kind === "Map") return `.get(${truncate(key)})`;
  return `.has(${truncate(key)})`;
}

/** Long texts are shown from where they differ. */
function textDifference(a: string, b: string): Difference {
  let at = 0;
  while (a[at] === b[at]) at++;
  const differsNearStart = at < PREVIEW_CHARS - CONTEXT_CHARS;
  const excerpt = (text: string): string =>
    truncate(differsNearStart ? text : `…${text.slice(at - CONTEXT_CHARS)}`);
  return { path: "", values: [excerpt(a), excerpt(b)] };
}
