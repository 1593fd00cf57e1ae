/**
 * Bloom filters: batches of hashes that are already in memory, with sixteen bits for each key. Half of the requested
 * keys were inserted.
 */
import type { KernelBench } from "./bench.js";
import { computeBench, emptied, filter, results, type Batch, type Rule } from "./filter-batch.js";

const PROBES = 6;
/** Blocks of 2^9 bits, a cache line. */
const BLOCK_SHIFT = 9;

/** @param add calls the kernel. Each rule brings its own, so that a call of a kernel has only one target. */
function populationRule(
  id: string,
  title: string,
  add: (own: Batch, at: number, olderAt: number, blocks: number, count: number) => number,
): Rule {
  return {
    id,
    title,
    operation: "pair",
    sizes: [400, 4_000, 100_000, 1_000_000],
    isPopulation: true,
    run(own) {
      emptied(own);
      return add(own, own.filterAt, 0, own.blocks, own.size);
    },
    // With one block per node, the filters' memory holds two generations.
    nextGeneration(own) {
      const olderAt = own.filterAt + own.filterBytes / 2;
      add(own, olderAt, 0, 1, own.size / 2);
      return add(own, own.filterAt, olderAt, 1, own.size);
    },
    result: results,
  };
}

const RULES: readonly Rule[] = [
  {
    id: "split-insert",
    title: "Split-block filter: insert",
    operation: "key",
    run: ({ kernels, filterAt, blocks, hashesAt, size }) =>
      kernels.splitInsert(filterAt, blocks, hashesAt, size),
    result: filter,
  },
  {
    id: "split-query",
    title: "Split-block filter: query",
    operation: "key",
    setUp: ({ kernels, filterAt, blocks, hashesAt, size }) =>
      kernels.splitInsert(filterAt, blocks, hashesAt, size / 2),
    run: ({ kernels, filterAt, blocks, hashesAt, size, resultsAt }) =>
      kernels.splitQuery(filterAt, blocks, hashesAt, size, resultsAt),
    result: results,
  },
  {
    id: "split-add-unseen",
    title: "Split-block filter: query and insert in one pass",
    operation: "key",
    run: (own) => {
      emptied(own);
      return own.kernels.splitAddUnseen(
        own.filterAt,
        own.blocks,
        own.hashesAt,
        own.size,
        own.resultsAt,
      );
    },
    result: results,
  },
  populationRule(
    "population",
    "A filter per node: hash, query and insert of (node, message) pairs",
    ({ kernels, nodesAt, keysAt, resultsAt }, at, olderAt, blocks, count) =>
      kernels.populationAddUnseen(at, olderAt, blocks, nodesAt, keysAt, count, resultsAt),
  ),
  populationRule(
    "hashed",
    "A filter per node: query and insert of (node, hash) pairs",
    ({ kernels, nodesAt, keysAt, resultsAt }, at, olderAt, blocks, count) =>
      kernels.populationAddHashes(at, olderAt, blocks, nodesAt, keysAt, count, resultsAt, 0, 0),
  ),
  {
    id: "classic-insert",
    title: "Classic filter, six probes: insert",
    operation: "key",
    run: ({ kernels, filterAt, filterBytes, hashesAt, size }) =>
      kernels.classicInsert(filterAt, filterBytes * 8, PROBES, hashesAt, size),
    result: filter,
  },
  {
    id: "classic-query",
    title: "Classic filter, six probes: query",
    operation: "key",
    setUp: ({ kernels, filterAt, filterBytes, hashesAt, size }) =>
      kernels.classicInsert(filterAt, filterBytes * 8, PROBES, hashesAt, size / 2),
    run: ({ kernels, filterAt, filterBytes, hashesAt, size, resultsAt }) =>
      kernels.classicQuery(filterAt, filterBytes * 8, PROBES, hashesAt, size, resultsAt),
    result: results,
  },
  {
    id: "blocked-insert",
    title: "Blocked filter, six probes in a cache line: insert",
    operation: "key",
    run: ({ kernels, filterAt, blocks, hashesAt, size }) =>
      kernels.blockedInsert(filterAt, blocks >>> 1, BLOCK_SHIFT, PROBES, hashesAt, size),
    result: filter,
  },
  {
    id: "blocked-query",
    title: "Blocked filter, six probes in a cache line: query",
    operation: "key",
    setUp: ({ kernels, filterAt, blocks, hashesAt, size }) =>
      kernels.blockedInsert(filterAt, blocks >>> 1, BLOCK_SHIFT, PROBES, hashesAt, size / 2),
    run: ({ kernels, filterAt, blocks, hashesAt, size, resultsAt }) =>
      kernels.blockedQuery(filterAt, blocks >>> 1, BLOCK_SHIFT, PROBES, hashesAt, size, resultsAt),
    result: results,
  },
  {
    id: "rotating-add",
    title: "Two generations, split blocks: query both, insert into one",
    operation: "key",
    bytesPerKey: 4,
    run(own) {
      emptied(own);
      const { kernels, filterAt, filterBytes, hashesAt, size, resultsAt } = own;
      const half = filterBytes >>> 6;
      const otherAt = filterAt + half * 32;
      return kernels.rotatingAdd(filterAt, otherAt, half, hashesAt, size, size, resultsAt);
    },
    nextGeneration({ kernels, filterAt, filterBytes, hashesAt, size, resultsAt }) {
      const half = filterBytes >>> 6;
      const activeAt = filterAt + half * 32;
      return kernels.rotatingAdd(activeAt, filterAt, half, hashesAt, size, size / 2, resultsAt);
    },
    result: results,
  },
  {
    id: "union",
    title: "Union of two filters",
    operation: "byte",
    bytesPerKey: 4,
    setUp: ({ kernels, filterAt, filterBytes, hashesAt, size }) =>
      kernels.splitInsert(filterAt, filterBytes >>> 5, hashesAt, size),
    run: ({ kernels, filterAt, filterBytes }) => {
      const half = (filterBytes >>> 6) * 32;
      kernels.filterUnion(filterAt, filterAt + half, half);
    },
    result: filter,
    operations: ({ filterBytes }) => (filterBytes >>> 6) * 32,
  },
  {
    id: "hash-keys",
    title: "XXH64 of integer keys",
    operation: "key",
    run: ({ kernels, keysAt, size, hashesAt }) => kernels.hashKeys32(keysAt, size, hashesAt),
    result: ({ hashesAt, size }) => [hashesAt, size * 8],
  },
  {
    id: "ones",
    title: "Population count of a filter",
    operation: "byte",
    setUp: ({ kernels, filterAt, blocks, hashesAt, size }) =>
      kernels.splitInsert(filterAt, blocks, hashesAt, size),
    run: ({ space, kernels, filterAt, filterBytes, resultsAt }) => {
      space.u32[resultsAt / 4] = kernels.filterOnes(filterAt, filterBytes);
      space.u32[resultsAt / 4 + 1] = 0;
    },
    result: ({ resultsAt }) => [resultsAt, 8],
    operations: ({ filterBytes }) => filterBytes,
  },
];

export const bloomBenches: readonly KernelBench[] = RULES.map((rule) =>
  computeBench("bloom", "bloom.c", rule),
);
