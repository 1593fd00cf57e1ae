/** Browser replacement for src/shared/kernels/load-library.ts. Reuses the kernels in the page's WASM module. */
import type { BackendName } from "../../shared/kernels/backend.js";
import type { Kernels } from "../../shared/kernels/functions.js";
import { compileWasm, wasmBackend } from "./wasm.js";

export function loadLibrary(_: BackendName, memory: WebAssembly.Memory): Kernels {
  return wasmBackend(compileWasm(), memory).kernels;
}
