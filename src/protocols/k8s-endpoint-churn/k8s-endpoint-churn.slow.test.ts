/** How soon proxies learn of changes, compared with times computed from uplinks, leases, gossip and sync intervals. */
import { describe, expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";
import { sum } from "../../shared/statistics/sum.js";

const TICK_MS = 5;
const WATCH = 0;
const GOSSIP = 1;
const CONSUL = 2;

interface Setting {
  readonly mode: number;
  readonly seconds: number;
  readonly nodes?: number;
  readonly parameters?: Readonly<Record<string, number>>;
  readonly environment?: EnvironmentSpec;
  readonly lossRatio?: number;
}

async function runTrial(setting: Setting, seed = 1): Promise<TrialResult> {
  const { mode, parameters = {}, seconds, ...rest } = setting;
  const periodMs = mode === GOSSIP ? 200 : 1000;
  const { runTrial: trial } = await eventExecutor({
    protocol: "k8s-endpoint-churn",
    nodes: 200,
    parameters: { mode, changes: 4, changeInterval: 3000, ...parameters },
    maxRounds: (seconds * 1000) / periodMs,
    latencyMs: TICK_MS,
    tickMs: TICK_MS,
    periodMs,
    ...rest,
  });
  return trial(seed);
}
const last = (values: readonly number[] | undefined): number => values!.at(-1)!;
/** The ms from the first step at which `before` reaches `count` until the other series reaches it. */
function delayMs(
  before: readonly number[] | undefined,
  after: readonly number[] | undefined,
  count: number,
  stepMs = 100,
): number {
  return (after!.indexOf(count) - before!.indexOf(count)) * stepMs;
}

describe("a watch", () => {
  it("sends each change to every watcher once, and the last watcher waits for the uplink", async () => {
    // One service of all endpoints, so that every slice is full: 100 * 100 bytes and 400 of headers.
    const parameters = { changes: 1, services: 1, hubMbps: 10 };
    const { measures } = (await runTrial({ mode: WATCH, seconds: 40, parameters })).series;
    expect(last(measures.hubMessages)).toBe(199);
    expect(last(measures.hubBytes)).toBe(199 * 10_400);
    const ms = delayMs(measures.changesHappened, measures.changesKnownByAll, 1);
    // 199 * 10,400 bytes at 1250 bytes a millisecond; then up to a second until the last proxy updates.
    const serialized = (199 * 10_400) / 1250;
    expect(ms).toBeGreaterThan(serialized - 1000);
    expect(ms).toBeLessThan(serialized + 1200);
    const half = (
      await runTrial({ mode: WATCH, seconds: 60, parameters: { ...parameters, hubMbps: 5 } })
    ).series;
    const slower = delayMs(half.measures.changesHappened, half.measures.changesKnownByAll, 1);
    expect(slower - ms).toBeGreaterThan(serialized - 1000);
    expect(slower - ms).toBeLessThan(serialized + 1000);
  });

  it("removes a dead node's endpoints when its lease has expired", async () => {
    // The lease was renewed up to 10 s before the crash, lasts 50 s and is checked every 5 s. The proxies need another
    // second.
    for (const seed of [1, 2, 3]) {
      const environment = { outages: [{ from: "20 s", first: 100 }] };
      const parameters = { subjects: 2 };
      const { measures } = (
        await runTrial({ mode: WATCH, seconds: 80, environment, parameters }, seed)
      ).series;
      const ms = delayMs(measures.crashes, measures.crashesKnownByAll, 1);
      expect(ms).toBeGreaterThanOrEqual(40_000);
      expect(ms).toBeLessThanOrEqual(56_200);
      // Until then one request in 200 goes to a node that is down.
      const during = measures.deadRequestShare!.slice(250, 450);
      expect(sum(during) / during.length).toBeCloseTo(1 / 200, 4);
      expect(last(measures.deadRequestShare)).toBe(0);
    }
  });

  it.each([
    ["watches", WATCH],
    ["gossip", GOSSIP],
  ])("removes the endpoints of a drained node before it stops, by %s", async (_, mode) => {
    const stop = { from: "20 s", until: "24 s", first: 100 };
    const requests = async (notice: object): Promise<number> => {
      const environment = { outages: [{ ...stop, ...notice }] };
      const { measures } = (
        await runTrial({ mode, seconds: 40, environment, parameters: { subjects: 2, changes: 1 } })
      ).series;
      return Math.max(...measures.deadRequestShare!);
    };
    expect(await requests({})).toBeCloseTo(1 / 200, 4);
    expect(await requests({ notice: "5 s" })).toBe(0);
  });

  it("takes as many bytes for many drained nodes as for crashed ones", async () => {
    const stop = { from: "20 s", first: 100, count: 20 };
    const bytes = async (notice: object): Promise<number> => {
      const environment = { outages: [{ ...stop, ...notice }] };
      const parameters = { changes: 1, leaseDuration: 10_000 };
      const { series } = await runTrial({ mode: WATCH, seconds: 40, environment, parameters });
      return last(series.measures.hubBytes);
    };
    // Drained nodes still watch.
    expect((await bytes({ notice: "5 s" })) / (await bytes({}))).toBeCloseTo(200 / 180, 1);
  });

  const half = { from: "5 s", until: "25 s", first: 100, count: 100 };
  // Of 199 watchers, 99 are never down. A node that is back also gets a list, as large as the news of two nodes.
  it.each([
    ["restart", { outages: [half] }, 99 + 199 + 2],
    ["are paused", { outages: [{ ...half, effect: "pause" }] }, 199 + 199 + 2],
  ] as const)("sends the death and return of all nodes that %s", async (_, environment, copies) => {
    const parameters = { changes: 1, services: 1, leaseDuration: 10_000, subjects: 8 };
    const { measures } = (await runTrial({ mode: WATCH, seconds: 60, environment, parameters }))
      .series;
    // For each of a node's 30 endpoints, a slice of 100 endpoints of 100 bytes.
    const newsOfNode = 30 * 100 * 100;
    expect(last(measures.hubBytes) / (100 * newsOfNode)).toBeCloseTo(copies, 0);
  });

  it("sends the deaths of a crash that a later rolling restart splits", async () => {
    const outages = [
      { from: "5 s", first: 140, count: 60 },
      { from: "40 s", until: "41 s", first: 20, count: 180, batches: 18 },
    ];
    const parameters = { changes: 1, services: 1, leaseDuration: 10_000, subjects: 20 };
    const { measures } = (
      await runTrial({ mode: WATCH, seconds: 30, environment: { outages }, parameters })
    ).series;
    expect(last(measures.hubBytes) / (139 * 30 * 100 * 100)).toBeCloseTo(60, 0);
  });

  it.each([4, 8, 32])(
    "counts the dead endpoints of each crash with %i tracked nodes",
    async (subjects) => {
      const deadNodesAt = async (second: number, outages: EnvironmentSpec["outages"]) => {
        const parameters = { changes: 1, hubs: 2, subjects };
        const { series } = await runTrial({
          mode: WATCH,
          seconds: 90,
          environment: { outages },
          parameters,
        });
        return series.measures.deadRequestShare![10 * second]! * 200;
      };
      // Node 1 is a server, which has no endpoints.
      expect(await deadNodesAt(30, [{ from: "10 s", first: 1, count: 61 }])).toBeCloseTo(60, 6);
      // At 80 s, the proxies know of the first crash only.
      const twoCrashes = [
        { from: "10 s", first: 20, count: 1 },
        { from: "70 s", first: 100, count: 60 },
      ];
      expect(await deadNodesAt(80, twoCrashes)).toBeCloseTo(60, 6);
    },
  );

  it("reports outages that stop no tracked node", async () => {
    const outages = [{ from: "5 s", until: "6 s", first: 20, count: 180, batches: 6 }];
    const overflows = async (subjects: number) =>
      (
        await runTrial({
          mode: WATCH,
          seconds: 60,
          environment: { outages },
          parameters: { subjects },
        })
      ).overflowCounts?.slice(0, 2);
    expect(await overflows(4)).toEqual([0, 2]);
    expect(await overflows(6)).toBeUndefined();
  });

  it("is listed again by all nodes that restart, at the rate of the uplink", async () => {
    const environment = { outages: [{ from: "5 s", until: "9 s", first: 100, count: 100 }] };
    const parameters = { changes: 1, changeInterval: 1, hubMbps: 100 };
    const { measures } = (await runTrial({ mode: WATCH, seconds: 30, environment, parameters }))
      .series;
    expect(last(measures.listsServed)).toBe(100);
    // 200 * 30 endpoints of 100 bytes in each list: 48 ms of 100 Mbit/s, less than the 10 ms at which they come.
    const listed = last(measures.hubBytes) - measures.hubBytes![60]!;
    expect(listed).toBe(100 * (200 * 30 * 100 + 400));
    expect(Math.max(...measures.listsWaiting!)).toBeGreaterThan(50);
    const waits = measures.listsWaiting!.filter((count) => count > 0).length * 100;
    expect(waits).toBeGreaterThan(4000);
    expect(waits).toBeLessThan(5800);
  });

  it("that was cut continues where it stopped, without a list", async () => {
    const environment = { partitions: [{ from: "1 s", until: "20 s", share: 0.5 }] };
    const parameters = { changeInterval: 1000 };
    const { measures } = (await runTrial({ mode: WATCH, seconds: 40, environment, parameters }))
      .series;
    expect(Math.max(...measures.staleChanges!)).toBeGreaterThan(0.4);
    expect(last(measures.staleChanges)).toBe(0);
    expect(last(measures.listsServed)).toBe(0);
  });
});

describe("gossip", () => {
  it("reaches all nodes in about log4 n intervals, with as many packets as memberlist's limit allows", async () => {
    const parameters = { changes: 1, pushPullInterval: 3_600_000, proxySync: 200 };
    const { series } = await runTrial({ mode: GOSSIP, seconds: 30, nodes: 1000, parameters });
    const { measures } = series;
    const ms = delayMs(measures.changesHappened, measures.changesKnownByAll, 1, 20);
    expect(ms).toBeGreaterThan(((200 * Math.log(1000)) / Math.log(4)) * 0.5);
    expect(ms).toBeLessThan(200 * (Math.log(1000) / Math.log(4) + 8));
    // Every node that knows sends 16 packets: 4 times the digits of 1000.
    expect(sum(series.sent)).toBe(1000 * 16);
  });

  it("exchanges the full state less often with more nodes, as memberlist does", async () => {
    // 30 s up to 32 nodes, 90 s for 65 to 128: two exchanges of two messages each.
    const parameters = { changes: 1, changeInterval: 1 };
    const { series } = await runTrial({ mode: GOSSIP, seconds: 180, nodes: 100, parameters });
    expect(sum(series.requests)).toBe(100 * 2 * 2);
  });

  it("learns of a dead node after a ping and the shortest suspicion", async () => {
    const environment = { outages: [{ from: "10 s", first: 100 }] };
    const { measures } = (
      await runTrial({ mode: GOSSIP, seconds: 40, environment, parameters: { subjects: 2 } })
    ).series;
    const ms = delayMs(measures.crashes, measures.crashesKnownByAll, 1, 20);
    const expected = (1.58 + 1 + 4 * Math.log10(200)) * 1000;
    expect(ms).toBeGreaterThan(expected);
    expect(ms).toBeLessThan(expected + 200 * 12 + 1000);
  });

  it("that loses half of its packets is repaired by exchanges", async () => {
    const parameters = { retransmitMult: 1, pushPullInterval: 5000 };
    const lossy = { mode: GOSSIP, seconds: 60, lossRatio: 0.5, parameters };
    const { measures } = (await runTrial(lossy)).series;
    expect(last(measures.changesKnownByAll)).toBe(4);
    const never = { ...parameters, pushPullInterval: 3_600_000 };
    const alone = (await runTrial({ ...lossy, parameters: never })).series.measures;
    expect(last(alone.staleChanges)).toBeGreaterThan(0);
  });
});

describe("consul", () => {
  it("synchronises an agent after a minute and the mean of a stagger that grows with the nodes", async () => {
    for (const [nodes, minutes] of [
      [128, 1.5],
      [200, 2],
      [300, 2.5],
    ] as const) {
      const parameters = { changes: 1, changeInterval: 3_600_000, reportInterval: 60_000 };
      const { series } = await runTrial({ mode: CONSUL, seconds: 60 * 6, nodes, parameters });
      const reports = sum(series.requests);
      expect(Math.abs(reports - ((nodes - 1) * 6) / minutes)).toBeLessThanOrEqual(nodes / minutes);
    }
  });

  it("sends all changes to a server that is back within 3 s", async () => {
    const environment = { outages: [{ from: "1 s", until: "30 s", first: 0 }] };
    const parameters = { changes: 32, changeInterval: 250, reportInterval: 600_000, hubs: 1 };
    const { measures } = (
      await runTrial({ mode: CONSUL, seconds: 38, nodes: 100, environment, parameters })
    ).series;
    expect(measures.changesHappened![200]).toBe(32);
    expect(measures.changesKnownByAll![290]).toBeLessThan(10);
    // Two more seconds for the periods of the proxies and the agents.
    expect(measures.changesKnownByAll![360]).toBe(32);
  });

  it("registers changes again that its server did not receive", async () => {
    const environment = { outages: [{ from: "1 s", until: "70 s", first: 0 }] };
    const parameters = { changes: 4, changeInterval: 2000, reportInterval: 60_000, hubs: 1 };
    const { measures } = (
      await runTrial({ mode: CONSUL, seconds: 240, nodes: 100, environment, parameters })
    ).series;
    expect(measures.changesHappened![600]).toBe(4);
    expect(measures.changesKnownByAll![650]).toBe(0);
    expect(last(measures.changesKnownByAll)).toBe(4);
  });
});
