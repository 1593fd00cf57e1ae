/** Arithmetic in GF(2^64), as PinSketch uses it. */
import { PinSketch } from "../../src/library/reconcile/pinsketch.js";
import { digestOfBytes, inputWords, type KernelBench, type KernelVariant } from "./bench.js";

const CAPACITY = 32;

export const galoisBench: KernelBench = {
  id: "galois/syndromes",
  title: `Adding elements to a PinSketch of capacity ${CAPACITY}`,
  scope: "end-to-end",
  operation: "element",
  sizes: [64, 512, 16_384],
  headlineSize: 512,
  prepare(size) {
    const elements = new BigUint64Array(inputWords(2 * size, 1).buffer);
    const arms = (["wasm", "ts"] as const).map((backend): KernelVariant => {
      let bytes: Uint8Array = new Uint8Array(0);
      const run = (): void => {
        const sketch = new PinSketch({ capacity: CAPACITY, backend });
        sketch.add(elements);
        bytes = sketch.serialise();
        sketch.dispose();
      };
      return { name: backend, run, digest: () => digestOfBytes(bytes) };
    });
    return Promise.resolve({ arms, operations: size, workingSetBytes: elements.byteLength });
  },
};
