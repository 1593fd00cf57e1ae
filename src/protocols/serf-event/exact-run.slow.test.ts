/**
 * Compares the model with an exact run that lacks its reductions. These are bits and transmit counters, event slots, a
 * buffer by comparison of times, and spread times in steps. The rules are the same but the random numbers differ, so
 * only the distributions must agree.
 */
import { describe, expect, it } from "vitest";
import { completeGraph, inlineExecutor } from "../../../bench/inline-trial.js";
import { ksDistance, ksDistanceMax } from "../../shared/statistics/rank-tests.js";
import { mean } from "../../shared/statistics/sum.js";
import { runExactly, type ExactOutcome, type ExactSettings } from "./exact-run.js";
import { onlyInFull } from "../../../test/sample.js";

const RUNS = 60;
const GOSSIP_MS = 200;
/** Spread times are taken ten times in a period. */
const STEP_MS = GOSSIP_MS / 10;

const base: ExactSettings = {
  nodes: 60,
  events: 1,
  eventIntervalMs: 1000,
  eventBytes: 100,
  bufferTimes: 512,
  transmitLimit: 8,
  gossipMs: GOSSIP_MS,
  gossipNodes: 3,
  latencyMs: 1,
  lossRatio: 0,
  untilMs: 6000,
  pushPullMs: 0,
};

/** The same settings in the model: 8 transmits are 4 ceil(log10 61). */
async function modelRuns(settings: ExactSettings, runs: number): Promise<readonly ExactOutcome[]> {
  const { nodes, lossRatio, latencyMs } = settings;
  const { runTrial } = await inlineExecutor("wasm", {
    protocol: "serf-event",
    nodes,
    maxRounds: settings.untilMs / GOSSIP_MS,
    network: {
      ...completeGraph(nodes, lossRatio),
      latency: { kind: "constant", ms: latencyMs },
    },
    clock: { kind: "event", tickMs: 1, periodTicks: GOSSIP_MS, timer: "periodic" },
    parameters: {
      events: settings.events,
      eventInterval: settings.eventIntervalMs,
      eventBytes: settings.eventBytes,
      eventBuffer: settings.bufferTimes,
      activeEvents: 256,
      gossipNodes: settings.gossipNodes,
      retransmitMult: settings.transmitLimit / 2,
      // Above 32 nodes the interval of exchanges is stretched: it doubles for up to 64 nodes.
      probeInterval: 0,
      pushPullInterval: settings.pushPullMs / 2,
    },
  });
  return Array.from({ length: runs }, (_, index) => {
    const { measures } = runTrial(index + 1).series;
    const last = (name: string): number => measures[name]!.at(-1)!;
    const isWhole = last("eventsToAll") === settings.events;
    return {
      spreadMs: [isWhole ? last("spreadMsTo100") : Infinity],
      deliveredShare: last("deliveredShare"),
      copiesPerDelivery: last("copiesPerDelivery"),
      tooOld: last("tooOld"),
      queueDepthMax: last("queueDepthMax"),
    };
  });
}
function exactRuns(settings: ExactSettings, runs: number): readonly ExactOutcome[] {
  return Array.from({ length: runs }, (_, index) => runExactly(settings, 5000 + index));
}
const meanSpread = ({ spreadMs }: ExactOutcome): number =>
  spreadMs.reduce((sum, ms) => sum + ms, 0) / spreadMs.length;

/** Chance exceeds this distance once in a thousand tests. */
const DISTANCE_MAX = ksDistanceMax(0.001, RUNS, RUNS);

interface Pair {
  readonly model: readonly ExactOutcome[];
  readonly exact: readonly ExactOutcome[];
}
async function both(settings: ExactSettings, runs = RUNS): Promise<Pair> {
  return { model: await modelRuns(settings, runs), exact: exactRuns(settings, runs) };
}
function expectAgreement({ model, exact }: Pair, figure: (run: ExactOutcome) => number): void {
  const ours = model.map(figure);
  const theirs = exact.map(figure);
  const sides = `${String(ours)} against ${String(theirs)}`;
  expect(ksDistance(ours, theirs), sides).toBeLessThan(DISTANCE_MAX);
}
/** Rounded up to the last tick of a step, as the model measures it. */
const inSteps = (run: ExactOutcome): number =>
  (Math.floor(meanSpread(run) / STEP_MS) + 1) * STEP_MS - 1;

describe("serf-event and an exact run agree in", () => {
  it("the time in which an event reaches all", async () => {
    expectAgreement(await both(base), inSteps);
  });
  it("that time with a third of the packets lost", async () => {
    expectAgreement(await both({ ...base, lossRatio: 0.33, transmitLimit: 12 }), inSteps);
  });
  it("the nodes that are missed when each node sends two copies", async () => {
    const pair = await both({ ...base, transmitLimit: 2 });
    expectAgreement(pair, ({ deliveredShare }) => deliveredShare);
  });
  it("times, queues and copies of 60 events when three fit into a packet", async (context) => {
    onlyInFull(context);
    const events = { events: 60, eventIntervalMs: 20, eventBytes: 400 };
    const pair = await both({ ...base, ...events, untilMs: 12_000 });
    expectAgreement(pair, (run) => Math.round(meanSpread(run) / 100));
    expectAgreement(pair, ({ queueDepthMax }) => queueDepthMax);
    expectAgreement(pair, (run) => Math.round(run.copiesPerDelivery * 50));
  });
  it("copies too old for a buffer of four Lamport times, and the deliveries", async () => {
    const pair = await both({ ...base, events: 40, eventIntervalMs: 25, bufferTimes: 4 });
    expectAgreement(pair, ({ tooOld }) => tooOld);
    expectAgreement(pair, ({ deliveredShare }) => deliveredShare);
  });
  it("the mean number of copies that are too old, which depends on the order within a packet", async (context) => {
    onlyInFull(context);
    const settings = { ...base, events: 40, eventIntervalMs: 25, bufferTimes: 4, untilMs: 3000 };
    const { model, exact } = await both(settings, 600);
    // Each mean has a standard error of 5 %. Reading the oldest event first gives 0.7.
    const ratio = mean(model, ({ tooOld }) => tooOld) / mean(exact, ({ tooOld }) => tooOld);
    expect(Math.abs(ratio - 1)).toBeLessThan(0.2);
  });
  it("the time in which exchanges repair what gossip missed", async () => {
    const pair = await both({ ...base, lossRatio: 0.6, transmitLimit: 2, pushPullMs: 1000 });
    expectAgreement(pair, inSteps);
  });
});
