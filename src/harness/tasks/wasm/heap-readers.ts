/**
 * Reads arrays, strings and records from the memory of an AssemblyScript module, to copy changed arguments back to
 * JavaScript. That copying is timed, so each type gets a generated reader, which is as fast as hand-written code.
 * For `Array<i32>` at the address `at`, with `view` a DataView of the memory and `word` reading a u32, it is:
 *
 *     function read0(at, into) {
 *       if (at === 0) return null;
 *       const data = word(at + 4), length = word(at + 12);
 *       if (Array.isArray(into)) into.length = length; else if (into?.length !== length) into = [];
 *       for (let i = 0; i < length; i++) into[i] = view.getInt32(data + i * 4, true);
 *       return into;
 *     }
 *
 * If the items are objects, the loop calls their reader instead: `into[i] = read1(word(data + i * 4), into[i])`.
 */
import { heapType, NUMBERS, sizeOf, type HeapType } from "./heap-types.js";

/**
 * @param into an existing value to overwrite in place, if its type and length allow
 * @returns the value at the address
 */
export type Reader = (address: unknown, into?: unknown) => unknown;

/**
 * Source code that reads the fields of the object at address `at` (AssemblyScript book, "Runtime: memory layout").
 * Every object is preceded by its size. Only arrays and typed arrays point to separate data, and only arrays have a
 * length field.
 */
const OBJECT_BYTES = "word(at - 4)";
const DATA_AT = "word(at + 4)";
const DATA_BYTES = "word(at + 8)";
const LENGTH = "word(at + 12)";

/**
 * Generates one reader for each parameter.
 * @param types the text of the bindings' .d.ts file
 * @param parameters the type of each parameter
 */
export function readersOf(
  types: string,
  parameters: readonly string[],
  memory: WebAssembly.Memory,
): Reader[] {
  const sources: ReaderSources = { types, nameByType: new Map(), functions: [] };
  // Growing the memory replaces its buffer, so each entry point first checks that `view` is current.
  const readers = parameters.map(
    (type) => `(at, into) => {
      if (view.buffer !== memory.buffer) view = new DataView(memory.buffer);
      return ${declareReader(sources, type)}(at >>> 0, into);
    }`,
  );
  const text = `"use strict"; let view = new DataView(memory.buffer);
    const word = (at) => view.getUint32(at, true);
    ${sources.functions.join("\n")}
    return [${readers.join()}];`;
  // oxlint-disable-next-line typescript/no-implied-eval -- see the top of this file
  return (new Function("memory", text) as (memory: WebAssembly.Memory) => Reader[])(memory);
}

/** The reader functions that have been generated so far. */
interface ReaderSources {
  /** The text of the bindings' .d.ts file. */
  readonly types: string;
  readonly nameByType: Map<string, string>;
  /** The source of each function. */
  readonly functions: string[];
}

/** Adds the function that reads this type to `sources`, unless it is there already, and returns its name. */
function declareReader(sources: ReaderSources, nullableType: string): string {
  const { types, nameByType, functions } = sources;
  const type = nullableType.replace(/ \| null$/, "");
  if (!nameByType.has(type)) {
    const name = `read${nameByType.size}`;
    // Register the name first, because a type may contain itself.
    nameByType.set(type, name);
    const body = bodyOf(sources, heapType(types, type));
    functions.push(`function ${name}(at, into) { if (at === 0) return null; ${body} }`);
  }
  return nameByType.get(type)!;
}

/** Generates the expression that reads an item or a field. `address` and `into` are source code too. */
function valueAt(sources: ReaderSources, type: string, address: string, into: string): string {
  const [getter] = NUMBERS[type] ?? [];
  // A value that is not a number is stored as the address of an object.
  if (getter === undefined) return `${declareReader(sources, type)}(word(${address}), ${into})`;
  return `view.get${getter}(${address}, true)${type === "bool" ? " !== 0" : ""}`;
}

/** The statements of a reader function, whose parameters are `at` and `into`. */
function bodyOf(sources: ReaderSources, type: HeapType): string {
  switch (type.kind) {
    case "opaque":
      // JavaScript has only a handle of such an object, so there is nothing to copy.
      return "return into;";
    case "string":
      // Decodes UTF-16, in chunks where there is no Buffer. TextDecoder is avoided, as it replaces lone surrogates.
      return `const bytes = ${OBJECT_BYTES};
        if (typeof Buffer === "function") return Buffer.from(view.buffer, at, bytes).toString("utf16le");
        const units = new Uint16Array(view.buffer, at, bytes / 2);
        let text = "";
        for (let i = 0; i < units.length; i += 1024) text += String.fromCharCode(...units.subarray(i, i + 1024));
        return text;`;
    case "buffer":
      return `const from = new Uint8Array(view.buffer, at, ${OBJECT_BYTES});
        if (into?.byteLength !== from.length) return from.slice().buffer;
        new Uint8Array(into).set(from); return into;`;
    case "typed":
      // A typed array. `hostClass` is its class in JavaScript, such as "Float64Array".
      return `const from = new ${type.hostClass}(view.buffer, ${DATA_AT}, ${DATA_BYTES} / ${type.hostClass}.BYTES_PER_ELEMENT);
        if (into?.length !== from.length) return from.slice();
        if (ArrayBuffer.isView(into)) into.set(from); else Object.assign(into, from);
        return into;`;
    case "array":
    case "static": {
      const size = sizeOf(type.item);
      // A StaticArray holds its items itself, whereas an Array points to them.
      const isStatic = type.kind === "static";
      const data = isStatic ? "at" : DATA_AT;
      const length = isStatic ? `${OBJECT_BYTES} / ${size}` : LENGTH;
      return `const data = ${data}, length = ${length};
        if (Array.isArray(into)) into.length = length; else if (into?.length !== length) into = [];
        for (let i = 0; i < length; i++) into[i] = ${valueAt(sources, type.item, `data + i * ${size}`, "into[i]")};
        return into;`;
    }
    case "record": {
      const lines = type.fields.map(
        ({ name, type: fieldType, offset }) =>
          `into.${name} = ${valueAt(sources, fieldType, `at + ${offset}`, `into.${name}`)};`,
      );
      return `into ??= {}; ${lines.join(" ")} return into;`;
    }
  }
}
