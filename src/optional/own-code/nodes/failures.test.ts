/** What ends a node, what is refused, and what a connection does under faults. */
import { createHook } from "node:async_hooks";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runNodes, type Start } from "../../../../bench/nodes/trial.js";
import { bundleNode } from "../compile/node-bundle.js";
import { PatchSet } from "./patch-set.js";

describe("an error", () => {
  it("ends its node only, from every kind of callback", async () => {
    const start = `({ id }, need) => {
      const fail = () => { throw new RangeError("no " + id); };
      const target = new EventTarget();
      target.addEventListener("a", fail);
      setInterval(() => console.log("alive"), 1500);
      [() => {}, fail, () => setTimeout(fail, 1), () => setImmediate(fail), () => process.nextTick(fail),
        () => queueMicrotask(fail), () => Promise.resolve().then(fail), () => target.dispatchEvent(new Event("a")),
        () => need("stream").Readable.from(["a"]).on("data", fail), () => need("crypto").randomBytes(1, fail),
        () => { try { process.exit(3); } catch {} }, () => Promise.reject("text")][id]();
    }`;
    const { crashes, log } = await runNodes(start, { nodes: 12, seconds: 2 });
    expect(crashes.toSorted((a, b) => a.node - b.node).map(({ cause }) => cause)).toEqual([
      ...[1, 2, 3, 4, 5, 6, 7, 8, 9].map((node) => `RangeError: no ${node}`),
      "Error: the node called process.exit(3)",
      "it threw 'text'",
    ]);
    expect(log.filter((line) => line.endsWith("alive"))).toEqual(["1.500 s node 0: alive"]);
  });

  it("that the node handles, or listens for, does not end it", async () => {
    const { crashes, printed } = await runNodes(() => {
      const late = Promise.reject(new Error("caught in the same turn"));
      process.nextTick(() => void late.catch(() => undefined));
      process.on("unhandledRejection", (error) => console.log(String(error)));
      void Promise.reject(new Error("heard"));
    });
    expect([crashes, printed(0)]).toEqual([[], ["Error: heard"]]);
  });

  it("that an unhandledRejection listener rethrows is an uncaught exception", async () => {
    const { crashes, printed } = await runNodes(
      ({ id }) => {
        process.on("unhandledRejection", (error) => {
          throw error;
        });
        process.on("exit", (code) => console.log("exit", code));
        if (id === 0)
          process.on("uncaughtException", (error, origin) => console.log(origin, error.message));
        void Promise.reject(new Error("again"));
      },
      { nodes: 2 },
    );
    expect([printed(0), printed(1)[0]]).toEqual([["uncaughtException again"], "exit 1"]);
    expect(crashes.map(({ node }) => node)).toEqual([1]);
  });

  it("stands in for a rejection's reason that has no stack, as in Node", async () => {
    const { crashes, printed } = await runNodes(() => {
      process.on("uncaughtException", (error: NodeJS.ErrnoException) =>
        console.log(error.code, error.message.split("reason ").at(-1)),
      );
      // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- The test is about such reasons.
      for (const reason of [undefined, "text", new Error("own")]) void Promise.reject(reason);
    });
    expect([crashes, printed(0)]).toEqual([
      [],
      ['ERR_UNHANDLED_REJECTION "undefined".', 'ERR_UNHANDLED_REJECTION "text".', "undefined own"],
    ]);
  });

  it("has a stack in the user's files", async ({ onTestFinished }) => {
    const folder = mkdtempSync(join(tmpdir(), "hearsay-stack-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(
      join(folder, "part.ts"),
      "type A = 1;\n\nexport function parse(a: any) {\n  return a.b.c;\n}\n",
    );
    const node =
      'import { parse } from "./part.ts";\nexport default {\n  start() {\n    parse({});\n  },\n};\n';
    writeFileSync(join(folder, "a.node.ts"), node);
    const { crashes, printed } = await runNodes(await bundleNode(join(folder, "a.node.ts")));
    expect(crashes[0]!.cause).toMatch(
      /^TypeError: Cannot read properties of undefined \(reading 'c'\) at \S*part\.ts:4:14$/,
    );
    expect(crashes[0]!.stack).toEqual([
      expect.stringMatching(/^parse \(\S*part\.ts:4:14\)$/),
      expect.stringMatching(/^Object\.start \(\S*a\.node\.ts:4:5\)$/),
    ]);
    expect(printed(0).at(-1)).toMatch(/a\.node\.ts:4:5/);
  });

  it("in a view stops the trial, and names the node", async () => {
    const trial = runNodes("() => () => null.size", {
      watch: (scripts) => scripts.inspector.views(),
    });
    await expect(trial).rejects.toThrow(
      /^the view of node 0 throws after 0 ms \(seed 1\): TypeError/,
    );
  });
});

describe("what is not simulated", () => {
  it("loads without harm, and is refused by name when it is used", async () => {
    const { printed, refusals } = await runNodes(`({ id }, need) => {
      if (id > 0) return;
      for (const name of need("module").builtinModules) need(name);
      const unused = need("dgram").createSocket("udp6");
      class Own extends need("worker_threads").Worker {}
      const calls = [() => new Own(), () => need("fs").watch("a"), () => need("child_process").spawn("a"),
        () => need("http2").connect("a"), () => need("tls").connect({ socket: {} }), () => need("cluster").fork(),
        () => need("dgram").createSocket("udp4").addSourceSpecificMembership(), () => need("net").connect("/a"),
        () => need("crypto").publicEncrypt(), () => need("a.node"), () => unused.send("a", 1), () => need("optional")];
      for (const call of calls) try { call(); } catch (error) { console.log(error.code); }
    }`);
    expect(refusals).toEqual([
      "Worker of node:worker_threads is not simulated; do the work in the node itself",
      "watch of node:fs is not simulated; a node is the only writer of its files",
      "spawn of node:child_process is not simulated; do the work in the node itself",
      "connect of node:http2 is not simulated; use HTTP/1.1, WebSocket, node:net or node:dgram",
      "TLS over an open socket is not simulated; use tls.connect with a port, and tls.createServer",
      "fork of node:cluster is not simulated; do the work in the node itself",
      "source-specific multicast is not simulated; use addMembership",
      "a Unix socket is not simulated; use a port",
      "publicEncrypt of node:crypto is not simulated; use createECDH, generateKeyPair, sign or a symmetric cipher",
      "the native add-on a.node is not simulated; use a JavaScript or WebAssembly package",
      "a socket of type udp6 is not simulated; use udp4",
    ]);
    const codes = printed(0).filter((line) => /^[A-Z_]+$/.test(line));
    expect(codes).toEqual([...refusals!.map(() => "ERR_NOT_SIMULATED"), "MODULE_NOT_FOUND"]);
  });

  it("names the built-in object that a node has frozen", () => {
    class Builtin {}
    const patches = new PatchSet();
    patches.snapshot(Builtin);
    Object.defineProperty(Builtin.prototype, "pinned", { value: 1 });
    expect(patches.restore()).toBe("the property pinned of Builtin.prototype");
  });

  it("opens no real socket, timer or job of the thread pool", async () => {
    const start: Start = async ({ id, addressOf }, need) => {
      const net = need("node:net");
      const dgram = need("node:dgram");
      const { promisify } = need("node:util");
      const udp = dgram.createSocket("udp4", (bytes) => console.log(String(bytes))).bind(7000);
      net.createServer((socket) => socket.end("stream")).listen(7000);
      await need("node:timers/promises").setTimeout(1100);
      udp.send("datagram", 7000, addressOf(1 - id));
      net.connect(7000, `node-${1 - id}`).on("data", (bytes) => console.log(String(bytes)));
      const { address } = await need("node:dns").promises.lookup("node-1");
      const packed = await promisify(need("node:zlib").gzip)(address);
      await crypto.subtle.digest("SHA-256", packed);
      await WebAssembly.instantiate(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0));
      console.log(String(need("node:zlib").gunzipSync(packed)));
    };
    const kinds = new Set<string>();
    const hook = createHook({ init: (_, kind) => kinds.add(kind) });
    const { printed } = await runNodes(start, {
      seconds: 3,
      watch: (_, ms) => (ms === 0 ? hook.enable() : ms === 2900 && hook.disable()),
    });
    expect(printed(1).toSorted()).toEqual(["198.18.0.2", "datagram", "stream"]);
    // ZLIB is the handle of the synchronous calls.
    expect([...kinds].sort()).toEqual(["PROMISE", "TickObject", "ZLIB"]);
  });

  it("stops the trial when a node has started real work all the same", async ({
    onTestFinished,
  }) => {
    const timers: NodeJS.Timeout[] = [];
    const real = setTimeout;
    Object.assign(globalThis, { smuggled: () => timers.push(real(() => undefined, 9000)) });
    onTestFinished(
      () => (timers.forEach(clearTimeout), void Reflect.deleteProperty(globalThis, "smuggled")),
    );
    await expect(runNodes("() => void smuggled()")).rejects.toThrow(
      /^a node started a real Timeout/,
    );
  });
});

describe("a connection", () => {
  /** Node 1 connects at 2 s, and writes a letter each 500 ms. */
  const talk = (letters: string, options = ""): string => `({ id, addressOf }, need) => {
    const net = need("net"), letters = [...${JSON.stringify(letters)}];
    const watch = (socket) => socket.on("data", (bytes) => console.log(String(bytes))).on("error", ({ code }) => console.log(code));
    if (id === 0) return void net.createServer(watch).listen(7000);
    setTimeout(() => {
      const socket = watch(net.connect({ port: 7000, host: addressOf(0), ${options} }));
      setInterval(() => letters.length > 0 && !socket.destroyed && socket.write(letters.shift()), 500);
    }, 2000 - (Date.now() % 1e4));
  }`;

  it("keeps all bytes in order through loss, jitter, duplicates and a cut", async () => {
    const { printed } = await runNodes(talk("abcdefghijkl"), {
      seconds: 40,
      network: { latency: "lognormal", lossRatio: 0.1 },
      environment: { duplicateRatio: 0.3 },
      partition: ["0@3s..6s"],
    });
    expect([printed(0).join(""), printed(1)]).toEqual(["abcdefghijkl", []]);
  });

  it("is reset by a peer that has restarted", async () => {
    const { printed } = await runNodes(talk("abcdef"), { seconds: 9, crash: ["0@3200ms..3400ms"] });
    expect([printed(0), printed(1)]).toEqual([["a", "b"], ["ECONNRESET"]]);
  });

  it("opens to a node that has not started yet", async () => {
    const { printed } = await runNodes(({ id, addressOf }, need) => {
      const net = need("node:net");
      if (id > 0) net.createServer((socket) => socket.end("hello")).listen(7000);
      else
        net
          .connect(7000, addressOf(1))
          .on("data", (bytes) => console.log(String(bytes), performance.now() > 1050));
    });
    expect(printed(0)).toEqual(["hello true"]);
  });

  it("opens when the peer is back", async () => {
    const { printed } = await runNodes(talk("ab"), { seconds: 12, crash: ["0@1s..4s"] });
    expect([printed(0).join(""), printed(1)]).toEqual(["ab", []]);
  });

  it("notices a dead peer while it is idle only with keep-alive", async () => {
    const trial = { seconds: 20, crash: ["0@8s"], clock: { tickMs: 10 } };
    expect((await runNodes(talk(""), trial)).log).toEqual([]);
    const { log } = await runNodes(talk("", "keepAlive: true, keepAliveInitialDelay: 2000"), trial);
    expect(log).toEqual(["18.060 s node 1: ETIMEDOUT"]);
  });
});
