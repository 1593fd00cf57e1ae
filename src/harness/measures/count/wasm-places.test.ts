import { join } from "node:path";
import { expect, it } from "vitest";
import { projectWith } from "../../../../test/gate/project.js";
import { moduleOf } from "../../../../test/gate/small-module.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { SideFolder } from "../../project/folder.js";
import { findDeclaration, wasmPlaces } from "./wasm-places.js";

const DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const digits = (n: number): string =>
  n < 32 ? DIGITS[n]! : DIGITS[32 + (n % 32)]! + digits(n >> 5);
const vlq = (n: number): string => digits(n < 0 ? 1 - 2 * n : 2 * n);

/** `f` has no entry in the user's source. `g` has the lines 5, 6 and 7, and ends with the inlined line 1. */
function placesWith(sourceRoot: string | undefined, path: string, source = "") {
  const bytes = moduleOf({ custom: ["sourceMappingURL", "./a.wasm.map"] });
  const module = new WasmModule(bytes);
  const [f, g] = module.functions.map(({ body }) => body.byteOffset) as [number, number];
  const entries = [[f, 0, 99, 0], ...[4, 5, 6, 0].map((line, at) => [g + at, 1, line, 0])];
  const mappings = entries
    .map((entry, at) => entry.map((n, field) => vlq(n - (entries[at - 1]?.[field] ?? 0))).join(""))
    .join();
  const map = { version: 3, sourceRoot, sources: ["~lib/rt.ts", path], names: [], mappings };
  const top = projectWith([], {
    "pkg/build/a.wasm.map": JSON.stringify(map),
    "pkg/src/a.ts": source,
  });
  return wasmPlaces(new SideFolder(top, top), module, bytes, join(top, "pkg/build/a.wasm"));
}

it.each([
  ["an old AssemblyScript", "a.wasm", "src/a.ts"],
  ["a new AssemblyScript", "./a", "src/a.ts"],
  ["Emscripten", undefined, "../src/a.ts"],
  ["the standard", "../src", "a.ts"],
])("finds the source in the map of %s, and names only files that exist", (_, root, path) => {
  expect(placesWith(root, path)).toEqual([
    { name: "f", file: "pkg/build/a.wasm", line: null },
    { name: "g", file: "pkg/src/a.ts", line: 6 },
  ]);
});

it.each(["export function g(): i32 {", "int g(void) {", 'pub extern "C" fn g() -> i32 {'])(
  "prefers the declaration %s",
  (line) => expect(placesWith("", "src/a.ts", `\nif g() {\n\n${line}`)[1]!.line).toBe(4),
);

it.each(["// The function g is hot.\n\n", "/*\nint g(void) {\n*/", 'log("/* in function g");\n\n'])(
  "finds no declaration in %j",
  (before) => {
    expect(placesWith("", "src/a.ts", `${before}\nint g(void) { /* hot */`)[1]!.line).toBe(4);
  },
);

it.each([
  ["A#run", 2],
  ["B<src/a/A>#run", 7],
  ["A#constructor", null],
])("finds the method %s in its own class", (name, line) => {
  const text =
    "class A {\n  run(): void {\n  }\n}\nclass B<T> {\n  constructor() {}\n  run(): void {\n  }\n}";
  expect(findDeclaration(`src/a/${name}`, (file) => ({ file, text }))!.line).toBe(line);
});
