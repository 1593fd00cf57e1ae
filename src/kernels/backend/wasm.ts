/** The WASM backend: the module that asc compiled, instantiated over a shared memory. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { artifact } from "../../shared/artifacts.js";
import type { Backend } from "./backend.js";
import { instanceBackend, moduleImports, withSteps } from "./instance.js";

/** Cached because V8 keeps optimised code as long as the module lives, so later runs start warm. */
let compiled: WebAssembly.Module | undefined;

/** Compiles the built module, once. */
export function compileWasm(): WebAssembly.Module {
  return (compiled ??= new WebAssembly.Module(readFileSync(artifact("hearsay.wasm"))));
}

/** Whether this thread has loaded the built module. */
export function isWasmCompiled(): boolean {
  return compiled !== undefined;
}

/** Compiled user protocols, cached by build folder because a thread runs many trials of each. */
const compiledSteps = new Map<string, WebAssembly.Module>();

/**
 * Instances are per thread; all state is in `memory`, so any number may share it.
 * @param built folder with the steps of a user's protocol, which are a module of their own
 */
export function wasmBackend(
  module: WebAssembly.Module,
  memory: WebAssembly.Memory,
  built?: string,
): Backend {
  const backend = instanceBackend(new WebAssembly.Instance(module, moduleImports(memory)));
  if (built === undefined) return backend;
  const steps =
    compiledSteps.get(built) ?? new WebAssembly.Module(readFileSync(join(built, "hearsay.wasm")));
  compiledSteps.set(built, steps);
  return withSteps(backend, new WebAssembly.Instance(steps, moduleImports(memory)));
}
