/**
 * Reads arrays, strings and records from the memory of an AssemblyScript module. Copying back is part of the time that
 * is measured, so each type gets a generated reader, which costs no more than code by hand.
 */
import { heapType, NUMBERS, sizeOf, type HeapType } from "./heap-types.js";

/**
 * @param into an existing value to overwrite in place, if its type and length allow
 * @returns the value at the address
 */
export type Reader = (address: unknown, into?: unknown) => unknown;

/**
 * Source code that reads the fields of the object at address `at` (AssemblyScript book, "Runtime: memory layout").
 * `word` reads a u32. Every object has OBJECT_BYTES. Only arrays and typed arrays point to separate data.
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
  const names = new Map<string, string>();
  const functions: string[] = [];
  /** Returns the name of the function that reads this type, and adds its source to `functions` on first use. */
  const readerNameOf = (nullable: string): string => {
    const type = nullable.replace(/ \| null$/, "");
    if (!names.has(type)) {
      const name = `read${names.size}`;
      names.set(type, name);
      const body = bodyOf(heapType(types, type), valueAt);
      functions.push(`function ${name}(at, into) { if (at === 0) return null; ${body} }`);
    }
    return names.get(type)!;
  };
  const valueAt: ValueAt = (type, address, into) => {
    const [getter] = NUMBERS[type] ?? [];
    // A value that is not a number is stored as the address of an object.
    if (getter === undefined) return `${readerNameOf(type)}(word(${address}), ${into})`;
    return `view.get${getter}(${address}, true)${type === "bool" ? " !== 0" : ""}`;
  };
  const readers = parameters.map(
    (type) => `(at, into) => {
      if (view.buffer !== memory.buffer) view = new DataView(memory.buffer);
      return ${readerNameOf(type)}(at >>> 0, into);
    }`,
  );
  const text = `"use strict"; let view = new DataView(memory.buffer);
    const word = (at) => view.getUint32(at, true);
    ${functions.join("\n")}
    return [${readers.join()}];`;
  // oxlint-disable-next-line typescript/no-implied-eval -- see the top of this file
  return (new Function("memory", text) as (memory: WebAssembly.Memory) => Reader[])(memory);
}

/** Generates the expression that reads a value of this type. `address` and `into` are source code too. */
type ValueAt = (type: string, address: string, into: string) => string;

/** The statements of a Reader, whose parameters are `at` and `into`. */
function bodyOf(type: HeapType, valueAt: ValueAt): string {
  switch (type.kind) {
    case "opaque":
      return "return into;";
    case "string":
      // TextDecoder would replace a lone surrogate.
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
        for (let i = 0; i < length; i++) into[i] = ${valueAt(type.item, `data + i * ${size}`, "into[i]")};
        return into;`;
    }
    case "record": {
      const lines = type.fields.map(
        ({ name, type: fieldType, offset }) =>
          `into.${name} = ${valueAt(fieldType, `at + ${offset}`, `into.${name}`)};`,
      );
      return `into ??= {}; ${lines.join(" ")} return into;`;
    }
  }
}
