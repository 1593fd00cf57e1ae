/** Laws of anti-entropy: conserved counts, the speed of convergence, and results that do not depend on the method. */
import { describe, expect, it } from "vitest";
import {
  completeGraph,
  inlineExecutor,
  settingsOf,
  type InlineOptions,
} from "../../../bench/inline-trial.js";
import { planTrial } from "../../simulator/engine/plan/plan.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import { seededStream } from "../../shared/seeded.js";
import { METHODS } from "./protocol.js";
import { testSeed } from "../../../test/sample.js";
import { sum } from "../../shared/statistics/sum.js";

const PUSH = 0;
const PULL = 1;
const BOTH = 2;
const SHARE = 1;
const SIDES = 2;

type Rule = Readonly<Record<string, number>>;
type Options = Partial<InlineOptions> & { readonly seed?: number };

async function runTrial(
  parameters: Rule,
  { seed = 1, ...options }: Options = {},
): Promise<TrialResult & { readonly state: string }> {
  const base = { protocol: "anti-entropy", nodes: 2000, maxRounds: 200 };
  const executor = await inlineExecutor("wasm", { ...base, parameters, ...options });
  return { ...executor.runTrial(seed), state: executor.state() };
}

const measure = ({ series }: TrialResult, name: string): readonly number[] =>
  series.measures[name]!;
const last = (result: TrialResult, name: string): number => measure(result, name).at(-1)!;

const eventClock = (nodes: number, lossRatio = 0): Pick<InlineOptions, "clock" | "network"> => ({
  clock: { kind: "event", tickMs: 1, periodTicks: 40, timer: "periodic" },
  network: { ...completeGraph(nodes, lossRatio), latency: { kind: "constant", ms: 7 } },
});

describe(`conserved counts (HEARSAY_TEST_SEED=${testSeed})`, () => {
  const stream = seededStream(testSeed, 0);
  const pick = <T>(values: readonly T[]): T => values[stream.below(values.length)]!;
  const cases = Array.from({ length: 24 }, (_, index) => {
    const nodes = 2 + stream.below(3000);
    const lossRatio = pick([0, 0.2]);
    const isTimed = pick([false, true]);
    return {
      index,
      seed: stream.nextU32(),
      nodes,
      maxRounds: 1 + stream.below(60),
      untilQuiet: true,
      ...(isTimed ? eventClock(nodes, lossRatio) : { network: completeGraph(nodes, lossRatio) }),
      parameters: {
        direction: stream.below(3),
        method: stream.below(METHODS.length),
        every: pick([0, 1, 3]),
        slots: pick([1, 7, 32, 64, 100]),
        k: pick([0, 1, 3]),
        updatesPerRound: pick([0, 0.3, 1, 5]),
        streamRounds: pick([10, 100]),
        initialUpdates: stream.below(8),
        redistribute: stream.below(2),
      },
    };
  });

  it.each(cases)("every node has, lacks or has lost each update: case $index", async (sampled) => {
    const { parameters, seed, ...options } = sampled;
    const result = await runTrial(parameters, { ...options, seed });
    const { nodes } = sampled;
    measure(result, "updatesBorn").forEach((born, step) => {
      const at = (name: string): number => Math.round(nodes * measure(result, name)[step]!);
      const learned = at("byExchangePerNode") + at("byRumorPerNode");
      const overwritten = measure(result, "overwritten")[step]!;
      // The node that creates an update has it without learning it.
      const accounted = born + learned + overwritten + at("missingPerNode");
      expect(accounted, JSON.stringify(sampled)).toBe(born * nodes);
    });
  });

  it.each(cases)(
    "every message is accounted for once: case $index",
    async ({ parameters, ...options }) => {
      const { series } = await runTrial(parameters, options);
      for (const count of series.inFlight) {
        if (options.clock === undefined) expect(count).toBe(0);
        else expect(count).toBeGreaterThanOrEqual(0);
      }
    },
  );
});

describe("methods", () => {
  const facts = ({ state, rounds, series }: Awaited<ReturnType<typeof runTrial>>): unknown => {
    const { sent, requests, lost, redundant, informed, measures } = series;
    const { inSyncShare, missingPerNode, byExchangePerNode, learnRounds99 } = measures;
    const seen = { inSyncShare, missingPerNode, byExchangePerNode, learnRounds99 };
    return { state, rounds, sent, requests, lost, redundant, informed, seen };
  };

  it.each([
    { rule: { updatesPerRound: 0.7, streamRounds: 30 }, options: {} },
    { rule: { initialUpdates: 40, initialAt: SIDES, direction: PULL }, options: {} },
    { rule: { updatesPerRound: 2, every: 4, k: 2, slots: 32 }, options: eventClock(2000, 0.1) },
  ])(
    "change only bytes, unless further round trips take time: $rule",
    async ({ rule, options }) => {
      const results = await Promise.all(
        METHODS.map((_, method) => runTrial({ ...rule, method }, { ...options, maxRounds: 60 })),
      );
      for (const result of results) {
        const timedTrips = "clock" in options ? last(result, "tripsPerExchange") : 1;
        // PinSketch needs a second trip in only two exchanges, which changes nothing.
        if (timedTrips > 1.001) expect(facts(result)).not.toEqual(facts(results[0]!));
        else expect(facts(result)).toEqual(facts(results[0]!));
      }
      const bytes = results.map((result) => sum(result.series.bytes));
      expect(new Set(bytes).size).toBe(METHODS.length);
    },
  );

  it("count the same bytes as the tallies", async () => {
    for (let method = 0; method < METHODS.length; method++) {
      const result = await runTrial({
        method,
        updatesPerRound: 1,
        streamRounds: 20,
        k: 1,
        every: 2,
      });
      const names = ["comparingBytesPerNode", "updateBytesPerNode", "rumorBytesPerNode"];
      const reported = sum(names.map((name) => Math.round(2000 * last(result, name))));
      const { sent, requests, bytes } = result.series;
      expect(sum(bytes) + 28 * (sum(sent) + sum(requests))).toBe(reported);
    }
  });

  it("stream equal keys only when a leaf holds several keys", async () => {
    // Two nodes, one update between them: its leaf has 1e6 / 2^10 other keys, then one or none.
    const rule = { method: METHODS.indexOf("merkle"), keys: 1e6 };
    const once = { nodes: 2, maxRounds: 1, untilQuiet: true };
    const coarse = last(await runTrial({ ...rule, leafBits: 10 }, once), "overStreamedShare");
    expect(coarse).toBeGreaterThan(0.999);
    const fine = last(await runTrial({ ...rule, leafBits: 24 }, once), "overStreamedShare");
    expect(fine).toBe(0);
  });
});

describe("the share of missing updates", () => {
  const NODES = 20_000;
  const start = { initialUpdates: 64, initialAt: SHARE, initialShare: 0.7 };
  /** Share of the pairs that lack an update, round by round. */
  async function gaps(direction: number): Promise<number[]> {
    const result = await runTrial({ ...start, direction }, { nodes: NODES });
    return measure(result, "missingPerNode").map((missing) => missing / 64);
  }

  it("is squared by a pull", async () => {
    const [p0 = 0, p1 = 0, p2 = 0] = await gaps(PULL);
    expect(Math.abs(p0 / 0.3 - 1)).toBeLessThan(0.01);
    expect(Math.abs(p1 / p0 ** 2 - 1)).toBeLessThan(0.02);
    expect(Math.abs(p2 / p1 ** 2 - 1)).toBeLessThan(0.05);
  });

  it("is multiplied by exp(-(1 - p)) by a push, by nearly 1 / e at the end", async () => {
    const gap = await gaps(PUSH);
    // All updates of a node travel together, so fewer nodes than this give no reliable figure.
    const judged = gap.filter((share) => share * NODES > 1000).length;
    expect(gap[judged - 1]).toBeLessThan(0.15);
    for (let round = 0; round < judged; round++) {
      const factor = gap[round + 1]! / gap[round]!;
      expect(Math.abs(factor / Math.exp(gap[round]! - 1) - 1)).toBeLessThan(0.15);
    }
  });

  it("shrinks by both factors with push-pull", async () => {
    const [p0 = 0, p1 = 0] = await gaps(BOTH);
    expect(Math.abs(p1 / (p0 ** 2 * Math.exp(p0 - 1)) - 1)).toBeLessThan(0.05);
  });

  it("takes log2 n + ln n rounds with push from one node, and a little more than log3 n with push-pull", async () => {
    const rounds = async (direction: number): Promise<number> => {
      const finished = await Promise.all(
        Array.from({ length: 12 }, (_, seed) => runTrial({ direction }, { nodes: 1000, seed })),
      );
      return sum(finished.map((result) => result.rounds)) / finished.length;
    };
    expect(Math.abs((await rounds(PUSH)) - 16.9)).toBeLessThan(2);
    expect(await rounds(BOTH)).toBeLessThan(11);
  });

  it("after a partition falls to 0, and sides that were equal stay equal", async () => {
    const result = await runTrial({ initialUpdates: 30, initialAt: SIDES, direction: BOTH });
    expect(result.stopped).toBe("coverage");
    expect(measure(result, "missingPerNode")[0]).toBe(15);
    expect(last(result, "missingPerNode")).toBe(0);
    expect(last(result, "byExchangePerNode")).toBe(15);
    // At first a pair differs in no update or in all 30.
    expect(Math.abs(measure(result, "differencePerExchange")[1]! / 15 - 1)).toBeLessThan(0.15);
  });
});

describe("exchanges", () => {
  it("happen at the set interval for every node", async () => {
    const result = await runTrial(
      { every: 7, updatesPerRound: 1 },
      { maxRounds: 21, untilQuiet: true },
    );
    expect(measure(result, "exchangesPerNode")[7]).toBe(1);
    expect(measure(result, "exchangesPerNode")[21]).toBe(3);
    const single = measure(result, "exchangesPerNode")[1]!;
    expect(Math.abs(single * 7 - 1)).toBeLessThan(0.25);
  });

  it("whose answer is lost leave the callee unchanged, and take longer", async () => {
    const rule = { initialUpdates: 16 };
    const sound = await runTrial(rule, { nodes: 2000 });
    const lossy = await runTrial(rule, { nodes: 2000, network: completeGraph(2000, 0.3) });
    expect(lossy.stopped).toBe("coverage");
    expect(lossy.rounds).toBeGreaterThan(sound.rounds);
    expect(last(lossy, "byExchangePerNode")).toBe(last(sound, "byExchangePerNode"));
  });

  it("cannot keep up when slots are too few, and then updates are lost", async () => {
    const stream = { updatesPerRound: 1, streamRounds: 60, initialUpdates: 0 };
    const few = await runTrial({ ...stream, slots: 8 }, { maxRounds: 80 });
    expect(last(few, "overwritten")).toBeGreaterThan(0);
    const enough = await runTrial({ ...stream, slots: 32 }, { maxRounds: 80 });
    expect(last(enough, "overwritten")).toBe(0);
    expect(enough.stopped).toBe("coverage");
  });
});

describe("rumor mongering", () => {
  const NODES = 1000;
  const seeds = Array.from({ length: 60 }, (_, seed) => seed + 1);
  async function spread(rule: Rule): Promise<{ residue: number; copies: number }> {
    const base = { protocol: "anti-entropy", nodes: NODES, maxRounds: 60, untilQuiet: true };
    const executor = await inlineExecutor("wasm", { ...base, parameters: { every: 0, ...rule } });
    const finished = seeds.map((seed) => executor.runTrial(seed));
    return {
      residue: sum(finished.map((result) => last(result, "missingPerNode"))) / seeds.length,
      copies: sum(finished.map(({ series }) => sum(series.sent) / NODES)) / seeds.length,
    };
  }

  it("without anti-entropy leaves exp(-m) of the nodes, 0.18 with k = 1", async () => {
    const one = await spread({ k: 1 });
    expect(Math.abs(one.residue - 0.18)).toBeLessThan(0.015);
    expect(Math.abs(Math.log(one.residue) + one.copies)).toBeLessThan(0.05);
    const two = await spread({ k: 2 });
    expect(two.residue).toBeLessThan(0.08);
    expect(Math.abs(Math.log(two.residue) + two.copies)).toBeLessThan(0.1);
  });

  it("is completed by anti-entropy, which then has little to do", async () => {
    const stream = { updatesPerRound: 0.5, streamRounds: 60, every: 10 };
    const alone = await runTrial({ ...stream, k: 0 });
    const backed = await runTrial({ ...stream, k: 2 });
    for (const result of [alone, backed]) expect(result.stopped).toBe("coverage");
    expect(last(alone, "byRumorPerNode")).toBe(0);
    const byRumor = last(backed, "byRumorPerNode");
    expect(byRumor / (byRumor + last(backed, "byExchangePerNode"))).toBeGreaterThan(0.85);
    expect(last(backed, "learnRounds50")).toBeLessThan(last(alone, "learnRounds50"));
    expect(last(backed, "differencePerExchange")).toBeLessThan(
      0.7 * last(alone, "differencePerExchange"),
    );
  });

  it("starts again at a node that learned an update in an exchange, if this is enabled", async () => {
    const rule = { k: 1, every: 8, initialUpdates: 20 };
    const cold = await runTrial(rule);
    const hot = await runTrial({ ...rule, redistribute: 1 });
    expect(last(hot, "byRumorPerNode")).toBeGreaterThan(last(cold, "byRumorPerNode"));
    expect(last(hot, "rumorBytesPerNode")).toBeGreaterThan(last(cold, "rumorBytesPerNode"));
    expect(last(hot, "learnRounds99")).toBeLessThanOrEqual(last(cold, "learnRounds99"));
  });
});

const calm = { duplicateRatio: 0, partitions: [], outages: [] };

describe("nodes that lose their state", () => {
  it.each(["wasm", "ts"] as const)("get it again from others, on %s", async (backend) => {
    const nodes = 2000;
    const outage = {
      from: { rounds: 20 },
      until: { rounds: 24 },
      every: null,
      notice: null,
      stateLost: true,
      effect: "crash" as const,
      nodes: { kind: "range", first: 0, end: nodes / 4 } as const,
    };
    const network = { ...completeGraph(nodes), environment: { ...calm, outages: [outage] } };
    const rule = { initialUpdates: 10, initialAt: SHARE, initialShare: 0.5, k: 1 };
    const parameters = { ...rule, updatesPerRound: 0.5, streamRounds: 40 };
    const options = { protocol: "anti-entropy", nodes, network, parameters };
    const result = (await inlineExecutor(backend, options)).runTrial(3);
    const missing = measure(result, "missingPerNode");
    // All nodes are up again when round 24 begins, and a quarter of them lack all of about 20 updates.
    expect(missing[23]).toBeLessThan(4);
    expect(missing[24]).toBeGreaterThan(7);
    expect(result.stopped).toBe("coverage");
    expect(last(result, "missingPerNode")).toBe(0);
    const learned = nodes * (last(result, "byExchangePerNode") + last(result, "byRumorPerNode"));
    expect(learned).toBeGreaterThan(30 * nodes - 30 - 5 * nodes + (nodes / 4) * 10);
  });
});

describe("a partition", () => {
  it("keeps updates on their side until it heals", async () => {
    const nodes = 2000;
    const cut = { from: { rounds: 0 }, until: { rounds: 30 }, first: 0, end: nodes / 2 };
    const network = { ...completeGraph(nodes), environment: { ...calm, partitions: [cut] } };
    const stream = { updatesPerRound: 1, streamRounds: 30, initialUpdates: 0 };
    const result = await runTrial(stream, { nodes, network });
    const missing = measure(result, "missingPerNode");
    // Half of the nodes lacks each update; the youngest are still spreading on their own side.
    expect(missing[30]).toBeGreaterThan(14.9);
    expect(missing[30]).toBeLessThan(21);
    expect(missing[31]).toBeLessThan(0.8 * missing[30]!);
    expect(result.stopped).toBe("coverage");
    expect(result.rounds).toBeLessThan(45);
  });
});

describe("figures", () => {
  it("of delays of rarely compared databases are in the right bins", async () => {
    // Two nodes and one update, learned in the round of the first turn of either.
    const executor = await inlineExecutor("wasm", {
      protocol: "anti-entropy",
      nodes: 2,
      maxRounds: 400,
      parameters: { every: 300, direction: BOTH },
    });
    for (let seed = 1; seed <= 30; seed++) {
      const result = executor.runTrial(seed);
      const reported = last(result, "learnRounds100");
      expect(reported).toBeGreaterThanOrEqual(result.rounds);
      expect(reported).toBeLessThan(result.rounds < 16 ? result.rounds + 1 : result.rounds * 1.25);
    }
  });

  it("fit a million nodes with 64 slots, and ten million with 32", () => {
    const bytes = (nodes: number, slots: number): number =>
      planTrial(settingsOf({ protocol: "anti-entropy", nodes, parameters: { slots, k: 0 } }))
        .memoryBytes;
    expect(bytes(1e6, 64)).toBeLessThan(100e6);
    expect(bytes(1e7, 32)).toBeLessThan(2e9);
  });
});
