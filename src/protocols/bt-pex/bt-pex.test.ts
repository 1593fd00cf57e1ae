/** A swarm finds itself through one peer that each newcomer knows; without the exchange it does not. */
import { describe, expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";
import { btPex } from "./protocol.js";

const NODES = 300;

/** Measures at the end of some minutes; a tick is 10 ms, a message takes 50. */
async function swarm(
  minutes: number,
  parameters: Readonly<Record<string, number>>,
  environment: EnvironmentSpec = {},
): Promise<Readonly<Record<string, number>>> {
  const { runTrial } = await eventExecutor({
    protocol: "bt-pex",
    nodes: NODES,
    parameters,
    environment,
    maxRounds: minutes,
    latencyMs: 50,
    tickMs: 10,
    periodMs: 60_000,
  });
  const { measures } = runTrial(1).series;
  const last = Object.entries(measures).map(([name, values]) => [name, values.at(-1)!]);
  const { parts } = btPex.measures!.summary(measures);
  return { ...(Object.fromEntries(last) as Record<string, number>), parts: parts! };
}

describe("newcomers who know two peers each", () => {
  // The tracker is gone before anybody comes.
  const lonely = { trackerLostMs: 1, dhtPeers: 2, unreachable: 0, joinMs: 600_000 };

  it("find the swarm by the exchange", async () => {
    const told = await swarm(20, lonely);
    expect(told.connectedShare).toBeGreaterThan(0.93);
    expect(told.parts).toBe(1);
    expect(told.connections).toBeGreaterThan(30);
  });

  it("stay with these when nobody tells of others", async () => {
    const silent = await swarm(20, { ...lonely, added: 0 });
    expect(silent.connections).toBeLessThan(15);
    expect(silent.messagesPex).toBe(0);
  });
});

it("keeps to the limit of connections, and fails to dial whom it cannot reach", async () => {
  const { connections, failedDialShare, aloneShare } = await swarm(10, { connections: 20 });
  expect(connections).toBeGreaterThan(14);
  expect(connections).toBeLessThanOrEqual(20);
  expect(failedDialShare).toBeGreaterThan(0.3);
  expect(aloneShare).toBe(0);
});

it("closes connections to peers that are gone", async () => {
  const crash = { outages: [{ from: "5 min", share: 0.4 }] } as const;
  const [soon, later] = [await swarm(6, {}, crash), await swarm(20, {}, crash)];
  expect(soon.goneShare).toBeGreaterThan(0.2);
  expect(later.goneShare).toBeLessThan(0.01);
  expect(later.parts).toBe(1);
});
