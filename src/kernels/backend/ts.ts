/** Loads the pure TypeScript backend: the same protocol sources as WASM, bundled with the TypeScript kernels. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { artifact } from "../../shared/artifacts.js";
import { findSteps, type Backend } from "./backend.js";
import type { Kernels } from "../functions.js";
import type { listen } from "../witness.js";

/** The exports of a backend's JavaScript bundle. */
export interface Bundle extends Kernels {
  bindMemory(buffer: ArrayBufferLike): void;
  readonly takeWarnings?: Backend["takeWarnings"];
}

/** A bundle variant that reports every message to a listener (see witness.ts), for recording trials. */
export interface WatchedBundle extends Bundle {
  readonly listen: typeof listen;
  /** Sends the messages that wait in the outbox. `context` is the address of the worker's state in the memory. */
  sendPosted(context: number): void;
  /** Returns 1 or 0, as does `isPaused`. */
  isUp(context: number, node: number): number;
  isPaused(context: number, node: number): number;
}

/**
 * Binds the bundle to `memory`. The binding is per thread, so a thread runs one TypeScript trial at a time.
 * @param built folder with the bundle of a user's protocol; omit it for the built-in protocols
 */
export async function tsBackend(memory: WebAssembly.Memory, built?: string): Promise<Backend> {
  return bindBackend(await loadBundle("backend-ts.js", built), memory);
}

/** Like tsBackend, but loads the WatchedBundle, so that the trial's messages can be recorded. */
export async function watchedBackend(
  memory: WebAssembly.Memory,
  built?: string,
): Promise<{ readonly backend: Backend; readonly bundle: WatchedBundle }> {
  const bundle = (await loadBundle("backend-watched.js", built)) as WatchedBundle;
  return { backend: bindBackend(bundle, memory), bundle };
}

async function loadBundle(name: string, built: string | undefined): Promise<Bundle> {
  const file = built === undefined ? artifact(name) : join(built, name);
  return (await import(pathToFileURL(file).href)) as Bundle;
}

function bindBackend(bundle: Bundle, memory: WebAssembly.Memory): Backend {
  bundle.bindMemory(memory.buffer);
  // Discard warnings left over from a failed trial.
  bundle.takeWarnings?.();
  return {
    name: "ts",
    kernels: bundle,
    takeWarnings: bundle.takeWarnings,
    steps: (symbol) => findSteps(bundle as unknown as Record<string, unknown>, symbol),
  };
}
