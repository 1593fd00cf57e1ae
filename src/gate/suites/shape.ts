/**
 * The structure of a result, which can be compared between processes. These count as equal: NaN and
 * NaN, 0 and -0, 1 and 1n, arrays and typed arrays with the same numbers, and maps, sets or objects
 * with the same entries in any order.
 */
import { createHash, type Hash } from "node:crypto";
import { types } from "node:util";

/** A number, the text of another primitive, or a container. */
export type Shape = number | string | Container;

interface Container {
  readonly kind: "list" | "object" | "Map" | "Set";
  /** The sorted keys, one for each item. A list has none. */
  readonly keys: readonly string[];
  readonly items: readonly Shape[] | Float64Array;
}

/** @throws Error for a value whose content is hidden, such as a function or an object with only private fields */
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

function shapeOfObject(value: object, shapeOfPart: (value: unknown) => Shape): Shape {
  if (types.isAnyArrayBuffer(value)) return shapeOfPart(new Uint8Array(value));
  if (types.isDataView(value)) {
    return shapeOfPart(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  }
  if (types.isTypedArray(value) && typeof value[0] === "number") {
    const items = new Float64Array(value as Float64Array);
    for (let at = 0; at < items.length; at++) items[at] = canonicalNumber(items[at]!);
    return { kind: "list", keys: [], items };
  }
  const keyOf = (key: unknown): string => {
    const shape = shapeOfPart(key);
    return typeof shape === "object" ? `${preview(shape)} #${digestOf(shape)}` : String(shape);
  };
  if (types.isMap(value))
    return sortedContainer(
      "Map",
      [...value].map(([k, v]) => [keyOf(k), shapeOfPart(v)]),
    );
  // A set has only keys, so each item is a placeholder.
  if (types.isSet(value))
    return sortedContainer(
      "Set",
      [...value].map((key) => [keyOf(key), "it"]),
    );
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
  const entries = Object.entries(value).filter(([, item]) => typeof item !== "function");
  const name = (value.constructor as { name?: string } | undefined)?.name ?? "Object";
  // Without data, only a plain `{}` is comparable. An instance or an object of methods may hide its state.
  if (entries.length === 0 && (name !== "Object" || Object.keys(value).length > 0)) {
    throw notComparableError(`a ${name} without visible data`);
  }
  const defined = entries.filter(([, item]) => item !== undefined);
  return sortedContainer(
    "object",
    defined.map(([key, item]) => [key, shapeOfPart(item)]),
  );
}

/** Gives every NaN the same bits, and turns -0 into 0. */
function canonicalNumber(value: number): number {
  return Number.isNaN(value) ? NaN : value + 0;
}

function notComparableError(what: string): Error {
  return new Error(`${what} cannot be compared: digest must return data`);
}

function sortedContainer(kind: Container["kind"], entries: [string, Shape][]): Container {
  entries.sort(([a], [b]) => Number(a > b) - Number(a < b));
  return { kind, keys: entries.map(([key]) => key), items: entries.map(([, item]) => item) };
}

/** 16 hex digits. */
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
  readonly values: readonly [string, string];
}

/** @returns null for equal shapes */
export function firstDifference(a: Shape | undefined, b: Shape | undefined): Difference | null {
  if (Object.is(a, b)) return null;
  if (typeof a === "string" && typeof b === "string") return textDifference(a, b);
  if (typeof a !== "object" || typeof b !== "object" || a.kind !== b.kind) {
    const shown = (shape: Shape | undefined): string =>
      shape === undefined ? "nothing" : preview(shape);
    return { path: "", values: [shown(a), shown(b)] };
  }
  for (let at = 0; at < Math.max(a.items.length, b.items.length); at++) {
    // Keys are sorted, so if they differ, the other side lacks the smaller one. `sort` puts undefined last.
    const [smallerKey] = [a.keys[at], b.keys[at]].sort();
    // A list has no keys, and uses the index.
    const key = smallerKey ?? String(at);
    const itemOf = (container: Container): Shape | undefined =>
      container.kind === "list" || container.keys[at] === key ? container.items[at] : undefined;
    const found = firstDifference(itemOf(a), itemOf(b));
    if (found === null) continue;
    const accessors = {
      list: `[${key}]`,
      object: `.${truncate(key)}`,
      Map: `.get(${truncate(key)})`,
      Set: `.has(${truncate(key)})`,
    };
    if (a.kind !== "Set") return { ...found, path: accessors[a.kind] + found.path };
    // For sets, the values say whether each side has the key.
    return {
      path: accessors.Set,
      values: [String(a.keys[at] === key), String(b.keys[at] === key)],
    };
  }
  return null;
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
