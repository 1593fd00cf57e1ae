/**
 * The exact bytes of networks for a seed. Other tests check their statistics; stored digests of trials also need
 * every sample to stay the same.
 */
import { describe, expect, it } from "vitest";
import { hashOf, lineOf, outcomesOf } from "../../../test/outcomes.js";
import { AliasRows } from "./alias-rows.js";
import { buildNetwork, type NetworkSpec } from "./build.js";
import { betweenness, coreness, pagerank } from "./centrality.js";
import { apportion } from "./cities.js";
import { completeNetwork } from "./complete.js";
import { buildCsr, withoutIsolated } from "./csr.js";
import { placeVector } from "./geography.js";
import { halfLinks } from "./half-links.js";
import type { Network } from "./network.js";
import { SeededStream, seededStream } from "../../shared/seeded.js";
import { weibullTables } from "./sessions.js";
import { networkBuilder } from "./shared-networks.js";
import { kOut, ring, scaleFree } from "./topology.js";
import { dcRange, zoneSizes } from "./zones.js";

const PLAIN: NetworkSpec = { topology: "complete", latency: "round", lossRatio: 0 };
type Case = readonly [nodes: number, spec: Partial<NetworkSpec>];

function built(cases: readonly Case[], shown: (network: Network) => unknown): Promise<string> {
  return outcomesOf(cases, async ([nodes, spec]) => {
    const network = await buildNetwork({ ...PLAIN, ...spec }, nodes, 7);
    const fields = Object.entries(network.description);
    const own = fields.filter(([name, value]) => PLAIN[name as "topology"] !== value);
    return `${lineOf(Object.fromEntries(own))} ${lineOf(shown(network))}`;
  });
}

describe("a network of a seed", () => {
  const rows = ({ topology }: Network): string =>
    topology.kind === "graph"
      ? `${hashOf(lineOf(topology.csr))}${topology.views === undefined ? "" : " live"}`
      : "complete";

  it("has the same edges", async () => {
    const graphs = ["k-out", "ring", "small-world", "scale-free", "grid", "reachable"] as const;
    const cases: Case[] = [
      ...graphs.flatMap((topology) => [2, 3, 6, 43].map((nodes): Case => [nodes, { topology }])),
      [7, { topology: "small-world", degree: 2, rewire: 1 }],
      [6, { topology: "small-world", degree: 2, rewire: 1 }],
      [31, { topology: "small-world", degree: 3, rewire: 0.6 }],
      [14, { topology: "grid", torus: false }],
      [43, { topology: "reachable", degree: 2, reachable: 0.3 }],
      [43, { topology: "reachable", degree: 2, reachable: 0.4 }],
      [9, { topology: "ring", degree: 4 }],
      [9, { topology: "ring", degree: 5 }],
      [10, { topology: "small-world", degree: 5 }],
      [64, { topology: "k-out", degree: 64 }],
      [65, { topology: "k-out", degree: 65 }],
      [9, { topology: "scale-free", degree: 9 }],
      [12, { topology: "cyclon", degree: 3 }],
      [12, { topology: "cyclon", degree: 3, frozen: true }],
      [12, { topology: "cyclon", degree: 3, frozen: true, directed: false }],
      [12, { topology: "cyclon", degree: 3, directed: false }],
      [12, { topology: "cyclon", degree: 12 }],
      [12, { topology: "scamp", directed: false }],
      [12, { topology: "hyparview", degree: 12 }],
      [40, { topology: "hyparview", degree: 33 }],
      ...graphs.map((topology): Case => [1e9, { topology }]),
    ];
    expect(await built(cases, rows)).toMatchSnapshot();
  });

  it("has the same delays", async () => {
    const zones = { latency: "zones", latencyMs: 0.5, latencyMsAcross: 40 } as const;
    const cases: Case[] = [
      [5, { latency: "uniform", latencyMsMin: 10, latencyMsMax: 35 }],
      [5, { latency: "lognormal", latencyMs: 50, latencySigma: 0.7 }],
      [5, { latency: "lognormal", latencyMs: 60_000, latencySigma: 0 }],
      [5, { latency: "lognormal", latencyMs: 60_000, latencySigma: 0.1 }],
      [5, { latency: "pareto", latencyMs: 30 }],
      [5, { latency: "pareto", latencyMs: 5.4 }],
      [5, { ...zones, dcs: 2 }],
      [5, zones],
      [5, { dcs: 2, racks: 2 }],
      [5, { dcs: 2, racks: 3 }],
      [5, { dcs: 6 }],
      [5, { latency: "edge" }],
      [3, { latency: "cities", citiesPreset: "published" }],
      [7, { latency: "cities", citiesPreset: "cloud" }],
      [3001, { latency: "cities" }],
    ];
    const shown = ({ latency, cityPlaces, order }: Network) => ({ ...latency, cityPlaces, order });
    expect(await built(cases, shown)).toMatchSnapshot();
  });

  it("has the same tables for the choice of peers", async () => {
    const hubs = { topology: "scale-free", degree: 2 } as const;
    const torus = { selection: "spatial", space: "torus" } as const;
    const cases: Case[] = [
      [23, { ...hubs, selection: "degree", alpha: -1.5, directedRounds: 3 }],
      [23, { topology: "reachable", degree: 2, selection: "centrality" }],
      [23, { ...hubs, selection: "centrality", score: "pagerank", alpha: 2 }],
      [23, { ...hubs, selection: "centrality", score: "betweenness", sources: 5 }],
      [12, { topology: "cyclon", degree: 3, selection: "degree" }],
      [9, { selection: "zones", dcs: 2 }],
      [9, { selection: "zones", racks: 2 }],
      [9, { selection: "zones", dcs: 2, racks: 3, outsideDc: 0.2 }],
      [9, { selection: "zones", dcs: 2, outsideRack: 0.2 }],
      [9, { selection: "zones", racks: 2, outsideDc: 0.2 }],
      [9, { selection: "nearest", latency: "constant", latencyMs: 5 }],
      [13, { selection: "spatial" }],
      [14, { selection: "spatial", rho: 0.5 }],
      [35, torus],
      [14, { ...torus, rowNodes: 2 }],
      [14, { ...torus, rowNodes: 3 }],
      [62, torus],
      [13, torus],
      [74, torus],
      [17, torus],
      [1e9, { selection: "spatial" }],
    ];
    expect(await built(cases, ({ selection }) => selection)).toMatchSnapshot();
  });
});

it("tables and samples stay the same", () => {
  const stream = seededStream(0xfedcba98, 5);
  const lines = Object.entries({
    words: [stream.nextU32(), stream.below(1000), stream.unit() * 2 ** 53],
    wideDraws: Array.from({ length: 40 }, () => stream.below(3 * 2 ** 30)),
    heavyTail: weibullTables(0.5),
    lightTail: weibullTables(3),
    pagerank: pagerank(scaleFree(30, 2, 3)),
    slowPagerank: pagerank(graph(5, [0, 1, 2, 3], [1, 0, 0, 2], false)),
    pagerankWithDeadEnd: pagerank(graph(3, [0, 1], [1, 2], false)),
    coreness: coreness(kOut(20, 2, 3)),
    betweenness: betweenness(scaleFree(9, 2, 3), 4, 11),
    links: halfLinks(kOut(6, 3, 1)),
    places: [placeVector({ lat: 48.1, lon: 11.6 }), placeVector({ lat: -90, lon: 0 })],
  }).map(([name, value]) => `${name} ${lineOf(value)}`);
  expect(lines.join("\n")).toMatchSnapshot();
});

function graph(nodes: number, from: number[], to: number[], symmetric: boolean) {
  const edges = { nodes, sources: Uint32Array.from(from), targets: Uint32Array.from(to) };
  return buildCsr(edges, { symmetric });
}

it("a word at the last whole multiple of a bound is replaced", () => {
  // The first word of the state (0, b, 0, d) is d rotated left by 7 bits.
  const state = [0, 1, 0, 3 << 23] as const;
  const words = new SeededStream(state);
  expect(words.nextU32()).toBe(3 * 2 ** 30);
  const next = Array.from({ length: 9 }, () => words.nextU32()).find((word) => word < 3 * 2 ** 30);
  expect(new SeededStream(state).below(3 * 2 ** 30)).toBe(next);
});

it("an alias table of the weights 1, 2, 3, 2 is the table that Walker's method gives by hand", () => {
  const rows = new AliasRows(5, 4);
  rows.build(0, 0, () => 1);
  rows.build(1, 4, (place) => [1, 2, 3, 2][place]!);
  // Column 0 takes a half from column 3, which then takes a half from column 2.
  const half = 2 ** 31;
  const full = 2 ** 32 - 1;
  expect([...rows.table]).toEqual([0, 0, half, 3, full, 1, full, 2, half, 2]);
  expect(() => rows.build(0, 2, () => 0)).toThrow("do not add up");
  expect(() => rows.build(0, 2, () => Infinity)).toThrow("do not add up");
});

it("of an edge that is listed twice, the lower id dials where the sum of the ids is even", () => {
  const { targets, callers } = graph(3, [0, 1, 0, 2], [1, 0, 2, 0], true);
  expect([...targets]).toEqual([1, 2, 0, 0]);
  expect([...callers!]).toEqual([0b1001]);
  expect(ring(5, 1).callers).toHaveLength(2);
});

it("nodes without an edge are removed, and nodes that only receive stay", () => {
  const { csr, kept } = withoutIsolated(graph(6, [1, 1, 4], [3, 4, 1], false));
  expect([[...kept!], [...csr.offsets], [...csr.targets]]).toEqual([
    [0, 1, 0, 1, 1, 0],
    [0, 2, 2, 3],
    [1, 2, 0],
  ]);
});

it("with equal remainders, the larger weight gets the seat", () => {
  expect(apportion(2, [1, 3])).toEqual([0, 2]);
});

it("zones round their sizes up, and the last zone is shorter", () => {
  const zones = { dcs: 4, racks: 2 };
  expect([zoneSizes(9, zones), zoneSizes(9, undefined)]).toEqual([
    { dc: 3, rack: 2 },
    { dc: 0, rack: 0 },
  ]);
  expect([0, 1, 2, 3].map((dc) => dcRange(5, zones, dc).join())).toEqual([
    "0,2",
    "2,4",
    "4,5",
    "5,5",
  ]);
});

it("scenarios that differ only in loss share their graph", async () => {
  const build = networkBuilder();
  const spec = { ...PLAIN, topology: "k-out", degree: 2 } as const;
  const first = await build(spec, 9, 1);
  const lossy = await build({ ...spec, lossRatio: 0.2 }, 9, 1);
  expect(lossy.topology).toBe(first.topology);
  const alone = await buildNetwork({ ...spec, lossRatio: 0.2 }, 9, 1);
  expect(lossy).toMatchObject(alone);
  expect((await build(spec, 9, 2)).topology).not.toEqual(first.topology);
  expect(completeNetwork(9)).toEqual(await build(PLAIN, 9, 1));
});
