/** Environments: what is refused and with which message; laws of session lengths; traces. */
import { mkdtempSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { readChurnTrace } from "./churn-trace.js";
import { parseDuration } from "./duration.js";
import { buildEnvironment, type EnvironmentSpec } from "./environment.js";
import { SESSION_ENTRIES, weibullTables } from "./sessions.js";

const place = { nodes: 1000, zones: { dcs: 4, racks: 5 }, clock: "event" } as const;
const build = (spec: EnvironmentSpec, clock: "round" | "event" = "event") =>
  buildEnvironment(spec, { ...place, clock });

/** Mean of a table: entry 32 z + s is exceeded by a share 2^-z (1 - s / 64). */
function meanOf(table: Float64Array): number {
  let sum = 0;
  for (let entry = 0; entry < SESSION_ENTRIES - 1; entry++) {
    const share = 2 ** -Math.floor(entry / 32) / 64;
    sum += (share * (table[entry]! + table[entry + 1]!)) / 2;
  }
  return sum;
}

it("a time may be 10^12 ms, and no longer", () => {
  expect(parseDuration("from", "1e12 ms", "event")).toEqual({ ms: 1e12 });
  expect(() => parseDuration("from", "1.001e12 ms", "event")).toThrow("from must be a number");
});

describe("an environment", () => {
  it("turns shares and data centres into ranges of ids", () => {
    const { environment } = build({
      partitions: [
        { from: 1, until: 5, share: 0.3 },
        { from: "2 s", dc: 3 },
      ],
      outages: [{ from: 0, dc: 1, state: "lost" }],
    });
    expect(environment.partitions).toEqual([
      { from: { rounds: 1 }, until: { rounds: 5 }, first: 0, end: 300 },
      { from: { ms: 2000 }, until: null, first: 750, end: 1000 },
    ]);
    expect(environment.outages[0]).toMatchObject({
      stateLost: true,
      nodes: { kind: "range", first: 250, end: 500 },
    });
  });

  it("finds a node by its name in the network's file", () => {
    const crash = (first: string | number, names?: Uint32Array | readonly string[]) =>
      buildEnvironment({ outages: [{ from: 0, first }] }, { ...place, nodes: 3, names });
    const ids = Uint32Array.of(1, 2, 7);
    const named = crash("7", ids);
    expect(named.environment.outages[0]!.nodes).toEqual({ kind: "range", first: 2, end: 3 });
    expect(named.description["outages"]).toContain("nodes 7 to 7 down");
    expect(crash("db", ["api", "db"]).environment.outages[0]!.nodes).toMatchObject({ first: 1 });
    expect(crash(2, ids).environment.outages[0]!.nodes).toMatchObject({ first: 2 });
    expect(() => crash("9", ids)).toThrow('a node name from the file, got "9"');
    expect(() => crash("9")).toThrow("a node name from a network file");
  });

  it("needs both settings of a duty cycle, and an event clock", () => {
    expect(() => build({ awakeShare: 0.1 })).toThrow(
      "when environment.wakeEvery is set, and must be 1 otherwise",
    );
    expect(() => build({ wakeEvery: "10 s" })).toThrow(
      "when environment.wakeEvery is set, and must be 1 otherwise",
    );
    expect(() => build({ awakeMilliwatts: 50 }, "round")).toThrow("requires an event clock");
    const { environment, description } = build({
      awakeShare: 0.1,
      wakeEvery: "10 s",
      awakeMilliwatts: 50,
    });
    expect(environment.energy).toEqual({
      awakeShare: 0.1,
      awakeMilliwatts: 50,
      sendMicrojoules: 0,
    });
    expect(description).toMatchObject({ awakeShare: 0.1, wakeEvery: "10 s", awakeMilliwatts: 50 });
  });

  it("accepts a share of consecutive ids", () => {
    const nodes = (first: number, share: number) =>
      build({ outages: [{ from: 0, first, share }] }).environment.outages[0]!.nodes;
    expect(nodes(0.25, 0.1)).toEqual({ kind: "range", first: 250, end: 350 });
    expect(nodes(1, 1)).toEqual({ kind: "range", first: 1, end: 1000 });
    expect(nodes(7, 0)).toEqual({ kind: "range", first: 7, end: 8 });
  });

  it("runs a rolling restart as batches, one after the other", () => {
    const roll = { from: "3 s", until: "5 s", first: 10, count: 25, batches: 3 } as const;
    const { environment, description } = build({ outages: [roll] });
    expect(environment.outages.map(({ from, until, nodes }) => [from, until, nodes])).toEqual([
      [{ ms: 3000 }, { ms: 5000 }, { kind: "range", first: 10, end: 18 }],
      [{ ms: 5000 }, { ms: 7000 }, { kind: "range", first: 18, end: 27 }],
      [{ ms: 7000 }, { ms: 9000 }, { kind: "range", first: 27, end: 35 }],
    ]);
    expect(description.outages).toBe(
      "nodes 10 to 34 down in 3 batches, the first from 3 s until 5 s, state kept",
    );
  });

  it("describes itself for the record", () => {
    const { description } = build({
      duplicateRatio: 0.01,
      outages: [{ from: "3 s", until: "2 min", share: 0.2, of: "racks" }],
      churn: { session: "30 min", downtime: "5 min", state: "lost" },
      uplinkKbps: 5000,
    });
    expect(description).toEqual({
      duplicateRatio: 0.01,
      outages: "0.2 of all racks down from 3 s until 2 min, state kept",
      churn: "Weibull 0.5, up 30 min, down 5 min, state lost",
      uplinkKbps: 5000,
      downlinkKbps: 0,
      queueMs: 1000,
    });
  });

  it.each<[EnvironmentSpec, string]>([
    [{ duplicateRatio: 1 }, "environment.duplicateRatio must be a number from 0 to 0.99, got 1"],
    [
      { partitions: [{ from: 5, until: 5, share: 0.5 }] },
      'environment.partitions[0].until must be later than "from", in the same unit (5 rounds), got 5',
    ],
    [
      { outages: [{ from: 5, until: 6, first: 0, count: 4, batches: 5 }] },
      "environment.outages[0].batches must be a whole number from 2 to 4, got 5",
    ],
    [
      {
        outages: Array.from({ length: 32 }, () => ({ from: 5, share: 0.1 })),
      },
      "environment.outages must contain at most 31 outages, got 32",
    ],
    [
      { outages: [{ from: 1, dc: 4 }] },
      "environment.outages[0].dc must be a whole number from 0 to 3 (set the number of data centres with --dcs or network.dcs), got 4",
    ],
    [
      { outages: [{ from: "soon", share: 1 }] },
      'environment.outages[0].from must be a number of rounds, or a time with a unit (ms, s, min, h, d), got "soon"',
    ],
  ])("refuses %j", (spec, message) => {
    expect(() => build(spec)).toThrow(message);
  });

  it("has no milliseconds on a round clock", () => {
    expect(() => build({ churn: { session: "30 min" } }, "round")).toThrow(
      "environment.churn.session must be a number of rounds on a round clock (to give a time, use --clock event, " +
        'or clock.kind in a file), got "30 min"',
    );
    expect(() => build({ uplinkKbps: 1 }, "round")).toThrow(
      "environment.uplinkKbps requires an event clock: set network.latency",
    );
  });
});

describe("session lengths", () => {
  // Mean remaining time: E[X^2] / (2 E[X]^2) = G(1 + 2/k) / (2 G(1 + 1/k)^2).
  it.each([
    [1, 1],
    [0.5, 24 / (2 * 2 ** 2)],
    [2, 1 / (2 * (Math.PI / 4))],
  ])("of shape %d have mean 1, and their remaining times have mean %d", (shape, restMean) => {
    const { whole, rest } = weibullTables(shape);
    expect(meanOf(whole)).toBeCloseTo(1, 2);
    expect(meanOf(rest) / restMean).toBeCloseTo(1, 2);
  });

  it("of shape 1 are exponential, and so are their remaining times", () => {
    const { whole, rest } = weibullTables(1);
    for (const entry of [1, 16, 32, 100, 300]) {
      const exact = -Math.log(2 ** -Math.floor(entry / 32) * (1 - (entry % 32) / 64));
      expect(whole[entry]! / exact).toBeCloseTo(1, 3);
      expect(rest[entry]! / exact).toBeCloseTo(1, 2);
    }
  });
});

describe("a churn trace", () => {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-trace-"));
  const write = (name: string, content: string | Buffer): string => {
    const file = join(folder, name);
    writeFileSync(file, content);
    return file;
  };

  it("is read plain or gzipped, in any order, with touching sessions joined", () => {
    const csv = "node,up_s,down_s\n7,30,-1\n3,10,20\n3,20,25\n7,0,10\n";
    for (const file of [write("plain.csv", csv), write("packed.csv.gz", gzipSync(csv))]) {
      const { hosts, offsets, timesMs, lengthMs } = readChurnTrace(file);
      expect([hosts, [...offsets], lengthMs]).toEqual([2, [0, 2, 6], 31_000]);
      expect([...timesMs]).toEqual([10_000, 25_000, 0, 10_000, 30_000, 31_000]);
    }
  });

  it.each([
    ["node,up\n", ":1: the header must be node,up_s,down_s"],
    ["node,up_s,down_s\n1,5,4\n", ':2: column 3 ("down_s") must be a time after 5'],
    ["node,up_s,down_s\n1,5,9\n1,7,12\n", ':3: sessions of node "1" must not overlap'],
    ["node,up_s,down_s\n", "must contain at least one session, got 0"],
  ])("that contains %j is refused", (csv, message) => {
    expect(() => readChurnTrace(write("bad.csv", csv))).toThrow(message);
  });

  it("that is too large is refused before it is read", () => {
    const file = write("large.csv", "node,up_s,down_s\n");
    truncateSync(file, 256 * 2 ** 20 + 1);
    expect(() => readChurnTrace(file)).toThrow(
      "is too large: 268435457 bytes, the limit is 268435456 bytes",
    );
  });

  it("that is missing is refused", () => {
    expect(() => readChurnTrace(join(folder, "gone.csv"))).toThrow("cannot be read: no such file");
  });
});
