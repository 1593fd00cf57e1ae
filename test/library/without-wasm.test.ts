/** `backend: "ts"` works where compiling is forbidden. This file has its own process, in which nothing is compiled yet. */
import { expect, it, vi } from "vitest";
import * as kernels from "../../src/library/exports.js";
import { CLASSES, OTHER, type Calls } from "./classes.js";

vi.spyOn(WebAssembly, "Module").mockImplementation(function () {
  throw new WebAssembly.CompileError("forbidden");
});

const TS = { backend: "ts" } as const;
const ids = (from: number) => BigUint64Array.from({ length: 50 }, (_, at) => BigInt(from + at));
/** The second argument of `load`, where it is not the usual one. */
const LOAD_OPTIONS: Readonly<Record<string, unknown>> = {
  Iblt: "ts",
  PinSketch: { capacity: 2, ...TS },
};
const FUNCTIONS = {
  reconcile: () =>
    kernels.RECONCILE_METHODS.map((method) => kernels.reconcile(ids(1), ids(4), { method, ...TS })),
  reconcileCurve: () => kernels.reconcileCurve({ items: 50, differences: [4], ...TS }),
  randomWords: () => kernels.randomWords(4, 0, TS),
  randomBelow: () => kernels.randomBelow(9, 0, TS),
  xxh64: () => kernels.xxh64("a", "ts"),
};

it("forbids the default backend", () => {
  expect(() => new kernels.BloomFilter({ items: 9 })).toThrow("forbidden");
});

it("knows every export that takes a backend", () => {
  const known = [...CLASSES.map(([name]) => name), ...Object.keys(FUNCTIONS)];
  const others = Object.keys(kernels).filter((name) => !known.includes(name));
  expect(others.join()).toBe("InputError,RECONCILE_METHODS,cellsFor,cpisyncBits,sketchBytes");
});

it.each(CLASSES)("%s works, and is stored and loaded", (name, make, methods) => {
  const object = make(TS) as unknown as Calls;
  for (const [method, values] of Object.entries(methods)) {
    const passed = values.map((value) => (value === OTHER ? make(TS) : value));
    expect(() => object[method]!(...passed), method).not.toThrow();
  }
  const ownClass = object.constructor as unknown as Calls;
  if (!("load" in ownClass)) return;
  const bytes = object["serialise"]!();
  const copy = ownClass["load"](bytes, LOAD_OPTIONS[name] ?? TS) as Calls;
  expect(copy["serialise"]!()).toEqual(bytes);
});

it.each(Object.entries(FUNCTIONS))("%s works", (_, call) => {
  expect(call).not.toThrow();
});
