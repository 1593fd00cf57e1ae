/** The rules of links and connections, message by message. The round trip is 120 ms; times are worked out by hand. */
import { describe, expect, it } from "vitest";
import type { EnvironmentSpec } from "../../src/simulator/network/environment.js";
import { Random } from "../random.js";
import { deliver, LATENCY_MS, type Message } from "./scripted-messages.js";

const MB = { bytes: 1e6 };
/** 1000 bytes per millisecond, of which 950 are payload of a connection. */
const KBPS = 8000;
const LONG = { queueMs: 60_000 };

const timesOf = (environment: EnvironmentSpec, ...messages: Message[]) =>
  deliver({ messages, environment }).times;
const mean = (values: readonly (number | undefined)[]): number =>
  values.reduce<number>((sum, value) => sum + value!, 0) / values.length;

it("adds the round trips of a window that is updated as a whole to the time on the link", () => {
  const link = { ...LONG, uplinkKbps: KBPS, windowBytes: 250_000 };
  // 1053 ms on the link hide the 3 waits of a sliding window.
  expect(timesOf(link, MB)).toEqual([60 + 1053]);
  expect(timesOf({ ...link, windowUpdates: "whole" }, MB)).toEqual([60 + 1053 + 3 * 120]);
});

describe("one connection without a limit of rate", () => {
  it.each([
    ["100 kB after 3 rounds of slow start", { connections: "idle" }, 1e5, 300],
    ["1 MB after 7 rounds of slow start", { connections: "idle" }, 1e6, 780],
    ["1 MB after 4 rounds of yamux's window", { windowBytes: 262_144 }, 1e6, 420],
    ["1 MB at once when it is warm", {}, 1e6, 60],
    ["a small message after the handshake", { connections: "new", handshakeRtts: 2 }, 100, 300],
    ["100 kB after the handshake and slow start", { connections: "new" }, 1e5, 420],
  ] as const)("delivers %s", (_, environment, bytes, ms) => {
    expect(timesOf(environment, { bytes })).toEqual([ms]);
  });

  it("keeps its window while it is used, and halves it for each timeout of 320 ms without data", () => {
    // The first message leaves a window of 640 segments, and its last round begins at 720 ms.
    const after = (at: number) =>
      timesOf({ connections: "idle" }, MB, { at, bytes: 900_000 })[1]! - at;
    expect([after(800), after(1100), after(1400), after(9000)]).toEqual([60, 180, 300, 660]);
  });

  it("needs one handshake for both directions, and one for each other peer", () => {
    const small = { bytes: 100 };
    const later = [{ at: 10 }, { at: 500 }, { at: 600, from: 1, to: 0 }, { at: 700, to: 2 }];
    expect(
      timesOf({ connections: "new" }, small, ...later.map((each) => ({ ...small, ...each }))),
    ).toEqual([180, 180, 560, 660, 880]);
  });

  it("takes about 6 s for 1 MB at 1 % loss", () => {
    const times = Array.from(
      { length: 40 },
      (_, seed) => deliver({ messages: [MB], lossRatio: 0.01, seed }).times[0],
    );
    // 585 segments after the first loss, 12.2 in a round. The standard error is 160 ms.
    expect(Math.abs(mean(times) - 5900)).toBeLessThan(600);
  });

  it("delays the lost share of small messages by a timeout, and loses that share of datagrams", () => {
    const pairs = Array.from({ length: 2200 }, (_, index) => ({
      at: 1000 * Math.floor(index / 110),
      from: index % 11,
      to: 11,
      bytes: 100,
    }));
    const datagrams = deliver({
      messages: pairs.map((each) => ({ ...each, isDatagram: true })),
      lossRatio: 0.2,
    }).times;
    expect(datagrams.filter((time) => time === undefined).length / 2200).toBeCloseTo(0.2, 1);
    const single = Array.from({ length: 132 }, (_, index) => ({
      from: index % 12,
      to: (index + 1 + Math.floor(index / 12)) % 12,
      bytes: 100,
    }));
    const times = [1, 2, 3, 4, 5, 6].flatMap(
      (seed) => deliver({ messages: single, lossRatio: 0.2, seed }).times,
    );
    expect(times.filter((time) => time !== 60).length / times.length).toBeCloseTo(0.2, 1);
    expect([...new Set(times)].sort((a, b) => a! - b!).slice(0, 3)).toEqual([60, 380, 700]);
  });
});

describe("a lost small message", () => {
  /** Delays that occur when node 0 sends two messages to each other node, `gap` ms apart, and the first is not lost. */
  function delaysOfSecond(gap: number): number[] {
    const to = Array.from({ length: 11 }, (_, index) => 1 + index);
    const messages = [0, gap].flatMap((at) => to.map((each) => ({ at, to: each, bytes: 100 })));
    const delays = Array.from({ length: 12 }, (_, seed) => seed).flatMap((seed) => {
      const { times } = deliver({ messages, lossRatio: 0.2, seed, seconds: 45 });
      return times
        .slice(11)
        .flatMap((time, index) => (times[index] === 60 ? [time! - gap - 60] : []));
    });
    return [...new Set(delays)].sort((a, b) => a - b).slice(0, 2);
  }

  it.each([
    ["a round trip after the next message", 50, [0, 170]],
    ["after a round trip and a quarter at the earliest", 1, [0, 150]],
    ["by the probe, after a timeout, on a connection at rest", 40_000, [0, 320]],
  ])("is sent again %s", (_, gap, delays) => {
    expect(delaysOfSecond(gap)).toEqual(delays);
  });
});

describe("an uplink", () => {
  const up = { uplinkKbps: KBPS, ...LONG };
  const copies = [1, 2, 3, 4].map((to) => ({ to, bytes: 95_000 }));

  it("is shared by the large messages of a tick, or sends them in turn", () => {
    expect(timesOf(up, ...copies)).toEqual([460, 460, 460, 460]);
    expect(timesOf({ ...up, sharing: "queue" }, ...copies)).toEqual([160, 260, 360, 460]);
    expect(timesOf(up, ...copies.map((each) => ({ ...each, isDatagram: true })))).toEqual([
      155, 250, 345, 440,
    ]);
  });

  it("gives a short message its share until it has left, and starts the next burst after the first", () => {
    const messages = [{ bytes: 950_000 }, { to: 2, bytes: 95_000 }, { at: 5, to: 3, bytes: 9500 }];
    expect(timesOf(up, ...messages)).toEqual([1160, 260, 1170]);
  });

  it("lets a small message pass a large one, but not on the same connection", () => {
    const small = [{ to: 2 }, { to: 1 }, { at: 50, to: 2 }, { at: 50, to: 1 }, { at: 100, to: 1 }];
    const { times, order } = deliver({
      environment: up,
      messages: [copies[0]!, ...small.map((each) => ({ ...each, bytes: 95 }))],
    });
    expect(times).toEqual([160, 60, 160, 110, 160, 161]);
    expect(order).toEqual([1, 3, 0, 2, 4, 5]);
  });

  it("limits small messages too", () => {
    expect(timesOf(up, ...new Array<Message>(100).fill({ bytes: 950 })).at(-1)).toBe(160);
  });

  it("has the rate of its node's class", () => {
    const nodeRates = [{ uplinkKbps: KBPS }, { uplinkKbps: 2 * KBPS }, {}];
    const messages = [0, 1, 2, 3].map((from) => ({ from, to: 11, bytes: 95_000 }));
    expect(timesOf({ nodeRates }, ...messages)).toEqual([160, 110, 60, 160]);
  });
});

it("gives the nodes that others dial their own rate in both directions", () => {
  const environment = { uplinkKbps: KBPS, downlinkKbps: KBPS, reachableKbps: 10 * KBPS };
  // Nodes 0, 4 and 8 can be dialled.
  const pairs = [
    [0, 4],
    [0, 1],
    [1, 0],
    [1, 2],
  ];
  const messages = pairs.map(([from, to], index) => ({
    at: 500 * index,
    from: from!,
    to: to!,
    bytes: 95_000,
  }));
  const { times } = deliver({ messages, environment, reachable: 3 });
  expect(times.map((time, index) => time! - 500 * index)).toEqual([70, 160, 160, 160]);
});

describe("a downlink", () => {
  const down = { downlinkKbps: KBPS, ...LONG };

  it("counts all bytes, and works at the same time as the uplink", () => {
    expect(timesOf(down, { bytes: 950_000 })).toEqual([1060]);
    expect(timesOf(down, { ...MB, isDatagram: true })).toEqual([1060]);
    for (const uplinkKbps of [KBPS, 2 * KBPS]) {
      expect(timesOf({ ...down, uplinkKbps }, { bytes: 950_000 })).toEqual([1060]);
      expect(timesOf({ ...down, uplinkKbps }, { ...MB, isDatagram: true })).toEqual([1060]);
    }
    expect(timesOf({ ...down, uplinkKbps: KBPS / 2 }, { bytes: 950_000 })).toEqual([2060]);
  });

  it("is shared by the transfers in progress", () => {
    expect(timesOf(down, ...[2, 3, 4, 5].map((from) => ({ from, bytes: 95_000 })))).toEqual([
      460, 460, 460, 460,
    ]);
    expect(timesOf(down, { bytes: 950_000 }, { at: 100, from: 2, bytes: 95_000 })).toEqual([
      1160, 360,
    ]);
  });

  it("lets a small message pass a large one, but not on the same connection", () => {
    const later = [{ from: 2, bytes: 95 }, { bytes: 95 }, { bytes: 9500 }].map((each) => ({
      ...each,
      at: 10,
    }));
    const { times, order } = deliver({
      environment: down,
      messages: [{ bytes: 95_000 }, ...later],
    });
    expect([times, order]).toEqual([
      [170, 70, 170, 170],
      [1, 0, 2, 3],
    ]);
  });

  it("is free again after a transfer whose receiver was down at its end", () => {
    const outages = [{ from: "100 ms", until: "300 ms", first: 1 }];
    const messages = [0, 1000, 1000].map((at, index) => ({
      at,
      from: 2 + index,
      bytes: index === 2 ? 950_000 : 95_000,
    }));
    expect(timesOf({ ...down, outages }, ...messages)).toEqual([undefined, 1260, 2160]);
  });
});

it.each([{ uplinkKbps: KBPS }, { downlinkKbps: KBPS }])(
  "counts what a full queue drops, with %o",
  (rate) => {
    const { times, queueDrops } = deliver({
      environment: { ...rate, queueMs: 250 },
      messages: new Array<Message>(5).fill({ bytes: 95_000 }),
    });
    expect([times.filter((time) => time === undefined).length, queueDrops]).toEqual([2, 2]);
  },
);

it.each([
  { uplinkKbps: KBPS },
  { downlinkKbps: KBPS },
  { downlinkKbps: KBPS, sharing: "queue" },
  { uplinkKbps: KBPS, datagramQueueMs: 250 },
] as const)("drops datagrams, but nothing of a connection, with %o", (environment) => {
  const burst = (isDatagram: boolean) =>
    deliver({ environment, messages: new Array<Message>(30).fill({ bytes: 95_000, isDatagram }) });
  const { times, queueDrops } = burst(false);
  expect([times.includes(undefined), queueDrops]).toEqual([false, 0]);
  // Each takes 100 ms.
  expect(times.at(-1)).toBeCloseTo(3000 + LATENCY_MS, -2);
  expect(burst(true).queueDrops).toBeGreaterThan(10);
});

it("lets no message wait behind a backlog that a crash has aborted", () => {
  const outages = [{ first: 0, from: "1500 ms", until: "3000 ms" }];
  const { times } = deliver({
    environment: { uplinkKbps: KBPS, downlinkKbps: KBPS, outages },
    messages: [...new Array<Message>(8).fill(MB), { at: 4000, bytes: 95_000 }],
  });
  expect(times).toEqual([...new Array<undefined>(8), 4100 + LATENCY_MS]);
});

it("delivers no message, and no set of messages, faster than the links allow", () => {
  const random = new Random(42);
  for (let round = 0; round < 12; round++) {
    const environment = {
      ...LONG,
      uplinkKbps: random.oneOf([KBPS, 5 * KBPS]),
      downlinkKbps: random.oneOf([KBPS, 5 * KBPS]),
      sharing: random.oneOf(["fair", "queue"] as const),
    };
    const messages = Array.from({ length: 150 }, (_, index) => ({
      at: index >>> 2,
      from: random.oneOf([0, 1, 2]),
      to: random.oneOf([3, 4, 5]),
      bytes: random.oneOf([200, 2000, 4000, 60_000]),
      isDatagram: random.oneOf([false, false, true]),
    }));
    const { times } = deliver({ messages, environment });
    for (const [end, kbps] of [
      ["from", environment.uplinkKbps],
      ["to", environment.downlinkKbps],
    ] as const) {
      messages.forEach((message, index) => {
        const time = times[index]! + 1;
        expect(time).toBeGreaterThanOrEqual(message.at + LATENCY_MS + (8 * message.bytes) / kbps);
      });
      const last = (node: number) =>
        Math.max(...times.filter((_, index) => messages[index]![end] === node).map(Number));
      for (const node of new Set(messages.map((message) => message[end]))) {
        const bytes = messages.reduce(
          (sum, each) => sum + (each[end] === node ? each.bytes : 0),
          0,
        );
        // Small messages pass a burst whose times are fixed already, so they may be on top of it.
        const small = messages.reduce(
          (sum, each) => sum + (each[end] === node && each.bytes < 2920 ? each.bytes : 0),
          0,
        );
        expect(last(node) + 1).toBeGreaterThanOrEqual(
          LATENCY_MS + (8 * (bytes - (end === "from" ? small : 0))) / kbps,
        );
      }
    }
  }
});

it("keeps the order of each connection under loss, rates, slow nodes and pauses", () => {
  const random = new Random(7);
  const span = { from: "80 ms", until: "300 ms" };
  for (let seed = 0; seed < 24; seed++) {
    const environment = {
      ...LONG,
      ...random.oneOf([
        { uplinkKbps: KBPS },
        { downlinkKbps: KBPS },
        { uplinkKbps: 3 * KBPS, downlinkKbps: KBPS },
      ]),
      sharing: random.oneOf(["fair", "fair", "queue"] as const),
      connections: random.oneOf(["warm", "new"] as const),
      outages: random.oneOf([
        [],
        [{ ...span, first: 0, effect: "slow", delay: "90 ms" }],
        [{ ...span, first: 3, effect: "pause" }],
      ] as const),
    };
    const messages = Array.from({ length: 200 }, (_, index) => ({
      at: 5 * (index >>> 1),
      from: random.oneOf([0, 1, 2]),
      to: random.oneOf([3, 4]),
      bytes: random.oneOf([100, 100, 2000, 4000, 40_000]),
    }));
    const { order } = deliver({ messages, environment, lossRatio: random.oneOf([0, 0.02]), seed });
    const byConnection = Map.groupBy(
      order,
      (index) => `${messages[index]!.from}>${messages[index]!.to}`,
    );
    expect(order).toHaveLength(messages.length);
    for (const each of byConnection.values())
      expect(each, JSON.stringify(environment)).toEqual(each.toSorted((a, b) => a - b));
  }
});

it("delivers what waited for a paused node before what arrives as the pause ends", () => {
  const outages = [{ from: "10 ms", until: "100 ms", first: 1, effect: "pause" } as const];
  const messages = [0, 30, 40, 41].map((at) => ({ at, bytes: 100 }));
  const { times, order } = deliver({ messages, environment: { outages } });
  expect([times, order]).toEqual([
    [100, 100, 100, 101],
    [0, 1, 2, 3],
  ]);
});

it("loses the messages of a paused node that crashes, also those that waited", () => {
  const outages = [
    { from: "10 ms", until: "400 ms", first: 1, effect: "pause" } as const,
    { from: "200 ms", until: "300 ms", first: 1 },
    { from: "10 ms", until: "400 ms", first: 2, effect: "pause" } as const,
  ];
  const messages = [1, 2].flatMap((to) => [0, 150, 250].map((at) => ({ at, to, bytes: 100 })));
  const times = timesOf({ outages }, ...messages.sort((a, b) => a.at - b.at));
  expect(times).toEqual([undefined, 400, undefined, 400, 400, 400]);
});

it.each([
  [{}, [0, 0, 1]],
  [{ duplicated: "all" }, [0, 0, 1, 1]],
] as const)("delivers unchanged second copies with %o", (which, order) => {
  const messages = [true, false].map((isDatagram) => ({ bytes: 100, isDatagram }));
  const environment = { duplicateRatio: 0.99, ...which };
  expect(deliver({ messages, environment }).order).toEqual(order);
});

it.each([3, 8, 33, 37])(
  "finds its peers in %i slots, and closes the oldest connection",
  (slots) => {
    const random = new Random(slots);
    const environment = { connections: "new", keptConnections: slots } as const;
    for (let repeat = 0; repeat < 8; repeat++) {
      const peers = new Set<number>();
      // Each peer has 32 slots to choose from, so that so many peers always find one.
      while (peers.size <= Math.min(slots, 32)) peers.add(random.int(1, 199));
      const [other, oldest, ...rest] = peers;
      const last = slots <= 32 ? [other, ...rest, oldest] : [];
      const messages = [oldest, ...rest, oldest, ...rest, ...last].map((to, index) => ({
        at: 200 * index,
        to: to!,
        bytes: 100,
      }));
      const { times } = deliver({ messages, environment, nodes: 200 });
      const all = (ms: number, count: number): number[] => new Array<number>(count).fill(ms);
      expect(times.map((time, index) => time! - 200 * index)).toEqual([
        ...all(180, rest.length + 1),
        ...all(60, rest.length + 1),
        ...(slots <= 32 ? [180, ...all(60, rest.length), 180] : []),
      ]);
    }
  },
);

it.each([3, 12])("gives loss the same times with and without other rules, in %i slots", (slots) => {
  const random = new Random(slots);
  const messages = Array.from({ length: 1500 }, (_, index) => ({
    at: 3 * index,
    from: random.oneOf([0, 1]),
    to: random.oneOf([2, 3, 4, 5, 6]),
    bytes: random.oneOf([100, 100, 100, 2919, 2920, 9000]),
  }));
  const run = (environment: EnvironmentSpec) =>
    deliver({ messages, lossRatio: 0.1, environment: { keptConnections: slots, ...environment } });
  const { times } = run({});
  const outages = [
    { from: "1 ms", until: "2 ms", first: 9, effect: "slow", delay: "9 ms" } as const,
  ];
  expect(times).toEqual(run({ outages }).times);
  expect(times.some((time, index) => time! > 3 * index + LATENCY_MS)).toBe(true);
});

it("counts a handshake that a full table causes, long after it closed the connection", () => {
  const affected = (lastPeer: number): number => {
    const messages = [
      { to: 1, bytes: 100 },
      { at: 1, to: 2, bytes: 100 },
      { at: 900, to: lastPeer, bytes: 100 },
    ];
    return deliver({ messages, environment: { connections: "new", keptConnections: 1 } })
      .fullTableMessages;
  };
  expect([affected(1), affected(3)]).toEqual([1, 0]);
});

it("queues the transfers for which a full table has no room, and counts them", () => {
  const large = [2, 3, 4].map((from) => ({ from, bytes: 95_000 }));
  const messages = [...large, ...large.map(({ from }) => ({ at: 5, from, bytes: 95 }))];
  const run = (keptConnections: number) => {
    const environment = { downlinkKbps: KBPS, keptConnections };
    const { times, order, busyClosed } = deliver({ messages, environment });
    const isInOrder = large.every((_, index) => order.indexOf(index) < order.indexOf(index + 3));
    return { isInOrder, last: Math.round(Math.max(...(times as number[])) / 10), busyClosed };
  };
  expect([run(1), run(3), run(4)]).toEqual([
    { isInOrder: true, last: 36, busyClosed: 3 },
    { isInOrder: true, last: 36, busyClosed: 1 },
    { isInOrder: true, last: 36, busyClosed: 0 },
  ]);
});

describe("a fault of one node's links", () => {
  const probes = [false, true].flatMap((isDatagram) =>
    [
      { from: 7, to: 1 },
      { from: 1, to: 7 },
      { from: 1, to: 2 },
    ].map((pair) => ({ ...pair, at: 20, bytes: 100, isDatagram })),
  );
  const span = { from: "10 ms", until: "30 ms", first: 7 };
  /** "-" is lost, "+" on time, and "h" held. */
  const fatesOf = (times: readonly (number | undefined)[]): string =>
    times.map((time) => (time === undefined ? "-" : time > 90 ? "h" : "+")).join("");

  it.each([
    [{}, "hh+--+"],
    [{ direction: "out" }, "h++-++"],
    [{ direction: "in" }, "+h++-+"],
    [{ transport: "datagrams" }, "+++--+"],
    [{ transport: "datagrams", direction: "in" }, "++++-+"],
  ] as const)("with %o loses only its datagrams, and holds its other messages", (rule, arrived) => {
    const times = timesOf({ partitions: [{ ...span, ...rule }] }, ...probes, {
      at: 30,
      from: 7,
      bytes: 1,
      isDatagram: true,
    });
    expect(fatesOf(times)).toBe(`${arrived}+`);
  });

  it.each([
    [[{ first: 2 }], "hhh---"],
    [[{ first: 1, count: 7 }], "hh+--+"],
    [[{ first: 1, direction: "out", transport: "datagrams" }], "hh+---"],
    [
      [
        { first: 2, direction: "out" },
        { first: 1, direction: "in" },
      ],
      "hh+--+",
    ],
  ] as const)("adds to the partitions %o", (others, arrived) => {
    const partitions = [span, ...others.map((each) => ({ ...span, ...each }))];
    for (const list of [partitions, partitions.toReversed()]) {
      const times = timesOf({ partitions: list }, ...probes);
      expect(fatesOf(times)).toBe(arrived);
    }
  });

  it("that is slow delays both directions, and a connection keeps its order when that ends", () => {
    const after = [false, true].map((isDatagram) => ({ at: 40, from: 7, bytes: 1, isDatagram }));
    expect(
      timesOf({ outages: [{ ...span, effect: "slow", delay: "500 ms" }] }, ...probes, ...after),
    ).toEqual([580, 580, 80, 580, 580, 80, 580, 100]);
  });
});
