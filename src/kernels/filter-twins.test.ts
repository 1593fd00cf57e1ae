/** The twins of all filter kernels write the same bytes: for empty and full tables, and for each length of a tail. */
import { expect, it } from "vitest";
import { grid, span } from "../../test/random.js";
import { constantOfTwins, onTwins, type Arena } from "../../test/engine/twins.js";

/** A loop is skipped, runs once, or runs often. */
const COUNTS = [0, 1, 150];

/** A filter with 7 of 8 bits set: a query often fails at a single probe. */
function dense(a: Arena, bytes: number): number {
  return a.put(a.words(bytes / 4, () => a.word() | a.word() | a.word()));
}

it("hashes of keys", () => {
  const digest = onTwins([0, 1, 9], (a, count) => {
    const keys = a.noise(400);
    const hashes = a.noise(8 * count);
    a.kernels.hashKeys32(keys, count, hashes);
    a.kernels.hashKeys64(keys, count, hashes);
    a.kernels.hashKeyBytes(keys, a.put(span(1, count + 1).map((i) => 3 * i * i)), count, hashes);
  });
  expect(digest).toMatchSnapshot();
});

it("the bytes of a split block", () => {
  expect(constantOfTwins("SPLIT_BLOCK_BYTES")).toEqual([32, 32]);
});

it("split-block filters", () => {
  const digest = onTwins(grid(COUNTS, [1, 37], [false, true]), (a, [count, blocks, isDense]) => {
    const make = (): number => (isDense ? dense(a, 32 * blocks) : a.zeros(32 * blocks));
    const one = make();
    const two = make();
    const active = make();
    const hashes = a.noise(8 * count);
    const results = a.noise(count);
    a.kernels.splitQuery(one, blocks, hashes, count, results);
    a.kernels.splitInsert(one, blocks, hashes, Math.ceil(count / 2));
    a.kernels.splitQuery(one, blocks, hashes, count, results);
    a.kernels.splitAddUnseen(two, blocks, hashes, count, results);
    for (const room of [0, 7, 1000]) {
      a.kernels.rotatingAdd(active, one, blocks, hashes, count, room, results);
      a.kernels.rotatingGained();
    }
  });
  expect(digest).toMatchSnapshot();
});

it("blocked and classic filters", () => {
  const digest = onTwins(grid(COUNTS, span(1, 9)), (a, [count, probes]) => {
    const hashes = a.noise(8 * count);
    const results = a.noise(count);
    const few = Math.min(count, 5);
    for (const shift of [6, 9]) {
      const bytes = 7 << (shift - 3);
      a.kernels.blockedInsert(a.zeros(bytes), 7, shift, probes, hashes, few);
      a.kernels.blockedQuery(dense(a, bytes), 7, shift, probes, hashes, count, results);
    }
    a.kernels.classicInsert(a.zeros(128), 1001, probes, hashes, few);
    a.kernels.classicQuery(dense(a, 128), 1001, probes, hashes, count, results);
  });
  expect(digest).toMatchSnapshot();
});

it("whole filters: ones, union, clearing", () => {
  const digest = onTwins(span(0, 13), (a, longs) => {
    const into = a.noise(8 * longs);
    const from = a.noise(8 * longs);
    a.kernels.filterOnes(into, 8 * longs);
    a.kernels.filterUnion(into, from, 8 * longs);
    a.kernels.filterClear(from, 8 * longs);
  });
  expect(digest).toMatchSnapshot();
});

it("filters of a population", () => {
  const digest = onTwins(grid(COUNTS, [1, 3], [false, true]), (a, [count, blocks, hasOther]) => {
    const bytes = 5 * 32 * blocks;
    const active = dense(a, bytes);
    const other = hasOther ? dense(a, bytes) : 0;
    const pairs = [a.put(a.words(count, () => a.below(5))), a.noise(4 * count), count] as const;
    const results = a.noise(count);
    a.kernels.populationInsert(a.zeros(bytes), blocks, ...pairs);
    a.kernels.populationQuery(active, other, blocks, ...pairs, results);
    a.kernels.populationAddUnseen(active, other, blocks, ...pairs, results);
  });
  expect(digest).toMatchSnapshot();
});

it("filters of a population that takes hashes: a hash sets the bits that it sets in a single filter", () => {
  const cases = grid([...COUNTS, 4], [1, 3], [false, true]);
  const digest = onTwins(cases, (a, [count, blocks, hasOther]) => {
    const bytes = 5 * 32 * blocks;
    const hashes = a.words(count);
    const pairs = [a.put(a.words(count, () => a.below(5))), a.put(hashes), count] as const;
    const results = a.noise(count);
    const other = hasOther ? dense(a, bytes) : 0;
    a.kernels.populationAddHashes(dense(a, bytes), other, blocks, ...pairs, results, 0, 0);
    const first = a.zeros(bytes);
    const single = a.zeros(bytes);
    const allAtFirst = [a.zeros(4 * count), pairs[1], count] as const;
    a.kernels.populationAddHashes(first, 0, blocks, ...allAtFirst, results, 0, 0);
    const wide = [...hashes].flatMap((hash) => [hash, Math.imul(hash, 0x9e3779b1)]);
    a.kernels.splitInsert(single, blocks, a.put(wide), count);
    expect([...a.u32(first, bytes / 4)]).toEqual([...a.u32(single, bytes / 4)]);
  });
  expect(digest).toMatchSnapshot();
});

it("counting filters, with counters from 0 to 15", () => {
  const digest = onTwins(grid(COUNTS, [1, 3], [6, 400]), (a, [count, probes, size]) => {
    const hashes = a.noise(8 * count);
    const results = a.noise(count);
    for (const filter of [a.zeros(size / 2), a.noise(size / 2)]) {
      a.kernels.countingInsert(filter, size, probes, hashes, count >> 1);
      a.kernels.countingQuery(filter, size, probes, hashes, count, results);
      a.kernels.countingRemove(filter, size, probes, hashes, count);
      a.kernels.countingQuery(filter, size, probes, hashes, count, results);
    }
  });
  expect(digest).toMatchSnapshot();
});

it("stable filters, with fading across the end", () => {
  const cases = grid([0, 1, 40], [1, 10, 15, 16, 17, 35], [36, 90]);
  const digest = onTwins(cases, (a, [count, fade, cells]) => {
    const hashes = a.noise(8 * count);
    const results = a.noise(count);
    for (const most of [2, 200]) {
      const filter = a.put(Uint8Array.from(a.words(cells, () => a.below(most + 1))));
      a.kernels.stableAddUnseen(filter, cells, 3, most, fade, a.word(), 5, hashes, count, results);
      a.kernels.stableQuery(filter, cells, 3, hashes, count, results);
      for (const some of [0, 7, cells]) a.kernels.zeroCells(filter, some);
    }
  });
  expect(digest).toMatchSnapshot();
});

it("the exact set, with items that share a word", () => {
  const digest = onTwins([0, 1, 8, 8, 8, 8, 8, 8, 8, 8, 15, 15], (a, count) => {
    const pairs = grid([0, 1, 2, 0xffffffff], [0, 1, 2, 0x80000000]).slice(1);
    const table = a.zeros(8 * 16);
    const items = span(1, count).flatMap(() => a.oneOf(pairs));
    const all = pairs.flat();
    a.kernels.seenAdd(table, 15, a.put(items), count, a.noise(count));
    a.kernels.seenQuery(table, 15, a.put(all), pairs.length, a.noise(pairs.length));
  });
  expect(digest).toMatchSnapshot();
});

it("cuckoo filters, until they are full", () => {
  const cases = grid([8, 16], [1, 7, 30], [false, true]);
  const digest = onTwins(cases, (a, [bits, buckets, areClose]) => {
    // Close fingerprints differ in their lowest bits, or in their highest bit.
    const low = (): number => (a.below(2) * 2 ** (bits - 1) + a.below(6)) * 2 ** (32 - bits);
    const count = 4 * buckets + 40;
    const hashes = a.put(a.words(2 * count, (i) => (areClose && i % 2 === 0 ? low() : a.word())));
    const filter = a.zeros((buckets * bits) / 2);
    const path = a.noise(2000);
    const results = a.noise(count);
    a.kernels.cuckooInsert(filter, buckets, bits, hashes, buckets, path);
    a.kernels.cuckooQuery(filter, buckets, bits, hashes, count, results);
    a.kernels.cuckooInsert(filter, buckets, bits, hashes + 8 * buckets, count - buckets, path);
    a.kernels.cuckooQuery(filter, buckets, bits, hashes, count, results);
    a.kernels.cuckooRemove(filter, buckets, bits, hashes, buckets);
    a.kernels.cuckooRemove(filter, buckets, bits, hashes, count);
  });
  expect(digest).toMatchSnapshot();
});

it("xor and binary fuse filters, with keys that can and cannot be separated", () => {
  const filled = new Set<number>();
  const digest = onTwins(grid([1, 30, 60, 95], [0, 1, 7]), (a, [count, seed]) => {
    const hashes = a.noise(8 * 120);
    const results = a.noise(120);
    const places = a.noise(12 * count);
    const prints = a.noise(count);
    const peeled = (): number => {
      const filter = a.zeros(96);
      const scratch = a.zeros(4 * (3 * 96 + count));
      filled.add(a.kernels.peelTriples(filter, 96, places, prints, count, scratch));
      return filter;
    };
    a.kernels.xorPlaces(hashes, count, seed, 32, places, prints);
    a.kernels.xorQuery(peeled(), 32, seed, hashes, 120, results);
    a.kernels.fusePlaces(hashes, count, seed, 16, 64, places, prints);
    a.kernels.fuseQuery(peeled(), 16, 64, seed, hashes, 120, results);
    // Long parts use the low bits of the words, too.
    a.kernels.xorPlaces(hashes, count, seed, 1_400_000_001, places, prints);
    a.kernels.fusePlaces(hashes, count, seed, 2 ** 18, 2 ** 32 - 2 ** 19, places, prints);
  });
  expect(filled).toEqual(new Set([0, 1]));
  expect(digest).toMatchSnapshot();
});
