import { expect, it } from "vitest";
import { NO_EDITS, unrunSources } from "./edits.js";

const KERNEL = "assembly/kernels/bloom.ts";
const STEPS = "src/protocols/flood/steps.ts";

it.each([
  ["no benchmark has other code", [], true, [KERNEL, STEPS]],
  ["added instructions never ran", [{ model: "flood", growth: 0 }], false, [KERNEL, STEPS]],
  ["the model does more work", [{ model: "flood", growth: 0.1 }], false, [KERNEL]],
  ["another model does less work", [{ model: "push", growth: -0.1 }], false, [STEPS]],
  ["a kernel has another constant", [{ model: undefined, growth: 0 }], true, [STEPS]],
])("names the compiled sources when %s", (_, benches, hasSameLength, unrun) => {
  const edits = { ...NO_EDITS, compiled: [KERNEL, STEPS], hasSameLength };
  expect(unrunSources(edits, benches, { base: [], head: [] })).toEqual(unrun);
});
