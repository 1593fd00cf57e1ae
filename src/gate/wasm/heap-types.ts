/**
 * Parses the parameter types of an AssemblyScript module. The compiler records them only in comments in its generated
 * .d.ts file, and only this module depends on that format.
 */

/** For each type of number: the getter of a DataView, and the size in bytes. */
export const NUMBERS: Readonly<Record<string, readonly [getter: string, bytes: number]>> = {
  bool: ["Uint8", 1],
  i8: ["Int8", 1],
  u8: ["Uint8", 1],
  i16: ["Int16", 2],
  u16: ["Uint16", 2],
  i32: ["Int32", 4],
  u32: ["Uint32", 4],
  isize: ["Int32", 4],
  usize: ["Uint32", 4],
  f32: ["Float32", 4],
  i64: ["BigInt64", 8],
  u64: ["BigUint64", 8],
  f64: ["Float64", 8],
};

/** The size of an address. */
const REFERENCE_BYTES = 4;

export const sizeOf = (type: string): number => NUMBERS[type]?.[1] ?? REFERENCE_BYTES;

/** Whether the type is a heap object. Such type names begin with a file path. */
export function isReference(type: string): boolean {
  return type.includes("/");
}

/** @param types the text of the declarations */
export function parameterTypes(types: string, name: string): string[] {
  const [before = "", after] = types.split(`export function ${name}(`);
  const comment = after === undefined ? "" : before.slice(before.lastIndexOf("/**"));
  return [...comment.matchAll(/@param \S+ `(.*)`/g)].map(([, type]) => type!);
}

/** An object in the module's memory. An opaque one stays there: the host has only a handle of it. */
export type HeapType =
  | { readonly kind: "string" | "buffer" | "opaque" }
  | { readonly kind: "typed"; readonly hostClass: string }
  | { readonly kind: "array" | "static"; readonly item: string }
  | { readonly kind: "record"; readonly fields: readonly RecordField[] };

interface RecordField {
  readonly name: string;
  readonly type: string;
  readonly offset: number;
}

/** @param type such as "~lib/array/Array<i32>" */
export function heapType(types: string, type: string): HeapType {
  if (type === "~lib/string/String") return { kind: "string" };
  if (type === "~lib/arraybuffer/ArrayBuffer") return { kind: "buffer" };
  const [, typed] = /^~lib\/typedarray\/(\w+)$/.exec(type) ?? [];
  // AssemblyScript's Int64Array and Uint64Array are BigInt64Array and BigUint64Array in JavaScript.
  if (typed) return { kind: "typed", hostClass: typed.includes("nt64") ? `Big${typed}` : typed };
  const [, list, item] = /^~lib\/\w+\/(Array|StaticArray)<(.*)>$/.exec(type) ?? [];
  if (item !== undefined) return { kind: list === "Array" ? "array" : "static", item };
  const [, declared] = types.split(`/** ${type} */\ndeclare interface __Record`);
  return declared
    ? { kind: "record", fields: fieldsOf(declared.split("\n}")[0]!) }
    : { kind: "opaque" };
}

/** Fields follow each other, each aligned to its size. */
function fieldsOf(declaration: string): RecordField[] {
  let end = 0;
  return [...declaration.matchAll(/@type `(.*)` \*\/\s+([\w$]+)\??:/g)].map(
    ([, type = "", name = ""]) => {
      const offset = Math.ceil(end / sizeOf(type)) * sizeOf(type);
      end = offset + sizeOf(type);
      return { name, type, offset };
    },
  );
}
