/** Laws of the models that aggregate: mass, extremes, and the limit of a size estimate. */
import { describe, expect, it } from "vitest";
import { completeGraph, inlineExecutor } from "../../../bench/inline-trial.js";
import { factorPerRound } from "./aggregation.js";

const NODES = 2000;

describe.each(["wasm", "ts"] as const)("on %s", (backend) => {
  it.each(["push-sum", "push-pull-average"])(
    "%s keeps the sum up to rounding errors",
    async (protocol) => {
      for (const kind of ["round", "event"] as const) {
        const clock =
          kind === "round"
            ? {}
            : {
                clock: { kind, tickMs: 1, periodTicks: 50, timer: "fresh" as const },
                network: {
                  ...completeGraph(NODES),
                  latency: { kind: "constant" as const, ms: 3 },
                },
              };
        const parameters = { tolerance: 1e-12, initial: 2 };
        const options = { protocol, nodes: NODES, parameters, maxRounds: 40, ...clock };
        const { series } = (await inlineExecutor(backend, options)).runTrial(5);
        const { sumDrift, estimateMin, estimateMax } = series.measures;
        // On an event clock some mass is in flight, for 3 ticks of 50; the final estimates show that none was lost.
        const most = kind === "round" ? 1e-9 : 0.06;
        for (const drift of sumDrift!) expect(Math.abs(drift)).toBeLessThan(most);
        for (const estimates of [estimateMin!, estimateMax!]) {
          expect(estimates.at(-1)).toBeCloseTo(0.5, kind === "round" ? 3 : 5);
        }
      }
    },
  );

  it("push-sum loses mass with messages, and its weights with it", async () => {
    const network = completeGraph(NODES, 0.1);
    const options = { protocol: "push-sum", nodes: NODES, network, maxRounds: 20 };
    const parameters = { tolerance: 1e-12 };
    const { series } = (await inlineExecutor(backend, { ...options, parameters })).runTrial(1);
    // Half of the mass travels in each round, and a tenth of it is lost.
    const kept = 1 + series.measures.weightDrift![20]!;
    expect(kept).toBeGreaterThan(0.9 * 0.95 ** 20);
    expect(kept).toBeLessThan(1.1 * 0.95 ** 20);
    expect(series.lost.reduce((sum, lost) => sum + lost, 0)).toBeGreaterThan(0.08 * 20 * NODES);
  });

  it.each([
    ["count", 2, NODES],
    ["sum", 1, NODES / 2],
  ])("push-sum estimates the %s", async (_, aggregate, truth) => {
    const parameters = { aggregate, initial: 2, tolerance: 0.001 };
    const options = { protocol: "push-sum", nodes: NODES, parameters };
    const result = (await inlineExecutor(backend, options)).runTrial(3);
    expect(result.stopped).toBe("coverage");
    const { estimateMin, estimateMax } = result.series.measures;
    expect(Math.abs(estimateMin!.at(-1)! / truth - 1)).toBeLessThan(0.0011);
    expect(Math.abs(estimateMax!.at(-1)! / truth - 1)).toBeLessThan(0.0011);
  });

  it("push-sum starts a count with the potential that its definition gives", async () => {
    const options = { protocol: "push-sum", nodes: NODES, parameters: { aggregate: 2 } };
    const { potential } = (await inlineExecutor(backend, options)).runTrial(3).series.measures;
    // Each sum is 1. The origin has all the weight, so it deviates by 1 - n, and each other node by 1.
    expect(potential![0]).toBe((1 - NODES) ** 2 + (NODES - 1));
  });

  it.each([
    ["max", 1, 1 - 0.5 / NODES],
    ["min", 2, 0.5 / NODES],
  ])("push-pull-average spreads the %s", async (_, aggregate, truth) => {
    const parameters = { aggregate, initial: 2, tolerance: 1e-9 };
    const options = { protocol: "push-pull-average", nodes: NODES, parameters };
    const result = (await inlineExecutor(backend, options)).runTrial(3);
    expect(result.stopped).toBe("coverage");
    expect(result.rounds).toBeLessThan(20);
    expect(result.series.measures.estimateMin!.at(-1)).toBe(truth);
    expect(result.series.measures.estimateMax!.at(-1)).toBe(truth);
  });
});

describe("factorPerRound", () => {
  it("is the geometric mean, until rounding errors dominate", () => {
    expect(factorPerRound([8, 4, 2, 1])).toBeCloseTo(0.5, 12);
    expect(factorPerRound([1, 1e-20, 1e-30, 1e-29])).toBeCloseTo(1e-20, 30);
    expect(factorPerRound([0, 0])).toBeNull();
    expect(factorPerRound([1])).toBeNull();
  });
});
