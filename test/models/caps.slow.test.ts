/**
 * A limit of a model is never a result. Under heavy load, each model either has room for all its work, so that more room
 * changes nothing, or reports an overflow. Every cap that a model declares has a case that reaches it.
 */
import { describe, expect, it } from "vitest";
import { capsOf } from "../../src/protocols/model.js";
import type { Protocol } from "../../src/protocols/protocol.js";
import { findProtocol, protocols } from "../../src/protocols/registry.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { recordOf, type Settings } from "../answers/inline.js";
import { isLinked } from "../engine/small-trial.js";
import { sample } from "../sample.js";

/** Runs one trial of 40 nodes, unless the settings say otherwise. */
async function outcomeOf(id: string, settings: Settings) {
  const protocol = findProtocol(id)!;
  const network = {
    ...(isLinked(protocol) && { topology: "k-out" as const, degree: 4 }),
    ...settings.network,
  };
  const record = await recordOf({ protocol: id, nodes: 40, trials: 1, ...settings, network });
  const { digest, metrics, series, overflows = [] } = record.arms[0]!.trials[0]!;
  const isNoted = runContent([record]).answer.startsWith("Model limitation");
  return { digest, metrics, series, caps: overflows.map(({ cap }) => cap), isNoted };
}

const set = (parameters: NonNullable<Settings["parameters"]>, more: Settings = {}): Settings => ({
  parameters,
  ...more,
});

const slow = (latencyMs: number): Settings => ({ network: { latency: "constant", latencyMs } });

/** A usual stream has 20 items, one each second. */
const ITEMS = set({ items: 400, interval: 50 });
const REQUESTS = set({ entries: 400, entryInterval: 2.5 }, { nodes: 16 });
/** A failure detector's usual load is one crash. */
const CRASHES: Settings = { nodes: 60, crash: ["20..39@5s"], stop: { maxRounds: 120 } };
/** The load of a model with a single rumor or aggregate is the cluster, usually 40 nodes in these tests. */
const NODES: Settings = { nodes: 800 };

/** Twenty times the usual load of each model: its default rate, and as much more work as its parameters allow. */
const HEAVY: Readonly<Record<string, Settings>> = {
  "alertmanager-ha": set({ alerts: 32, alertInterval: 500 }, { nodes: 60 }),
  "anti-entropy": set({ initialUpdates: 20, updatesPerRound: 20 }),
  "bitcoin-block-compact": set({ blocks: 40, interval: 30_000 }),
  "bitcoin-erlay": ITEMS,
  "bitcoin-tx-trickle": ITEMS,
  "bt-pex": set({ joinMs: 3000 }, { nodes: 200, stop: { maxRounds: 6 } }),
  "cassandra-gossip": CRASHES,
  "chitchat-scuttlebutt": set({ writers: 32, writesPerRound: 40 }),
  "cometbft-reactor": set({ heights: 40, blockBytes: 400_000 }, { nodes: 10 }),
  "config-spread": set({ changes: 20, changeRounds: 2 }),
  "dht-gossip-lookup": set({ lookups: 20_000, interval: 2.5 }),
  "dpos-blocks": set({ slotTime: 25, offset: 20, slots: 300, finality: "savanna" }),
  "dynamo-kv": set({ operationInterval: 50 }, { crash: ["10%@2s..22s"], stop: { maxRounds: 600 } }),
  "eth-block-legacy": set({ items: 400, interval: 650 }),
  "eth-tx-sqrt": ITEMS,
  flood: NODES,
  "gossip-p": NODES,
  gossipsub: ITEMS,
  "hyparview-plumtree": set({ broadcasts: 1024, interval: 50 }, slow(20)),
  "k8s-endpoint-churn": set({ changes: 256, changeInterval: 25 }),
  "kad-dht": set({ lookups: 20_000, interval: 2.5 }),
  "median-counter": NODES,
  "metallb-memberlist": CRASHES,
  "multi-raft-meta-gossip": set({ writes: 8000, writeInterval: 5 }),
  "paxos-semantic-gossip": REQUESTS,
  "pbft-broadcast": REQUESTS,
  "pbft-gossip": REQUESTS,
  "phi-accrual": CRASHES,
  pull: NODES,
  push: NODES,
  "push-pull": NODES,
  "push-pull-3msg": NODES,
  "push-pull-average": NODES,
  "push-sum": NODES,
  quantile: NODES,
  "raft-gossip": REQUESTS,
  "redis-cluster": CRASHES,
  "replica-sync": set({ updates: 160, updatesPerRound: 20 }),
  "ring-kv": set({ heartbeatInterval: 250 }, CRASHES),
  "rumor-mongering": NODES,
  "rumor-stream": set({ rumors: 1280, rumorsPerRound: 20 }),
  "serf-event": set({ events: 400, eventInterval: 50 }),
  sketch: NODES,
  "swim-basic": CRASHES,
  "swim-lifeguard": CRASHES,
  "weave-mesh-topology": set({ changes: 255, changeInterval: 250 }),
};

/** The parameters that only give a model room, each with its smallest size to try. The sizes double up to the maximum. */
const CAPACITIES: Readonly<Record<string, number>> = {
  activeItems: 32,
  activeEvents: 32,
  activeBlocks: 64,
  hints: 2,
  listSize: 125,
};
const capacitiesOf = ({ id, parameters }: Protocol): [string, number][] =>
  id === "anti-entropy"
    ? [["slots", 32]]
    : Object.entries(CAPACITIES).filter(([name]) => name in parameters);

/** These models choose peers by the number of an item's slot, so more room gives other, equally likely choices. */
const DRAWS_BY_SLOT = ["eth-block-legacy", "eth-tx-sqrt"];
/** The models whose largest room is too small for their heavy load. */
const TOO_HEAVY = ["bitcoin-erlay", "bitcoin-tx-trickle", "hyparview-plumtree", "serf-event"];

it("knows the heavy load of every model", () => {
  expect(Object.keys(HEAVY).sort()).toEqual(protocols.map(({ id }) => id).sort());
});

describe.each(sample(protocols, 4))("$id at twenty times its usual load", (protocol) => {
  const { id } = protocol;
  it("has the same measures with twice the room, or says that it had too little", async () => {
    const load = HEAVY[id]!;
    expect((await outcomeOf(id, load)).isNoted).toBe(TOO_HEAVY.includes(id));
    for (const [name, least] of capacitiesOf(protocol)) {
      const withRoom = (size: number) =>
        outcomeOf(id, { ...load, parameters: { ...load.parameters, [name]: size } });
      let smaller = await withRoom(least);
      for (let size = 2 * least; size <= protocol.parameters[name]!.max; size *= 2) {
        const larger = await withRoom(size);
        if (!smaller.isNoted) expectSame(id, smaller.metrics, larger.metrics);
        smaller = larger;
      }
    }
  });
});

type Metrics = Awaited<ReturnType<typeof outcomeOf>>["metrics"];

function expectSame(id: string, smaller: Metrics, larger: Metrics): void {
  if (!DRAWS_BY_SLOT.includes(id)) return expect(smaller).toEqual(larger);
  expect(smaller["coverage"]).toBe(larger["coverage"]);
  for (const name of ["messages", "requests", "bytes"])
    expect(smaller[name]! / larger[name]!).toBeCloseTo(1, 1);
}

describe("a window follows from the work", () => {
  it("gossipsub reaches all nodes with 250 messages in a second", async () => {
    const network = { ...slow(100).network, degree: 8 };
    const { metrics, caps } = await outcomeOf(
      "gossipsub",
      set({ items: 250, interval: 4 }, { nodes: 200, network }),
    );
    expect([metrics["residue"], caps]).toEqual([0, []]);
  });

  it("serf-event delivers a burst of 250 events", async () => {
    const { metrics, caps } = await outcomeOf(
      "serf-event",
      set({ events: 250, eventInterval: 5 }, { nodes: 100 }),
    );
    expect([metrics["deliveredShare"], caps]).toEqual([1, []]);
  });

  it("anti-entropy sends all of 500 initial updates", async () => {
    const parameters = { method: "merkle", leafBits: 16, initialUpdates: 500, entryBytes: 200 };
    const { metrics, caps } = await outcomeOf("anti-entropy", set(parameters, { nodes: 2 }));
    expect([metrics["bytesPerNode"]! / 255_000, caps]).toEqual([expect.closeTo(1, 1), []]);
  });

  it("anti-entropy has all the traffic of a stream with rare exchanges", async () => {
    const parameters = { method: "merkle", updatesPerRound: 4, every: 10 };
    const { metrics, caps } = await outcomeOf("anti-entropy", set(parameters, { nodes: 200 }));
    // Each node gets 4 updates of 256 bytes in a round. The whole trial sends 1,740 bytes in each of its 160 rounds.
    const shares = [metrics["updateBytesPerNodeRound"]! / 1024, metrics["bytesPerNode"]! / 278_400];
    expect([...shares, caps]).toEqual([expect.closeTo(1, 1), expect.closeTo(1, 1), []]);
  });

  it.each<[string, Settings]>([
    [
      "anti-entropy",
      set({ updatesPerRound: 0.2, streamRounds: 1000 }, { partition: ["0..9@10..500"] }),
    ],
    ["bitcoin-tx-trickle", set({ items: 100, hostile: 0.3 })],
    ["serf-event", set({ events: 100 }, { partition: ["0..9@5s..100s"] })],
    ["dynamo-kv", { nodes: 100, partition: ["30%@10s..50s"] }],
    ["kad-dht", set({ start: "joins", lookups: 100 }, { nodes: 2000 })],
    ["swim-lifeguard", { nodes: 300, crash: ["40%@5s"] }],
  ])("%s has room for work that faults or joins prolong", async (id, settings) => {
    expect((await outcomeOf(id, settings)).caps).toEqual([]);
  });

  it("a slow stream keeps the window of 64", async () => {
    const { digest } = await outcomeOf("gossipsub", set({ items: 70 }));
    expect(digest).toBe((await outcomeOf("gossipsub", set({ items: 70, activeItems: 64 }))).digest);
  });
});

describe("anti-entropy says what it counts", () => {
  const tree = { method: "merkle", keys: 3e7, leafBits: 15, childBits: 1, entryBytes: 1000 };

  // A leaf has 3e7 / 2^15 = 916 rows. One of the two nodes lacks one update, and each node calls the other.
  it.each([
    ["ids", "pull", 0.5],
    ["rows", "pull", 916.5],
    ["rows", "push", 916.5],
    ["rows", "push-pull", 1833],
  ])("a leaf that costs its %s, by %s, is %d kB of updates", async (leafCost, direction, kB) => {
    const { metrics, series } = await outcomeOf(
      "anti-entropy",
      set({ ...tree, leafCost, direction }, { nodes: 2, stop: { maxRounds: 1 } }),
    );
    expect(series.measures!["updateBytesPerNode"]!.at(-1)).toBeCloseTo(1000 * kB, -2);
    expect(metrics["overStreamedShare"]).toBeGreaterThan(0.999);
  });

  it("a node that lacks a new update is not in sync", async () => {
    const { metrics } = await outcomeOf("anti-entropy", { nodes: 3 });
    expect(metrics["missingPerNodeMean"]).toBeGreaterThan(0);
    expect(metrics["inSyncShareMean"]).toBeCloseTo(1 - metrics["missingPerNodeMean"]!);
  });
});

const rounds = (maxRounds: number): Settings => ({ stop: { minRounds: maxRounds, maxRounds } });
/** Partitions that each cut off another node for a second. */
const cuts = (count: number, from: (node: number) => number): string[] =>
  Array.from({ length: count }, (_, node) => `${node}@${from(node)}s..${from(node) + 1}s`);

/** Cases that reach a cap: the model, the cap, and settings. */
const REACHED: readonly [string, string, Settings][] = [
  [
    "alertmanager-ha",
    "watched",
    set({ alerts: 1 }, { nodes: 70, crash: ["0..65@1s"], ...rounds(100) }),
  ],
  ["anti-entropy", "slots", set({ updatesPerRound: 4, k: 50, slots: 64 })],
  [
    "anti-entropy",
    "slots",
    set({ updatesPerRound: 4, method: "checksum", recentRounds: 50, slots: 64 }),
  ],
  ["bitcoin-block-compact", "blocks", set({ blocks: 60, interval: 100 }, slow(2000))],
  ["bitcoin-erlay", "activeItems", set({ items: 100, interval: 100, activeItems: 32 })],
  ["dpos-blocks", "seen", set({ spread: "on" }, { nodes: 100, partition: ["50%@10s..100s"] })],
  [
    "dpos-blocks",
    "votes",
    set({ finality: "savanna", slots: 60, slotTime: 10, offset: 0 }, slow(200)),
  ],
  ["dynamo-kv", "hints", set({ hints: 1 }, { crash: ["20%@5s..30s"] })],
  [
    "dynamo-kv",
    "clocks",
    set({ tokens: 1, activeKeys: 1, writeShare: 1 }, { nodes: 3, ...rounds(500) }),
  ],
  ["dynamo-kv", "candidates", set({ replicas: 4, removals: 3, removeAt: 1000 }, rounds(20))],
  ["eth-tx-sqrt", "activeItems", set({ items: 100, interval: 1, activeItems: 32 }, slow(100))],
  [
    "gossip-p",
    "repeats",
    set(
      { fanout: 0, p0: 1, wait: 1, copyPower: 0.001 },
      { nodes: 1500, network: { topology: "complete", lossRatio: 0.5 } },
    ),
  ],
  ["hyparview-plumtree", "interval", set({ broadcasts: 5, interval: 50 }, slow(50))],
  [
    "hyparview-plumtree",
    "hops",
    set({ broadcasts: 1, active: 2, interval: 20_000 }, { nodes: 600 }),
  ],
  ["k8s-endpoint-churn", "deaths", { crash: ["5@1s..2s", "5@3s..4s"] }],
  ["k8s-endpoint-churn", "untracked", set({ subjects: 1 }, { crash: ["5@1s", "6@2s"] })],
  ["kad-dht", "lookups", set({ lookups: 5000, interval: 0.1 })],
  ["kad-dht", "entries", set({ lookups: 400 }, { nodes: 1000, crash: ["60%@1s"] })],
  [
    "multi-raft-meta-gossip",
    "pending",
    set({ ranges: 1, writes: 2000, writeInterval: 1 }, slow(1000)),
  ],
  ["multi-raft-meta-gossip", "tries", set({ writes: 1, retryInterval: 10 }, slow(2000))],
  [
    "multi-raft-meta-gossip",
    "terms",
    set(
      { ranges: 1, writes: 0, electionTimeout: 20 },
      { nodes: 5, partition: ["0@0", "1@0", "2@0", "3@0"], ...rounds(600) },
    ),
  ],
  [
    "phi-accrual",
    "generations",
    {
      nodes: 3,
      environment: {
        churn: { session: "600 ms", downtime: "400 ms", state: "lost" },
      },
      // About 800 sessions for each node. Only those that last until a heartbeat count, which is about 60 %.
      ...rounds(4000),
    },
  ],
  [
    "raft-gossip",
    "terms",
    set(
      { electionTimeoutMin: 1, electionTimeoutMax: 2 },
      { nodes: 5, partition: ["1@0"], ...rounds(40) },
    ),
  ],
  [
    "ring-kv",
    "splits",
    set(
      { heartbeatInterval: 600_000, gossipInterval: 2000 },
      {
        nodes: 12,
        partition: Array.from(
          { length: 9 },
          (_, node) => `${node}@${700 * node}s..${700 * node + 690}s`,
        ),
      },
    ),
  ],
  ["serf-event", "activeEvents", set({ events: 40, activeEvents: 32 })],
  [
    "swim-lifeguard",
    "relays",
    set(
      {
        indirectChecks: 16,
        probeTimeout: 990,
        awarenessMaxMultiplier: 1,
        probeInterval: 1000,
        suspicionMult: 9,
      },
      {
        nodes: 200,
        partition: ["50%@2s"],
        environment: { churn: { session: "3 s", downtime: "1 s" } },
        ...rounds(60),
      },
    ),
  ],
  [
    "swim-lifeguard",
    "transmits",
    set({ retransmitMult: 20 }, { nodes: 1000, crash: ["3@1s"], ...rounds(15) }),
  ],
  [
    "swim-lifeguard",
    "confirmations",
    set({ suspicionMult: 10, suspicionMaxTimeoutMult: 1 }, { nodes: 12, crash: ["3..10@1s"] }),
  ],
  ["swim-basic", "cuts", { partition: cuts(21, (node) => node) }],
];
/** Only runs of a minute or more reach these caps. */
const OUT_OF_REACH = [
  "cassandra-gossip heartbeats",
  "chitchat-scuttlebutt heartbeats",
  "cometbft-reactor rounds",
  "dpos-blocks chain",
  "phi-accrual heartbeats",
  "redis-cluster epochs",
  "redis-cluster pings",
];

it("has a case for every cap", () => {
  // Models of one family share their caps.
  const capOf = (id: string, name: string): string =>
    capsOf(findProtocol(id)!.model)[name]!.meaning;
  const reached = REACHED.map(([id, name]) => capOf(id, name));
  const withoutCase = protocols.flatMap(({ id, model }) =>
    Object.keys(capsOf(model))
      .filter((name) => !reached.includes(capOf(id, name)))
      .map((name) => `${id} ${name}`),
  );
  expect(withoutCase).toEqual(OUT_OF_REACH);
});

it.each(sample(REACHED, 4))("%s reports an overflow of its cap %s", async (id, cap, settings) => {
  const { caps, isNoted } = await outcomeOf(id, settings);
  expect([caps, isNoted]).toEqual([expect.arrayContaining([cap]), true]);
});
