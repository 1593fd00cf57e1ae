import { describe, expect, it } from "vitest";
import { trackedNodes, weighTracked, type Hits } from "./tracked.js";

type Range = readonly [first: number, end: number, tracked?: boolean];

function hitsOf(nodes: number, outages: readonly Range[], cuts: readonly Range[] = []): Hits {
  const byNode = new Uint32Array(nodes);
  outages.forEach(([first, end], index) => {
    for (let node = first; node < end; node++) byNode[node]! |= 1 << index;
  });
  return {
    byNode,
    outages: outages.map(([, , tracked = false]) => ({ tracked })),
    partitions: cuts.map(([first, end]) => ({ first, end })),
  };
}

describe("tracked nodes", () => {
  // Without events nodes 0, 10, ... 80 of 90 are tracked.
  it.each<[string, Range[], Range[], string]>([
    ["a node among the spread ones", [[30, 31]], [], "0 10 20 30 40 50 60 70 80"],
    ["a small group, whole", [[21, 24]], [], "0 10 21 22 23 30 40 60 70"],
    ["one node of a larger group", [[21, 29]], [], "0 10 20 21 30 40 50 60 70"],
    ["half of all for a group that asks", [[21, 29, true]], [], "0 10 21 23 25 27 30 50 70"],
    ["the smaller side of a partition", [], [[0, 89]], "0 10 20 30 40 50 60 70 89"],
    ["an outage and a cut", [[80, 81]], [[3, 4]], "0 3 10 20 30 40 50 60 80"],
    ["no node of an empty group", [[3, 3]], [], "0 10 20 30 40 50 60 70 80"],
  ])("include %s", (_, outages, cuts, ids) => {
    expect(trackedNodes(hitsOf(90, outages, cuts), 9).join(" ")).toBe(ids);
  });

  it("are those of the first outages where places are too few", () => {
    const outages: Range[] = [
      [7, 9, true],
      [3, 5, true],
      [1, 2, true],
    ];
    expect(trackedNodes(hitsOf(90, outages), 2)).toEqual([3, 7]);
  });

  it("stand for the nodes that the same events hit", () => {
    const hits = hitsOf(100, [[7, 8]], [[0, 30]]);
    const ids = trackedNodes(hits, 10);
    expect(ids).toEqual([0, 7, 10, 20, 30, 40, 50, 60, 70, 80]);
    // A weight of 1 is 10 nodes: node 7 alone, three for the other 29 of its side, six for 70.
    const nodes = weighTracked(hits, ids).weights.map((weight) => Number((10 * weight).toFixed(2)));
    expect(nodes).toEqual([9.67, 1, 9.67, 9.67, ...new Array<number>(6).fill(11.67)]);
  });
});
