/** Runs one trial on both backends, alone and with several workers, and compares every round. Alone, TypeScript can check each access to memory. */
import { afterAll, expect } from "vitest";
import { inlineExecutor, settingsOf } from "../../bench/inline-trial.js";
import { compileWasm } from "../../src/kernels/backend/wasm.js";
import { pickOrigin } from "../../src/simulator/engine/environment/origin.js";
import { prepareTrial, withCapacity } from "../../src/simulator/engine/plan/prepare.js";
import type { TrialResult } from "../../src/simulator/engine/trial-run.js";
import { WorkerPool } from "../../src/workers/pool.js";
import { checkedBackend, type RunChecked } from "./checked-backend.js";
import { caseLabel, SHARD_NODES, type RandomCase } from "./random-case.js";

const pool = new WorkerPool(4);
afterAll(() => pool.close());
const release = compileWasm();
let checked: Promise<RunChecked> | undefined;

/** The parts of a result that must be equal: all but the wall times. */
export function facts(result: TrialResult): unknown {
  return { ...result, elapsedMs: undefined, kernelMs: undefined };
}

export async function runWithWorkers(
  testCase: RandomCase,
  backend: "wasm" | "ts",
): Promise<TrialResult> {
  const settings = settingsOf(testCase, testCase.workers);
  const { plan, memory } = prepareTrial(settings);
  if (testCase.nodes > SHARD_NODES && testCase.workers > 1) expect(plan.shards).toBeGreaterThan(1);
  const start = pickOrigin(testCase.network, testCase.seed);
  const job = {
    backend,
    plan,
    memory,
    module: release,
    seed: testCase.seed,
    digestEachRound: true,
  };
  return pool.runTrial({ ...job, ...start });
}

async function compare(testCase: RandomCase, checksMemory: boolean): Promise<void> {
  const label = caseLabel(testCase);
  const { seed } = testCase;
  // The checked trial comes first, because it names the place of a wrong access.
  const reference = facts(
    checksMemory
      ? (await (checked ??= checkedBackend()))(testCase, seed)
      : (await inlineExecutor("ts", testCase)).runTrial(seed),
  );
  expect(facts((await inlineExecutor("wasm", testCase)).runTrial(seed)), `wasm: ${label}`).toEqual(
    reference,
  );
  expect(facts(await runWithWorkers(testCase, "wasm")), `wasm workers: ${label}`).toEqual(
    reference,
  );
  expect(facts(await runWithWorkers(testCase, "ts")), `ts workers: ${label}`).toEqual(reference);
}

/** Building the backend that checks memory takes seconds, once in each process. */
export function expectEqualBackends(
  testCase: RandomCase,
  { checksMemory = true } = {},
): Promise<void> {
  return withCapacity((capacity) => compare({ ...testCase, capacity }, checksMemory));
}
