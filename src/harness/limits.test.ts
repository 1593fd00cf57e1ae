/** Small functions of the gate, on both sides of their limits. */
import { describe, expect, it } from "vitest";
import { rowOf } from "../../test/gate/random-rows.js";
import { lineOf } from "../../test/outcomes.js";
import { fromSamples, type ForeignRun } from "../records/foreign/record.js";
import type { TimingRecord } from "../records/timing/record.js";
import { callsOfBlock, callsOfSides } from "./verdicts/block-size.js";
import { canaries } from "./tasks/timer/canaries.js";
import { collectionsIn } from "./tasks/timer/collections.js";
import { disturbedShares } from "./tasks/timer/cores.js";
import { diagnose, type Observed } from "./doctor/doctor.js";
import type { FigureReply } from "./tasks/timer/figure-messages.js";
import {
  figureCount,
  figureOfRow,
  figureRows,
  FIGURES,
  measureFigures,
  streamOf,
  withFigures,
} from "./measures/timing/figures.js";
import { compareForeign } from "./verdicts/foreign-verdicts.js";
import { overlapsOf } from "./measures/timing/order.js";
import { pastTimes, shardOf } from "./measures/timing/shards.js";
import { isSteady, kindOf } from "../shared/statistics/steady.js";
import { resultOf, statisticsOf } from "./tasks/suites/results.js";
import { ranShare } from "../shared/running-clock.js";

it("canaries do their whole work", async () => {
  let generated = 0n;
  for (let step = 4096n; step > 0n; step--)
    generated = BigInt.asIntN(32, generated * 1_664_525n + step);
  const digests = await Promise.all(
    canaries.map(async ({ prepare }) => (await prepare()).arms[0]!.digest()),
  );
  expect(digests).toEqual([generated, 2048, generated, 2 ** 20].map(String));
});

describe("a block", () => {
  it.each([
    [2e6, 1, 26],
    [1_999_999, 2, 14],
    [1e7 / 0.4, 1, 2],
    [1e-3, 2 ** 24, 50],
  ])("of calls of %d ns has %i calls after %i blocks", async (ns, calls, blocks) => {
    let count = 0;
    // Every second block is disturbed.
    const found = await callsOfBlock(() => Promise.resolve(ns * (1 + (count++ % 2))), false);
    expect([found, count]).toEqual([calls, blocks]);
  });

  it("has its own size on each side from a factor of 4 on", () => {
    expect(callsOfSides({ base: 8, head: 31 })).toEqual({ base: 31, head: 31 });
    expect(callsOfSides({ base: 32, head: 8 })).toEqual({ base: 32, head: 8 });
  });

  it("does not overlap an adjacent block, and excludes waiting time", () => {
    const blocks = [0, 5, 9].map((from) => ({
      ns: 1,
      waited: 0,
      from: `${from}`,
      to: `${from + 5}`,
    }));
    expect([overlapsOf(blocks.slice(0, 2)), overlapsOf(blocks.slice(1))]).toEqual([0, 1]);
    expect(collectionsIn([{ from: 0, to: 2 }], [{ from: 2, to: 3, isMajor: true }])).toEqual({
      ms: 0,
      majorBlocks: [],
    });
    const shares = [2e6, 5e6].map((waitedNs) =>
      ranShare({ ms: 3, waitedNs: 1e6 }, { ms: 7, waitedNs }),
    );
    expect(shares).toEqual([0.75, 1]);
  });
});

it("a warm-up is steady within 0.5 % and flat within 2 %", () => {
  const levels = (change: number): number[] => [
    ...Array<number>(7).fill(1),
    2,
    ...Array<number>(5).fill(1 + change),
    0.9,
    0.9,
    0.9,
  ];
  expect([0.004, 0.006].map((change) => isSteady([9, ...levels(change)]))).toEqual([true, false]);
  expect(isSteady(Array.from({ length: 16 }, (_, at) => 1 + at / 1e5))).toBe(false);
  const ends = [0.97, 0.99, 1.019, 1.021].map((last) =>
    kindOf([1, 9, 1, 9, 9, 9, 9, ...Array<number>(5).fill(last)]),
  );
  expect(ends).toEqual(["warm-up", "flat", "flat", "slowdown"]);
});

it("counters of the machine that are unknown or run backwards give no share", () => {
  const before = { stealJiffies: 5, allJiffies: 100, throttledMs: 9 };
  const after = [
    { stealJiffies: 4, allJiffies: 101, throttledMs: 8 },
    { ...before, throttledMs: null },
  ];
  expect(after.map((each) => disturbedShares(before, each, 10))).toEqual([
    { steal: 0, throttled: 0 },
    { steal: null, throttled: null },
  ]);
  const unknown = { stealJiffies: null, allJiffies: 0, throttledMs: null };
  expect(disturbedShares(unknown, before, 10)).toEqual({ steal: null, throttled: null });
});

it("the doctor accepts each value at its limit, and nothing beyond", () => {
  const at = (beyond: number) =>
    ({
      machine: {
        governor: "performance",
        boost: null,
        smt: null,
        load: 0.5 + beyond,
        container: null,
      },
      cores: 2,
      freeCores: 1.5 - beyond,
      quotaCores: null,
      throttledMs: beyond,
      steal: 0.01 + beyond,
      onBattery: false,
      clock: { stepNs: 2000 + beyond, costNs: 10_000 },
      flags: [],
      pins: true,
      memory: { availableShare: 0.1, pressure: 1 + beyond },
      node: "1",
    }) as unknown as Observed;
  const named = (seen: Observed): string =>
    diagnose(seen)
      .flatMap(({ name, level, advice }) =>
        level === "ok" && advice === "" ? [] : `${name} ${level} ${advice !== ""}`,
      )
      .join();
  expect(named(at(0))).toBe("");
  expect(named(at(0.001))).toBe(
    "cores warn true,load warn true,throttled bad true,steal bad true,memory bad true,clock bad true",
  );
  expect(named({ ...at(0), clock: { stepNs: 1, costNs: 10_001 } })).toBe("clock bad true");
});

describe("figures", () => {
  const context = { calls: 64, callNs: 1000 };

  it("are means of two turns, with at least 32 KiB a block and 20 messages above a percentile", () => {
    const usage = (...values: number[]) =>
      values.map((value) => ({ usage: { cpuNs: value, heapBytes: 10 * value } }));
    expect(
      [usage(100, 300), usage(0, 0)].map((replies) => FIGURES.usage.values(replies, context)),
    ).toEqual([
      [200, 2000],
      [null, 512],
    ]);
    const tails = (messages: number, p50 = 1) =>
      FIGURES.tails.values([{}, { latencies: { messages, p50, p90: 2, p99: 3 } }], context).join();
    expect([39, 40, 199, 200, 1999, 2000].map((messages) => tails(messages))).toEqual([
      ",,",
      "1,,",
      "1,,",
      "1,2,",
      "1,2,",
      "1,2,3",
    ]);
    expect([
      tails(2000, 0),
      streamOf(10).messages,
      streamOf(3e6).messages,
      streamOf(3e4).messages,
    ]).toEqual([",2,3", 1e6, 166, 1666]);
  });

  it("are requested in a random order, and left out if one side has no value", async () => {
    let order = "";
    const ask = (letter: string, reply: FigureReply) => () =>
      Promise.resolve(((order += letter), reply));
    const times = (size: number, digest: string) => ({
      growth: [size, 8].map((each) => ({
        size: each,
        ns: each,
        digest: each === 8 ? "d" : digest,
      })),
    });
    const uneven = { base: ask("A", times(1, "d")), head: ask("B", times(2, "e")) };
    expect(lineOf(await measureFigures(["growth"], uneven, context, () => 0.49))).toBe(
      "{growth: {base: 2, head: 2}}",
    );
    expect(
      await measureFigures(
        ["growth"],
        { ...uneven, head: ask("B", { growth: null }) },
        context,
        () => 0.5,
      ),
    ).toEqual({});
    expect(order).toBe("ABBABAAB");
  });

  it("have rows with floors and names of their own", () => {
    const rows = figureRows(rowOf("a b", 0), ["usage", "growth"], (_, least) => least);
    expect(lineOf(rows.map(({ verdict }) => verdict.floor))).toBe("[0.02, 0.01, 0.0352649238]");
    const failed = withFigures(
      rows,
      { ...rowOf("a b", 1), status: "failed", note: "it ended" },
      {},
    );
    expect(failed[0]).toMatchObject({ status: "failed", note: "it ended", rounds: [] });
    expect(
      withFigures(rows, rowOf("a b", 1), { cpu: { base: 2, head: 3 } })[0]!.rounds,
    ).toMatchObject([{ costMs: 0, quads: [{ ns: [2, 3, 3, 2] }] }]);
    expect(figureCount(["usage", "tails"])).toBe(5);
    expect(["a b heap", "a p99", " cpu", "cpu", "a wall"].map(figureOfRow)).toEqual([
      { id: "a b", also: "usage" },
      { id: "a", also: "tails" },
      null,
      null,
      null,
    ]);
  });
});

it("times of other tools are read against the floor", () => {
  const run = (...times: number[]) =>
    ({ benches: times.map((ns, id) => fromSamples(`${id}`, [ns, ns])) }) as ForeignRun;
  const readings = compareForeign(run(4, 4, 4, 4, 4, 4, 4), run(8.1, 8, 7.9, 2.1, 2, 1.9), 1).map(
    ({ reading }) => reading,
  );
  expect(readings).toEqual([
    "slower",
    "undecided",
    "within",
    "within",
    "undecided",
    "faster",
    "only base",
  ]);
});

it("shards take the longest benchmark first, and assume the mean time for unknown ones", () => {
  const past = new Map(Object.entries({ a: 9, b: 5, c: 3, d: 1 }));
  const shards = (names: string, times: Map<string, number>, count: number): string[] =>
    Array.from({ length: count }, (_, at) =>
      [...shardOf([...names], times, { index: at + 1, count })].join(""),
    );
  expect(shards("abcdx", past, 2)).toEqual(["ac", "bxd"]);
  // Equal times are ordered by SHA-256: d, c, b, a.
  expect(shards("abcd", new Map(), 2)).toEqual(["db", "ca"]);
  expect(shards("ab", new Map(Object.entries({ a: 0, b: 0 })), 2)).toEqual(["b", "a"]);
  const rows = ["a/b/ts", "a/b/wasm", "plain"].map((id) => ({
    ...rowOf(id, 0),
    rounds: [{ costMs: 2 }, { costMs: 3 }],
  }));
  expect([...pastTimes([{ rows } as unknown as TimingRecord])].join(" ")).toBe("a/b,10 ,5");
});

it("a result for vitest has rates, a period and a total", () => {
  const shown = ({ latency, throughput, period, totalTime }: ReturnType<typeof resultOf>) => [
    latency.mean,
    throughput.mean,
    period,
    totalTime,
  ];
  expect([resultOf("a", [2, 8]), resultOf("a", [2, 8], 4)].map(shown)).toEqual([
    [5, 312.5, 5, 10],
    [4, 250, 4, 10],
  ]);
  expect(statisticsOf([3])).toMatchObject({ variance: 0, critical: 0, df: 0 });
});
