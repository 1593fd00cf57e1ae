/** The end of a trial and the times that it measures, in runs where a fault or a limit once changed the answer. */
import { describe, expect, it } from "vitest";
import type { GoalRecord, RunRecord } from "../../src/records/run/record.js";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { onlyInFull } from "../sample.js";

type Settings = NonNullable<Parameters<typeof runProtocol>[1]>;

async function run(protocol: string, settings: Settings) {
  const record: RunRecord = await runProtocol(protocol, { backend: "wasm", ...settings });
  // The traced trial simulates every message, also where the others take a fast path.
  expect(record.agreement.digestsEqual).not.toBe(false);
  const { trials, summary } = record.arms[0]!;
  return {
    record,
    trials,
    mean: (name: string) => summary[name]!.mean,
    all: (name: string) => trials.map(({ metrics }) => metrics[name]),
  };
}

describe("a silence under churn", () => {
  const churn = (more = {}) =>
    ({
      environment: {
        churn: { law: "exponential", session: "2 rounds", downtime: "18 rounds", ...more },
      },
    }) as Settings;

  it("does not end a rumor whose nodes will return, and the default length goes on", async (context) => {
    onlyInFull(context);
    const { trials, mean } = await run("push", { preset: "lpwan-iot", nodes: 1000, trials: 6 });
    expect(mean("residue")).toBe(0);
    expect(mean("timeTo100")! / 3_600_000).toBeGreaterThan(15);
    expect(trials.some(({ rounds }) => rounds > 1000)).toBe(true);
  });

  it("reaches all devices of a mobile network", async () => {
    const { mean } = await run("push", { preset: "5g-mmtc", nodes: 1000, trials: 30 });
    expect(mean("residue")).toBe(0);
  });

  it("does not end it on the bit path", async () => {
    const { mean } = await run("push", { nodes: 300, trials: 20, ...churn() });
    expect(mean("residue")).toBe(0);
  });

  it("ends a rumor whose nodes have lost it", async () => {
    const { trials } = await run("push", { nodes: 300, trials: 5, ...churn({ state: "lost" }) });
    expect(trials.map(({ stopped }) => stopped)).toEqual(new Array(5).fill("quiescent"));
    expect(Math.max(...trials.map(({ rounds }) => rounds))).toBeLessThan(100);
  });

  it("leaves the wait for nodes that do nothing out of the result", async () => {
    const settings = {
      nodes: 300,
      trials: 20,
      ...churn({ session: "30 rounds", downtime: "3 rounds" }),
    };
    const { trials } = await run("flood", {
      ...settings,
      network: { topology: "k-out", degree: 2 },
    });
    const dead = trials.filter(({ stopped }) => stopped === "quiescent");
    expect(dead.length).toBeGreaterThan(0);
    for (const { series, rounds } of dead) {
      expect(series.time.at(-1)).toBe(rounds);
      expect(series.messages.slice(-2).map(Math.sign)).toEqual([1, 0]);
    }
  });
});

describe("the length of a trial", () => {
  const ring = { nodes: 2500, trials: 1, network: { topology: "ring", degree: 2 } } as const;

  it("goes on by default while the rumor spreads", async () => {
    const { trials, mean } = await run("push", ring);
    expect([trials[0]!.stopped, mean("residue")]).toEqual(["coverage", 0]);
    expect(trials[0]!.rounds).toBeGreaterThan(1000);
  });

  it("does not wait for a node that is paused for good", async () => {
    const network = { topology: "k-out", latency: "constant", latencyMs: 5 } as const;
    const { trials, mean } = await run("flood", { nodes: 50, trials: 1, network, pause: ["7@0s"] });
    expect([trials[0]!.stopped, mean("residue")]).toEqual(["quiescent", 1 / 50]);
  });

  it.each(["median-counter", "serf-event"])(
    "of %s does not grow with a queue that never fills",
    async (id) => {
      const network = { latency: "constant", latencyMs: 40 } as const;
      const plain = { nodes: 16, trials: 2, seed: 11, network, observe: false };
      const ample = { ...plain, environment: { uplinkKbps: 1e9, downlinkKbps: 1e9 } };
      expect((await run(id, ample)).all("bytesPerNode")).toEqual(
        (await run(id, plain)).all("bytesPerNode"),
      );
    },
  );

  it("is kept when the user chose it", async () => {
    const { trials } = await run("push", { ...ring, stop: { maxRounds: 1000 } });
    expect(trials[0]).toMatchObject({ stopped: "round-limit", rounds: 1000 });
  });

  it("has time for the second election of a Redis Cluster, or gives no time for the last master", async (context) => {
    onlyInFull(context);
    const settings = {
      nodes: 60,
      parameters: { nodeTimeout: 1000 },
      crash: ["masters:33%@2s"],
      trials: 12,
    };
    const { trials, mean } = await run("redis-cluster", settings);
    expect(mean("shardsWithoutMaster")).toBe(0);
    const late = trials.find(({ metrics }) => metrics["promotedAll"]! > 4000)!;
    const short = { ...settings, trials: 1, seed: late.seed, stop: { maxRounds: 6 } };
    expect((await run("redis-cluster", short)).all("promotedAll")).toEqual([null]);
  });
});

describe("a goal for an event that the limit cut off", () => {
  const stateOf = async (goal: string, settings: Settings) => {
    const swim = { nodes: 16, trials: 4, crash: ["1@3s"], goals: [goal], ...settings };
    const [{ state, cutShort }] = (await run("swim-basic", swim)).record.goals as [GoalRecord];
    return [state, cutShort];
  };

  it("is undecided, unless the trials have lasted longer than it allows", async () => {
    const stop = { maxRounds: 4 };
    expect(await stateOf("allKnow <= 30 s", { stop })).toEqual(["undecided", true]);
    expect(await stateOf("allKnow >= 30 s", { stop })).toEqual(["undecided", true]);
    expect(await stateOf("allKnow <= 0.5 s", { stop })).toEqual(["missed", undefined]);
    expect(await stateOf("allKnow <= 30 s", {})).toEqual(["met", undefined]);
  });
});

describe("the times of a detector", () => {
  const network = { latency: "constant", latencyMs: 20 } as const;

  it("count from the tick of the crash to the tick of the verdict", async () => {
    const pair = { nodes: 2, trials: 40, network, stop: { maxRounds: 7 } };
    const early = (await run("swim-basic", { ...pair, crash: ["1@3s"] })).all("firstKnows");
    const late = (await run("swim-basic", { ...pair, crash: ["1@3099ms"] })).all("firstKnows");
    // The same probe fails, or else the next one.
    const gaps = early.map((ms, trial) => Math.round(late[trial]! - ms!));
    expect(new Set(gaps)).toEqual(new Set([-99, 901]));
    expect(new Set(early.map((ms) => Math.round(ms!) % 100)).size).toBeGreaterThan(20);
  });

  it("are 0 for a node that announced its leave, while further nodes still learn of it", async () => {
    const environment = { outages: [{ from: "10 s", first: 0, notice: "3 s" }] };
    const leave = { nodes: 200, trials: 6, network, stop: { maxRounds: 20 }, environment };
    const { all } = await run("swim-basic", leave);
    for (const ms of all("firstKnows")) expect(ms).toBeCloseTo(0, 6);
    for (const ms of all("allKnow")) expect(ms).toBeGreaterThan(100);
  });

  it("count from the tick of a return", async () => {
    const rejoin = async (until: number) => {
      const restart = [`1@2s..${until}ms`];
      const { all } = await run("phi-accrual", { nodes: 2, trials: 9, network, restart });
      return all("rejoin").map((ms) => Math.round(ms! + until) % 200);
    };
    // The first heartbeat after the return arrives at the same phase of the period of 200 ms.
    expect(await rejoin(40_070)).toEqual(await rejoin(40_000));
  });
});

it("gives percentiles that are exact where all values are equal", async () => {
  const network = { latency: "constant", latencyMs: 32 } as const;
  const { all } = await run("raft-gossip", { preset: "etcd", nodes: 3, trials: 2, network });
  for (const ms of all("decisionMsP99")) expect(ms).toBeCloseTo(64, 6);
});

describe("a fault that comes later", () => {
  const flood = (latencyMs: number): Settings => ({
    nodes: 1000,
    trials: 3,
    network: { topology: "k-out", latency: "constant", latencyMs },
  });

  it.each(["5@10s", "5@15ms"])("changes no time and no count of a flood: %s", async (crash) => {
    const calm = await run("flood", flood(1));
    const hit = await run("flood", { ...flood(1), crash: [crash] });
    expect(calm.mean("timeTo99")).toBeLessThan(5);
    for (const name of ["timeTo50", "timeTo99", "timeTo100", "redundancy"]) {
      expect(hit.all(name), name).toEqual(calm.all(name));
    }
  });

  it("changes nothing about the copies that are under way at the end", async () => {
    const network = {
      topology: "k-out",
      latency: "uniform",
      latencyMsMin: 10,
      latencyMsMax: 50,
    } as const;
    const calm = await run("flood", { nodes: 300, trials: 3, network });
    const hit = await run("flood", { nodes: 300, trials: 3, network, crash: ["5@100s"] });
    expect(hit.all("redundancy")).toEqual(calm.all("redundancy"));
  });
});
