/** A profile of the WASM side of a function. */
import type { Stack } from "../../../src/harness/measures/profile/stacks.js";

/** @param share the share of the samples in glue code. The others are in the module. */
export function stacksWithCopying(share: number): Stack[] {
  const call = { name: "run0", file: "", line: null };
  return [
    { frames: [call], weight: 100 * share },
    { frames: [call, { ...call, name: "f", wasmIndex: 0 }], weight: 100 * (1 - share) },
  ];
}
