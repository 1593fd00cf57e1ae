/** Runs that once gave a wrong number without a warning, beside values from arithmetic or from plain loops. */
import { describe, expect, it } from "vitest";
import { scenarioNotes } from "../../src/cli/run/scenario-notes.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { caveatsOf } from "../../src/runs/caveats.js";
import type { Settings } from "../../src/optional/hunt/metamorphic/subject.js";
import { trialRecord } from "../../src/runs/trial-record.js";
import { scenarioOf } from "../../src/simulator/scenario/resolve.js";
import { runAll } from "../metamorphic/subjects.js";

async function trialsOf(settings: Settings) {
  const scenario = await scenarioOf({ trials: 1, observe: false, ...settings });
  return (await runAll(scenario)).map((result) => trialRecord(scenario, result));
}

const metricsOf = async (settings: Settings) => (await trialsOf(settings))[0]!.metrics;
const constant = (latencyMs: number) => ({ latency: "constant", latencyMs }) as const;

describe("nodes that are to return", () => {
  it("are not reached by a flood that has passed", async () => {
    const network = { topology: "k-out", ...constant(10) } as const;
    const metrics = await metricsOf({
      protocol: "flood",
      nodes: 1000,
      network,
      crash: ["30%@0s..2s"],
    });
    expect(metrics).toMatchObject({ coverage: 0.7, timeTo90: null, timeTo100: null });
  });

  it.each([
    ["bits", {}],
    ["messages", { observe: true }],
  ])("learn last, and those that stay down do not count, on %s", async (_, more) => {
    const crash = ["0..299@0..60", "200..399@0"];
    const [trial] = await trialsOf({ protocol: "push-pull", nodes: 1000, crash, ...more });
    expect(trial!.series.coverage[59]).toBe(600 / 800);
    expect(trial!.metrics["timeTo50"]).toBeLessThan(20);
    expect(trial!.metrics["timeTo90"]).toBeGreaterThan(60);
    expect(trial!.metrics["coverage"]).toBe(1);
  });

  it.each([
    ["kept", 1],
    ["lost", 0.7],
  ] as const)("count as informed unless they lose their state: %s", async (state, coverage) => {
    const outages = [{ from: 20, until: 60, share: 0.3, state }];
    const stop = { minRounds: 30, maxRounds: 30 };
    const metrics = await metricsOf({
      protocol: "push-pull",
      nodes: 100,
      environment: { outages },
      stop,
    });
    expect(metrics["coverage"]).toBe(coverage);
  });
});

describe("a fault that comes after all nodes know", () => {
  const flood = { protocol: "flood", nodes: 200, network: constant(10) };
  const late = { first: 100, count: 50, from: "5s", until: "8s", state: "lost" } as const;
  const saidOf = async (environment: Settings["environment"] & {}, protocol = "flood") =>
    (await trialsOf({ ...flood, nodes: 20, protocol, environment }))[0]!.idleSettings?.join() ?? "";

  it.each([
    ["flood", late, 0.75],
    ["flood", { ...late, until: "5.01s" }, 0.75],
    ["flood", { ...late, batches: 5 }, 0.75],
    ["push-pull", late, 1],
  ])("is waited for when it erases their state: %s, %j", async (protocol, outage, coverage) => {
    const [trial] = await trialsOf({ ...flood, protocol, environment: { outages: [outage] } });
    expect(trial!.metrics["coverage"]).toBe(coverage);
    expect(trial!.series.time.at(-1)).toBeGreaterThan(5000);
  });

  it("gets a note when it has no end, and nodes return", async () => {
    const churn = { session: "10s", downtime: "10s" };
    const repeated = { ...late, first: 1, count: 5, every: "10s" };
    expect(await saidOf({ churn })).toContain(
      "counts only the nodes that are up when a trial ends",
    );
    expect(await saidOf({ outages: [repeated] })).toContain("nodes would lose their state again");
    expect(await saidOf({ churn: { session: "10s" } })).toBe("");
    expect(await saidOf({ churn }, "swim-basic")).toBe("");
  });
});

it("a rolling restart is waited for only while a node is to return without the news", async () => {
  const restarted = async (state: "kept" | "lost") => {
    const outages = [{ from: 1, until: 2, first: 0, count: 90, batches: 90, state }];
    return (await trialsOf({ protocol: "push", nodes: 90, environment: { outages } }))[0]!;
  };
  const kept = await restarted("kept");
  const lost = await restarted("lost");
  expect(kept.idleSettings?.join()).toContain("ends before the rolling restart has reached all");
  expect(lost.idleSettings).toBeUndefined();
  expect(lost.rounds).toBeGreaterThan(90);
  expect(lost.metrics["coverage"]).toBe(1);
});

it("a note states how much of a tail the longest delay cuts off", async () => {
  const network = { latency: "lognormal", latencyMs: 20, latencySigma: 1 } as const;
  const caveatsAt = async (tickMs: number) =>
    caveatsOf(await scenarioOf({ protocol: "flood", nodes: 9, network, clock: { tickMs } }));
  // 655.35 ms are 3.49 sigma above the median, and a normal value exceeds that with the chance 0.000242.
  expect((await caveatsAt(0.01)).join()).toContain("1 in 4,100 latencies is cut off at 655 ms");
  expect(await caveatsAt(0.1)).toEqual([]);
});

describe("the time on a link", () => {
  const ring = (uplinkKbps: number): Settings => ({
    protocol: "flood",
    nodes: 101,
    parameters: { payloadBytes: 548 },
    network: { topology: "ring", ...constant(1) },
    environment: { uplinkKbps },
  });

  it.each([10_000, 8000, 5000, 1300])("adds up over 50 hops at %i kbit/s", async (kbps) => {
    // The origin sends two messages of 4,800 bits, one after the other.
    const exact = 50 * (1 + 4800 / kbps) + 4800 / kbps;
    expect((await metricsOf(ring(kbps)))["timeTo100"]! / exact).toBeCloseTo(1, 1.7);
  });

  it("gets a note when the user's tick is too long for it", async () => {
    const notesOf = async (more: Settings) =>
      scenarioNotes(await scenarioOf({ ...ring(10_000), ...more })).join();
    expect(await notesOf({ clock: { tickMs: 1 } })).toContain("a hop may be off by 34 %");
    expect(await notesOf({})).not.toContain("hop");
  });
});

it.each([
  ["lognormal", {}],
  ["zones", { dcs: 2, latencyMsAcross: 50 }],
] as const)("the slowest of 11,900 messages has the tail of %s", async (latency, more) => {
  const network = { latency, latencyMs: 50, latencySigma: 1, ...more };
  const scenario = await scenarioOf({
    protocol: "flood",
    nodes: 110,
    network,
    trials: 30,
    stop: { minRounds: 30 },
  });
  const lastMs = (await runAll(scenario)).map(
    ({ series: { time, redundant } }) =>
      time[redundant.findLastIndex((copies) => copies > 0)]! * scenario.clock.tickMs,
  );
  // The largest of 11,900 normal values has the mean 3.89 and varies by 0.3. A table without a tail ends at 3.3.
  expect(sum(lastMs, (ms) => Math.log(ms / 50)) / lastMs.length).toBeCloseTo(3.92, 0.5);
});

it("redundancy has the duplicates that the network makes", async () => {
  const network = { topology: "grid", ...constant(10) } as const;
  const settings = { protocol: "flood", nodes: 144, network, duplicate: ["50%@0s"], trials: 10 };
  const mean = sum(await trialsOf(settings), ({ metrics }) => metrics["redundancy"]!) / 10;
  expect(mean).toBeCloseTo((433 * 1.5 - 143) / 144, 0.8);
});

it("notes that a directed graph has no nodes with the rate reachableKbps", async () => {
  const notesWith = async (directed: boolean) => {
    const network = { topology: "cyclon", frozen: true, directed, ...constant(10) } as const;
    const environment = { uplinkKbps: 100, reachableKbps: 1000 };
    const [trial] = await trialsOf({ protocol: "flood", nodes: 30, network, environment });
    return trial!.idleSettings?.join() ?? "";
  };
  expect(await notesWith(true)).toContain("environment.reachableKbps has no effect");
  expect(await notesWith(false)).not.toContain("reachableKbps");
});
