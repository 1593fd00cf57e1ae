/** Latencies and losses over TCP as whole ticks, and the selection of peers as words. */
import { describe, expect, it } from "vitest";
import { completeGraph, settingsOf } from "../../../../bench/inline-trial.js";
import { DELAY_TICKS_MAX } from "../../network/latency.js";
import type { Latency, Network, SelectionRule } from "../../network/network.js";
import { delayTables } from "./delays.js";
import { planSelection } from "./selection.js";
import { planResends, RESENDS_MAX } from "./tcp.js";

const clock = { kind: "event", tickMs: 2, periodTicks: 50, timer: "periodic" } as const;
const times = (...ms: number[]): Float64Array => Float64Array.from(ms);

/** "341 x 1, 2 x 5": the runs of equal values. */
function runsOf(table: Uint16Array): string {
  const runs: [number, number][] = [];
  for (const value of table) {
    if (runs.at(-1)?.[1] === value) runs.at(-1)![0]++;
    else runs.push([1, value]);
  }
  return runs.map((run) => run.join(" x ")).join(", ");
}

function tablesOf(latency: Latency, more: Partial<Network> = {}): unknown[] {
  const tables = delayTables({ ...completeGraph(2), latency, ...more }, clock);
  const { kind, constant, shortest, longest, table, inflation } = tables;
  return [kind, constant, `${shortest} to ${longest}`, runsOf(table), runsOf(inflation)];
}

describe("the delays of a network", () => {
  const places = new Int16Array(0);
  const distance = (delayMsByDot: Float64Array, inflation: Float64Array): Latency => {
    return { kind: "distance", places, delayMsByDot, inflation };
  };

  it.each<[string, Latency, unknown[]]>([
    ["rounds", { kind: "round" }, [0, 1, "1 to 1", "", ""]],
    ["no time", { kind: "constant", ms: 0 }, [0, 1, "1 to 1", "", ""]],
    ["a constant", { kind: "constant", ms: 7 }, [0, 4, "4 to 4", "", ""]],
    [
      "quantiles",
      { kind: "quantiles", quantilesMs: times(4, 9, 20) },
      [1, 1, "2 to 10", "341 x 2, 342 x 5, 341 x 10", ""],
    ],
    [
      "short quantiles",
      { kind: "quantiles", quantilesMs: times(0.1) },
      [1, 1, "1 to 1", "1024 x 1", ""],
    ],
    [
      "zones",
      { kind: "zones", withinMs: times(2, 4), acrossMs: times(80) },
      [4, 1, "1 to 40", "512 x 1, 512 x 2, 1024 x 40", ""],
    ],
    [
      "distances",
      distance(times(2000, 600), times(1.3, 2.01)),
      [3, 1, "390 to 2012", "1 x 1000, 1 x 300", "1 x 333, 1 x 515"],
    ],
    ["short distances", distance(times(1), times(0.5)), [3, 1, "1 to 1", "1 x 1", "1 x 128"]],
  ])("are ticks for %s", (_, latency, expected) => {
    expect(tablesOf(latency)).toEqual(expected);
  });

  it("are those of its edges, where the edges have some", () => {
    const links = { offsets: Uint32Array.of(0, 1, 2), targets: Uint32Array.of(1, 0) };
    const csr = { ...links, latencyMs: Float32Array.of(9, 6) };
    const topology = { kind: "graph", nodes: 2, csr } as const;
    expect(tablesOf({ kind: "edge" }, { topology })).toEqual([2, 1, "3 to 5", "1 x 5, 1 x 3", ""]);
    expect(() => tablesOf({ kind: "edge" })).toThrow(
      "needs a topology whose edges carry a latency",
    );
  });

  it("must fit into 16 bits", () => {
    const ms = 2 * DELAY_TICKS_MAX;
    expect(tablesOf({ kind: "constant", ms })[1]).toBe(DELAY_TICKS_MAX);
    expect(() => tablesOf({ kind: "constant", ms: ms + 2 })).toThrow(
      `exceeds ${DELAY_TICKS_MAX} ticks, got 2 for a delay of ${ms + 2} ms`,
    );
  });
});

it("sends a lost message over TCP again after 200 ms, and doubles the wait each time", () => {
  const resendsOf = (protocol: string, lossRatio: number, tickMs: number) => {
    const network = completeGraph(5, lossRatio);
    return planResends(settingsOf({ protocol, nodes: 5, network, clock: { ...clock, tickMs } }));
  };
  // With half of the messages lost each wait adds the same to the mean.
  expect(resendsOf("redis-cluster", 0.5, 3)).toEqual({
    first: 67,
    longest: 67 * (2 ** RESENDS_MAX - 1),
    mean: 33.5 * RESENDS_MAX,
  });
  expect([1, 1000].map((tickMs) => resendsOf("redis-cluster", 0.5, tickMs).first)).toEqual([
    200, 1,
  ]);
  const none = { first: 0, longest: 0, mean: 0 };
  expect([resendsOf("redis-cluster", 0, 1), resendsOf("push", 0.5, 1)]).toEqual([none, none]);
});

const ALL = 0xffffffff;
const table = new Uint32Array(0);

it.each<[string, SelectionRule, number, number[]]>([
  ["weights", { kind: "weighted", table }, 0, [1, ALL, 0, 0, 0, 0]],
  ["zones", { kind: "zones", outsideDc: 0.1, outsideRack: 1 }, 3, [2, 21, 0, 429_496_730, ALL, 0]],
  [
    "nearly all",
    { kind: "zones", outsideDc: 1 - 1e-12, outsideRack: 0 },
    1,
    [2, 7, 0, ALL - 1, 0, 0],
  ],
  ["the nearest", { kind: "nearest", candidates: 5 }, 2 ** 31, [3, ALL, 0, 0, 0, 5]],
  ["distance", { kind: "spatial", table, rowNodes: 9 }, 0, [4, ALL, 9, 0, 0, 0]],
])("has the words of a selection by %s", (_, rule, directedRounds, words) => {
  expect(Object.values(planSelection({ rule, directedRounds }, 7))).toEqual(words);
});
