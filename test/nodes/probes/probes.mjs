// Small uses of Node whose logs ../probes.slow.test.ts compares between simulated nodes and real Node. Each has a client,
// and some have a server. Many pass wrong arguments on purpose, so this folder is neither type-checked nor linted.
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import dgram from "node:dgram";
import dns from "node:dns";
import crypto from "node:crypto";
import zlib from "node:zlib";
import util from "node:util";
import readline from "node:readline";
import stream from "node:stream";
import events from "node:events";
import { AsyncLocalStorage } from "node:async_hooks";
import * as tp from "node:timers/promises";
const sleep = tp.setTimeout;
const tryIt = (f) => {
  try {
    const v = f();
    return v === undefined ? "undefined" : v;
  } catch (e) {
    return `throws ${e.code ?? e.name}`;
  }
};
const tryA = async (f) => {
  try {
    return await f();
  } catch (e) {
    return `rejects ${typeof e.code === "string" ? e.code : e.name}`;
  }
};
const watch = (s, log, data = true) => {
  for (const e of ["connect", "ready", "end", "finish", "drain", "timeout"]) s.on(e, () => log(e));
  s.on("close", (h) => log(`close ${h}`));
  s.on("error", (e) => log(`error ${e.code}`));
  if (data) s.on("data", (d) => log(`data ${d.length > 20 ? d.length : d}`));
  return s;
};
const serve = (t, f, o = {}) =>
  t.own(net.createServer(o, (s) => f(t.own(s))).listen(t.port, t.host));
const dial = (t, o = {}) => t.own(net.connect({ port: t.port, host: t.host, ...o }));
const udp = (t, o = "udp4") => t.own(dgram.createSocket(o));
export const probes = {
  // ---- net
  "net: echo and end": {
    server: (t) => serve(t, (s) => watch(s, t.log).on("data", (d) => s.write(d))),
    client: async (t) => {
      const s = watch(dial(t), t.log);
      s.write("a");
      await sleep(100);
      s.end();
    },
  },
  "net: half-close": {
    server: (t) =>
      serve(
        t,
        (s) =>
          watch(s, t.log).on("end", async () => {
            await sleep(100);
            t.log(s.readyState);
            s.end("late");
          }),
        { allowHalfOpen: true },
      ),
    client: (t) => watch(dial(t), t.log).end("q"),
  },
  "net: write after FIN": {
    server: (t) => serve(t, (s) => s.end()),
    client: async (t) => {
      const s = watch(dial(t), t.log);
      await sleep(150);
      t.log(String(s.write("x", (e) => t.log(`cb ${e?.code}`))));
    },
  },
  "net: write to a destroyed peer": {
    server: (t) => serve(t, (s) => s.destroy()),
    client: async (t) => {
      const s = watch(dial(t, { allowHalfOpen: true }), t.log);
      for (let i = 0; i < 3; i++) {
        await sleep(100);
        s.write("x", (e) => t.log(`cb ${e?.code}`));
      }
    },
  },
  "net: reset": {
    server: (t) => serve(t, (s) => s.once("data", () => s.resetAndDestroy())),
    client: (t) => watch(dial(t), t.log).write("x"),
  },
  "net: refused": {
    client: (t) => {
      const s = dial(t);
      s.on("error", (e) => t.log(`${e.code} ${e.errno} ${e.syscall} ${e.port === t.port}`));
      s.on("close", (h) => t.log(`close ${h}`));
      s.write("x", (e) => t.log(`cb ${e?.code}`));
    },
  },
  "net: destroy with unread bytes": {
    server: (t) =>
      serve(
        t,
        async (s) => {
          await sleep(200);
          s.destroy();
        },
        { pauseOnConnect: true },
      ),
    client: (t) => watch(dial(t), t.log).write("unread"),
  },
  "net: reads merge while the reader is paused": {
    server: (t) =>
      serve(
        t,
        async (s) => {
          await sleep(400);
          s.on("data", (d) => t.log(`data ${d}`));
          s.resume();
        },
        { pauseOnConnect: true },
      ),
    client: async (t) => {
      const s = dial(t);
      s.setNoDelay(true);
      for (const x of "abc") {
        await sleep(60);
        s.write(x);
      }
    },
  },
  "net: backpressure": {
    server: (t) => serve(t, () => {}, { pauseOnConnect: true }),
    client: async (t) => {
      const s = dial(t);
      s.on("error", () => {});
      await events.once(s, "connect");
      let full = false;
      for (let i = 0; i < 40 && !full; i++) {
        full =
          !s.write(Buffer.alloc(2 ** 20)) &&
          (await Promise.race([events.once(s, "drain").then(() => false), sleep(200, true)]));
        await sleep(2);
      }
      t.log(`stalls ${full}`);
    },
  },
  "net: idle timeout": {
    server: (t) => serve(t, () => {}),
    client: (t) => {
      const s = watch(dial(t, { timeout: 100 }), t.log);
      s.on("timeout", () => s.destroy());
    },
  },
  "net: setTimeout of a text": {
    client: (t) => {
      const s = t.own(new net.Socket());
      t.log(tryIt(() => typeof s.setTimeout("100")));
      t.log(tryIt(() => typeof s.setTimeout(undefined)));
      t.log(tryIt(() => typeof s.setTimeout(NaN)));
    },
  },
  "net: abort signal": {
    server: (t) => serve(t, (s) => watch(s, t.log)),
    client: async (t) => {
      const a = new AbortController();
      watch(dial(t, { signal: a.signal }), t.log);
      await sleep(100);
      a.abort();
    },
  },
  "net: for await and pipeline": {
    server: (t) =>
      serve(t, (s) => stream.pipeline(stream.Readable.from(["a"]), s, (e) => t.log(`piped ${e}`))),
    client: async (t) => {
      const s = dial(t);
      stream.finished(s, (e) => t.log(`finished ${e}`));
      for await (const c of s) t.log(`c ${c}`);
      t.log(`done ${s.destroyed}`);
    },
  },
  "net: own lookup": {
    server: (t) => serve(t, (s) => s.end("hi")),
    client: (t) =>
      watch(
        dial(t, {
          host: "peer.service",
          lookup: (h, o, cb) => {
            t.log("asked");
            o.all ? cb(null, [{ address: t.host, family: 4 }]) : cb(null, t.host, 4);
          },
        }),
        t.log,
      ),
  },
  "net: blockList of a server": {
    server: (t) => {
      const b = new net.BlockList();
      b.addSubnet("0.0.0.0", 0);
      serve(t, () => t.log("accepted"), { blockList: b });
    },
    client: (t) =>
      dial(t)
        .on("error", () => {})
        .resume(),
  },
  "net: blockList of a client": {
    server: (t) => serve(t, () => {}),
    client: (t) => {
      const b = new net.BlockList();
      b.addAddress(t.host);
      watch(dial(t, { blockList: b }), t.log);
    },
  },
  "net: subclass by util.inherits": {
    client: (t) => {
      function Old() {
        net.Server.call(this);
      }
      util.inherits(Old, net.Server);
      t.log(tryIt(() => typeof new Old().listen));
      function S() {
        net.Socket.call(this);
      }
      util.inherits(S, net.Socket);
      t.log(tryIt(() => typeof new S().connect));
      t.log(tryIt(() => typeof net.Socket()));
      t.log(tryIt(() => typeof net.Server()));
    },
  },
  "net: port in use": {
    client: async (t) => {
      const a = t.own(net.createServer().listen(t.port, "127.0.0.1"));
      await sleep(30);
      const b = t.own(net.createServer());
      b.on("error", (e) => t.log(`${e.code} ${e.syscall}`)).listen(t.port, "127.0.0.1", () =>
        t.log("listening"),
      );
    },
  },
  "net: one port on two addresses": {
    client: async (t) => {
      t.own(net.createServer().listen(t.port, "127.0.0.1"));
      await sleep(30);
      t.own(net.createServer())
        .on("error", (e) => t.log(e.code))
        .listen(t.port, "127.0.0.2", () => t.log("listening"));
    },
  },
  "net: reusePort": {
    client: async (t) => {
      for (let i = 0; i < 2; i++) {
        t.own(net.createServer())
          .on("error", (e) => t.log(e.code))
          .listen({ port: t.port, host: "127.0.0.1", reusePort: true }, () => t.log("listening"));
        await sleep(30);
      }
    },
  },
  "net: close waits, maxConnections": {
    server: async (t) => {
      const v = serve(t, (s) => s.resume());
      v.maxConnections = 1;
      v.on("drop", () => t.log("drop"));
      await sleep(250);
      v.close(() => t.log("closed"));
      t.log("closing");
    },
    client: async (t) => {
      const a = dial(t).resume();
      await sleep(60);
      watch(dial(t), t.log);
      await sleep(300);
      a.end();
    },
  },
  "net: fields": {
    server: (t) => serve(t, (s) => s.end("abc")),
    client: async (t) => {
      const s = dial(t);
      t.log(
        `${s.connecting} ${s.pending} ${s.readyState} ${s.remoteAddress} ${typeof s.localPort}`,
      );
      s.write("é");
      t.log(`${s.bytesWritten}`);
      s.resume();
      await events.once(s, "close");
      t.log(`${s.bytesRead} ${s.bytesWritten} ${s.readyState} ${s.destroyed}`);
    },
  },
  "net: address after close": {
    server: (t) =>
      serve(t, (s) =>
        s.on("close", () => t.log(`${typeof s.remoteAddress} ${typeof s.remotePort}`)).resume(),
      ),
    client: (t) => dial(t).end(),
  },
  "net: cork": {
    server: (t) => serve(t, (s) => watch(s, t.log)),
    client: async (t) => {
      const s = dial(t);
      await events.once(s, "connect");
      s.cork();
      s.write("a");
      s.write("b");
      await sleep(50);
      s.uncork();
    },
  },
  "net: reconnect the same socket": {
    server: (t) => serve(t, (s) => s.end("x")),
    client: (t) => {
      const s = watch(dial(t), t.log);
      s.once("close", () => s.connect(t.port, t.host));
    },
  },
  "net: end before connect, destroy before connect": {
    server: (t) => serve(t, (s) => s.on("error", () => {}).resume()),
    client: async (t) => {
      watch(dial(t), t.log).end();
      await sleep(150);
      watch(dial(t), t.log).destroy();
    },
  },
  // ---- dgram
  "dgram: send forms": {
    server: (t) =>
      udp(t)
        .on("message", (m, r) => t.log(`${m} ${r.size} ${r.family}`))
        .bind(t.port, t.host),
    client: async (t) => {
      const u = udp(t);
      u.send("a", t.port, t.host, (e, n) => t.log(`${e} ${n}`));
      await sleep(20);
      u.send(["b", Buffer.from("c")], t.port, t.host);
      await sleep(20);
      u.send(Buffer.from("wxyz"), 1, 2, t.port, t.host);
      await sleep(20);
      u.send("", t.port, t.host);
      await sleep(20);
      u.send("p", String(t.port), t.host);
    },
  },
  "dgram: errors": {
    client: async (t) => {
      const u = udp(t);
      u.on("error", (e) => t.log(`event ${e.code}`));
      u.send(Buffer.alloc(70000), t.port, t.host, (e) => t.log(e?.code));
      await sleep(30);
      t.log(tryIt(() => u.send("x", 0, t.host)));
      t.log(tryIt(() => u.send({}, 1, t.host)));
      t.log(tryIt(() => u.bind(0)));
      t.log(tryIt(() => u.setTTL(1000)));
      u.close();
      t.log(tryIt(() => u.send("x", t.port, t.host)));
      t.log(tryIt(() => u.close()));
    },
  },
  "dgram: options before bind": {
    client: (t) => {
      const u = udp(t);
      t.log(tryIt(() => u.setBroadcast(true)));
      t.log(tryIt(() => u.setRecvBufferSize(1e5)));
      t.log(tryIt(() => u.address()));
    },
  },
  "dgram: reuseAddr": {
    client: async (t) => {
      for (let i = 0; i < 2; i++) {
        udp(t, { type: "udp4", reuseAddr: true })
          .on("error", (e) => t.log(e.code))
          .bind(t.port, "127.0.0.1", () => t.log("bound"));
        await sleep(30);
      }
    },
  },
  "dgram: send and close at once": {
    server: (t) =>
      udp(t)
        .on("message", (m) => t.log(`${m}`))
        .bind(t.port, t.host),
    client: async (t) => {
      const u = udp(t);
      u.send("unbound", t.port, t.host, (e) => t.log(`cb ${e}`));
      u.close();
      await sleep(50);
      const v = udp(t);
      await new Promise((r) => v.bind(0, t.self, r));
      v.send("bound", t.port, t.host, (e) => t.log(`cb ${e}`));
      v.close();
    },
  },
  "dgram: buffer changed after send": {
    server: (t) =>
      udp(t)
        .on("message", (m) => t.log(`${m}`))
        .bind(t.port, t.host),
    client: async (t) => {
      const u = udp(t);
      await new Promise((r) => u.bind(0, t.self, r));
      const b = Buffer.from("old");
      u.send(b, t.port, t.host);
      b.write("new");
    },
  },
  "dgram: a burst above the buffer": {
    server: async (t) => {
      let n = 0;
      udp(t, { type: "udp4", recvBufferSize: 8192 })
        .on("message", () => n++)
        .bind(t.port, t.host);
      await sleep(500);
      t.log(`all arrive ${n === 500}`);
    },
    client: async (t) => {
      const u = udp(t);
      await new Promise((r) => u.bind(0, t.self, r));
      for (let i = 0; i < 500; i++) u.send(Buffer.alloc(1000), t.port, t.host);
    },
  },
  "dgram: receiveBlockList": {
    server: (t) => {
      const b = new net.BlockList();
      b.addSubnet("0.0.0.0", 0);
      udp(t, { type: "udp4", receiveBlockList: b })
        .on("message", () => t.log("got"))
        .bind(t.port, t.host);
    },
    client: (t) => udp(t).send("x", t.port, t.host),
  },
  "dgram: connected, closed port": {
    client: async (t) => {
      const u = udp(t);
      u.on("error", (e) => t.log(e.code)).on("message", () => {});
      await new Promise((r) => u.connect(t.port, t.host, r));
      u.send("x");
    },
  },
  // ---- timers and queues
  "order: ticks, promises, immediates": {
    client: (t) =>
      setTimeout(() => {
        setTimeout(() => t.log("timeout"), 0);
        setImmediate(() => {
          t.log("immediate");
          process.nextTick(() => t.log("tick in immediate"));
        });
        setImmediate(() => t.log("immediate 2"));
        queueMicrotask(() => t.log("micro"));
        Promise.resolve().then(() => t.log("promise"));
        process.nextTick(() => t.log("tick"));
      }, 5),
    loose: true,
  },
  "timers: equal times, refresh, clear": {
    client: async (t) => {
      setTimeout(() => {
        t.log("a");
        clearTimeout(b);
        Promise.resolve().then(() => t.log("a then"));
      }, 20);
      const b = setTimeout(() => t.log("b"), 20);
      setTimeout(() => t.log("c"), 20);
      let n = 0;
      const r = setTimeout(() => {
        t.log("r");
        if (++n < 2) r.refresh();
      }, 60);
      const i = setInterval(function () {
        t.log("i");
        clearInterval(+i);
      }, 300);
    },
  },
  "timers: odd delays": {
    client: async (t) => {
      const w = (x) => t.log(`warning ${x.name}`);
      process.on("warning", w);
      for (const d of [2 ** 31, "30", null]) setTimeout(() => t.log(`${d}`), d);
      await sleep(150);
      process.off("warning", w);
    },
  },
  "timers: fields that packages read": {
    client: async (t) => {
      const x = setTimeout(() => {}, 30);
      t.log(`${x._idleTimeout} ${x._destroyed} ${typeof x._onTimeout} ${x.constructor.name}`);
      await sleep(100);
      t.log(`${x._destroyed}`);
    },
  },
  "timers: promises": {
    client: async (t) => {
      t.log(await tryA(() => sleep(500, 1, { signal: AbortSignal.timeout(20) })));
      let n = 0;
      for await (const _ of tp.setInterval(10)) if (++n === 3) break;
      t.log(n);
      t.log(await util.promisify(setTimeout)(1, "v"));
      t.log(await tryA(() => sleep("10", "ran")));
    },
  },
  AbortSignal: {
    client: async (t) => {
      const s = AbortSignal.any([AbortSignal.timeout(30), new AbortController().signal]);
      await events.once(s, "abort");
      t.log(s.reason.name);
      for (const d of [undefined, -1, 1.5, "5", Infinity])
        t.log(tryIt(() => typeof AbortSignal.timeout(d)));
    },
  },
  "performance: measure": {
    client: async (t) => {
      performance.mark("a");
      await sleep(100);
      performance.mark("b");
      const m = performance.measure("m", "a", "b");
      t.log(`at least 90 ms: ${m.duration >= 90}`);
      t.log(performance.getEntriesByName("m").length);
    },
  },
  "performance: clocks agree": {
    client: async (t) => {
      const a = Date.now();
      const b = performance.now();
      const c = process.hrtime();
      await sleep(100);
      const h = process.hrtime(c);
      t.log(Math.abs(Date.now() - a - (performance.now() - b)) < 20);
      t.log(Math.abs(h[0] * 1e3 + h[1] / 1e6 - (performance.now() - b)) < 20);
      t.log(Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 50);
    },
  },
  "clock: two reads differ": {
    client: (t) => {
      const seen = new Set();
      for (let i = 0; i < 100; i++) seen.add(process.hrtime.bigint());
      t.log(seen.size > 50);
    },
  },
  "Date and Intl": {
    client: (t) => {
      for (const s of [
        "2027-03-04",
        "2027-03-04T05:06",
        "2027-03-04 05:06:07",
        "March 4, 2027 10:00 PM",
        "2027/03/04",
        "2027-03-04T05:06:07+02:00",
        "4 Mar 2027 10:00 +0200",
        "Thu Mar 04 2027 10:00:00 GMT+0100 (CET)",
        "1",
        "2027-3-4",
        "03/04/2027 (x)",
      ])
        t.log(Date.parse(s));
      const d = new Date(2027, 2, 4, 5);
      t.log(
        `${d} ${d.toLocaleString()} ${new Intl.DateTimeFormat("de", { timeZone: "Europe/Berlin", timeStyle: "long" }).format(d)}`,
      );
      class D extends Date {}
      t.log(
        `${new D(0) instanceof D} ${structuredClone(d) instanceof Date} ${util.types.isDate(d)} ${d.constructor === Date} ${JSON.stringify(d)} ${(1234.5).toLocaleString()} ${+new Date(undefined)} ${+new Date(d)}`,
      );
    },
  },
  // ---- process
  "process: env is text": {
    client: (t) => {
      process.env.PROBE_N = 7;
      t.log(typeof process.env.PROBE_N);
      process.env.PROBE_N = undefined;
      t.log(typeof process.env.PROBE_N);
      process.env.PROBE_N = false;
      t.log(process.env.PROBE_N ? "true" : "false");
      delete process.env.PROBE_N;
    },
  },
  "process: members": {
    client: (t) => {
      for (const k of [
        "stdin",
        "getuid",
        "config",
        "resourceUsage",
        "constrainedMemory",
        "report",
        "exitCode",
        "argv0",
        "getActiveResourcesInfo",
      ])
        t.log(`${k} ${k === "stdin" ? k in process : typeof process[k]}`);
    },
  },
  "process: memory and CPU": {
    client: (t) => {
      t.log(process.memoryUsage().heapTotal > 0);
      t.log(Number.isFinite(process.memoryUsage().heapUsed / process.memoryUsage().heapTotal));
    },
  },
  "process: rejections": {
    client: async (t) => {
      const a = (e) => t.log(`unhandled ${e}`),
        b = () => t.log("handled later");
      process.on("unhandledRejection", a).on("rejectionHandled", b);
      const p = Promise.reject("r");
      await sleep(50);
      p.catch(() => {});
      await sleep(50);
      process.off("unhandledRejection", a).off("rejectionHandled", b);
    },
  },
  "process: uncaughtExceptionMonitor": {
    client: async (t) => {
      const m = () => t.log("monitor");
      process.on("uncaughtExceptionMonitor", m);
      setTimeout(() => {
        throw new Error("x");
      }, 1);
      await sleep(50);
      process.off("uncaughtExceptionMonitor", m);
    },
  },
  events: {
    client: async (t) => {
      const e = new events.EventEmitter({ captureRejections: true });
      e.on("error", (x) => t.log(`error ${x.message}`)).on("a", async () => {
        throw new Error("r");
      });
      e.emit("a");
      const g = new EventTarget();
      g.addEventListener("x", () => {
        throw new Error("in target");
      });
      g.dispatchEvent(new Event("x"));
      t.log(await tryA(() => events.once(e, "never", { signal: AbortSignal.timeout(20) })));
    },
  },
  AsyncLocalStorage: {
    server: (t) => serve(t, (s) => s.end("x")),
    client: async (t) => {
      const als = new AsyncLocalStorage();
      const at = (n) => () => t.log(`${n} ${als.getStore()}`);
      for (const [n, f] of Object.entries({
        timer: (c) => setTimeout(c, 1),
        immediate: setImmediate,
        tick: process.nextTick,
        gzip: (c) => zlib.gzip("a", c),
        randomBytes: (c) => crypto.randomBytes(4, c),
        lookup: (c) => dns.lookup("localhost", c),
        connect: (c) => dial(t).resume().on("connect", c),
        data: (c) => dial(t).on("data", c),
        digest: (c) => crypto.subtle.digest("SHA-256", Buffer.alloc(1)).then(c),
      }))
        await new Promise((r) =>
          als.run("kept", () =>
            f(() => {
              at(n)();
              r();
            }),
          ),
        );
    },
  },
  "AsyncLocalStorage: files, HTTP, datagrams": {
    server: (t) => {
      t.own(http.createServer((_, r) => r.end("x")).listen(t.port, t.host));
      const u = udp(t)
        .on("message", (m, r) => u.send(m, r.port, r.address))
        .bind(t.port, t.host);
    },
    client: async (t) => {
      const als = new AsyncLocalStorage();
      const url = `http://${t.host}:${t.port}`;
      for (const [n, f] of Object.entries({
        stat: (c) => fs.stat("/", c),
        http: (c) => http.get(url, { agent: false }, (r) => r.resume().on("end", c)),
        fetch: (c) => fetch(url).then(c),
        stream: (c) => zlib.createGzip().end("a").once("data", c),
        message: (c) => udp(t).on("message", c).send("a", t.port, t.host),
        close: (c) => dial(t).on("close", c).destroy(),
      }))
        await new Promise((r) =>
          als.run("kept", () =>
            f(() => {
              t.log(`${n} ${als.getStore()}`);
              r();
            }),
          ),
        );
    },
  },
  constructors: {
    client: (t) => {
      t.log(new Buffer.allocUnsafeSlow(3).length);
      t.log(new Buffer.allocUnsafe(3).length);
      t.log(String(new Buffer.from("a")));
      t.log(http.Server(() => {}) instanceof net.Server);
      class Own extends http.Server {}
      t.log(
        `${new Own() instanceof Own} ${new Own() instanceof http.Server} ${new Own().keepAliveTimeout > 0}`,
      );
      t.log(typeof new net.createServer().listen);
      t.log(`${net.Socket.name} ${new net.Socket() instanceof stream.Duplex}`);
    },
  },
  // ---- streams
  "streams: web, Blob, consumers": {
    client: async (t) => {
      const r = stream.Readable.toWeb(stream.Readable.from(["a", "b"]));
      for await (const c of r.pipeThrough(new TransformStream())) t.log(`${c}`);
      t.log(await Promise.race([new Blob(["xy"]).text(), sleep(300, "never")]));
      t.log(
        await Promise.race([
          new Blob(["xy"]).arrayBuffer().then((b) => b.byteLength),
          sleep(300, "never"),
        ]),
      );
    },
  },
  "readline: CR and a late LF": {
    client: async (t) => {
      const p = new stream.PassThrough();
      readline.createInterface({ input: p }).on("line", (l) => t.log(`[${l}]`));
      p.write("a\r");
      await sleep(400);
      p.write("\nb\n");
    },
  },
  zlib: {
    client: async (t) => {
      t.log(zlib.gunzipSync(await util.promisify(zlib.gzip)("abc")).toString());
      t.log(await tryA(() => util.promisify(zlib.gunzip)("bad")));
      t.log(tryIt(() => zlib.gzip(5, () => {})));
    },
  },
  // ---- crypto
  "crypto: sign and derive": {
    client: async (t) => {
      for (const [k, o] of [["ed25519"], ["ec", { namedCurve: "P-256" }]]) {
        const p = crypto.generateKeyPairSync(k, o),
          h = o ? "sha256" : null;
        t.log(
          crypto.verify(
            h,
            Buffer.from("m"),
            p.publicKey,
            crypto.sign(h, Buffer.from("m"), p.privateKey),
          ),
        );
      }
      const a = crypto.createECDH("prime256v1");
      const b = crypto.createECDH("prime256v1");
      a.generateKeys();
      t.log(a.computeSecret(b.generateKeys()).equals(b.computeSecret(a.getPublicKey())));
      t.log(/^[\da-f-]{14}4/.test(crypto.randomUUID()));
    },
  },
  "crypto: wrong arguments": {
    client: async (t) => {
      t.log(await tryA(async () => (await crypto.subtle.digest("SHA-256", "text")).byteLength));
      t.log(
        await tryA(async () => (await crypto.subtle.digest("MD5", Buffer.alloc(1))).byteLength),
      );
      t.log(
        await tryA(async () => (await crypto.subtle.digest("sha256", Buffer.alloc(1))).byteLength),
      );
      t.log(tryIt(() => crypto.getRandomValues(new Float64Array(1)).length));
      t.log(tryIt(() => typeof crypto.randomInt(2 ** 50)));
      t.log(tryIt(() => crypto.pbkdf2("a", "b", 0, 1, "sha1", () => {})));
    },
  },
  "crypto: AES-GCM": {
    client: async (t) => {
      const k = await crypto.subtle.importKey("raw", Buffer.alloc(16), "AES-GCM", false, [
        "encrypt",
        "decrypt",
      ]);
      const c = await crypto.subtle.encrypt(
        { name: "AES-GCM", iv: Buffer.alloc(12) },
        k,
        Buffer.from("m"),
      );
      t.log(Buffer.from(c).toString("hex"));
      t.log(
        await tryA(() => crypto.subtle.decrypt({ name: "AES-GCM", iv: Buffer.alloc(12, 1) }, k, c)),
      );
      t.log(
        await tryA(
          async () =>
            (await crypto.subtle.encrypt({ name: "AES-GCM", iv: Buffer.alloc(12) }, k, "text"))
              .byteLength,
        ),
      );
    },
  },
  "crypto: work in the pool ends after later input": {
    client: async (t) => {
      const slow = util
        .promisify(crypto.pbkdf2)("a", "b", 200000, 8, "sha256")
        .then(() => t.log("hash"));
      const quick = sleep(2).then(() => t.log("timer"));
      await Promise.all([slow, quick]);
    },
  },
  "Buffer: allocUnsafe, pool": {
    client: (t) => {
      t.log(Buffer.from("abc").buffer.byteLength > 3);
      t.log(Buffer.allocUnsafe(4).buffer.byteLength > 4);
    },
  },
  "Buffer: of a socket": {
    server: (t) => {
      serve(t, (s) => s.on("data", (d) => t.log(`tcp ${d.byteOffset} ${d.buffer.byteLength}`)));
      udp(t)
        .on("message", (d) => t.log(`udp ${d.byteOffset} ${d.buffer.byteLength}`))
        .bind(t.port, t.host);
    },
    client: async (t) => {
      dial(t).write("abcd");
      await sleep(100);
      udp(t).send("abcd", t.port, t.host);
    },
  },
  "dns.lookup": {
    client: async (t) => {
      t.log(JSON.stringify(await dns.promises.lookup("localhost", { family: 4 })));
      t.log(JSON.stringify(await dns.promises.lookup("127.0.0.1", { all: true })));
      t.log(await tryA(async () => (await dns.promises.lookup("LOCALHOST", 4)).address));
    },
  },
};
const closeAll = (owned) => {
  for (const x of owned)
    try {
      x.destroy ? x.destroy() : x.close();
    } catch {}
};
/** One side of one probe. */
export async function side(name, role, port, host, self, lines) {
  const owned = [];
  let open = true;
  const t = {
    port,
    host,
    self,
    log: (x) => open && lines.push(String(x)),
    own: (x) => (owned.push(x), x),
  };
  if (role === "client") await sleep(50);
  const run = (async () => probes[name][role]?.(t))().catch((e) =>
    t.log(`FAILED ${e.code ?? e.message}`),
  );
  await Promise.all([Promise.race([run, sleep(2500)]), sleep(role === "client" ? 750 : 800)]);
  open = false;
  return () => {
    for (const x of owned) x.on("error", () => {});
    closeAll(owned);
  };
}
