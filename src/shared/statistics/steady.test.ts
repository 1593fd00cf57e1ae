/** The warm-up of whole trials, on a simulated clock. */
import { expect, it } from "vitest";
import { backendWarmUp, HOLD_MS, TRIAL_WARM_UP, warmUpTrials } from "./steady.js";

/** @returns the running time of each trial of the warm-up */
async function warmUpWith(trialMs: (ranMs: number) => number, slowdown: number): Promise<number[]> {
  const times: number[] = [];
  let ranMs = 0;
  const runTrial = () => {
    const ms = trialMs(ranMs);
    times.push(ms);
    ranMs += ms;
    return Promise.resolve({ elapsedMs: slowdown * ms, waitedMs: (slowdown - 1) * ms });
  };
  await warmUpTrials(runTrial, { ...TRIAL_WARM_UP, holdMs: HOLD_MS }, () => slowdown * ranMs);
  return times;
}

it.each([1, 5])("outlasts plateaus on a machine that is %d times as slow", async (slowdown) => {
  const times = await warmUpWith((ranMs) => (ranMs < 500 ? 20 : ranMs < 1000 ? 10 : 2), slowdown);
  expect(times.at(-1)).toBe(2);
});

it.each([
  [80, 16],
  [800, 1],
])("after WASM trials of %d ms, gives TypeScript %d trials", async (wasmMs, expected) => {
  let ranMs = 0;
  let count = 0;
  const runTrial = () => {
    const compilingMs = count++ === 0 ? 1000 : 0;
    const elapsedMs = 2 * wasmMs + compilingMs;
    ranMs += elapsedMs;
    return Promise.resolve({ elapsedMs });
  };
  await warmUpTrials(runTrial, backendWarmUp("ts", { elapsedMs: wasmMs }), () => ranMs);
  expect(count).toBe(expected);
});

it("needs only one long trial", async () => {
  expect(await warmUpWith(() => 3000, 1)).toEqual([3000]);
});
