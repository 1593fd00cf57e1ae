/** Watches the WebAssembly of this thread: which exports are used, and how many instructions run. */
import { WasmModule } from "../../../shared/wasm/module.js";
import { addStepCounters, COUNTER_PREFIX } from "../count/wasm-meter.js";

export class WasmWatch {
  #kernels = new Set<string>();
  readonly #counters = new Set<WebAssembly.Global>();

  constructor(countsSteps: boolean) {
    this.#watchExports();
    if (!countsSteps) return;
    WebAssembly.Module = new Proxy(WebAssembly.Module, {
      construct: (Module, [bytes]: [Uint8Array]) =>
        // oxlint-disable-next-line typescript/no-unnecessary-type-assertion -- tsc needs it
        new Module(addStepCounters(new WasmModule(bytes), () => ["", ""]) as BufferSource),
    });
  }

  /** What has happened since the last call. */
  take(): { readonly kernels: ReadonlySet<string>; readonly steps: number } {
    const kernels = this.#kernels;
    this.#kernels = new Set();
    let steps = 0;
    for (const counter of this.#counters) {
      const value = Number(counter.value);
      if (value > 0) counter.value = 0n;
      steps += value;
    }
    return { kernels, steps };
  }

  /** Notes each export that is looked up or called. Some have computed names. */
  #watchExports(): void {
    const { prototype } = WebAssembly.Instance;
    const real = Object.getOwnPropertyDescriptor(prototype, "exports")!;
    const watched = ([name, value]: [string, unknown]): [string, PropertyDescriptor][] => {
      if (name.startsWith(COUNTER_PREFIX)) {
        this.#counters.add(value as WebAssembly.Global);
        return [];
      }
      const call = (...args: unknown[]): unknown => {
        this.#kernels.add(name);
        return Reflect.apply(value as () => unknown, undefined, args);
      };
      const get = (): unknown => {
        this.#kernels.add(name);
        return typeof value === "function" ? call : value;
      };
      return [[name, { get, enumerable: true }]];
    };
    Object.defineProperty(prototype, "exports", {
      get(this: WebAssembly.Instance) {
        const exports = Object.entries(real.get!.call(this) as WebAssembly.Exports);
        return Object.defineProperties({}, Object.fromEntries(exports.flatMap(watched)));
      },
    });
  }
}
