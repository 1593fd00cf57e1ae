/**
 * Makes every WebAssembly module that this thread compiles count its executed instructions (steps), and reads the
 * counts. Before a module is compiled, each of its functions gets a counter, which is an exported global.
 */
import { UNNAMED_MODULE } from "../../../shared/unnamed-module.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { shortDigest } from "../../sides/changes/log.js";
import type { FileLog } from "./files.js";
import type { SideFolder } from "../../project/folder.js";
import type { FunctionCount } from "./messages.js";
import { COUNTER_PREFIX, addStepCounters } from "./wasm-meter.js";
import { wasmPlaces } from "./wasm-places.js";

/**
 * The custom section that holds each function's name and location. They are stored in the module itself, so that
 * they are still there when the module is sent to another thread.
 */
const SECTION = "hearsay.functions";

type FunctionInfo = Omit<FunctionCount, "steps">;
type Callable = (...args: unknown[]) => unknown;
/** The original classes, from before `watch` replaces them. */
const { Module, Instance } = WebAssembly;

interface CountedInstance {
  readonly functions: readonly FunctionInfo[];
  /** The counter of each function, in the same order. */
  readonly counters: readonly WebAssembly.Global[];
}

export class WasmCounts {
  readonly #folder: SideFolder;
  readonly #files: FileLog;
  readonly #instrumentedByDigest = new Map<string, Uint8Array>();
  readonly #functionsByModule = new WeakMap<WebAssembly.Module, readonly FunctionInfo[]>();
  readonly #instances: CountedInstance[] = [];
  /** Why a valid module could not be instrumented, or null. */
  #failure: string | null = null;

  constructor(folder: SideFolder, files: FileLog) {
    this.#folder = folder;
    this.#files = files;
  }

  /** Patches the WebAssembly API, so that it adds counters to bytes before compiling them, and tracks instances. */
  watch(): void {
    const api = WebAssembly as unknown as Record<string, Callable>;
    const realCompile = api["compile"]!;
    const realInstantiate = api["instantiate"]!;
    const bytesOf = async (response: unknown): Promise<ArrayBuffer> =>
      (await (response as Promise<Response>)).arrayBuffer();
    hideCountersOfModules();
    Object.assign(WebAssembly, {
      Module: new Proxy(Module, {
        construct: (real, [bytes, ...rest]: unknown[], target) =>
          Reflect.construct(real, [this.#instrument(bytes), ...rest], target) as object,
      }),
      Instance: new Proxy(Instance, {
        construct: (real, args: [WebAssembly.Module], target) => {
          const [module] = args;
          const instance = Reflect.construct(real, args, target) as WebAssembly.Instance;
          return this.#trackInstance(module, instance);
        },
      }),
      compile: (bytes: unknown, ...rest: unknown[]) =>
        realCompile(this.#instrument(bytes), ...rest),
      instantiate: async (source: unknown, ...rest: unknown[]) => {
        const result = await realInstantiate(this.#instrument(source), ...rest);
        // Given a compiled module, `instantiate` returns an instance. Given bytes, it returns both.
        if (result instanceof Instance)
          return this.#trackInstance(source as WebAssembly.Module, result);
        const { module, instance } = result as WebAssembly.WebAssemblyInstantiatedSource;
        this.#trackInstance(module, instance);
        return result;
      },
      // These two wait for all bytes, and then call the patched functions above.
      compileStreaming: async (response: unknown, ...rest: unknown[]) =>
        api["compile"]!(await bytesOf(response), ...rest),
      instantiateStreaming: async (response: unknown, ...rest: unknown[]) =>
        api["instantiate"]!(await bytesOf(response), ...rest),
    });
  }

  /** The counts since the last call. */
  take(): FunctionCount[] {
    // A module that could not be instrumented may run at any time, so every count is marked as missing some work.
    if (this.#failure !== null) this.#files.markUncounted(this.#failure);
    const counts: FunctionCount[] = [];
    for (const { functions, counters } of this.#instances) {
      for (const [functionIndex, counter] of counters.entries()) {
        const steps = Number(counter.value);
        if (steps === 0) continue;
        counter.value = 0n;
        counts.push({ ...functions[functionIndex]!, steps });
      }
    }
    return counts;
  }

  /**
   * Returns a module's bytes with step counters added. Anything else is returned unchanged, and so are invalid bytes,
   * so that the program gets the usual error.
   */
  #instrument(source: unknown): unknown {
    const isView = ArrayBuffer.isView(source);
    if ((!isView && !(source instanceof ArrayBuffer)) || isCalledByNode()) return source;
    const bytes = isView
      ? new Uint8Array(source.buffer, source.byteOffset, source.byteLength)
      : new Uint8Array(source);
    const digest = shortDigest(bytes);
    // A change in the module must show in the log of files. If its bytes match no logged file, as when they come from a
    // compiler's cache, they get an entry of their own.
    if (this.#files.pathOf(bytes) === undefined) this.#files.add(UNNAMED_MODULE, digest);
    try {
      return this.#instrumentedByDigest.getOrInsertComputed(digest, () => this.#addCounters(bytes));
    } catch (error) {
      // oxlint-disable-next-line typescript/no-unnecessary-type-assertion -- tsc needs it
      if (WebAssembly.validate(bytes as BufferSource)) {
        this.#failure = `has WebAssembly that cannot be counted (${(error as Error).message})`;
      }
      return source;
    }
  }

  #addCounters(bytes: Uint8Array): Uint8Array {
    const module = new WasmModule(bytes);
    const path = this.#files.pathOf(bytes);
    // Finding the locations may read a source map. `unnoted` keeps that out of the benchmark's list of files.
    const locations = this.#files.unnoted(() => wasmPlaces(this.#folder, module, bytes, path));
    const makeCustomSection = (codeHashes: readonly number[]): [name: string, text: string] => {
      const functions = locations.map((location, at): FunctionInfo => ({
        ...location,
        // `offset` only has to tell functions apart, so the function's index serves.
        offset: module.functions[at]!.index,
        code: String(codeHashes[at]),
        // The amount of code that never ran is not measured for WebAssembly.
        skipped: 0,
      }));
      return [SECTION, JSON.stringify(functions)];
    };
    const instrumented = addStepCounters(module, makeCustomSection);
    const isValid = [bytes, instrumented].every((each) =>
      WebAssembly.validate(each as BufferSource),
    );
    if (!isValid) throw new Error("the instrumented module is invalid");
    return instrumented;
  }

  /** Registers the instance's counters for `take`, and returns the instance. */
  #trackInstance(module: WebAssembly.Module, instance: WebAssembly.Instance): WebAssembly.Instance {
    const functions = this.#functionsByModule.getOrInsertComputed(module, () =>
      readFunctionInfos(module),
    );
    if (functions.length === 0) return instance;
    const allExports = instance.exports;
    const counters = functions.map(
      (_, at) => allExports[COUNTER_PREFIX + at] as WebAssembly.Global,
    );
    this.#instances.push({ functions, counters });
    // Hide the counters, because glue code may iterate over the exports.
    return Object.defineProperty(instance, "exports", { value: withoutCounters(allExports) });
  }
}

/** Like the real exports of an instance, the result is frozen and has no prototype. */
function withoutCounters(allExports: WebAssembly.Exports): object {
  const visible = Object.entries(allExports).filter(([name]) => !name.startsWith(COUNTER_PREFIX));
  return Object.freeze(Object.setPrototypeOf(Object.fromEntries(visible), null)) as object;
}

/** Patches `WebAssembly.Module.exports`, so that it does not list the counters. */
function hideCountersOfModules(): void {
  const exportsOf = Module.exports.bind(Module);
  Module.exports = (module) =>
    exportsOf(module).filter(({ name }) => !name.startsWith(COUNTER_PREFIX));
}

/** Reads the custom section. The result is empty for a module that was not instrumented. */
function readFunctionInfos(module: WebAssembly.Module): readonly FunctionInfo[] {
  const [section] = Module.customSections(module, SECTION);
  return section === undefined
    ? []
    : (JSON.parse(Buffer.from(section).toString()) as FunctionInfo[]);
}

/** Whether Node is compiling one of its own WASM modules, such as the type stripper. Those are not counted. */
function isCalledByNode(): boolean {
  // Skip four stack lines to reach the caller: the message, this function, `#instrument` and the patched API function.
  return new Error().stack?.split("\n")[4]?.includes("node:internal/deps/") === true;
}
