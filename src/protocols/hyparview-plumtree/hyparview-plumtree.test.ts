/** A broadcast tree sends no redundant copy once it has settled, and is repaired after most nodes crash. */
import { describe, expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";
import hyparviewPlumtree from "./protocol.js";

const NODES = 1500;
const GOSSIP = 2;

/** Measures of 24 broadcasts, one a second. */
async function broadcast(
  parameters: Readonly<Record<string, number>>,
  environment: EnvironmentSpec = {},
): Promise<Readonly<Record<string, number | null>>> {
  const { runTrial } = await eventExecutor({
    protocol: "hyparview-plumtree",
    nodes: NODES,
    parameters: { ...parameters, broadcasts: 24 },
    environment,
    maxRounds: 25,
    latencyMs: 20,
    tickMs: 10,
    periodMs: 1000,
  });
  return hyparviewPlumtree.measures!.summary(runTrial(1).series.measures);
}

describe("a broadcast tree", () => {
  it("reaches all nodes, each with one copy", async () => {
    const { deliveryLeast, redundancy, connections } = await broadcast({});
    expect(deliveryLeast).toBe(1);
    expect(redundancy).toBe(0);
    expect(connections).toBeGreaterThan(4.95);
  });

  const crash = (share: number): EnvironmentSpec => ({ outages: [{ from: "10500 ms", share }] });

  it("is repaired some seconds after 80 % of the nodes crashed at once", async () => {
    const { deliveryLast, aloneShare } = await broadcast({}, crash(0.8));
    expect(deliveryLast).toBeGreaterThan(0.99);
    expect(aloneShare).toBe(0);
  });

  it("reaches more survivors than plain gossip, whose peers are mostly down", async () => {
    const tree = await broadcast({}, crash(0.8));
    const gossip = await broadcast({ spread: GOSSIP }, crash(0.8));
    expect(gossip.deliveryLeast).toBeLessThan(0.5);
    expect(tree.deliveryLast).toBeGreaterThan(gossip.deliveryLast!);
  });
});

it("reaches nodes that return, whose peers have dropped their connections", async () => {
  const away = { outages: [{ from: "5500 ms", until: "10500 ms", share: 0.2 }] } as const;
  const { deliveryLast } = await broadcast({}, away);
  expect(deliveryLast).toBe(1);
});
