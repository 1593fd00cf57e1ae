/** The portable functions of assembly/runtime/numbers/math.ts against the engine's own, on both backends. */
import { describe, expect, it } from "vitest";
import { tsBackend } from "../../kernels/backend/ts.js";
import { compileWasm, wasmBackend } from "../../kernels/backend/wasm.js";
import { createMemory } from "../../shared/memory/memory.js";

const memory = createMemory(65_536);
const wasm = wasmBackend(compileWasm(), memory).kernels;
const ts = (await tsBackend(memory)).kernels;

describe("exponential", () => {
  const points = Array.from({ length: 3000 }, (_, index) => -((index / 120) ** 2));
  it("is within 1e-15 (1 + |x|) of e^x", () => {
    for (const x of points.filter((each) => each > -700)) {
      expect(Math.abs(ts.exponential(x) / Math.exp(x) - 1)).toBeLessThan(1e-15 * (1 - x));
    }
    expect(ts.exponential(0)).toBe(1);
    expect(ts.exponential(-1e9)).toBe(0);
  });

  it("has the same bits on both backends", () => {
    for (const x of points) expect(wasm.exponential(x)).toBe(ts.exponential(x));
  });
});

it("exponentialOf is within 1e-12 of the logarithm, with the same bits on both backends", () => {
  const powers = Array.from({ length: 65 }, (_, half) => Math.floor(2 ** (half / 2)));
  const words = powers
    .flatMap((word) => [word - 1, word, word + 1])
    .filter((word) => word < 2 ** 32);
  for (const word of words) {
    const error = ts.exponentialOf(word) + Math.log((word + 0.5) / 2 ** 32);
    expect(Math.abs(error)).toBeLessThan(1e-12);
    expect(wasm.exponentialOf(word)).toBe(ts.exponentialOf(word));
  }
});
