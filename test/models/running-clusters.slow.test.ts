/** Ordinary questions about a running cluster get an answer, which does not depend on how the model starts or samples. */
import { describe, expect, it } from "vitest";
import { sum } from "../../src/shared/statistics/sum.js";
import { recordOf, scenarioOf, type Settings } from "../answers/inline.js";
import { onlyInFull, sample } from "../sample.js";

const trialsOf = async (settings: Settings) => (await recordOf(settings)).arms[0]!.trials;
const trialOf = async (settings: Settings) => (await trialsOf({ ...settings, trials: 1 }))[0]!;

async function meanOf(name: string, settings: Settings): Promise<number> {
  const trials = await trialsOf(settings);
  return sum(trials, ({ metrics }) => metrics[name] ?? NaN) / trials.length;
}
function expectNear(value: number, expected: number, tolerance: number): void {
  expect(Math.abs(value / expected - 1), `${value} against ${expected}`).toBeLessThan(tolerance);
}

it.each(
  sample<Settings>(
    [
      { protocol: "cassandra-gossip", trials: 8 },
      { preset: "quickwit", trials: 16 },
      { preset: "akka", trials: 8 },
      { protocol: "phi-accrual", trials: 12 },
      { protocol: "redis-cluster", trials: 8 },
      { protocol: "ring-kv", trials: 8 },
      { protocol: "swim-basic", trials: 100 },
      { preset: "consul-lan", trials: 60 },
      { protocol: "metallb-memberlist", trials: 60 },
    ],
    2,
  ),
)("%j notices a crash at time 0 as soon as a later one", async (cluster) => {
  const timeOf = (at: number) => meanOf("allKnow", { ...cluster, nodes: 10, crash: [`1@${at}s`] });
  expectNear(await timeOf(0), await timeOf(30), 0.08);
});

describe("a phi accrual detector", () => {
  // Each time is that of windows that filled by themselves: for 600 s in Quickwit, and in a plain loop for Cassandra.
  it.each<[Settings, number]>([
    [{ preset: "quickwit", nodes: 12, trials: 12 }, 6700],
    [{ protocol: "cassandra-gossip", nodes: 30, trials: 4 }, 25_500],
  ])("notices an early crash as soon as a late one in %j", async (cluster, ms) => {
    for (const at of [0, 3, 60]) {
      expectNear(await meanOf("allKnow", { ...cluster, crash: [`5@${at}s`] }), ms, 0.12);
    }
  });

  it("raises as many alarms for an early pause as for a late one", async (context) => {
    onlyInFull(context);
    const three = { protocol: "cassandra-gossip", nodes: 3, trials: 30 };
    const alarms = (at: number) =>
      meanOf("falseAlarms", { ...three, pause: [`1@${at}s..${at + 18}s`] });
    const late = await alarms(100);
    for (const at of [0, 3]) expectNear(await alarms(at), late, 0.25);
  });

  it("keeps the heartbeats that are in flight at time 0", async () => {
    const alarms = await meanOf("falseAlarms", {
      protocol: "phi-accrual",
      nodes: 10,
      trials: 2,
      parameters: { spreading: "direct", law: "normal", threshold: 3 },
      network: { latency: "constant", latencyMs: 700 },
      stop: { minRounds: 10, maxRounds: 10 },
    });
    expect(alarms).toBe(0);
  });

  it("times a crash on a long ring only once the windows have filled by themselves", async () => {
    const firstKnows = async (topology: "ring" | "k-out", at: number) => {
      const { metrics } = await trialOf({
        preset: "quickwit",
        nodes: 100,
        parameters: { writers: 2, windowSize: 100 },
        network: { topology, degree: 2 },
        crash: [`1@${at}s`],
      });
      return metrics["firstKnows"];
    };
    expect(await firstKnows("ring", 0)).toBeNull();
    expect(await firstKnows("ring", 100)).toBeGreaterThan(0);
    expect(await firstKnows("k-out", 0)).toBeGreaterThan(0);
  });

  it("is slower about a node that has just restarted", async () => {
    const crash = ["5@10s..11s", "5@20s"];
    const cold = await meanOf("allKnow", { preset: "quickwit", nodes: 12, trials: 4, crash });
    expect(cold).toBeGreaterThan(12_000);
  });

  it.each<Settings>([
    { preset: "quickwit", nodes: 3, trials: 12 },
    { preset: "quickwit", nodes: 200, trials: 2 },
    { protocol: "cassandra-gossip", nodes: 5000, parameters: { subjects: 2, threshold: 5 } },
  ])("gives no false alarm at the start of %j", async (cluster) => {
    const start = { ...cluster, stop: { minRounds: 20, maxRounds: 20 } };
    expect(await meanOf("falseAlarmsPerNodeHour", start)).toBe(0);
  });
});

describe("SWIM", () => {
  it.each([
    [256, [], 256],
    [256, ["10%@5s"], 256],
    [257, [], 32],
    [257, ["10%@5s"], 64],
  ])("with %i nodes and the crashes %j tracks %i", async (nodes, crash, tracked) => {
    for (const protocol of ["swim-basic", "swim-lifeguard"]) {
      const { parameters } = await scenarioOf({ protocol, nodes, crash });
      expect(parameters["subjects"]).toBe(tracked);
    }
  });

  it("times the crash of the last of 256 nodes like that of the first", async () => {
    const timeOf = (node: number) =>
      meanOf("allKnow", { preset: "consul-lan", nodes: 256, trials: 4, crash: [`${node}@5s`] });
    expectNear(await timeOf(255), await timeOf(0), 0.15);
  });

  it("withholds nothing when 60 of 200 nodes are cut off", async (context) => {
    onlyInFull(context);
    const cut = { preset: "consul-lan", nodes: 200, partition: ["30%@10s..20s"] };
    const { metrics, unsure } = await trialOf(cut);
    expect(unsure).toBeUndefined();
    expect(metrics["rejoin"]).toBeGreaterThan(0);
  });
});

describe("Multi-Raft", () => {
  const three = { protocol: "multi-raft-meta-gossip", nodes: 3, parameters: { stores: 3 } };

  it("finishes every write while two of three replicas are up", async () => {
    const { metrics } = await trialOf({ ...three, crash: ["1@5s"] });
    expect([metrics["written"], metrics["unfinishedShare"]]).toEqual([400, 0]);
  });

  it("counts no write while all nodes are down", async () => {
    const { metrics } = await trialOf({ ...three, crash: ["0..2@5050ms..15050ms"] });
    expect([metrics["written"], metrics["unfinishedShare"]]).toEqual([300, 0]);
  });

  it("times the writes of a short partition", async () => {
    const { metrics } = await trialOf({ ...three, partition: ["1@5s..12s"] });
    expect(metrics["writtenMsMax"]).toBeGreaterThan(3000);
  });
});

describe("HyParView", () => {
  const cut = (span: string) =>
    trialOf({ protocol: "hyparview-plumtree", nodes: 30, partition: [`30%@${span}`] });

  it("delivers every broadcast once after a short partition", async () => {
    const { overflows, metrics } = await cut("2s..5s");
    expect([metrics["delivery"], overflows]).toEqual([1, undefined]);
  });

  it("reports too short an interval beside a partition that does not end", async () => {
    const hasty = { protocol: "hyparview-plumtree", nodes: 30, parameters: { interval: 50 } };
    const network = { latency: "constant", latencyMs: 40 } as const;
    const { overflows } = await trialOf({ ...hasty, network, partition: ["29@1s"] });
    expect(overflows).toMatchObject([{ cap: "interval" }]);
  });

  it("names a remedy for a partition that connections may not outlast", async () => {
    const { metrics, unsure } = await cut("2s..30s");
    expect(metrics["delivery"]).toBeNull();
    expect(unsure?.why).toContain("use one partition of at most 15 s");
  });
});

describe("under loss", () => {
  it.each([1_100_000, 2_000_000])(
    "a block of %i bytes has a median under slight loss",
    async (bytes) => {
      const withLoss = (lossRatio: number): Settings => ({
        protocol: "eth-block-legacy",
        nodes: 20,
        trials: 1,
        parameters: { payloadBytes: bytes },
        network: { degree: 4, latency: "constant", latencyMs: 40, lossRatio },
      });
      const { metrics } = await trialOf(withLoss(0.001));
      const roundTrips = bytes / 1460 / (1.22 / Math.sqrt(0.001));
      // A block takes a few hops, and none is much slower than the steady rate.
      expect(metrics["deliveredMsTo50"]).toBeGreaterThan(40);
      expect(metrics["deliveredMsTo50"]).toBeLessThan(3 * 80 * roundTrips);
      expect(metrics["deliveredMsTo99"]).toBeNull();
      expect((await trialOf(withLoss(0.01))).metrics["deliveredMsTo50"]).toBeNull();
    },
  );

  it.each([
    ["cometbft-reactor", 10],
    ["ring-kv", 30],
  ])("%s with %i nodes has no doubt about a figure that it gives", async (protocol, nodes) => {
    expect(
      (await trialOf({ protocol, nodes, network: { lossRatio: 0.05 } })).unsure,
    ).toBeUndefined();
  });

  it.each([
    ["0s..60s", true],
    ["0s..30ms", true],
    ["50s..51s", false],
  ])("a temporary loss at %s withholds the median of a block: %s", async (span, isWithheld) => {
    const { metrics } = await trialOf({
      protocol: "eth-block-legacy",
      nodes: 20,
      parameters: { payloadBytes: 500_000 },
      network: { degree: 4, latency: "constant", latencyMs: 40 },
      lossy: [`3%@${span}`],
    });
    expect(metrics["deliveredMsTo50"] === null).toBe(isWithheld);
  });

  it("ring-kv withholds the time that waits for an exchange", async () => {
    const ring = { protocol: "ring-kv", nodes: 30, crash: ["1@10s..100s"] };
    expect((await trialOf({ ...ring, network: { lossRatio: 0.05 } })).metrics["rejoin"]).toBeNull();
    expect((await trialOf(ring)).metrics["rejoin"]).toBeGreaterThan(0);
  });
});

it("Gossipsub gives Shadow's delay of Waku's large messages with a queue, and a longer one with equal shares", async () => {
  const rates = { uplinkKbps: 38_000, downlinkKbps: 83_000 };
  const mesh = { d: 6, dLow: 4, dHigh: 12, floodPublish: "off", skipSenders: "on" };
  const waku: Settings = {
    protocol: "gossipsub",
    nodes: 1000,
    parameters: { ...mesh, messageBytes: 500_000, checkMs: 12 },
    network: { topology: "k-out", degree: 10, latency: "constant", latencyMs: 100 },
  };
  const shared = await trialOf({ ...waku, environment: rates });
  expect(shared.unsure).toBeUndefined();
  expectNear(shared.metrics["deliveredMsTo50"]!, 2986, 0.1);
  const queued = await trialOf({ ...waku, environment: { ...rates, sharing: "queue" } });
  expect(queued.unsure).toBeUndefined();
  // The median in Shadow, less the time for the proof: waku-org/research, rln-delay-simulations.
  expectNear(queued.metrics["deliveredMsTo50"]!, 1640, 0.1);
});
