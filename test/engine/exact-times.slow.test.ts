/**
 * Tests times to shares of the nodes on an event clock. They are exact to the tick, and never later
 * than for a larger share.
 */
import { describe, expect, it } from "vitest";
import { completeGraph, inlineExecutor } from "../../bench/inline-trial.js";
import type { Metrics } from "../../src/simulator/metrics/counts.js";
import { COVERAGE_PERCENTS, timeToMeasure } from "../../src/simulator/metrics/coverage.js";
import { protocols } from "../../src/protocols/registry.js";
import { trialRecord } from "../../src/runs/trial-record.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import { isLinked } from "./small-trial.js";

async function metricsOf(given: Omit<ScenarioSettings, "name">, origin?: number): Promise<Metrics> {
  const settings = { ...given, name: "times" };
  const scenario = await resolveScenario([{ settings, label: (field) => field }]).build();
  const protocol = scenario.protocol.id;
  const executor = await inlineExecutor("wasm", { ...scenario, ...scenario.stop, protocol });
  return trialRecord(scenario, executor.runTrial(1, origin)).metrics;
}
const timesOf = (metrics: Metrics): (number | null | undefined)[] =>
  COVERAGE_PERCENTS.map((percent) => metrics[timeToMeasure(percent)]);

describe("times to shares of the nodes", () => {
  it("are those at which nodes were informed", async () => {
    // Two more neighbours every 2 ms: 1, 3, then 5 of 5 nodes.
    const ring = { topology: "ring", degree: 1, latency: "constant", latencyMs: 2 } as const;
    const metrics = await metricsOf({ protocol: "flood", nodes: 5, network: ring });
    expect(timesOf(metrics)).toEqual([2, 4, 4, 4, 4]);
  });

  it("count the nodes informed late in a long trial", async () => {
    // After tick 9000 of a trial with a small memory.
    const clock = { kind: "event", tickMs: 1, periodTicks: 1024, timer: "poisson" } as const;
    const latency = { kind: "constant", ms: 1 } as const;
    const network = { ...completeGraph(100), latency };
    const executor = await inlineExecutor("wasm", { protocol: "push", nodes: 100, network, clock });
    const { spread, lastInformedTick } = executor.runTrial(2);
    expect(lastInformedTick).toBeGreaterThan(10_000);
    expect(spread.ticks.at(-1)).toBe(lastInformedTick);
    expect(spread.informed.at(-1)).toBe(100);
  });

  it.each(protocols)("$id: no share is reached after a larger one", async (protocol) => {
    const topology = isLinked(protocol) ? ({ topology: "k-out", degree: 4 } as const) : {};
    const network = { ...topology, latency: "constant", latencyMs: 13 } as const;
    const stop = { maxRounds: 60 };
    const times = timesOf(await metricsOf({ protocol: protocol.id, nodes: 100, network, stop }));
    const reached = times.filter((time) => typeof time === "number");
    expect(reached).toEqual(reached.toSorted((a, b) => a - b));
    // Once a share is not reached, no larger one is.
    expect(times.slice(0, reached.length)).toEqual(reached);
  });
});
