/** The gate's answer when a source of a WebAssembly module has changed, but its build writes the same bytes. */
import { expect, it } from "vitest";
import { benchOf, Repository, skipStages } from "../repository.js";
import { MODULE } from "../wasm/wasm-forms.js";

skipStages("usage", "check");

it("says that the module is unchanged after a comment, but only if it was built", async () => {
  const repository = new Repository({
    "src/first.rs": "fn first() {}\n",
    "first.bin": MODULE,
    "dist/first.wasm": MODULE,
    "lib.js": `import { readFileSync } from "node:fs";
      const bytes = readFileSync(new URL("dist/first.wasm", import.meta.url));
      export const { first, memory } = (await WebAssembly.instantiate(bytes)).instance.exports;
      new Uint8Array(memory.buffer).fill(2);`,
    "a.bench.js": benchOf({ first: "() => lib.first(0, 8)" }),
  });
  repository.write({ "src/first.rs": "// A comment.\nfn first() {}\n" });
  const answerWith = async (build: string): Promise<string> =>
    (await repository.hearsay("gate", "--count", "--no-report", "--build", build)).stdout;
  const built = await answerWith("cp first.bin dist/first.wasm");
  expect(built).toMatch(/module is unchanged.*src\/first\.rs/);
  expect(built).not.toMatch(/no benchmark loads|not measured/i);
  expect(await answerWith("true")).toContain("not measured");
});
