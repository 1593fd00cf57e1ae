/** Workspaces with every function of the simulator's module. The library's own have only those that it calls. */
import { pathToFileURL } from "node:url";
import { artifact } from "../../src/shared/artifacts.js";
import type { BackendName } from "../../src/kernels/backend/backend.js";
import type { Kernels } from "../../src/kernels/functions.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { Workspace as AnyWorkspace } from "../../src/kernels/backend/workspace.js";

export type Workspace = AnyWorkspace<Kernels>;

// The query gives a second instance: trials bind the first to their own memory.
const twins = (await import(
  `${pathToFileURL(artifact("backend-ts.js")).href}?workspace`
)) as Kernels;
const workspaces: Partial<Record<BackendName, Workspace>> = {};

function load(backend: BackendName, memory: WebAssembly.Memory): Kernels {
  return backend === "ts" ? twins : wasmBackend(compileWasm(), memory).kernels;
}

export function workspace(backend: BackendName): Workspace {
  return (workspaces[backend] ??= new AnyWorkspace(backend, load));
}
