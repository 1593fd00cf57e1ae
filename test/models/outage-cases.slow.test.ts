/** Outages whose true answers are known from a system's source, or from a calculation. */
import { describe, expect, it } from "vitest";
import { runContent } from "../../src/report/documents/run/document.js";
import { limitationOf } from "../../src/simulator/scenario/domain.js";
import { plain, recordOf, scenarioOf, type Settings } from "../answers/inline.js";
import { onlyInFull } from "../sample.js";

const COARSE = { network: { latency: "constant", latencyMs: 10 }, clock: { tickMs: 10 } } as const;

async function answerOf(settings: Settings) {
  const record = await recordOf({ trials: 1, ...settings });
  const { summary } = record.arms[0]!;
  const headline = plain(runContent([record]).answer);
  return { record, headline, mean: (name: string) => summary[name]!.mean };
}

function expectBetween(value: number | null, least: number, most: number): void {
  expect(value).toBeGreaterThanOrEqual(least);
  expect(value).toBeLessThanOrEqual(most);
}

describe("etcd times the election that replaces", () => {
  const etcd = { preset: "etcd", nodes: 3, trials: 6 };

  // Followers time out after 1 to 2 s of silence.
  it.each<[string, Settings]>([
    ["a slow leader", { slow: ["leader:3s@5s..20s"] }],
    ["a leader whose messages are lost", { cut: ["0:out@5s..20s"] }],
  ])("%s", async (_, fault) => {
    const { headline, mean } = await answerOf({ ...etcd, ...fault });
    expect(headline).toContain("a new leader is elected after");
    expectBetween(mean("leaderlessMs"), 1000, 2000);
    expectBetween(mean("noticedMs"), 900, mean("leaderlessMs")!);
  });

  // Three members of etcd 3.4.16 on loopback took 0.89 to 1.55 s.
  it("a leader that restarts at once, and blames no late messages", async () => {
    const { mean } = await answerOf({ ...etcd, crash: ["0@5s..5.3s"] });
    expectBetween(mean("leaderlessMs"), 900, 1550);
    expect(mean("needlessCandidacies")).toBe(0);
  });

  it("a leader that a returning member deposes", async () => {
    const { mean } = await answerOf({
      ...etcd,
      partition: ["2@5s..20s"],
      parameters: { preVote: 0 },
    });
    expectBetween(mean("leaderlessMs"), 1000, 5000);
  });
});

describe("etcd's clock", () => {
  const etcd = { preset: "etcd", nodes: 3, trials: 30, parameters: { entryInterval: 1000 } };

  // Three members of etcd 3.4.16 on loopback took 0.18 to 0.84 s after a start, and 0.2 to 0.43 s after a restart.
  it.each([
    [{}, 200, 500],
    // 200 ms, and a quarter of the random 3 s.
    [{ electionTimeoutMin: 3000, electionTimeoutMax: 6000 }, 700, 1100],
    // Two members have only one peer each.
    [{ voters: 2 }, 1100, 1500],
    // One step, and half of the random second.
    [{ voters: 1 }, 350, 650],
  ])("at a start with %j elects after %i to %i ms", async (parameters, least, most) => {
    const { mean } = await answerOf({ ...etcd, parameters: { start: "nobody", ...parameters } });
    expectBetween(mean("firstAgreement"), least, most);
  });

  it.each<[string, Settings, number, number]>([
    ["all members return", { crash: ["0..2@5s..10s"] }, 200, 400],
    ["the third stays down", { crash: ["0..1@5s..10s", "2@5s"] }, 1100, 1500],
    ["the third is cut off", { crash: ["0..2@5s..10s"], partition: ["2@6s..20s"] }, 1100, 1500],
    ["the third comes 0.5 s later", { crash: ["0..1@5s..10s", "2@5s..10.5s"] }, 500, 700],
  ])("skips steps only with two peers: %s", async (_, faults, least, most) => {
    const { mean } = await answerOf({ ...etcd, ...faults });
    expectBetween(mean("leaderlessMs")! - 5000, least, most);
  });

  it.each<[string, Settings]>([
    ["a follower restarts", { crash: ["1@5s..10s"] }],
    ["all members pause for longer than any timeout", { pause: ["0..2@5s..8s"] }],
  ])("starts no election when %s", async (_, fault) => {
    const parameters = { ...etcd.parameters, preVote: 0 };
    expect((await answerOf({ ...etcd, parameters, ...fault })).mean("candidacies")).toBe(0);
  });
});

describe("Akka answers the waiting requests when it resumes", () => {
  const akka = { preset: "akka", nodes: 5, trials: 20, stop: { maxRounds: 90 } };
  const alarms = async (settings: Settings) =>
    (await answerOf({ ...akka, ...settings })).mean("falseAlarmsPerNode");

  // Phi reaches 8 after a silence of 4.52 s, and the last reply is at most 1 s older than the pause.
  it.each<[string, Settings]>([
    ["a pause of 3.4 s", { pause: ["2@60s..63.4s"] }],
    ["that pause at time 0", { pause: ["2@0s..3.4s"] }],
    ["a pause of all nodes", { pause: ["0..4@60s..63.4s"] }],
    ["two pauses without a turn between them", { pause: ["2@60s..63.4s", "2@63.5s..66.9s"] }],
    [
      "the accepted pause, at an interval of 3 s",
      { pause: ["2@60s..67s"], clock: { periodMs: 3000 }, parameters: { acceptedPause: 7000 } },
    ],
  ])("and so survives %s", async (_, settings) => {
    expect(await alarms(settings)).toBe(0);
  });

  it("but is suspected in a longer pause", async () => {
    expect(await alarms({ pause: ["2@60s..65s"] })).toBeGreaterThan(0);
  });
});

describe("finality of delegated proof of stake", () => {
  const dpos = { protocol: "dpos-blocks", nodes: 21, ...COARSE };
  const three = { nodes: 3, parameters: { producers: 3 } };

  it.each<[string, Settings]>([
    ["one of three producers", { ...three, crash: ["1@60s"] }],
    ["7 of 21 producers", { parameters: { finality: "savanna" }, crash: ["5..11@480s"] }],
    ["a link to one of three", { ...three, partition: ["1@60s"] }],
    ["a current block after a restart of all", { ...three, crash: ["0..2@60s..70s"] }],
    [
      "a quorum just before the last slot",
      { nodes: 3, parameters: { producers: 3, slots: 130 }, crash: ["1@60s"] },
    ],
  ])("stops without %s", async (_, settings) => {
    const { headline, mean } = await answerOf({ ...dpos, ...settings });
    expect(headline).toMatch(/: finality stops/);
    expect(mean("finalityLagMs")).toBeNull();
  });

  it("resumes when the third producer returns", async () => {
    const { mean } = await answerOf({ ...dpos, ...three, crash: ["1@60s..600s"] });
    expect(mean("finalityLagMs")).toBeGreaterThan(60_000);
  });

  it.each(["legacy", "savanna"])("stalls for the 10 min without a quorum: %s", async (finality) => {
    const crash = ["0..7@5min..15min"];
    const { headline, mean } = await answerOf({ ...dpos, parameters: { finality }, crash });
    expect(headline).toContain("the longest stall of finality lasts 10 min");
    // The producers return in the turn of the fourth, and wait 30 s for a current block from the ninth.
    expectBetween(mean("finalityStallMsMax"), 630_000, 640_000);
  });

  it.each<[string, Settings, number]>([
    ["a turn with the legacy rule", {}, 6000],
    ["a slot with Savanna", { parameters: { finality: "savanna" } }, 500],
    ["two turns without one producer", { crash: ["3@5min"] }, 12_000],
    ["no longer if it is down from the start", { crash: ["3@0s"] }, 12_000],
  ])("stalls for %s", async (_, settings, ms) => {
    expect((await answerOf({ ...dpos, ...settings })).mean("finalityStallMsMax")).toBe(ms);
  });

  it("includes the missed slots", async () => {
    const { mean } = await answerOf({ ...dpos, parameters: { slots: 2000 }, crash: ["5..10@0s"] });
    // 330 blocks of 0.5 s, of which 15 of 21 producers make theirs.
    expect(mean("finalityLagMs")! / ((330 * 500 * 21) / 15)).toBeCloseTo(1, 1);
  });
});

describe("a late crash of a leader shows as the longest wait", () => {
  it.each<[string, Settings]>([
    ["pbft-broadcast", { nodes: 4 }],
    ["paxos-semantic-gossip", { nodes: 7 }],
  ])("%s", async (protocol, size) => {
    const { headline } = await answerOf({ protocol, ...size, ...COARSE, crash: ["leader@5min"] });
    expect(headline).toMatch(/the slowest decision takes (1\.9\d*|2(\.0\d*)?) s/);
  });

  it("multi-raft-meta-gossip", async () => {
    const { headline, mean } = await answerOf({
      protocol: "multi-raft-meta-gossip",
      nodes: 20,
      trials: 3,
      ...COARSE,
      crash: ["3@10s"],
    });
    expect(headline).toContain("the slowest finished write takes");
    // An election takes 3 to 6 s from the last heartbeat, and the range has a write every 1.6 s.
    expectBetween(mean("writtenMsMax"), 1400, 7000);
  });
});

describe("CometBFT", () => {
  const chain = (nodes: number) => ({
    preset: "cometbft",
    nodes,
    parameters: { validators: nodes },
  });

  it.for([0, 1, 3])(
    "without zone %i of four makes a block about every 3 s",
    async (dc, context) => {
      if (dc !== 1) onlyInFull(context);
      const network = { dcs: 4 };
      const { mean } = await answerOf({ ...chain(40), network, trials: 2, crash: [`dc:${dc}@0s`] });
      expectBetween(mean("blockIntervalMs"), 2500, 3600);
    },
  );

  it("waits for the timeouts in the turn of any validator that is down", async () => {
    const { mean } = await answerOf({ ...chain(40), crash: ["33@0s"] });
    expectBetween(mean("blockIntervalMsMax"), 5300, 6000);
  });

  it("shows a halt during its last block", async () => {
    const { mean } = await answerOf({
      ...chain(4),
      parameters: { validators: 4, heights: 5 },
      partition: ["0..1@5s..25s"],
    });
    expect(mean("blockIntervalMsMax")).toBeGreaterThan(19_000);
  });

  it("loses the turn of the proposer that a fault targets", async () => {
    const { mean } = await answerOf({
      ...chain(20),
      parameters: { validators: 20, heights: 4 },
      trials: 3,
      crash: ["proposer@0s"],
    });
    expect(mean("roundsPerHeight")).toBe(5 / 4);
  });
});

it.each([
  ["30%@30s", true],
  ["0@30s", true],
  ["1..6@30s", false],
])("Kubernetes with a crash of %s names its only server: %s", async (crash, isNamed) => {
  const note = limitationOf(
    await scenarioOf({ preset: "kubernetes", nodes: 20, crash: [crash] }),
  )?.why;
  expect(note?.includes("node 0 is the only server") ?? false).toBe(isNamed);
});

it("a rolling restart makes Dynamo's reads stale only if it loses the disks", async () => {
  const staleShare = async (disk: string) =>
    (
      await answerOf({
        protocol: "dynamo-kv",
        nodes: 6,
        trials: 5,
        parameters: { hints: 0, disk },
        restart: ["all@20s..35s"],
      })
    ).mean("staleShare");
  expect(await staleShare("kept")).toBe(0);
  expect(await staleShare("lost")).toBeGreaterThan(0.01);
});

it("IPFS does not know of a crash at the start", async () => {
  const { mean } = await answerOf({
    preset: "ipfs",
    nodes: 500,
    parameters: { lookups: 100, interval: 1000 },
    crash: ["60%@0s"],
  });
  // Two or three dials fail in turn, each after 5 s.
  expectBetween(mean("lookupMs"), 10_000, 15_000);
  expect(mean("success")).toBe(1);
});

describe.each(["kubernetes", "consul-catalog"])("a proxy of %s", (preset) => {
  const timeWith = async (parameters: Record<string, number>, trials: number) =>
    (await answerOf({ preset, nodes: 20, parameters, trials })).mean("knownByAll");

  it("applies a change at once while it is idle", async () => {
    const idle = { proxySync: 10_000, changeInterval: 60_000, changes: 2 };
    // Two messages of 5 ms, and a third between servers.
    expectBetween(await timeWith(idle, 2), 10, 15.01);
  });

  it("waits for its rate limit while it is busy", async () => {
    // A plain loop over a bucket of two tokens, one per second, and a change every 500 ms gives 441 ms.
    expectBetween(await timeWith({ changes: 32 }, 12), 390, 490);
  });
});

it("a live node publishes gossipsub's first message if its origin is down", async () => {
  const { mean } = await answerOf({
    preset: "gossipsub-go",
    nodes: 40,
    trials: 8,
    crash: ["0..19@5s"],
  });
  expect(mean("residue")).toBe(0);
});

describe("Kubernetes gives each node a whole grace period when its server returns", () => {
  const kubernetes = { preset: "kubernetes", nodes: 6, parameters: { changes: 2 }, ...COARSE };

  // The grace period is 50 s, with a check every 5 s. The last renewal is up to 10 s older than a crash. The
  // controller is back 15 s after the server.
  it.each<[string, Settings, number, number]>([
    ["after a restart", { crash: ["0@10s..80s", "3@100s"] }, 40, 56],
    ["after a pause", { pause: ["0@10s..80s"], crash: ["3@100s"] }, 40, 56],
    ["10 s before the return", { crash: ["0@10s..80s", "3@70s"] }, 75, 81],
  ])("and so finds a crash %s", async (_, faults, least, most) => {
    const { mean } = await answerOf({ ...kubernetes, ...faults });
    expectBetween(mean("crashKnownByAll"), least * 1000, most * 1000);
  });
});

describe("a crash at time 0", () => {
  it("is detected by Akka", async () => {
    const { mean } = await answerOf({ preset: "akka", nodes: 10, crash: ["3@0s"] });
    // The last heartbeat up to 1 s earlier, then 1 + 3 + 5.2 * 0.1 s of silence, and the next check.
    expectBetween(mean("allKnow"), 3500, 5600);
  });

  it.each(["chitchat-scuttlebutt", "phi-accrual"])("is detected by %s", async (protocol) => {
    const { mean } = await answerOf({ protocol, nodes: 10, crash: ["3@0"] });
    expect(mean("allKnow")).toBeGreaterThan(0);
  });
});

// In the first minute a lookup asks about one dead node, and waits for its timeout. Later the tables have dropped them.
it("the lookups that hearsay adds after a crash do not dilute a DHT's stall", async (context) => {
  onlyInFull(context);
  const settings = { protocol: "kad-dht", nodes: 30, trials: 3, parameters: { alpha: 1 } };
  for (const at of ["0s", "10s", "5min"]) {
    const { mean } = await answerOf({ ...settings, crash: [`50%@${at}`] });
    expectBetween(mean("lookupMs"), 1500, 10_000);
  }
});

describe("a node of a relay that restarts", () => {
  const relay = {
    nodes: 20,
    network: { topology: "k-out", degree: 4 },
    crash: ["0..9@100s..105s"],
  };

  it.each(["bitcoin-tx-trickle", "bitcoin-erlay"])(
    "keeps its mempool only through a clean shutdown in %s",
    async (protocol) => {
      const residueWith = async (fault: Settings, more: Record<string, string> = {}) => {
        const parameters = { items: 2, interval: 110_000, ...more };
        return (await answerOf({ ...relay, protocol, parameters, ...fault } as Settings)).mean(
          "residue",
        );
      };
      // Half of the nodes lose one of two transactions.
      expect(await residueWith({})).toBe(0.25);
      expect(await residueWith({}, { disk: "kept" })).toBe(0);
      for (const restart of ["0..9:5@95s..100s", "0..9:10@100s..105s", "7@100s..105s"])
        expect(await residueWith({ crash: [], restart: [restart] }), restart).toBe(0);
      expect(await residueWith({ nodes: 100, crash: ["7@100s..105s"] })).toBeCloseTo(0.005);
    },
  );

  it("asks again for the transactions that it was waiting for", async () => {
    const { mean } = await answerOf({
      ...relay,
      protocol: "bitcoin-tx-trickle",
      parameters: { disk: "kept" },
      trials: 12,
      network: { topology: "k-out", degree: 8, latency: "constant", latencyMs: 200 },
      crash: ["10..19@4s..6.5s"],
    });
    expect(mean("residue")).toBe(0);
  });
});

it.each(["121s", "5min"])("lookups by gossip show the timeouts after a crash at %s", async (at) => {
  const { headline } = await answerOf({
    protocol: "dht-gossip-lookup",
    nodes: 100,
    crash: [`50%@${at}`],
  });
  expect(headline).toMatch(/the slowest successful lookup takes \d+(\.\d+)? s/);
});

it("counts the trials that have stopped if no trial elects a leader", async () => {
  const { headline, mean } = await answerOf({
    preset: "etcd",
    nodes: 8,
    trials: 3,
    seed: 1,
    parameters: { voters: 3 },
    crash: ["37.5%@5s"],
    stop: { maxRounds: 100 },
  });
  expect(mean("leaderlessMs")).toBeNull();
  expect(headline).toContain("in 1 of 3 trials, decisions stop");
});

describe("Alertmanager with a peer cut off for five alerts", () => {
  const cutAt = (span: string, parameters = {}) =>
    answerOf({
      preset: "alertmanager",
      nodes: 3,
      parameters: { gossipInterval: 2000, ...parameters },
      partition: [`0@${span}`],
    });

  it("shows the duplicates of a late partition", async () => {
    const { mean } = await cutAt("20min..25min");
    expect(mean("duplicates")).toBe(5);
    // Three to five more alerts follow the partition.
    expectBetween(mean("notificationsPerAlert"), 1.5, 1.63);
  });

  it("states that all alerts came before the partition", async () => {
    const { record } = await cutAt("5min..10min", { alerts: 2 });
    expect(JSON.stringify(record)).toContain("are from before the first fault at 5 min");
  });
});

it("the addresses of a paused speaker are unreachable until MetalLB detects it", async () => {
  const { mean } = await answerOf({ preset: "metallb", nodes: 5, pause: ["4@30s..60s"] });
  // A probe of 1 s, and a suspicion of 4 s.
  expectBetween(mean("unownedMax"), 4000, 10_000);
  expect(mean("doublyOwnedMax")).toBeLessThan(2000);
});
