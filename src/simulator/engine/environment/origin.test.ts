/** The nodes that a seed selects: the origin of a rumor, the nodes that an outage hits, and the tracked nodes. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { buildNetwork } from "../../network/build.js";
import { completeGraph } from "../../../../bench/inline-trial.js";
import type { Environment, Network, Outage } from "../../network/network.js";
import { pickOrigin } from "./origin.js";
import { eachHit } from "./outage-hits.js";

const SEEDS = Array.from({ length: 60 }, (_, seed) => seed);
const range = (first: number, end: number) => ({ kind: "range", first, end }) as const;

/** "0:3 2:1": each origin that the seeds choose, and the number of nodes that it reaches. */
function originsOf(network: Network): string {
  const all = SEEDS.map((seed) => Object.values(pickOrigin(network, seed)).join(":"));
  return [...new Set(all)].sort().join(" ");
}

function graph(rows: readonly number[][]): Network {
  const ends = rows.map((_, node) => rows.slice(0, node + 1).flat().length);
  const csr = { offsets: Uint32Array.of(0, ...ends), targets: Uint32Array.from(rows.flat()) };
  const nodes = rows.length;
  const topology = { kind: "graph", nodes, csr } as const;
  return { ...completeGraph(nodes), topology };
}

function within(given: Partial<Environment>): Network {
  const environment = { duplicateRatio: 0, partitions: [], outages: [], ...given };
  return { ...completeGraph(5), environment };
}

function outage(from: Outage["from"], nodes: Outage["nodes"]): Outage {
  return { from, until: null, every: null, notice: null, effect: "crash", nodes, stateLost: false };
}

describe("the origin", () => {
  it("is the same node for a seed", () => {
    const origins = [1, 2, 3].map((seed) => pickOrigin(completeGraph(1e9), seed).origin);
    expect(origins).toMatchInlineSnapshot(`
      [
        154095754,
        904310221,
        813302994,
      ]
    `);
  });

  it("has a neighbour, and reaches the nodes along directed edges", () => {
    expect(originsOf(graph([[1], [2], [3], []]))).toBe("0:4 1:3 2:2");
    expect(originsOf(graph([[], [0], []]))).toBe("1:2");
    expect(originsOf(graph([[], []]))).toBe("0:1 1:1");
    const parts = [[1], [0], [3, 4], [2], [2], []];
    expect(originsOf(graph(parts))).toBe("0:2 1:2 2:3 3:3 4:3");
  });

  it("reaches all nodes of a file only when it has one part, and its edges go both ways", async () => {
    const file = join(mkdtempSync(join(tmpdir(), "hearsay-origin-")), "edges.txt");
    onTestFinished(() => rmSync(dirname(file), { recursive: true }));
    const reachedIn = async (edges: string, directed: boolean): Promise<number[]> => {
      writeFileSync(file, edges);
      const spec = { topology: "file", file, directed, latency: "round", lossRatio: 0 } as const;
      const network = await buildNetwork(spec, 2, 1);
      return [...new Set(SEEDS.map((seed) => pickOrigin(network, seed).reachable))].sort();
    };
    const oneWayBridge = "0 1\n1 0\n1 2\n2 3\n3 2\n";
    expect(await reachedIn(oneWayBridge, false)).toEqual([4]);
    expect(await reachedIn(oneWayBridge, true)).toEqual([2, 4]);
    expect(await reachedIn("0 1\n2 3\n3 4\n", false)).toEqual([2, 3]);
  });

  it("is up when the trial begins", () => {
    const outages = [
      outage({ rounds: 0 }, range(0, 2)),
      outage({ ms: 0 }, range(4, 5)),
      outage({ rounds: 1 }, range(2, 3)),
      outage({ ms: 1 }, range(3, 4)),
    ];
    expect(originsOf(within({ outages }))).toBe("2:5 3:5");
    expect(() => pickOrigin(within({ outages: [outage({ ms: 0 }, range(0, 5))] }), 1)).toThrow(
      "environment must leave at least one node up at the start",
    );
  });

  it("is a slow node only when all others are hit too", () => {
    const slow = (end: number) =>
      ({ ...outage({ ms: 0 }, range(0, end)), effect: "slow" }) as const;
    expect(originsOf(within({ outages: [slow(4)] }))).toBe("4:5");
    const outages = [slow(5), outage({ ms: 0 }, range(0, 3))];
    expect(originsOf(within({ outages }))).toBe("3:5 4:5");
  });

  it("is a host that a trace shows as up from its beginning", () => {
    const changes = { offsets: Uint32Array.of(0, 2, 3, 4), timesMs: Float64Array.of(0, 9, 1, 0) };
    const times = { lengthMs: 10, hour: { rounds: 1 }, stateLost: false };
    expect(originsOf(within({ churn: { kind: "trace", ...changes, ...times } }))).toBe("0:5 2:5");
  });
});

describe("an outage", () => {
  // Data centres begin at 0, 5 and 10. Racks begin at 0, 2, 4, 5, 7, 9 and 10.
  const place = { nodes: 12, zones: { dc: 5, rack: 2 } };
  function hits(share: number, of: "nodes" | "racks" | "dcs", seed: number, index = 0): string {
    const nodes: number[] = [];
    eachHit(place, { kind: "share", share, of }, index, seed, (node) => nodes.push(node));
    return nodes.join();
  }
  const sets = (share: number, of: "nodes" | "racks" | "dcs"): string[] =>
    [...new Set(SEEDS.map((seed) => hits(share, of, seed)))].sort();

  it("hits whole racks and data centres", () => {
    expect(sets(0.3, "dcs")).toEqual(["0,1,2,3,4", "10,11", "5,6,7,8,9"]);
    expect(sets(0.1, "racks")).toEqual(["0,1", "10,11", "2,3", "4", "5,6", "7,8", "9"]);
    expect(sets(1, "racks")).toEqual(["0,1,2,3,4,5,6,7,8,9,10,11"]);
  });

  it("hits the nearest whole number of nodes, which seed and outage select", () => {
    const sizes = [0.2, 0.21].map((share) => sets(share, "nodes").map((s) => s.split(",").length));
    expect(sizes.map((each) => [...new Set(each)])).toEqual([[2], [3]]);
    expect([hits(0.3, "nodes", 1), hits(0.3, "nodes", 2), hits(0.3, "nodes", 1, 1)])
      .toMatchInlineSnapshot(`
      [
        "0,5,7,10",
        "2,5,7,9",
        "3,7,10,11",
      ]
    `);
  });
});
