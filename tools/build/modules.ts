/** Compiles the WebAssembly modules. This file is part of their key, so a change to it compiles them again. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { unshared } from "../../src/shared/unshared.ts";
import { store, type Files } from "./cache.ts";
import { keyOf, packageFolder, runTool, type Part } from "./part.ts";

/** Functions of up to so many expressions are inlined. Models become up to a fifth faster, and the module larger by half. */
const INLINED_SIZE = 120;
const SETTINGS = ["asconfig.json", "tools/build/modules.ts", "src/shared/unshared.ts"];

export const RELEASE = modulePart(
  "release",
  ["hearsay.wasm", "hearsay.named.wasm", "hearsay.browser.wasm"],
  async (folder) => {
    const compiled = await compile("release", join(folder, "hearsay.wasm"), "--debug");
    const named = await inline(compiled);
    return {
      "hearsay.wasm": withoutCustomSections(named),
      // The same code with the names of functions. `hearsay wasm` reports sizes by them.
      "hearsay.named.wasm": named,
      // Every page contains this module, so it is the smaller one from before inlining.
      "hearsay.browser.wasm": unshared(withoutCustomSections(compiled)),
    };
  },
);

/** With assertions, for tests. */
export const DEBUG = modulePart(
  "debug",
  ["hearsay.debug.wasm", "hearsay.debug.wasm.map"],
  async (folder) => {
    const file = join(folder, "hearsay.debug.wasm");
    return {
      "hearsay.debug.wasm": await compile("debug", file),
      "hearsay.debug.wasm.map": readFileSync(`${file}.map`),
    };
  },
);

function modulePart(
  target: string,
  outputs: readonly string[],
  make: (folder: string) => Promise<Files>,
): Part {
  // The manifest of AssemblyScript also has the exact version of Binaryen.
  const compiler = readFileSync(join(packageFolder("assemblyscript"), "package.json"), "utf8");
  const key = () => keyOf([...importedFiles("assembly/index.ts"), ...SETTINGS], target, compiler);
  async function build(keyBefore: string): Promise<void> {
    const folder = mkdtempSync(join(tmpdir(), "hearsay-build-"));
    try {
      const files = await make(folder);
      for (const [name, bytes] of Object.entries(files)) writeFileSync(join("dist", name), bytes);
      // After an edit during the compilation it is unknown which version was read.
      if (key() === keyBefore) store(keyBefore, files);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
  return { outputs, isCached: true, key, build };
}

/** A file of AssemblyScript and all files that it imports, directly or not. */
export function importedFiles(entry: string): Set<string> {
  const files = new Set([entry]);
  for (const file of files) {
    const imports = readFileSync(file, "utf8").matchAll(/\b(?:from|import)\s*["'](\.[^"']*)["']/g);
    for (const [, path] of imports) {
      const base = posix.join(posix.dirname(file), path!);
      const found = [`${base}.ts`, `${base}/index.ts`].find((each) => existsSync(each));
      if (found !== undefined) files.add(found);
    }
  }
  return files;
}

async function compile(target: string, file: string, ...flags: string[]): Promise<Uint8Array> {
  const args = ["--config", "asconfig.json", "--target", target, "--outFile", file, ...flags];
  await runTool("assemblyscript", "bin/asc.js", args);
  return readFileSync(file);
}

/** V8 inlines too few of the small functions of steps, and asc has no option for it. */
async function inline(bytes: Uint8Array): Promise<Uint8Array> {
  const { default: binaryen } = await import("assemblyscript/binaryen");
  const { SIMD128, Atomics, BulkMemory, BulkMemoryOpt } = binaryen.Features;
  const { SignExt, NontrappingFPToInt, MutableGlobals } = binaryen.Features;
  const module = binaryen.readBinary(bytes);
  module.setFeatures(
    SIMD128 | Atomics | BulkMemory | BulkMemoryOpt | SignExt | NontrappingFPToInt | MutableGlobals,
  );
  binaryen.setDebugInfo(true);
  binaryen.setOptimizeLevel(3);
  binaryen.setShrinkLevel(0);
  binaryen.setLowMemoryUnused(true);
  binaryen.setAllowInliningFunctionsWithLoops(true);
  binaryen.setAlwaysInlineMaxSize(INLINED_SIZE);
  module.runPasses(["inlining-optimizing"]);
  return module.emitBinary();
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
