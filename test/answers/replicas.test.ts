/** The answers of replica-sync for rare comparisons, and for a replica that lost its state. */
import { expect, it } from "vitest";
import { recordOf, runOf } from "./inline.js";

// Hyperledger Fabric's gossip: push to 3 peers, and pull every 400 rounds. A plain loop with random phases takes 360.
it.each([
  [1, {}],
  [10, { clock: { periodMs: 10 }, network: { latency: "constant", latencyMs: 1 } }],
] as const)("rare comparisons fill their interval, with rounds of %i", async (round, settings) => {
  const { arms } = await recordOf({
    protocol: "replica-sync",
    nodes: 100,
    trials: 30,
    parameters: { compareEvery: 400, updates: 1 },
    ...settings,
  });
  const rounds = arms[0]!.summary["timeToEqual"]!.mean! / round;
  expect(rounds).toBeGreaterThan(300);
  expect(rounds).toBeLessThan(450);
});

it.each([
  [{ until: 8, state: "lost" }, true],
  [{ until: 8, state: "kept" }, false],
  [{ until: 8, effect: "pause" }, false],
  [{}, false],
] as const)("after %j, the free refill has a note: %s", async (outage, hasNote) => {
  const { notes = [] } = await runOf({
    protocol: "replica-sync",
    nodes: 10,
    clock: { kind: "event" },
    parameters: { keys: 4096, leaves: 256 },
    environment: { outages: [{ from: 3, first: 3, ...outage }] },
  });
  expect(notes.some((note) => /1\sMiB.*not charged/.test(note))).toBe(hasNote);
  expect(notes.some((note) => note.includes("count as equal without it"))).toBe(hasNote);
});
