/** The same code on real loopback sockets, between two simulated nodes, and within one. Each side must see the same events. */
import type * as Dgram from "node:dgram";
import type { EventEmitter } from "node:events";
import type * as Net from "node:net";
import { describe, expect, it } from "vitest";
import { runNodes, type Need } from "../../../../bench/nodes/trial.js";

type Log = (...words: unknown[]) => void;

/** What one side of a case gets. It is copied into nodes as text. */
function toolsOf(need: Need, log: Log, host: string, opened: object[] = []) {
  const net = need("node:net");
  const dgram = need("node:dgram");
  const shown = (value: unknown): unknown => {
    if (!(value instanceof Error)) return Buffer.isBuffer(value) ? value.toString() : value;
    const { code, syscall } = value as NodeJS.ErrnoException;
    return [code, syscall].join(" ").trim();
  };
  const say: Log = (...words) => log(words.map((word) => String(shown(word))).join(" "));
  const watch = <T extends EventEmitter>(source: T, events: string): T => {
    opened.push(source);
    for (const event of events.split(" "))
      source.on(event, (...values: unknown[]) => say(event, ...values.slice(0, 1)));
    return source;
  };
  const stream = (socket: Net.Socket) =>
    watch(socket, "connect ready data end finish timeout error close");
  const attempt = (call: () => unknown): void => {
    try {
      call();
    } catch (error) {
      say("throws", error);
    }
  };
  const udp = (): Dgram.Socket =>
    watch(dgram.createSocket("udp4"), "listening connect message error close");
  return { net, host, say, watch, stream, attempt, udp };
}

type Tools = ReturnType<typeof toolsOf>;
interface Case {
  /** Makes a server or a datagram socket. The client starts when that listens. */
  readonly server: (tools: Tools) => Net.Server | Dgram.Socket;
  readonly client: (tools: Tools, port: number) => unknown;
}

const echo: Case["server"] = ({ net, stream }) =>
  net.createServer((socket) => stream(socket).pipe(socket));
const udpEcho: Case["server"] = ({ udp }) => {
  const socket = udp();
  return socket.on("message", (bytes, from) =>
    socket.send(`${from.size} ${from.family} ${bytes.toString()}`, from.port, from.address),
  );
};

const CASES: Readonly<Record<string, Case>> = {
  "an echo, with writes before the connection is open": {
    server: echo,
    client: ({ net, stream, say, host }, port) => {
      const socket = stream(net.connect(port, host));
      const state = () =>
        say(socket.readyState, socket.pending, socket.bytesWritten, socket.bytesRead);
      socket.write("ab", () => say("written"));
      state();
      socket.on("connect", () => say(socket.remotePort === port, socket.remoteFamily));
      socket.on("data", () => (state(), socket.end())).on("close", state);
    },
  },
  "a server that speaks first and ends": {
    server: ({ net, stream }) => net.createServer((socket) => stream(socket).end("hello")),
    client: ({ net, stream, host }, port) => stream(net.connect({ port, host })),
  },
  "half-close": {
    server: ({ net, stream, say }) =>
      net.createServer({ allowHalfOpen: true }, (socket) =>
        stream(socket).on("end", () =>
          setTimeout(() => (say(socket.readyState), socket.end("late")), 20),
        ),
      ),
    client: ({ net, stream, host }, port) => stream(net.connect(port, host)).end("question"),
  },
  "a write after the peer's end": {
    server: ({ net }) => net.createServer((socket) => socket.end()),
    client: ({ net, stream, say, host }, port) => {
      const socket = stream(net.connect(port, host));
      socket.on("finish", () => socket.write("x", (error) => say("callback", error)));
    },
  },
  "a write after the own end": {
    server: ({ net }) => net.createServer((socket) => socket.resume()),
    client: ({ net, stream, host }, port) => {
      const socket = stream(net.connect(port, host, () => socket.end().write("x")));
    },
  },
  "writes to a peer that has closed": {
    server: ({ net }) => net.createServer((socket) => socket.destroy()),
    client: ({ net, stream, host }, port) => {
      const socket = stream(net.connect({ port, host, allowHalfOpen: true }));
      socket.on("end", () => {
        const timer = setInterval(() => socket.write("x"), 30);
        socket.on("error", () => clearInterval(timer));
      });
    },
  },
  "a reset": {
    server: ({ net, stream }) =>
      net.createServer((socket) => stream(socket).on("data", () => socket.resetAndDestroy())),
    client: ({ net, stream, host }, port) => stream(net.connect(port, host)).write("x"),
  },
  "destroy, with an error": {
    server: echo,
    client: ({ net, stream, host }, port) => {
      const socket = stream(net.connect(port, host)).on("data", () =>
        socket.destroy(Object.assign(new Error(), { code: "OWN" })),
      );
      socket.write("x");
    },
  },
  "a refused connection, and the same socket again": {
    server: ({ net }) => {
      const server = net.createServer();
      return server.on("listening", () => process.nextTick(() => server.close()));
    },
    client: ({ net, stream, say, host }, port) => {
      const socket = stream(net.connect(port, host));
      socket.write("x", (error) => say("callback", error));
      socket.on("error", (error) => say(error.message === `connect ECONNREFUSED ${host}:${port}`));
      socket.once("close", () => setTimeout(() => socket.connect(port, host), 5));
    },
  },
  "destroy before the connection is open": {
    server: ({ net }) => net.createServer(),
    client: ({ net, stream, host, attempt }, port) => {
      attempt(() => net.connect(70_000, host));
      stream(net.connect(port, host)).unref().destroy();
    },
  },
  "an idle socket": {
    server: echo,
    client: ({ net, stream, host }, port) => {
      const socket = stream(
        net.connect(port, host, () => socket.setTimeout(40, () => socket.end())),
      );
    },
  },
  "a server that closes waits for its connections": {
    server: ({ net, stream, say, watch }) => {
      const server = net.createServer((socket) => {
        stream(socket);
        server.getConnections((_, count) => say("connections", count));
        server.close(
          (error) => (say("closed", error), server.close((again) => say("again", again))),
        );
        say(server.listening, server.address());
      });
      return watch(server, "listening close");
    },
    client: ({ net, stream, host }, port) => {
      const socket = stream(net.connect(port, host, () => setTimeout(() => socket.end(), 30)));
    },
  },
  "a port in use": {
    server: ({ net, watch, attempt, udp, host }) => {
      const server = net.createServer();
      return server.on("listening", () => {
        attempt(() => server.listen(0));
        watch(net.createServer(), "listening error").listen(
          (server.address() as Net.AddressInfo).port,
          host,
        );
        const first = udp().bind(0, host, () => udp().bind(first.address().port, host));
      });
    },
    client: () => undefined,
  },
  "a megabyte to a paused reader": {
    server: ({ net, say }) =>
      net.createServer({ pauseOnConnect: true }, (socket) => {
        const parts: Buffer[] = [];
        socket.on("data", (part: Buffer) => parts.push(part));
        socket.on("end", () => say(Buffer.concat(parts).equals(Buffer.alloc(2 ** 20, "abcdefg"))));
        setTimeout(() => (say(parts.length), socket.resume()), 50);
      }),
    client: ({ net, stream, host }, port) =>
      stream(net.connect(port, host)).end(Buffer.alloc(2 ** 20, "abcdefg")),
  },
  "small writes to a reader that has not begun": {
    server: ({ net, stream }) =>
      net.createServer({ pauseOnConnect: true }, (socket) =>
        setTimeout(() => stream(socket).resume(), 100),
      ),
    client: ({ net, host }, port) => {
      const socket = net.connect(port, host, () => {
        socket.write("a");
        setImmediate(() => socket.write("b", () => setImmediate(() => socket.end("c"))));
      });
    },
  },
  "destroy with unread bytes": {
    server: ({ net }) =>
      net.createServer({ pauseOnConnect: true }, (socket) =>
        setTimeout(() => socket.destroy(), 100),
      ),
    client: ({ net, stream, host }, port) => stream(net.connect(port, host)).write("unread"),
  },
  "a write that waits for its reader": {
    server: ({ net, say }) =>
      net.createServer({ pauseOnConnect: true }, (socket) => {
        socket.on("end", () => say(socket.bytesRead));
        setTimeout(() => socket.resume(), 150);
      }),
    client: ({ net, watch, say, host }, port) => {
      const socket = watch(net.connect(port, host), "drain finish close").resume();
      socket.on("connect", () => {
        say(socket.write(Buffer.alloc(2 ** 24), () => (say("written"), socket.end())));
        setImmediate(() => say(socket.bytesWritten, socket.writableLength));
      });
    },
  },
  "destroy while a write waits": {
    server: ({ net }) => net.createServer({ pauseOnConnect: true }),
    client: ({ net, stream, say, host }, port) => {
      const socket = stream(net.connect(port, host)).on("connect", () => {
        socket.write(Buffer.alloc(2 ** 24), (error) => say("callback", error));
        setTimeout(() => socket.destroy(), 50);
      });
    },
  },
  "the peer's address after close, and wrong timeouts": {
    server: ({ net, say }) =>
      net.createServer((socket) => socket.resume().on("close", () => say(socket.remoteAddress))),
    client: ({ net, say, host, attempt }, port) => {
      const socket = net.connect(port, host, () => (say(typeof socket.remotePort), socket.end()));
      socket.resume().on("close", () => say(typeof socket.remotePort));
      for (const ms of ["100", -1]) attempt(() => socket.setTimeout(ms as number));
    },
  },
  "datagrams in each form": {
    server: udpEcho,
    client: ({ udp, say, host }, port) => {
      const socket = udp();
      const sends = [
        () => socket.send([Buffer.from("a"), "b"], port, host),
        () => socket.send(Buffer.from("abcdef"), 2, 3, port, host),
        () => socket.send(new Uint8Array(0), port, host),
        () => socket.close(() => say("closed")),
      ];
      socket.on("message", () => sends.shift()!());
      socket.send("first", port, host, (...results) => say("sent", ...results));
    },
  },
  "a connected datagram socket, and wrong calls": {
    server: udpEcho,
    client: ({ udp, say, host, attempt }, port) => {
      const socket = udp();
      attempt(() => socket.address());
      attempt(() => socket.remoteAddress());
      attempt(() => socket.send("x", 0, host));
      attempt(() => socket.send(7 as never, port, host));
      socket.connect(port, host, () => {
        attempt(() => socket.send("x", 0, 1, port, host));
        attempt(() => socket.bind(0));
        socket.send(Buffer.alloc(65_508), (error) => (say(error), socket.send("y")));
      });
      socket.on("message", () => {
        socket.unref().close();
        attempt(() => socket.close());
        attempt(() => socket.send("z"));
      });
    },
  },
};

function listen(server: Net.Server | Dgram.Socket, port: number, host: string): void {
  if ("bind" in server) server.bind(port, host);
  else server.listen(port, host);
}

/** @param clientNode 0: the server's own node */
async function simulated({ server, client }: Case, clientNode: number) {
  const { printed, crashes } = await runNodes(
    `({ id, addressOf }, need) => {
      const host = ${clientNode} ? addressOf(0) : "127.0.0.1";
      const tools = (side) => (${toolsOf.toString()})(need, (line) => console.log(side + line), host);
      if (id === 0) (${listen.toString()})((${server.toString()})(tools("S")), 7000, host);
      if (id === ${clientNode}) setTimeout(() => (${client.toString()})(tools("C"), 7000), 5);
    }`,
    { seconds: 3 },
  );
  expect(crashes).toEqual([]);
  const side = (node: number, mark: string): string[] =>
    printed(node).flatMap((line) => (line.startsWith(mark) ? line.slice(1) : []));
  return { server: side(0, "S"), client: side(clientNode, "C") };
}

describe.each(Object.entries(CASES))("%s", (_, sides) => {
  it("has the events of real sockets", async ({ onTestFinished }) => {
    const between = await simulated(sides, 1);
    const within = await simulated(sides, 0);
    const real = { server: [] as unknown[], client: [] as unknown[] };
    const opened: object[] = [];
    const tools = (lines: unknown[]): Tools =>
      toolsOf(
        process.getBuiltinModule.bind(process),
        (line) => lines.push(line),
        "127.0.0.1",
        opened,
      );
    const server = sides.server(tools(real.server));
    onTestFinished(() => {
      for (const each of [server, ...opened]) (each as Net.Socket).unref();
    });
    server.once("listening", () => {
      const { port } = server.address() as Net.AddressInfo;
      setTimeout(() => sides.client(tools(real.client), port), 5);
    });
    listen(server, 0, "127.0.0.1");
    expect(between.server.length + between.client.length).toBeGreaterThan(0);
    await expect
      .poll(() => real, { interval: 5, timeout: Number(process.env["POLL"] ?? 30_000) })
      .toEqual(between);
    expect(within).toEqual(real);
  });
});
