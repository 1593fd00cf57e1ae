/**
 * Tests cases of the event clock that small trials do not reach: long lists, very long timers,
 * messages that come too early.
 */
import { afterAll, describe, expect, it } from "vitest";
import { completeGraph, inlineExecutor, settingsOf } from "../../bench/inline-trial.js";
import type { InlineOptions } from "../../bench/inline-trial.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { pickOrigin } from "../../src/simulator/engine/environment/origin.js";
import type { TrialPlan } from "../../src/simulator/engine/plan/plan.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { buildNetwork } from "../../src/simulator/network/build.js";
import { WorkerPool } from "../../src/workers/pool.js";

const module = compileWasm();
const clockOf = (periodTicks: number, timer: "periodic" | "fresh" = "periodic") =>
  ({ kind: "event", tickMs: 1, periodTicks, timer }) as const;
const withLatency = (nodes: number, ms: number) =>
  ({ ...completeGraph(nodes), latency: { kind: "constant", ms } }) as const;

describe("thousands of messages in each tick, as at a million nodes", () => {
  const pool = new WorkerPool(3);
  afterAll(() => pool.close());

  it.each([
    ["push-pull", 2, 5],
    ["push", 3, 3],
    ["pull", 1, 9],
    // Unneeded answers that arrive beyond the ticks that have their own lists.
    ["push-pull", 7, 600],
  ])("%s with %i to %i ms gives the same result on all paths", async (protocol, min, max) => {
    const nodes = max < 100 ? 130_000 : 40_000;
    const spec = { topology: "complete", latency: "uniform", lossRatio: 0 } as const;
    const network = await buildNetwork({ ...spec, latencyMsMin: min, latencyMsMax: max }, nodes, 1);
    const options = {
      protocol,
      nodes,
      network,
      clock: clockOf(min === max ? 4 : max < 100 ? 20 : 200),
    };
    const { digest } = (await inlineExecutor("wasm", { ...options, observe: true })).runTrial(7);
    for (const workers of [1, 2, 3]) {
      const { plan, memory } = prepareTrial(settingsOf(options, workers));
      expect(plan.path).toBe("contacts");
      const job = { plan, memory, module, seed: 7, digestEachRound: false };
      const finished = await pool.runTrial({ ...job, backend: "wasm", ...pickOrigin(network, 7) });
      expect(finished.digest, `${workers} workers`).toBe(digest);
    }
  });

  it("threads keep the memory of their last trial, and get another when they need it", async () => {
    const runs = [3000, 5000].map((nodes) => {
      const options = {
        protocol: "pull",
        nodes,
        network: withLatency(nodes, 5),
        clock: clockOf(20),
      };
      const { plan, memory } = prepareTrial(settingsOf(options, 2));
      const job = { plan, memory, module, seed: 7, digestEachRound: false };
      return async () =>
        (await pool.runTrial({ ...job, backend: "wasm", ...pickOrigin(options.network, 7) }))
          .digest;
    });
    const digests: string[] = [];
    for (const index of [0, 0, 1, 0, 1, 1]) digests.push(await runs[index]!());
    expect(digests.map((digest) => digests.indexOf(digest))).toEqual([0, 0, 2, 0, 2, 2]);
  });
});

it("a timer that is longer than the wheel fires once in each period", async () => {
  const options = { protocol: "pull", nodes: 8, network: withLatency(8, 300), maxRounds: 1 };
  const executor = await inlineExecutor("wasm", {
    ...options,
    clock: clockOf(6_000_000, "fresh"),
    untilQuiet: true,
  });
  const { requests } = executor.runTrial(1).series;
  // A step has 600,000 ticks, and the wheel has 4,194,303.
  expect(requests.reduce((sum, count) => sum + count, 0)).toBe(8);
  expect(requests.slice(7).some((count) => count > 0)).toBe(true);
});

describe("a message that the wheel cannot take ends the trial", () => {
  function runTrial(options: InlineOptions, wrong: Partial<TrialPlan>): void {
    const settings = settingsOf({ ...options, observe: true });
    const { plan, memory } = prepareTrial(settings);
    const backend = wasmBackend(module, memory);
    // Steps that give their own delay send one message at a time. A batch has only the engine's delays.
    const posts = { ...plan.posts, isStaged: false, stagesReplies: false, stagedSlots: 0 };
    runInline({ settings, plan: { ...plan, posts, ...wrong }, backend, memory }, 3);
  }
  const nodes = 3000;
  const events = { protocol: "pull", nodes, network: withLatency(nodes, 5), clock: clockOf(200) };

  it("when it is faster than the shortest latency", () => {
    expect(() => runTrial(events, {})).not.toThrow();
    expect(() => runTrial(events, { delayTicks: 4 })).toThrow(
      "pull sent a message with a delay below the network's shortest latency (worker 0, seed 3)",
    );
  });

  it("when it takes two ticks of a round clock", () => {
    expect(() => runTrial({ protocol: "pull", nodes }, { delayTicks: 2 })).toThrow(
      "pull delayed a message by more than one tick on a round clock (worker 0, seed 3)",
    );
  });
});
