/**
 * Wraps a kernel like a user's function, as the exports of a wasm-inputs.ts. Both sides use the
 * public class.
 */
import {
  BOUNDARY_CASE,
  bytesOfKernel,
  KERNEL_CASES,
} from "../../src/harness/tasks/wasm/messages.js";
import type { TimedBackend } from "../../src/harness/tasks/wasm/declaration.js";
import { workOf, type Whole } from "../kernels/scopes.js";

export function kernelInputs(name: string) {
  const work = workOf(name);
  const side = (backend: TimedBackend) => {
    let whole: Whole | undefined;
    let size = -1;
    return (bytes: number, input: never): Uint8Array => {
      // A filter, a tree or a sampler is made for one size.
      if (bytes !== size) {
        whole?.dispose();
        whole = work.whole(backend, (size = bytes));
      }
      return whole!.run(input);
    };
  };
  return {
    name,
    sizes: bytesOfKernel([BOUNDARY_CASE, ...KERNEL_CASES].find(({ id }) => id === name)!),
    unit: "bytes",
    input: (bytes: number, seed: number) => [bytes, work.input(bytes, seed, "wasm")],
    ts: side("ts"),
    wasm: side("wasm"),
  };
}
