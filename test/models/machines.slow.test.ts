/** Clusters on hosts in zones, the causes of missing failovers, and figures that operators have asked for. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { mean } from "../../src/shared/statistics/sum.js";
import { causesOf } from "../../src/simulator/metrics/causes.js";
import { TrialPool } from "../../src/runs/side-by-side.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import { hearsayHere } from "../cli/in-process.js";
import { sample } from "../sample.js";

const pool = new TrialPool();
const out = mkdtempSync(join(tmpdir(), "hearsay-machines-"));
afterAll(async () => {
  await pool.close();
  rmSync(out, { recursive: true });
});

/** A trial fails if the two backends differ. */
async function run(settings: Partial<ScenarioSettings>, count = 2) {
  const layer = { settings: { backend: "wasm", ...settings }, label: String } as const;
  const scenario = await resolveScenario([layer]).build();
  const trials = await Promise.all(
    Array.from({ length: count }, (_, trial) => pool.run(scenario, trial)),
  );
  const all = (name: string): (number | null)[] =>
    trials.map(({ metrics }) => metrics[name] ?? null);
  return {
    all,
    mean: (name: string): number => mean(all(name), (value) => value ?? NaN),
    causes: causesOf(scenario, trials).map(({ text }) => text),
  };
}

const hearsayRun = (line: string) =>
  hearsayHere([
    "run",
    ...line.split(" "),
    "--trials",
    "1",
    "--backend",
    "wasm",
    "--no-report",
    "--no-observe",
    "-o",
    out,
  ]);

const redis = (nodes: number, more: Partial<ScenarioSettings>) =>
  run({
    preset: "redis-cluster",
    nodes,
    ...more,
    parameters: { nodeTimeout: 1000, ...more.parameters },
  });

describe("a Redis Cluster", () => {
  // Four masters cannot lie in three zones so that any two zones have a majority.
  const sizes = [6, 10, 12, 14, 16, 18, 20, 22, 28].flatMap((nodes) =>
    [0, 1, 2].map((zone) => [nodes, zone] as const),
  );
  it.each(sample(sizes, 6))("of %i nodes replaces all masters of zone %i", async (nodes, zone) => {
    const { all } = await redis(nodes, {
      network: { dcs: 3 },
      crash: [`zone:${zone}@2s`],
      stop: { maxRounds: 40 },
    });
    expect(all("shardsWithoutMaster")).toEqual([0, 0]);
    expect(all("promotions")[0]).toBeGreaterThanOrEqual(Math.floor(nodes / 6));
    expect(all("promotions")[0]).toBeLessThanOrEqual(Math.ceil(nodes / 6));
  });

  it("survives the loss of a host, with two replicas too, on both backends", async () => {
    const settings = { network: { hosts: 3 }, crash: ["host:1@2s"], backend: "both" as const };
    const { all } = await redis(9, { ...settings, parameters: { replicas: 2 } });
    expect([all("promotions"), all("shardsWithoutMaster")]).toEqual([
      [1, 1],
      [0, 0],
    ]);
  });

  it("finds its masters by their role when they lie in zones", async () => {
    const { all } = await redis(12, { network: { dcs: 2 }, crash: ["masters@2s"] });
    expect([all("shardsWithoutMaster"), all("shardsLost")]).toEqual([
      [6, 6],
      [0, 0],
    ]);
  });

  it.each<[string, number, Partial<ScenarioSettings>]>([
    ["only 1 of 3 masters is up, which is not a majority", 6, { crash: ["masters:2@2s"] }],
    ["the masters have no replicas", 6, { crash: ["0@2s"], parameters: { replicas: 0 } }],
    [
      "a master and all its replicas are down",
      6,
      { network: { dcs: 3 }, crash: ["dc:0@2s"], parameters: { placement: "together" } },
    ],
    [
      "the trial ended before a replica was elected; raise --max-rounds for a longer trial",
      6,
      { crash: ["0@2s"], stop: { maxRounds: 3 } },
    ],
  ])("has no failover because %s", async (cause, nodes, settings) => {
    expect((await redis(nodes, settings)).causes).toEqual([cause]);
  });

  it("has time for a second election when many masters crash", async () => {
    const { all, causes } = await run(
      {
        preset: "redis-cluster",
        nodes: 60,
        parameters: { nodeTimeout: 1000 },
        crash: ["masters:33%@2s"],
      },
      12,
    );
    expect(Math.max(...(all("shardsWithoutMaster") as number[]))).toBe(0);
    expect(causes).toEqual(["a replica lost its election, and tried again four timeouts later"]);
  });
});

describe("Raft", () => {
  it("decides at the distance of the other data centre when the leader is in the smaller one", async () => {
    const network = { dcs: 2, latency: "constant", latencyMs: 10 } as const;
    const far = await hearsayRun(
      "etcd --nodes 5 --dcs 2 --latency zones:0.25:10 --set leader=3 --json",
    );
    expect(Number(/"decisionMs": ?([\d.]+)/.exec(far.stdout)![1])).toBeGreaterThan(15);
    const lost = await run({
      preset: "etcd",
      nodes: 5,
      network,
      parameters: { leader: 3 },
      crash: ["dc:1@1s"],
    });
    expect([lost.all("elections"), lost.causes]).toEqual([[1, 1], []]);
    const { causes } = await run({ preset: "etcd", nodes: 5, network, crash: ["dc:0@1s"] });
    expect(causes).toEqual(["only 2 of 5 voters are up, which is not a majority"]);
  });

  it.each([
    ["etcd", 7],
    ["consul-raft", 9],
  ])("of %s survives the crash of any minority of %i members", async (preset, nodes) => {
    const minority = (nodes - 1) / 2;
    const settings = { preset, nodes, crash: [`0..${minority - 1}@300ms`] };
    const { all, causes } = await run(settings);
    expect([all("leaderless"), causes]).toEqual([[0, 0], []]);
    expect((await run({ ...settings, crash: [`0..${minority}@300ms`] })).causes).toEqual([
      `only ${minority} of ${nodes} voters are up, which is not a majority`,
    ]);
    const withLearners = await run({ ...settings, parameters: { voters: 5 } });
    expect(withLearners.all("leaderless")).toEqual([1, 1]);
  });

  it("of Consul elects when a majority has looked at its timers, one to three timeouts after a crash", async () => {
    const parameters = { raft_multiplier: 2 };
    const { all } = await run(
      { preset: "consul-raft", nodes: 3, parameters, crash: ["leader@10s"], backend: "both" },
      20,
    );
    const times = all("leaderlessMs") as number[];
    expect(Math.min(...times)).toBeGreaterThan(1900);
    expect(Math.max(...times)).toBeLessThan(6100);
    // With a timer that each heartbeat restarts, none would come after two timeouts.
    expect(Math.max(...times)).toBeGreaterThan(4100);
  });

  it("of Consul mostly loses its leader in a pause that is longer than the lease", async () => {
    const elections = async (until: string) => {
      const settings = { preset: "consul-raft", nodes: 3, parameters: { raft_multiplier: 2 } };
      return (await run({ ...settings, pause: [`leader@5s..${until}`] }, 6)).mean("elections");
    };
    expect(await elections("5.85s")).toBe(0);
    // Consul 1.7.3 on loopback kept it in 5 of 16 such pauses.
    expect(await elections("6.1s")).toBeCloseTo(11 / 16, 1);
  });
});

it("checks Akka's phi each second, whatever the heartbeat", async () => {
  const parameters = { "heartbeat-interval": "3s", "acceptable-heartbeat-pause": "9s" };
  const { all } = await run(
    { preset: "akka", nodes: 9, parameters, crash: ["3@600s"], backend: "both" },
    6,
  );
  // The next heartbeat, the accepted pause, 5.2 deviations of 100 ms, one check, and a step of the measure.
  expect(Math.max(...(all("allKnow") as number[]))).toBeLessThanOrEqual(
    3000 + 9000 + 520 + 1000 + 300,
  );
  expect(Math.min(...(all("allKnow") as number[]))).toBeGreaterThan(9000);
});

it("does not count the start of Alertmanager in the delay of an alert", async () => {
  const { mean: of } = await run({
    preset: "alertmanager",
    nodes: 4,
    parameters: { gossipInterval: 2000 },
  });
  expect(of("notificationDelay")).toBeLessThan(32_500);
});

it("measures the longest time between blocks, and the time until a ring has a change", async () => {
  const chain = await run(
    {
      preset: "cometbft",
      nodes: 4,
      network: { degree: 3 },
      parameters: { validators: 4 },
      crash: ["3@1s"],
    },
    1,
  );
  // The round of the dead proposer waits for timeout_propose.
  expect(chain.mean("blockIntervalMsMax")).toBeGreaterThan(4000);
  expect(chain.mean("blockIntervalMs")).toBeLessThan(3000);
  const ring = await run({ preset: "mimir", nodes: 30, backend: "both" }, 1);
  // Three peers each 200 ms reach 30 nodes in three to ten intervals.
  expect(ring.mean("agreement")).toBeGreaterThan(400);
  expect(ring.mean("agreement")).toBeLessThan(2000);
});

describe("hearsay run", () => {
  it("prints the cause", async () => {
    const { stdout } = await hearsayRun(
      "redis-cluster --nodes 6 --set nodeTimeout=1000 --crash masters:2@2s",
    );
    expect(stdout.replaceAll(/\s+/g, " ")).toContain("No failover: only 1 of 3 masters is up");
  });

  it("says at the start and in the answer that a system's name is a suite", async () => {
    const { stdout, stderr } = await hearsayRun("alertmanager --nodes 3");
    for (const text of [stdout, stderr]) {
      expect(text.replaceAll(/\s+/g, " ")).toMatch(
        /alertmanager is a suite of \d+ runs.* hearsay run alertmanager-ha --preset alertmanager --nodes 3/,
      );
    }
  });

  it.each([
    [
      "consul --nodes 3 --crash leader@10s",
      "for a model with this role, use hearsay run consul-raft",
    ],
    ["etcd --nodes 5 --set start=3", "--set leader=ID"],
    ["etcd --nodes 3 --set leader=3", "from 0 to 2"],
    ["etcd --nodes 3 --crash host:1@1s", "needs --hosts"],
    ["etcd --nodes 6 --hosts 4 --crash host:3@1s", "has no node"],
    ["etcd --nodes 4 --dcs 3 --crash zone:2@1s", "has no node"],
    ["etcd --nodes 6 --dcs 2 --hosts 3", "a multiple of the number of data centres (2)"],
    ["mimir --goal timeTo99<=15s", "use agreement"],
  ])("refuses %s", async (line, reason) => {
    const { code, stderr } = await hearsayRun(line);
    expect([code, stderr]).toEqual([2, expect.stringContaining(reason)]);
  });
});
