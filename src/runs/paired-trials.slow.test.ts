/** Trials in lockstep on real threads: their results, their pauses, and how they end early. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { inSteps } from "../shared/lockstep.js";
import { scenarioOf } from "../simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../simulator/scenario/schema.js";
import { WorkerPool } from "../workers/pool.js";
import { PairedTrials } from "./paired-trials.js";
import { TrialExecutor } from "./trials.js";

const WORKERS = 2;
const ALWAYS_LONG = { turnLength: () => 1, freeBytes: () => Infinity };

async function open(settings: Partial<ScenarioSettings>, signal?: AbortSignal) {
  const scenario = await scenarioOf({ protocol: "replica-sync", nodes: 5000, ...settings });
  const pool = new WorkerPool(WORKERS);
  const executor = new TrialExecutor(scenario, pool, { workers: WORKERS });
  const pair = new PairedTrials(scenario, executor, { signal });
  onTestFinished(async () => void (await Promise.all([pool.close(), pair.close()])));
  return { pool, executor, pair };
}

async function digestsOf(pair: PairedTrials): Promise<string[]> {
  const digests: string[] = [];
  await pair.run(1, (_, { digest }) => digests.push(digest));
  return digests;
}

it.each<Partial<ScenarioSettings>>([
  { protocol: "replica-sync" },
  { protocol: "push-pull" },
  { protocol: "push-pull", network: { latency: "constant", latencyMs: 30 } },
])("gives the digests of whole trials: %j", async (settings) => {
  const { pair, executor } = await open(settings);
  const { digest } = await executor.runTrial("wasm", 2, () => undefined);
  await pair.warmUp("one trial", ALWAYS_LONG);
  expect([pair.isInLockstep, executor.plan.workers]).toEqual([true, WORKERS]);
  expect(await digestsOf(pair)).toEqual([digest, digest]);
});

it("alternates whole trials when a second memory does not fit", async () => {
  const { pair, executor } = await open({ protocol: "push" });
  await pair.warmUp("one trial", { ...ALWAYS_LONG, freeBytes: () => executor.plan.memoryBytes });
  expect(pair.isInLockstep).toBe(false);
  expect(await digestsOf(pair)).toHaveLength(2);
});

it("stands still in a pause, and frees its threads when it is aborted there", async () => {
  const { executor } = await open({});
  const stop = new AbortController();
  let shownRound = 0;
  const watch = (round: number): void => void (shownRound = round);
  const step = inSteps(async (onPause) => {
    await executor.runTrial("wasm", 1, watch, stop.signal, {
      pacing: { roundsPerTurn: 3, onPause },
    });
  });
  expect([await step(), await step()]).toEqual(["timed", "timed"]);
  await sleep(250);
  expect(shownRound).toBe(3);
  stop.abort();
  await expect(step()).rejects.toMatchObject({ name: "TrialAborted" });
  expect((await executor.runTrial("wasm", 1, watch)).rounds).toBeGreaterThan(3);
});

it("fails, and keeps no trial, when the threads of one side die", async () => {
  const { pool, pair } = await open({});
  await pair.warmUp("one trial", ALWAYS_LONG);
  const kept: string[] = [];
  const failure = pair.run(0, (backend) => kept.push(backend)).catch(String);
  await pool.close();
  expect(await failure).toContain("a worker died");
  expect(kept).toEqual([]);
});

it("ends a warm-up at its round limit, and the next trial is whole again", async () => {
  const { executor } = await open({});
  const run = (maxRounds?: number) =>
    executor.runTrial("wasm", 1, () => undefined, undefined, { maxRounds });
  const whole = await run();
  expect((await run(4)).rounds).toBe(4);
  expect((await run()).digest).toBe(whole.digest);
});
