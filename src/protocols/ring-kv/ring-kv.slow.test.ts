/**
 * A ring must show which instances are alive. Tests its verdicts, the age of its heartbeats, and its behaviour under
 * overload.
 */
import { describe, expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";

const INTERVAL_MS = 200;
const TICK_MS = 10;
const STEP_MS = INTERVAL_MS / 10;
const stepOf = (seconds: number): number => (seconds * 1000) / STEP_MS;

interface Setting {
  readonly nodes?: number;
  readonly parameters?: Readonly<Record<string, number>>;
  readonly environment?: EnvironmentSpec;
  readonly seconds: number;
  readonly lossRatio?: number;
}

async function runTrial(
  setting: Setting,
  seed = 1,
): Promise<Readonly<Record<string, readonly number[]>>> {
  const { parameters = {}, seconds, ...rest } = setting;
  const { runTrial: trial } = await eventExecutor({
    protocol: "ring-kv",
    nodes: 64,
    parameters: { subjects: 8, ...parameters },
    maxRounds: (seconds * 1000) / INTERVAL_MS,
    latencyMs: TICK_MS,
    tickMs: TICK_MS,
    periodMs: INTERVAL_MS,
    ...rest,
  });
  const { measures, requests, lost } = trial(seed).series;
  return { ...measures, requests, lost };
}
const sum = (values: readonly number[] | undefined): number => values!.reduce((a, b) => a + b, 0);
const last = (values: readonly number[] | undefined): number => values!.at(-1)!;

describe("a ring", () => {
  it("has heartbeats whose mean age is a little more than half an interval", async () => {
    const { heartbeatAgeTicks, falseBeliefs, droppedShare } = await runTrial({ seconds: 60 });
    const later = heartbeatAgeTicks!.slice(stepOf(30));
    const meanMs = (sum(later) / later.length) * TICK_MS;
    // 2.5 s for the heartbeats, and about log_4(64) intervals for gossip.
    expect(meanMs).toBeGreaterThan(2500);
    expect(meanMs).toBeLessThan(2500 + 6 * INTERVAL_MS);
    expect(last(falseBeliefs)).toBe(0);
    expect(last(droppedShare)).toBe(0);
  });

  it("exchanges the whole ring less often with more instances, as memberlist does", async () => {
    // 30 s up to 32 instances, 60 s up to 64: two exchanges of two messages each.
    expect(sum((await runTrial({ seconds: 120 })).requests)).toBe(64 * 2 * 2);
  });

  it("loses no packet on a lossy network: packets go over TCP, and arrive later", async () => {
    const [{ heartbeatAgeTicks }, lossy] = await Promise.all([
      runTrial({ seconds: 60 }),
      runTrial({ seconds: 60, lossRatio: 0.05 }),
    ]);
    expect(sum(lossy.lost)).toBe(0);
    const older = sum(lossy.heartbeatAgeTicks) / sum(heartbeatAgeTicks);
    expect(older).toBeGreaterThan(1);
    expect(older).toBeLessThan(1.1);
  });

  it("marks a dead instance as unhealthy one timeout after its last heartbeat", async () => {
    const environment = { outages: [{ from: "20 s", first: 0 }] };
    const { subjectsNoticed, subjectsKnownByAll } = await runTrial({ seconds: 100, environment });
    const noticed = subjectsNoticed!.indexOf(1);
    const known = subjectsKnownByAll!.indexOf(1);
    // The last heartbeat came at 15 to 20 s.
    expect(noticed).toBeGreaterThanOrEqual(stepOf(75));
    expect(known).toBeLessThan(stepOf(80) + 3 * 10);
  });

  it("marks live instances as dead when queues overflow", async () => {
    const few = { mergesPerSecond: 3, queue: 8, pushPullInterval: 3_600_000 };
    const { droppedShare, falseAlarms } = await runTrial({
      seconds: 120,
      nodes: 200,
      parameters: { ...few, heartbeatTimeout: 15_000 },
    });
    expect(last(droppedShare)).toBeGreaterThan(0.5);
    expect(last(falseAlarms)).toBeGreaterThan(0);
  });

  it("raises no more false alarms under overload when it tracks 4 instances than with all 32", async () => {
    const alarms = async (subjects: number, trials: number): Promise<number> => {
      const overload = { mergesPerSecond: 15, queue: 8, heartbeatTimeout: 15_000 };
      const setting = { nodes: 32, seconds: 40, parameters: { ...overload, subjects } };
      let all = 0;
      for (let seed = 1; seed <= trials; seed++)
        all += last((await runTrial(setting, seed)).falseAlarms);
      return all / trials / subjects;
    };
    // With a queue this short it raises about a third fewer; see docs/simulate/validation.md.
    const ratio = (await alarms(4, 60)) / (await alarms(32, 15));
    expect(ratio).toBeGreaterThan(0.5);
    expect(ratio).toBeLessThan(1.2);
  });

  it("leaves entries out of packets that are full", async () => {
    const { entriesLeftOut } = await runTrial({ seconds: 30, parameters: { packetBytes: 1400 } });
    expect(last(entriesLeftOut)).toBeGreaterThan(0);
    expect(last((await runTrial({ seconds: 30 })).entriesLeftOut)).toBe(0);
  });
});

describe("an instance that leaves", () => {
  const cut = (until: string): EnvironmentSpec => ({
    partitions: [{ from: "5 s", until, share: 0.25 }],
  });
  const parameters = { leaveAt: 10_000, tombstone: 40_000, heartbeatTimeout: 3_600_000 };

  it("is forgotten by all when its tombstone outlasts the partition and the exchanges after it", async () => {
    const often = { ...parameters, pushPullInterval: 2000 };
    const { ghosts } = await runTrial({ seconds: 90, parameters: often, environment: cut("30 s") });
    expect(ghosts![stepOf(29)]).toBe(16);
    expect(last(ghosts)).toBe(0);
  });

  it("comes back to life when one node has not exchanged by then", async () => {
    const seldom = { ...parameters, pushPullInterval: 30_000 };
    const { ghosts } = await runTrial({
      seconds: 90,
      parameters: seldom,
      environment: cut("30 s"),
    });
    expect(last(ghosts)).toBeGreaterThan(32);
  });

  it("comes back to life when the partition is longer", async () => {
    const { ghosts } = await runTrial({ seconds: 110, parameters, environment: cut("70 s") });
    expect(ghosts![stepOf(69)]).toBe(16);
    expect(last(ghosts)).toBeGreaterThan(32);
  });
});
