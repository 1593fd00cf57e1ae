/** The module of `hearsay/kernels`: its exports, and the script that carries it. */
import { readFileSync } from "node:fs";
import { toModuleText } from "../../src/shared/module-text.ts";

export function libraryExports(): string[] {
  const lists = readFileSync("assembly/library.ts", "utf8").matchAll(/^export \{([^}]*)\}/gm);
  return [...lists].flatMap(([, names]) => names!.match(/\w+/g) ?? []);
}

/** The content of dist/library-wasm.js. */
export function moduleScript(module: Uint8Array): Uint8Array {
  return Buffer.from(`export const MODULE_TEXT = ${JSON.stringify(toModuleText(module))};\n`);
}
