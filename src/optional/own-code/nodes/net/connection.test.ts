/** What TCP does to a stream over time: merged and split reads, flow control, resets, and its traffic. */
import { describe, expect, it } from "vitest";
import { runNodes, type Start, type Trial } from "../../../../../bench/nodes/trial.js";
import { sum } from "../../../../shared/statistics/sum.js";

/** Node 1 writes a digit each 100 ms from 2 s to 3 s. Node 0 prints each read. */
const digits: Start = ({ id, addressOf }, need) => {
  const net = need("node:net");
  const failed = ({ code }: NodeJS.ErrnoException) => console.log(code);
  if (id === 0) {
    const server = net.createServer((socket) =>
      socket.on("error", failed).on("data", (bytes) => console.log(String(bytes))),
    );
    return void server.listen(1);
  }
  const socket = net.connect(1, addressOf(0)).on("error", failed);
  const begin = 2000 - (Date.now() % 60_000);
  for (let digit = 0; digit < 10; digit++)
    setTimeout(() => socket.destroyed || socket.write(String(digit)), begin + 100 * digit);
  return undefined;
};

/** Calls `act` between the turns of the nodes at this time. */
const at = (ms: number, act: NonNullable<Trial["watch"]>): Trial => ({
  watch: (scripts, now) => void (now === ms && act(scripts, now)),
});

describe("reads", () => {
  it.each([
    [{}, "0 1 2 3 4 5 6 7 8 9"],
    [{ pause: ["0@2250ms..2650ms"] }, "0 1 2 3456 7 8 9"],
    // A timeout resends one segment, and the others follow its acknowledgement.
    [{ partition: ["0@2250ms..4s"] }, "0 1 2 3 456789"],
  ])("merge the bytes that waited together under %j", async (faults, reads) => {
    const { printed } = await runNodes(digits, { seconds: 8, ...faults });
    expect(printed(0).join(" ")).toBe(reads);
  });

  it("end at any byte while they are split, and lose none", async () => {
    const trial = () =>
      runNodes(
        ({ id, addressOf }, need) => {
          const net = need("node:net");
          const server = net.createServer((socket) =>
            socket.on("data", (bytes) => console.log(String(bytes))),
          );
          if (id === 0) return void server.listen(1);
          const socket = net.connect(1, addressOf(0));
          for (let k = 1; k <= 100; k++) setTimeout(() => socket.write("abcdef"), 30 * k);
          return undefined;
        },
        at(0, ({ streams }) => (streams.splitsReads = () => true)),
      );
    const { printed, splitReads } = await trial();
    const reads = printed(0);
    expect(reads.join("")).toBe("abcdef".repeat(100));
    expect(new Set(reads.map((read) => read.at(-1)))).toEqual(new Set("abcdef"));
    expect(splitReads).toBe(reads.length - 100);
    expect((await trial()).printed(0)).toEqual(reads);
  });
});

describe("a node that continues after a pause", () => {
  it.each(["udp", "tcp"])("runs overdue timers, reads from %s, then immediates", async (way) => {
    const { printed } = await runNodes(
      `({ id, addressOf }, need) => {
        const [net, udp] = [need("node:net"), need("node:dgram").createSocket("udp4")];
        if (id === 1) {
          const tcp = net.connect(1, addressOf(0));
          return void setInterval(() => ${way === "tcp" ? 'tcp.write("x")' : 'udp.send("x", 1, addressOf(0))'}, 100);
        }
        let timer, isSilent = false;
        const heard = () => {
          isSilent = false;
          clearTimeout(timer);
          timer = setTimeout(() => {
            isSilent = true;
            console.log("timeout");
            setImmediate(() => console.log(isSilent ? "still silent" : "heard since"));
          }, 1000);
        };
        udp.on("message", heard).bind(1);
        net.createServer((socket) => socket.on("data", heard)).listen(1);
      }`,
      { seconds: 12, pause: ["0@2500ms..4500ms", "0@6s..6500ms", "0@7300ms..10s"] },
    );
    expect(printed(0)).toEqual(["timeout", "heard since", "timeout", "heard since"]);
  });
});

describe("flow control", () => {
  /** Each other node writes 1 MB to node 0, and waits whenever its socket is full. */
  const pipes: Start = ({ id, addressOf }, need) => {
    const net = need("node:net");
    const { Readable } = need("node:stream");
    const begin = Date.now();
    const say = (what: unknown) => console.log(what, Date.now() - begin);
    const server = net.createServer((socket) =>
      socket.on("end", () => say(socket.bytesRead)).resume(),
    );
    if (id === 0) return void server.listen(1);
    const parts = Array.from({ length: 100 }, () => Buffer.alloc(10_000));
    Readable.from(parts)
      .pipe(net.connect(1, addressOf(0)))
      .on("finish", () => say("written"));
    return undefined;
  };
  const numbers = (line: string) => line.split(" ").map(Number);

  // The payload has 95 % of 1 Mbit/s, so 1 MB takes 8.4 s. Linux took 9.1 s. The writer starts within 1 s.
  it.each(["uplinkKbps", "downlinkKbps"])("makes the writer wait for a slow %s", async (link) => {
    const { printed, result } = await runNodes(pipes, {
      seconds: 12,
      environment: { [link]: 1000 },
    });
    const [bytes, ms] = numbers(printed(0)[0]!);
    expect([bytes, result.queueDrops]).toEqual([1e6, undefined]);
    expect(ms).toBeGreaterThan(8400);
    expect(ms).toBeLessThan(9600);
    expect(numbers(printed(1)[0]!)[1]).toBeGreaterThan(7000);
  });

  it("drops no byte of many streams that wait beyond queueMs", async () => {
    const environment = { downlinkKbps: 8000, queueMs: 50 };
    const { printed } = await runNodes(pipes, { nodes: 9, seconds: 11, environment });
    expect(printed(0).map((line) => numbers(line)[0])).toEqual(Array(8).fill(1e6));
  });

  it("does not count a slow write as an idle time", async () => {
    const { printed } = await runNodes(
      ({ id, addressOf }, need) => {
        const net = need("node:net");
        if (id === 0) return void net.createServer((socket) => socket.resume()).listen(1);
        const socket = net.connect(1, addressOf(0)).setTimeout(1000, () => console.log("idle"));
        return void socket.write(Buffer.alloc(5e5), () => console.log("written"));
      },
      { seconds: 8, environment: { uplinkKbps: 1000 } },
    );
    expect(printed(1)).toEqual(["written", "idle"]);
  });
});

describe("a reset", () => {
  const reset = at(2305, (scripts) => [0, 1].forEach((node) => scripts.reset(node, () => true)));

  it("reaches both ends, and loses the bytes in flight", async () => {
    const { printed, brokenConnections } = await runNodes(digits, reset);
    expect([printed(0), printed(1)]).toEqual([["0", "1", "2", "ECONNRESET"], ["ECONNRESET"]]);
    expect(brokenConnections).toBe(1);
    expect((await runNodes(digits)).brokenConnections).toBe(0);
  });

  it("waits for a node that is paused", async () => {
    const { log } = await runNodes(digits, { ...reset, pause: ["0@2250ms..4s"] });
    expect(log.slice(-2)).toEqual(["2.306 s node 1: ECONNRESET", "4.000 s node 0: ECONNRESET"]);
  });
});

it("repeats its opening packet when the answer is lost with a peer that crashes", async () => {
  const { log } = await runNodes(
    ({ id, addressOf }, need) => {
      const net = need("node:net");
      if (id === 1) return void net.createServer().listen(1);
      setTimeout(() => net.connect(1, addressOf(1), () => console.log("open")), 2000);
      return undefined;
    },
    { seconds: 8, cut: ["1:out@2005ms..2500ms"], crash: ["1@2100ms..2200ms"] },
  );
  expect(log).toEqual(["3.020 s node 0: open"]);
});

it("knows when the bytes arrive that TCP held, also after the end of the trial", async () => {
  const partition = ["0@2250ms..10s"];
  const { log, heldUntilMs } = await runNodes(digits, { seconds: 20, partition });
  expect(heldUntilMs).toBeGreaterThan(15_000);
  expect(1000 * parseFloat(log.at(-1)!)).toBeCloseTo(heldUntilMs!);
  expect((await runNodes(digits, { seconds: 11, partition })).heldUntilMs).toBe(heldUntilMs);
});

describe.each(["uplinkKbps", "downlinkKbps"])("a cut of a transfer over a slow %s", (link) => {
  /** Node 1 writes at 2 s. All fits into its send buffer, and takes 6 s. Node 0 prints when it has all. */
  const transfer: Start = ({ id, addressOf }, need) => {
    const net = need("node:net");
    const server = net.createServer((socket) =>
      socket.on("data", () => socket.bytesRead === 70_000 && console.log("all")),
    );
    if (id === 0) return void server.listen(1);
    const socket = net.connect(1, addressOf(0));
    return void setTimeout(() => socket.write(Buffer.alloc(70_000)), 2000 - (Date.now() % 60_000));
  };

  it.each(["0@2100ms..10s", "1@4s..12s"])("holds its bytes until the last: %s", async (cut) => {
    const trial = { partition: [cut], environment: { [link]: 100 }, clock: { tickMs: 5 } };
    const { log, heldUntilMs } = await runNodes(transfer, { ...trial, seconds: 30 });
    expect(log).toEqual([`${(heldUntilMs! / 1000).toFixed(3)} s node 0: all`]);
    // A shorter trial shows that it has not seen their arrival.
    expect((await runNodes(transfer, { ...trial, seconds: 14 })).heldUntilMs).toBeGreaterThan(
      13_900,
    );
  });
});

it.each([
  { kill: ["0@2500ms..7s"], crash: ["0@2250ms..6s"] },
  { kill: ["0@2500ms..3s"], crash: ["0@2250ms..6s"] },
  { crash: ["0@2250ms..3s", "0@2950ms..6s"] },
  { crash: ["0@2250ms..3s", "0@3001ms..6s"] },
])("learns nothing while the peer's machine is down, under %j", async (faults) => {
  const { log } = await runNodes(digits, { seconds: 10, isDeclared: true, ...faults });
  const errors = log.filter((line) => line.includes("node 1"));
  expect(errors).toEqual([expect.stringMatching(/^[6-8]\.\d+ s node 1: ECONNRESET$/)]);
});

// The bytes of IP packets that two real processes sent on Linux, with an MTU of 1,500 bytes.
it.each([
  { isCorked: true, writes: 5, real: 11_212 },
  { isCorked: false, writes: 500, real: 37_628 },
])("counts payload and writes, and estimates the wire: %j", async ({ isCorked, writes, real }) => {
  const { sent, result } = await runNodes(
    `({ id, addressOf }, need) => {
      const net = need("node:net");
      if (id === 0) return void net.createServer((socket) => socket.resume()).listen(1);
      const socket = net.connect({ port: 1, host: addressOf(0), noDelay: true });
      for (let round = 1; round <= 5; round++) setTimeout(() => {
        if (${isCorked}) socket.cork();
        for (let k = 0; k < 100; k++) socket.write(Buffer.alloc(20));
        socket.uncork();
      }, 500 * round);
    }`,
  );
  expect(sent).toEqual({ payloadBytes: 10_000, writes });
  const wire = sum(result.series.bytes) + 28 * sum(result.series.sent);
  expect(Math.abs(wire / real - 1)).toBeLessThan(0.05);
});
