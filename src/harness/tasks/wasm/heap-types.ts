/**
 * Parses the parameter types of an AssemblyScript module. The compiler records them only in comments in its generated
 * .d.ts file, and only this module depends on that format. The parameter `types` is always the text of that file.
 */

// An excerpt of such a file:
//
//   /**
//    * @param points `~lib/array/Array<shapes/Point>`
//    * @param scale `f64`
//    */
//   export function area(points: Array<__Record4<undefined>>, scale: number): number;
//
//   /** shapes/Point */
//   declare interface __Record4<TOmittable> {
//     /** @type `f64` */
//     x: number | TOmittable;
//   }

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

/** The bytes that a value takes as an item or a field. An object is stored as its address. */
export const sizeOf = (type: string): number => NUMBERS[type]?.[1] ?? REFERENCE_BYTES;

/** Whether the type is a heap object. Such type names begin with a file path. */
export function isReference(type: string): boolean {
  return type.includes("/");
}

/** The type of each parameter of an exported function. The list is empty if there is no such function. */
export function parameterTypes(types: string, name: string): string[] {
  const [before = "", after] = types.split(`export function ${name}(`);
  if (after === undefined) return [];
  const comment = before.slice(before.lastIndexOf("/**"));
  return [...comment.matchAll(/@param \S+ `(.*)`/g)].map(([, type]) => type!);
}

/** The type of an object in the module's memory. */
export type HeapType =
  /** A String, an ArrayBuffer, or an "opaque" object that is never copied: JavaScript has only a handle of it. */
  | { readonly kind: "string" | "buffer" | "opaque" }
  /** A typed array, with the name of its class in JavaScript. */
  | { readonly kind: "typed"; readonly hostClass: string }
  /** An Array or a StaticArray, with the type of its items. */
  | { readonly kind: "array" | "static"; readonly item: string }
  /** An instance of a class that is copied field by field. */
  | { readonly kind: "record"; readonly fields: readonly RecordField[] };

interface RecordField {
  readonly name: string;
  readonly type: string;
  /** In bytes from the object's address. */
  readonly offset: number;
}

/** @param type such as "~lib/array/Array<i32>" */
export function heapType(types: string, type: string): HeapType {
  if (type === "~lib/string/String") return { kind: "string" };
  if (type === "~lib/arraybuffer/ArrayBuffer") return { kind: "buffer" };
  const [, typedArray] = /^~lib\/typedarray\/(\w+)$/.exec(type) ?? [];
  if (typedArray) {
    // AssemblyScript's Int64Array and Uint64Array are BigInt64Array and BigUint64Array in JavaScript.
    const holdsBigInts = typedArray.includes("nt64");
    return { kind: "typed", hostClass: holdsBigInts ? `Big${typedArray}` : typedArray };
  }
  const [, arrayClass, item] = /^~lib\/\w+\/(Array|StaticArray)<(.*)>$/.exec(type) ?? [];
  if (item !== undefined) return { kind: arrayClass === "Array" ? "array" : "static", item };
  const [, fromInterfaceOn] = types.split(`/** ${type} */\ndeclare interface __Record`);
  if (!fromInterfaceOn) return { kind: "opaque" };
  const interfaceText = fromInterfaceOn.split("\n}")[0]!;
  return { kind: "record", fields: fieldsOf(interfaceText) };
}

/** Fields follow each other in memory, each aligned to its size. */
function fieldsOf(interfaceText: string): RecordField[] {
  const typeAndNamePattern = /@type `(.*)` \*\/\s+([\w$]+)\??:/g;
  const fields: RecordField[] = [];
  let end = 0;
  for (const [, type = "", name = ""] of interfaceText.matchAll(typeAndNamePattern)) {
    const size = sizeOf(type);
    const offset = Math.ceil(end / size) * size;
    fields.push({ name, type, offset });
    end = offset + size;
  }
  return fields;
}
