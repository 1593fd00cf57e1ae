/** Browser substitutes for the Node APIs that hearsay's measuring script imports. User code never sees them. */
import { toHex } from "../../../shared/bytes.js";
import { sha256Bytes } from "../../../shared/sha256-bytes.js";

function hasTag(...tags: readonly string[]): (value: unknown) => boolean {
  return (value) =>
    typeof value === "object" &&
    tags.includes(Object.prototype.toString.call(value).slice("[object ".length, -1));
}

export const types = {
  isAnyArrayBuffer: hasTag("ArrayBuffer", "SharedArrayBuffer"),
  isBoxedPrimitive: hasTag("Number", "String", "Boolean", "BigInt", "Symbol"),
  isDataView: hasTag("DataView"),
  isMap: hasTag("Map"),
  isRegExp: hasTag("RegExp"),
  isSet: hasTag("Set"),
  isTypedArray: (value: unknown) => ArrayBuffer.isView(value) && !(value instanceof DataView),
};

/**
 * Unlike Node's version, this is sensitive to entry order, which is safe because both values are built the same way.
 * @param seen the pairs already visited, to stop at cycles
 */
export function isDeepStrictEqual(
  a: unknown,
  b: unknown,
  seen = new Map<object, object>(),
): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  if (seen.get(a) === b) return true;
  seen.set(a, b);
  const partsOfA = partsOf(a);
  const partsOfB = partsOf(b);
  for (let at = 0; at < partsOfA.length; at++) {
    if (!isDeepStrictEqual(partsOfA[at], partsOfB[at], seen)) return false;
  }
  return partsOfA.length === partsOfB.length;
}

function partsOf(value: object): ArrayLike<unknown> {
  if (Array.isArray(value)) return value as unknown[];
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (types.isAnyArrayBuffer(value)) return new Uint8Array(value as ArrayBuffer);
  if (value instanceof Map || value instanceof Set) return Array.from<unknown>(value);
  return value instanceof Date
    ? [value.getTime()]
    : Object.entries(value as Record<string, unknown>).flat();
}

/** Its digests are only compared with each other. */
export function createHash() {
  let text = "";
  return {
    update: (part: string | Float64Array) => void (text += `${String(part)};`),
    digest: () => toHex(sha256Bytes(new TextEncoder().encode(text))),
  };
}

/** Both sides share a thread, so no result is ever sent to another process. */
export const serialize = undefined;
export const deserialize = undefined;
