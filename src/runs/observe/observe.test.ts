/** The data of a traced trial, from fields that the test writes: picture, links, losses, places and events. */
import { inflateRawSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { completeGraph } from "../../../bench/inline-trial.js";
import type { TrialPlan } from "../../simulator/engine/plan/plan.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import type { Environment, Network, Outage } from "../../simulator/network/network.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { eventsOf } from "../events.js";
import { observe } from "./observe.js";
import { packPlaces } from "./places.js";
import { rasterize } from "./raster.js";

const ROUNDS = { kind: "round", tickMs: 0, periodTicks: 2, timer: "periodic" } as const;
const EVENTS = { kind: "event", tickMs: 0.5, periodTicks: 20, timer: "periodic" } as const;

const unpacked = (text = ""): number[] => [...inflateRawSync(Buffer.from(text, "base64"))];

interface Traced {
  readonly clock?: Scenario["clock"];
  readonly network?: Network;
  readonly partitions?: TrialPlan["environment"]["partitions"];
}

/** A trial of 4 rounds, or 4 ticks. */
function observed(fields: Readonly<Record<string, number[]>>, traced: Traced = {}) {
  const nodes = fields["since"]!.length;
  const { clock = ROUNDS, network = completeGraph(nodes), partitions = [] } = traced;
  const plan = { fields, roundTicks: 2, environment: { partitions } } as unknown as TrialPlan;
  const field = (name: string) =>
    Uint32Array.from(fields[name] ?? new Array<number>(3 * nodes).fill(0));
  const result = { seed: 1, digest: "d", rounds: 4, series: { time: [2, 4] } } as TrialResult;
  return observe({ nodes, clock, network }, { plan, field }, result);
}

describe("a picture", () => {
  it.each<[Scenario["clock"], number[], string]>([
    [ROUNDS, [0, 0], "2 x 1, 1 steps of round: 0,0"],
    [ROUNDS, [1, 0, 2, 4, 254], "3 x 2, 254 steps of round: 1,0,2,4,254"],
    [ROUNDS, [1, 2, 3, 4, 255, 0, 0], "3 x 3, 128 steps of 2 rounds: 1,2,2,3,128,0,0"],
    [EVENTS, [1, 3], "2 x 1, 3 steps of 0.5 ms: 1,3"],
    [EVENTS, [1, 4, 5, 509], "2 x 2, 171 steps of 1.5 ms: 1,2,3,171"],
  ])("has at most 254 steps: case %#", (clock, since, expected) => {
    const place = { nodes: since.length, clock, network: completeGraph(since.length) };
    const { shape, pixels } = rasterize(place, Uint32Array.from(since));
    const { width, height, steps, stepUnit } = shape;
    expect(`${width} x ${height}, ${steps} steps of ${stepUnit}: ${pixels.join()}`).toBe(expected);
  });

  it("has the nodes, latitudes and longitudes of cities", () => {
    const cities = [
      { lat: 2.567, lon: -0.01, nodes: 258 },
      { lat: -0.02, lon: 5.126, nodes: 3 },
    ];
    expect(unpacked(packPlaces(cities).places)).toEqual([
      2, 1, 0, 0, 3, 0, 0, 0, 1, 1, 254, 255, 255, 255, 1, 2,
    ]);
  });
});

describe("a traced trial", () => {
  it("has hops of informed nodes, and the load of the complete rounds", () => {
    const load = [9, 4, 2, 5, 3, 1, 0, 0, 0, 4, 0, 0];
    const fields = { since: [1, 3, 0, 2], hops: [0, 3, 1, 3], load };
    const { picture, ...rest } = observed(fields);
    expect(Object.keys(rest)).toEqual(["seed", "digest", "hopHistogram", "load"]);
    expect(rest).toMatchObject({ hopHistogram: [1, 0, 0, 2], load: { max: 7, mean: 4 } });
    expect([picture?.steps, unpacked(picture?.data)]).toEqual([3, [1, 3, 0, 2]]);
    expect(observed(fields, { clock: EVENTS }).load).toMatchObject({ max: 9, mean: 4.5 });
    expect(observed({ since: [1, 0] }).picture?.steps).toBe(1);
  });

  it("has lost messages and partitions, in steps that continue until its end", () => {
    const cut = (from: number, until: number) => ({ first: 0, end: 1, from, until });
    const partitions = [cut(1, 5), cut(2, 3), cut(3, 99), cut(50, 99)];
    const fields = { since: [1, 2, 0], lostAt: [255, 300, 7] };
    const stepsOf = (clock: Scenario["clock"]): string => {
      const { picture, losses } = observed(fields, { clock, partitions });
      expect([unpacked(losses?.lost), losses?.lostMax]).toEqual([[255, 255, 7], 300]);
      return `${picture?.steps}: ${losses?.cuts.map(({ from, until }) => `${from}-${until}`).join(" ")}`;
    };
    expect([stepsOf(ROUNDS), stepsOf(EVENTS)]).toEqual(["5: 2-4 3-6", "4: 2-5 3-4 4-5"]);
  });

  it("has the steps in which nodes go down and come back, without two changes in one step", () => {
    const rows = [[2, 3, 3, 5], [], [1, 2, 3, 4, 5, 6, 7, 8], [4, 4, 4], [1, 2, 3, 4, 5, 6, 7]];
    const changes = rows.flatMap((row) => [...row, 0, 0, 0, 0, 0, 0, 0, 0].slice(0, 8));
    const { losses } = observed({ since: [1, 0, 0, 0, 0], lostAt: [0, 0, 0, 0, 0], changes });
    expect(unpacked(losses?.changes).join("")).toBe("250" + "0" + "123456780" + "40" + "12345670");
    expect(losses).toMatchObject({ cutNodes: 1, lostMax: 0 });
    const full = observed({ since: [1], lostAt: [0], changes: rows[2]! });
    expect(unpacked(full.losses?.changes)).toEqual([...rows[2]!, 0]);
  });

  function linksOf(rows: readonly number[][]) {
    let end = 0;
    const offsets = Uint32Array.of(0, ...rows.map(({ length }) => (end += length)));
    const csr = { offsets, targets: Uint32Array.from(rows.flat()) };
    const topology = { kind: "graph", nodes: rows.length, csr } as const;
    const network = { ...completeGraph(rows.length), topology };
    return observed({ since: rows.map((_, node) => node % 3) }, { network });
  }

  it("has each link once, and the in-degree of the nodes", () => {
    expect(linksOf([[1, 2], [0], [], [2]])).toMatchObject({
      degreeHistogram: [1, 2, 1],
      graph: { links: [0, 1, 0, 2, 3, 2], informed: [0, 1, 2, 0] },
    });
    expect(linksOf([[], []]).degreeHistogram).toEqual([2]);
  });

  it("shows up to 150 nodes and 3000 links, and lists degrees below 1000", () => {
    const partsOf = (nodes: number, first: number, degree: number): string => {
      const rowOf = (_: unknown, node: number): number[] =>
        Array.from({ length: node === 0 ? first : degree }, (__, peer) => peer);
      const { graph, degreeHistogram } = linksOf(Array.from({ length: nodes }, rowOf));
      return [graph && "graph", degreeHistogram && "degrees"].filter(Boolean).join(" ");
    };
    const sampled = [partsOf(150, 20, 20), partsOf(150, 21, 20), partsOf(151, 1, 1)];
    expect(sampled).toEqual(["graph degrees", "degrees", "degrees"]);
    expect([partsOf(1000, 0, 1), partsOf(1000, 1, 1)]).toEqual(["degrees", ""]);
  });
});

describe("the events of a scenario", () => {
  const range = (first: number, end: number) => ({ kind: "range", first, end }) as const;
  function outage(from: number, until: number | null, more: Partial<Outage> = {}): Outage {
    const times = { from: { rounds: from }, until: until === null ? null : { rounds: until } };
    const rest = { every: null, notice: null, effect: "crash", stateLost: false } as const;
    return { ...times, ...rest, nodes: range(3, 4), ...more };
  }
  function linesOf(given: Partial<Environment>, clock: Scenario["clock"] = ROUNDS): string[] {
    const environment = { duplicateRatio: 0, partitions: [], outages: [], ...given };
    const scenario = { nodes: 20, clock, network: { environment } } as unknown as Scenario;
    return eventsOf(scenario).map(
      ({ name, from, until }) => `${name.replace(/\s/g, " ")} ${from}-${until ?? ""}`,
    );
  }

  it("are named by the nodes that they hit, in the unit of the clock", () => {
    const partitions = [{ from: { ms: 7 }, until: { rounds: 3 }, first: 5, end: 10 }];
    const outages = [
      outage(1, 2),
      outage(2, null, { nodes: range(3, 5), effect: "pause", every: { rounds: 2 } }),
      outage(3, 4, { nodes: { kind: "share", share: 0.5, of: "racks" } }),
      outage(4, 5, { nodes: { kind: "share", share: 0.3, of: "nodes" } }),
    ];
    expect(linesOf({ partitions, outages }, EVENTS)).toEqual([
      "25 % cut off 7-30",
      "node 3 down 10-20",
      "10 % paused 20-",
      "50 % of the racks down 30-40",
      "30 % down 40-50",
    ]);
  });

  it("list 30 repeats, and join more than four outages", () => {
    const repeats = linesOf({ outages: [outage(1, 3, { every: { rounds: 5 } })] });
    expect([...repeats.slice(0, 2), ...repeats.slice(29)]).toEqual([
      "node 3 down 1-3",
      " 6-8",
      " 146-148",
    ]);
    const four = [5, 2, 7, 3].map((from) => outage(from, from + 1));
    expect(linesOf({ outages: [...four, outage(4, 6)] })).toEqual(["outages 2-8"]);
    expect(linesOf({ outages: [...four, outage(4, null)] })).toEqual(["outages 2-"]);
  });
});
