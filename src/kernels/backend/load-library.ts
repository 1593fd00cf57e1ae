/** Loads the library's kernels without reading a file, so that they work in any engine and in any bundle. */
import { kernels as twins } from "#library-ts";
import { MODULE_TEXT } from "#library-wasm";
import { fromModuleText } from "../../shared/module-text.js";
import type { BackendName } from "./backend.js";
import type { LibraryKernels } from "../functions.js";
import { moduleImports } from "./instance.js";

/** TypeScript kernels must be bound again whenever their memory has grown. */
export type LoadedKernels = LibraryKernels & { bindMemory?(buffer: ArrayBufferLike): void };

export function loadLibrary(backend: BackendName, memory: WebAssembly.Memory): LoadedKernels {
  if (backend === "ts") return twins as LoadedKernels;
  const module = new WebAssembly.Module(fromModuleText(MODULE_TEXT));
  const { exports } = new WebAssembly.Instance(module, moduleImports(memory));
  return exports as unknown as LoadedKernels;
}
