/** Packed messages give the results of whole ones, only suitable trials use them, and a run checks them. */
import { describe, expect, it } from "vitest";
import { inlineExecutor, settingsOf } from "../../bench/inline-trial.js";
import { findProtocol } from "../../src/protocols/registry.js";
import { checkDeclaration } from "../../src/simulator/compile/declaration.js";
import { isPacked } from "../../src/simulator/engine/memory/packed.js";
import { planTrial } from "../../src/simulator/engine/plan/plan.js";
import { prepareAfter, prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { buildNetwork, type NetworkSpec } from "../../src/simulator/network/build.js";
import { buildEnvironment, type EnvironmentSpec } from "../../src/simulator/network/environment.js";
import { smallerForCheck } from "../../src/runs/check-size.js";
import { Session, runScenario } from "../../src/runs/run-scenario.js";
import { TrialExecutor } from "../../src/runs/trials.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import { WorkerPool } from "../../src/workers/pool.js";
import { facts, runWithWorkers } from "./backends.js";

interface Case {
  readonly network?: Partial<NetworkSpec>;
  readonly environment?: EnvironmentSpec;
  readonly parameters?: Record<string, number>;
}

/** Three shards, the last of them not full. */
const NODES = 2100;
const SPAN = { from: 3, until: 7 };
const STREAM = { rumors: 12, rumorsPerRound: 3, lifetimeRounds: 6 };

async function optionsOf(protocol: string, { network: spec, environment, parameters }: Case) {
  const lossy = { topology: "complete", latency: "round", lossRatio: 0.2 } as const;
  const bare = await buildNetwork({ ...lossy, ...spec }, NODES, 1);
  const place = { nodes: NODES, zones: bare.zones, clock: "round" } as const;
  const network = { ...bare, ...(environment && buildEnvironment(environment, place)) };
  const all = { ...(protocol === "rumor-stream" && STREAM), ...parameters };
  return { protocol, nodes: NODES, network, parameters: all, maxRounds: 16, digestEachRound: true };
}

function scenarioOf(settings: object) {
  const given = {
    protocol: "replica-sync",
    nodes: 300,
    seed: 7,
    trials: 2,
    backend: "wasm",
  } as const;
  const layer = { settings: { ...given, ...settings }, label: (field: string) => field };
  return resolveScenario([layer]).build();
}

describe.each(["replica-sync", "rumor-stream"])("%s", (protocol) => {
  it.each<[string, Case]>([
    ["loss", {}],
    ["no loss", { network: { lossRatio: 0 } }],
    ["nearly every datagram lost", { network: { lossRatio: 0.99 } }],
    ["lists of many chunks", { parameters: { fanout: 9 } }],
    ["a graph", { network: { topology: "k-out", degree: 4 } }],
    ["zones", { network: { dcs: 3, racks: 2 } }],
    ["a crash", { environment: { outages: [{ ...SPAN, share: 0.3, state: "lost" }] } }],
    [
      "a rolling restart",
      { environment: { outages: [{ from: 2, until: 5, first: 0, share: 1, batches: 40 }] } },
    ],
    [
      "a partition, and peers by zone",
      {
        network: { dcs: 3, selection: "zones" },
        environment: { partitions: [{ ...SPAN, share: 0.3 }] },
      },
    ],
    [
      "partitions that overlap, and a crash",
      {
        environment: {
          partitions: [
            { ...SPAN, share: 0.3, direction: "in" },
            { from: 5, until: 11, share: 0.6 },
          ],
          outages: [{ from: 4, until: 9, share: 0.2, state: "lost" }],
        },
      },
    ],
    ["churn", { environment: { churn: { law: "exponential", session: 9, downtime: 3 } } }],
    ["a lossy period", { environment: { outages: [{ ...SPAN, effect: "lossy", ratio: 0.6 }] } }],
  ])("has the general path's result with %s", async (_, each) => {
    const options = await optionsOf(protocol, each);
    const general = await inlineExecutor("wasm", { ...options, observe: true });
    const packed = await inlineExecutor("wasm", options);
    expect([isPacked(general.plan), isPacked(packed.plan)]).toEqual([false, true]);
    const expected = facts(general.runTrial(5));
    // This trial leaves messages in the lists, and state in the memory.
    packed.runTrial(4);
    expect(facts(packed.runTrial(5))).toEqual(expected);
    expect(facts(await runWithWorkers({ ...options, seed: 5, workers: 2 }, "ts"))).toEqual(
      expected,
    );
  });

  it.each<[string, EnvironmentSpec]>([
    ["duplicates", { duplicateRatio: 0.1 }],
    ["a period of duplicates", { outages: [{ ...SPAN, effect: "duplicate", ratio: 0.5 }] }],
  ])("sends whole messages with %s", async (_, environment) => {
    const options = await optionsOf(protocol, { environment });
    expect(isPacked(planTrial(settingsOf(options)))).toBe(false);
  });

  it("plans about a quarter of the pool, and leaves the check room in the same memory", () => {
    const packed = settingsOf({ protocol, nodes: 100_000 });
    const general = { ...packed, observe: true };
    const first = prepareTrial(packed, 0, general);
    const second = prepareAfter(first, general);
    const share =
      first.plan.fields["messagePool"]!.bytes / second.plan.fields["messagePool"]!.bytes;
    expect(share).toBeCloseTo(0.25, 1);
    expect(second.memory).toBe(first.memory);
  });
});

it("a user's protocol cannot declare that it packs", () => {
  const protocol = { ...findProtocol("push")!, packs: () => 1 };
  expect(() => checkDeclaration(protocol, "protocol.ts")).toThrow(
    /unknown declaration entry "packs"/,
  );
});

it("packs rumors only while their numbers fit into 16 bits", () => {
  const packs = (rumors: number): boolean =>
    isPacked(planTrial(settingsOf({ protocol: "rumor-stream", nodes: 9, parameters: { rumors } })));
  expect([packs(65_536), packs(65_537)]).toEqual([true, false]);
});

describe("a run", () => {
  it.each([
    ["repeats its first seed on the general path", {}, [0, 1, 2]],
    ["skips that without `observe`", { observe: false }, [0, 1]],
    ["skips that where nothing is packed", { environment: { duplicateRatio: 0.1 } }, [0, 1]],
  ])("%s", async (_, settings, expected) => {
    const trials = new Set<number>();
    const record = await runScenario(await scenarioOf(settings), {
      onProgress: ({ trial }) => trials.add(trial),
    });
    expect([...trials].toSorted((a, b) => a - b)).toEqual(expected);
    expect(record).toMatchObject({ observed: null, agreement: { digestsEqual: null } });
  });

  it("checks a million nodes in a smaller cluster with the same faults, and several buckets in a shard", async () => {
    const large = await scenarioOf({
      nodes: 1e6,
      crash: ["999999@3"],
      environment: { partitions: [{ ...SPAN, first: 5e5, count: 1e5 }] },
    });
    const plan = planTrial({ ...(await smallerForCheck(large))!, observe: false });
    expect(plan).toMatchObject({ nodes: 70_000, shards: 12, shardShift: 13, packedShift: 11 });
    expect(plan.environment).toMatchObject({
      partitions: [{ first: 35_000, end: 42_000 }],
      outages: [{ nodes: { ranges: [{ first: 69_999, end: 70_000 }] } }],
    });
  });

  it.each([
    ["in the smaller cluster", { restart: ["all:500@2..3"] }],
    ["if that would have no node up", { crash: ["1..19999@0..3"] }],
  ])("agrees with itself %s", async (_, faults) => {
    const scenario = await scenarioOf({
      nodes: 20_000,
      trials: 1,
      ...faults,
      stop: { maxRounds: 10 },
    });
    expect(await smallerForCheck(scenario)).toMatchObject({ nodes: 2500 });
    expect(await runScenario(scenario)).toMatchObject({
      status: "complete",
      agreement: { digestsEqual: null },
    });
  });

  it.each([300, 100])(
    "records a disagreement if the general path has another result with %i nodes",
    async (nodes) => {
      const scenario = await scenarioOf({});
      const other = await scenarioOf({ nodes, network: { lossRatio: 0.1 } });
      const pool = new WorkerPool(1);
      const session = new Session(scenario, {});
      const executor = new TrialExecutor(scenario, pool);
      try {
        await session.runTrials([executor]);
        if (nodes !== scenario.nodes)
          await session.checkFastPath(new TrialExecutor(await scenarioOf({ nodes }), pool));
        await session.checkFastPath(new TrialExecutor(other, pool, { observe: true }));
      } finally {
        await pool.close();
      }
      expect(session.record(executor).agreement.digestsEqual).toBe(false);
    },
  );
});
