/** Lookups by gossip take two hops with groups whose members know each other, and more hops over ever closer contacts. */
import { expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";

const NODES = 400;
const GROUPS = 1;

async function locate(
  method: number,
  environment: EnvironmentSpec = {},
): Promise<Record<string, number>> {
  const { runTrial } = await eventExecutor({
    protocol: "dht-gossip-lookup",
    nodes: NODES,
    parameters: { method, lookups: 400, interval: 20, after: 100_000 },
    environment,
    maxRounds: 60,
    latencyMs: 50,
    tickMs: 10,
    periodMs: 2000,
  });
  const { measures } = runTrial(1).series;
  return Object.fromEntries(Object.entries(measures).map(([name, all]) => [name, all.at(-1)!]));
}

it("finds nodes in two hops when nodes know their whole group, and otherwise in more", async () => {
  const contacts = await locate(0);
  const groups = await locate(GROUPS);
  expect(contacts.success).toBeGreaterThan(0.97);
  expect(groups.success).toBeGreaterThan(0.97);
  expect(groups.hops).toBeLessThan(2.01);
  expect(contacts.hops).toBeGreaterThan(groups.hops!);
  expect(contacts.contacts).toBeLessThan(groups.contacts!);
});

it("still returns nodes that have just gone down, and finds the others", async () => {
  const crash: EnvironmentSpec = { outages: [{ from: "95000 ms", share: 0.3 }] };
  const { staleShare, success, silentShare } = await locate(GROUPS, crash);
  expect(staleShare).toBeGreaterThan(0.3);
  expect(silentShare).toBeGreaterThan(0.05);
  expect(success).toBeGreaterThan(0.95);
});

it("fills a lost message from its first entry, however many were lost before", async () => {
  const { runTrial } = await eventExecutor({
    protocol: "dht-gossip-lookup",
    nodes: NODES,
    parameters: { method: GROUPS, entries: 3, lookups: 20, interval: 20, after: 20_000 },
    lossRatio: 0.5,
    maxRounds: 500,
    latencyMs: 10,
    tickMs: 1,
    periodMs: 50,
  });
  // A length that grew with each loss would write beyond the outbox, and end the trial with a trap.
  expect(runTrial(1).series.measures["contacts"]!.at(-1)).toBeGreaterThan(1);
});
