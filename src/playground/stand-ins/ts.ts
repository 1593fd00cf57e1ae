/**
 * Replaces src/shared/kernels/ts.ts: the page puts the bundles before the worker's script, if it
 * has them.
 */
import { InputError } from "../../shared/errors.js";
import { findSteps, type Backend } from "../../shared/kernels/backend.js";
import type { Bundle, WatchedBundle } from "../../shared/kernels/ts.js";

const { hearsayTs, hearsayWatched } = globalThis as {
  hearsayTs?: Bundle;
  hearsayWatched?: WatchedBundle;
};

/** true where the messages of a built-in model can be recorded. */
export const CAN_WATCH = hearsayWatched !== undefined;

export function tsBackend(memory: WebAssembly.Memory, built?: string): Promise<Backend> {
  if (hearsayTs === undefined || built !== undefined) {
    throw new InputError("--backend must be wasm in a report; hearsay playground has both");
  }
  return Promise.resolve(bound(hearsayTs, memory));
}

export function watchedBackend(
  memory: WebAssembly.Memory,
): Promise<{ readonly backend: Backend; readonly bundle: WatchedBundle }> {
  return Promise.resolve({ backend: bound(hearsayWatched!, memory), bundle: hearsayWatched! });
}

function bound(bundle: Bundle, memory: WebAssembly.Memory): Backend {
  bundle.bindMemory(memory.buffer);
  return {
    name: "ts",
    kernels: bundle,
    steps: (symbol) => findSteps(bundle as unknown as Record<string, unknown>, symbol),
  };
}
