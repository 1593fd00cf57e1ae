/** Filters of awkward sizes and keys lose no key, and can be loaded again. */
import { expect, it } from "vitest";
import { span } from "../../../test/random.js";
import { CountingBloomFilter } from "./counting-bloom-filter.js";
import { FixedFilter } from "./fixed-filter.js";

it.each([
  ["longer", (key: number) => String(key).padEnd(10 + key / 20)],
  ["shorter", (key: number) => String(key).padEnd(120 - key / 20)],
])("a fixed filter contains all of 2000 texts that get %s", (_, textOf) => {
  // Keys are hashed in chunks of 16 KiB, so the chunks have different numbers of keys.
  const keys = span(1, 2000).map(textOf);
  const filter = new FixedFilter(keys);
  expect([filter.items, filter.hasMany(keys).filter(Boolean).length]).toEqual([2000, 2000]);
  filter.dispose();
});

it.each([{ items: 1 }, { items: 100, falsePositiveRate: 1e-9 }])(
  "a counting filter of %j can be loaded, though its rate is below 1e-9",
  (options) => {
    const filter = new CountingBloomFilter(options);
    filter.add(7);
    expect(filter.expectedFalsePositiveRate()).toBeLessThan(1e-9);
    const copy = CountingBloomFilter.load(filter.serialise());
    expect(copy.serialise()).toEqual(filter.serialise());
    filter.dispose();
    copy.dispose();
  },
);
