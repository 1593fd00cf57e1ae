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
export function shapeOf(value: unknown, outer: readonly unknown[] = []): Shape {
  if (typeof value === "number") return Number.isNaN(value) ? NaN : value + 0;
  if (typeof value === "bigint") {
    return Number.isSafeInteger(Number(value)) ? Number(value) : `${value}n`;
  }
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") throw hidden("a function");
  if (typeof value !== "object" || value === null) return String(value);
  if (outer.includes(value)) return `(cycle ${outer.length - outer.indexOf(value)})`;
  const path = [...outer, value];
  return shapeOfObject(value, (inner) => shapeOf(inner, path));
}

function shapeOfObject(value: object, inner: (value: unknown) => Shape): Shape {
  if (types.isAnyArrayBuffer(value)) return inner(new Uint8Array(value));
  if (types.isDataView(value)) {
    return inner(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  }
  if (types.isTypedArray(value) && typeof value[0] === "number") {
    const items = new Float64Array(value as Float64Array);
    for (let at = 0; at < items.length; at++)
      items[at] = Number.isNaN(items[at]) ? NaN : items[at]! + 0;
    return { kind: "list", keys: [], items };
  }
  const keyOf = (key: unknown): string => {
    const shape = inner(key);
    return typeof shape === "object" ? `${preview(shape)} #${digestOf(shape)}` : String(shape);
  };
  if (types.isMap(value))
    return keyed(
      "Map",
      [...value].map(([k, v]) => [keyOf(k), inner(v)]),
    );
  if (types.isSet(value))
    return keyed(
      "Set",
      [...value].map((key) => [keyOf(key), "it"]),
    );
  if (types.isRegExp(value) || value instanceof Error) return String(value);
  if (types.isBoxedPrimitive(value)) return inner(value.valueOf());
  const { toJSON } = value as { toJSON?: unknown };
  if (typeof toJSON === "function" && !types.isTypedArray(value)) return inner(toJSON.call(value));
  if (Symbol.iterator in value) {
    const items = Array.from(value as Iterable<unknown>, (item) => inner(item));
    const isNumeric = items.every((item) => typeof item === "number");
    return { kind: "list", keys: [], items: isNumeric ? Float64Array.from(items) : items };
  }
  const entries = Object.entries(value).filter(([, item]) => typeof item !== "function");
  const name = (value.constructor as { name?: string } | undefined)?.name ?? "Object";
  if (entries.length === 0 && (name !== "Object" || Object.keys(value).length > 0)) {
    throw hidden(`a ${name} without visible data`);
  }
  const defined = entries.filter(([, item]) => item !== undefined);
  return keyed(
    "object",
    defined.map(([key, item]) => [key, inner(item)]),
  );
}

function hidden(what: string): Error {
  return new Error(`${what} cannot be compared: digest must return data`);
}

function keyed(kind: Container["kind"], entries: [string, Shape][]): Container {
  entries.sort(([a], [b]) => Number(a > b) - Number(a < b));
  return { kind, keys: entries.map(([key]) => key), items: entries.map(([, item]) => item) };
}

/** 16 hex digits. */
export function digestOf(shape: Shape): string {
  const hash = createHash("sha256");
  feed(hash, shape);
  return hash.digest("hex").slice(0, 16);
}

function feed(hash: Hash, shape: Shape): void {
  if (typeof shape !== "object") return void hash.update(`${shape};`);
  const { kind, keys, items } = shape;
  hash.update(`${kind}${items.length}${JSON.stringify(keys)}`);
  if (items instanceof Float64Array) hash.update(items);
  else for (const item of items) feed(hash, item);
}

/** The approximate size of a shape in bytes. */
export function weightOf(shape: Shape): number {
  if (typeof shape !== "object") return typeof shape === "string" ? 16 + shape.length : 8;
  const { items } = shape;
  if (items instanceof Float64Array) return 64 + items.byteLength;
  return items.reduce<number>((sum, item) => sum + 16 + weightOf(item), 64);
}

const PREVIEW_CHARS = 40;

/** A short text: `[3, 1, 4, … 200 items]`. */
export function preview(shape: Shape, depth = 0): string {
  if (typeof shape !== "object") return cut(String(shape));
  const { kind, keys, items } = shape;
  const parts: string[] = [];
  while (depth < 3 && parts.length < items.length && parts.join(", ").length < PREVIEW_CHARS / 2) {
    const key = cut(keys[parts.length] ?? "");
    const item = preview(items[parts.length]!, depth + 1);
    parts.push({ list: item, Set: key, Map: `${key} => ${item}`, object: `${key}: ${item}` }[kind]);
  }
  if (parts.length < items.length) parts.push(`… ${items.length} items`);
  if (kind === "list") return `[${parts.join(", ")}]`;
  return `${kind === "object" ? "" : `${kind} `}{${parts.join(", ")}}`;
}

function cut(text: string): string {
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
    const [key = String(at)] = [a.keys[at], b.keys[at]].sort();
    const itemOf = (of: Container): Shape | undefined =>
      of.kind === "list" || of.keys[at] === key ? of.items[at] : undefined;
    const found = firstDifference(itemOf(a), itemOf(b));
    if (found === null) continue;
    const steps = {
      list: `[${key}]`,
      object: `.${cut(key)}`,
      Map: `.get(${cut(key)})`,
      Set: `.has(${cut(key)})`,
    };
    if (a.kind !== "Set") return { ...found, path: steps[a.kind] + found.path };
    return { path: steps.Set, values: [String(a.keys[at] === key), String(b.keys[at] === key)] };
  }
  return null;
}

/** Long texts are shown from where they differ. */
function textDifference(a: string, b: string): Difference {
  let at = 0;
  while (a[at] === b[at]) at++;
  const rest = (text: string): string =>
    cut(at < PREVIEW_CHARS - 8 ? text : `…${text.slice(at - 8)}`);
  return { path: "", values: [rest(a), rest(b)] };
}
