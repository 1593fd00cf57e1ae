/**
 * Counts and times "crossings": calls from JavaScript into WebAssembly. It also counts the calls in the other direction.
 * It wraps the exports, tables and imports of every new instance, so it works with any glue code. The wrappers slow the
 * process down.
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
  /** The calls of each imported JavaScript function. */
  imports: [] as { readonly name: string; calls: number }[],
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

/** Each function has one wrapper, because glue code compares functions, and a table accepts only the original. */
const wrappers = new WeakMap<object, Export>();
const originals = new WeakMap<object, Export>();
const originalOf = (value: unknown): unknown => originals.get(value as object) ?? value;

/** The name of a WebAssembly function is its index. A table of references may also hold JavaScript functions. */
function isWasmFunction(value: unknown): value is Export {
  return typeof value === "function" && /^\d+$/.test(value.name);
}

/** Returns anything but a WebAssembly function as it is. */
function wrapperOf(value: unknown, name: string, watched: Watched): unknown {
  if (!isWasmFunction(value)) return value;
  if (!wrappers.has(value)) {
    const wrapper = wrapExport(value, isAllocator(name), watched);
    wrappers.set(value, wrapper);
    originals.set(wrapper, value);
  }
  return wrappers.get(value);
}

/** Embind, and any glue that gets a function pointer, calls through the table. */
function watchTable(table: WebAssembly.Table, watched: Watched): void {
  const { prototype } = WebAssembly.Table;
  table.get = (index) => wrapperOf(prototype.get.call(table, index), "", watched);
  table.set = (index, ...value) => prototype.set.call(table, index, ...value.map(originalOf));
  table.grow = (count, ...value) => prototype.grow.call(table, count, ...value.map(originalOf));
}

/** A copy of the imports that the module needs, whose JavaScript functions count their calls. */
function countedImports(
  module: WebAssembly.Module,
  given: WebAssembly.Imports,
): WebAssembly.Imports {
  const imports: Record<string, Record<string, unknown>> = {};
  for (const { module: from, name, kind } of WebAssembly.Module.imports(module)) {
    const value = originalOf(given[from]?.[name]);
    const isJavaScript =
      kind === "function" && typeof value === "function" && !isWasmFunction(value);
    (imports[from] ??= {})[name] = isJavaScript ? countedImport(value as Export, name) : value;
  }
  return imports as WebAssembly.Imports;
}

function countedImport(call: Export, name: string): Export {
  // Emscripten minifies the name of an import, but not that of its function.
  const counter = { name: name.length > 2 ? name : call.name || name, calls: 0 };
  crossings.imports.push(counter);
  return (...args) => {
    counter.calls++;
    return call(...args);
  };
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
    const counted = countedImports(module, imports);
    const { exports } = new Instance(module, counted);
    const parts = [exports, ...Object.values(counted)].flatMap((all) => Object.values(all));
    const memory = parts.find((part) => part instanceof WebAssembly.Memory);
    const startBytes = memory?.buffer.byteLength ?? 0;
    const watched = { bytes: bytesByModule.get(module) ?? null, memory, startBytes, calls: 0 };
    crossings.instances.push(watched);
    for (const part of parts) if (part instanceof WebAssembly.Table) watchTable(part, watched);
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

function wrapExports(exports: WebAssembly.Exports, watched: Watched): object {
  const entries = Object.entries(exports).map(([name, value]) => [
    name,
    wrapperOf(value, name, watched),
  ]);
  return Object.fromEntries(entries) as object;
}
