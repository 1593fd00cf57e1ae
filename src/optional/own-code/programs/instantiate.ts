/** Instantiates a WebAssembly node, adding the Go or WASI runtime if it needs one. */
import { goNode } from "./go.js";
import { HOST_MODULE, isGo, type NodeExports } from "./interface.js";
import { WASI_MODULE, wasiCalls } from "./wasi.js";

export interface NodeHost {
  /** The host functions of the node interface. */
  readonly imports: WebAssembly.Imports;
  /** Adds a line to the log. */
  readonly note: (line: string) => void;
  /** Adds text to the log; it may contain several lines, or a part of one. */
  readonly print: (text: string) => void;
  /** The monotonic clock in microseconds. Unlike the `now` import, it is never skewed. */
  readonly steadyNow?: () => number;
}

const usesWasiCache = new WeakMap<WebAssembly.Module, boolean>();

/** @param identity selects the random numbers of Go's runtime */
export function instantiate(
  module: WebAssembly.Module,
  host: NodeHost,
  identity: { readonly seed: number; readonly node: number },
): { readonly exports: object } {
  const { imports, note, print } = host;
  const { now, random } = imports[HOST_MODULE] as Record<"now" | "random", () => number>;
  const { steadyNow = now } = host;
  if (isGo(module)) return goNode(module, { imports, note, steadyNow }, identity);
  if (!usesWasi(module)) return new WebAssembly.Instance(module, imports);
  // The WASI functions must exist before the instance does, so they look up its memory only when they are called.
  const memory = (): WebAssembly.Memory => (instance.exports as unknown as NodeExports).memory;
  const wasi = wasiCalls({ memory, print, now, steadyNow, random });
  const instance: WebAssembly.Instance = new WebAssembly.Instance(module, {
    ...imports,
    [WASI_MODULE]: wasi,
  });
  return instance;
}

function usesWasi(module: WebAssembly.Module): boolean {
  return usesWasiCache.getOrInsertComputed(module, () =>
    WebAssembly.Module.imports(module).some((each) => each.module === WASI_MODULE),
  );
}
