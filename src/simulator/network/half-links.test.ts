/** Tests on small graphs: which node dialled, and which ends of links belong together. */
import { describe, expect, it } from "vitest";
import { buildCsr } from "./csr.js";
import { halfLinks } from "./half-links.js";
import type { Csr } from "./network.js";
import { kOut, reachableOverlay } from "./topology.js";

/** For each node, the peers that it dialled and the peers that dialled it. */
function sides(
  { offsets, targets }: Csr,
  { places, mirrors, dialled }: ReturnType<typeof halfLinks>,
) {
  const peers = new Uint32Array(targets.length);
  const ends = new Uint32Array(targets.length);
  targets.forEach((peer, entry) => {
    peers[places[entry]!] = peer;
    ends[places[entry]!] = places[mirrors[entry]!]!;
  });
  const rows = [...dialled].map((count, node) => {
    const first = offsets[node]!;
    const end = offsets[node + 1]!;
    return {
      dialled: [...peers.slice(first, first + count)],
      callers: [...peers.slice(first + count, end)],
    };
  });
  return { rows, ends };
}

describe("halfLinks", () => {
  it("has the peers that a node dialled first, then those that dialled it", () => {
    // 3 and 1 list each other: half of such pairs are dialled by the lower id.
    const edges = {
      nodes: 4,
      sources: Uint32Array.of(2, 0, 3, 1, 2),
      targets: Uint32Array.of(0, 1, 1, 3, 0),
    };
    const csr = buildCsr(edges, { symmetric: true });
    expect(sides(csr, halfLinks(csr)).rows).toEqual([
      { dialled: [1], callers: [2] },
      { dialled: [3], callers: [0] },
      { dialled: [0], callers: [] },
      { dialled: [], callers: [1] },
    ]);
  });

  it.each([
    ["k-out", kOut(500, 4, 1)],
    ["reachable", reachableOverlay(500, 4, 50, 1)],
  ])("has each link once at both ends: %s", (_, csr) => {
    const { rows, ends } = sides(csr, halfLinks(csr));
    ends.forEach((mirror, link) => expect(ends[mirror]).toBe(link));
    rows.forEach(({ dialled }, node) => {
      for (const peer of dialled) expect(rows[peer]!.callers).toContain(node);
    });
  });

  it("lets each node dial the set number of reachable nodes", () => {
    const csr = reachableOverlay(500, 4, 50, 1);
    const { rows } = sides(csr, halfLinks(csr));
    expect(rows.every(({ dialled }) => dialled.length === 4)).toBe(true);
    expect(rows.filter(({ callers }) => callers.length > 0).length).toBe(50);
  });

  it("links no pair twice, even when few nodes are reachable", () => {
    const csr = reachableOverlay(300, 12, 27, 1);
    const { rows } = sides(csr, halfLinks(csr));
    rows.forEach(({ dialled, callers }, node) => {
      const peers = [...dialled, ...callers];
      expect(peers, `peers of node ${node}`).toEqual([...new Set(peers)]);
      expect(peers).not.toContain(node);
    });
    expect(Math.max(...rows.map(({ dialled }) => dialled.length))).toBe(12);
  });

  it("refuses edges that go one way", () => {
    const edges = { nodes: 3, sources: Uint32Array.of(0, 1, 2), targets: Uint32Array.of(1, 2, 0) };
    expect(() => halfLinks(buildCsr(edges, { symmetric: false }))).toThrow(
      "network.directed must be false",
    );
  });
});
