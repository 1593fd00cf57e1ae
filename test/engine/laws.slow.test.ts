/**
 * Laws that every built-in protocol keeps in any environment. Random cases; replay a failure with
 * HEARSAY_TEST_SEED=<seed>.
 */
import { describe, expect, it } from "vitest";
import { inlineExecutor } from "../../bench/inline-trial.js";
import { isHolding } from "../../src/optional/hunt/search/counts.js";
import { withCapacity } from "../../src/simulator/engine/plan/prepare.js";
import type { TrialResult } from "../../src/simulator/engine/trial-run.js";
import type { Network } from "../../src/simulator/network/network.js";
import { caseLabel, randomCase, type RandomCase } from "./random-case.js";
import { sample, testSeed } from "../sample.js";
import { span } from "../random.js";

const CASES = 60;

function runTrial(testCase: RandomCase): Promise<TrialResult> {
  return withCapacity(async (capacity) => {
    // Observed: every message is run, one by one.
    const executor = await inlineExecutor("wasm", { ...testCase, observe: true, capacity });
    return executor.runTrial(testCase.seed);
  });
}

function forgets({ environment }: Network): boolean {
  const outages = environment?.outages ?? [];
  return environment?.churn !== undefined || outages.length > 0;
}

describe(`laws of all protocols (HEARSAY_TEST_SEED=${testSeed})`, () => {
  for (const index of sample(span(0, CASES - 1), 30)) {
    it(`case ${index}`, async () => {
      const testCase = await randomCase(index);
      const label = caseLabel(testCase);
      const result = await runTrial(testCase);
      const { series } = result;
      // Accepted + redundant + lost = sent: on a round clock all that was sent arrives or is lost within its round.
      // Only a cut holds messages of connections for longer.
      const open = series.inFlight.findIndex((count, round) =>
        testCase.clock === undefined && !isHolding(testCase.network, round)
          ? count !== 0
          : count < 0,
      );
      expect(series.inFlight[open] ?? 0, `messages unaccounted for in step ${open}: ${label}`).toBe(
        0,
      );
      if (!forgets(testCase.network) && Object.keys(series.measures).length === 0) {
        const shrinks = series.informed.findIndex(
          (count, step) => count < (series.informed[step - 1] ?? 1),
        );
        expect(shrinks, `informed nodes forget: ${label}`).toBe(-1);
      }
    });
  }
});

describe("mass", () => {
  it.each(["push-sum", "push-pull-average"])("is kept by %s on any graph", async (protocol) => {
    for (let index = 0; index < 8; index++) {
      const testCase = await randomCase(index);
      const { lossRatio: _, environment: __, ...network } = testCase.network;
      const quiet = { ...network, lossRatio: 0, latency: { kind: "round" } } as const;
      const { nodes, seed } = testCase;
      const parameters = { tolerance: 1e-12 };
      const executor = await inlineExecutor("wasm", {
        protocol,
        nodes,
        parameters,
        network: quiet,
        maxRounds: 25,
      });
      const { measures } = executor.runTrial(seed).series;
      for (const drift of measures.sumDrift!)
        expect(Math.abs(drift), caseLabel(testCase)).toBeLessThan(1e-9);
    }
  });
});
