/** Large trials in real networks: their plans, their failure when memory is full, and full tables of connections. */
import { describe, expect, it } from "vitest";
import { OVERFLOW } from "../../assembly/runtime/layout/context.js";
import { mergeOverflows } from "../../src/records/run/overflows.js";
import { InputError, LimitReached, MailboxesFull } from "../../src/shared/errors.js";
import { planTrial } from "../../src/simulator/engine/plan/plan.js";
import { reserveBytes, reserveOf } from "../../src/simulator/engine/plan/reserve.js";
import { checkMessages } from "../../src/simulator/engine/tick-failures.js";
import type { TrialRun } from "../../src/simulator/engine/trial-run.js";
import { runScenario, Session } from "../../src/runs/run-scenario.js";
import { peakBytes } from "../../src/runs/threads.js";
import type { TrialExecutor } from "../../src/runs/trials.js";
import { scenarioOf } from "../../src/simulator/scenario/resolve.js";

const GIB = 2 ** 30;
const PRESETS = ["lan-dc", "multi-dc", "public-p2p", "blockchain", "5g-mmtc", "edge-vehicles"];
const LAN = { protocol: "replica-sync", nodes: 1e6, preset: "lan-dc", observe: false };
/** Its bursts are large enough to form queues. */
const QUEUED = { parameters: { payloadBytes: 4096 } };
const planOf = async (settings: object) => planTrial(await scenarioOf({ ...LAN, ...settings }));

describe("a million nodes", () => {
  it.each(PRESETS)("are planned in %s", async (preset) => {
    expect((await planOf({ preset })).memoryBytes).toBeLessThan(1.75 * GIB);
    for (const protocol of ["rumor-stream", "redis-cluster"])
      expect((await planOf({ protocol, preset })).memoryBytes).toBeLessThanOrEqual(4 * GIB);
  });

  it("are refused for their state, but not for an estimate of traffic", async () => {
    const parameters = { fanout: 60, updates: 64, updatesPerRound: 64 };
    await expect(planOf({ preset: "multi-dc", parameters })).resolves.toBeDefined();
    await expect(planOf({ parameters: { keys: 4096, leaves: 4096 } })).rejects.toThrow(InputError);
  });

  it.each([
    { preset: "edge-vehicles", pause: ["50%@1s..9s"] },
    {
      protocol: "push",
      parameters: { fanout: 60 },
      network: { latency: "constant", latencyMs: 900 },
    },
    { parameters: { fanout: 60, updates: 64, updatesPerRound: 64 } },
  ])("get all of the memory with %j", async (settings) => {
    const given = { protocol: "replica-sync", nodes: 1e6, ...(settings as object) };
    const plan = planTrial(await scenarioOf(given));
    expect(plan.memoryBytes + plan.surgeBytes).toBeGreaterThan(4 * GIB);
    expect(plan.memoryBytes + reserveBytes(plan)).toBe(4 * GIB);
  });

  it("keep room for full queues, which trials side by side must count", async () => {
    const plan = await planOf(QUEUED);
    expect(plan.memoryBytes + reserveBytes(plan)).toBe(4 * GIB);
    expect(peakBytes([await scenarioOf({ ...LAN, ...QUEUED })])).toBe(4 * GIB);
  });

  it("give a worker with more shards more of the reserve", async () => {
    const plan = await planOf({ ...QUEUED, preset: "multi-dc", workers: 3 });
    const one = reserveOf(plan, 4 * GIB, 1);
    const two = reserveOf(plan, 4 * GIB, 2);
    expect(two[0]).toBe(one[1]);
    expect(two[1] - two[0]).toBeGreaterThan(1.4 * (one[1] - one[0]));
  });

  it("are not repeated once their messages fill the largest memory", async () => {
    const run = { task: { plan: await planOf(QUEUED), seed: 1 }, words: { [OVERFLOW]: 1 } };
    const fill = (byteLength: number) => () =>
      checkMessages({ ...run, memory: { buffer: { byteLength } } } as unknown as TrialRun, 0, 0);
    expect(fill(2 * GIB)).toThrow(MailboxesFull);
    expect(fill(4 * GIB)).toThrow(LimitReached);
    expect(fill(4 * GIB)).toThrow("queueMs");
  });
});

it("a traced trial that fills the memory ends its run early", async () => {
  const cause = new LimitReached("full");
  const executor = { runTrial: () => Promise.reject(cause) } as unknown as TrialExecutor;
  const session = new Session(await scenarioOf(LAN), {});
  await expect(session.trace(executor)).rejects.toMatchObject({ name: "TrialFailure", cause });
});

describe("a table of connections", () => {
  const lossy = { latency: "constant", latencyMs: 50, lossRatio: 0.1 } as const;
  const graph = { ...lossy, topology: "k-out", degree: 4 } as const;
  const trialOf = async (
    network: object,
    keptConnections: number,
    connections: "warm" | "idle" | "new",
  ) => {
    const settings = { protocol: "replica-sync", nodes: 1000, trials: 1, backend: "wasm" } as const;
    const { arms } = await runScenario(
      await scenarioOf({ ...settings, network, environment: { keptConnections, connections } }),
    );
    return arms[0]!.trials[0]!;
  };

  it.each([
    ["no overflow if no message meets a closed connection", lossy, 2, "warm", false],
    ["none for idle connections either", lossy, 2, "idle", false],
    ["an overflow if pairs meet again", graph, 1, "warm", true],
    ["one if they must shake hands again", { ...graph, lossRatio: 0 }, 1, "new", true],
  ] as const)("has %s", async (_, network, slots, connections, matters) => {
    const small = await trialOf(network, slots, connections);
    const large = await trialOf(network, 1000, connections);
    expect(small.busyClosed).toBeGreaterThan(0);
    expect(small.digest !== large.digest).toBe(matters);
    expect("overflows" in small).toBe(matters);
    expect("overflows" in mergeOverflows([small])).toBe(matters);
  });

  it("has room for a node's neighbours in any model", async () => {
    const scenario = await scenarioOf({ protocol: "replica-sync", nodes: 40_000, network: graph });
    expect(planTrial(scenario).environment.connections!.slots).toBeGreaterThanOrEqual(8);
  });
});
