import { expect, it } from "vitest";
import { NO_EDITS, unrunSources } from "./edits.js";

const KERNEL = "assembly/kernels/bloom.ts";
const STEPS = "src/protocols/flood/steps.ts";

it.each([
  ["no benchmark has other code", [], [KERNEL, STEPS]],
  ["added instructions never ran", [{ model: "flood", growth: 0 }], [KERNEL, STEPS]],
  ["the model does more work", [{ model: "flood", growth: 0.1 }], [KERNEL]],
  ["another model does less work", [{ model: "push", growth: -0.1 }], [STEPS]],
  ["another constant changes no count", [{ model: undefined, growth: 0 }], [KERNEL, STEPS]],
])("names the compiled sources when %s", (_, benches, editsNotRun) => {
  const edits = { ...NO_EDITS, compiled: [KERNEL, STEPS] };
  expect(unrunSources(edits, benches, { base: [], head: [] })).toEqual(editsNotRun);
});
