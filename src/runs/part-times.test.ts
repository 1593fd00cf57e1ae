import { expect, it } from "vitest";
import { sum } from "../shared/statistics/sum.js";
import { scenarioOf } from "../simulator/scenario/resolve.js";
import { partTimesOf } from "./part-times.js";
import { runScenario } from "./run-scenario.js";

const kernelMs = { sampling: 3, dedup: 4, merkleDiff: 7, merkleUpdate: 8 };

it("gives the rest of a round to the model, and fits the kernels into a round that they exceed", () => {
  const kernelMsByRound = [
    [1, 2, 3, 0],
    [2, 2, 4, 8],
  ];
  const trial = { elapsedMs: 18, roundMs: [10, 8], kernelMs, kernelMsByRound };
  expect(partTimesOf(trial).partMsByRound).toEqual({
    sampling: [1, 1],
    dedup: [2, 1],
    merkleDiff: [3, 2],
    merkleUpdate: [0, 4],
    model: [4, 0],
  });
  expect(partTimesOf({ elapsedMs: 18, roundMs: [10, 8] })).toEqual({});
});

it("withholds the parts after long waits for a core, unless the clock leaves these out", () => {
  const trial = { elapsedMs: 100, kernelMs };
  expect(partTimesOf({ ...trial, waitedMs: 90 })).toEqual({});
  expect(partTimesOf({ ...trial, waitedMs: 20 })).toEqual({ kernelMs });
  expect(partTimesOf({ ...trial, waitedMs: 900, clock: "running" })).toEqual({ kernelMs });
});

it("records rounds that add up to the trial's time in each kernel", async () => {
  const settings = { protocol: "replica-sync", nodes: 500, trials: 1, observe: false };
  const scenario = await scenarioOf({ ...settings, backend: "wasm" });
  const { arms } = await runScenario(scenario, { onRoundTimes: () => {} });
  const { kernelMs, partMsByRound, rounds } = arms[0]!.trials[0]!;
  expect(partMsByRound!.model).toHaveLength(rounds);
  for (const kernel of ["sampling", "dedup", "merkleDiff", "merkleUpdate"] as const)
    expect(sum(partMsByRound![kernel]) / kernelMs![kernel]).toBeCloseTo(1, 2);
});
