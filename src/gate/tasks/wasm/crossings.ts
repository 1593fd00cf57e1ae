/**
 * Counts and times "crossings": calls from JavaScript into WebAssembly. It wraps the exports of every new instance, so
 * it works with any glue code. The wrappers slow the process down.
 */

/** An instrumented instance. */
export interface Watched {
  /** The module's binary. Null if the module was compiled before instrumentation began. */
  readonly bytes: Uint8Array | null;
  readonly memory: WebAssembly.Memory | undefined;
  /** The size of its memory after instantiation. */
  readonly startBytes: number;
  /** Calls of its exports. */
  calls: number;
}

/** Sums over all instances. Calls from an import back into WebAssembly are part of the outer call. */
export const crossings = {
  instances: [] as Watched[],
  calls: 0,
  /** The calls other than those to an allocator, and their total time. */
  timedCalls: 0,
  insideMs: 0,
  /** Above 0 while an export is running. */
  depth: 0,
};

/** Exports that manage memory for the glue. Their time belongs to copying. */
const ALLOCATOR =
  /^(_?(malloc|calloc|realloc|free|alloc|dealloc|allocate|deallocate)|__(new|pin|unpin|collect)|__wbindgen_.*|__externref_.*|stack(Save|Restore|Alloc)|_?_?emscripten_stack_.*)$/;

export function isAllocator(name: string): boolean {
  return ALLOCATOR.test(name);
}

type Export = (...args: unknown[]) => unknown;

/** Wraps an export so that its calls are added to `crossings` and `watched`. It keeps the number of parameters. */
export function wrapExport(
  call: Export,
  isAllocatorExport: boolean,
  watched: Pick<Watched, "calls">,
): Export {
  const wrapped: Export = (...args) => {
    if (crossings.depth > 0) return call(...args);
    crossings.calls++;
    watched.calls++;
    crossings.depth++;
    const start = performance.now();
    try {
      return call(...args);
    } finally {
      const ms = performance.now() - start;
      crossings.depth--;
      if (!isAllocatorExport) {
        crossings.insideMs += ms;
        crossings.timedCalls++;
      }
    }
  };
  return Object.defineProperty(wrapped, "length", { value: call.length });
}

/** Arguments that are forwarded to the engine, such as compile options. TypeScript's types declare none. */
type ExtraArguments = [];

/**
 * Replaces the global WebAssembly functions that compile and instantiate, to instrument every new instance. All the
 * replacements are built on the two original constructors.
 */
export function watchCrossings(): void {
  const { Module, Instance } = WebAssembly;
  const bytesByModule = new WeakMap<object, Uint8Array>();
  const compile = (source: BufferSource, ...extra: ExtraArguments): WebAssembly.Module => {
    const module = new Module(source, ...extra);
    bytesByModule.set(module, copyOfBytes(source));
    return module;
  };
  const instantiate = (
    module: WebAssembly.Module,
    imports: WebAssembly.Imports = {},
  ): WebAssembly.Instance => {
    const { exports } = new Instance(module, imports);
    const memory = findMemory(module, imports, exports);
    const startBytes = memory?.buffer.byteLength ?? 0;
    const watched = { bytes: bytesByModule.get(module) ?? null, memory, startBytes, calls: 0 };
    crossings.instances.push(watched);
    // A real instance's exports are frozen, so return a stand-in that passes `instanceof`.
    return Object.create(Instance.prototype, {
      exports: { value: wrapExports(exports, watched), enumerable: true },
    }) as WebAssembly.Instance;
  };
  // Like `WebAssembly.instantiate`, this returns an instance for a module, and `{ module, instance }` for bytes.
  const instantiateModuleOrBytes = (
    source: BufferSource | WebAssembly.Module,
    imports?: WebAssembly.Imports,
    ...extra: ExtraArguments
  ): object => {
    if (source instanceof Module) return instantiate(source, imports);
    const module = compile(source, ...extra);
    return { module, instance: instantiate(module, imports) };
  };
  const bytesOf = async (response: Response | Promise<Response>) => (await response).arrayBuffer();
  Object.assign(WebAssembly, {
    Module: new Proxy(Module, { construct: (_, args: [BufferSource]) => compile(...args) }),
    Instance: new Proxy(Instance, {
      construct: (_, args: [WebAssembly.Module]) => instantiate(...args),
    }),
    compile: (...args: Parameters<typeof compile>) =>
      Promise.resolve().then(() => compile(...args)),
    instantiate: (...args: Parameters<typeof instantiateModuleOrBytes>) =>
      Promise.resolve().then(() => instantiateModuleOrBytes(...args)),
    compileStreaming: async (response: Response) => compile(await bytesOf(response)),
    instantiateStreaming: async (response: Response, imports?: WebAssembly.Imports) =>
      instantiateModuleOrBytes(await bytesOf(response), imports),
  });
}

function copyOfBytes(source: BufferSource): Uint8Array {
  const view = ArrayBuffer.isView(source) ? source : new Uint8Array(source);
  return new Uint8Array(view.buffer, view.byteOffset, view.byteLength).slice();
}

/** The memory that an instance exports, or else the one that it imports. */
function findMemory(
  module: WebAssembly.Module,
  imports: WebAssembly.Imports,
  exports: WebAssembly.Exports,
): WebAssembly.Memory | undefined {
  const imported = WebAssembly.Module.imports(module).map((one) => imports[one.module]?.[one.name]);
  return [...Object.values(exports), ...imported].find((one) => one instanceof WebAssembly.Memory);
}

function wrapExports(exports: WebAssembly.Exports, watched: Watched): object {
  const entries = Object.entries(exports).map(([name, value]) => [
    name,
    typeof value === "function" ? wrapExport(value as Export, isAllocator(name), watched) : value,
  ]);
  return Object.fromEntries(entries) as object;
}
