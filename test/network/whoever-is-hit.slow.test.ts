/** Tests that every node that a crash, a pause or a partition hits is tracked, and counts once. */
import { describe, expect, it } from "vitest";
import { meanOf, valuesOf, type Settings } from "../trials.js";
import { sample } from "../sample.js";

const NODES = 100;
/**
 * One of the evenly spread tracked nodes, one between them, and one after the last. None is a seed.
 */
const HIT = [24, 7, 98];
const TRIALS = 4;
const CLOCK = { tickMs: 10 };

const DETECTORS: [string, Settings][] = [
  ["swim-lifeguard", { parameters: { subjects: 8 } }],
  ["swim-basic", { parameters: { subjects: 8 } }],
  ["cassandra-gossip", { parameters: { subjects: 8, threshold: 5 } }],
  [
    "phi-accrual",
    {
      parameters: { subjects: 8, spreading: "direct", threshold: 3 },
      clock: { ...CLOCK, periodMs: 1000 },
    },
  ],
  ["chitchat-scuttlebutt", { parameters: { writers: 8 }, clock: { ...CLOCK, kind: "event" } }],
  [
    "ring-kv",
    {
      parameters: {
        subjects: 8,
        gossipInterval: 500,
        heartbeatInterval: 1000,
        heartbeatTimeout: 10_000,
      },
    },
  ],
  // Fewer columns than nodes, as in a large cluster.
  ["redis-cluster", { parameters: { subjects: 8, columns: 16, replicas: 0, nodeTimeout: 8000 } }],
];

describe.each(DETECTORS)("%s", (protocol, own) => {
  const settings = (outage: object, maxRounds: number): Settings => ({
    protocol,
    nodes: NODES,
    clock: CLOCK,
    ...own,
    stop: { maxRounds: protocol === "ring-kv" ? 2 * maxRounds : maxRounds },
    environment: { outages: [{ from: "15 s", ...outage }] },
  });

  it("finds a crash equally fast, whichever node it hits", async () => {
    const means: number[] = [];
    for (const first of HIT)
      means.push(meanOf(await valuesOf("allKnow", settings({ first }, 45), TRIALS)));
    expect(Math.max(...means) / Math.min(...means)).toBeLessThan(1.35);
  });

  it.each(sample(HIT, 1))(
    "counts one false alarm at each observer of a long pause of node %i",
    async (first) => {
      const paused = settings({ first, until: "100 s", effect: "pause" }, 50);
      const [alarms = NaN] = await valuesOf("falseAlarmsPerNode", paused);
      expect(alarms * NODES).toBeCloseTo(NODES - 1, 6);
    },
  );
});

it("an agent that is paused five times in 150 s causes 119 false alarms per node per hour", async () => {
  const outages = [
    { from: "10 s", until: "22 s", every: "30 s", first: 7, effect: "pause" as const },
  ];
  const settings = {
    preset: "consul-lan",
    nodes: NODES,
    // The rate counts from the first pause.
    stop: { maxRounds: 160 },
    environment: { outages },
  };
  expect((await valuesOf("falseAlarmsPerNodeHour", settings))[0]).toBeCloseTo(118.8, 6);
});

it.each([0.01, 0.3, 0.99])(
  "a cut of %f gives one alarm for each pair across it, as if all were tracked",
  async (share) => {
    const environment = { partitions: [{ from: "10 s", share }] };
    const parameters = { subjects: 8, spreading: "direct", threshold: 3 };
    const clock = { ...CLOCK, periodMs: 1000 };
    const settings = {
      protocol: "phi-accrual",
      nodes: NODES,
      parameters,
      clock,
      environment,
      stop: { maxRounds: 36 },
    };
    const [alarms = NaN] = await valuesOf("falseAlarmsPerNode", settings);
    expect(alarms * NODES).toBeCloseTo(2 * share * (1 - share) * NODES ** 2, 6);
  },
);

it("tracks every node of a small cluster, and hits one node when a share is less than one", async () => {
  for (const crash of ["2@5s", "10%@5s"]) {
    const [allKnow] = await valuesOf("allKnow", { preset: "consul", nodes: 3, crash: [crash] });
    expect(allKnow).toBeGreaterThan(4000);
  }
});

it("counts the time without a leader when a partition cuts the leader off", async () => {
  const environment = { partitions: [{ from: "3 s", until: "20 s", share: 0.2 }] };
  const [ms] = await valuesOf("leaderlessMs", { preset: "etcd", nodes: 5, environment });
  expect(ms).toBeGreaterThan(900);
  expect(ms).toBeLessThan(4000);
});
