/** An environment in ticks: its plan, its memory, and the state of outages and partitions at each tick. */
import { describe, expect, it } from "vitest";
import { completeGraph, settingsOf } from "../../../../bench/inline-trial.js";
import type { Churn, Environment, Outage } from "../../network/network.js";
import { SESSION_ENTRIES, weibullTables } from "../../network/sessions.js";
import type { TrialSettings } from "../../scenario/scenario.js";
import { fieldWidths } from "./environment-memory.js";
import {
  cutAt,
  environmentFields,
  forgettingAt,
  isCalm,
  lossFields,
  noticedAt,
  outagesAt,
  pausedUntil,
  pauseTicksMax,
  impairingOutages,
  planEnvironment,
  waitTicksMax,
  type EnvironmentPlan,
} from "./environment.js";
import { NEVER, ticksOf } from "./planned-faults.js";
import { prepareTrial } from "../plan/prepare.js";

const NODES = 10;
const clock = { kind: "event", tickMs: 2, periodTicks: 50, timer: "periodic" } as const;
const first = { kind: "range", first: 0, end: 1 } as const;

function settingsWith(given: Partial<Environment>, protocol = "push"): TrialSettings {
  const environment = { duplicateRatio: 0, partitions: [], outages: [], ...given };
  const network = { ...completeGraph(NODES), environment };
  const parameters = protocol === "push" ? {} : { subjects: 2 };
  return settingsOf({ protocol, parameters, nodes: NODES, network, clock, observe: true });
}
const planOf = (given: Partial<Environment>): EnvironmentPlan =>
  planEnvironment(settingsWith(given));

type Ticks = Partial<Record<"until" | "every" | "notice", number>> & { from: number };

function outage({ from, until, every, notice }: Ticks, more: Partial<Outage> = {}): Outage {
  const span = (ticks?: number) => (ticks === undefined ? null : { ms: 2 * ticks });
  const times = { from: span(from)!, until: span(until), every: span(every), notice: span(notice) };
  return { ...times, effect: "crash", nodes: first, stateLost: false, ...more };
}
const pause = (ticks: Ticks): Outage => outage(ticks, { effect: "pause" });
const links = (uplinkKbps: number, downlinkKbps: number, queueMs = 1001) => ({
  bandwidth: { uplinkKbps, downlinkKbps, queueMs },
});

const sessions = (down: number | null): Churn => {
  const means = { up: { rounds: 6 }, down: down === null ? null : { rounds: down } };
  return { kind: "sessions", ...means, shape: 0.7, stateLost: true };
};
const trace = (lengthMs: number): Churn => {
  const changes = { offsets: Uint32Array.of(0, 2, 3), timesMs: Float64Array.of(0, 1.8e6, 9e5) };
  return { kind: "trace", ...changes, lengthMs, hour: { ms: 1002 }, stateLost: false };
};

describe("the plan of an environment", () => {
  it("is empty without one", () => {
    const plan = planEnvironment(settingsOf({ protocol: "push", nodes: NODES }));
    expect(plan).toEqual({
      mortal: false,
      duplicateBelow: 0,
      partitions: [],
      outages: [],
      tracked: 0,
      churn: 0,
      churnForgets: false,
      upBelow: 2 ** 32 - 1,
      traceHosts: 0,
      traceTicks: 0,
      uplink: 0,
      downlink: 0,
      waitTicks: 0,
    });
    expect([isCalm(plan), waitTicksMax(plan)]).toEqual([true, 0]);
  });

  it.each<[string, Partial<Environment>, Partial<EnvironmentPlan>, string]>([
    ["duplicates", { duplicateRatio: 0.1 }, { duplicateBelow: 429_496_730 }, "lostAt 10"],
    [
      "a partition",
      { partitions: [{ from: { ms: 5 }, until: null, first: 2, end: 6 }] },
      { mortal: false, partitions: [{ from: 3, until: NEVER, first: 2, end: 6 }] },
      "lostAt 10",
    ],
    [
      "an outage",
      { outages: [outage({ from: 1, until: 2 })] },
      { mortal: true, churn: 0 },
      "fieldWidths 32, outageHits 10, lostAt 10, changes 80",
    ],
    [
      "sessions",
      { churn: sessions(3) },
      { mortal: true, churn: 1, churnForgets: true, upBelow: 2_863_311_531, traceTicks: 0 },
      `fieldWidths 32, lives 10, sessions ${4 * SESSION_ENTRIES}, pastLives 10, lostAt 10, changes 80`,
    ],
    [
      "a trace",
      { churn: trace(5.4e6) },
      { churn: 2, churnForgets: false, upBelow: 2 ** 32 - 1, traceHosts: 2, traceTicks: 752 },
      "fieldWidths 32, lives 10, traceOffsets 3, traceTicks 3, pastLives 10, lostAt 10, changes 80",
    ],
    [
      "uplinks",
      links(4, 0),
      { uplink: 1, downlink: 0, waitTicks: 501 },
      "bandwidth 4, uplinks 10, lostAt 10",
    ],
    ["downlinks", links(0, 4), { uplink: 0, downlink: 1 }, "bandwidth 4, downlinks 10, lostAt 10"],
    [
      "both links",
      links(12, 12),
      { uplink: 3, downlink: 3 },
      "bandwidth 4, uplinks 10, downlinks 10, lostAt 10",
    ],
  ])("has numbers and fields for %s", (_, given, expected, names) => {
    const settings = settingsWith(given);
    const plan = planEnvironment(settings);
    expect(plan).toMatchObject(expected);
    expect(isCalm(plan)).toBe(false);
    const own = environmentFields(plan, settings.network, {
      nodes: NODES,
      shards: 2,
      halfLinks: 0,
    });
    const fields = [...own, ...lossFields(settings)];
    expect(fields.map(({ name, count }) => `${name} ${count}`).join(", ")).toBe(names);
    expect(lossFields({ ...settings, observe: false })).toEqual([]);
  });

  it("keeps the first links and the tracked nodes where nodes can be down", () => {
    const namesOf = (given: Partial<Environment>): string => {
      const settings = settingsWith(given, "swim-basic");
      const place = { nodes: NODES, shards: 2, halfLinks: 1 };
      const fields = environmentFields(planEnvironment(settings), settings.network, place);
      return fields.map(({ name, count }) => `${name} ${count}`).join(", ");
    };
    expect(namesOf({ duplicateRatio: 0.1 })).toBe("");
    expect(namesOf({ outages: [outage({ from: 1 }, { tracked: true })] })).toBe(
      "fieldWidths 32, firstLinks 2, relinkedNodes 10, outageHits 10, tracked 2, trackedWeights 8, represented 2",
    );
  });

  it("has a last outage without nodes for programs that may end", () => {
    const settings = settingsWith({
      outages: [outage({ from: 3, until: 5, every: 7, notice: 2 })],
    });
    const protocol = { ...settings.protocol, mayEnd: true };
    const same = { effect: "crash", stateLost: false, tracked: false };
    expect(planEnvironment({ ...settings, protocol }).outages).toEqual([
      { ...same, from: 3, until: 5, every: 7, notice: 2, nodes: first },
      { ...same, from: 0, until: NEVER, every: 0, notice: 0, nodes: { ...first, end: 0 } },
    ]);
  });

  it("keeps times and chances within their words", () => {
    expect([ticksOf({ rounds: 1.5 }, clock), ticksOf({ ms: 1e12 }, clock)]).toEqual([
      75,
      2 ** 31 - 1,
    ]);
    expect([1, 1e15].map((ms) => planOf({ churn: trace(ms) }).traceTicks)).toEqual([1, NEVER]);
    const chances = [null, 1e-12].map((down) => planOf({ churn: sessions(down) }).upBelow);
    expect(chances).toEqual([2 ** 32 - 1, 2 ** 32 - 1]);
  });

  it("adds each queue and the longest pause to a delay", () => {
    const waits = [links(4, 0), links(0, 4), links(4, 4)].map((each) => waitTicksMax(planOf(each)));
    expect(waits).toEqual([501, 501, 1002]);
    const pauses = [pause({ from: 5, until: 35 }), pause({ from: 1, until: 9 })];
    const outages = [...pauses, outage({ from: 0, until: 99 })];
    expect(waitTicksMax(planOf({ ...links(4, 0), outages }))).toBe(531);
    expect(pauseTicksMax(planOf({ outages: [pause({ from: 1 })] }))).toBe(8192);
  });

  it("refuses a queue that is shorter than one message", () => {
    // A message has 308 bytes, and 8 kbit/s are 2 bytes in a tick.
    expect(() => planOf(links(8, 8, 308))).not.toThrow();
    expect(() => planOf(links(8, 0, 306))).toThrow(
      "environment.queueMs must be at least 308 ms, the time to transmit one message of 308 bytes on the uplink, got 306",
    );
    expect(() => planOf(links(80, 8, 306))).toThrow("on the downlink");
  });
});

describe("ticks 0 to 19", () => {
  /** A digit for each tick. */
  const byTick = (at: (tick: number) => number): string =>
    Array.from({ length: 20 }, (_, tick) => at(tick).toString(36)).join("");

  it("have outages that last, are announced, and take the state of nodes", () => {
    const plan = planOf({
      outages: [
        outage({ from: 9, until: 11, every: 6, notice: 2 }, { stateLost: true }),
        outage({ from: 2, until: 5, notice: 1 }, { stateLost: true }),
        outage({ from: 18 }),
      ],
    });
    expect(byTick((tick) => outagesAt(plan, "crash", tick))).toBe("00222000011000011044");
    expect(byTick((tick) => noticedAt(plan, tick))).toBe("02000001100001100001");
    expect(byTick((tick) => forgettingAt(plan, tick))).toBe("00200000010000010000");
    expect(byTick((tick) => outagesAt(plan, "pause", tick))).toBe("0".repeat(20));
  });

  it("have an outage that begins anew in each tick", () => {
    const again = outage({ from: 17, until: 18, every: 1, notice: 3 }, { stateLost: true });
    const plan = planOf({ outages: [again] });
    expect(byTick((tick) => outagesAt(plan, "crash", tick))).toBe("00000000000000000111");
    expect(byTick((tick) => noticedAt(plan, tick))).toBe("00000000000000111000");
    expect(byTick((tick) => forgettingAt(plan, tick))).toBe("00000000000000000111");
  });

  it("have pauses, of which the first to end counts", () => {
    const pauses = [pause({ from: 1, until: 7 }), pause({ from: 3, until: 5, every: 10 })];
    const plan = planOf({ outages: [outage({ from: 0, until: 2 }), ...pauses] });
    expect(impairingOutages(plan)).toBe(0b110);
    expect(byTick((tick) => outagesAt(plan, "pause", tick))).toBe("02266220000004400000");
    expect(byTick((tick) => pausedUntil(plan, tick))).toBe("0775577000000ff00000");
  });

  it("have partitions", () => {
    const cut = (from: number, until: number, end: number) => {
      return { from: { ms: 2 * from }, until: { ms: 2 * until }, first: 1, end };
    };
    const plan = planOf({ partitions: [cut(2, 5, 4), cut(5, 7, 8)] });
    expect(byTick((tick) => cutAt(plan, tick)[0])).toBe("00111110000000000000");
    expect(byTick((tick) => cutAt(plan, tick)[1])).toBe("00444880000000000000");
  });
});

describe("the memory of an environment", () => {
  function written(given: Partial<Environment>, name: string): number[] {
    const { plan, memory } = prepareTrial(settingsWith(given));
    const { at, count, type } = plan.fields[name]!;
    return [...new (type === "f64" ? Float64Array : Uint32Array)(memory.buffer, at, count)];
  }
  const { whole, rest } = weibullTables(0.7);
  const scaled = (table: Float64Array, mean: number): number[] => [...table].map((x) => x * mean);

  it("has the lengths of sessions in ticks: down, up, rest of down, rest of up", () => {
    const tables = [scaled(whole, 150), scaled(whole, 300), scaled(rest, 150), scaled(rest, 300)];
    expect(written({ churn: sessions(3) }, "sessions")).toEqual(tables.flat());
    const never = new Array<number>(SESSION_ENTRIES).fill(NEVER);
    const up = scaled(whole, 300);
    expect(written({ churn: sessions(null) }, "sessions")).toEqual([never, up, never, up].flat());
  });

  it("has a trace in ticks, and the rates of links", () => {
    expect(written({ churn: trace(5.4e6) }, "traceOffsets")).toEqual([0, 2, 3]);
    expect(written({ churn: trace(5.4e6) }, "traceTicks")).toEqual([0, 251, 125]);
    expect(written(links(4, 12), "bandwidth")).toEqual([1, 3, 501, 0]);
  });

  it("has the bits that a node forgets in each field", () => {
    const settings = settingsWith({ churn: sessions(3) });
    const types = ["bits", "u8", "i16", "u16", "u32", "f64"] as const;
    const own = { name: "own", type: "u8", count: NODES, meaning: "" } as const;
    const fields = () => [
      ...types.map((type) => ({ ...own, name: type, type, count: 3 * NODES })),
      { ...own, name: "odd", count: NODES + 1 },
      { ...own, name: "durable", durable: true },
      { ...own, name: "shared", shared: true },
    ];
    const { plan } = prepareTrial({ ...settings, protocol: { ...settings.protocol, fields } });
    expect(fieldWidths(plan)).toEqual([3, 24, 48, 48, 96, 192, 0, 0, 0]);
  });
});
