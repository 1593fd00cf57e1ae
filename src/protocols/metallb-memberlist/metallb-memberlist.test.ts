/** An address has one owner while views agree. It has none until a crash is noticed, and two during a partition. */
import { describe, expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";

const NODES = 24;
const ADDRESSES = 32;
const stepOf = (seconds: number): number => seconds * 10;

async function runTrial(
  environment: EnvironmentSpec,
  seconds: number,
  joinInterval = 60_000,
): Promise<Readonly<Record<string, readonly number[]>>> {
  const { runTrial: trial } = await eventExecutor({
    protocol: "metallb-memberlist",
    nodes: NODES,
    parameters: { subjects: NODES, addresses: ADDRESSES, joinInterval },
    environment,
    maxRounds: seconds,
    latencyMs: 5,
    tickMs: 5,
    periodMs: 1000,
  });
  return trial(3).series.measures;
}
const most = (values: readonly number[]): number => values.reduce((a, b) => Math.max(a, b), 0);

describe("an address", () => {
  it("has one owner while nothing happens", async () => {
    const { unownedAddresses, doublyOwnedAddresses } = await runTrial({}, 30);
    expect(most(unownedAddresses!)).toBe(0);
    expect(most(doublyOwnedAddresses!)).toBe(0);
  });

  it("of a crashed speaker has no owner until the speaker is declared dead, and then one again", async () => {
    const { unownedAddresses, doublyOwnedAddresses, subjectsKnownByAll, subjectsDown } =
      await runTrial({ outages: [{ from: "10 s", first: 0, count: 8 }] }, 50);
    const none = unownedAddresses!;
    const two = doublyOwnedAddresses!;
    // A third of the speakers: about the same share of the addresses, which have random orders.
    const lost = none[stepOf(11)]!;
    expect(lost).toBeGreaterThan(ADDRESSES / 8);
    expect(lost).toBeLessThan(ADDRESSES * 0.7);
    const known = subjectsKnownByAll!.findIndex((count) => count === 8);
    expect(subjectsDown![stepOf(12)]).toBe(8);
    expect(known).toBeGreaterThan(stepOf(12));
    // Only the next speaker in the order must have noticed the crash.
    expect(most(none.slice(known))).toBe(0);
    expect(two.at(-1)).toBe(0);
  });

  it("has an owner on either side of a partition, and keeps both until speakers join again", async () => {
    const cut = { partitions: [{ from: "10 s", until: "60 s", share: 0.5 }] };
    const { unownedAddresses, doublyOwnedAddresses } = await runTrial(cut, 120);
    expect(doublyOwnedAddresses![stepOf(59)]).toBe(ADDRESSES);
    expect(unownedAddresses![stepOf(59)]).toBe(0);
    // Each speaker tries once a minute, at its own phase.
    expect(doublyOwnedAddresses![stepOf(61)]).toBe(ADDRESSES);
    expect(doublyOwnedAddresses!.at(-1)).toBe(0);
    // memberlist alone never joins them again.
    expect((await runTrial(cut, 120, 0)).doublyOwnedAddresses!.at(-1)).toBe(ADDRESSES);
  });

  it("keeps its one owner through a partition that ends before anybody is declared dead", async () => {
    const cut = { partitions: [{ from: "10 s", until: "13 s", share: 0.5 }] };
    const { doublyOwnedAddresses } = await runTrial(cut, 60);
    expect(most(doublyOwnedAddresses!)).toBe(0);
  });
});
