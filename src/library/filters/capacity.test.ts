/** Cuckoo and scalable filters take the keys that they promise, at every size and rate. */
import { fc, test } from "@fast-check/vitest";
import { describe, expect, it } from "vitest";
import { span } from "../../../test/random.js";
import { MEMORY_LIMIT_BYTES } from "../../shared/memory/layout.js";
import { CuckooFilter } from "./cuckoo-filter.js";
import { ScalableBloomFilter, sliceShape } from "./scalable-bloom-filter.js";
import { falsePositiveRate as rateOf } from "./sizing.js";

/** All magnitudes are equally likely. */
const sizeUpTo = (bits: number) => fc.nat(100 * bits).map((n) => Math.round(2 ** (n / 100)));
const rates = fc.constantFrom(0.5, 0.01, 1e-3, 1e-4, 2e-5, 1e-6);
const keyTypes = fc.constantFrom(Number, BigInt, String, (key: number) => Buffer.from(String(key)));

/** Written by version 1.5.0, with the keys 1 to 12. */
const OLD_CUCKOOS = [
  {
    stored:
      "SFNGVAEGAAAAAAAAAAAzQAAAAAAAACBAAAAAAAAAKEAAAAAAAAAAAAhrSAAAAAAAqNXcAKMSFdFFWgAAAbXCszEvcEU=",
    asked: 300,
    falsePositives: [24, 144, 166, 287, 292],
  },
  {
    stored:
      "SFNGVAEGAAAAAAAAAAAoQAAAAAAAADBAAAAAAAAAKEAAAAAAAAAAAJgH/mrERwAAl9za0AAAAACkouynwtWhEehErFleFAAAT35xhzZZyEw=",
    asked: 30000,
    falsePositives: [7931],
  },
];

describe.each(["wasm", "ts"] as const)("on %s", (backend) => {
  test.prop([sizeUpTo(11), fc.constantFrom(8, 16), fc.nat(), keyTypes], { numRuns: 300 })(
    "a cuckoo filter holds its capacity, also after it was stored",
    (items, fingerprintBits, first, keyOf) => {
      const filter = new CuckooFilter({ items, fingerprintBits, backend });
      const keys = span(first, first + items - 1).map((key) => keyOf(key));
      filter.addMany(keys);
      const copy = CuckooFilter.load(filter.serialise(), { backend });
      expect([copy.items, copy.hasMany(keys).includes(0)]).toEqual([items, false]);
      for (const each of [filter, copy]) each.dispose();
    },
  );

  // At a load of 0.92 and of 0.95, these get 46,368 buckets: a size that is full early.
  it.each([170_570, 176_198])("a cuckoo filter holds %i keys", (items) => {
    const filter = new CuckooFilter({ items, backend });
    filter.addMany(new Uint32Array(span(1, items)));
    expect(filter.items).toBe(items);
    filter.dispose();
  });

  it.each(OLD_CUCKOOS)(
    "a cuckoo filter of 1.5.0 keeps its answers (%#)",
    ({ stored, asked, falsePositives }) => {
      const old = CuckooFilter.load(Buffer.from(stored, "base64"), { backend });
      for (const filter of [old, CuckooFilter.load(old.serialise(), { backend })]) {
        expect(span(1, asked).filter((key) => filter.has(key))).toEqual([
          ...span(1, 12),
          ...falsePositives,
        ]);
        filter.dispose();
      }
    },
  );

  test.prop([sizeUpTo(10), rates, keyTypes], { numRuns: 6, examples: [[1, 1e-6, Number]] })(
    "a scalable filter grows, and keeps its keys and its rate",
    (items, falsePositiveRate, keyOf) => {
      const filter = new ScalableBloomFilter({ items, falsePositiveRate, backend });
      const keys = span(1, 4000).map((key) => keyOf(key));
      filter.addMany(keys);
      expect(filter.hasMany(keys).includes(0)).toBe(false);
      const wrong = span(4001, 8000).filter((key) => filter.has(keyOf(key))).length;
      const mean = 4000 * falsePositiveRate;
      expect(wrong).toBeLessThan(mean + 6 * Math.sqrt(mean) + 3);
      filter.dispose();
    },
  );
});

test.prop([sizeUpTo(24), rates], { examples: [[1, 1e-6]] })(
  "a scalable filter has valid slices until memory is full",
  (items, falsePositiveRate) => {
    const sum = { bytes: 0, keys: 0, rate: 0 };
    for (let index = 0; sum.bytes < MEMORY_LIMIT_BYTES; index++) {
      const slice = sliceShape(index, { items, falsePositiveRate });
      expect(slice.bits).toBeLessThan(2 ** 32 - 512);
      sum.bytes += slice.bits / 8;
      sum.keys += slice.items;
      sum.rate += rateOf(slice, slice.items);
    }
    expect(sum.rate).toBeLessThanOrEqual(falsePositiveRate);
    expect(sum.keys).toBeGreaterThan(3e8);
  },
);
