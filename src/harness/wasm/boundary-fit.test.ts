/** Tests fits and crossings against known numbers, and flags against those that V8 lists. */
import { describe, expect, it } from "vitest";
import type { ScopeRow } from "../../records/wasm/record.js";
import { checkAgreed } from "./agreement.js";
import { crossing, fitBoundary } from "./boundary-fit.js";
import { BOUNDARY_BYTES } from "../tasks/wasm/messages.js";
import { ratioOf, sampled } from "./sampled.js";
import { readVariants, variantsOf } from "./variants.js";

type Time = (bytes: number) => number;

/** Points whose times are exactly those of two functions, with rounds around them. */
function points(wasm: Time, ts: Time): Omit<ScopeRow, "kernel" | "scope">[] {
  const digest = "0123456789abcdef";
  const of = <N extends string>(name: N, time: number) => ({
    name,
    digest,
    ...sampled(
      [0.99, 1, 1.01, 1, 1].map((factor) => factor * time),
      1,
      name,
    ),
  });
  return BOUNDARY_BYTES.map((bytes) => {
    const ratio = ts(bytes) / wasm(bytes);
    return {
      bytes,
      arms: [of("wasm", wasm(bytes)), of("ts", ts(bytes))],
      tsOverWasm: { ratio, ci95: [ratio / 1.05, ratio * 1.05] },
    };
  });
}

describe("the fit of a boundary", () => {
  it("recovers the lines that generated the times, and where they cross", () => {
    const fit = fitBoundary(
      points(
        (bytes) => 400 + 0.25 * bytes,
        (bytes) => 50 + 2 * bytes,
      ),
    );
    expect(fit.wasm!.c0).toBeCloseTo(400, 6);
    expect(fit.wasm!.c1).toBeCloseTo(0.25, 9);
    expect(fit.ts!.c0).toBeCloseTo(50, 6);
    expect(fit.ts!.c1).toBeCloseTo(2, 9);
    expect(fit.wasm!.chiSquare).toBeCloseTo(0, 9);
    expect(fit.breakEven).toEqual({ wasmFaster: "above", bytes: expect.closeTo(200, 6) });
    // At 256 bytes it is 562 against 464, so the interval excludes 1. At 128 bytes it is the other
    // way round.
    expect(fit.surelyFasterFrom).toBe(256);
  });

  it("reports the exponent of growth", () => {
    const fit = fitBoundary(
      points(
        (bytes) => 3 * Math.max(1, bytes) ** 0.9,
        (bytes) => 2 * Math.max(1, bytes) ** 1.25,
      ),
    );
    expect(fit.exponents!.wasm.b).toBeCloseTo(0.9, 9);
    expect(fit.exponents!.ts.b).toBeCloseTo(1.25, 9);
    expect(fit.wasm!.chiSquare).toBeGreaterThan(100);
    expect(
      fitBoundary(
        points(
          () => 1,
          () => 1,
        ).slice(0, 6),
      ).exponents,
    ).toBeNull();
  });

  it("fits no line through one size", () => {
    const [only] = points(
      () => 1,
      () => 1,
    );
    expect(fitBoundary([only!])).toMatchObject({ wasm: null, ts: null, breakEven: null });
  });

  it.each([
    [[10, 1], [20, 2], "always", null],
    [[20, 2], [10, 1], "never", null],
    [[10, 1], [20, 1], "always", null],
    [[20, 1], [10, 1], "never", null],
    [[30, 1], [10, 2], "above", 20],
    [[10, 2], [30, 1], "below", 20],
  ] as const)("WASM %o and TypeScript %o: %s", ([c0, c1], [t0, t1], wasmFaster, bytes) => {
    expect(crossing({ c0, c1 }, { c0: t0, c1: t1 })).toEqual({ wasmFaster, bytes });
  });
});

describe("samples", () => {
  it("have a median and an interval, but a single sample has no interval", () => {
    const { median, ci95, ns } = sampled([5, 1, 3, 2, 4], 1, "x");
    expect([median, ns]).toEqual([3, [5, 1, 3, 2, 4]]);
    expect(ci95[0]!).toBeLessThanOrEqual(3);
    expect(ci95[1]!).toBeGreaterThanOrEqual(3);
    expect(sampled([7], 1, "x")).toEqual({ ns: [7], median: 7, ci95: [null, null] });
    expect(sampled([5, 1, 3, 2, 4], 1, "x").ci95).toEqual(ci95);
  });

  it("give ratios by pairs", () => {
    expect(ratioOf([2, 4, 8], [1, 2, 4])!.ratio).toBeCloseTo(2, 12);
    expect(ratioOf([0], [0])).toBeNull();
  });

  it("with different results are refused", () => {
    expect(() => checkAgreed("x", ["aa", "aa"])).not.toThrow();
    expect(() => checkAgreed("x", ["aa", "bb"])).toThrow(
      "x: results must be equal, got digests aa and bb",
    );
  });
});

describe("ways to start V8", () => {
  it("are all known to this Node", () => {
    const variants = readVariants();
    expect(variants.map(({ name, flags }) => [name, ...flags])).toEqual([
      ["default"],
      ["lazy-off", "--no-wasm-lazy-compilation"],
      ["baseline-only", "--liftoff-only"],
      ["optimiser-only", "--no-liftoff"],
    ]);
    expect(variants.every(({ available }) => available)).toBe(true);
  });

  it("are left out if V8 lacks their flag", () => {
    const options = "  --liftoff-only (x)\n        type: bool\n";
    const variants = new Map(variantsOf(options).map((each) => [each.name, each]));
    expect(variants.get("baseline-only")).toMatchObject({
      flags: ["--liftoff-only"],
      available: true,
    });
    expect(variants.get("optimiser-only")).toMatchObject({
      flags: [],
      available: false,
      note: "this V8 does not support --no-liftoff",
    });
  });
});
