/** Finds the files of one side of a user's function (its WASM or TypeScript version), and loads it in Node. */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { compileAssemblyScript } from "./assemblyscript.js";
import type { TimedBackend, WasmInputs } from "./declaration.js";
import { openSide, type Loaded, type SideFiles, type SideSource } from "./open-side.js";

export interface Side {
  readonly kind: SideSource["kind"];
  /** Reads, compiles and instantiates, once. */
  load(): Promise<Loaded>;
}

const sides = new Map<string, Side>();

/**
 * Compiles any AssemblyScript source at once, so that `load` does only what the user's program would do at start-up.
 * @throws Error, one line
 */
export function findSide(inputs: WasmInputs, backend: TimedBackend): Side {
  const { file, name, ascFlags, afterCall, addedSource } = inputs;
  const key = JSON.stringify([backend, file, name, ascFlags, afterCall, addedSource]);
  if (!sides.has(key)) {
    const source = sourceOf(inputs, backend);
    const { kind } = source;
    const files: SideFiles = {
      read: readFileSync,
      import:
        kind === "AssemblyScript" ? (path) => import(pathToFileURL(path).href) : inputs.importFile,
    };
    let loading: Promise<Loaded> | undefined;
    sides.set(key, { kind, load: () => (loading ??= openSide(inputs, backend, source, files)) });
  }
  return sides.get(key)!;
}

/**
 * @returns the path of the AssemblyScript file that hearsay compiles for the WASM side, or null for any other source
 */
export function assemblyScriptOf({ wasm, file }: WasmInputs): string | null {
  const isSource = typeof wasm === "string" && /\.as\.ts$|(^|[\\/])assembly[\\/].*\.ts$/.test(wasm);
  return isSource ? fileOf(wasm, file) : null;
}

/** @throws Error for a missing file, or AssemblyScript that does not compile */
export function sourceOf(inputs: WasmInputs, backend: TimedBackend): SideSource {
  const given = inputs[backend];
  if (typeof given === "function") return { kind: "given" };
  const file = fileOf(given, inputs.file);
  if (file.endsWith(".wasm")) return { kind: "module", module: file };
  if (backend === "wasm" && assemblyScriptOf(inputs) !== null) {
    return { kind: "AssemblyScript", ...compileAssemblyScript(file, inputs) };
  }
  const isPackage = !given.startsWith(".") && file !== resolve(dirname(inputs.file), given);
  return { kind: "JavaScript", file, specifier: isPackage ? given : file };
}

/** Resolves a path relative to the inputs file, or a package name. */
function fileOf(given: string, from: string): string {
  const path = resolve(dirname(from), given);
  if (/\.\w+$/.test(given) && existsSync(path)) return path;
  try {
    return createRequire(from).resolve(given);
  } catch {
    throw new Error(`${given} is neither an existing file nor an installed package`);
  }
}
