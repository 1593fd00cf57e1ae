/** Time, chance, modules, the disk and the log of a node. */
import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { runNodes, type Start } from "../../../../bench/nodes/trial.js";
import { checkQueues, outsideMicrotask } from "./queues.js";
import { Schedule, type Scheduled } from "./schedule.js";

const first = async (start: Start | string, trial = {}): Promise<string[]> => {
  const { printed, crashes } = await runNodes(start, { seconds: 2, ...trial });
  expect(crashes).toEqual([]);
  return printed(0);
};

describe("the event loop", () => {
  /** Starts in a timer, so that real Node has one order too. */
  const events = `(need, log, done) => setTimeout(() => {
    const timers = need("node:timers/promises");
    setTimeout(() => (log("timer 1"), Promise.resolve().then(() => log("its promise"))), 20);
    const second = setTimeout(function (word) { log("timer " + word + (this === second)); }, 20, "2 ");
    clearTimeout(+setTimeout(() => log("cleared by number"), 1));
    clearImmediate(setImmediate(() => log("cleared")));
    setImmediate(() => {
      log("immediate 1");
      setImmediate(() => log("immediate 3"));
      process.nextTick(() => log("its tick"));
    });
    setImmediate(() => log("immediate 2"));
    queueMicrotask(() => (log("microtask"), process.nextTick(() => log("late tick"))));
    Promise.resolve().then(() => log("promise 1")).then(() => log("promise 2"));
    process.nextTick((word) => log(word), "tick");
    second.unref();
    log("ref " + second.hasRef() + second.ref().hasRef());
    const aborted = timers.setTimeout(9000, 0, { signal: AbortSignal.timeout(40) });
    aborted.catch(async (error) => {
      log(error.name + error.cause.name);
      let count = 0;
      for await (const word of timers.setInterval(1, "period")) if (log(word), ++count === 2) break;
      log(await need("node:util").promisify(setTimeout)(1, "promisified"));
      const storage = new (need("node:async_hooks").AsyncLocalStorage)();
      storage.run("context", () => setTimeout(() => (log(storage.getStore()), storage.disable(), done()), 1));
    });
  }, 1)`;

  it("has the order of real Node", async () => {
    const real: string[] = [];
    const run = runInThisContext(events) as (...values: unknown[]) => void;
    await new Promise((done) =>
      run(createRequire(import.meta.url), (line: string) => real.push(line), done),
    );
    const isTimer = (line: string): boolean => /^timer|^its promise/.test(line);
    const simulated = await first(`(_, need) => void (${events})(need, console.log, () => {})`);
    // On a busy machine the real timers may come before the last immediate.
    expect(simulated.filter(isTimer)).toEqual(real.filter(isTimer));
    expect(simulated.filter((line) => !isTimer(line))).toEqual(
      real.filter((line) => !isTimer(line)),
    );
    expect(real).toHaveLength(18);
  });

  it("gives a promisified lookup the address and its family, as Node does", async () => {
    const start: Start = async (_, need) => {
      const lookup = need("node:util").promisify(need("node:dns").lookup);
      console.log(JSON.stringify(await lookup("node-1")));
    };
    expect(await first(start)).toEqual(['{"address":"198.18.0.2","family":4}']);
  });

  it("fires timers at their time, never early, and by time within a long tick", async () => {
    const start: Start = () => {
      const begin = Date.now();
      const note = (name: string) => () => console.log(name, Date.now() - begin);
      const moved = setTimeout(note("refreshed"), 100);
      setTimeout(() => moved.refresh(), 50);
      setTimeout(note("late"), 19);
      setTimeout(note("early"), 11);
      setTimeout(note("too long"), 2 ** 31);
      setTimeout(note("unref"), 1500).unref();
    };
    expect(await first(start)).toEqual([
      expect.stringMatching(/^TimeoutOverflowWarning: 2147483648 does not fit/),
      "too long 1",
      "early 11",
      "late 19",
      "refreshed 150",
      "unref 1500",
    ]);
    const coarse = await first(start, { clock: { tickMs: 10 } });
    expect(coarse.slice(1)).toEqual([
      "too long 10",
      "early 20",
      "late 20",
      "refreshed 150",
      "unref 1500",
    ]);
  });

  it("lets time pass for a node that polls with immediates", async () => {
    const printed = await first(() => {
      const begin = performance.now();
      const poll = (): unknown =>
        performance.now() - begin < 20 ? setImmediate(poll) : console.log("over");
      poll();
    });
    expect(printed).toEqual(["over"]);
  });

  it("keeps a schedule sorted while entries move and leave", () => {
    const schedule = new Schedule();
    const entries = Array.from({ length: 200 }, (): Scheduled => ({
      dueMs: 0,
      order: 0,
      index: -1,
      hasRef: () => true,
      run() {},
    }));
    for (const [index, entry] of entries.entries()) schedule.add(entry, (index * 37) % 23);
    for (const [index, entry] of entries.entries()) {
      if (index % 3 === 0) schedule.remove(entry);
      if (index % 5 === 0) schedule.add(entry, (index * 11) % 29);
    }
    const wanted = entries
      .filter(({ index }) => index >= 0)
      .sort((a, b) => a.dueMs - b.dueMs || a.order - b.order);
    const taken: Scheduled[] = [];
    for (let entry = schedule.first; entry; entry = schedule.first)
      taken.push((schedule.remove(entry), entry));
    expect(taken).toHaveLength(147);
    expect(taken.map(({ order }) => order)).toEqual(wanted.map(({ order }) => order));
  });

  it("refuses a Node whose queues do not run on demand", async () => {
    await expect(outsideMicrotask(() => checkQueues(() => undefined))).rejects.toThrow(
      /^Node .* cannot run TypeScript nodes: .*use Node 26\.15$/,
    );
  });
});

it("gives simulated time by every way to a clock, and a skew to the wall clock only", async () => {
  const start = `(_, need) => void setTimeout(() => {
    const outer = Function("return this")();
    const wall = [Date.now(), +new Date(), +new (new Date(0).constructor)(), +new (class extends Date {})(),
      outer.Date.now(), new File([], "a").lastModified, eval("Date.now()"), Date.parse(Date()) + 250, performance.timeOrigin + performance.now() + 7000];
    console.log([...new Set(wall)].join(), new Intl.DateTimeFormat("en", { year: "numeric", month: "numeric", day: "numeric", timeZone: "UTC" }).format());
    const steady = [performance.now(), outer.performance.now(), need("perf_hooks").performance.now(), 1000 * process.uptime(),
      Number(outer.process.hrtime.bigint()) / 1e6, (process.hrtime([1, 0])[1] - 1) / 1e6 + 1000, new Event("a").timeStamp];
    console.log([...new Set(steady)].join(), new Date() instanceof Date, need("util").types.isDate(new Date()));
  }, 250)`;
  const printed = await first(start, { skew: ["0:+7s@0s"] });
  expect(printed).toEqual(["1800000007250 1/15/2027", "1250 true true"]);
});

it("raises hrtime with each reading of the node, but not with those of its view", async () => {
  const start = `() => {
    const read = () => console.log(String(process.hrtime.bigint()));
    read(); read(); setTimeout(read, 5);
    return () => process.hrtime();
  }`;
  const { printed } = await runNodes(start, {
    seconds: 1,
    watch: (scripts) => scripts.inspector.views(),
  });
  expect(printed(0)).toEqual(["1000000000", "1000000001", "1005000002"]);
});

it("exits with process.exitCode unless it is given a code", async () => {
  const { printed } = await runNodes(({ id }) => {
    process.on("exit", (code) => console.log(code, process.exitCode));
    process.exitCode = 7;
    if (id === 0) process.exit();
    process.exit(2);
  });
  expect([printed(0)[0], printed(1)[0]]).toEqual(["7 7", "2 2"]);
});

it("lets every node pin the same property to a built-in object, as reflect-metadata does", async () => {
  const { crashes } = await runNodes(() => {
    Object.defineProperty(Reflect, "registry", { value: 1, configurable: false });
  });
  expect(crashes).toEqual([]);
  expect("registry" in Reflect).toBe(false);
});

describe("a trial", () => {
  /** Sends all that could differ between two trials, and changes all that could outlive one. */
  const meddling = `({ id, addressOf }, need) => {
    const outer = Function("return this")(), events = need("events");
    const seen = [Math.random(), outer.Math.random(), crypto.randomUUID(), Buffer.allocUnsafe(9000).some(Boolean),
      typeof leaked, [].last, events.defaultMaxListeners, need("util").mark, need("net").Socket.prototype.mark, process.env.PATH];
    console.log(seen.join());
    Object.defineProperty(Array.prototype, "last", { value: 1, writable: true });
    outer.leaked = need("util").mark = need("net").Socket.prototype.mark = 1;
    events.defaultMaxListeners = 3;
    need("dgram").createSocket("udp4").send(seen.join(), 7000, addressOf(1 - id));
  }`;

  it("is not changed by the trial before, and leaves the thread as it was", async () => {
    const real = () => [
      Date,
      Date.now,
      Reflect.get(Math, "random"),
      setTimeout,
      process,
      Reflect.get(process, "nextTick"),
      console,
      crypto,
      Reflect.ownKeys(globalThis).sort((a, b) => String(a).localeCompare(String(b))),
      process.rawListeners("unhandledRejection"),
    ];
    const before = real();
    const one = await runNodes(meddling);
    const other = await runNodes(meddling, { seed: 2 });
    const again = await runNodes(meddling);
    expect(one.printed(0)[0]).toMatch(
      /^0\.\d+,0\.\d+,[-\da-f]{14}4[-\da-f]{21},false,undefined,,10,,,$/,
    );
    expect([again.log, again.result.digest]).toEqual([one.log, one.result.digest]);
    expect(other.printed(0)).not.toEqual(one.printed(0));
    expect(other.result.digest).not.toBe(one.result.digest);
    expect(real()).toEqual(before);
  });

  it("gives each node its own modules, globals, process and channels", async () => {
    const code = `let count = 0;
      console.log(++count, "mine" in globalThis, typeof mine, process.env.OWN);
      globalThis.mine = process.env.OWN = require("os").hostname();
      global.fetch = () => mine;
      const channels = require("diagnostics_channel");
      channels.subscribe("news", console.log);
      __loaded({ start: () => void setTimeout(() => channels.channel("news").publish(fetch()), 1500) });`;
    const { printed } = await runNodes({ key: "own modules", code });
    for (const node of [0, 1])
      expect(printed(node)).toEqual(["1 false undefined undefined", `node-${node} Symbol(news)`]);
  });

  it("undoes polyfills of typed arrays, web streams, iterators and base classes", async () => {
    const start = `({ id }, need) => {
      const base = Object.getPrototypeOf;
      const holders = [Float64Array.prototype, TypeError.prototype, ReadableStream.prototype, URLSearchParams.prototype,
        base([].values()), base(base(async function* () {}.prototype)), base(need("stream").prototype)];
      console.log(holders.filter((each) => "polyfill" in each).length);
      if (id === 1) for (const each of holders) each.polyfill = 1;
    }`;
    await runNodes(start);
    expect((await runNodes(start)).printed(0)).toEqual(["0"]);
  });

  it("lets nothing pass through the stand-ins, to another node or to the next trial", async () => {
    const start = `(_, need) => {
      const [stream, util] = [need("stream"), need("util")];
      const holders = [setTimeout, queueMicrotask, performance, performance.now, crypto.subtle, navigator, fetch, WebSocket,
        process.hrtime, process.versions, process.stdout, need("timers").setInterval, need("net").Server, need("net").connect,
        need("http").globalAgent, need("fs").readFile, need("fs").promises, need("dns").lookup, need("zlib").gzip];
      const pool = Buffer.from("abc");
      console.log(holders.filter((each) => "own" in each).length, pool.byteOffset, Buffer.from(pool.buffer).filter(Boolean).length,
        stream.getDefaultHighWaterMark(true), util.inspect.defaultOptions.depth, setTimeout === need("timers").setTimeout);
      for (const each of holders) each.own = 1;
      setTimeout(() => {
        console.log(holders.every((each) => each.own === 1) && setTimeout.own === need("fs/promises").own);
        stream.setDefaultHighWaterMark(true, 99);
        util.inspect.defaultOptions.depth = 7;
      }, 1000);
    }`;
    const one = await runNodes(start, { seconds: 3 });
    const again = await runNodes(start, { seconds: 3 });
    for (const node of [0, 1])
      expect(one.printed(node)).toEqual([expect.stringMatching(/^0 \d+ \d+ 16 2 true$/), "true"]);
    expect(again.log).toEqual(one.log);
  });

  it("keeps the disk through a crash, but no timer, unless the disk is cleared", async () => {
    const start: Start = ({ disk }) => {
      const state = disk.get<{ starts: Uint8Array }>("state") ?? { starts: new Uint8Array(1) };
      state.starts[0]!++;
      disk.set("state", state);
      state.starts[0] = disk.get<typeof state>("state")!.starts[0] = 99;
      console.log(disk.get<typeof state>("state")!.starts[0], performance.now());
      setTimeout(() => console.log("timer"), 1500);
    };
    const { log } = await runNodes(start, {
      crash: ["0@1s..1200ms", "0@2s..2200ms"],
      watch: (scripts, ms) => ms === 2100 && scripts.diskOf(0).clear(),
    });
    expect(log.filter((line) => line.includes("node 0"))).toEqual([
      "0.000 s node 0: 1 1000",
      "1.200 s node 0: 2 1000",
      "2.200 s node 0: 1 1000",
      "3.700 s node 0: timer",
    ]);
  });

  it("shows views at any moment, and looking changes nothing", async () => {
    const start: Start = async ({ id, addressOf }, need) => {
      const socket = need("node:dgram").createSocket("udp4").bind(7000);
      setInterval(() => socket.send(crypto.randomUUID(), 7000, addressOf(1 - id)), 100);
      await need("node:timers/promises").setTimeout(100);
      return () => (socket.send(crypto.randomUUID(), 7000, addressOf(1 - id)), Date.now() % 1e4);
    };
    const seen: unknown[] = [];
    const trial = { crash: ["1@2s"], seconds: 3 };
    const watched = await runNodes(start, {
      ...trial,
      watch: (scripts, ms) => [50, 1500, 2500].includes(ms) && seen.push(scripts.inspector.views()),
    });
    expect(seen).toEqual([
      [undefined, undefined],
      [1500, 1500],
      [2500, undefined],
    ]);
    expect(watched.result.digest).toBe((await runNodes(start, trial)).result.digest);
  });

  it("prints an error without the frames of the host", async () => {
    const printed = await first(
      `() => void setTimeout(() => console.log(Object.assign(new Error("a"), { code: 1 })), 1)`,
    );
    expect(printed).toEqual([
      "Error: a",
      expect.stringMatching(/hearsay-node\.js:1:\d+\)? \{$/),
      "  code: 1",
      "}",
    ]);
  });

  it("prints the console and stdout to the log", async () => {
    const printed = await first(() => {
      console.error("%d apples", 3, { a: [1] });
      process.stdout.write("half ");
      process.stderr.write("a line\nmore");
    });
    expect(printed).toEqual(["3 apples { a: [ 1 ] }", "half a line", "more"]);
  });
});
