/**
 * Tests that the sizes of real modules add up, and that damaged modules are refused in one line.
 */
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { artifact } from "../../../shared/artifacts.js";
import { InputError } from "../../../shared/errors.js";
import { moduleSize } from "./size.js";
import { sample } from "../../../../test/sample.js";

const built = (name: string): Uint8Array => readFileSync(artifact(name));
const module = built("hearsay.wasm");
const sum = (parts: readonly { readonly bytes: number }[]): number =>
  parts.reduce((total, { bytes }) => total + bytes, 0);

function section(id: number, content: readonly number[]): number[] {
  return [id, content.length, ...content];
}

const text = (name: string): number[] => [name.length, ...Buffer.from(name)];
const PREAMBLE = [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const BODY = [2, 0, 0x0b];
/** Imports f, a memory, a table, a global; has two functions, one exported twice; names them. */
const SMALL = Uint8Array.from([
  ...PREAMBLE,
  ...section(1, [1, 0x60, 0, 0]),
  ...section(2, [
    4,
    ...text("m"),
    ...text("f"),
    0,
    0,
    ...text("m"),
    ...text("mem"),
    2,
    3,
    1,
    2,
    ...text("m"),
    ...text("t"),
    1,
    0x70,
    0,
    1,
    ...text("m"),
    ...text("g"),
    3,
    0x7f,
    0,
  ]),
  ...section(3, [2, 0, 0]),
  ...section(7, [2, ...text("one"), 0, 1, ...text("uno"), 0, 1]),
  ...section(10, [2, ...BODY, 3, 0, 1, 0x0b]),
]);
const NAMES = section(0, [...text("name"), 1, 8, 1, 2, ...text("inner")]);

describe("the size of a module", () => {
  it.each(sample(["hearsay.wasm", "hearsay.browser.wasm", "hearsay.named.wasm"], 1))(
    "%s: the size is the sum of its sections, and the code is the sum of its functions",
    (name) => {
      const bytes = built(name);
      const size = moduleSize(name, bytes);
      expect(sum(size.sections)).toBe(bytes.length);
      expect(size.rawBytes).toBe(bytes.length);
      expect(size.brotliBytes).toBeLessThan(size.gzipBytes);
      expect(size.gzipBytes).toBeLessThan(bytes.length);
      const code = size.sections.find((each) => each.name === "code")!.bytes;
      // Besides the bodies, the section has only its id, its length and the number of functions.
      expect(code - sum(size.functions)).toBeGreaterThan(2);
      expect(code - sum(size.functions)).toBeLessThanOrEqual(11);
      expect(size.functions.map(({ bytes: each }) => each)).toEqual(
        size.functions.map(({ bytes: each }) => each).toSorted((a, b) => b - a),
      );
      const exported = WebAssembly.Module.exports(new WebAssembly.Module(bytes as BufferSource))
        .filter(({ kind }) => kind === "function")
        .map((each) => each.name);
      expect(exported.length).toBeGreaterThan(100);
      if (name !== "hearsay.wasm" && name !== "hearsay.browser.wasm") return;
      const names = new Set(size.functions.map((each) => each.name));
      // Functions with equal code are merged, under the first of their names.
      expect(exported.filter((each) => names.has(each)).length).toBeGreaterThan(100);
    },
  );

  it("takes the names of all functions from the same code built with names", () => {
    const size = moduleSize("hearsay.wasm", module, built("hearsay.named.wasm"));
    expect(size.functions.filter(({ name }) => name === null)).toEqual([]);
    expect(size.functions.map(({ name }) => name)).toContain("assembly/kernels/bloom/splitInsert");
    // With a different module, only identical functions get names.
    const other = moduleSize("hearsay.wasm", module, built("hearsay.browser.wasm"));
    expect(other.functions.some(({ name }) => name === null)).toBe(true);
  });

  it("counts imported functions, takes the first export and prefers the name section", () => {
    const plain = moduleSize("small", SMALL);
    expect(plain.functions).toEqual([
      { name: null, bytes: 4 },
      { name: "one", bytes: 3 },
    ]);
    const named = moduleSize("small", Uint8Array.from([...SMALL, ...NAMES]));
    expect(named.functions).toEqual([
      { name: "inner", bytes: 4 },
      { name: "one", bytes: 3 },
    ]);
    expect(named.sections.at(-1)).toEqual({ name: 'custom "name"', bytes: NAMES.length });
    expect(sum(named.sections)).toBe(SMALL.length + NAMES.length);
  });

  it.each([
    [
      Uint8Array.of(),
      'x is not a complete WebAssembly module: it must begin with "\\0asm" and version 1, got no bytes',
    ],
    [Uint8Array.from([...PREAMBLE.slice(0, 4), 2, 0, 0, 0]), "got 00 61 73 6d 02"],
    [Uint8Array.from([...PREAMBLE, 14, 0]), "section ids must be 0 to 13, got 14 at byte 8"],
    [Uint8Array.from([...PREAMBLE, 10, 9, 1]), "section code at byte 10 needs 9 bytes"],
    [Uint8Array.from([...PREAMBLE, 10, 0x80]), "unexpected end at byte 10"],
    [
      Uint8Array.from([...PREAMBLE, ...section(10, [1, 1, 0x0b, 0])]),
      "section code should end at byte 14",
    ],
    [
      Uint8Array.from([...PREAMBLE, ...section(10, [1, 5, 0x0b])]),
      "body 0 at byte 12 needs 5 bytes",
    ],
    [
      Uint8Array.from([...PREAMBLE, ...section(2, [1, 0, 0, 9])]),
      "import kinds must be 0 to 4, got 9",
    ],
    [Uint8Array.from([...PREAMBLE, 1, 255, 255, 255, 255, 127]), "must be below 2^32"],
  ])("refuses %o in one line", (bytes, message) => {
    expect(() => moduleSize("x", bytes)).toThrow(InputError);
    expect(() => moduleSize("x", bytes)).toThrow(message);
    expect(() => moduleSize("x", bytes)).not.toThrow("\n");
  });

  it("is refused or adds up when the module is truncated or has a changed byte", async () => {
    const holds = (bytes: Uint8Array): void => {
      try {
        expect(sum(moduleSize("x", bytes).sections)).toBe(bytes.length);
      } catch (error) {
        expect(error).toBeInstanceOf(InputError);
        expect((error as Error).message.split("\n")).toHaveLength(1);
      }
    };
    const whole = Uint8Array.from([...SMALL, ...NAMES]);
    for (let end = 0; end < whole.length; end++) holds(whole.subarray(0, end));
    const check = fc.property(fc.nat(whole.length - 1), fc.nat(255), (at, byte) => {
      holds(whole.with(at, byte));
    });
    await fc.assert(check, { numRuns: 2000 });
    expect(() => moduleSize("x", module.subarray(0, module.length - 1))).toThrow("bytes, but only");
  });
});
