/**
 * Tests that models of real systems have their defaults, keys and limits, and run with as few nodes
 * as the real ones.
 */
import { describe, expect, it } from "vitest";
import { protocols } from "../../src/protocols/registry.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { openSuite } from "../../src/runs/suite.js";
import { PRESETS, SYSTEM_PRESETS } from "../../src/simulator/scenario/presets.js";
import { resolveScenario, resolveVariants } from "../../src/simulator/scenario/resolve.js";
import { scenarioSettingsSchema } from "../../src/simulator/scenario/schema.js";
import { tickCaution } from "../../src/simulator/scenario/tick.js";
import { layerOf, scenarioOf, stageOf, valuesOf, type Settings } from "../trials.js";

const SUITES = ["cassandra", "redis", "ring", "serf", "k8s", "raft", "scuttlebutt", "config"];

it.each([...SYSTEM_PRESETS, ...SUITES])("%s runs with 2 and with 3 nodes", async (name) => {
  const { scenarios } = await openSuite(name);
  for (const nodes of [2, 3]) {
    const flags = layerOf({ nodes, stop: { maxRounds: 1 } });
    const built = await Promise.all(
      scenarios.map((layer) => resolveScenario([layer, flags]).build()),
    );
    expect(built.map((scenario) => scenario.nodes)).toEqual(scenarios.map(() => nodes));
    expect(runInline(stageOf(built.at(-1)!), 1).rounds).toBeGreaterThan(0);
  }
});

it.each([
  ["cassandra", "cassandra-gossip"],
  ...[
    "redis-cluster",
    "quickwit",
    "cometbft",
    "alertmanager",
    "metallb",
    "serf-lan",
    "kubernetes",
    "weave",
    "dynamo",
  ].map((preset) => [preset, String(PRESETS[preset]!.protocol)]),
])("the model of %s has its defaults without the preset", async (preset, protocol) => {
  const given = { protocol, nodes: 12, clock: { kind: "event" } } as const;
  const [bare, set] = await Promise.all([scenarioOf(given), scenarioOf({ ...given, preset })]);
  expect(bare.parameters).toEqual(set.parameters);
  const periodMs = ({ clock }: typeof bare): number => clock.periodTicks * clock.tickMs;
  expect(periodMs(bare)).toBeCloseTo(periodMs(set));
});

describe("a system's own keys", () => {
  it("set parameters that the model has, in presets that exist", () => {
    for (const { id, systems = [], parameters } of protocols) {
      const names = [...Object.keys(parameters), "clock.periodMs"];
      for (const { keys, presets = [] } of systems) {
        expect(names).toEqual(expect.arrayContaining(Object.values(keys).map(({ sets }) => sets)));
        expect(presets.map((preset) => PRESETS[preset]?.protocol)).toEqual(presets.map(() => id));
      }
    }
  });

  it.each<[string, NonNullable<Settings["parameters"]>, object]>([
    [
      "valkey",
      { "cluster-node-timeout": 500, "cluster-message-gossip-perc": 25 },
      { nodeTimeout: 500, gossipDivisor: 4 },
    ],
    [
      "consul",
      { "gossip_lan.probe_interval": "100ms", suspicion_mult: 10 },
      { probeInterval: 100, suspicionMult: 10 },
    ],
    [
      "tempo",
      { heartbeat_timeout: "1m30s", "memberlist.gossip-nodes": 3 },
      { heartbeatTimeout: 90_000, fanout: 3 },
    ],
    ["alertmanager", { "--cluster.peer-timeout": "5s" }, { peerTimeout: 5000 }],
    [
      "cometbft",
      { timeout_commit: "0s", timeout_prevote: "2s", timeout_precommit: 2000 },
      { timeoutCommit: 0, timeoutVotes: 2000 },
    ],
    [
      "etcd",
      { "heartbeat-interval": 300, "election-timeout": 2000, "pre-vote": "false" },
      { clockStep: 300, electionTimeoutMin: 1800, electionTimeoutMax: 3600, preVote: 0 },
    ],
  ])("work for %s", async (preset, parameters, expected) => {
    expect((await scenarioOf({ preset, nodes: 5, parameters })).parameters).toMatchObject(expected);
  });

  it("replace a parameter of an earlier layer, take ranges, and may set the period", async () => {
    const file = layerOf({ preset: "etcd", parameters: { electionTimeoutMin: 700 } });
    const flags = layerOf({ parameters: { "election-timeout": [1000, 5000] } });
    const timeouts = resolveVariants([file, flags]).variants.map(
      ({ settings }) => settings.parameters,
    );
    expect(timeouts).toMatchObject([
      { electionTimeoutMin: 1000, electionTimeoutMax: 2000 },
      { electionTimeoutMin: 5000, electionTimeoutMax: 10_000 },
    ]);
    const { clock } = await scenarioOf({
      preset: "quickwit",
      nodes: 3,
      parameters: { gossip_interval_ms: 500 },
    });
    expect(clock.periodTicks * clock.tickMs).toBe(500);
  });

  it.each<[string, NonNullable<Settings["parameters"]>, RegExp]>([
    [
      "valkey",
      { "cluster-node-timeout": 5 },
      /^parameters.cluster-node-timeout must be .* from 200 to/,
    ],
    ["valkey", { "cluster-node-timout": 5000 }, /did you mean "?cluster-node-timeout/],
    [
      "cometbft",
      { timeout_prevote: "2s", timeout_precommit: "3s" },
      /timeout_precommit must be 2000, because the model has only one/,
    ],
    [
      "etcd",
      { electionTimeoutMin: 5000, electionTimeoutMax: 2000 },
      /\(5000 ms\) must not exceed electionTimeoutMax \(2000 ms\)/,
    ],
  ])("are refused for %s with %j", async (preset, parameters, message) => {
    await expect(async () => scenarioOf({ preset, nodes: 3, parameters })).rejects.toThrow(message);
  });
});

it.each([
  [{ electionTimeoutMin: 3000 }, [3000, 6000], 1],
  [{ electionTimeoutMax: 800 }, [400, 800], 1],
  [{ electionTimeoutMin: 1500 }, [1500, 2000], 0],
])("one end of a range, %j, takes the other with it", async (parameters, ends, notes) => {
  const resolved = resolveScenario([
    { settings: { protocol: "raft-gossip", preset: "etcd", parameters }, label: String },
  ]);
  const { electionTimeoutMin, electionTimeoutMax } = (await resolved.build()).parameters;
  expect([electionTimeoutMin, electionTimeoutMax]).toEqual(ends);
  expect(resolved.notes.filter((note) => note.includes("conflicts with"))).toHaveLength(notes);
});

it.each<[Settings, string | undefined]>([
  [{ protocol: "cassandra-gossip", parameters: { threshold: 5 } }, undefined],
  [
    { protocol: "cassandra-gossip", parameters: { threshold: 3 } },
    "Cassandra requires phi_convict_threshold (threshold) to be between 5 and 16, got 3",
  ],
  [{ protocol: "raft-gossip" }, undefined],
  [
    { preset: "etcd", parameters: { heartbeatInterval: 250 } },
    "etcd needs an election-timeout of at least 5 times the heartbeat-interval of 250 ms, not 1000 ms",
  ],
])("names what the system would refuse in %j", (settings, expected) => {
  const { refusal, notes } = resolveScenario([layerOf({ nodes: 5, ...settings })]);
  expect([refusal, notes]).toEqual([expected, expected === undefined ? [] : [expected]]);
});

it("limits a fan-out to the peers of a small cluster, as the system does", () => {
  const { notes } = resolveScenario([
    layerOf({ preset: "loki", nodes: 3, parameters: { gossip_nodes: 5 } }),
  ]);
  expect(notes).toEqual(["parameters.gossip_nodes 5 is capped at 2 with 3 nodes"]);
});

it("sends as many copies of a ring's entry as the multiplier gives, whatever the fan-out", async () => {
  const copies: number[] = [];
  for (const retransmitMult of [3, 4, 5, 6]) {
    // One instance is tracked, so a packet has one entry. Each of 8 nodes passes each of 20 heartbeats on.
    const parameters = { retransmitMult, subjects: 1, pushPullInterval: "1h" };
    const [messages = 0] = await valuesOf("messages", {
      preset: "loki",
      nodes: 8,
      parameters,
      stop: { maxRounds: 500 },
    });
    copies.push(Math.round(messages / 8 / 20));
  }
  expect(copies).toEqual([3, 4, 5, 6]);
});

it("warns of a coarse tick only when the user chose it, or the latencies", async () => {
  const cautionOf = async (settings: Settings) =>
    tickCaution(await scenarioOf({ preset: "consul", nodes: 5, ...settings }));
  expect(await cautionOf({})).toBeUndefined();
  expect(await cautionOf({ clock: { tickMs: 2 } })).toMatch(/shorter than the tick of 2 ms/);
  expect(await cautionOf({ network: { latencyMs: 0.1 } })).toMatch(/shorter than the tick of 1 ms/);
});

it("runs a list of names as one suite, at one size", async () => {
  const { name, scenarios } = await openSuite("push, pull,etcd,push");
  expect(name).toBe("push-vs-pull-vs-etcd");
  expect(scenarios.map(({ settings }) => settings.nodes)).toEqual([3, 3, 3]);
  await expect(openSuite("push,pul")).rejects.toThrow(/got "pul"/);
  await expect(openSuite("push,cassandra")).rejects.toThrow(/cassandra has \d+ scenarios/);
});

it.each([
  ["pre-vote", true, 1],
  ["pre-vote", false, 0],
  ["preVote", false, 0],
])("a file may have the switch %s: %s without quotes", async (name, value, preVote) => {
  const { parameters } = scenarioSettingsSchema.parse({
    name: "etcd",
    protocol: "raft-gossip",
    parameters: { [name]: value },
  });
  const scenario = await scenarioOf({ preset: "etcd", nodes: 3, parameters: parameters! });
  expect(scenario.parameters).toMatchObject({ preVote });
});
