/** Wraps a WebAssembly instance as a backend. Works in Node threads and in browsers. */
import { findSteps, type Backend } from "./backend.js";
import { clockMs } from "../clock.js";
import type { Kernels } from "../functions.js";
import { callFilter, callSampler } from "../filter-slot.js";

/** The imports that the module needs. */
export function moduleImports(memory: WebAssembly.Memory): WebAssembly.Imports {
  const abort = (): never => {
    throw new Error("hearsay bug: assertion failed in the WASM module");
  };
  return {
    env: { memory, abort },
    clock: { now: clockMs },
    "own-filter": { addUnseen: callFilter, samplePeers: callSampler },
  };
}

export function instanceBackend({ exports }: WebAssembly.Instance): Backend {
  return {
    name: "wasm",
    kernels: exports as unknown as Kernels,
    steps: (symbol) => findSteps(exports, symbol),
  };
}

/** The same kernels with the steps of a user's protocol, which were compiled separately. */
export function withSteps(backend: Backend, { exports }: WebAssembly.Instance): Backend {
  return { ...backend, steps: (symbol) => findSteps(exports, symbol) };
}
