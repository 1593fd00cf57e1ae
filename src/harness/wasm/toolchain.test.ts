import { readFileSync } from "node:fs";
import { brotliDecompressSync } from "node:zlib";
import { expect, it } from "vitest";
import { moduleOf } from "../../../test/gate/small-module.js";
import { artifact } from "../../shared/artifacts.js";
import { buildOf } from "./toolchain.js";

const stored = (name: string): Buffer =>
  readFileSync(new URL(`../../../test/programs/${name}`, import.meta.url));

it("finds no sign of debugging in optimised modules", () => {
  expect(buildOf(stored("rust.wasm"))?.debugSign).toBeUndefined();
  expect(buildOf(brotliDecompressSync(stored("go.wasm.br")))).toEqual({ toolchain: "go" });
  expect(buildOf(readFileSync(artifact("hearsay.wasm")))?.debugSign).toBeUndefined();
  expect(buildOf(Buffer.from(moduleOf({})))).toBeUndefined();
});

it.each([
  ["rust", "/rustc/ unsafe precondition(s) violated"],
  ["emscripten", "emscripten_stack_init \x21\x03\x20\x03"],
  ["assemblyscript", `~\0l\0i\0b\0/${"\x41\x01\x1a".repeat(8)}`],
])("recognises a debug build from %s", (toolchain, text) => {
  const build = buildOf(Buffer.from(moduleOf({ custom: ["a", text] })));
  expect([build!.toolchain, typeof build!.debugSign]).toEqual([toolchain, "string"]);
});

it("takes Emscripten's stack checks for a debug build only beside unoptimised code", () => {
  const signOf = (code: string) =>
    buildOf(Buffer.from(`emscripten_stack_init${code}`, "latin1"))!.debugSign;
  const paddedCall = "\x10\x85\x80\x80\x80\0";
  expect(signOf(paddedCall)).toBe("Emscripten's stack checks");
  expect(signOf("\x10\x05\x21\x03\x20\x04")).toBeUndefined();
  expect(signOf(paddedCall.padEnd(100_000))).toBeUndefined();
});
