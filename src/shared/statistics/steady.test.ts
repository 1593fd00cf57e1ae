/** The warm-up of whole trials, on a simulated clock. */
import { expect, it } from "vitest";
import { warmUpTrials } from "./steady.js";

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
  await warmUpTrials(runTrial, "ts", () => slowdown * ranMs);
  return times;
}

it.each([1, 5])("outlasts plateaus on a machine that is %d times as slow", async (slowdown) => {
  const times = await warmUpWith((ranMs) => (ranMs < 500 ? 20 : ranMs < 1000 ? 10 : 2), slowdown);
  expect(times.at(-1)).toBe(2);
});

it.each([
  ["wasm", 400, 3],
  ["wasm", 1500, 1],
  ["ts", 300, 8],
  ["ts", 1200, 3],
] as const)("gives %s trials of %d ms %d repetitions, however busy", async (backend, ms, count) => {
  for (const waitedMs of [0, 4 * ms]) {
    let wallMs = 0;
    const runTrial = () => {
      wallMs += ms + waitedMs;
      return Promise.resolve({ elapsedMs: ms, waitedMs, clock: "running" as const });
    };
    const { ns } = await warmUpTrials(runTrial, backend, () => wallMs);
    expect(ns).toEqual(Array.from({ length: count }, () => ms * 1e6));
  }
});

it("needs only one long trial", async () => {
  expect(await warmUpWith(() => 3000, 1)).toEqual([3000]);
});
