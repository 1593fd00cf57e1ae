/** Rates and sizes of Bloom filters, against plain sums over all cases. */
import { expect, it } from "vitest";
import { grid } from "../../../test/random.js";
import { cardinalityOf, falsePositiveRate, shapeFor, shapeOf } from "./sizing.js";

/** The chances that one of `blocks` blocks gets 0, 1, ... keys. Keys are added one by one. */
function chancesOfKeys(keys: number, blocks: number): number[] {
  let chances = [1];
  for (let key = 0; key < keys; key++) {
    chances = [...chances, 0].map(
      (chance, count, all) => chance * (1 - 1 / blocks) + (all[count - 1] ?? 0) / blocks,
    );
  }
  return chances;
}

/** Two probes hit set bits: both hit the same bit, or two different bits (inclusion and exclusion). */
function rateOfTwoProbes(keys: number): number {
  const one = (63 / 64) ** (2 * keys);
  const two = (62 / 64) ** (2 * keys);
  return (1 - one) / 64 + (63 / 64) * (1 - 2 * one + two);
}

it.each(grid([0, 1, 5, 40, 500], [1, 2, 50]))(
  "the rate of %i keys in %i blocks",
  (keys, blocks) => {
    const mean = (rate: (count: number) => number): number =>
      chancesOfKeys(keys, blocks).reduce((sum, chance, count) => sum + chance * rate(count), 0);
    const blocked = { kind: "blocked", bits: 64 * blocks, probes: 2, blockBits: 64 } as const;
    const split = { kind: "split-block", bits: 256 * blocks, probes: 8, blockBits: 256 } as const;
    expect(falsePositiveRate(blocked, keys)).toBeCloseTo(mean(rateOfTwoProbes), 10);
    expect(falsePositiveRate(split, keys)).toBeCloseTo(
      mean((count) => (1 - (1 - 1 / 32) ** count) ** 8),
      10,
    );
  },
);

it("the rate of a classic filter", () => {
  const shape = { kind: "classic", bits: 4, probes: 3, blockBits: 64 } as const;
  expect(falsePositiveRate(shape, 2)).toBeCloseTo((3367 / 4096) ** 3, 14);
});

it.each(grid(["classic", "blocked", "split-block"], [1, 9, 100, 1234], [0.5, 0.02, 1e-4]))(
  "a %s filter of %i keys is the smallest with a rate of %d",
  (kind, items, rate) => {
    const blockBits = kind === "split-block" ? 256 : 64;
    const shape = shapeFor(kind, blockBits, items, rate);
    const reached = falsePositiveRate(shape, items);
    expect(reached).toBeLessThanOrEqual(rate);
    // A stored counting filter is sized again from the rate that it reached.
    expect(shapeFor(kind, blockBits, items, reached)).toEqual(shape);
    if (shape.bits === blockBits) return;
    const smaller = shapeOf(kind, blockBits, shape.bits - blockBits, items);
    expect(falsePositiveRate(smaller, items)).toBeGreaterThan(rate);
  },
);

it.each([
  [64, 1000, 64, 1],
  [65, 10, 128, 9],
  [128, 12, 128, 7],
  [640, 1, 640, 32],
])("%i bits for %i keys become %i bits and %i probes", (wanted, items, bits, probes) => {
  const shape = { kind: "classic", bits, probes, blockBits: 64 };
  expect(shapeOf("classic", 64, wanted, items)).toEqual(shape);
});

it.each([
  ["classic", 4, 64, 256],
  ["blocked", 2, 64, 16 / (127 / 4096)],
  ["split-block", 8, 256, 4 * 32],
] as const)("the keys of a half full %s filter", (kind, probes, blockBits, factor) => {
  const shape = { kind, bits: 1024, probes, blockBits };
  expect(cardinalityOf(shape, 512)).toBeCloseTo(factor * Math.LN2, 9);
});

it("remembered sizes and rates do not depend on earlier calls", () => {
  const layouts = [
    ["classic", 64],
    ["blocked", 64],
    ["blocked", 256],
    ["split-block", 256],
  ] as const;
  const cases = grid(layouts, [1, 77, 1000, 3e6], [0.5, 0.03, 1e-4]);
  // There are more cases than are remembered, so going back meets both kept and dropped ones.
  for (const [[kind, blockBits], items, rate] of [...cases, ...cases.toReversed()]) {
    const shape = shapeFor(kind, blockBits, items, rate);
    expect(shape).toEqual(shapeOf(kind, blockBits, shape.bits, items));
    expect(falsePositiveRate(shape, items)).toBeLessThanOrEqual(rate);
    if (shape.bits === blockBits) continue;
    const smaller = shapeOf(kind, blockBits, shape.bits - blockBits, items);
    expect(falsePositiveRate(smaller, items)).toBeGreaterThan(rate);
  }
});

it.each(grid([64, 512], [1, 7, 32]))(
  "one block of %i bits with %i probes has the rate of the plain recurrence, to the last bit",
  (bits, probes) => {
    const shape = { kind: "blocked", bits, probes, blockBits: bits } as const;
    let chances = Array.from({ length: bits + 1 }, (_, set): number => (set === 0 ? 1 : 0));
    for (let keys = 1; keys <= 100; keys++) {
      for (let probe = 0; probe < probes; probe++) {
        chances = chances.map(
          (chance, set, all) =>
            (chance * set) / bits + ((all[set - 1] ?? 0) * (bits - set + 1)) / bits,
        );
      }
      const rate = chances.reduce((sum, chance, set) => sum + chance * (set / bits) ** probes, 0);
      expect(falsePositiveRate(shape, keys)).toBe(rate);
    }
  },
);
