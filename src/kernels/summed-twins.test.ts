/** The twins of summed Merkle trees write the same bytes, and agree with sums and comparisons that are made from scratch. */
import { expect, it } from "vitest";
import { onTwins, type Arena } from "../../test/engine/twins.js";
import { grid, span } from "../../test/random.js";
import { sum } from "../shared/statistics/sum.js";

const TREES = 16;
const SEED = 7;
const PAIRS = 11;

/** `mixed` of assembly/runtime/numbers/short-random.ts, with the key of the items. */
function itemHash(key: number, version: number): number {
  let h = Math.imul(key ^ SEED, 0x7feb352d);
  h = Math.imul(h ^ (h >>> 15) ^ Math.imul(version, 0x9e3779b1) ^ 0x27d4eb2f, 0x846ca68b);
  h = Math.imul(h ^ (h >>> 16), 0x7feb352d);
  return h ^ (h >>> 16);
}

type Shape = readonly [leafBits: number, fanoutBits: number, keysPerLeaf: number];

/** Does random writes, many of them to one key. `versions` has those of all keys, tree after tree. */
function writtenForest(a: Arena, [leafBits, fanoutBits, keysPerLeaf]: Shape, count: number) {
  const levels = [1];
  for (let bits = leafBits; bits > 0; bits -= fanoutBits) levels.splice(1, 0, 2 ** bits);
  const keys = keysPerLeaf << leafBits;
  const summed = keysPerLeaf === 1 ? levels.slice(0, -1) : levels;
  const sumWords = TREES * sum(summed);
  // Bare leaves follow the sums, so all versions may do so.
  const forest = a.zeros(4 * sumWords + 2 * TREES * keys);
  const form = a.put([leafBits, fanoutBits, keysPerLeaf, 0, TREES]);
  const items = a.words(count, () => a.below(a.oneOf([3, TREES * keys])));
  const written = a.words(count, () => a.oneOf([0, 1, 4096, 65_535]));
  const places = a.scratch(4 * count + 16);
  a.u32(places, count).set(items.map((item) => forest + 4 * sumWords + 2 * item));
  const leaves = a.put(items.map((item) => Math.floor(item / keysPerLeaf)));
  const lists = [leaves, a.put(items.map((item) => item % keys)), places, a.put(written)] as const;
  a.kernels.summedUpdate(forest, form, ...lists, count, SEED, a.scratch(8 * count + 32));
  const versions = new Uint16Array(TREES * keys);
  for (const [index, item] of items.entries()) versions[item] = written[index]!;
  return { forest, form, levels, summed, sumWords, keys, versions };
}

const SHAPES = grid([1, 2, 3, 4, 6, 7], [1, 4], [1, 3]);

it("each node is the sum of the items below it", () => {
  const digest = onTwins(grid(SHAPES, [0, 5, 300]), (a, [shape, count]) => {
    const { forest, summed, sumWords, keys, versions } = writtenForest(a, shape, count);
    const expected = summed.flatMap((nodes) => {
      const sums = new Uint32Array(TREES * nodes);
      for (const [item, version] of versions.entries())
        sums[Math.floor((item * nodes) / keys)]! +=
          itemHash(item % keys, version) - itemHash(item % keys, 0);
      return [...sums];
    });
    expect([...a.u32(forest, sumWords)]).toEqual(expected);
    const stored = a.u32(forest + 4 * sumWords, versions.length / 2);
    expect([...stored]).toEqual([...new Uint32Array(versions.buffer)]);
  });
  expect(digest).toMatchSnapshot();
});

it("a pair has the leaves whose versions differ, and compares the children of the nodes above them", () => {
  onTwins(grid(SHAPES, [6, 900]), (a, [shape, count]) => {
    const [leafBits, , keysPerLeaf] = shape;
    const { forest, form, levels, keys, versions } = writtenForest(a, shape, count);
    const [first, second] = [0, 1].map(() => a.words(PAIRS, () => a.below(TREES)));
    const expected = span(0, PAIRS - 1).map((pair) => {
      const differs = (key: number): boolean =>
        versions[first![pair]! * keys + key] !== versions[second![pair]! * keys + key];
      const differingKeys = span(0, keys - 1).filter(differs);
      return [...new Set(differingKeys.map((key) => Math.floor(key / keysPerLeaf)))];
    });
    const trees = [forest, form, a.put(first!), a.put(second!)] as const;
    const listBytes = 4 * ((PAIRS << leafBits) + 4);
    const pairs = a.noise(48);
    const compared = a.noise(48);
    const leaves = a.noise(listBytes);
    const differing = a.unlogged.summedDiffRoots(...trees, PAIRS, pairs);
    const listed = [...a.u32(pairs, differing)];
    expect(listed).toEqual([...expected.keys()].filter((pair) => expected[pair]!.length > 0));
    const scratch = a.scratch(2048 + listBytes);
    const found = a.unlogged.summedDiffPairs(...trees, pairs, differing, compared, leaves, scratch);
    expect([...a.u32(leaves, found)]).toEqual(
      expected.flatMap((each, pair) => each.map((leaf) => (pair << leafBits) + leaf)),
    );
    for (const pair of listed) {
      const children = levels.slice(1).map((nodes, above) => {
        const parents = new Set(expected[pair]!.map((leaf) => (leaf * levels[above]!) >> leafBits));
        return (parents.size * nodes) / levels[above]!;
      });
      expect(a.u32(compared, PAIRS)[pair]).toBe(1 + sum(children));
    }
  });
});
