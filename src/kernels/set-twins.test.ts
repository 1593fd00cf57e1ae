/** The twins of hashes, Merkle trees, IBLTs and finite fields write the same bytes, also for damaged tables. */
import { crc32 } from "node:zlib";
import { expect, it } from "vitest";
import { grid, span } from "../../test/random.js";
import { constantOfTwins, onTwins, type Arena } from "../../test/engine/twins.js";
import { sum } from "../shared/statistics/sum.js";

const ONES = 0xffffffff;

it("digests", () => {
  const digest = onTwins([0, 16, 32, 80], (a, bytes) => {
    for (const state of [a.zeros(16), a.noise(16), a.noise(16)]) {
      a.kernels.digestRange(a.noise(bytes), bytes, state);
      a.kernels.digestFinish(state);
    }
  });
  expect(digest).toMatchSnapshot();
});

it("digests at each alignment of a word", () => {
  const digests = onTwins([0, 4, 8, 12], (a, offset) => {
    a.kernels.digestRange(a.noise(64) + offset, 48, a.zeros(16));
  });
  expect(digests).toMatch(/^4 calls/);
});

it("XXH64 of each length at each alignment", () => {
  const digest = onTwins([...span(0, 72), 1024, 1056, 2100], (a, bytes) => {
    const at = a.noise(bytes + 3);
    for (const offset of span(0, 3)) {
      a.kernels.xxh64(at + offset, bytes, a.word(), a.word());
      a.kernels.xxh64High();
    }
  });
  expect(digest).toMatchSnapshot();
});

it("XXH64 of words and of pieces", () => {
  const digest = onTwins(span(0, 15), (a, rest) => {
    const word = (): number => a.oneOf([0, ONES, a.word(), a.word()]);
    a.kernels.xxh64Of8(word(), word(), word(), word());
    a.kernels.xxh64High();
    a.kernels.xxh64Of16(word(), word(), word(), word());
    a.kernels.xxh64High();
    const state = a.zeros(32);
    const bytes = a.noise(64);
    // A sum with a lane of 0 has no carry.
    a.kernels.xxh64Absorb(state, bytes, 32);
    a.kernels.xxh64Start(state, word(), word());
    a.kernels.xxh64Absorb(state, bytes, 64);
    a.kernels.xxh64End(state, bytes, rest, 64 + rest);
    a.kernels.xxh64High();
  });
  expect(digest).toMatchSnapshot();
});

/** The form of a forest with room for `trees`, and the words of all nodes of one tree. */
function treeOf(a: Arena, leafBits: number, fanoutBits: number, width = 0, trees = 1) {
  let nodes = 1;
  for (let bits = leafBits; bits > 0; bits -= fanoutBits) nodes += 2 ** bits;
  const form = [leafBits, fanoutBits, width % 2 ** 32, Math.floor(width / 2 ** 32), trees];
  return [a.put(form), 2 * nodes] as const;
}

it("Merkle trees: the words of a form", () => {
  expect(constantOfTwins("FORM_WORDS")).toEqual([5, 5]);
});

it("Merkle trees: building and updating", () => {
  const cases = grid([1, 2, 3, 4, 5, 9], [1, 4], [0, 1, 3, 2 ** 33 + 5]);
  const digest = onTwins(cases, (a, [leafBits, fanoutBits, width]) => {
    const [form, words] = treeOf(a, leafBits, fanoutBits, width);
    const count = a.oneOf([1, 5, 256, 257, 514]);
    const range = width === 0 ? 2n ** 64n : BigInt(width * 2 ** leafBits);
    const keys = a.put(a.longs(count).map((key) => key % range));
    // A version with all bits set means "no item". One such word is not enough.
    const versions = (): number => a.put(a.words(2 * count, () => a.oneOf([ONES, a.word()])));
    const trees = a.zeros(4 * words);
    const scratch = a.scratch(1024);
    const nodes = a.put(a.words(count, () => a.oneOf([0, 1, 15])));
    a.kernels.merkleLeaf(form, a.u32(keys, 2)[0]!, a.u32(keys, 2)[1]!);
    a.kernels.merkleAddItems(trees, form, keys, versions(), count);
    a.kernels.merkleHashLevels(trees, form);
    a.kernels.merkleUpdate(trees, form, 0, keys, versions(), versions(), count, scratch);
    const [forestForm] = treeOf(a, leafBits, fanoutBits, width, 16);
    const forest = a.noise(16 * 4 * words);
    a.kernels.merkleUpdate(forest, forestForm, nodes, keys, versions(), versions(), count, scratch);
  });
  expect(digest).toMatchSnapshot();
});

it("Merkle trees: leaves of one item need no old versions", () => {
  const digest = onTwins(grid([2, 6, 9], [1, 4], [3, 300]), (a, [leafBits, fanoutBits, count]) => {
    const [form, words] = treeOf(a, leafBits, fanoutBits, 1, 16);
    const keys = a.put(span(0, count - 1).flatMap((i) => [(i >>> 4) % 2 ** leafBits, 0]));
    const nodes = a.put(span(0, count - 1).map((i) => i % 16));
    const versions = (): number => a.put(a.words(2 * count, () => a.oneOf([ONES, a.word()])));
    const earlier = versions();
    const later = versions();
    const none = a.put(a.words(2 * count, () => ONES));
    const replaced = a.zeros(16 * 4 * words);
    const added = a.zeros(16 * 4 * words);
    const scratch = a.scratch(1024);
    const distinct = Math.min(count, 16 * 2 ** leafBits);
    a.kernels.merkleUpdate(replaced, form, nodes, keys, 0, earlier, distinct, scratch);
    a.kernels.merkleUpdate(replaced, form, nodes, keys, 0, later, distinct, scratch);
    a.kernels.merkleUpdate(added, form, nodes, keys, none, later, distinct, scratch);
    expect(crc32(a.u32(replaced, 16 * words))).toBe(crc32(a.u32(added, 16 * words)));
  });
  expect(digest).toMatchSnapshot();
});

it("Merkle forests: the pairs whose roots differ", () => {
  onTwins([...span(0, 9), 130], (a, count) => {
    const [form] = treeOf(a, 2, 1, 0, 16);
    const roots = span(0, 15).map(() => [a.below(2), a.below(2)]);
    const first = a.words(count, () => a.below(16));
    const second = a.words(count, () => a.below(16));
    const pairs = a.scratch(4 * count);
    const given = [a.put(roots.flat()), form, a.put(first), a.put(second), count, pairs] as const;
    const differing = a.unlogged.merkleDiffRoots(...given);
    expect([...a.u32(pairs, differing)]).toEqual(
      [...first.keys()].filter((i) => roots[first[i]!]!.join() !== roots[second[i]!]!.join()),
    );
    // Nothing is written behind the list.
    a.kernels.merkleDiffRoots(...given);
  });
});

it("Merkle trees: removing an item whose hash has a low word of 0", () => {
  const digest = onTwins([0], (a) => {
    const [form, words] = treeOf(a, 1, 1);
    const key = a.put([1, 0]);
    const old = a.put([0x58c11036, 0x6f41242a]);
    const none = a.put([ONES, ONES]);
    expect(a.kernels.xxh64Of16(1, 0, 0x58c11036, 0x6f41242a)).toBe(0);
    a.kernels.merkleUpdate(a.noise(4 * words), form, 0, key, old, none, 1, a.scratch(512));
  });
  expect(digest).toMatchSnapshot();
});

it("Merkle trees: comparing hashes that differ in one bit", () => {
  const digest = onTwins(grid(span(1, 9), [1, 4]), (a, [leafBits, fanoutBits]) => {
    const [form, words] = treeOf(a, leafBits, fanoutBits);
    const tree = a.words(words);
    const flipped = (eighths: number): number[] =>
      [...tree].map((word) => word ^ (a.below(8) < eighths ? 1 << a.below(32) : 0));
    const trees = a.put([0, 0, 3, 5, 6, 8].flatMap(flipped));
    const list = a.noise(4 << leafBits);
    const counts = a.noise(40);
    for (const other of span(1, 5)) {
      a.kernels.merkleDiff(trees, trees + other * 4 * words, form, list, counts);
    }
  });
  expect(digest).toMatchSnapshot();
});

it("Merkle forests: a pair has the differing leaves and the compared hashes of its two single trees", () => {
  const digest = onTwins(grid([1, 2, 3, 4, 5, 6, 7, 9], [1, 4]), (a, [leafBits, fanoutBits]) => {
    const [form, words] = treeOf(a, leafBits, fanoutBits, 0, 16);
    const base = a.words(words);
    const trees = [0, 0, 3, 5, 6, 8].map((eighths) =>
      [...base].map((word) => word ^ (a.below(8) < eighths ? 1 << a.below(32) : 0)),
    );
    const levelNodes = [1];
    for (let bits = leafBits; bits > 0; bits -= fanoutBits) levelNodes.splice(1, 0, 2 ** bits);
    const forest = a.noise(16 * 4 * words);
    let offset = 0;
    for (const nodes of levelNodes) {
      const level = trees.flatMap((tree) => tree.slice(offset, offset + 2 * nodes));
      a.u32(forest + 16 * 4 * offset, level.length).set(level);
      offset += 2 * nodes;
    }
    const first = [0, 2, 0, 4, 1, 3];
    const second = [1, 0, 3, 0, 5, 2];
    const sides = [a.put(first), a.put(second)] as const;
    const listBytes = 4 * (6 * 2 ** leafBits + 4);
    const pairs = a.noise(24);
    const compared = a.put([1, 1, 1, 1, 1, 1]);
    const leaves = a.zeros(listBytes);
    const scratch = a.scratch(2048 + listBytes);
    const differing = a.unlogged.merkleDiffRoots(forest, form, ...sides, 6, pairs);
    a.u32(pairs, 6).fill(0, differing);
    const given = [forest, form, ...sides, pairs, differing, compared] as const;
    const found = a.unlogged.merkleDiffPairs(...given, leaves, scratch, 0);
    const listed = [...a.u32(leaves, found)];
    if (leafBits <= 6) {
      const hashes = [...a.u32(compared, 6)];
      const masks = a.scratch(48);
      a.u32(masks, 12).fill(0);
      a.unlogged.merkleDiffPairs(...given, a.scratch(listBytes), scratch, masks);
      const marked = span(0, 6 * 64 - 1)
        .filter((bit) => (a.u32(masks, 12)[bit >>> 5]! >>> bit) & 1)
        .map((bit) => ((bit >>> 6) << leafBits) + (bit & 63));
      expect(marked).toEqual(listed);
      expect([...a.u32(compared, 6)]).toEqual(hashes);
    }
    // The twins leave different words behind the list.
    a.u32(leaves, listBytes / 4).fill(0, found);

    const list = a.scratch(4 << leafBits);
    const counts = a.zeros(40);
    for (const [pair, tree] of first.entries()) {
      const both = [a.put(trees[tree]!), a.put(trees[second[pair]!]!)] as const;
      const expected = [...a.u32(list, a.unlogged.merkleDiff(...both, form, list, counts))];
      const own = listed.filter((entry) => entry >>> leafBits === pair);
      expect(own).toEqual(expected.map((leaf) => (pair << leafBits) + leaf));
      const children = levelNodes
        .slice(1)
        .map((nodes, level) => (a.u32(counts, 10)[level]! * nodes) / levelNodes[level]!);
      expect(a.u32(compared, 6)[pair]).toBe(1 + sum(children));
    }
    a.kernels.merkleDiffRoots(forest, form, ...sides, 0, pairs);
  });
  expect(digest).toMatchSnapshot();
});

function peel(a: Arena, table: number, partCells: number, hashes: number, seed: number): number {
  const cells = partCells * hashes;
  const out = a.noise(16 * cells);
  const stack = a.noise(4 * hashes * cells);
  const found = a.kernels.ibltPeel(table, partCells, hashes, seed, out, stack);
  a.kernels.ibltOccupied(table, cells);
  return found;
}

it("IBLTs that can and cannot be decoded", () => {
  const digest = onTwins(grid([0, 1, 9, 20, 40], [2, 3, 5]), (a, [count, hashes]) => {
    const seed = a.word();
    const cells = 13 * hashes;
    const table = a.zeros(16 * cells);
    const other = a.zeros(16 * cells);
    const ids = a.noise(8 * (count + 4));
    a.kernels.ibltAdd(table, 13, hashes, seed, ids, count, 1);
    a.kernels.ibltAdd(other, 13, hashes, seed, ids + 8 * (count >> 1), count >> 1, 1);
    a.kernels.ibltAdd(other, 13, hashes, seed, a.noise(8 * count), count >> 2, 1);
    a.kernels.ibltAdd(table, 13, hashes, seed, a.noise(8 * count), count >> 2, -1);
    a.kernels.ibltSubtract(table, other, cells);
    peel(a, table, 13, hashes, seed);
  });
  expect(digest).toMatchSnapshot();
});

it("damaged IBLTs", () => {
  const digest = onTwins([2, 3, 4], (a, hashes) => {
    const withOneId = (): [number, Uint32Array] => {
      const table = a.zeros(16 * 5 * hashes);
      a.kernels.ibltAdd(table, 5, hashes, 9, a.noise(8), 1, 1);
      return [table, a.u32(table, 4 * 5 * hashes)];
    };
    // An id in only one of its cells is found again and again. The output must not overflow.
    const [endless, cut] = withOneId();
    cut.fill(0, 4 * 5);
    expect(peel(a, endless, 5, hashes, 9)).toBe(5 * hashes);
    // An id in a wrong cell is not found.
    const [moved, words] = withOneId();
    words.set([...words.subarray(4, 20), ...words.subarray(0, 4)]);
    words.fill(0, 20);
    expect(peel(a, moved, 5, hashes, 9)).toBe(0);
    const single = span(0, 3).flatMap((word) => span(0, 3).map((i) => Number(i === word)));
    expect(a.kernels.ibltOccupied(a.put([...single, 0, 0, 0, 0]), 5)).toBe(4);
  });
  expect(digest).toMatchSnapshot();
});

it("rateless IBLTs, decoded in pieces", () => {
  const digest = onTwins(grid([0, 1, 7, 30], [0, 1, 12], [1, 5, 90]), (a, [more, fewer, piece]) => {
    const { ratelessPrepare, ratelessEncode, ratelessDecode } = a.kernels;
    const seed = a.word();
    const count = more + fewer;
    const sources = a.noise(24 * count);
    const cells = a.zeros(16 * 90);
    const found = a.zeros(8);
    const plus = a.noise(24 * 90);
    const minus = a.noise(24 * 90);
    const stack = a.noise(4 * 90);
    ratelessPrepare(sources, a.noise(8 * count), count, seed);
    for (let from = 0, needed = 0; from < 90 && needed === 0; from += piece) {
      const symbols = [cells + 16 * from, from, from + piece] as const;
      ratelessEncode(...symbols, sources, more, 1);
      ratelessEncode(...symbols, sources + 24 * more, fewer, -1);
      ratelessEncode(...symbols, plus, a.u32(found, 2)[0]!, -1);
      ratelessEncode(...symbols, minus, a.u32(found, 2)[1]!, 1);
      needed = ratelessDecode(cells, from, from + piece, plus, minus, found, stack, seed);
    }
    expect([...a.u32(found, 2)]).toEqual([more, fewer]);
  });
  expect(digest).toMatchSnapshot();
});

it("rateless IBLTs: the longest and the shortest skips", () => {
  // The inverse of the generator's multiplier modulo 2^64, by Newton's method.
  const multiplier = 0xda942042e4dd58b5n;
  const inverse = span(1, 6).reduce((x) => BigInt.asUintN(64, x * (2n - multiplier * x)), 1n);
  const states = [0n, 1n, 3n, 8n, 1000n, 2n ** 32n, 2n ** 33n + 7n, 2n ** 62n, 2n ** 64n - 1n];
  const digest = onTwins(grid(states, [0, 5]), (a, [next, start]) => {
    const source = a.put(BigUint64Array.of(77n, next * inverse, BigInt(start) + (9n << 32n)));
    a.kernels.ratelessEncode(a.noise(16), start, start + 1, source, 1, 1);
  });
  expect(digest).toMatchSnapshot();
});

it("damaged rateless IBLTs", () => {
  const digest = onTwins(span(0, 3), (a, word) => {
    const decode = (cells: number, found: number[]): number => {
      const lists = [a.noise(48), a.noise(48), a.put(found), a.noise(8)] as const;
      return a.kernels.ratelessDecode(cells, 0, 2, ...lists, 3);
    };
    // Symbol 0 is not empty while any of its words is set.
    expect(decode(a.put(span(0, 7).map((i) => (i === word ? 2 : 0))), [0, 0])).toBe(0);
    // A full list gets no more ids.
    const source = a.noise(24);
    const cells = a.zeros(32);
    a.kernels.ratelessPrepare(source, a.noise(8), 1, 3);
    a.kernels.ratelessEncode(cells, 0, 2, source, 1, 1);
    expect(decode(cells, [2, 0])).toBe(0);
  });
  expect(digest).toMatchSnapshot();
});

it("finite fields", () => {
  const digest = onTwins(grid([12, 32, 64], [0, 1, 2, 7]), (a, [bits, count]) => {
    const mask = 2n ** BigInt(bits) - 1n;
    const masked = (values: BigUint64Array): number => a.put(values.map((each) => each & mask));
    const elements = (length: number): number => masked(a.longs(length));
    // With 12 bits the unused part of a table must be 0.
    const table = (): number => (bits === 12 ? a.zeros(2048) : a.noise(2048));
    const times = table();
    const square = table();
    const out = a.noise(8 * count + 8);
    const special = BigUint64Array.of(1n, 0n, 2n ** 32n, 2n ** 32n + 1n, mask);
    a.kernels.gfTimesTable(times, elements(1), bits);
    a.kernels.gfSquareTable(square, bits);
    a.kernels.gfMap(out, elements(count), count, times);
    a.kernels.gfMapAdd(out, elements(count), count, square);
    a.kernels.gfMap(a.noise(40), masked(special), 5, times);
    a.kernels.gfDot(out, elements(count), elements(count + 1) + 8 * count, count, bits);
    a.kernels.gfInvert(out, elements(1), bits, square);
    for (const leading of special) {
      const polynomial = masked(BigUint64Array.of(...a.longs(count + 2), leading));
      a.kernels.gfDivide(polynomial, count + 3, elements(3), 3, bits, times);
    }
    a.kernels.gfSyndromes(elements(4), 4, elements(count), count, bits, times, square, out);
  });
  expect(digest).toMatchSnapshot();
});
