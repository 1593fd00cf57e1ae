/**
 * Browser replacement for src/shared/kernels/ts.ts. If the page includes the TypeScript backend, it prepends the
 * bundles to the worker script, where they appear as globals.
 */
import { InputError } from "../../shared/errors.js";
import { findSteps, type Backend } from "../../shared/kernels/backend.js";
import type { Bundle, WatchedBundle } from "../../shared/kernels/ts.js";

const { hearsayTs, hearsayWatched } = globalThis as {
  hearsayTs?: Bundle;
  hearsayWatched?: WatchedBundle;
};

/** Whether the page includes the bundle that records the messages of built-in models. */
export const CAN_WATCH = hearsayWatched !== undefined;

export function tsBackend(memory: WebAssembly.Memory, built?: string): Promise<Backend> {
  if (hearsayTs === undefined || built !== undefined) {
    throw new InputError("--backend must be wasm in a report; use hearsay playground for ts");
  }
  return Promise.resolve(bindBackend(hearsayTs, memory));
}

export function watchedBackend(
  memory: WebAssembly.Memory,
): Promise<{ readonly backend: Backend; readonly bundle: WatchedBundle }> {
  return Promise.resolve({
    backend: bindBackend(hearsayWatched!, memory),
    bundle: hearsayWatched!,
  });
}

function bindBackend(bundle: Bundle, memory: WebAssembly.Memory): Backend {
  bundle.bindMemory(memory.buffer);
  return {
    name: "ts",
    kernels: bundle,
    steps: (symbol) => findSteps(bundle as unknown as Record<string, unknown>, symbol),
  };
}
