/** Browser replacement for src/kernels/backend/wasm.ts. Uses the modules that the page compiled for the worker. */
import type { Modules } from "../../browser/jobs.js";
import type { Backend } from "../../../../kernels/backend/backend.js";
import { instanceBackend, moduleImports, withSteps } from "../../../../kernels/backend/instance.js";

let modules: Modules;

export function useModules(given: Modules): void {
  modules = given;
}

export function compileWasm(): WebAssembly.Module {
  return modules.kernels;
}

/** @param built id of a user's protocol */
export function wasmBackend(
  module: WebAssembly.Module,
  memory: WebAssembly.Memory,
  built?: string,
): Backend {
  const instanceOf = (each: WebAssembly.Module) =>
    new WebAssembly.Instance(each, moduleImports(memory));
  const backend = instanceBackend(instanceOf(module));
  return built === undefined ? backend : withSteps(backend, instanceOf(modules.own[built]!));
}
