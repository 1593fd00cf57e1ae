/**
 * The sampler of replica-sync on a complete network, with the engine's further draws: its peers are uniform, and
 * independent across slots, nodes, ticks, seeds and purposes. random-quality.slow.test.ts tests the words behind them.
 */
import { expect, it } from "vitest";
import * as CONTEXT from "../../assembly/runtime/layout/context.js";
import { Z_MAX, uniformZ } from "../../test/chi-square.js";
import { workspace } from "../../test/engine/workspace.js";
import { grid, span } from "../../test/random.js";

const LIST_MAX = 4096;
const K_MAX = 8;

interface Draw {
  readonly nodes: number;
  readonly senders: readonly number[];
  readonly k?: number;
  readonly seed?: number;
  readonly tick?: number;
  readonly purpose?: number;
}

function samplerOn(backend: "wasm" | "ts") {
  const space = workspace(backend);
  const { kernels } = space;
  const words = (count: number): number => space.allocate(space, 4 * count);
  const c = words(1024);
  const list = words(LIST_MAX + 4);
  const out = words(K_MAX * (LIST_MAX + 4));
  const scratch = words(4 * K_MAX);
  return ({ nodes, senders, k = 1, seed = 1, tick = 0, purpose = 0 }: Draw): number[] => {
    const context = space.u32.subarray(c / 4);
    context[CONTEXT.NODES] = nodes;
    context[CONTEXT.TICK] = tick;
    context[CONTEXT.FIRST_KEY] = kernels.threefry(seed, 10, 0, 0);
    context[CONTEXT.SECOND_KEY] = kernels.threefry(seed, 10, 0, 1);
    space.u32.set(senders, list / 4);
    kernels.samplePeersOf(c, list, senders.length, k, purpose, out, scratch, 0, 0);
    return [...space.u32.subarray(out / 4, out / 4 + k * senders.length)];
  };
}

const sample = samplerOn("wasm");

function deviateOf(cells: readonly number[], cellCount: number): number {
  const counts = new Uint32Array(cellCount);
  for (const cell of cells) counts[cell]!++;
  return Math.abs(uniformZ(counts));
}

it("gives a node the same distinct peers in every list, on both backends", () => {
  const onTs = samplerOn("ts");
  // With the largest cluster a quarter of all words is drawn again.
  for (const [nodes, k] of grid([9, 1000, 3 * 2 ** 30], [1, 3, K_MAX])) {
    const senders = span(0, 150).map((index) => (7 * index) % nodes);
    const alone = senders.map((node) => sample({ nodes, senders: [node], k }));
    for (const [index, peers] of alone.entries()) {
      expect(new Set([senders[index], ...peers]).size).toBe(k + 1);
      expect(Math.max(...peers)).toBeLessThan(nodes);
    }
    expect(sample({ nodes, senders, k })).toEqual(alone.flat());
    expect(onTs({ nodes, senders, k })).toEqual(alone.flat());
  }
});

it("makes all ordered choices of 3 peers equally likely, although nearly half need further draws", () => {
  const choices = span(1, 60_000).map((tick) => sample({ nodes: 7, senders: [2], k: 3, tick }));
  const counts = [...Map.groupBy(choices, String).values()].map(({ length }) => length);
  expect(counts).toHaveLength(6 * 5 * 4);
  expect(Math.abs(uniformZ(counts))).toBeLessThan(Z_MAX);
});

it("has no bias where a word cannot be divided evenly among the nodes", () => {
  // Without further draws, every third rank would have two words, and the others one.
  const draw = { nodes: 3 * 2 ** 30 + 1, senders: [0] };
  const rests = span(1, 3000).map((tick) => sample({ ...draw, tick })[0]! % 3);
  expect(deviateOf(rests, 3)).toBeLessThan(Z_MAX);
});

it("chooses each node of a cluster equally often", () => {
  const senders = span(0, LIST_MAX - 1);
  const peers = span(1, 10).flatMap((tick) => sample({ nodes: LIST_MAX, senders, k: 3, tick }));
  expect(deviateOf(peers, LIST_MAX)).toBeLessThan(Z_MAX);
});

const NODES = 2 ** 20;
const SENDERS = span(0, LIST_MAX - 1);

it.each<[string, (draw: Draw & { seed: number; tick: number }) => readonly number[]]>([
  ["its second peer", (draw) => sample({ ...draw, k: 2 }).filter((_, at) => at % 2 === 1)],
  ["the peer of its comparison", (draw) => sample({ ...draw, purpose: 1 })],
  ["the next node's", (draw) => sample({ ...draw, senders: SENDERS.map((node) => node + 1) })],
  ["its peer of the next tick", (draw) => sample({ ...draw, tick: draw.tick + 1 })],
  ["its peer of the next round", (draw) => sample({ ...draw, tick: draw.tick + 2 })],
  ["its peer with the next seed", (draw) => sample({ ...draw, seed: draw.seed + 1 })],
])("a node's peer is independent of %s", (_, other) => {
  const pairs = span(0, 7).flatMap((index) => {
    const draw = { nodes: NODES, senders: SENDERS, seed: 1 + 2 * index, tick: 4 * index };
    const others = other(draw);
    return sample(draw).map((peer, at) => [peer, others[at]!] as const);
  });
  const highBits = pairs.map(([a, b]) => ((a >>> 15) << 5) | (b >>> 15));
  const lowBits = pairs.map(([a, b]) => ((a & 31) << 5) | (b & 31));
  expect(deviateOf(highBits, 1024)).toBeLessThan(Z_MAX);
  expect(deviateOf(lowBits, 1024)).toBeLessThan(Z_MAX);
});
