/** Fixed and cuckoo filters lose no key, have the papers' rates and sizes, and build the same table on both backends. */
import { fc, test } from "@fast-check/vitest";
import { describe, expect, it } from "vitest";
import { InputError } from "../../shared/errors.js";
import { sum } from "../../shared/statistics/sum.js";
import { CuckooFilter } from "./cuckoo-filter.js";
import { FixedFilter } from "./fixed-filter.js";
import type { FilterKey } from "./keys.js";

const BACKENDS = ["wasm", "ts"] as const;
const KINDS = ["xor", "binary-fuse"] as const;
const key = fc.oneof(
  fc.nat(),
  fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
  fc.string(),
  fc.uint8Array(),
);
const keys = fc.array(key, { minLength: 1, maxLength: 300 });

/** Keys from .. from + count - 1. */
function numbers(from: number, count: number): Uint32Array {
  return Uint32Array.from({ length: count }, (_, index) => from + index);
}

/** Expects the rate of false positives among `asked` keys to be within four standard errors of `expected`. */
function expectRate(filter: FixedFilter | CuckooFilter, expected: number, asked: number): void {
  const error = Math.sqrt((expected * (1 - expected)) / asked);
  const rate = sum(filter.hasMany(numbers(2 ** 31, asked))) / asked;
  expect(Math.abs(rate - expected), `rate ${rate}`).toBeLessThan(0.03 * expected + 4 * error);
}

describe.each(BACKENDS)("on %s", (backend) => {
  describe.each(KINDS)("a %s filter", (kind) => {
    test.prop([keys])("holds every key, repeated ones too", (given) => {
      const filter = new FixedFilter([...given, ...given], { kind, backend });
      expect(sum(filter.hasMany(given))).toBe(given.length);
      expect(given.every((each) => filter.has(each))).toBe(true);
      const copy = FixedFilter.load(filter.serialise(), { backend });
      expect(copy.serialise()).toEqual(filter.serialise());
      expect(sum(copy.hasMany(given))).toBe(given.length);
      filter.dispose();
      copy.dispose();
    });

    it.each([1, 2, 3, 10, 1000, 200_000])(
      "has the rate of 8-bit fingerprints with %i keys",
      (count) => {
        const filter = new FixedFilter(numbers(0, count), { kind, backend });
        expect(filter.items).toBe(count);
        expect(sum(filter.hasMany(numbers(0, count)))).toBe(count);
        // With few keys many slots stay unset, so the rate differs from the formula.
        if (count >= 1000) expectRate(filter, filter.expectedFalsePositiveRate(), 400_000);
        filter.dispose();
      },
    );
  });

  describe.each([8, 16] as const)("a cuckoo filter of %i bits", (fingerprintBits) => {
    test.prop([fc.uniqueArray(fc.nat(), { minLength: 1, maxLength: 300 }), fc.nat(300)])(
      "contains the keys that were added and not removed",
      (given, cut) => {
        const filter = new CuckooFilter({ items: 2 * given.length, fingerprintBits, backend });
        filter.addMany(given);
        const kept = given.slice(cut);
        expect(filter.removeMany(given.slice(0, cut))).toBe(given.length - kept.length);
        expect(sum(filter.hasMany(kept))).toBe(kept.length);
        expect(filter.items).toBe(kept.length);
        expect(CuckooFilter.load(filter.serialise(), { backend }).serialise()).toEqual(
          filter.serialise(),
        );
        filter.removeMany(kept);
        const empty = new CuckooFilter({ items: 2 * given.length, fingerprintBits, backend });
        expect(filter.serialise()).toEqual(empty.serialise());
        filter.dispose();
        empty.dispose();
      },
    );

    it("fills to the load it is sized for, and loses no key when it is full", () => {
      const filter = new CuckooFilter({ items: 100_000, fingerprintBits, backend });
      const added = numbers(0, 100_000);
      filter.addMany(added);
      expect(filter.load).toBeGreaterThan(0.919);
      expectRate(
        filter,
        filter.expectedFalsePositiveRate(),
        fingerprintBits === 8 ? 200_000 : 2_000_000,
      );
      let more = 100_000;
      while (filter.add(more)) more++;
      expect(filter.items).toBe(more);
      expect(filter.load).toBeGreaterThan(0.949);
      const before = filter.serialise();
      expect(() => filter.addMany([more])).toThrow(
        /the cuckoo filter is full: it holds \d+ keys, at a load factor of 0\.9/,
      );
      expect(filter.serialise()).toEqual(before);
      expect(sum(filter.hasMany(numbers(0, more)))).toBe(more);
      filter.dispose();
    });
  });
});

it.each(KINDS)("%s: both backends build the same table", (kind) => {
  const [wasm, ts] = BACKENDS.map((backend) =>
    new FixedFilter(numbers(7, 50_000), { kind, backend }).serialise(),
  );
  expect(ts).toEqual(wasm);
});

it.each([8, 16] as const)(
  "cuckoo of %i bits: both backends leave the same bytes",
  (fingerprintBits) => {
    const [wasm, ts] = BACKENDS.map((backend) => {
      const filter = new CuckooFilter({ items: 50_000, fingerprintBits, backend });
      filter.addMany(numbers(7, 50_000));
      filter.removeMany(numbers(7, 1000));
      return filter.serialise();
    });
    expect(ts).toEqual(wasm);
  },
);

describe.each(["cuckoo", ...KINDS] as const)("a stored %s filter", (kind) => {
  test.prop([keys, fc.nat(), fc.integer({ min: 1, max: 255 })])(
    "is refused when a byte is altered or bytes are missing",
    (given, place, change) => {
      const [bytes, load] = kind === "cuckoo" ? storedCuckoo(given) : storedFixed(given, kind);
      const altered = bytes.slice();
      altered[place % bytes.length]! ^= change;
      expect(() => load(altered)).toThrow(InputError);
      expect(() => load(bytes.slice(0, place % bytes.length))).toThrow(InputError);
      expect(() => load(bytes)).not.toThrow();
    },
  );
});

type Stored = [bytes: Uint8Array, load: (bytes: Uint8Array) => unknown];

function storedCuckoo(given: readonly FilterKey[]): Stored {
  const filter = new CuckooFilter({ items: 1000 });
  filter.addMany(given);
  return [filter.serialise(), (bytes) => CuckooFilter.load(bytes)];
}

function storedFixed(given: readonly FilterKey[], kind: "xor" | "binary-fuse"): Stored {
  return [new FixedFilter(given, { kind }).serialise(), (bytes) => FixedFilter.load(bytes)];
}
