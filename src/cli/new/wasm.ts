/** The folder that `hearsay new wasm` writes: one function in TypeScript and in AssemblyScript, and its inputs. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { isAbsolute, join, resolve } from "node:path";
import { findCompiler, installAssemblyScript } from "../../harness/tasks/wasm/assemblyscript.js";
import { commandText } from "../../report/command-text.js";
import { InputError } from "../../shared/errors.js";

const TYPESCRIPT = `/** Counts the bits that are set. Replace it with your own function. */
export function countBits(words: Uint32Array): number {
  let count = 0;
  for (let i = 0; i < words.length; i++) {
    let word = words[i]! | 0;
    word = (word - ((word >>> 1) & 0x55555555)) | 0;
    word = (word & 0x33333333) + ((word >>> 2) & 0x33333333);
    count += Math.imul((word + (word >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
  }
  return count;
}
`;

const ASSEMBLYSCRIPT = `// The same function in AssemblyScript. hearsay compiles it. Arrays and strings are copied in and out.

// WASM wins by using features that JavaScript lacks, such as 64-bit integers, SIMD or popcnt.
export function countBits(words: Uint32Array): u32 {
  let count: u64 = 0;
  let at = words.dataStart;
  const end = at + words.byteLength;
  for (; at + 8 <= end; at += 8) count += popcnt(load<u64>(at));
  if (at < end) count += popcnt(load<u32>(at));
  return u32(count);
}

// A line-by-line port usually loses: it does the same work, checks every index, and pays for the copy.
// This export is optional. hearsay times it too, because it has the same name with the suffix "Plain".
export function countBitsPlain(words: Uint32Array): u32 {
  let count: u32 = 0;
  for (let i = 0; i < words.length; i++) {
    let word = words[i];
    word = word - ((word >>> 1) & 0x55555555);
    word = (word & 0x33333333) + ((word >>> 2) & 0x33333333);
    count += (((word + (word >>> 4)) & 0x0f0f0f0f) * 0x01010101) >>> 24;
  }
  return count;
}
`;

const INPUTS = `import type { countBits } from "./function.js";

/** The function that both sides export. */
export const name = "countBits";
export const ts = "./function.ts";
/** AssemblyScript (*.as.ts), a .wasm file, or a JS glue module from wasm-pack or Emscripten. */
export const wasm = "./function.as.ts";

export const sizes = [4, 64, 1024, 16_384];
export const unit = "words";
/** Optional: bytes processed per call, to report throughput. You can export "items" instead. */
export const bytes = (size: number): number => 4 * size;

/** The arguments of one call. The same size and seed must give the same arguments. */
export function input(size: number, seed: number): Parameters<typeof countBits> {
  const words = new Uint32Array(size);
  let state = seed;
  for (let i = 0; i < size; i++) {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    words[i] = state;
  }
  return [words];
}
`;

const FILES = {
  "function.ts": TYPESCRIPT,
  "function.as.ts": ASSEMBLYSCRIPT,
  "wasm-inputs.ts": INPUTS,
};

/**
 * @returns what to type next.
 * @throws InputError for a folder that exists
 */
export function writeWasm(folder: string): string {
  if (existsSync(resolve(folder)))
    throw new InputError(`${folder} already exists: choose another NAME`);
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(FILES)) writeFileSync(join(folder, file), text);
  const hasCompiler = findCompiler(resolve(folder, "function.as.ts")) !== null;
  const path = isAbsolute(folder) || /^\.\.?\//.test(folder) ? folder : `./${folder}`;
  return [
    `wrote ${folder}: ${Object.keys(FILES).join(", ")}\n`,
    ...(hasCompiler ? [] : [`Install the compiler, once per project: ${installAssemblyScript()}`]),
    `Then: ${commandText(["wasm", path])}\n`,
  ].join("\n");
}
