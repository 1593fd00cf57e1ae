/** Answers whose true values are known from a formula, a plain loop, or the same run without the fault. */
import { describe, expect, it } from "vitest";
import { absenceOf } from "../../src/report/documents/run/values.js";
import { prepareRuns } from "../../src/report/documents/run/runs.js";
import { limitationOf } from "../../src/simulator/scenario/domain.js";
import { meanOf, scenarioOf, trialsOf, valuesOf, type Settings } from "../trials.js";
import { recordOf } from "./inline.js";
import { onlyInFull } from "../sample.js";

/** Long ticks make these trials cheap. */
const COARSE = { network: { latency: "constant", latencyMs: 10 }, clock: { tickMs: 10 } } as const;

const trialOf = async (settings: Settings) => (await trialsOf(settings))[0]!;
const meanIn = async (measure: string, settings: Settings, trials = 1) =>
  meanOf(await valuesOf(measure, settings, trials));

function expectNear(value: number | null | undefined, truth: number, tolerance = 0.1): void {
  expect(value).toBeGreaterThan(truth * (1 - tolerance));
  expect(value).toBeLessThan(truth * (1 + tolerance));
}

describe("Dynamo's clients outlive their node", () => {
  const dynamo = { protocol: "dynamo-kv", nodes: 400, stop: { maxRounds: 30 }, ...COARSE };
  const single = { hints: 0, replicas: 1, readQuorum: 1, writeQuorum: 1 };

  it.each<[string, Settings, number]>([
    ["one replica", { parameters: single, crash: ["0..119@0s"] }, 0.3],
    ["one paused replica", { parameters: single, pause: ["0..119@0s..60s"] }, 0.3],
    [
      "one replica under churn",
      {
        parameters: single,
        environment: { churn: { law: "exponential", session: "7 s", downtime: "3 s" } },
      },
      0.3,
    ],
    // 3 * 0.3^2 * 0.7 + 0.3^3
    ["two of three replicas", { parameters: { hints: 0 }, crash: ["30%@0s"] }, 0.216],
    // 1 - 0.7^4 - 4 * 0.3 * 0.7^3
    [
      "three of four replicas",
      { parameters: { hints: 0, replicas: 4, readQuorum: 3 }, crash: ["30%@0s"] },
      0.348,
    ],
  ])("with 30 percent away and %s", async (_, settings, truth) => {
    const trials = await trialsOf({ ...dynamo, ...settings }, 3);
    for (const name of ["failedReadShare", "failedWriteShare"])
      expectNear(meanOf(trials.map(({ metrics }) => metrics[name]!)), truth);
  });
});

it("a crash of consecutive ids hits the homes of a Dynamo key independently", async () => {
  const settings = {
    protocol: "dynamo-kv",
    nodes: 1000,
    parameters: { hints: 0, readQuorum: 1, tokens: 16 },
    crash: ["0..199@0s"],
    stop: { maxRounds: 5 },
    ...COARSE,
  };
  expectNear(await meanIn("failedReadShare", settings, 8), 0.2 ** 3, 0.3);
});

it.each([
  [20, ["7@0s"], true],
  [20, [], false],
  [200, ["7@0s"], false],
])("Dynamo with an operation every %d ms and crashes %j warns: %s", async (ms, crash, warns) => {
  const settings = { protocol: "dynamo-kv", parameters: { operationInterval: ms }, crash };
  expect(limitationOf(await scenarioOf(settings))?.why !== undefined).toBe(warns);
});

it("dead writers do not lower chitchat's lag", async () => {
  const chitchat = { protocol: "chitchat-scuttlebutt", nodes: 200 };
  expectNear(
    await meanIn("versionsBehindMean", { ...chitchat, crash: ["0..7@0"] }),
    await meanIn("versionsBehindMean", chitchat),
  );
});

it.each([
  ["merkle", 0.1, true],
  ["merkle", 0, false],
  ["full", 0.1, false],
])("anti-entropy by %s with a loss of %d warns: %s", async (method, lossRatio, warns) => {
  const settings = { protocol: "anti-entropy", parameters: { method }, network: { lossRatio } };
  expect(limitationOf(await scenarioOf(settings))?.why !== undefined).toBe(warns);
});

describe("each event is timed once", () => {
  const k8s = { preset: "kubernetes", nodes: 30, parameters: { changes: 8 } };

  it("a change of Kubernetes stays complete when nodes restart", async () => {
    const calm = await meanIn("knownByAll", k8s);
    // No change waits longer than the proxy's rate limit of a second.
    expect(calm).toBeGreaterThan(10);
    expect(calm).toBeLessThan(1000);
    const record = await recordOf({ ...k8s, seed: 1, trials: 1, restart: ["all@20s..22s"] });
    const { metrics, series } = record.arms[0]!.trials[0]!;
    expect(metrics["knownByAll"]).toBe(calm);
    expect(Object.keys(series.measures!).join()).not.toContain("Flags");
    expect(absenceOf(prepareRuns([record])[0]!, "crashKnownByAll")).toBe("returned");
  });

  it("an address of MetalLB is out for as long as its speaker", async () => {
    const { metrics, unsure } = await trialOf({
      protocol: "metallb-memberlist",
      nodes: 8,
      parameters: { addresses: 32 },
      restart: ["all@20s..23s"],
    });
    expectNear(metrics["unownedMax"], 3000);
    expect(unsure).toBeUndefined();
  });

  it("Weave times what a restarted peer has missed, but not what it learns again", async () => {
    const weave = { preset: "weave", nodes: 20, ...COARSE };
    const calm = await valuesOf("learnMsMax", weave, 2);
    expect(await valuesOf("learnMsMax", { ...weave, crash: ["7@300s..302s"] }, 2)).toEqual(calm);
    expect(await meanIn("learnMsMax", { ...weave, crash: ["7@70s..120s"] })).toBeGreaterThan(
      40_000,
    );
  });
});

describe("calm time dilutes no share", () => {
  const dynamo = { protocol: "dynamo-kv", nodes: 30, parameters: { hints: 0 }, ...COARSE };

  it("of Dynamo's reads, whose span the answer names", async () => {
    const { metrics, idleSettings } = await trialOf({ ...dynamo, partition: ["30%@600s"] });
    expectNear(
      metrics["failedReadShare"],
      await meanIn("failedReadShare", { ...dynamo, partition: ["30%@0s"] }),
    );
    expect(idleSettings!.join()).toMatch(/10\smin.*12\smin/);
  });

  it("of requests to dead endpoints", async () => {
    const shareAt = (time: string) =>
      meanIn("deadRequestShare", { preset: "kubernetes", nodes: 40, crash: [`24..35@${time}`] });
    expectNear(await shareAt("300s"), await shareAt("30s"));
  });

  it.each([
    ["hyparview-plumtree", "delivery"],
    ["kad-dht", "success"],
    ["dht-gossip-lookup", "success"],
  ])("of %s, where at most half succeed in two halves", async (protocol, measure) => {
    const settings = {
      protocol,
      nodes: 40,
      partition: ["50%@300s"],
      parameters: { interval: 400 },
      ...COARSE,
    };
    const share = await meanIn(measure, settings);
    expect(share).toBeLessThan(0.6);
    expect(share).toBeGreaterThan(0.2);
  });

  it("unless all work precedes the fault", async () => {
    const { metrics } = await trialOf({
      protocol: "kad-dht",
      nodes: 40,
      parameters: { lookups: 20 },
      crash: ["7@60s"],
      ...COARSE,
    });
    expect(metrics["success"]).toBe(1);
  });

  it("nor the false alarms of a late partition", async () => {
    const alarmsAt = (time: string) =>
      meanIn("falseAlarmsPerNode", { preset: "consul", nodes: 10, partition: [`30%@${time}`] });
    expectNear(await alarmsAt("300s"), await alarmsAt("1s"));
  });

  it("nor chitchat's lag", async () => {
    const cut = { preset: "chitchat", nodes: 40, partition: ["30%@10s..15s"] };
    expectNear(await meanIn("versionsBehindMean", cut), 3.8);
  });
});

describe("no default defeats its workload", () => {
  it("the paper's phi detector raises as many false alarms as a plain loop of its rule", async (context) => {
    onlyInFull(context);
    const settings = {
      protocol: "phi-accrual",
      nodes: 20,
      parameters: { law: "normal" },
      stop: { maxRounds: 1000 },
    };
    // The loop gives 290 while its windows fill. Once they are full, alarms come in a few bursts per trial.
    expectNear(await meanIn("falseAlarmsPerNodeHour", settings, 40), 30, 0.25);
  });

  it.each([4, 5, 7])(
    "a change reaches %i peers of Weave after a second and a hop",
    async (nodes) => {
      expectNear(await meanIn("learnMsP99", { preset: "weave", nodes }, 3), 1100);
    },
  );

  it("Kademlia looks for records once they are stored", async () => {
    const parameters = { records: 64, lookups: 200 };
    expect(
      await meanIn("success", { protocol: "kad-dht", nodes: 200, parameters, ...COARSE }),
    ).toBe(1);
  });
});

it("drained nodes fail no more requests than the share of the nodes that are down", async () => {
  const outages = [
    { from: "10 s", until: "12 s", first: 10, share: 1, batches: 20, notice: "5 s" },
  ];
  const settings = {
    preset: "kubernetes",
    nodes: 210,
    parameters: { changes: 1, hubMbps: 10 },
    stop: { maxRounds: 55 },
  };
  expectNear(
    await meanIn("deadRequestShareMax", { ...settings, environment: { outages } }),
    10 / 210,
    0.01,
  );
});

it("a writer that churn has taken down adds no lag, and an absent owner changes no endpoint", async () => {
  const environment = { churn: { law: "exponential", session: 1e6, downtime: 1e6 } } as const;
  // Without churn the lag is 3.1. Absent writers would add half of the 121 versions.
  expect(
    await meanIn("versionsBehindMean", { preset: "chitchat", nodes: 40, environment }),
  ).toBeLessThan(5);
  expect(
    await meanIn("knownByAll", {
      preset: "endpoint-gossip",
      nodes: 40,
      environment,
      parameters: { changes: 8, retransmitMult: 12 },
    }),
  ).toBeLessThan(3000);
});

it("a last broadcast that reaches nobody has no redundancy", async () => {
  const { metrics } = await trialOf({
    protocol: "hyparview-plumtree",
    nodes: 20,
    parameters: { broadcasts: 10, interval: 1000 },
    crash: ["1..19@4500ms"],
  });
  expect(metrics).toMatchObject({ redundancy: null, hops: null, lastHop: null });
});

describe("Raft with large entries", () => {
  const etcd = { preset: "etcd", nodes: 3, parameters: { entryBytes: 1e6, entries: 1 } };

  it("sends each follower one copy, because the no-op is empty", async () => {
    expectNear(await meanIn("bytesPerEntry", etcd), 2e6);
  });

  it("warns only if they block heartbeats", async () => {
    const noteAt = async (uplinkKbps: number) =>
      limitationOf(await scenarioOf({ ...etcd, environment: { uplinkKbps } }))?.why;
    expect(await noteAt(10_000)).toContain("heartbeats");
    expect(await noteAt(100_000)).toBeUndefined();
  });
});
