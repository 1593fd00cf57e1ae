/** Answers that stay right while nodes are down, each beside the value that a formula or a plain loop gives. */
import { describe, expect, it } from "vitest";
import { recordOf, type Settings } from "./inline.js";

async function meansOf(settings: Settings): Promise<(measure: string) => number> {
  const { trials } = (await recordOf(settings)).arms[0]!;
  return (measure) =>
    trials.reduce((total, { metrics }) => total + (metrics[measure] ?? NaN), 0) / trials.length;
}

describe("work starts at a live node", () => {
  it("rumor-stream reaches the share r = 1 - exp(-5.6 r) with 30 % dead", async () => {
    const parameters = { fanout: 8, filter: "exact" };
    const crash = ["30%@0"];
    const mean = await meansOf({ protocol: "rumor-stream", nodes: 200, parameters, crash });
    expect(mean("deliveredShare")).toBeCloseTo(0.996, 2);
  });

  it.each([
    [100, "0@19..22"],
    [3000, "0..1999@19..22"],
  ])("config-spread promotes a change among %d nodes despite %s", async (nodes, outage) => {
    const parameters = { canaryShare: 0.2 };
    const mean = await meansOf({ protocol: "config-spread", nodes, parameters, crash: [outage] });
    expect(mean("residue")).toBe(0);
    expect(mean("timeTo100")).toBeLessThan(35);
  });
});

it("Consul has nearly no false alarm under churn without loss", async () => {
  const mean = await meansOf({
    protocol: "swim-lifeguard",
    preset: "consul-lan",
    nodes: 20,
    stop: { maxRounds: 600 },
    environment: { churn: { session: "20 min", downtime: "5 min" } },
  });
  expect(mean("flapsPerNodeHour")).toBeGreaterThan(10);
  expect(mean("falseAlarmsPerNodeHour")).toBeLessThan(2);
});
