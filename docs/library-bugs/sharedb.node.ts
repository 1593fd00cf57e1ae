// ShareDB over lines of JSON on TCP. The clients add 1 to a shared counter five times a second, for 20 s, and reconnect.
import { connect, createServer } from "node:net";
import { createInterface } from "node:readline";
import { Duplex } from "node:stream";
import { isFixed } from "./version.ts";

function onLines(socket, take) {
  const lines = createInterface({ input: socket.on("error", () => {}) });
  lines.on("error", () => {}).on("line", take);
}

function serve(ShareDB) {
  const backend = new ShareDB();
  const doc = backend.connect().get("counters", "one");
  doc.create({ count: 0 }, () => doc.subscribe());
  createServer((socket) => {
    const stream = new Duplex({
      objectMode: true,
      read() {},
      write(message, _, done) {
        socket.write(`${JSON.stringify(message)}\n`);
        done();
      },
    });
    onLines(socket, (line) => stream.push(JSON.parse(line)));
    socket.on("close", () => stream.push(null));
    backend.listen(stream);
  }).listen(8080);
  return () => ({ count: doc.data?.count, left: 0 });
}

/** The part of a WebSocket that ShareDB's client uses. */
function reconnectingLink(host) {
  let socket;
  const link: any = {
    readyState: 0,
    send: (text) => socket.write(`${text}\n`),
    close: () => socket.destroy(),
  };
  const dial = () => {
    socket = connect(8080, host, () => {
      link.readyState = 1;
      link.onopen();
    });
    onLines(socket, (data) => link.onmessage({ data }));
    socket.on("close", () => {
      setTimeout(dial, 1000);
      if (link.readyState === 0) return;
      link.readyState = 0;
      link.onclose("lost");
    });
  };
  dial();
  return link;
}

export default {
  nodes: 3,
  // The server keeps its data in memory.
  excludedFaults: ["crash", "wipe", "kill"],
  async start(context) {
    const loaded = await (isFixed(context) ? import("sharedb-fixed") : import("sharedb-bug"));
    if (context.id === 0) return serve(loaded.default);
    const client = await (isFixed(context)
      ? import("sharedb-fixed/lib/client/index.js")
      : import("sharedb-bug/lib/client/index.js"));
    const link = reconnectingLink(context.addressOf(0));
    const doc = new client.default.Connection(link).get("counters", "one");
    doc.subscribe();
    let left = 100;
    setInterval(() => {
      if (!doc.data || left === 0) return;
      left--;
      doc.submitOp([{ p: ["count"], na: 1 }]);
    }, 200);
    return () => ({ count: doc.data?.count, left });
  },
  eventually: {
    "all have the same count": (views) =>
      views.every(({ count, left }) => left === 0 && count === views[0].count),
  },
};
