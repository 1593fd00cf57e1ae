/** Browser replacement for src/kernels/backend/load-library.ts. Reuses the kernels in the page's WASM module. */
import type { BackendName } from "../../../../kernels/backend/backend.js";
import type { Kernels } from "../../../../kernels/functions.js";
import { compileWasm, wasmBackend } from "./wasm.js";

export function loadLibrary(_: BackendName, memory: WebAssembly.Memory): Kernels {
  return wasmBackend(compileWasm(), memory).kernels;
}
