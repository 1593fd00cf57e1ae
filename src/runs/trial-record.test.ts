/** From the series of a made-up trial to its record: times, shares, rates, and the values that goals and sweeps read. */
import { describe, expect, it } from "vitest";
import type { Protocol } from "../protocols/protocol.js";
import { findProtocol } from "../protocols/registry.js";
import type { TrialSeries } from "../simulator/engine/results/series.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { hoursOf } from "../simulator/metrics/measures.js";
import { measured } from "./goals.js";
import { smallScenario } from "./own-protocol.js";
import { checkRecordSize } from "./record-size.js";
import { trialRecord } from "./trial-record.js";

const push = findProtocol("push")!;
const clock = { kind: "event", tickMs: 0.5, periodTicks: 20, timer: "periodic" } as const;
const rounds = smallScenario(push, 10);
const events: Scenario = { ...rounds, clock };
const withModel = (more: Partial<Protocol>): Scenario => ({
  ...events,
  protocol: { ...push, ...more },
});

function finished(
  series: Partial<TrialSeries> = {},
  more: Partial<FinishedTrial> = {},
): FinishedTrial {
  const none = [0, 0, 0];
  const counts = { sent: [3, 7, 10], requests: [1, 1, 0], lost: [0, 2, 1], bytes: [0, 36, 0] };
  const zones = { carriedBytes: [50, 30, 0], crossDcBytes: [8, 12, 0], crossRackBytes: none };
  const curve = { time: [20, 40, 60], informed: [4, 9, 10], live: [], measures: {} };
  const away = { returning: [], returningInformed: [] };
  return {
    seed: 5,
    origin: 0,
    digest: "d",
    digests: [],
    rounds: 3,
    stopped: "coverage",
    elapsedMs: 6,
    lastInformedTick: 0,
    informings: 9,
    spread: { ticks: [], informed: [], live: [] },
    series: {
      ...curve,
      ...away,
      ...counts,
      ...zones,
      redundant: [0, 1, 4],
      inFlight: none,
      ...series,
    },
    ...more,
  };
}

/** Times until 50, 90 and 100 % are informed. */
function timesOf(scenario: Scenario, result: FinishedTrial): unknown[] {
  const { metrics } = trialRecord(scenario, result);
  return ["timeTo50", "timeTo90", "timeTo100"].map((name) => metrics[name]);
}

describe("the record of a trial", () => {
  it("has its series from time 0, and the cost of a node in a round", () => {
    const { metrics, ...trial } = trialRecord(events, finished());
    expect(trial).toEqual({
      seed: 5,
      digest: "d",
      rounds: 3,
      stopped: "coverage",
      elapsedMs: 6,
      loaded: null,
      nsPerNodeRound: 200_000,
      series: { time: [0, 10, 20, 30], coverage: [0.1, 0.4, 0.9, 1], messages: [0, 3, 7, 10] },
    });
    // 20 copies of 308 bytes, 2 requests of 52 bytes, and 36 bytes more.
    expect(metrics).toMatchObject({ bytes: 6300, bytesPerNodeSecond: null, redundancy: 0.8 });
    expect(trialRecord(events, finished({}, { rounds: 0.5 })).nsPerNodeRound).toBe(600_000);
    expect(trialRecord(rounds, finished()).metrics).not.toHaveProperty("bytesPerNodeSecond");
  });

  const spread = { ticks: [7, 23, 31, 44], informed: [4, 5, 9, 10], live: [10, 10, 10, 10] };
  // Half of a period of 10 ms, and 8 ms more.
  const late = withModel({ leadMs: (_, periodMs) => periodMs / 2 + 8 });

  it.each<[string, Scenario, FinishedTrial, number[]]>([
    ["rounds", rounds, finished(), [40, 40, 60]],
    ["the ends of steps", events, finished(), [20, 20, 30]],
    ["each tick", events, finished({}, { spread }), [11.5, 15.5, 22]],
    [
      "one tick",
      events,
      finished({}, { spread: { ticks: [9], informed: [10], live: [10] } }),
      [4.5, 4.5, 4.5],
    ],
    [
      "nodes that are up",
      events,
      finished({ live: [8, 10, 10] }, { spread: { ...spread, live: [8, 8, 9, 10] } }),
      [3.5, 15.5, 15.5],
    ],
    ["steps after a lead", late, finished({ informed: [5, 9, 10] }), [0, 7, 17]],
    ["each tick after a lead", late, finished({}, { spread }), [0, 2.5, 9]],
  ])("has times by %s", (_, scenario, result, expected) => {
    expect(timesOf(scenario, result)).toEqual(expected);
  });

  it("has the nodes that are up, the bytes between data centres, and the energy", () => {
    const energy = { awakeShare: 0.5, awakeMilliwatts: 2000, sendMicrojoules: 100 };
    const environment = { duplicateRatio: 0, partitions: [], outages: [], energy };
    const network = { ...events.network, environment, zones: { dcs: 2, racks: 1 } };
    const recordOf = (informed: number[]) =>
      trialRecord({ ...events, network }, finished({ live: [8, 0, 5], informed }));
    const { series, metrics } = recordOf([4, 1, 2]);
    expect(series.coverage).toEqual([0.1, 0.5, 1, 0.4]);
    expect(series.measures).toEqual({ live: [10, 8, 0, 5], crossDcBytes: [0, 8, 12, 0] });
    // 1 W for 30 ms, and 630 bytes of 100 microjoules.
    expect(metrics).toMatchObject({ joulesPerNode: 0.093, redundancy: 0.8, crossDcShare: 0.25 });
    expect(metrics["joulesPerReached"]).toBeCloseTo(0.465, 12);
    expect(recordOf([4, 1, 1]).metrics["joulesPerReached"]).toBeCloseTo(0.93, 12);
    expect(recordOf([4, 1, 0]).metrics["joulesPerReached"]).toBeNull();
  });

  it("has the value of a user's gauge that hides a time to coverage", () => {
    const named = { timeTo100: { unit: "number", meaning: "mine", isDeclared: true } } as const;
    const summary = () => ({ timeTo100: 2 });
    const model = withModel({ measures: { cells: [], derive: () => ({}), named, summary } });
    expect(trialRecord(model, finished({ informed: [4, 9, 9] })).metrics["timeTo100"]).toBe(2);
  });

  it("has the measures of a model, but no time for a share that was never reached", () => {
    const summary = () => ({ own: 7, timeTo50: 1, timeTo100: 2 });
    const model = withModel({
      measures: { cells: [], derive: () => ({}), summary },
      kinds: { ping: "" },
    });
    const measures = {
      own: [NaN, 1, Infinity],
      messagesPing: [0, 2, 3],
      viewBytesPerNode: [0, 4, 6],
    };
    const { series, metrics } = trialRecord(model, finished({ informed: [4, 9, 9], measures }));
    expect(series).toMatchObject({
      coverage: [0, 0.4, 0.9, 0.9],
      measures: { own: [null, 1, null] },
    });
    expect(metrics).toMatchObject({ own: 7, timeTo50: 1, timeTo100: null, redundancy: null });
    expect(metrics).toMatchObject({ messagesPing: 3, bytesPing: null, viewBytesPerNode: 6 });
  });

  it("gives goals its values and its simulated hours", () => {
    const trial = trialRecord(events, finished({ time: [1, 2, 18e6] }));
    const names = ["rounds", "elapsedMs", "nsPerNodeRound", "messages", "unknown"];
    expect(names.map((name) => measured(trial, name))).toEqual([3, 6, null, 20, null]);
    // A single rumor is a burst. Periodic traffic has a time per round.
    expect(measured({ ...trial, loaded: undefined }, "nsPerNodeRound")).toBe(200_000);
    expect([hoursOf(events, trial), hoursOf(rounds, trial)]).toEqual([2.5, 0]);
  });
});

it("refuses trials of an endless model whose series exceed 40 million numbers", () => {
  const derive = (cells: readonly number[]) => (cells[0] === 0 ? { a: 0, b: 0, c: 0 } : {});
  const measures = { cells: [{ name: "a", combine: "sum" } as const], derive, summary: () => ({}) };
  // 10 steps in a period, 8 series, 2 backends: 160 numbers in a period.
  const check =
    (trials: number, maxRounds: number, endless = true) =>
    () => {
      const scenario = { ...withModel({ endless, measures }), backends: ["wasm", "ts"] as const };
      checkRecordSize({ ...scenario, trials, stop: { coverage: 1, maxRounds } });
    };
  expect(check(250, 1000)).not.toThrow();
  expect(check(251, 1000)).toThrow("rounds produce 40,160,000: --trials 250 fits");
  expect(check(251, 1000, false)).not.toThrow();
  // A longer series is thinned to 2000 points.
  expect(check(1250, 250_000)).not.toThrow();
  expect(check(1251, 250_000)).toThrow("--trials 1250 fits");
});

it("traffic counts from the first news", () => {
  const kinds = { graft: "links" };
  const wireBytes = () => ({ rumor: 100, control: 10 });
  const measures = { messagesGraft: [0, 5, 6, 7], bytesGraft: [0, 50, 60, 70] };
  const scenario = withModel({
    leadMs: () => 10,
    kinds,
    wireBytes,
    measures: { cells: [], derive: () => ({}), summary: () => ({}) },
  });
  expect(trialRecord(scenario, finished({ measures })).metrics).toMatchObject({
    messages: 17,
    bytes: 1746,
    bytesPerNodeSecond: 174.6 / 0.02,
    messagesGraft: 2,
    bytesGraft: 20,
  });
});
