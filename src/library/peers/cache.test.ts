/** `peer` and `peers` cache a node, a strip or a round. In any order of calls, they give the rows of `round`. */
import { describe, expect, it } from "vitest";
import { grid, span } from "../../../test/random.js";
import { workspace } from "../../kernels/backend/workspace.js";
import { PeerSampler, type PeerSamplerOptions } from "./peer-sampler.js";

const NODES = 1100;
const ALL = span(0, NODES - 1);
/** Node v has v mod 7 neighbours. */
const rows = ALL.map((node) =>
  [1, 2, 3, 5, 8, 900, 901].filter((peer) => peer !== node).slice(0, node % 7),
);
const offsets = new Uint32Array(NODES + 1);
rows.forEach((row, node) => (offsets[node + 1] = offsets[node]! + row.length));

const DISTRIBUTIONS: Readonly<Record<string, Partial<PeerSamplerOptions>>> = {
  uniform: {},
  graph: { graph: { offsets, targets: Uint32Array.from(rows.flat()) } },
  weights: { weights: Float64Array.from(ALL, (node) => 1 + (node % 11)) },
  groups: {
    weights: { by: "group", groups: Uint8Array.from(ALL, (node) => node % 3), weights: 0.4 },
  },
  ring: { weights: { by: "spatial", exponent: 1.5 } },
};
/** Stride and number of calls, tick by tick. A round pays off twice, is then wasted once, and is needed again. */
const TICKS = [
  [613, 300],
  [613, 300],
  [613, 2],
  [613, 3],
  [1, NODES],
  [NODES - 1, 200],
  [64, 300],
  [0, 2],
] as const;

describe.each(["wasm", "ts"] as const)("on %s", (backend) => {
  it.each(Object.entries(DISTRIBUTIONS))("any order gives the round's peers: %s", (_, options) => {
    const settings = { ...options, nodes: NODES, seed: 9, backend };
    const sampler = new PeerSampler(settings);
    const reference = new PeerSampler(settings);
    for (const [k, replace] of grid([1, 5], [false, true])) {
      TICKS.forEach(([stride, calls], tick) => {
        const nodes = span(1, calls).map((call) => (call * stride) % NODES);
        const round = [...reference.round(tick, { k, replace })];
        const expected = nodes.map((node) => round.slice(node * k, (node + 1) * k));
        expect(nodes.map((node) => [...sampler.peers(node, tick, k, { replace })].join())).toEqual(
          expected.map((peers) => peers.filter((peer) => peer !== PeerSampler.NONE).join()),
        );
        if (replace) return;
        expect(nodes.map((node) => sampler.peer(node, tick))).toEqual(
          expected.map(([peer]) => peer),
        );
      });
    }
  });

  // With 3e9 nodes, 30 % of the random words are biased, and are drawn again.
  it.each([2, 3, 129, 3e9, 2 ** 32])("a lone call gives the round's peers of %i nodes", (nodes) => {
    const sampler = new PeerSampler({ nodes, seed: 2 ** 32 - 1, backend });
    for (const tick of span(0, 140)) {
      const node = nodes - 1 - (tick % nodes);
      const k = Math.min(nodes - 1, [1, 3, 17, 256][tick % 4]!);
      const expected = sampler.round(tick, { k, from: node, to: node + 1 }).join();
      expect(sampler.peers(node, tick, k).join()).toBe(expected);
    }
  });

  it("keeps a round only after many calls and up to 16 MiB, and frees it", () => {
    const space = workspace(backend);
    const before = space.liveBytes;
    const heldAfter = (calls: number, k: number): number => {
      const sampler = new PeerSampler({ nodes: 2 ** 17, backend });
      for (let call = 0; call < calls; call++) sampler.peers((call * 7919) % 2 ** 17, 0, k);
      const bytes = space.liveBytes - before;
      sampler.dispose();
      return bytes;
    };
    expect(heldAfter(100, 4)).toBeLessThan(100_000);
    expect(heldAfter(10_000, 4)).toBeGreaterThan(2 ** 21);
    expect(heldAfter(10_000, 33)).toBeLessThan(100_000);
    expect(space.liveBytes).toBe(before);
  });
});

it("a node that has too few peers fails alone, also among many scattered calls", () => {
  // Nodes 700 and 701 have all the weight, so each of them has only one peer.
  const weights = Float64Array.from(ALL, (node) => Number(node === 700 || node === 701));
  const sampler = new PeerSampler({ nodes: NODES, weights });
  const others = span(0, 40).map((call) => (call * 131) % 600);
  for (const node of others) expect(sampler.peers(node, 0, 2).toSorted().join()).toBe("700,701");
  expect(() => sampler.peers(700, 0, 2)).toThrow("node 700 did not find 2 peers");
  expect(sampler.peers(702, 0, 2).toSorted().join()).toBe("700,701");
});
