/**
 * Loads one side of a comparison: the TypeScript or the WASM version of the function that a wasm-inputs.ts names. A
 * WASM function needs glue. The user's compiler may have written that glue. Otherwise hearsay supplies it. This file
 * runs in any JavaScript engine.
 */
import type { Compiled } from "./assemblyscript.js";
import { hookedBindings, withBindings } from "./bindings.js";
import {
  nameOf,
  PLAIN_ENDING,
  withoutGlue,
  type Glue,
  type TimedBackend,
  type WasmInputs,
  type Work,
} from "./declaration.js";
import { withPointers, type LinearMemory } from "./pointers.js";

type Exports = Readonly<Record<string, unknown>>;

/** Where a side's function comes from. */
export type SideSource =
  /** The inputs file exports the function itself. */
  | { readonly kind: "given" }
  /** A JavaScript or TypeScript module. `file` is what `specifier` resolves to here; another engine may differ. */
  | { readonly kind: "JavaScript"; readonly file: string; readonly specifier: string }
  /** A module that hearsay has compiled, with the bindings (glue) that AssemblyScript generates. */
  | ({ readonly kind: "AssemblyScript" } & Compiled)
  /** The path of a bare .wasm file. */
  | { readonly kind: "module"; readonly module: string };

/** Access to the files that a source names. */
export interface SideFiles {
  readonly import: (file: string) => Promise<unknown>;
  readonly read: (file: string) => Uint8Array<ArrayBuffer>;
}

/** A side's function, with the glue that passes arguments to it. */
export interface Loaded extends Glue {
  /** The WASM export that the user wants to run after each call (`afterCall`), such as a garbage collection. */
  readonly after: Work | undefined;
  /** Whether the module also exports a line-by-line port of the TypeScript function, as NAME + "Plain". */
  readonly hasPlain: boolean;
}

export async function openSide(
  inputs: WasmInputs,
  backend: TimedBackend,
  source: SideSource,
  files: SideFiles,
): Promise<Loaded> {
  const { afterCall } = inputs;
  const { glue, exports } = await open(inputs, backend, source, files);
  const hasAfter = backend === "wasm" && afterCall !== undefined;
  const after = hasAfter ? functionOf(exports, afterCall, "the wasm side") : undefined;
  const hasPlain = typeof exports[nameOf(inputs, backend) + PLAIN_ENDING] === "function";
  return { ...glue, after, hasPlain };
}

interface Opened {
  readonly glue: Glue;
  readonly exports: Exports;
}

async function open(
  inputs: WasmInputs,
  backend: TimedBackend,
  source: SideSource,
  files: SideFiles,
): Promise<Opened> {
  if (source.kind === "given") return { glue: withoutGlue(inputs[backend] as Work), exports: {} };
  // The path or package name as the user wrote it, for messages.
  const label = inputs[backend] as string;
  const name = nameOf(inputs, backend);
  if (source.kind === "module") {
    const exports = await instantiate(files.read(source.module), label, inputs.imports);
    return withAddressGlue(exports, functionOf(exports, name, label), name);
  }
  if (source.kind === "AssemblyScript") {
    const bindings = await files.import(source.bindings);
    const built = { bindings, module: files.read(source.module), types: source.types };
    // The hook lets hearsay copy changed arguments back. There is none if the function takes only numbers.
    const { exports, hook } = await hookedBindings(built, name, inputs.imports);
    const work = functionOf(exports, name, label);
    if (hook === null) return withAddressGlue(exports, work, name);
    return { exports, glue: withBindings(work, hook) };
  }
  // What remains is JavaScript: the function itself, or the glue that a compiler wrote.
  const namespace = (await files.import(source.file)) as Exports;
  const exports = await initialiseGlue(namespace, name, backend);
  // Emscripten exports a C function with a leading underscore.
  const cFunction = exports[`_${name}`];
  if (!(name in exports) && typeof cFunction === "function") {
    return withAddressGlue(exports, cFunction as Work, name);
  }
  return { exports, glue: withoutGlue(functionOf(exports, name, label)) };
}

/** For a function that takes only numbers: hearsay copies arrays and strings in, and passes their addresses. */
function withAddressGlue(exports: Exports, work: Work, name: string): Opened {
  return { exports, glue: withPointers(work, name, () => linearMemoryOf(exports)) };
}

const LISTED_NAMES_MAX = 8;

function functionOf(exports: Exports, name: string, label: string): Work {
  const found = exports[name];
  if (typeof found === "function") return found as Work;
  const names: string[] = [];
  // The bindings of AssemblyScript inherit the exports that they do not wrap.
  for (const key in exports) {
    if (typeof exports[key] === "function" && !key.startsWith("__")) names.push(key);
  }
  const listed = names.length === 0 ? "no function" : names.slice(0, LISTED_NAMES_MAX).join(", ");
  throw new Error(
    `${label} has no function ${name}; it exports ${listed}${names.length > LISTED_NAMES_MAX ? ", …" : ""}`,
  );
}

/**
 * Starts an imported JavaScript module in the way that its compiler requires, if any. It looks for the function in
 * three places, in this order: the named exports, the result of awaiting or calling the default export, and the members of the
 * default export.
 * @param namespace the result of importing it
 * @returns the object that has the function `name`
 */
async function initialiseGlue(
  namespace: Exports,
  name: string,
  backend: TimedBackend,
): Promise<Exports> {
  const defaultExport = namespace["default"] as Exports | Work | undefined;

  // With `wasm-pack --target web`, the named exports work only after the default export has been called.
  const isWasmPackForWeb =
    typeof namespace["initSync"] === "function" ||
    (typeof defaultExport === "function" && isWasmPackInit(defaultExport));
  if (isWasmPackForWeb) await (defaultExport as Work)();
  if (name in namespace) return namespace;

  // The default export may be a promise of the functions. Old Emscripten has a `then` that must not be awaited.
  if (defaultExport instanceof Promise)
    return { ...namespace, ...((await defaultExport) as object) };

  // The default export may be a factory that returns the functions, as with Emscripten's MODULARIZE.
  if (typeof defaultExport === "function" && !(name in defaultExport) && backend === "wasm") {
    return { ...namespace, ...((await defaultExport()) as object) };
  }

  // Otherwise the function should be a member of the default export, as in a CommonJS module.
  const defaultMembers = Object(defaultExport) as Record<string, unknown>;
  // Emscripten without MODULARIZE adds its functions there only when its WASM has loaded. It then sets `calledRun`.
  const mayStillBeLoading =
    backend === "wasm" &&
    !(name in defaultMembers) &&
    defaultMembers["calledRun"] !== true &&
    defaultExport !== undefined;
  if (mayStillBeLoading) {
    await new Promise((ready) => {
      defaultMembers["onRuntimeInitialized"] = ready;
      setTimeout(ready, RUNTIME_MS_MAX).unref?.();
    });
  }
  if (name in defaultMembers || `_${name}` in defaultMembers) return defaultMembers;
  // The caller still looks for `_name` among the named exports, or lists all exports in its error.
  return { ...defaultMembers, ...namespace };
}

/** The longest wait for Emscripten's `onRuntimeInitialized`. */
const RUNTIME_MS_MAX = 3000;

/** Recognises wasm-pack's init function by its source text. This is for older versions, which have no `initSync`. */
function isWasmPackInit(defaultExport: Work): boolean {
  return /__wbindgen_wasm_module|__wbg_(load|finalize_init)/.test(String(defaultExport));
}

/** The default size, in pages, of an imported memory that the user does not provide. */
const PAGES = { initial: 256, maximum: 32_768 };

/**
 * Instantiates a bare .wasm file. Missing imports become stubs that throw when called, since many modules never call
 * them.
 * @returns its exports, with an imported memory added as `memory`
 */
async function instantiate(
  bytes: Uint8Array<ArrayBuffer>,
  label: string,
  given: WebAssembly.Imports = {},
): Promise<Exports> {
  const module = await WebAssembly.compile(bytes).catch((error: Error) => {
    throw new Error(`${label} is not a WebAssembly module: ${error.message}`);
  });
  const imports: Record<string, WebAssembly.ModuleImports> = {};
  let memory: unknown;
  for (const { module: from, name, kind } of WebAssembly.Module.imports(module)) {
    const missing = (): never => {
      // A call of `abort` is a failure of the module itself, which glue would not fix.
      const advice =
        name === "abort"
          ? ""
          : ": in wasm-inputs.ts, point the wasm export at the glue code, or export an imports object";
      throw new Error(`it called the import ${from}.${name}${advice}`);
    };
    const provided =
      given[from]?.[name] ?? (kind === "memory" ? new WebAssembly.Memory(PAGES) : missing);
    (imports[from] ??= {})[name] = provided;
    if (kind === "memory") memory = provided;
  }
  const { exports } = await WebAssembly.instantiate(module, imports).catch((error: Error) => {
    throw new Error(
      `${label} needs its glue code, or an imports object exported from wasm-inputs.ts: ${error.message}`,
    );
  });
  // Run the module's static constructors, as its glue would.
  ((exports["_initialize"] ?? exports["__wasm_call_ctors"]) as Work | undefined)?.();
  return { memory, ...exports };
}

const PAGE_BYTES = 2 ** 16;
const ALIGNMENT_BYTES = 8;
const ARRAY_BUFFER_CLASS_ID = 1;

/** Gives access to the module's memory. It allocates with the module's own allocator, or else by adding pages. */
function linearMemoryOf(exports: Exports): LinearMemory {
  const memory = [exports["memory"], ...Object.values(exports)].find(
    (value) => value instanceof WebAssembly.Memory,
  );
  // Emscripten may export only a view of its memory, which it replaces when the memory grows.
  const emscriptenBuffer = (): ArrayBufferLike | undefined =>
    (exports["HEAPU8"] as Uint8Array | undefined)?.buffer;
  if (memory === undefined && emscriptenBuffer() === undefined) {
    throw new Error("its memory is not exported (Emscripten: -sEXPORTED_RUNTIME_METHODS=HEAPU8)");
  }
  const callForAddress = (name: string, ...args: number[]): number =>
    Number((exports[name] as Work)(...args)) >>> 0;
  const malloc = ["malloc", "_malloc", "alloc", "allocate"].find((name) => name in exports);
  return {
    buffer: () => memory?.buffer ?? emscriptenBuffer()!,
    allocate(bytes) {
      if (malloc !== undefined) return callForAddress(malloc, bytes);
      if ("__wbindgen_malloc" in exports)
        return callForAddress("__wbindgen_malloc", bytes, ALIGNMENT_BYTES);
      // Allocate an AssemblyScript ArrayBuffer, pinned so that it is not garbage collected.
      if ("__pin" in exports) {
        return callForAddress("__pin", callForAddress("__new", bytes, ARRAY_BUFFER_CLASS_ID));
      }
      try {
        // `grow` returns the previous number of pages, so this is the address of the first new one.
        return memory!.grow(Math.ceil(bytes / PAGE_BYTES)) * PAGE_BYTES;
      } catch {
        throw new Error("it exports no malloc, and its memory cannot grow");
      }
    },
  };
}
