/** The twins of all kernels with random numbers write the same bytes, also where a word is rejected and sampled again. */
import { expect, it } from "vitest";
import { grid, span } from "../../test/random.js";
import { constantOfTwins, onTwins, type Arena } from "../../test/engine/twins.js";
import { workspace } from "../../test/engine/workspace.js";

const NO_PEER = 0xffffffff;
const STRIP = 128;
/** A quarter of all words is rejected at this bound, and another quarter is exactly at the limit. */
const AWKWARD = 3 * 2 ** 30;
/** Purposes of the streams of a strip. */
const STREAM = 0x80000000;
const MEMBER = 0xa0000000;

it("words and bounded integers", () => {
  const digest = onTwins([1, 2, 7, 2 ** 21, 2 ** 21 + 1, AWKWARD, 2 ** 32 - 1], (a, bound) => {
    a.kernels.rejectBelow(bound);
    a.kernels.threefry(a.word(), a.word(), a.word(), a.word());
    a.kernels.threefrySecond();
    for (const node of span(0, 40)) a.kernels.drawBelow(a.word(), 0x70000003, 9, node, bound);
    const count = 4 * a.below(5);
    a.kernels.rawWords(a.noise(4 * count), count, a.word(), a.word(), a.word(), a.below(2 ** 29));
    a.kernels.rawBlock(a.noise(4096), a.word(), a.word(), a.word(), a.below(2 ** 29));
  });
  expect(digest).toMatchSnapshot();
});

it("short words", () => {
  const digest = onTwins(span(0, 9), (a, count) => {
    const out = a.noise(4 * count, 4 * (-count & 3));
    a.kernels.mixWords(out, a.noise(48), a.noise(48), count, a.word(), a.word());
  });
  expect(digest).toMatchSnapshot();
});

it("blocks of distinct peers", () => {
  const digest = onTwins(grid([5, 1500, AWKWARD + 1, 4e9 + 1], [0, 1, 2 ** 20]), (a, each) => {
    const [nodes, block] = each;
    const at = a.noise(4 * 4096);
    const seed = a.word();
    for (const slot of span(0, 3))
      a.kernels.peerBlock(at + 4096 * slot, nodes, seed, slot, 6, block);
  });
  expect(digest).toMatchSnapshot();
});

it("permutations", () => {
  const sizes = [1, 2, 5, 63, 64, 65, 81, 82, 1000, 65_537, AWKWARD, 2 ** 32 - 1];
  const digest = onTwins(sizes, (a, size) => {
    for (const count of [1, 2, 3, 4, 81].map((wanted) => Math.min(wanted, size))) {
      const keys = [size, a.word(), a.word()] as const;
      const out = a.noise(4 * count, 4 * (-count & 3));
      a.kernels.permuteRun(out, a.below(size - count + 1), count, ...keys);
      for (let times = 0; times < count; times += 4) {
        a.kernels.permute(a.below(size), ...keys);
        a.kernels.permuteInverse(a.below(size), ...keys);
      }
    }
    a.kernels.orderedPeers(a.noise(280), 1, 70, size, a.word(), a.word(), a.below(size));
  });
  expect(digest).toMatchSnapshot();
});

/** Offsets and targets of a graph with these degrees. Targets are random words. */
function graphOf(a: Arena, degrees: Iterable<number>): [offsets: number, targets: number] {
  const offsets = [0];
  for (const degree of degrees) offsets.push(offsets.at(-1)! + degree);
  return [a.put(offsets), a.noise(4 * offsets.at(-1)!)];
}

it("ordered neighbours", () => {
  const digest = onTwins([0, 1, 29, 2 ** 32 - 1], (a, index) => {
    const graph = graphOf(a, [4, 3, 0, 1, 2, 70, 9, 5]);
    a.kernels.orderedNeighbours(a.noise(24), 1, 6, ...graph, a.word(), index, NO_PEER);
  });
  expect(digest).toMatchSnapshot();
});

it("the largest number of peers", () => {
  expect(constantOfTwins("SLOTS_MAX")).toEqual([256, 256]);
});

it("uniform peers", () => {
  const cases = grid([6, 400, AWKWARD, AWKWARD + 1], [1, 2, 6], [0, 1], [0, 2]);
  const digest = onTwins(cases, (a, [bound, k, distinct, strip]) => {
    const out = a.noise(2 * 4 * STRIP * k);
    const scratch = a.scratch(8 * STRIP * k);
    a.kernels.uniformPeers(out, strip, 2, bound, k, distinct, a.word(), a.word(), scratch);
  });
  expect(digest).toMatchSnapshot();
});

it("hashed peers, up to the node that needs further draws", () => {
  const cases = grid([0, 1, 4, 7, 150], [6, 1000, AWKWARD], [1, 3, 6]);
  const digest = onTwins(cases, (a, [count, bound, k]) => {
    const nodes = a.put(a.words(count, () => a.below(bound + 1)));
    const out = a.scratch(4 * k * (count + 3));
    const keys = [a.word(), a.word(), 0x70000000] as const;
    const given = [out, nodes, count, bound, k, ...keys, a.scratch(16 * k)] as const;
    // The twins leave different words from that node on, so only a copy of those before it is compared.
    a.put([...a.u32(out, k * a.unlogged.hashedPeers(...given))]);
    a.kernels.hashedPeers(...given);
  });
  expect(digest).toMatchSnapshot();
});

it.each(["wasm", "ts"] as const)(
  "a single node gets its row of the uniform peers on %s",
  (backend) => {
    const space = workspace(backend);
    const owner = {};
    const nodes = span(2 * STRIP, 6 * STRIP - 1);
    const [all, one, scratch] = [1, 2, 3].map(() => space.allocate(owner, 24 * nodes.length));
    for (const [bound, k] of grid([6, 1000, AWKWARD], [1, 2, 3, 6])) {
      space.kernels.uniformPeers(all!, 2, 4, bound, k, 1, 7, 9, scratch!);
      const row = (first: number) => [...space.u32.subarray(first, first + k)];
      for (const node of nodes.filter((each) => each % 7 === 0)) {
        space.kernels.uniformPeersOf(one!, node, bound, k, 7, 9, scratch!);
        expect(row(one! / 4)).toEqual(row(all! / 4 + (node - 2 * STRIP) * k));
      }
    }
    space.release(owner);
  },
);

it.each(["wasm", "ts"] as const)(
  "a product that a double rounds up gives the exact peer on %s",
  (backend) => {
    const space = workspace(backend);
    const owner = {};
    const bound = 4_000_000_007;
    const out = space.allocate(owner, 8192);
    const exact = (word: number): number => Number((BigInt(word) * BigInt(bound)) >> 32n);
    // A search found these seeds. The node at each index has this word, and is skipped.
    space.kernels.uniformPeers(out, 0, 1, bound, 1, 1, 60_097, 0, out + 4096);
    expect(space.u32[out / 4 + 112]).toBe(exact(2_744_686_284) + 1);
    space.kernels.peerBlock(out, bound + 1, 5963, 0, 0, 0);
    expect(space.u32[out / 4 + 286]).toBe(exact(1_586_939_012) + 1);
    space.release(owner);
  },
);

it("peers among neighbours", () => {
  const digest = onTwins(grid([1, 2, 6], [0, 1], [0, 1]), (a, [k, distinct, strip]) => {
    const degrees = a.words(300, () => a.below(9));
    const out = a.noise(2 * 4 * STRIP * k);
    const scratch = a.noise(4 * k * (STRIP + 2));
    const key = [k, distinct, a.word(), a.word(), scratch] as const;
    a.kernels.neighbourPeers(out, strip, 2, 300, ...graphOf(a, degrees), ...key);
  });
  expect(digest).toMatchSnapshot();
});

it.each(["wasm", "ts"] as const)(
  "listed nodes get their rows of the neighbours on %s",
  (backend) => {
    const space = workspace(backend);
    const owner = {};
    const nodes = span(0, 3 * STRIP - 5);
    const allocate = (): number => space.allocate(owner, 32 * nodes.length);
    const all = allocate();
    const some = allocate();
    const list = allocate();
    const scratch = allocate();
    const graph = [allocate(), allocate()] as const;
    const offsets = [0];
    for (const node of nodes) offsets.push(offsets.at(-1)! + (node % 9));
    space.u32.set(offsets, graph[0] / 4);
    space.u32.set(span(1, offsets.at(-1)!), graph[1] / 4);
    for (const [k, step] of grid([1, 2, 6], [1, 4, 7, 300, 999])) {
      const listed = nodes.filter((node) => node % step === step - 1);
      space.u32.set(listed, list / 4);
      space.kernels.neighbourPeers(all, 0, 3, nodes.length, ...graph, k, 1, 7, 9, scratch);
      space.kernels.neighbourPeersOf(some, list, listed.length, ...graph, k, 7, 9, scratch);
      const words = (first: number, count: number) => [...space.u32.subarray(first, first + count)];
      expect(words(some / 4, listed.length * k)).toEqual(
        listed.flatMap((node) => words(all / 4 + node * k, k)),
      );
    }
    space.release(owner);
  },
);

it("ranks without the excluded ranks", () => {
  const digest = onTwins(grid([1, 2, 6], [0, 1], [0, 1, 2, 7]), (a, [k, distinct, excluded]) => {
    const list = a.put([1, 2, 3, 6, 8, 9, 12].slice(0, excluded));
    for (const node of span(0, 5)) {
      const key = [a.word(), a.word(), a.noise(8 * k)] as const;
      a.kernels.ranksExcept(a.noise(4 * k), node, 6, k, distinct, list, excluded, ...key);
    }
  });
  expect(digest).toMatchSnapshot();
});

/** An alias table for each `columns` weights. */
function tablesOf(a: Arena, weights: ArrayLike<number>, columns = weights.length): number {
  const at = a.put(Float64Array.from(weights));
  const tables = a.noise(8 * weights.length);
  const scratch = a.noise(4 * columns);
  for (let first = 0; first < 8 * weights.length; first += 8 * columns) {
    a.kernels.aliasBuild(at + first, tables + first, columns, scratch);
  }
  return tables;
}

it("alias tables, with items that fill exactly one column", () => {
  // The mean of each list is 2, so all shares are exact.
  const exact = grid(span(0, 4), span(0, 4), span(0, 3), span(0, 3))
    .map((some) => [...some, 10 - some.reduce((sum, weight) => sum + weight)])
    .filter((weights) => weights[4]! >= 0);
  const inexact = [[0.3], span(1, 49).map(() => 0.1), span(1, 40).map((i) => 1 / ((i * 7) % 41))];
  // Rounding makes each of these shares smaller than a column.
  const allLight = [0.1, 0.1, 0.1];
  const digest = onTwins([...exact, ...inexact, allLight], (a, weights) => {
    const table = tablesOf(a, weights);
    const column = a.below(weights.length);
    const threshold = a.u32(table, 2 * weights.length)[2 * column]!;
    for (const word of [threshold - 1, threshold]) a.kernels.aliasItem(table, column, word >>> 0);
  });
  expect(digest).toMatchSnapshot();
});

it("weighted peers of nodes, of a ring and of a torus", () => {
  const cases = grid([12, 256, 300], ["nodes", "ring", "torus"], [1, 2, 4], [0, 1]);
  const digest = onTwins(cases, (a, [nodes, form, k, distinct]) => {
    const width = { nodes: 0, ring: nodes, torus: 4 }[form];
    const columns = width === 0 ? nodes : nodes - 1;
    const weights = a.words(columns, () => 1 + a.below(9));
    const distribution = [nodes, tablesOf(a, weights), columns, width, k, distinct] as const;
    const from = nodes === 300 ? STRIP : 0;
    const strips = nodes === 12 ? 1 : 2;
    const out = a.noise(strips * 4 * STRIP * k);
    const scratch = a.scratch(8 * STRIP);
    a.kernels.weightedPeers(out, from, nodes, ...distribution, a.word(), a.word(), scratch);
    const excluded = a.put([0, 1, 4, 7, 8, 11]);
    for (const node of [2, 4, 11]) {
      a.kernels.weightedPeersExcept(out, node, ...distribution, excluded, 6, a.word(), a.word());
    }
  });
  expect(digest).toMatchSnapshot();
});

/** Groups, starts, members, tables and the number of groups, for nodes in these groups. */
function groupsOf(a: Arena, ofNodes: readonly number[], groups: number, weights: number[]) {
  const padded = a.words(Math.ceil(ofNodes.length / STRIP) * STRIP, (node) => ofNodes[node] ?? 0);
  const members = [...ofNodes.keys()].sort((one, other) => ofNodes[one]! - ofNodes[other]!);
  const starts = new Uint32Array(groups + 1);
  for (const group of ofNodes) starts[group + 1]!++;
  for (let group = 0; group < groups; group++) starts[group + 1]! += starts[group]!;
  const lists = [a.put(padded), a.put(starts), a.put([...members, 0])] as const;
  return [...lists, tablesOf(a, weights, groups), groups] as const;
}

it("peers by group", () => {
  const digest = onTwins(grid([12, 256, 300], [1, 2, 4], [0, 1]), (a, [nodes, k, distinct]) => {
    const ofNodes = span(1, nodes).map((node) => (node * 5) % 3);
    const distribution = [
      ...groupsOf(a, ofNodes, 3, [5, 1, 2, 0, 3, 1, 2, 2, 7]),
      k,
      distinct,
    ] as const;
    const from = nodes === 300 ? STRIP : 0;
    const strips = nodes === 12 ? 1 : 2;
    const out = a.noise(strips * 4 * STRIP * k);
    const scratch = a.scratch(16 * STRIP);
    a.kernels.groupPeers(out, from, nodes, ...distribution, a.word(), a.word(), scratch);
    const excluded = a.put([0, 4, 7, 11]);
    for (const node of span(0, 11)) {
      a.kernels.groupPeersExcept(out, node, ...distribution, excluded, 4, a.word(), a.word());
    }
  });
  expect(digest).toMatchSnapshot();
});

interface Rare {
  readonly seed: number;
  readonly node: number;
  readonly bound: number;
}

/**
 * Random words at tick 0 of strip 1 whose product has a low word below a small bound: one in a million. Such a word is
 * rejected, or needs a division to be accepted. The list has both kinds for each lane of a vector.
 */
function rareSamples(purpose: number): Rare[] {
  const space = workspace("wasm");
  const found = new Map<string, Rare>();
  const at = space.allocate(found, 4 * STRIP);
  for (let seed = 0; found.size < 8 && seed < 1000; seed++) {
    space.kernels.rawWords(at, STRIP, seed, purpose, 0, 1);
    space.u32.subarray(at / 4, at / 4 + STRIP).forEach((word, place) => {
      for (let bound = 3000; bound < 5000; bound++) {
        const low = Math.imul(word, bound) >>> 0;
        if (low >= bound) continue;
        found.set(`${place % 4} ${low < 2 ** 32 % bound}`, { seed, node: STRIP + place, bound });
      }
    });
  }
  space.release(found);
  expect(found.size).toBe(8);
  return [...found.values()];
}

it("rare samples of a neighbour, a column and a group", () => {
  const digest = onTwins(rareSamples(STREAM), (a, { seed, node, bound }) => {
    const out = a.noise(4 * STRIP);
    const scratch = a.scratch(16 * STRIP);
    const key = [1, 1, seed, 0, scratch] as const;
    const degrees = a.words(256, (each) => (each === node ? bound : 2));
    a.kernels.neighbourPeers(out, 1, 1, 256, ...graphOf(a, degrees), ...key);
    const weights = span(1, bound).map((item) => 1 + (item % 3));
    a.kernels.weightedPeers(out, STRIP, 256, bound, tablesOf(a, weights), bound, 0, ...key);
    // All nodes of the first two strips are in group 0, so only its table is needed.
    const ofNodes = span(0, 254 + bound).map((each) => Math.max(0, each - 255));
    a.kernels.groupPeers(out, STRIP, 256, ...groupsOf(a, ofNodes, bound, weights), ...key);
  });
  expect(digest).toMatchSnapshot();
});

it("rare samples of a member, in the own group and in another group", () => {
  const digest = onTwins(grid(rareSamples(MEMBER), [0, 1]), (a, [{ seed, bound }, own]) => {
    // All nodes sample from group 1. A node does not count in its own group.
    const ofNodes = span(1, own === 1 ? bound + 1 : bound + 256).map((n) => (n > 256 ? 1 : own));
    const distribution = groupsOf(a, ofNodes, 2, [0, 1, 0, 1]);
    const out = a.noise(4 * STRIP);
    const scratch = a.scratch(16 * STRIP);
    a.kernels.groupPeers(out, STRIP, 256, ...distribution, 1, 1, seed, 0, scratch);
  });
  expect(digest).toMatchSnapshot();
});
