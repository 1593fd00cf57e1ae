/**
 * Loads the function of one side, in any engine: from TypeScript, AssemblyScript, a plain module, or the glue that a
 * compiler wrote.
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

export type SideSource =
  /** The inputs file exports the function itself. */
  | { readonly kind: "given" }
  /** In another engine, the specifier of a package may resolve to another file. */
  | { readonly kind: "JavaScript"; readonly file: string; readonly specifier: string }
  | ({ readonly kind: "AssemblyScript" } & Compiled)
  | { readonly kind: "module"; readonly module: string };

/** Access to the files that a source names. */
export interface SideFiles {
  readonly import: (file: string) => Promise<unknown>;
  readonly read: (file: string | URL) => Uint8Array<ArrayBuffer>;
}

/** A side's function, with the glue that passes arguments to it. */
export interface Loaded extends Glue {
  /** The export that `afterCall` names. */
  readonly after: Work | undefined;
  /** Whether it also exports a line-by-line port of the function. */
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
  const label = inputs[backend] as string;
  const name = nameOf(inputs, backend);
  const pick = (exports: Exports): Work => functionOf(exports, name, label);
  const byAddress = (exports: Exports, work = pick(exports)): Opened => {
    return { exports, glue: withPointers(work, name, () => linearMemoryOf(exports)) };
  };
  // A bare .wasm file has no glue, so hearsay copies the arguments in and passes their addresses.
  if (source.kind === "module") {
    return byAddress(await instantiate(files.read(source.module), label, inputs.imports));
  }
  if (source.kind === "AssemblyScript") {
    const bindings = await files.import(source.bindings);
    const built = { bindings, module: files.read(source.module), types: source.types };
    const { exports, hook } = await hookedBindings(built, name, inputs.imports);
    // The bindings copy arrays and strings, unless the function takes addresses.
    return hook === null
      ? byAddress(exports)
      : { exports, glue: withBindings(pick(exports), hook) };
  }
  // What remains is JavaScript: the function itself, or the glue that a compiler wrote.
  const exports = await initialiseGlue(
    (await files.import(source.file)) as Exports,
    name,
    backend,
    files,
  );
  // Emscripten exports a C function with a leading underscore.
  const cFunction = exports[`_${name}`];
  if (!(name in exports) && typeof cFunction === "function")
    return byAddress(exports, cFunction as Work);
  return { exports, glue: withoutGlue(pick(exports)) };
}

const LISTED_NAMES_MAX = 8;

function functionOf(exports: Exports, name: string, file: string): Work {
  const found = exports[name];
  if (typeof found === "function") return found as Work;
  const names: string[] = [];
  // The bindings of AssemblyScript inherit the exports that they do not wrap.
  for (const key in exports) {
    if (typeof exports[key] === "function" && !key.startsWith("__")) names.push(key);
  }
  const listed = names.length === 0 ? "no function" : names.slice(0, LISTED_NAMES_MAX).join(", ");
  throw new Error(
    `${file} has no function ${name}; it exports ${listed}${names.length > LISTED_NAMES_MAX ? ", …" : ""}`,
  );
}

/**
 * Starts a module with glue, in the way that its compiler requires.
 * @returns the object that has the function
 */
async function initialiseGlue(
  module: Exports,
  name: string,
  backend: TimedBackend,
  files: SideFiles,
): Promise<Exports> {
  const defaultExport = module["default"] as Exports | Work | undefined;
  // wasm-pack --target web
  const isWasmPackForWeb =
    typeof module["initSync"] === "function" ||
    (typeof defaultExport === "function" && isWasmPackInit(defaultExport));
  if (isWasmPackForWeb) await withFileFetch(defaultExport as Work, files);
  if (name in module) return module;
  if (typeof defaultExport === "function" && !(name in defaultExport) && backend === "wasm") {
    // Emscripten with MODULARIZE, and packages that export a factory.
    return { ...module, ...((await withFileFetch(defaultExport, files)) as object) };
  }
  const defaultMembers = Object(defaultExport) as Record<string, unknown>;
  // Emscripten without MODULARIZE adds its functions when the module has loaded.
  // It then sets `calledRun`.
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
  const isInDefaultExport = name in defaultMembers || `_${name}` in defaultMembers;
  return isInDefaultExport ? defaultMembers : { ...defaultMembers, ...module };
}

/** The longest wait for Emscripten's `onRuntimeInitialized`. */
const RUNTIME_MS_MAX = 3000;

/** Older versions of wasm-pack have no initSync. */
function isWasmPackInit(defaultExport: Work): boolean {
  return /__wbindgen_wasm_module|__wbg_(load|finalize_init)/.test(String(defaultExport));
}

/** Runs `start` with a `fetch` that also reads files, unlike Node's. Glue for browsers fetches its module by URL. */
async function withFileFetch(start: Work, files: SideFiles): Promise<unknown> {
  const realFetch = fetch;
  globalThis.fetch = (address, options) => {
    const url = address instanceof Request ? address.url : String(address);
    const isPath = /^([a-z]:)?[\\/]/i.test(url);
    if (!url.startsWith("file:") && !isPath) return realFetch(address, options);
    const headers = { "content-type": "application/wasm" };
    return Promise.resolve(new Response(files.read(isPath ? url : new URL(url)), { headers }));
  };
  try {
    return await start();
  } finally {
    globalThis.fetch = realFetch;
  }
}

/** The default size, in pages, of an imported memory that the user does not provide. */
const PAGES = { initial: 256, maximum: 32_768 };

/** Missing imports become stubs that throw when called, since many modules never call them. */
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
      const advice =
        name === "abort"
          ? ""
          : ": point the wasm export at its glue code, or add an imports export";
      throw new Error(`it called the import ${from}.${name}${advice}`);
    };
    const provided =
      given[from]?.[name] ?? (kind === "memory" ? new WebAssembly.Memory(PAGES) : missing);
    (imports[from] ??= {})[name] = provided;
    if (kind === "memory") memory = provided;
  }
  const { exports } = await WebAssembly.instantiate(module, imports).catch((error: Error) => {
    throw new Error(`${label} needs its glue code, or an imports export: ${error.message}`);
  });
  // Run the module's static constructors, as its glue would.
  ((exports["_initialize"] ?? exports["__wasm_call_ctors"]) as Work | undefined)?.();
  return { memory, ...exports };
}

const PAGE_BYTES = 2 ** 16;
const ALIGNMENT_BYTES = 8;
const ARRAY_BUFFER_CLASS_ID = 1;

/** The module's own allocator, where it exports one. Otherwise new pages, which nothing else uses. */
function linearMemoryOf(exports: Exports): LinearMemory {
  const memory = [exports["memory"], ...Object.values(exports)].find(
    (value) => value instanceof WebAssembly.Memory,
  );
  const heap = (): ArrayBufferLike | undefined =>
    (exports["HEAPU8"] as Uint8Array | undefined)?.buffer;
  if (memory === undefined && heap() === undefined) {
    throw new Error("its memory is not exported (Emscripten: -sEXPORTED_RUNTIME_METHODS=HEAPU8)");
  }
  const call = (name: string, ...args: number[]): number =>
    Number((exports[name] as Work)(...args)) >>> 0;
  const malloc = ["malloc", "_malloc", "alloc", "allocate"].find((name) => name in exports);
  return {
    buffer: () => memory?.buffer ?? heap()!,
    allocate(bytes) {
      if (malloc !== undefined) return call(malloc, bytes);
      if ("__wbindgen_malloc" in exports) return call("__wbindgen_malloc", bytes, ALIGNMENT_BYTES);
      // Allocate an AssemblyScript ArrayBuffer, pinned so that it is not garbage collected.
      if ("__pin" in exports) return call("__pin", call("__new", bytes, ARRAY_BUFFER_CLASS_ID));
      try {
        return memory!.grow(Math.ceil(bytes / PAGE_BYTES)) * PAGE_BYTES;
      } catch {
        throw new Error("it exports no malloc, and its memory cannot grow");
      }
    },
  };
}
