/** The module of `hearsay/kernels`: its exports, and the script that carries it. */
import { readFileSync } from "node:fs";

export function libraryExports(): string[] {
  const lists = readFileSync("assembly/library.ts", "utf8").matchAll(/^export \{([^}]*)\}/gm);
  return [...lists].flatMap(([, names]) => names!.match(/\w+/g) ?? []);
}

/** The content of dist/library-wasm.js. Hex keeps repeated bytes aligned, so it gzips a quarter smaller than base64. */
export function moduleScript(module: Uint8Array): Uint8Array {
  return Buffer.from(`export const MODULE_HEX = "${Buffer.from(module).toString("hex")}";\n`);
}
