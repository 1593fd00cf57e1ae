/**
 * A thread that compiles one target of asconfig.json, and posts the files. Compiling and optimising share a thread, because
 * Binaryen is WebAssembly itself and needs seconds to reach full speed.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import binaryen from "assemblyscript/binaryen";
import { unshared } from "../../src/shared/unshared.ts";
import { optimise, withInlineDecorators } from "../../src/simulator/compile/optimise.ts";
import type { Files } from "./cache.ts";

/** The types of asc itself would redeclare Array in the whole project. */
const ASC: string = "assemblyscript/asc";
interface Asc {
  main(
    args: string[],
    options: object,
  ): Promise<{ error: Error | null; stderr: { toString(): string } }>;
}

const TARGETS = {
  async release(): Promise<Files> {
    // `optimise` runs Binaryen at the level of asconfig.json, so asc itself must not.
    const compiled = (await compile("release", "--debug", "--optimizeLevel", "0"))["hearsay.wasm"]!;
    const { small, fast } = optimise(binaryen, compiled);
    return {
      "hearsay.wasm": withoutCustomSections(fast),
      // The same code with the names of functions. `hearsay wasm` reports sizes by them.
      "hearsay.named.wasm": fast,
      // Every page contains this module, so it is the smaller one.
      "hearsay.browser.wasm": unshared(withoutCustomSections(small)),
    };
  },
  /** With assertions, for tests. */
  debug: (): Promise<Files> => compile("debug"),
};

export type Target = keyof typeof TARGETS;

/** @returns the module and its source map, by their names in dist/ */
async function compile(target: Target, ...flags: string[]): Promise<Files> {
  const asc = (await import(ASC)) as Asc;
  const files: Record<string, Uint8Array> = {};
  const writeFile = (path: string, content: string | Uint8Array): void => {
    if (/\.wasm(\.map)?$/.test(path)) files[basename(path)] = Buffer.from(content);
  };
  const readFile = (name: string, folder: string): string | null => {
    const path = resolve(folder, name);
    return existsSync(path) ? withInlineDecorators(readFileSync(path, "utf8")) : null;
  };
  const args = ["--config", "asconfig.json", "--target", target, ...flags];
  const { error, stderr } = await asc.main(args, { readFile, writeFile });
  const messages = stderr.toString().trim();
  if (error !== null) throw new Error(`asc: ${error.message}\n${messages}`);
  if (messages !== "") console.error(messages);
  return files;
}

/** Custom sections have the id 0. They contain no code. */
function withoutCustomSections(bytes: Uint8Array): Uint8Array {
  const kept = [bytes.subarray(0, 8)];
  for (let at = 8; at < bytes.length;) {
    const start = at++;
    let length = 0;
    for (let scale = 1, byte = 128; byte >= 128; scale *= 128) {
      byte = bytes[at++]!;
      length += (byte & 127) * scale;
    }
    at += length;
    if (bytes[start] !== 0) kept.push(bytes.subarray(start, at));
  }
  return Buffer.concat(kept);
}

parentPort!.postMessage(await TARGETS[workerData as Target]());
