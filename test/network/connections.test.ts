/** Connections under jitter, cuts and crashes, message by message. The round trip is 120 ms, and the first timeout 320 ms. */
import { describe, expect, it } from "vitest";
import { sum } from "../../src/shared/statistics/sum.js";
import type { EnvironmentSpec } from "../../src/simulator/network/environment.js";
import { Random } from "../random.js";
import { deliver, type Message, type Script } from "./scripted-messages.js";

const at = (...times: number[]): Message[] => times.map((time) => ({ at: time, bytes: 100 }));
const every = (ms: number, count: number): Message[] =>
  at(...Array.from({ length: count }, (_, index) => ms * index));
const cut = (from: number, until?: number) => ({
  from: `${from} ms`,
  ...(until !== undefined && { until: `${until} ms` }),
  first: 1,
});
const crash = (node: number, from: number, until?: number) => ({
  ...cut(from, until),
  first: node,
});
const timesOf = (environment: EnvironmentSpec, messages: Message[]) =>
  deliver({ messages, environment }).times;
const TOLD = { onBreak: "broken" };
const REPEATS = 25;

/** The messages that arrived before an earlier one of their connection. */
function overtakers(messages: readonly Message[], order: readonly number[]): number[] {
  const last = new Map<string, number>();
  return order.filter((index) => {
    const connection = `${messages[index]!.from}>${messages[index]!.to}`;
    const isEarly = index < (last.get(connection) ?? 0);
    last.set(connection, Math.max(index, last.get(connection) ?? 0));
    return isEarly;
  });
}

describe("jitter", () => {
  const messages = every(3, 9000);
  const delaysOf = ({ times }: { times: (number | undefined)[] }): number[] =>
    times.map((time, index) => time! - 3 * index);

  it("varies the delay over its whole range, keeps its mean, and never reorders", () => {
    const result = deliver({ messages, latencyMs: [35, 45] });
    const delays = delaysOf(result);
    expect(overtakers(messages, result.order)).toEqual([]);
    expect(new Set(delays).size).toBe(11);
    // 2000 random values, with a standard deviation of 2.9 ms.
    expect(Math.abs(sum(delays) / delays.length - 40)).toBeLessThan(0.2);
  });

  it("reorders with inOrder: false, and is constant with inOrder: true", () => {
    const run = (inOrder: boolean) =>
      deliver({ messages, latencyMs: [35, 45], declared: { inOrder } });
    expect(overtakers(messages, run(false).order).length).toBeGreaterThan(1000);
    expect(new Set(delaysOf(run(true))).size).toBe(1);
  });
});

describe("a cut", () => {
  it("holds messages until the first timeout after its end", () => {
    // The first message is resent after 320, 640 and 1280 ms. The others follow when it is acknowledged.
    expect(timesOf({ partitions: [cut(1000, 2000)] }, at(900, 1000, 1500, 2100, 2500))).toEqual([
      960, 2340, 2460, 2460, 2560,
    ]);
  });

  it("of 1 s loses none of 100 messages, and none is later than 1.4 s, as with Linux", () => {
    const messages = every(100, 100);
    const { times } = deliver({
      messages,
      latencyMs: 30,
      environment: { partitions: [cut(2050, 3050)] },
    });
    const longest = Math.max(...times.map((time, index) => time! - 100 * index));
    expect(longest).toBeGreaterThan(1000);
    expect(longest).toBeLessThan(1400);
  });

  it("of the way back stops the sender at its first timeout after the probe", () => {
    const partitions = [{ ...cut(1000, 2000), direction: "out" as const }];
    expect(timesOf({ partitions }, at(1000, 1500, 1700, 2500))).toEqual([1060, 1560, 2460, 2560]);
  });

  it("holds a resent message when a second cut follows", () => {
    expect(timesOf({ partitions: [cut(2200, 2400), cut(1000, 2000)] }, at(1000))).toEqual([3620]);
  });

  it("is followed by slow start", () => {
    // After the first segment, 99 kB need windows of 2, 4, 8, 16, 32 and 64 segments.
    expect(
      timesOf({ partitions: [cut(1000, 1100)] }, [
        { at: 1000, bytes: 100 },
        { at: 1400, bytes: 1e5 },
      ]),
    ).toEqual([1380, 1460]);
    expect(timesOf({ partitions: [cut(1000, 1500)] }, [{ at: 1000, bytes: 1e5 }])).toEqual([
      1760 + 5 * 120 + 60,
    ]);
  });

  it.each([0, 1])("loses what it held when node %i restarts", (node) => {
    const environment = { partitions: [cut(1000, 2000)], outages: [crash(node, 1200, 1300)] };
    // A sender that restarts has a new connection, with a new timer.
    expect(timesOf(environment, at(1000, 1100, 1500))).toEqual([
      undefined,
      undefined,
      node === 0 ? 2200 : 2460,
    ]);
  });

  it("loses what it held at a rolling restart, long after its batch", () => {
    const rolling = { from: "1100 ms", until: "1110 ms", first: 0, share: 1, batches: 40 };
    const script = {
      messages: at(1000, 1800),
      nodes: 40,
      environment: { partitions: [cut(1000, 2000)], outages: [rolling] },
    };
    expect(deliver(script).times).toEqual([undefined, 2180]);
  });

  it("keeps the order when a node has more stalled connections than its table", () => {
    const peers = Array.from({ length: 10 }, (_, index) => 2 + index);
    const messages = [1000, 2010].flatMap((time) =>
      peers.map((to) => ({ at: time, from: 1, to, bytes: 100 })),
    );
    const { order, busyClosed } = deliver({
      messages,
      environment: { partitions: [cut(1000, 2000)], keptConnections: 2 },
    });
    expect(busyClosed).toBeGreaterThan(0);
    expect([order.length, overtakers(messages, order)]).toEqual([20, []]);
  });

  it("holds messages on a round clock, unless it lasts for breakAfter", () => {
    const run = (more: EnvironmentSpec) =>
      deliver({
        messages: at(1, 2, 4, 5, 6),
        latencyMs: "rounds",
        environment: { partitions: [{ from: 2, until: 5, first: 1 }], ...more },
      });
    expect(run({})).toMatchObject({ times: [2, 6, 6, 6, 7], order: [0, 1, 2, 3, 4] });
    expect(run({ breakAfter: 3 }).times).toEqual([2, undefined, undefined, 6, 7]);
    expect(run({ outages: [{ from: 3, until: 4, first: 0 }] }).times).toEqual([
      2,
      undefined,
      6,
      6,
      7,
    ]);
  });
});

/** 95 kB take 1 s at 800 kbit/s. */
const LARGE = { at: 1000, bytes: 95_000 };
const LIMITS: EnvironmentSpec[] = [
  { uplinkKbps: 800 },
  { uplinkKbps: 800, sharing: "queue" },
  { downlinkKbps: 800 },
  { downlinkKbps: 800, sharing: "queue" },
  { windowBytes: 10_000 },
];

describe("a cut that begins while a message leaves", () => {
  it.each(LIMITS)("holds its rest, with %j", (limit) => {
    const [calm] = timesOf(limit, [LARGE]);
    // A segment is resent after 320, 640 and 1280 ms, and acknowledged 120 ms later.
    expect(timesOf({ ...limit, partitions: [cut(1500, 2500)] }, [LARGE])).toEqual([calm! + 1400]);
    expect(timesOf({ ...limit, partitions: [cut(1200, 1300), cut(2000, 2100)] }, [LARGE])).toEqual([
      calm! + 2 * 440,
    ]);
    expect(timesOf({ ...limit, partitions: [cut(calm! - 59)] }, [LARGE])).toEqual([calm]);
  });

  it.each(LIMITS)("loses it and those behind it at the break, with %j", (limit) => {
    const { times, breaks } = deliver({
      messages: [LARGE, ...at(1000, 1200, 2000, 9000)],
      environment: { ...limit, partitions: [cut(1500, 9000)], breakAfter: "5 s" },
      declared: TOLD,
    });
    expect(times.map((time) => time !== undefined)).toEqual([false, false, false, false, true]);
    expect(breaks.map((each) => Math.round(each.at / 500))).toEqual([13, 13, 13, 13]);
  });

  it("stops all messages that share the uplink", () => {
    const messages = [2, 3, 4].map((to) => ({ ...LARGE, from: 1, to }));
    expect(
      timesOf({ uplinkKbps: 800, queueMs: 5000, partitions: [cut(3500, 4500)] }, messages),
    ).toEqual(messages.map(() => 4060 + 1400));
  });
});

describe("a crash while a message leaves", () => {
  const WAYS: EnvironmentSpec[] = [...LIMITS, { connections: "idle" }, { connections: "new" }];
  const messages = [LARGE, ...at(1010)];

  it.each(WAYS)("loses it and those behind it, with %j", (limit) => {
    const after = (node: number, from: number) =>
      timesOf({ ...limit, outages: [crash(node, from, from + 10)] }, messages);
    const calm = timesOf(limit, messages);
    const lost = [undefined, undefined];
    expect([after(0, 1100), after(1, 1100), after(1, calm[0]! - 20)]).toEqual([lost, lost, lost]);
    // The last byte leaves 60 ms before it arrives.
    expect(after(0, calm[0]! - 61)[0]).toBeUndefined();
    expect([after(0, calm[1]! - 60), after(1, 1010), after(2, 1100)]).toEqual([calm, calm, calm]);
  });

  it.each(WAYS.filter((way) => way.downlinkKbps === undefined))(
    "leaves nothing for which the restarted sender waits, with %j",
    (limit) => {
      const environment = { ...limit, outages: [crash(0, 1100, 1110)] };
      expect(timesOf(environment, [LARGE, ...at(1200)])[1]).toBeLessThan(1265);
    },
  );

  it("loses one that waits for a lost segment in its middle", () => {
    const script = { messages: [{ ...LARGE, bytes: 1e6 }, ...at(1010)], lossRatio: 0.02 };
    const environment = { outages: [crash(0, 1100)] };
    expect(deliver(script).order).toEqual([0, 1]);
    expect(deliver({ ...script, environment }).order).toEqual([]);
  });
});

describe("large messages under loss", () => {
  // Measured with Linux and CUBIC, over 100 ms. The machine's own 3 ms are subtracted.
  it.each([
    [8000, 1000, 0.02, 190],
    [8000, 250, 0.01, 175],
    [20_000, 2000, 0.03, 459],
  ])("of %i bytes every %i ms at %d take about the real %i ms", (bytes, everyMs, lossRatio, ms) => {
    const messages = Array.from({ length: 11 * 120 }, (_, index) => ({
      at: everyMs * Math.floor(index / 11),
      from: index % 11,
      to: 11,
      bytes,
    }));
    const { times } = deliver({ messages, lossRatio, latencyMs: 100, seconds: 300 });
    const mean = sum(times.map((time, index) => time! - messages[index]!.at)) / times.length;
    expect(Math.abs(mean / ms - 1)).toBeLessThan(0.25);
  });
});

describe("a connection that breaks", () => {
  it("tells its sender of a message that a full uplink drops", () => {
    const { times, breaks } = deliver({
      messages: [0, 100].map((time) => ({ at: time, bytes: 190_000 })),
      environment: { uplinkKbps: 800, queueMs: 1000 },
      declared: TOLD,
    });
    expect([times, breaks]).toEqual([[2060, undefined], [{ at: 101, node: 0, peer: 1 }]]);
  });

  it("loses its messages until the cut ends, and its sender is told of each", () => {
    const environment = { partitions: [cut(1000, 9000)], breakAfter: "5 s" };
    const { times, breaks } = deliver({
      messages: at(1000, 3000, 7000, 9000),
      environment,
      declared: TOLD,
    });
    expect(times).toEqual([undefined, undefined, undefined, 9060]);
    expect(breaks).toEqual([6000, 6000, 7320].map((time) => ({ at: time, node: 0, peer: 1 })));
  });

  it("takes its time from the scenario, then from the model, and else 30 s", () => {
    const told = (declared: Script["declared"], more: EnvironmentSpec) =>
      deliver({
        messages: at(1000),
        seconds: 40,
        declared: { ...TOLD, ...declared },
        environment: { partitions: [cut(500)], ...more },
      }).breaks[0]!.at;
    const model = { breakAfterMs: 2000 };
    expect([told(model, { breakAfter: "1 s" }), told(model, {}), told({}, {})]).toEqual([
      2000, 3000, 31_000,
    ]);
  });

  it("holds nothing in a cut that never ends", () => {
    const { series } = deliver({
      messages: every(100, 250),
      environment: { partitions: [cut(0)] },
    });
    expect([Math.max(...series.inFlight), sum(series.lost)]).toEqual([0, 250]);
  });

  it("is reset by a peer that is back, and times out with one that is not", () => {
    const told = (until?: number) =>
      deliver({
        messages: at(1000),
        declared: TOLD,
        environment: { outages: [crash(1, 500, until)], breakAfter: "5 s" },
      }).breaks;
    expect([told(2000), told()]).toEqual(
      [2060, 6000].map((time) => [{ at: time, node: 0, peer: 1 }]),
    );
  });

  it("refuses an onBreak that is no such timer", () => {
    expect(() => deliver({ messages: at(0), declared: { onBreak: "ping" } })).toThrow(
      "onBreak must name a timer whose only member is a Node",
    );
  });
});

describe("any mix of jitter, loss, cuts, rates, slow nodes and pauses", () => {
  function mixed(random: Random): Script & { environment: EnvironmentSpec } {
    const span = (longest: number) => {
      const from = random.int(1, 2500);
      return { ...cut(from, from + random.int(1, longest)), first: random.int(0, 4) };
    };
    const partitions = Array.from({ length: random.int(1, 3) }, () => ({
      ...span(1500),
      ...random.oneOf([{}, { direction: "in" }, { direction: "out" }] as const),
    }));
    const environment = {
      ...random.oneOf([
        {},
        {},
        { uplinkKbps: 8000, queueMs: 60_000 },
        { uplinkKbps: 900, queueMs: 60_000 },
        { uplinkKbps: 900, downlinkKbps: 800, queueMs: 60_000 },
        { windowBytes: 3000 },
        { uplinkKbps: 9000, downlinkKbps: 8000, queueMs: 60_000 },
      ]),
      connections: random.oneOf(["warm", "warm", "new"] as const),
      partitions,
      outages: random.oneOf([
        [],
        [{ ...span(900), effect: "slow", delay: "90 ms" }],
        [{ ...span(900), effect: "pause" }],
      ] as const),
    };
    const messages = Array.from({ length: 300 }, (_, index) => ({
      at: 25 * (index >>> 1),
      from: random.oneOf([0, 1, 2]),
      to: random.oneOf([3, 4]),
      bytes: random.oneOf([100, 100, 100, 2000, 20_000]),
    }));
    const latencyMs = random.oneOf([60, [5, 200]] as const);
    return {
      messages,
      environment,
      latencyMs,
      lossRatio: random.oneOf([0, 0.05, 0.15]),
      seed: random.int(1, 1e6),
      seconds: 150,
    };
  }
  const random = new Random(3);

  it("delivers each message once and in order, or reports its loss", () => {
    for (let repeat = 0; repeat < REPEATS; repeat++) {
      const script = mixed(random);
      const breakAfter = random.oneOf(["1 s", "60 s"]);
      const outages = [
        ...script.environment.outages!,
        ...random.oneOf([[], [crash(3, 1500, 1600)]]),
      ];
      const { order, breaks } = deliver({
        ...script,
        declared: TOLD,
        environment: { ...script.environment, outages, breakAfter },
      });
      const found = [overtakers(script.messages, order), new Set(order).size + breaks.length];
      expect(found, JSON.stringify({ ...script, messages: repeat })).toEqual([
        [],
        script.messages.length,
      ]);
    }
  });

  it("keeps the order with full tables, also where peers share the cells for closed connections", () => {
    let closed = 0;
    for (let repeat = 0; repeat < REPEATS; repeat++) {
      const script = mixed(random);
      // Nodes send and receive, so both uses of a table compete for its slots.
      const messages = script.messages.map((message) => {
        const from = random.int(0, 3);
        return { ...message, from, to: (from + random.int(1, 4)) % 5 };
      });
      const { partitions, ...rest } = script.environment;
      const environment = {
        ...rest,
        ...random.oneOf([{}, { partitions }]),
        keptConnections: random.int(1, 3),
      };
      const { order, breaks, busyClosed } = deliver({
        ...script,
        messages,
        environment,
        declared: TOLD,
        nodes: repeat % 8 === 0 ? 2000 : 12,
      });
      closed += busyClosed;
      expect(
        [overtakers(messages, order), new Set(order).size + breaks.length],
        JSON.stringify({ ...script, environment, messages: repeat }),
      ).toEqual([[], messages.length]);
    }
    expect(closed).toBeGreaterThan(REPEATS);
  });

  it("changes nothing before a later cut", () => {
    for (let repeat = 0; repeat < REPEATS; repeat++) {
      const script = mixed(random);
      const before = (partitions: NonNullable<EnvironmentSpec["partitions"]>) => {
        // A fair uplink is shared with messages that will be resent, but not with those that will be lost.
        const sharing = script.environment.uplinkKbps === undefined ? undefined : "queue";
        const { times, series } = deliver({
          ...script,
          seconds: 3,
          environment: { ...script.environment, sharing, partitions },
        });
        return [times.map((time) => (time! < 2000 ? time : 0)), series.lost.slice(0, -10)];
      };
      expect(
        before([{ ...cut(2000), first: 3 }]),
        JSON.stringify({ ...script, messages: repeat }),
      ).toEqual(before([]));
    }
  });
});
