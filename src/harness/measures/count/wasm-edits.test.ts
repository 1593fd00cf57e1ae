import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { projectWith } from "../../../../test/gate/project.js";
import { moduleOf, type Parts } from "../../../../test/gate/small-module.js";
import { editsOnlyWasmFunctions } from "./wasm-edits.js";

it.each<[Parts, boolean, Parts?]>([
  [{}, true],
  [{ hasHelper: true }, true],
  [{ custom: ["sourceMappingURL", "a.map"] }, true],
  [{ custom: ["dylink.0", ""] }, false],
  [{ data: 2 }, false],
  [{ global: 2 }, false],
  [{ pages: 2 }, false],
  [{ callee: 1 }, false],
  [{ used: 1 }, false],
  [{ callee: 2 }, true, { callee: 2 }],
  [{ hasHelper: true, callee: 4 }, false, { hasHelper: true, callee: 3 }],
  [{ hasCopy: true }, true, { hasCopy: true }],
  [{ hasCopy: true, used: 1 }, false, { hasCopy: true }],
])("an edited function with %j is an edit of functions only: %s", (more, expected, base = {}) => {
  const tops = { base: projectWith([], {}), head: projectWith([], {}) };
  writeFileSync(join(tops.base, "a.wasm"), moduleOf(base));
  writeFileSync(join(tops.head, "a.wasm"), moduleOf({ result: 2, ...more }));
  expect(editsOnlyWasmFunctions(tops, "a.wasm")).toBe(expected);
});
