/** Finds the files of one side of a user's function (its WASM or TypeScript version), and loads it in Node. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { compileAssemblyScript } from "./assemblyscript.js";
import type { TimedBackend, WasmInputs } from "./declaration.js";
import { openSide, type Loaded, type SideFiles, type SideSource } from "./open-side.js";
import { packageFile } from "./packages.js";

export interface Side {
  readonly kind: SideSource["kind"];
  /** Reads, compiles and instantiates, once. */
  load(): Promise<Loaded>;
}

const sides = new Map<string, Side>();

/** AssemblyScript is a file named *.as.ts, or any .ts file below a folder named "assembly". */
const ASSEMBLYSCRIPT_PATH = /\.as\.ts$|(^|[\\/])assembly[\\/].*\.ts$/;

/**
 * Returns the side for `backend`, from a cache if it was found before. Any AssemblyScript source is compiled at once,
 * so that `load` does only what the user's program would do at start-up.
 * @param inputs the exports of the user's wasm-inputs file
 * @throws Error, one line
 */
export function findSide(inputs: WasmInputs, backend: TimedBackend): Side {
  const { file, name, ascFlags, afterCall, addedSource } = inputs;
  const key = JSON.stringify([backend, file, name, ascFlags, afterCall, addedSource]);
  return sides.getOrInsertComputed(key, () => {
    const source = sourceOf(inputs, backend);
    const { kind } = source;
    // The compiler's bindings are plain JavaScript. The user's own files need the loader of the inputs file.
    const files: SideFiles = {
      read: readFileSync,
      import:
        kind === "AssemblyScript" ? (path) => import(pathToFileURL(path).href) : inputs.importFile,
    };
    let loading: Promise<Loaded> | undefined;
    return { kind, load: () => (loading ??= openSide(inputs, backend, source, files)) };
  });
}

/**
 * @returns the path of the AssemblyScript file that hearsay compiles for the WASM side, or null for any other source
 */
export function assemblyScriptOf({ wasm, file }: WasmInputs): string | null {
  const isSource = typeof wasm === "string" && ASSEMBLYSCRIPT_PATH.test(wasm);
  return isSource ? fileOf(wasm, file) : null;
}

/**
 * Finds where a side's code comes from. The inputs file declares each side as a path, as a package name, or as the
 * function itself (the kind "given").
 * @throws Error for a missing file, or AssemblyScript that does not compile
 */
export function sourceOf(inputs: WasmInputs, backend: TimedBackend): SideSource {
  const declared = inputs[backend];
  if (typeof declared === "function") return { kind: "given" };
  const file = fileOf(declared, inputs.file);
  if (file.endsWith(".wasm")) return { kind: "module", module: file };
  if (backend === "wasm" && assemblyScriptOf(inputs) !== null) {
    return { kind: "AssemblyScript", ...compileAssemblyScript(file, inputs) };
  }
  const isPath = declared.startsWith(".") || file === resolve(dirname(inputs.file), declared);
  // A package is imported by its name, because another engine may resolve that name to another file.
  return { kind: "JavaScript", file, specifier: isPath ? file : declared };
}

/** Resolves a path relative to the inputs file, or a package name. */
function fileOf(declared: string, inputsFile: string): string {
  const path = resolve(dirname(inputsFile), declared);
  const hasExtension = /\.\w+$/.test(declared);
  if (hasExtension && existsSync(path)) return path;
  const file = packageFile(declared, inputsFile);
  if (file !== undefined) return file;
  throw new Error(`${declared} is neither an existing file nor an installed package`);
}
