/**
 * Whole plans, from 2 to a billion nodes. A plan is arithmetic only, so the networks are made up and no trial is run.
 * The snapshot has a digest of all plans and refusals in one kind of surroundings. After a change on purpose, run it with -u.
 */
import { describe, expect, it } from "vitest";
import { completeGraph, settingsOf, type InlineOptions } from "../../../../bench/inline-trial.js";
import { Random } from "../../../../test/random.js";
import { hashOf } from "../../../../test/outcomes.js";
import { orRefusal } from "../../../../test/made-up.js";
import { findProtocol } from "../../../protocols/registry.js";
import type { Environment, Network, Outage } from "../../network/network.js";
import type { TrialSettings } from "../../scenario/scenario.js";
import { planTrial, stepsPerRound, type TrialPlan } from "./plan.js";
import { contactCut, equalRoundCut, firstNodeOf, ownRange, shardCut } from "./shards.js";

const EVENTS = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;
const CASES = 24;

const CALM: Environment = { duplicateRatio: 0, partitions: [], outages: [] };
const outage = (effect: Outage["effect"], nodes: Outage["nodes"], untilMs = 900): Outage => {
  const times = { from: { ms: 300 }, until: { ms: untilMs }, every: null, notice: null };
  return { ...times, effect, nodes, stateLost: false };
};
const tenth = { kind: "share", share: 0.1, of: "nodes" } as const;
const times = (...ms: number[]): Float64Array => Float64Array.from(ms);

/** Only the sizes of its arrays are read. */
function graph(nodes: number, degree: number): Extract<Network["topology"], { kind: "graph" }> {
  const csr = { offsets: new Uint32Array(nodes + 1), targets: new Uint32Array(nodes * degree) };
  return { kind: "graph", nodes, csr };
}

function overlay(nodes: number): Network["topology"] {
  const wire = { message: 28, entry: 6 };
  const state = { rows: new Uint32Array(0), rowBytes: 64, view: 7, rounds: 30, words: [] };
  return { ...graph(nodes, 5), views: { protocol: "cyclon", wire, ...state } };
}

const SURROUNDINGS: Readonly<Record<string, (nodes: number) => Partial<Network>>> = {
  "constant delays": () => ({}),
  "long delays": () => ({ latency: { kind: "constant", ms: 700 } }),
  "random delays": () => ({ latency: { kind: "quantiles", quantilesMs: times(3, 40, 300) } }),
  losses: () => ({ lossRatio: 0.15 }),
  zones: () => ({
    zones: { dcs: 2, racks: 1 },
    latency: { kind: "zones", withinMs: times(1, 2), acrossMs: times(30, 50) },
    selection: { rule: { kind: "zones", outsideDc: 0.3, outsideRack: 1 }, directedRounds: 3 },
  }),
  places: () => ({
    latency: {
      kind: "distance",
      places: new Int16Array(0),
      delayMsByDot: times(90, 7),
      inflation: times(1.1, 1.9),
    },
    selection: { rule: { kind: "nearest", candidates: 5 }, directedRounds: 0 },
  }),
  "a table of peers": () => ({
    selection: {
      rule: { kind: "spatial", table: new Uint32Array(77), rowNodes: 2 },
      directedRounds: 2 ** 31,
    },
  }),
  duplicates: () => ({ environment: { ...CALM, duplicateRatio: 0.3 } }),
  "a crash": () => ({
    environment: { ...CALM, outages: [outage("crash", { kind: "range", first: 1, end: 2 })] },
  }),
  pauses: (nodes) => {
    const range = { kind: "range", first: 1, end: 1 + Math.ceil(nodes / 7) } as const;
    const outages = [outage("pause", tenth), outage("pause", range, 2500), outage("crash", tenth)];
    return { environment: { ...CALM, outages } };
  },
  "all nodes pause": () => {
    const most = outage("pause", { ...tenth, share: 0.8 }, 20_000);
    return { environment: { ...CALM, outages: [most, most] } };
  },
  "narrow links": () => ({
    environment: { ...CALM, bandwidth: { uplinkKbps: 9000, downlinkKbps: 7000, queueMs: 130 } },
  }),
  "a graph": (nodes) => ({ topology: graph(nodes, 6) }),
  "an overlay": (nodes) => ({ topology: overlay(nodes) }),
};

/** Between them they have every trait of a declaration that a plan depends on. */
const MODELS: readonly Pick<InlineOptions, "protocol" | "parameters">[] = [
  { protocol: "push" },
  { protocol: "push-pull" },
  { protocol: "pull", parameters: { fanout: 3 } },
  { protocol: "push", parameters: { fanoutMean: 2.5, activeRounds: 2 } },
  { protocol: "push-sum" },
  { protocol: "quantile" },
  { protocol: "swim-basic" },
  { protocol: "k8s-endpoint-churn" },
  { protocol: "kad-dht" },
  { protocol: "bt-pex" },
  { protocol: "gossipsub" },
  { protocol: "cometbft-reactor" },
];

function randomSettings(name: string, samples: Random, index: number): TrialSettings {
  const model = MODELS[index % MODELS.length]!;
  const { clocks, needsLinks } = findProtocol(model.protocol)!;
  const isGraph = needsLinks === true || /graph|overlay/.test(name);
  const nodes = samples.size(40, isGraph ? 20_000 : samples.oneOf([5000, 1e6, 3e6]));
  const isEvent = !clocks.includes("round") || samples.below(3) > 0;
  const clock = {
    ...EVENTS,
    tickMs: samples.oneOf([1, 0.25, 3]),
    periodTicks: samples.oneOf([1, 7, 15, 200, 1000, 9000]),
    timer: samples.oneOf(["periodic", "periodic", "poisson", "fresh"]),
  };
  const network: Network = {
    ...completeGraph(nodes),
    latency: { kind: "constant", ms: 11 },
    ...(isGraph ? { topology: graph(nodes, 6) } : {}),
    ...SURROUNDINGS[name]!(nodes),
  };
  const isTimed = isEvent || network.environment !== undefined;
  const options = { observe: samples.below(4) === 0, capacity: samples.oneOf([1, 1, 4]) };
  const given = { ...model, ...options, nodes, network, ...(isTimed ? { clock } : {}) };
  return settingsOf(given, samples.oneOf([1, 1, 2, 3, 7]));
}

/** Without texts for people. */
function bare({ fields, ...plan }: TrialPlan) {
  return { ...plan, fields: Object.values(fields).map(({ meaning: _, ...field }) => field) };
}

function lineOf(name: string, all: readonly TrialSettings[]): string {
  const plans = all.map((settings) => orRefusal(() => bare(planTrial(settings))));
  const paths = plans.map((plan) => (typeof plan === "string" ? "refused" : plan.path));
  const counts = Object.entries(Object.groupBy(paths.sort(), String)).map(
    ([path, list]) => `${list!.length} ${path}`,
  );
  return `${name}: ${counts.join(", ")}; ${hashOf(plans)}`;
}

/** All nodes act in every tick. */
const BUSY = { periodTicks: 1, shortestDelayTicks: 1 };

const planOf = (options: Partial<InlineOptions>, workers = 1): TrialPlan =>
  planTrial(settingsOf({ protocol: "push", nodes: 100, ...options }, workers));

describe("whole plans", () => {
  it("are the same in all surroundings", () => {
    const lines = Object.keys(SURROUNDINGS).map((name) => {
      const samples = new Random(name);
      const all = Array.from({ length: CASES }, (_, index) => randomSettings(name, samples, index));
      return lineOf(name, all);
    });
    expect(lines.join("\n")).toMatchSnapshot();
  });

  it("are the same on both sides of each size at which the memory changes", () => {
    const lines = [2, 2 ** 10, 2 ** 14, 2 ** 20, 2 ** 22, 2 ** 24, 2 ** 26, 2 ** 27, 1e9].map(
      (size) => {
        const all = [size - 1, size, size + 1]
          .filter((nodes) => nodes >= 2)
          .flatMap((nodes) => [
            settingsOf({ protocol: "push", nodes }),
            settingsOf({ protocol: "push-pull", nodes, parameters: { fanout: 3 } }, 3),
            settingsOf({ protocol: "push-pull", nodes, clock: EVENTS }, 2),
            settingsOf({ protocol: "push-sum", nodes }, 5),
          ]);
        return lineOf(`${size} nodes`, all);
      },
    );
    expect(lines.join("\n")).toMatchSnapshot();
  });
});

describe("a plan", () => {
  const network = (more: Partial<Network>): Network => ({ ...completeGraph(100), ...more });
  const sampled = network(SURROUNDINGS["random delays"]!(100));
  const uplink = { uplinkKbps: 9000, downlinkKbps: 0, queueMs: 100 };

  it.each<[string, TrialPlan["path"], Partial<InlineOptions>]>([
    ["rounds", "bits", {}],
    ["rounds with losses", "bits", { network: network({ lossRatio: 0.1 }) }],
    ["a traced trial", "mailbox", { observe: true }],
    ["zones", "bits", { network: network({ zones: { dcs: 2, racks: 1 } }) }],
    [
      "zones on events",
      "mailbox",
      { clock: EVENTS, network: network({ zones: { dcs: 2, racks: 1 } }) },
    ],
    ["nodes that stop", "mailbox", { parameters: { activeRounds: 1 } }],
    ["a random fanout", "mailbox", { parameters: { fanoutMean: 1 } }],
    ["events", "contacts", { clock: EVENTS }],
    ["random delays", "contacts", { clock: EVENTS, network: sampled }],
    ["two calls", "mailbox", { clock: EVENTS, parameters: { fanout: 2 } }],
    ["events with losses", "mailbox", { clock: EVENTS, network: network({ lossRatio: 0.1 }) }],
    ["Poisson timers", "mailbox", { clock: { ...EVENTS, timer: "poisson" } }],
    [
      "an uplink",
      "mailbox",
      { clock: EVENTS, network: network({ environment: { ...CALM, bandwidth: uplink } }) },
    ],
  ])("runs %s as %s", (_, path, options) => {
    expect(planOf(options).path).toBe(path);
  });

  it("has the cumulative Poisson probabilities of a random fanout", () => {
    const { fanoutTable, fanout } = planOf({ parameters: { fanoutMean: 1 } });
    const shares = fanoutTable.map((words) => (words / 2 ** 32) * Math.E);
    expect(shares.slice(0, 4).map((share) => share.toFixed(6))).toEqual(
      [1, 2, 2.5, 8 / 3].map((share) => share.toFixed(6)),
    );
    // More than 12 peers are chosen less often than once in 2^32.
    expect([fanout, fanoutTable.length, fanoutTable.at(-1)]).toEqual([13, 13, 0xffffffff]);
    expect(planOf({ parameters: { fanoutMean: 1 }, nodes: 9 }).fanout).toBe(8);
    expect(planOf({ parameters: { fanoutMean: 32 } }).fanout).toBe(64);
  });

  it("refuses an endless model from 2^29 ticks on", () => {
    const clock = { ...EVENTS, periodTicks: 1 };
    const endless = (maxRounds: number) => () =>
      planOf({ protocol: "swim-basic", clock, maxRounds });
    expect(endless(2 ** 29 - 1)).not.toThrow();
    expect(endless(2 ** 29)).toThrow("swim-basic is limited to 536870912 ticks, got 536870912");
    const long = { clock: { ...EVENTS, periodTicks: 2 ** 10 }, maxRounds: 2 ** 19 };
    expect(() => planOf({ protocol: "swim-basic", ...long })).toThrow("got 536870912");
    expect(() => planOf(long)).not.toThrow();
  });

  it("refuses more rounds than the times of Newscast can count", () => {
    const topology = overlay(100) as ReturnType<typeof graph>;
    const rounds = (protocol: "newscast" | "cyclon", maxRounds: number) => () => {
      const views = { ...topology.views!, protocol };
      return planOf({ network: network({ topology: { ...topology, views } }), maxRounds });
    };
    expect(rounds("newscast", 64_970)).not.toThrow();
    expect(rounds("newscast", 64_971)).toThrow("at most 64970 with newscast, got 64971");
    expect(rounds("cyclon", 64_971)).not.toThrow();
  });

  it("refuses a field with the name of a field of the engine", () => {
    const settings = settingsOf({ protocol: "push-sum", nodes: 10 });
    const fields = () => [{ name: "lists", type: "u8", count: 1, meaning: "" } as const];
    expect(() => planTrial({ ...settings, protocol: { ...settings.protocol, fields } })).toThrow(
      'push-sum: the field name "lists" is reserved by the engine',
    );
  });

  it("halves the pool for estimated traffic until the trial fits", () => {
    const given = { protocol: "gossipsub", nodes: 100, clock: EVENTS };
    const settings = settingsOf({ ...given, network: network({ topology: graph(100, 6) }) });
    const messagesOf = (inFlight: number, capacity = 1, needsLinks = true): number | string => {
      const traffic = () => ({ perTick: 0, inFlight });
      const protocol = { ...settings.protocol, needsLinks, traffic };
      const plan = orRefusal(() => planTrial({ ...settings, protocol, capacity }));
      if (typeof plan === "string") return "refused";
      return Math.floor(plan.fields["messagePool"]!.bytes / plan.messageBytes / 1e7) * 1e7;
    };
    // A message has 28 bytes, so 1.5e8 messages fit.
    const stated = [1.2e8, 2.4e8, 3.2e8, 19.2e8, 32e8].map((count) => messagesOf(count));
    expect(stated).toEqual([1.2e8, 1.2e8, 0.8e8, 1.2e8, 1e8]);
    expect([messagesOf(1.2e8, 2), messagesOf(2.4e8, 1, false)]).toEqual([1.2e8, 1.2e8]);
  });
});

it.each([
  [1024, [10, 1], [10, 1]],
  [1025, [10, 2], [10, 2]],
  [4097, [10, 5], [11, 4]],
  [16_384, [10, 16], [12, 4]],
  [16_385, [11, 9], [13, 4]],
  [2 ** 20 + 1, [16, 17], [19, 4]],
  [2 ** 22 + 1, [16, 65], [20, 8]],
  [2 ** 24, [16, 256], [20, 16]],
  [2 ** 24 + 1, [17, 129], [21, 16]],
  [1e9, [22, 239], [26, 16]],
])("cuts %i nodes into shards", (nodes, rounds, events) => {
  const cuts = (["round", "event"] as const).map((kind) => shardCut(nodes, kind, BUSY));
  expect(cuts.map(({ shardShift, shards }) => [shardShift, shards])).toEqual([rounds, events]);
});

it.each([1, 3000, 5000, 800_000, 1e6, 2 ** 22 + 1, 1e9])(
  "the shards of %i nodes on an event clock are of equal size, and contain their nodes",
  (nodes) => {
    for (const cut of [
      shardCut(nodes, "event", BUSY),
      contactCut(nodes, 1),
      contactCut(nodes, 64),
    ]) {
      const shardOf = (node: number): number => Math.imul(node >>> 10, cut.shardScale) >>> 22;
      expect(firstNodeOf(cut, nodes, cut.shards)).toBe(nodes);
      for (let shard = 0; shard < cut.shards; shard++) {
        const first = firstNodeOf(cut, nodes, shard);
        const end = firstNodeOf(cut, nodes, shard + 1);
        expect([shardOf(first), shardOf(end - 1)]).toEqual([shard, shard]);
        expect(end - first).toBeLessThanOrEqual(2 ** cut.shardShift);
        expect(end - first).toBeLessThanOrEqual((1.02 * nodes) / cut.shards + 2048);
      }
    }
  },
);

it.each([
  [1000, 1, 1],
  [40_000, 1, 3],
  [40_000, 4, 4],
  [1e6, 2, 8],
  [1e6, 3, 16],
  [1e8, 64, 256],
])("contacts of %i nodes and %i workers have %i shards", (nodes, workers, shards) => {
  expect(contactCut(nodes, workers).shards).toBe(shards);
});

it.each([
  ["swim-basic", 1000, 1, 16_000],
  ["swim-basic", 1000, 2, 8000],
  ["swim-basic", 1000, 50, 4000],
  ["swim-basic", 10_000, 1, 32_768],
  ["redis-cluster", 2000, 1, 4000],
])(
  "%s with a period of %i ticks and a delay of %i has one shard below %i nodes",
  (protocol, periodTicks, ms, limit) => {
    const clock = { kind: "event", tickMs: 1, periodTicks, timer: "periodic" } as const;
    const shardsOf = (nodes: number, workers: number): number => {
      const network = { ...completeGraph(nodes), latency: { kind: "constant", ms } } as const;
      return planOf({ protocol, nodes, clock, network }, workers).shards;
    };
    expect([shardsOf(limit - 1, 1), shardsOf(limit - 1, 2), shardsOf(limit, 1)]).toEqual([1, 1, 4]);
  },
);

it("gives each worker memory for the messages of its own shards", () => {
  const options = { protocol: "push-sum", nodes: 1e6, clock: EVENTS };
  const [whole] = planOf(options).poolBytes;
  const shares = (workers: number): number[] =>
    planOf(options, workers).poolBytes.map((bytes, _, all) => Math.round(bytes / all.at(-1)!));
  expect(shares(8)).toEqual([0, 1, 0, 1, 0, 1, 0, 1]);
  const [first, second, third] = planOf(options, 3).poolBytes;
  expect([second! / first!, Math.round(third! / first!)]).toEqual([1, 2]);
  expect(planOf(options, 8).fields.messagePool!.count).toBeLessThan(2 * whole!);
});

it("shares items among workers, and has ten steps in a period", () => {
  expect([0, 1, 2].map((worker) => ownRange(7, worker, 3)).join(" ")).toBe("0,2 2,4 4,7");
  expect([stepsPerRound("round"), stepsPerRound("event")]).toEqual([1, 10]);
});

it.each([16_385, 270_001, 1e6, 2 ** 20, 3e6, 1e7, 2 ** 24 - 2 ** 19, 2.1e7, 4e7, 1e8])(
  "cuts %i nodes into equal shards of whole buckets",
  (nodes) => {
    const cut = equalRoundCut(nodes);
    const size = firstNodeOf(cut, nodes, 1);
    expect(size % 2048).toBe(0);
    expect(size).toBeLessThanOrEqual(2 ** cut.shardShift);
    for (let shard = 0; shard <= cut.shards; shard++)
      expect(firstNodeOf(cut, nodes, shard)).toBe(Math.min(nodes, shard * size));
    expect(cut.shards).toBe(Math.ceil(nodes / size));
    const firstOfTwo = firstNodeOf(cut, nodes, ownRange(cut.shards, 0, 2)[1]);
    if (nodes >= 1e6) expect(Math.abs(firstOfTwo / nodes - 0.5)).toBeLessThan(0.015);
  },
);
