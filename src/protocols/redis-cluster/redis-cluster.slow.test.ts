/**
 * The bus of a Redis Cluster must reach PFAIL after node_timeout, and FAIL only by a majority. It must elect one new
 * master in a new epoch, and send few pings. Tracked nodes must behave like all nodes. Seeds of trials are fixed.
 */
import { describe, expect, it } from "vitest";
import { eventExecutor, type InlineExecutor } from "../../../bench/inline-trial.js";
import { leadSeries } from "../../simulator/engine/results/lead-series.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";
import { ksDistance, ksDistanceMax } from "../../shared/statistics/rank-tests.js";
import redisCluster from "./protocol.js";
import { onlyInFull, sample } from "../../../test/sample.js";
import { mean } from "../../shared/statistics/sum.js";

/** Steps of the series in a second, and of the default node_timeout. */
const STEPS = 10;
const TIMEOUT = 150;

interface Settings {
  readonly nodes: number;
  readonly seconds: number;
  readonly parameters?: Readonly<Record<string, number>>;
  readonly environment?: EnvironmentSpec;
}

/** 100 ticks of 10 ms to a second. */
async function executor(
  { nodes, seconds, parameters = {}, ...rest }: Settings,
  backend: "wasm" | "ts" = "wasm",
): Promise<InlineExecutor> {
  return eventExecutor(
    {
      protocol: "redis-cluster",
      nodes,
      parameters: { subjects: Math.min(32, nodes - 1), ...parameters },
      maxRounds: seconds,
      latencyMs: 1,
      tickMs: 10,
      periodMs: 1000,
      ...rest,
    },
    backend,
  );
}

function summaryOf({
  series,
  outageDelays,
  leads,
}: TrialResult): Readonly<Record<string, number | null>> {
  return redisCluster.measures!.summary({
    ...series.measures,
    ...outageDelays,
    ...leadSeries(leads, series.requests.length),
  });
}
/** Pings of a node in a second, from `from` seconds on. */
function pingRate({ series }: TrialResult, nodes: number, from: number): number {
  return (mean(series.requests.slice(from * STEPS)) * STEPS) / nodes;
}
/** A field of times, owners or reports at the end of the trial. */
function fieldOf({ plan, memory }: InlineExecutor, name: "owners" | "reports"): Uint16Array {
  const { at, bytes } = plan.fields[name]!;
  return new Uint16Array(memory.buffer, at, bytes / 2);
}
/** The nodes that have any bit set in a part of their row. The bits follow nine words, as in state.ts. */
function nodesWith({ plan, memory }: InlineExecutor, part: "pfails" | "fails"): number[] {
  const { at, count } = plan.fields.rows!;
  const words = new Uint32Array(memory.buffer, at, count);
  const size = Math.ceil(plan.nodes / 32);
  return Array.from({ length: plan.nodes }, (_, node) => node).filter((node) => {
    const first = (node * count) / plan.nodes + 9 + (part === "pfails" ? 0 : size);
    return words.subarray(first, first + size).some((word) => word !== 0);
  });
}

const crash = { outages: [{ from: 30, first: 0 }] };

describe("a crash of a master", () => {
  it("is PFAIL after one timeout, FAIL within two, and ends with one new master", async () => {
    for (const nodes of [6, 60, 300]) {
      const trial = await executor({ nodes, seconds: 80, environment: crash });
      for (const seed of sample([1, 2, 3], 1)) {
        const summary = summaryOf(trial.runTrial(seed));
        const fail = summary.firstDetectionSteps!;
        // The ping that is not answered may be as old as the crash.
        expect(summary.pfailFirstSteps).toBeGreaterThanOrEqual(TIMEOUT - 1);
        expect(fail).toBeGreaterThan(summary.pfailFirstSteps!);
        expect(fail).toBeLessThan(2 * TIMEOUT);
        expect(summary.allKnowSteps! - fail).toBeLessThan(STEPS);
        // The replica waits 500 ms plus up to 500 ms at random, and the votes come with the next run of the cron.
        expect(summary.promotedFirstSteps! - fail).toBeGreaterThanOrEqual(5);
        expect(summary.promotedFirstSteps! - fail).toBeLessThan(20);
        expect([summary.elections, summary.promotions]).toEqual([1, 1]);
        expect(summary.adoptedAllSteps! - summary.promotedFirstSteps!).toBeLessThan(STEPS);
        expect(summary.falseAlarms).toBe(0);
      }
    }
  });

  it("is FAIL with the second master's PFAIL under Valkey's rule, and so sooner", async () => {
    const detections = async (failInCron: number): Promise<number[]> => {
      const parameters = { nodeTimeout: 2000, failInCron };
      const trial = await executor({ nodes: 6, seconds: 36, environment: crash, parameters });
      return Array.from(
        { length: 40 },
        (_, seed) => summaryOf(trial.runTrial(seed + 1)).firstDetectionSteps!,
      );
    };
    const redis = await detections(0);
    const valkey = await detections(1);
    expect(valkey.filter((steps, trial) => steps > redis[trial]! || steps < 19)).toEqual([]);
    expect(mean(valkey)).toBeLessThan(mean(redis));
  });

  it("is followed by an election at once under the rule of Valkey 9.1", async () => {
    const parameters = { nodeTimeout: 1500, failInCron: 1, fastElection: 1 };
    const trial = await executor({ nodes: 6, seconds: 36, environment: crash, parameters });
    for (const seed of [1, 2, 3]) {
      const { promotedFirstSteps, firstDetectionSteps } = summaryOf(trial.runTrial(seed));
      expect(promotedFirstSteps! - firstDetectionSteps!).toBeLessThan(4);
    }
  });

  it.each([
    ["after its master died", 30, 10, 0],
    ["after its master died, without a limit on the age of its data", 30, 0, 1],
    ["before its master dies", 20, 10, 1],
  ])("with a replica that restarts %s", async (_, from, validityFactor, promotions) => {
    const environment = { outages: [...crash.outages, { from, until: from + 1, first: 1 }] };
    const parameters = { nodeTimeout: 3000, validityFactor };
    const trial = await executor({ nodes: 6, seconds: 60, environment, parameters });
    expect(summaryOf(trial.runTrial(1))).toMatchObject({
      promotions,
      staleReplicas: 1 - promotions,
    });
  });

  it("is detected when most reports come from other shards and are only counted", async (context) => {
    onlyInFull(context);
    const parameters = { subjects: 8, columns: 32, nodeTimeout: 2000, reportMegabytes: 1 };
    const environment = { outages: [{ from: 2, first: 0 }] };
    const trial = await executor({ nodes: 2500, seconds: 8, environment, parameters });
    expect(trial.plan.shards).toBe(3);
    const { pfailFirstSteps, firstDetectionSteps } = summaryOf(trial.runTrial(1));
    expect(firstDetectionSteps).toBeGreaterThan(pfailFirstSteps!);
    expect(firstDetectionSteps).toBeLessThan(2 * 20);
  });

  it("leaves one owner of the slots, which the old master follows when it returns", async () => {
    const environment = { outages: [{ from: 30, until: 70, first: 0 }] };
    const parameters = { replicas: 2 };
    const trial = await executor({ nodes: 45, seconds: 90, environment, parameters });
    for (const seed of [1, 2, 3]) {
      const summary = summaryOf(trial.runTrial(seed));
      expect(summary.promotions).toBe(1);
      const owners = fieldOf(trial, "owners");
      const [own = 0] = owners;
      expect(own & 15, "a replica").toBeGreaterThan(0);
      expect(own >>> 4, "in a new epoch").toBeGreaterThan(0);
      for (let node = 0; node < 45; node++) expect(owners[node * 45]).toBe(own);
      // No node still marks it as FAIL or PFAIL.
      expect([nodesWith(trial, "fails"), nodesWith(trial, "pfails")]).toEqual([[], []]);
    }
  });

  it("causes no election without replicas, and no failover without a majority of masters", async () => {
    const alone = await executor({
      nodes: 40,
      seconds: 80,
      environment: crash,
      parameters: { replicas: 0 },
    });
    expect(summaryOf(alone.runTrial(1))).toMatchObject({ elections: 0, promotions: 0 });
    const environment = { outages: [{ from: 30, share: 0.7 }] };
    const few = await executor({ nodes: 60, seconds: 120, environment });
    const { firstDetectionSteps, pfailFirstSteps, promotions } = summaryOf(few.runTrial(1));
    expect(pfailFirstSteps).toBeGreaterThan(0);
    expect([firstDetectionSteps, promotions]).toEqual([null, 0]);
  });
});

describe("verdicts about nodes that are up", () => {
  it("are FAIL only on the larger side of a partition, and are cleared after it heals", async () => {
    const environment = { partitions: [{ from: 30, until: 100, share: 0.3 }] };
    for (const [seconds, share] of [
      [75, 0.7],
      [150, 0],
    ] as const) {
      const trial = await executor({ nodes: 60, seconds, environment });
      trial.runTrial(1);
      expect(nodesWith(trial, "fails").length).toBe(60 * share);
    }
  });

  it("are given for nodes that pause for longer than the timeout, and cleared when they continue", async () => {
    const pause = { share: 0.1, effect: "pause" } as const;
    for (const [until, isLate] of [
      [40, false],
      [62, true],
    ] as const) {
      const environment = { outages: [{ ...pause, from: 30, until }] };
      const trial = await executor({ nodes: 64, seconds: 110, environment });
      const { series } = trial.runTrial(1);
      expect(series.measures.falsePfails!.at(-1)! > 0).toBe(isLate);
      expect(series.measures.wrongly!.at(-1)).toBe(0);
    }
  });
});

describe("traffic", () => {
  it("is far below two pings to each other node in a timeout, because gossip brings their pongs", async () => {
    const nodes = 200;
    const naive = (2 * nodes) / (TIMEOUT / STEPS);
    const rates: number[] = [];
    for (const trustPongs of [0, 1]) {
      const trial = await executor({ nodes, seconds: 60, parameters: { trustPongs } });
      rates.push(pingRate(trial.runTrial(1), nodes, 30));
    }
    const [alone = 0, trusting = 0] = rates;
    expect(alone / naive).toBeGreaterThan(0.9);
    expect(alone / naive).toBeLessThan(1.05);
    expect(trusting / naive).toBeLessThan(0.4);
  });

  it("mentions a node 0.8 N times in two timeouts, as a comment in Redis computes", async () => {
    const nodes = 200;
    const trial = await executor({ nodes, seconds: 90, parameters: { trustPongs: 0 } });
    const { mentionsPerPair = [] } = trial.runTrial(1).series.measures;
    const mentions = mentionsPerPair.at(-1)! - mentionsPerPair.at(-1 - 2 * TIMEOUT)!;
    // 8 packets from each of N nodes, a tenth of all nodes in each.
    expect(mentions / nodes).toBeGreaterThan(0.72);
    expect(mentions / nodes).toBeLessThan(0.88);
  });
});

describe("shards without a master", () => {
  const count = async (outages: NonNullable<EnvironmentSpec["outages"]>, parameters = {}) => {
    const settings = { nodeTimeout: 2000, subjects: 4, ...parameters };
    const trial = await executor({
      nodes: 24,
      seconds: 25,
      parameters: settings,
      environment: { outages },
    });
    const { shardsWithoutMaster, shardsWithoutMasterMax } = summaryOf(trial.runTrial(1));
    return [shardsWithoutMaster, shardsWithoutMasterMax];
  };
  const masters = (crashed: number) =>
    Array.from({ length: crashed }, (_, group) => ({ from: 5, first: 2 * group }));

  it("do not exist after a failover, or after the crash of a replica", async () => {
    expect(await count(masters(1))).toEqual([0, 1]);
    expect(await count([{ from: 5, first: 1 }])).toEqual([0, 0]);
  });

  it("remain when half of the masters crash, because no majority is left", async () => {
    expect(await count(masters(6))).toEqual([6, 6]);
    expect(await count(masters(6), { columns: 4 })).toEqual([6, 6]);
  });

  it("remain when a master crashes with its replica", async () => {
    expect(await count([{ from: 5, first: 0, count: 2 }])).toEqual([1, 1]);
  });
});

describe("failure reports", () => {
  /** Memory limits at 60 nodes: enough for the time of each report, for bits only, and for neither. */
  const FORMS = { times: 1, bits: 0.1, counts: 0 };

  it("give the same verdicts when stored as times, as bits and as counts", async () => {
    const detected: Record<string, number[]> = {};
    const bytes: number[] = [];
    for (const [form, reportMegabytes] of Object.entries(FORMS)) {
      const parameters = { reportMegabytes };
      const trial = await executor({ nodes: 60, seconds: 60, environment: crash, parameters });
      bytes.push(trial.plan.fields.reports!.bytes);
      const results = Array.from({ length: 20 }, (_, seed) => summaryOf(trial.runTrial(1 + seed)));
      for (const { falseAlarms } of results) expect(falseAlarms).toBe(0);
      detected[form] = results.map(({ firstDetectionSteps }) => firstDetectionSteps!);
    }
    expect(bytes).toEqual([...bytes].sort((a, b) => b - a));
    expect(new Set(bytes).size).toBe(3);
    expect(ksDistance(detected.bits!, detected.times!)).toBeLessThan(ksDistanceMax(0.001, 20, 20));
    expect(ksDistance(detected.counts!, detected.times!)).toBeLessThan(
      ksDistanceMax(0.001, 20, 20),
    );
  });

  it("give the same bytes on both backends, whatever their form", async () => {
    // Paused nodes are reported, return, and are reported again two windows later.
    const outages = [{ from: 2, until: 10, every: 16, share: 0.2, effect: "pause" }] as const;
    for (const reportMegabytes of Object.values(FORMS)) {
      const parameters = { reportMegabytes, nodeTimeout: 5000 };
      const settings = { nodes: 60, seconds: 30, environment: { outages }, parameters };
      const wasm = await executor(settings);
      const ts = await executor(settings, "ts");
      const result = wasm.runTrial(1);
      expect(summaryOf(result).falsePfails).toBeGreaterThan(0);
      expect(ts.runTrial(1).digest).toBe(result.digest);
      expect(fieldOf(ts, "reports")).toEqual(fieldOf(wasm, "reports"));
    }
  });
});

describe("tracked subjects", () => {
  it("are detected as fast, and with as many pings, as with a cell for every node", async (context) => {
    onlyInFull(context);
    const trialsWith = async (columns: number): Promise<{ times: number[]; rate: number }> => {
      const parameters = { subjects: 16, columns };
      const trial = await executor({ nodes: 64, seconds: 80, environment: crash, parameters });
      const results = Array.from({ length: 40 }, (_, seed) => trial.runTrial(1 + seed));
      return {
        times: results.map((result) => summaryOf(result).firstDetectionSteps!),
        rate: mean(results.map((result) => pingRate(result, 64, 15))),
      };
    };
    const tracked = await trialsWith(32);
    const exact = await trialsWith(64);
    expect(ksDistance(tracked.times, exact.times)).toBeLessThan(ksDistanceMax(0.001, 40, 40));
    expect(tracked.rate / exact.rate).toBeGreaterThan(0.85);
    expect(tracked.rate / exact.rate).toBeLessThan(1.25);
  });

  it("are suspected as often when they only pause", async (context) => {
    onlyInFull(context);
    const outages = [{ from: 30, until: 50, share: 0.2, effect: "pause" }] as const;
    const trialsWith = async (columns: number): Promise<number[]> => {
      const parameters = { subjects: 16, columns };
      const environment = { outages };
      const trial = await executor({ nodes: 64, seconds: 60, parameters, environment });
      return Array.from(
        { length: 24 },
        (_, seed) => summaryOf(trial.runTrial(1 + seed)).falsePfails!,
      );
    };
    const tracked = await trialsWith(32);
    const exact = await trialsWith(64);
    expect(mean(exact)).toBeGreaterThan(10);
    const apart = Math.abs(mean(tracked) - mean(exact));
    expect(apart).toBeLessThan(3 * Math.hypot(errorOf(tracked), errorOf(exact)));
  });
});

/** Standard error of a mean. */
function errorOf(values: readonly number[]): number {
  const center = mean(values);
  const squares = values.reduce((sum, value) => sum + (value - center) ** 2, 0);
  return Math.sqrt(squares / (values.length - 1) / values.length);
}
