import { expect, it } from "vitest";
import { isLikelierOutput, staleOutput } from "./built.js";

function isStale(
  input: string,
  loaded: string,
  changed: string[] = [],
  hasBuildStep = false,
): boolean {
  const files = { unchanged: [loaded], changed: [input, ...changed] };
  return staleOutput(input, files, { hasBuildStep, mixesAssemblyScript: false }) === loaded;
}

it.each([
  ["assembly/index.ts", "build/release.wasm"],
  ["crate/src/lib.rs", "(WebAssembly)"],
  ["addon.cc", "prebuilds/a.node"],
  ["src/a.js", "lib/index.js"],
  ["lib/a.js", "dist/index.js"],
  ["index.js", "index.min.js"],
  ["src/index.ts", "index.js"],
  ["src/a.ts", "src/a.js"],
  ["src/doc/a.ts", "dist/index.js"],
  ["packages/a/src/rules/test.js", "packages/a/dist/index.js"],
])("%s may be built into %s", (input, loaded) => {
  expect(isStale(input, loaded)).toBe(true);
});

it.each([
  ["src/a.js", "src/b.js"],
  ["src/a.js", "src/build/b.js"],
  ["src/index.js", "src/b/index.js"],
  ["lib/a.js", "lib/b.js"],
  ["bin/cli.js", "lib/b.js"],
  ["src/a.ts", "vendor/b.wasm"],
  ["examples/a.js", "dist/index.js"],
  ["test.js", "dist/index.js"],
  ["packages/a/spec/a.js", "packages/a/dist/index.js"],
  ["src/a.test-d.ts", "dist/index.js"],
])("%s is unrelated to %s", (input, loaded) => {
  expect(isStale(input, loaded)).toBe(false);
});

it("trusts a commit that changes the output too, but not one that changes only the glue", () => {
  expect(isStale("src/b.js", "lib/a.js", ["lib/b.js"])).toBe(false);
  expect(isStale("assembly/a.ts", "build/a.js", ["build/a.wasm"], true)).toBe(false);
  expect(isStale("assembly/a.ts", "build/a.wasm", ["build/a.js"])).toBe(true);
});

it.each([
  ["src/a.pegjs", "parser.js"],
  ["lib/a.ts", "index.js"],
  ["index.js", "index.cjs"],
])("%s may be built into %s only by a build step", (input, loaded) => {
  expect([false, true].map((has) => isStale(input, loaded, [], has))).toEqual([false, true]);
});

it("with a build step, trusts a rebuilt module only if a benchmark loads it", () => {
  const files = { unchanged: ["release.wasm"], changed: ["a.wat", "debug.wasm"] };
  const facts = { hasBuildStep: true, mixesAssemblyScript: false };
  expect(staleOutput("a.wat", files, facts)).toBe("release.wasm");
  expect(staleOutput("a.wat", files, { ...facts, loadsRebuiltBinary: true })).toBeUndefined();
});

it("does not trust output because another output folder changed", () => {
  expect(isStale("src/a.js", "esm/a.js", ["cjs/a.js"])).toBe(true);
});

it.each([
  ["src/index.ts", "index.js", "dist/main.js", false],
  ["src/a.ts", "vendor/b.min.js", "lib/index.js", false],
  ["src/a.rs", "(WebAssembly)", "pkg/a.js", false],
  ["src/a.ts", "dist/index.js", "data/fixture.js", true],
  ["src/a.ts", "dist/a.js", "dist/fixture.js", true],
  ["src/a.ts", "dist/core.js", "dist/index.js", true],
  ["b/src/a.ts", "b/dist/index.js", "a/dist/index.js", true],
  ["assembly/a.ts", "b.wasm", "dist/a.js", true],
])("whether %s belongs in %s, though the build wrote %s: %s", (input, file, written, is) => {
  expect(isLikelierOutput(file, input, [written])).toBe(is);
});
