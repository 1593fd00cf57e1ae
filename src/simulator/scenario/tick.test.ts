/** The default tick of a network, and the message about a tick that is too long. */
import { describe, expect, it } from "vitest";
import { completeNetwork } from "../network/complete.js";
import { findProtocol } from "../../protocols/registry.js";
import { resolveScenario } from "./resolve.js";
import type { ScenarioSettings } from "./schema.js";
import { tickCaution, withFineTick } from "./tick.js";
import type { Scenario } from "./scenario.js";

function build(given: Omit<ScenarioSettings, "name">): Promise<Scenario> {
  const settings = { nodes: 20, ...given, name: "ticks" };
  return resolveScenario([{ settings, label: (field) => field }]).build();
}
const constant = (latencyMs: number) => ({ latency: "constant", latencyMs }) as const;

describe("the tick of an event clock", () => {
  it.each([
    [10, 1],
    [2.5, 0.5],
    [0.25, 0.05],
    [0.3, 0.1],
  ])("of a latency of %d ms is %d ms", async (latencyMs, tickMs) => {
    const { clock } = await build({ protocol: "push", network: constant(latencyMs) });
    expect(clock).toMatchObject({ tickMs, periodTicks: 200 / tickMs });
  });

  it("is refused when the latency is shorter than every tick", async () => {
    const built = build({ protocol: "push", network: constant(0) });
    await expect(built).rejects.toThrow("network.latencyMs must be at least 0.001 ms");
  });

  it.each([
    { of: "links that take no time", latencyMs: [0, 0, 5], tickMs: 1 },
    { of: "latencies too far apart for any tick", latencyMs: [0.01, 0.01, 900], tickMs: 0.02 },
    { of: "a latency too long for all", latencyMs: [0.01, 0.01, 1e6], tickMs: 1 },
  ])("is the best possible one for $of", ({ latencyMs, tickMs }) => {
    const offsets = Uint32Array.of(0, 1, 2, 3);
    const csr = {
      offsets,
      targets: Uint32Array.of(1, 2, 0),
      latencyMs: Float32Array.from(latencyMs),
    };
    const topology = { kind: "graph", nodes: 3, csr } as const;
    const network = { ...completeNetwork(3), topology, latency: { kind: "edge" } } as const;
    const usual = { kind: "event", tickMs: 1, periodTicks: 200, timer: "periodic" } as const;
    const clock = withFineTick(usual, findProtocol("push")!, network, (field) => field);
    expect(clock).toMatchObject({ tickMs, periodTicks: 200 / tickMs });
  });

  it("is reported as too long when the user set it", async () => {
    const network = constant(0.3);
    const coarse = await build({ protocol: "push", network, clock: { tickMs: 1 } });
    expect(coarse.clock.tickMs).toBe(1);
    expect(tickCaution(coarse)).toBe(
      "100 % of the latencies are shorter than the tick of 1 ms and are rounded up",
    );
    expect(tickCaution(await build({ protocol: "push", network }))).toBeUndefined();
  });
});
