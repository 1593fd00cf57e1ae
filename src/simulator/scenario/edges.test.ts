/** Rules that need more than one setting, each on both sides of its limit: clocks, ticks, lengths, parameters, notes. */
import { describe, expect, it } from "vitest";
import { completeGraph } from "../../../bench/inline-trial.js";
import { orRefusal } from "../../../test/made-up.js";
import { findProtocol } from "../../protocols/registry.js";
import { DELAY_TICKS_MAX } from "../network/latency.js";
import type { Latency, Network } from "../network/network.js";
import { ranParameters } from "./clock.js";
import { stopRuleOf } from "./length.js";
import type { SettingsLayer } from "./layer.js";
import { resolveScenario, resolveVariants, sizedTitle } from "./resolve.js";
import type { Scenario } from "./scenario.js";
import { tickCaution, withFineTick } from "./tick.js";

type Settings = SettingsLayer["settings"];

const layerOf = (settings: Settings, prefix = ""): SettingsLayer => {
  return {
    settings: { protocol: "push", nodes: 50, ...settings },
    label: (field) => prefix + field,
  };
};
const built = (settings: Settings): Promise<Scenario> =>
  resolveScenario([layerOf(settings)]).build();
/** Returns the notes of a scenario, or its error message. */
const messageOf = (settings: Settings, prefix = ""): string =>
  orRefusal(() => resolveScenario([layerOf(settings, prefix)]).notes.join("\n"));

it("a file for an event clock keeps its period, and still runs in rounds", () => {
  const file = layerOf({ clock: { kind: "event", periodMs: 5 } });
  expect(() => resolveScenario([file, layerOf({ clock: { kind: "round" } }, "--")])).not.toThrow();
  const sweep = layerOf({ clock: { kind: ["round", "event"], periodMs: 5 } });
  expect(resolveVariants([sweep]).variants).toHaveLength(2);
});

const event = (clock: Settings["clock"]): Settings => ({ clock: { kind: "event", ...clock } });
const serf = (periodMs: number): Settings => ({ protocol: "serf-event", clock: { periodMs } });
const linked = (network: Settings["network"]): Settings => ({ protocol: "gossipsub", network });

it.each<[string, Settings, string]>([
  ["a period of one tick", event({ tickMs: 4, periodMs: 4 }), ""],
  ["a period that is nearly whole", event({ tickMs: 0.1, periodMs: 0.3 }), ""],
  [
    "a period between ticks",
    event({ tickMs: 4, periodMs: 1_000_001 }),
    "clock.periodMs must be a multiple of the tick length (4 ms), got 1000001",
  ],
  [
    "rounds with a latency",
    { clock: { kind: "round" }, network: { latency: "constant", latencyMs: 5 } },
    'clock.kind must be "event" when latency is constant, got "round"',
  ],
  [
    "a period on a round clock",
    { clock: { periodMs: 5 } },
    "clock.periodMs needs an event clock (--clock event, or a latency)",
  ],
  ["the period of a model", serf(200), ""],
  [
    "another period",
    serf(100),
    "clock.periodMs 100 scales all times of serf-event: its gossipInterval of 200 ms becomes 100 ms",
  ],
  [
    "another period without a parameter",
    { protocol: "redis-cluster", clock: { periodMs: 500 } },
    "clock.periodMs 500 scales all times of redis-cluster: its period of 1000 ms becomes 500 ms",
  ],
  [
    "another period of a model in ms",
    { protocol: "gossipsub", clock: { periodMs: 500 } },
    "clock.periodMs 500 replaces heartbeat 1000 of gossipsub",
  ],
  ["a period that is no parameter", { protocol: "eth-tx-sqrt", clock: { periodMs: 500 } }, ""],
  [
    "a crash without a unit",
    { ...event({ periodMs: 70 }), crash: ["1@5", "2@5s"] },
    "crash 1@5: times without a unit are in periods of 70 ms",
  ],
  [
    "the crash of a group",
    { protocol: "swim-basic", nodes: 257, crash: ["1@5s", "10%@5s"] },
    '64 nodes are tracked (the "subjects" parameter), and up to half of them crash',
  ],
  [
    "a group and subjects",
    { protocol: "swim-basic", crash: ["dc:1@5s"], parameters: { subjects: 3 } },
    "",
  ],
  ["a group without subjects", { crash: ["10%@5"] }, ""],
  ["a choice by name", { protocol: "redis-cluster", parameters: { trustPongs: "off" } }, ""],
  [
    "a choice by number",
    { protocol: "redis-cluster", parameters: { trustPongs: 0, replicas: 1 } },
    "parameters.trustPongs 0 selects off",
  ],
  ["all other nodes as peers", { parameters: { fanout: 49 } }, ""],
  [
    "more peers than nodes",
    { parameters: { fanout: 50 } },
    "parameters.fanout must be a whole number from 1 to 49 with 50 nodes, got 50",
  ],
  ["the last seeds", { seed: 2 ** 32 - 3, trials: 3 }, ""],
  [
    "views of a model with links",
    linked({ topology: "cyclon" }),
    "gossipsub needs fixed links, so the cyclon views are frozen",
  ],
  [
    "a model over links without links",
    linked({ topology: "complete" }),
    'network.topology must be a topology with explicit links for gossipsub, such as k-out, got "complete"',
  ],
  ["frozen views", linked({ topology: "cyclon", frozen: true }), ""],
  ["views that never change", linked({ topology: "scamp" }), ""],
  [
    "views that change",
    linked({ topology: "cyclon", frozen: false }),
    "network.frozen must be true for gossipsub, which needs fixed links",
  ],
  [
    "a selection without effect",
    linked({ selection: "degree" }),
    'network.selection has no effect on gossipsub, got "degree"',
  ],
  ["a list", { nodes: [5, 6] }, "nodes must have one value here, got a list"],
])("gives the expected notes or error for %s", (_, settings, expected) => {
  expect(messageOf(settings)).toBe(expected);
});

describe("a scenario", () => {
  it("refuses seeds beyond 32 bits, unknown answers, and flags without effect", () => {
    expect(messageOf({ seed: 2 ** 32 - 2, trials: 3 })).toMatch(/^seed must be .* to 4294967293/);
    expect(messageOf({ answer: ["allKnow", "nothing"] })).toMatch(/^answer must be .*"nothing"/);
    expect(messageOf({ protocol: "gossipsub", clock: { kind: "round" } })).toMatch(
      /^clock.kind must be/,
    );
    expect(messageOf({ clock: { periodMs: 5 } }, "--")).toMatch(
      /^--clock.periodMs needs an event clock/,
    );
    expect(messageOf(serf(100), "--")).toMatch(/--set gossipInterval=100$/);
  });

  it("announces an overlay from 200,000 nodes on", () => {
    const preparing = (nodes: number, topology: "cyclon" | "ring") =>
      resolveScenario([layerOf({ nodes, network: { topology } })]).preparing;
    expect([preparing(199_999, "cyclon"), preparing(2e5, "ring")]).toEqual([undefined, undefined]);
    expect(preparing(2e5, "cyclon")).toBe("200,000 nodes build their cyclon overlay first");
  });

  it("is traced up to four million nodes", async () => {
    const all = await Promise.all([4e6, 4e6 + 1].map((nodes) => built({ nodes })));
    expect(all.map(({ observe }) => observe)).toEqual([true, false]);
  });

  it("names the invalid crash when a file has outages before it", async () => {
    const environment = { outages: [{ from: 1, first: 1 }] };
    await expect(built({ environment, crash: ["2@1", "99@1"] })).rejects.toThrow(
      /^crash 99@1: first must/,
    );
    const wrong = { outages: [{ from: 1, first: 99 }] };
    await expect(built({ environment: wrong, crash: ["2@1"] })).rejects.toThrow(
      /^environment.outages\[0\].first must/,
    );
    await expect(built({ environment: { awakeShare: 0.5 }, crash: ["2@1"] })).rejects.toThrow(
      /^environment.awakeShare must be below/,
    );
  });

  it("has a variant for each preset and value, and sizes in its title", () => {
    const { ranges, variants } = resolveVariants([
      layerOf({ preset: ["lan-dc", "blockchain"], nodes: [5, 6] }),
    ]);
    expect(ranges.map(({ field }) => field)).toEqual(["preset", "nodes"]);
    expect(variants.map(({ values }) => values.join()).join(" ")).toBe(
      "lan-dc,5 lan-dc,6 blockchain,5 blockchain,6",
    );
    expect([sizedTitle("{nodes}", [30, 5000, 7]), sizedTitle("{nodes}", [7, 7])]).toEqual([
      "7 to 5,000",
      "7",
    ]);
  });

  it("reports times and rates as another period has scaled them", async () => {
    const scenario = await built(serf(100));
    const spec = scenario.protocol.parameters["gossipInterval"]!;
    const specs = {
      gossipInterval: spec,
      rate: { ...spec, unit: "bytes/s" },
      count: { ...spec, unit: "" },
    };
    const protocol = { ...scenario.protocol, parameters: specs };
    const parameters = { gossipInterval: 200, rate: 6, count: 7 };
    expect(ranParameters({ ...scenario, protocol, parameters })).toEqual({
      gossipInterval: 100,
      rate: 12,
      count: 7,
    });
  });

  it("lasts as long as its model needs after the last event", () => {
    const clock = { kind: "event", tickMs: 2, periodTicks: 50, timer: "periodic" } as const;
    const lengthAt = (length: number, until?: number): number => {
      const cut = {
        from: { rounds: 4 },
        until: until === undefined ? null : { ms: until },
        first: 0,
        end: 1,
      };
      const environment = { duplicateRatio: 0, outages: [], partitions: until === 0 ? [] : [cut] };
      const protocol = { ...findProtocol("push")!, length: () => length };
      const network = { ...completeGraph(5), environment };
      return stopRuleOf({ protocol, parameters: {}, nodes: 5, clock, network }).maxRounds;
    };
    const lengths = [lengthAt(0, 0), lengthAt(5000, 0), lengthAt(10), lengthAt(10, 720)];
    expect(lengths).toEqual([1, 5000, 14, 18]);
    expect(lengthAt(10, 1e15)).toBe(lengthAt(10, 1e16));
  });
});

describe("the tick", () => {
  const push = findProtocol("push")!;
  const clockOf = (periodTicks: number, tickMs = 1): Scenario["clock"] => {
    return { kind: "event", tickMs, periodTicks, timer: "periodic" };
  };
  const sampled = (...ms: number[]): Latency => ({
    kind: "quantiles",
    quantilesMs: Float64Array.from(ms),
  });
  /** `count` latencies of `ms`, and 5 ms for the rest of 20. */
  const some = (count: number, ms: number): Latency =>
    sampled(...Array.from({ length: 20 }, (_, index) => (index < count ? ms : 5)));
  const tickOf = (latency: Latency, clock = clockOf(1000), more: Partial<Network> = {}) =>
    orRefusal(
      () => withFineTick(clock, push, { ...completeGraph(2), latency, ...more }, String).tickMs,
    );

  it.each([1, 0.5, 0.2, 0.1, 0.05, 0.02, 0.01, 0.005, 0.002, 0.001])("may be %d ms", (ms) => {
    expect([tickOf({ kind: "constant", ms }), tickOf(sampled(ms))]).toEqual([ms, ms]);
  });

  it.each<[string, Latency, number]>([
    ["is within 1 % of a constant latency", { kind: "constant", ms: 10.09 }, 1],
    ["is shorter beyond 1 %", { kind: "constant", ms: 10.2 }, 0.2],
    ["may be longer than a tenth of the latencies", some(2, 0.3), 1],
    ["is shorter than more than a tenth", some(3, 0.3), 0.2],
    ["ignores links that take no time", some(9, 0), 1],
    ["is the shortest that the longest latency allows", sampled(0.01, DELAY_TICKS_MAX / 2), 0.5],
    ["is the longest where no tick is long enough", sampled(0.01, DELAY_TICKS_MAX + 1), 1],
    [
      "follows the nearer zone",
      { kind: "zones", withinMs: Float64Array.of(0.6), acrossMs: Float64Array.of(9) },
      0.5,
    ],
  ])("%s", (_, latency, expected) => {
    expect(tickOf(latency)).toBe(expected);
  });

  it("divides the period, and follows the latencies of edges", () => {
    expect([tickOf(sampled(5), clockOf(1)), tickOf(sampled(5), clockOf(7, 0.2))]).toEqual([1, 0.2]);
    expect(tickOf({ kind: "constant", ms: 0 })).toMatch(
      /^network.latencyMs must be at least 0.001 ms/,
    );
    const links = { offsets: Uint32Array.of(0, 1, 2), targets: Uint32Array.of(1, 0) };
    const topology = {
      kind: "graph",
      nodes: 2,
      csr: { ...links, latencyMs: Float32Array.of(0.02, 3) },
    } as const;
    expect(tickOf({ kind: "edge" }, clockOf(9), { topology })).toBe(0.02);
    expect(tickOf({ kind: "round" }, clockOf(9), { topology })).toBe(1);
  });

  it("gives a warning when more than a tenth of the latencies are shorter", () => {
    const cautionOf = (latency: Latency) =>
      tickCaution({ clock: clockOf(9), network: { ...completeGraph(2), latency } });
    expect([cautionOf(some(2, 0)), cautionOf(sampled())]).toEqual([undefined, undefined]);
    expect(cautionOf(sampled(0, 0.5, 1))).toBe(
      "67 % of the latencies are shorter than the tick of 1 ms and are rounded up",
    );
  });
});
