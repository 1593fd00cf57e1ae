/** HTTP, fetch, WebSocket and streams of zlib, beside real Node on loopback. */
import { createHook } from "node:async_hooks";
import { describe, expect, it } from "vitest";
import { runNodes, type Need, type Start } from "../../../../../bench/nodes/trial.js";
import { checkInternals, CHECKS, undiciSource } from "../internals.js";
import { PatchSet } from "../patch-set.js";

/** A server and its clients in one process. */
async function useHttp(need: Need, log: (line: string) => void): Promise<void> {
  const http = need("node:http");
  const net = need("node:net");
  const zlib = need("node:zlib");
  const { once } = need("node:events");
  const { text } = need("node:stream/consumers");
  const limits = { headersTimeout: 40, requestTimeout: 80, connectionsCheckingInterval: 20 };
  const server = http.createServer(limits, (request, response) => {
    if (request.url === "/moved") response.writeHead(302, { location: "/" }).end();
    else if (request.url === "/drop") request.socket.destroy();
    else if (request.url === "/dated") response.writeHead(200, { date: "mine" }).end();
    else if (request.url !== "/never") {
      response.setHeader("content-encoding", "gzip");
      request.pipe(zlib.createGzip()).pipe(response);
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as { port: number };
  const url = `http://127.0.0.1:${port}`;
  const raw = async (request: string): Promise<void> => {
    const socket = net.connect(port, "127.0.0.1");
    socket.write(request);
    log((await text(socket)).replace(/Date: \w{3}, .* GMT/, "Date"));
  };
  const failure = (error: Error) => log(`${error.name} ${String((error.cause as Error)?.name)}`);
  await raw("GET /moved HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  await raw("GET /dated HTTP/1.0\r\n\r\n");
  await raw("nonsense\r\n\r\n");
  await raw("GET / HTTP/1.1\r\nHo");
  await raw("POST /never HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf");
  // Only slow requests are to time out, also on a busy machine.
  server.headersTimeout = server.requestTimeout = 0;
  for (const body of ["one", "two"]) {
    const request = http.request(url, { method: "POST" }).end(body);
    const [response] = (await once(request, "response")) as [NodeJS.ReadableStream];
    log(`${await text(response.pipe(zlib.createGunzip()))} ${request.reusedSocket}`);
  }
  const long = "0123456789".repeat(30_000);
  log(
    String(long === (await (await fetch(url, { method: "PUT", body: new Blob([long]) })).text())),
  );
  log(String((await fetch(`${url}/moved`)).redirected));
  await fetch(`${url}/drop`).catch(failure);
  await fetch(`${url}/never`, { signal: AbortSignal.timeout(30) }).catch(failure);
  const packed = new Response("web").body!.pipeThrough(new CompressionStream("deflate"));
  log(await text(packed.pipeThrough(new DecompressionStream("deflate"))));
  log(String(await once(zlib.createInflate().end("wrong"), "error")));
  server.closeAllConnections();
  await once(server.close(), "close");
  log(String(await once(http.get(url, { agent: false }), "error")).replace(/\d+$/, ""));
}

it("has the answers, errors and timeouts of real Node, and starts no real work", async () => {
  const kinds = new Set<string>();
  const hook = createHook({ init: (_, kind) => kinds.add(kind) });
  const start = `({ id }, need) => id > 0 ? undefined : void setTimeout(() =>
    (${useHttp.toString()})(need, (line) => console.log(JSON.stringify(line))), 10)`;
  const { printed, crashes, refusals } = await runNodes(start, {
    seconds: 2,
    watch: (_, ms) => (ms === 0 ? hook.enable() : ms === 1900 && hook.disable()),
  });
  expect([crashes, refusals]).toEqual([[], undefined]);
  const real: string[] = [];
  await useHttp(process.getBuiltinModule.bind(process), (line) => real.push(JSON.stringify(line)));
  expect(real).toHaveLength(14);
  expect(printed(0)).toEqual(real);
  expect([...kinds].filter((kind) => /TCP|TLS|Timeout|Immediate|FS|ADDR/i.test(kind))).toEqual([]);
});

describe("between nodes", () => {
  it("TLS passes the server's name, and agrees on a protocol, also in split reads", async () => {
    const start: Start = async ({ id }, need) => {
      const tls = need("node:tls");
      const { text } = need("node:stream/consumers");
      const server = tls.createServer({ ALPNProtocols: ["raft/2", "raft/1"] }, (socket) =>
        socket.end(`${socket.alpnProtocol} ${socket.servername}`),
      );
      if (id === 0) return void server.listen(443);
      for (const ALPNProtocols of [["raft/1", "raft/2"], [], ["other"]]) {
        const socket = tls.connect(443, "node-0", { servername: "a.test", ALPNProtocols });
        console.log(await text(socket).catch(() => "fails"), socket.alpnProtocol);
      }
    };
    for (const faults of [{}, { isDeclared: true, split: ["0..1@1ms..5s"] }]) {
      const { printed } = await runNodes(start, faults);
      expect(printed(1)).toEqual(["raft/2 a.test raft/2", "false a.test false", "fails false"]);
    }
  });

  it("https takes one more round trip, and a plain server is an error", async () => {
    const start: Start = async ({ id }, need) => {
      const http = need("node:http");
      const https = need("node:https");
      const { once } = need("node:events");
      const answer: Parameters<typeof http.createServer>[1] = (request, response) =>
        response.end(String("encrypted" in request.socket));
      if (id === 0)
        return void [
          http.createServer(answer).listen(80),
          https.createServer({}, answer).listen(443),
        ];
      for (const url of ["http://node-0", "https://node-0"]) {
        const begin = Date.now();
        const response = await fetch(url);
        const isNow = Math.abs(Date.parse(response.headers.get("date")!) - Date.now()) < 1100;
        console.log(await response.text(), Date.now() - begin, isNow);
      }
      const [response] = (await once(https.get("https://node-0"), "response")) as [
        { statusCode: 1 },
      ];
      const [error] = (await once(https.get("https://node-0:80"), "error")) as [{ code: string }];
      console.log(response.statusCode, error.code);
    };
    const { printed } = await runNodes(start, { seconds: 2 });
    expect(printed(1)).toEqual([
      "false 40 true",
      "true 60 true",
      "200 ERR_SSL_WRONG_VERSION_NUMBER",
    ]);
  });

  /** The server prints a hash of all bytes that it has read, so the masks of frames count. */
  const webSockets: Start = ({ id }, need) => {
    const { createHash } = need("node:crypto");
    if (id > 0) {
      const socket = new WebSocket("wss://node-0");
      socket.onopen = () => socket.send("hello");
      socket.onmessage = ({ data }) => console.log(data);
      return;
    }
    const all = createHash("sha1");
    const server = need("node:https").createServer().listen(443);
    server.on("upgrade", ({ headers }, socket) => {
      const key = `${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
      const accept = `Sec-WebSocket-Accept: ${createHash("sha1").update(key).digest("base64")}`;
      socket.write(
        `HTTP/1.1 101 \r\nUpgrade: websocket\r\nConnection: Upgrade\r\n${accept}\r\n\r\n`,
      );
      socket.on("data", (frame: Buffer) =>
        socket.write(`\x81\x08${all.update(frame).copy().digest("hex").slice(0, 8)}`, "latin1"),
      );
    });
  };

  it("a WebSocket has the same bytes in each trial of a seed", async () => {
    const logOf = async (seed: number) =>
      (await runNodes(webSockets, { nodes: 3, seconds: 2, seed })).log;
    const one = await logOf(1);
    const other = await logOf(2);
    const again = await logOf(1);
    expect(one).toEqual(Array(2).fill(expect.stringMatching(/node [12]: [\da-f]{8}$/)));
    expect(again).toEqual(one);
    expect(other).not.toEqual(one);
  });

  it("node:http exports the node's own WebSocket", async () => {
    const { printed } = await runNodes((_, need) => {
      const http = need("node:http");
      console.log(http.WebSocket === WebSocket, http.CloseEvent.name, WebSocket.name);
    });
    expect([printed(0), printed(1)]).toEqual(Array(2).fill([`true CloseEvent ${WebSocket.name}`]));
  });

  // A library that finds a function uses it, as `ws` does with websocketMask. So none that Node adds may stay a stub.
  it("node:http refuses no function but the one for proxies", async () => {
    const { refusals } = await runNodes((_, need) => {
      for (const member of Object.values(need("node:http"))) {
        try {
          if (typeof member === "function") Reflect.apply(member, undefined, [Symbol("wrong")]);
        } catch {
          // The argument is wrong, so that nothing is started. Refusals are recorded all the same.
        }
      }
    });
    expect(JSON.stringify(refusals).match(/\w+(?= of node:http)/g)).toEqual([
      "setGlobalProxyFromEnv",
    ]);
  });

  it("an error of a request's listener ends only its node", async () => {
    const { crashes } = await runNodes(
      ({ id }, need) => {
        const fail = (): never => {
          throw new Error(`no ${id}`);
        };
        const http = need("node:http");
        if (id === 0) http.createServer(fail).listen(80);
        else if (id === 1) http.createServer((request) => request.on("data", fail)).listen(80);
        else
          setTimeout(
            () =>
              [0, 1].map((to) =>
                http.request(`http://node-${to}`, { method: "PUT" }).on("error", String).end("a"),
              ),
            1000,
          );
      },
      { nodes: 3, seconds: 3 },
    );
    expect(crashes.map(({ cause }) => cause)).toEqual(["Error: no 0", "Error: no 1"]);
  });
});

it("refuses a Node whose private members have changed", () => {
  const http = process.getBuiltinModule("node:http") as { _connectionListener?: unknown };
  const patches = new PatchSet();
  patches.replace(http, { _connectionListener: () => undefined });
  expect(() => checkInternals(patches, CHECKS)).toThrow(
    /^Node .* cannot run TypeScript nodes: the parser of node:http changed in this version; use Node 26\.15$/,
  );
  expect(() => checkInternals(patches, CHECKS)).not.toThrow();
});

it("needs process.binding only for fetch and WebSocket", ({ onTestFinished }) => {
  const patches = new PatchSet();
  onTestFinished(() => void patches.restore());
  patches.replace(process, { binding: undefined });
  expect(() => checkInternals(new PatchSet(), CHECKS)).not.toThrow();
  expect(undiciSource()).toBeUndefined();
});
