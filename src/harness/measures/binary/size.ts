/** Lists the parts of a WebAssembly module by size: its sections, and the bodies of its functions. */
import { brotliCompressSync, gzipSync } from "node:zlib";
import type { ModuleSize } from "../../../records/wasm/record.js";
import { InputError } from "../../../shared/errors.js";
import { sha256 } from "../../../shared/sha256.js";
import { MalformedModule } from "../../../shared/wasm/cursor.js";
import { PREAMBLE, WasmModule } from "../../../shared/wasm/module.js";

/**
 * Measures a module: as a whole, compressed, by section and by function.
 * - Sections are in the order of the file, and include their headers. With the preamble they add up to the whole file.
 * - Functions are sorted, largest first. A function's size includes the length field of its body.
 * @param file the name for messages
 * @param named another build of the same code that has kept the function names, from which they are taken
 * @throws InputError, one line, for bytes that are not a complete module
 */
export function moduleSize(file: string, bytes: Uint8Array, named?: Uint8Array): ModuleSize {
  const module = read(file, bytes);
  const names = module.names(named && read("the module with names", named));
  const sections = module.sections.map(({ kind, name, start, end }) => ({
    name: name === null ? kind : `${kind} "${name}"`,
    bytes: end - start,
  }));
  return {
    file,
    rawBytes: bytes.length,
    gzipBytes: gzipSync(bytes, { level: 9 }).length,
    brotliBytes: brotliBytes(bytes),
    sections: [{ name: "preamble", bytes: PREAMBLE.length }, ...sections],
    functions: module.functions
      .map(({ sizeBytes }, index) => ({ name: names[index] || null, bytes: sizeBytes }))
      .sort((a, b) => b.bytes - a.bytes),
  };
}

/** Cached by module hash. Brotli takes seconds per megabyte, and base and head often have the same module. */
const brotliSizes = new Map<string, number>();

function brotliBytes(bytes: Uint8Array): number {
  const hash = sha256(bytes);
  return brotliSizes.getOrInsertComputed(hash, () => brotliCompressSync(bytes).length);
}

function read(file: string, bytes: Uint8Array): WasmModule {
  try {
    return new WasmModule(bytes);
  } catch (error) {
    if (!(error instanceof MalformedModule)) throw error;
    throw new InputError(`${file} is not a complete WebAssembly module: ${error.problem}`);
  }
}
