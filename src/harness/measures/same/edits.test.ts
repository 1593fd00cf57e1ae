import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { editedSources, NO_EDITS, unrunSources } from "./edits.js";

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

it("notices an edit of a twin, and one in an unknown folder", async () => {
  const measured = ["src/kernels/bloom.ts", "src/new/file.ts", "src/shared/kernels/bloom.ts"];
  const others = ["src/cli/main.ts", "src/harness/judge.ts"];
  using folder = mkdtempDisposableSync(join(tmpdir(), "hearsay-edits-"));
  const roots = { base: join(folder.path, "base"), head: join(folder.path, "head") };
  for (const [side, root] of Object.entries(roots)) {
    for (const file of [...measured, ...others]) {
      mkdirSync(dirname(join(root, file)), { recursive: true });
      writeFileSync(join(root, file), `export const side = "${side}";`);
    }
  }
  expect((await editedSources(roots)).sort()).toEqual(measured);
});
