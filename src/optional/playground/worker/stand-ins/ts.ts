/**
 * Browser replacement for src/kernels/backend/ts.ts. If the page includes the TypeScript backend, it prepends the
 * bundles to the worker script, where they appear as globals.
 */
import { InputError } from "../../../../shared/errors.js";
import { findSteps, type Backend } from "../../../../kernels/backend/backend.js";
import type { Bundle, WatchedBundle } from "../../../../kernels/backend/ts.js";

const { hearsayTs, hearsayWatched } = globalThis as {
  /** The kernels and the built-in protocols, compiled to JavaScript. */
  hearsayTs?: Bundle;
  /** A "watched" build of the same code, which also records the messages that nodes send. */
  hearsayWatched?: WatchedBundle;
};

/** Whether the page includes the watched bundle. */
export const CAN_WATCH = hearsayWatched !== undefined;

/** @param built set only for a user's protocol, which the bundles do not contain */
export function tsBackend(memory: WebAssembly.Memory, built?: string): Promise<Backend> {
  if (hearsayTs === undefined || built !== undefined) {
    throw new InputError(
      "--backend must be wasm in a report; to use the ts backend, run hearsay playground",
    );
  }
  return Promise.resolve(bindBackend(hearsayTs, memory));
}

/** Call this only if CAN_WATCH is true. */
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
