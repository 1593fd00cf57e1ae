/** What the warm-up of timed trials covers. */
import { expect, it } from "vitest";
import { scenarioOf } from "../simulator/scenario/resolve.js";
import { WorkerPool } from "../workers/pool.js";
import { PairedTrials } from "./paired-trials.js";
import { needsFullWarmUp } from "./sweeps/turns.js";
import { TrialExecutor } from "./trials.js";

const SMALL = { protocol: "push", nodes: 50, seed: 7, trials: 3, observe: false };

it("warms each backend up with all seeds of the run, and no others", async () => {
  const scenario = await scenarioOf({ ...SMALL, backend: "both" });
  const pool = new WorkerPool(1);
  const executor = new TrialExecutor(scenario, pool);
  const trial = await executor.runTrial("wasm", 7, () => undefined).finally(() => pool.close());
  const seen = new Set<string>();
  executor.runTrial = (backend, seed) => {
    seen.add(`${backend} ${seed}`);
    return Promise.resolve({ ...trial, elapsedMs: 1 });
  };
  await new PairedTrials(scenario, executor, {}).warmUp("until settled");
  expect([...seen]).toEqual(["wasm 7", "wasm 8", "wasm 9", "ts 7", "ts 8", "ts 9"]);
});

it.each([
  [15, { nodes: 60 }, true],
  [16, { nodes: 60 }, false],
  [16, { protocol: "push-sum" }, true],
  [16, { network: { latency: "cities" as const } }, true],
  [16, { workers: 2 }, true],
])("after %i combinations, warms %j up in full: %s", async (count, change, isFull) => {
  const first = await scenarioOf(SMALL);
  const warm = Array.from({ length: count }, () => first);
  expect(needsFullWarmUp(await scenarioOf({ ...SMALL, ...change }), warm)).toBe(isFull);
});
