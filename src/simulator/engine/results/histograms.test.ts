/** The percentiles of a histogram against those of the sorted values, on both backends. */
import { expect, it } from "vitest";
import { HISTOGRAMS_AT, SHARD, SHARDS } from "../../../../assembly/runtime/layout/context.js";
import { HISTOGRAM_DOUBLES } from "../../../../assembly/runtime/layout/measures.js";
import { tsBackend } from "../../../kernels/backend/ts.js";
import { compileWasm, wasmBackend } from "../../../kernels/backend/wasm.js";
import { createMemory } from "../../../shared/memory/memory.js";
import { ShardedHistogram } from "./histograms.js";

const CONTEXT = 65_536;
const TABLES = 131_072;
const memory = createMemory(8 * 65_536);
const backends = { wasm: wasmBackend(compileWasm(), memory), ts: await tsBackend(memory) };

/** The second of two histograms, of three shards. */
function histogramOf(backend: keyof typeof backends, values: readonly number[]) {
  const words = new Uint32Array(memory.buffer, CONTEXT);
  const doubles = new Float64Array(memory.buffer, TABLES, 6 * HISTOGRAM_DOUBLES).fill(0);
  [words[HISTOGRAMS_AT], words[SHARDS]] = [TABLES, 3];
  values.forEach((value, index) => {
    words[SHARD] = index % 3;
    backends[backend].kernels.noteValue(CONTEXT, 1, value);
  });
  expect(doubles.subarray(0, 3 * HISTOGRAM_DOUBLES).some(Boolean)).toBe(false);
  return new ShardedHistogram(doubles.subarray(3 * HISTOGRAM_DOUBLES));
}

it.each(["wasm", "ts"] as const)("has each percentile within 1.6 %% on %s", (backend) => {
  // From 0.02 to 4e9, with several values in each bin.
  const values = Array.from({ length: 10_000 }, (_, index) => 0.02 * 1.002605 ** index);
  const histogram = histogramOf(backend, values);
  const errors = values.map((value, index) => histogram.quantile((index + 1) / 10_000) / value - 1);
  expect(Math.max(...errors.map(Math.abs))).toBeLessThan(0.016);
  expect(histogram.count).toBe(10_000);
});

it("is exact for equal values, and has no percentile without values", () => {
  const histogram = histogramOf("wasm", [...new Array<number>(99).fill(64), 1000]);
  expect([0, 0.99, 0.995].map((share) => histogram.quantile(share))).toEqual([64, 64, 1000]);
  expect(histogram.mean).toBe(73.36);
  expect(histogramOf("wasm", []).quantile(0.5)).toBeNaN();
});

it("keeps values outside its range at the ends", () => {
  const histogram = histogramOf("ts", [-1, NaN, Infinity]);
  expect([histogram.quantile(0.6), histogram.quantile(1)]).toEqual([0, 2 ** 32 - 1]);
});
