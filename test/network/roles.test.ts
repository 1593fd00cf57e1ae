/** Faults that name a role, and rolling restarts with more batches than there are bits for outages. */
import { describe, expect, it } from "vitest";
import { END, FIRST } from "../../assembly/runtime/layout/context.js";
import type { Picture } from "../../src/records/run/record.js";
import { countLosses } from "../../src/report/documents/run/picture/loss-data.js";
import { tsBackend } from "../../src/kernels/backend/ts.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import type { EnvironmentPlan } from "../../src/simulator/engine/environment/environment.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { eventsOf } from "../../src/runs/events.js";
import { packLosses } from "../../src/runs/observe/losses.js";
import type { PictureTime } from "../../src/runs/observe/raster.js";
import { resolveScenario, resolveVariants } from "../../src/simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";

type Settings = Partial<ScenarioSettings>;
const module = compileWasm();
const layersOf = (settings: Settings) => [
  { settings: { observe: false, ...settings }, label: (field: string) => field },
];
const scenarioOf = (settings: Settings) => resolveScenario(layersOf(settings)).build();
const network = { latency: "constant", latencyMs: 5 } as const;

/** @returns the result, and the nodes that each outage hit last */
async function trial(settings: Settings, seed = 1, backendName = "wasm") {
  const scenario = await scenarioOf({ network, seed, ...settings });
  const { plan, memory } = prepareTrial(scenario);
  const backend = backendName === "wasm" ? wasmBackend(module, memory) : await tsBackend(memory);
  const result = runInline({ settings: scenario, plan, backend, memory }, seed);
  const hits = [...new Uint32Array(memory.buffer, plan.fields["outageHits"]!.at, plan.nodes)];
  const hit = plan.environment.outages.map((_, index) =>
    hits.flatMap((bits, node) => (bits & (1 << index) ? [node] : [])),
  );
  return { ...result, hit };
}

describe("a crash by role", () => {
  it("hits the leader of that moment in Raft, whichever node it is", async () => {
    const crash = ["leader@4s", "leader@10s", "followers@16s"];
    const first = new Set<number>();
    for (const seed of [1, 2, 3]) {
      const { hit } = await trial(
        { protocol: "raft-gossip", nodes: 5, parameters: { voters: 5 }, crash },
        seed,
      );
      expect(hit.map((nodes) => nodes.length)).toEqual([1, 1, 2]);
      expect(new Set(hit.flat()).size).toBe(4);
      first.add(hit[1]![0]!);
    }
    expect(first.size).toBeGreaterThan(1);
  });

  it("reports a role that no node has", async () => {
    const { hit, vacantRoles } = await trial({
      protocol: "raft-gossip",
      nodes: 3,
      crash: ["leader@0s"],
      stop: { maxRounds: 20 },
    });
    expect([hit, vacantRoles]).toEqual([[[]], ["leader"]]);
  });

  it.each([
    [2, undefined],
    [3, ["followers"]],
  ])("reports a count of %i only when fewer nodes have the role", async (count, roles) => {
    const crash = [`followers:${count}@1s`];
    const { hit, scarceRoles } = await trial({
      protocol: "raft-gossip",
      nodes: 3,
      crash,
      stop: { maxRounds: 30 },
    });
    expect([hit[0]!.length, scarceRoles]).toEqual([2, roles]);
  });

  it("hits a share of the masters of Redis, and later the replica that took over", async () => {
    const parameters = { replicas: 1, nodeTimeout: 1000 };
    const { hit } = await trial({
      protocol: "redis-cluster",
      nodes: 10,
      parameters,
      crash: ["masters:20%@2s", "masters@12s"],
      stop: { maxRounds: 13 },
    });
    const [failed] = hit[0]!;
    expect(hit).toEqual([
      [failed],
      [0, 2, 4, 6, 8].map((node) => (node === failed ? node + 1 : node)),
    ]);
  });

  it("hits a tracked master when the first choice has lost the role, or reports that none is tracked", async () => {
    const outage = { from: "1 s", until: "5 s", every: "7 s", role: "masters", count: 1 };
    const run = (subjects: number) =>
      trial({
        protocol: "redis-cluster",
        nodes: 40,
        parameters: { replicas: 1, nodeTimeout: 1000, subjects },
        environment: { outages: [outage] },
        stop: { maxRounds: 9 },
      });
    expect((await run(4)).untrackedRoles).toBeUndefined();
    expect((await run(1)).untrackedRoles).toEqual(["masters"]);
  });

  it.each([
    ["pbft-broadcast", ["leader@100ms", "leader@30s"], [[0], [1]]],
    ["paxos-semantic-gossip", ["leader@300ms"], [[0]]],
    // A turn lasts 6 s.
    ["dpos-blocks", ["producer@1s", "leader@13s"], [[0], [2]]],
  ])("follows the schedule of %s", async (protocol, crash, nodes) => {
    const { hit } = await trial({
      protocol,
      nodes: 10,
      crash,
      ...(protocol === "dpos-blocks" && { parameters: { slots: 40 } }),
    });
    expect(hit).toEqual(nodes);
  });

  it("finds one proposer of CometBFT, and the stores that lead in multi-Raft", async () => {
    const stop = { maxRounds: 10 };
    const comet = await trial({
      protocol: "cometbft-reactor",
      nodes: 10,
      crash: ["proposer@2500ms"],
      stop,
    });
    expect(comet.hit[0]).toHaveLength(1);
    const multi = await trial({
      protocol: "multi-raft-meta-gossip",
      nodes: 9,
      parameters: { ranges: 2 },
      crash: ["leaders@500ms"],
      stop,
    });
    expect(multi.hit).toEqual([[0, 1]]);
  });
});

describe("a partition by role", () => {
  const raft = { protocol: "raft-gossip", nodes: 5, stop: { maxRounds: 40 } };

  it.each(["", ":in", ":out"])("equals that of the node with the role: leader%s", async (way) => {
    const byRole = await trial({ ...raft, partition: [`leader${way}@1s..2s`] });
    const held = byRole.series.inFlight.slice(0, 25);
    const byId = async (node: number) => {
      const partition = [`${node}${way}@1s..2s`];
      return (await trial({ ...raft, partition, crash: ["0@3s"] })).series.inFlight.slice(0, 25);
    };
    const leader = byRole.hit[0]![0]!;
    expect(byRole.hit[0]).toHaveLength(1);
    expect(held).toEqual(await byId(leader));
    expect(held).not.toEqual(await byId((leader + 1) % 5));
  });

  it("is in the picture", () => {
    const hits = Uint32Array.of(2, 3, 1, 0, 2);
    const partitions = [{ first: 0, end: 0, from: 2, until: 4, outage: 1 }];
    const time = { isEvent: true, steps: 9, stepOf: (stamp: number) => stamp } as PictureTime;
    const kept = { lostAt: new Uint32Array(5), hits };
    const losses = packLosses(kept, { partitions } as unknown as EnvironmentPlan, time, 1);
    expect(losses.cuts).toEqual([
      { first: 0, end: 2, from: 3, until: 5 },
      { first: 4, end: 5, from: 3, until: 5 },
    ]);
    const cuts = [...losses.cuts, { first: 1, end: 4, from: 4, until: 6 }];
    const { cut } = countLosses("", { ...losses, cuts }, { nodes: 5, steps: 6 } as Picture);
    expect(cut).toEqual([0, 0, 0, 3, 5, 3, 0]);
  });

  it("has a name", async () => {
    const [event] = eventsOf(await scenarioOf({ ...raft, partition: ["followers:2:out@1s..2s"] }));
    expect(event).toEqual({ name: "2 of the followers unable to send", from: 1000, until: 2000 });
  });
});

it.each([
  [{ partition: Array.from({ length: 9 }, (_, node) => `${node}@1`) }, "at most 8 partitions"],
  [{ partition: ["1@1", "2@1"], network: { topology: "cyclon" } }, "overlapping partitions"],
] as const)("refuses the partitions of %o", async (settings, message) => {
  const scenario = await scenarioOf({ protocol: "push", nodes: 100, ...(settings as Settings) });
  expect(() => prepareTrial(scenario)).toThrow(message);
});

describe("a rolling restart", () => {
  const rolling = { protocol: "swim-basic", nodes: 330, restart: ["all@1s..1.2s"] };

  it("takes any number of nodes down, one at a time, and the trial waits for the last", async () => {
    const { series } = await trial(rolling);
    // A step is 100 ms.
    const down = series.live.map((live) => 330 - live);
    expect(down).toEqual(down.map((_, step) => Number(step >= 10 && step < 670)));
    expect(down.length).toBeGreaterThan(700);
    expect(eventsOf(await scenarioOf(rolling))).toEqual([
      { name: "330 nodes down in turn", from: 1000, until: 67_000 },
    ]);
  });

  it.each([
    ["masters", [1, 1, 1, 1, 1, 0]],
    ["masters:2", [2, 2, 1, 0, 0, 0]],
    ["masters:60%:2", [2, 1, 0, 0, 0, 0]],
    ["dc:1:3", [3, 2, 0, 0, 0, 0]],
    ["7", [1, 0, 0, 0, 0, 0]],
  ])("takes the nodes of %s in turn", async (who, down) => {
    const { series } = await trial({
      protocol: "redis-cluster",
      nodes: 10,
      network: { ...network, dcs: 2 },
      restart: [`${who}@1s..2s`],
      stop: { maxRounds: 8 },
    });
    expect(down.map((_, batch) => 10 - series.live[15 + 10 * batch]!)).toEqual(down);
  });

  it("of a role takes those who had it at the start, in the order of their ids", async () => {
    const raft = { protocol: "raft-gossip", nodes: 5, stop: { maxRounds: 80 } };
    const leader = (await trial({ ...raft, crash: ["leader@1s"] })).hit[0]![0]!;
    const crash = [0, 1, 2, 3, 4]
      .filter((node) => node !== leader)
      .map((node, turn) => `${node}@${1 + turn}s..${2 + turn}s`);
    const rolling = { ...raft, restart: ["followers@1s..2s"] };
    expect((await trial(rolling)).digest).toBe((await trial({ ...raft, crash })).digest);
    expect(eventsOf(await scenarioOf(rolling))).toEqual([
      { name: "the followers down in turn", from: 1000, until: 5000 },
    ]);
  });

  it("gives the result that one outage for each batch gives", async () => {
    const batches = {
      from: "100 ms",
      until: "130 ms",
      first: 0,
      count: 60,
      batches: 20,
      state: "lost",
    } as const;
    const never = Array.from({ length: 12 }, () => ({ from: "1 h", first: 0 }));
    const run = (outages: NonNullable<Settings["environment"]>["outages"]) =>
      trial({
        protocol: "push",
        nodes: 60,
        clock: { periodMs: 50 },
        stop: { maxRounds: 40 },
        environment: { outages },
      });
    const each = await run([batches]);
    const reused = await run([batches, ...never]);
    expect([each.hit.length, reused.hit.length, reused.digest]).toEqual([20, 15, each.digest]);
  });

  it("marks and resets only the nodes near each batch", async () => {
    const nodes = 3000;
    const restart = ["all@10ms..11ms"];
    const scenario = await scenarioOf({
      protocol: "push",
      nodes,
      network,
      restart,
      stop: { maxRounds: 31 },
      clock: { periodMs: 100 },
    });
    const { plan, memory } = prepareTrial(scenario);
    const backend = wasmBackend(module, memory);
    const words = new Uint32Array(memory.buffer);
    const visited = { markLives: 0, forgetHit: 0 };
    const counted = (name: keyof typeof visited) => (c: number, value: number) => {
      visited[name] += words[c / 4 + END]! - words[c / 4 + FIRST]!;
      backend.kernels[name](c, value);
    };
    const kernels = {
      ...backend.kernels,
      markLives: counted("markLives"),
      forgetHit: counted("forgetHit"),
    };
    runInline({ settings: scenario, plan, backend: { ...backend, kernels }, memory }, 1);
    // A change has two batches, and each lies in one word of 32 nodes.
    for (const count of Object.values(visited)) {
      expect(count / nodes).toBeGreaterThan(32);
      expect(count / nodes).toBeLessThan(66);
    }
  });
});

it.each<[Settings, string | undefined]>([
  [
    { pause: ["3@5ms..5.2ms"] },
    "pause 3@5ms..5.2ms is rounded to 0 ticks of 1 ms, so it has no effect",
  ],
  [
    { crash: ["3@5ms..5.2ms"] },
    "crash 3@5ms..5.2ms is rounded to 0 ticks of 1 ms, so its nodes only lose",
  ],
  [{ partition: ["3@5ms..5.2ms"] }, "partition 3@5ms..5.2ms is rounded to 0 ticks"],
  [{ restart: ["0..9@0ms..0.6ms"] }, "a batch of restart 0..9@0ms..0.6ms is rounded to 0 ticks"],
  [
    { restart: ["all@0.4ms..1.6ms"] },
    "each batch of restart all@0.4ms..1.6ms lasts 2 ms, not 1.2 ms",
  ],
  [{ restart: ["0..9@0ms..1.4ms"], crash: ["3@5ms..5.6ms"] }, undefined],
  [{ restart: ["all@1s..2s"] }, undefined],
  [
    { environment: { outages: [{ from: 1, share: 0.5, count: 2 }] } },
    "environment.outages[0].count has no effect",
  ],
])("accepts %j, with the note %s", async (settings, note) => {
  const scenario = await scenarioOf({ protocol: "push", nodes: 40, network, ...settings });
  expect(scenario.network.notes).toEqual(note === undefined ? [] : [expect.stringContaining(note)]);
});

it("hits one data centre when the share is less than one", async () => {
  const { hit } = await trial({
    protocol: "push",
    nodes: 12,
    network: { ...network, dcs: 3 },
    environment: { outages: [{ from: 1, share: 0.1, of: "dcs" }] },
  });
  expect(hit[0]).toHaveLength(4);
});

it("makes variants of the faults that a comma separates", () => {
  const { variants } = resolveVariants(
    layersOf({ protocol: "raft-gossip", crash: ["0@1s", "leader@5s,followers:1@5s"] }),
  );
  expect(variants.map(({ settings }) => settings.crash)).toEqual([
    ["0@1s", "leader@5s"],
    ["0@1s", "followers:1@5s"],
  ]);
});

it.each([
  [
    { crash: ["leder@1s"] },
    'crash leder@1s: role must be one of leader, followers, learners, got "leder"',
  ],
  [
    { protocol: "push", crash: ["leader@1s"] },
    'crash leader@1s: role is "leader", but the protocol declares no roles',
  ],
  [{ pause: ["3@5s..2s"] }, 'pause 3@5s..2s: until must be later than "from"'],
  [{ slow: ["3@5s"] }, "slow must be WHO:DELAY@FROM..UNTIL"],
  [{ slow: ["3:2min@5s"] }, "slow 3:2min@5s: delay must be a positive time of at most 1 min"],
  [{ partition: ["leader:up@5s"] }, "partition must be WHO[:datagrams]@FROM..UNTIL"],
  [{ partition: ["leder:in@5s"] }, "partition leder:in@5s: role must be one of leader"],
  [{ restart: ["all@5s"] }, "restart must be WHO[:BATCH]@FROM..UNTIL"],
  [{ restart: ["leder@5s..6s"] }, "restart leder@5s..6s: role must be one of leader"],
  [{ environment: { duplicated: "all" } }, "duplicated has no effect without duplicateRatio"],
  [{ restart: ["3..9@5s..6s"] }, "restart 3..9@5s..6s: the nodes must be a range within 0..4"],
  [
    { environment: { handshakeRtts: 2 } },
    "environment.handshakeRtts has no effect with connections warm",
  ],
  [
    { environment: { reachableKbps: 2 } },
    "environment.reachableKbps needs a network in which nodes dial",
  ],
])("refuses %o", async (settings, message) => {
  await expect(
    scenarioOf({ protocol: "raft-gossip", nodes: 5, network, ...(settings as Settings) }),
  ).rejects.toThrow(message);
});
