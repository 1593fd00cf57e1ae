/** Peer exchange connects a swarm in which each newcomer knows one peer. Without it the swarm stays disconnected. */
import { describe, expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";
import btPex from "./protocol.js";

const NODES = 300;

/** Measures at the end of some minutes; a tick is 10 ms, a message takes 50. */
async function swarm(
  minutes: number,
  parameters: Readonly<Record<string, number>>,
  environment: EnvironmentSpec = {},
  nodes = NODES,
): Promise<Readonly<Record<string, number>>> {
  const { runTrial } = await eventExecutor({
    protocol: "bt-pex",
    nodes,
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
  // The tracker fails before any peer joins.
  const lonely = { trackerLostMs: 1, dhtPeers: 2, unreachable: 0, joinMs: 600_000 };

  it("find the swarm by the exchange", async () => {
    const reported = await swarm(20, lonely);
    expect(reported.connectedShare).toBeGreaterThan(0.93);
    expect(reported.parts).toBe(1);
    expect(reported.connections).toBeGreaterThan(30);
  });

  it("keep only these peers when no peer reports others", async () => {
    const silent = await swarm(20, { ...lonely, added: 0 });
    expect(silent.connections).toBeLessThan(15);
    expect(silent.messagesPex).toBe(0);
  });
});

it("respects the limit of connections, and cannot dial unreachable peers", async () => {
  const { connections, failedDialShare, aloneShare } = await swarm(10, { connections: 20 });
  expect(connections).toBeGreaterThan(14);
  expect(connections).toBeLessThanOrEqual(20);
  expect(failedDialShare).toBeGreaterThan(0.3);
  expect(aloneShare).toBe(0);
});

it("closes connections to peers that are gone", async () => {
  const crash = { outages: [{ from: "5 min", share: 0.4 }] } as const;
  const soon = await swarm(6, {}, crash);
  const later = await swarm(20, {}, crash);
  expect(soon.goneShare).toBeGreaterThan(0.2);
  expect(later.goneShare).toBeLessThan(0.01);
  expect(later.parts).toBe(1);
});

describe("libtorrent's rules", () => {
  const open = { unreachable: 0, joinMs: 600_000, after: 300_000 };

  it("dials at once after the tracker's answer", async () => {
    const { connectedMsTo90, connectedShare } = await swarm(11, open, {}, 40);
    expect(connectedShare).toBe(1);
    // One round trip. The timer would add a second.
    expect(connectedMsTo90).toBeLessThan(110);
  });

  it("sends its list within a second of a new connection", async () => {
    const { connectedMsTo50 } = await swarm(11, { ...open, trackerPeers: 3 }, {}, 60);
    expect(connectedMsTo50).toBeLessThan(1500);
  });

  it("dials a silent peer three times, with pauses of two and three minutes", async () => {
    const closed = { unreachable: 0.99, joinMs: 1, enough: 1, announceMs: 86_400_000 };
    const dials = async (minutes: number) => (await swarm(minutes, closed, {}, 2)).messagesDial;
    expect([await dials(2), await dials(4)]).toEqual([1, 2]);
    // From the fifth minute on the tracker names the peer again, which undoes one failure each time.
    const untracked = { ...closed, trackerLostMs: 60_000, dhtPeers: 0 };
    expect((await swarm(30, untracked, {}, 2)).messagesDial).toBe(3);
  });

  it("accepts a limited number of addresses from one connection", async () => {
    const few = { ...open, trackerPeers: 2, connections: 100, joinMs: 60_000 };
    const one = await swarm(2, { ...few, accepted: 1 }, {}, 100);
    const many = await swarm(2, few, {}, 100);
    expect(one.connections).toBeLessThan(many.connections! / 2);
  });
});

it("has no time for a share of the newcomers that never connects", async () => {
  const last = await swarm(3, { unreachable: 0.75, enough: 15 }, {}, 40);
  expect(last.connectedShare).toBeGreaterThan(0.1);
  expect(last.connectedShare).toBeLessThan(0.5);
  expect(last.connectedMsTo50).toBeNaN();
});
