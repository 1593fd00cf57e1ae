// A log over WebSocket. Node 0 appends each entry to a file, and then acknowledges it. The others send 20 entries each.
import { open } from "node:fs/promises";
import { defineNode } from "hearsay/node";
import { WebSocketServer } from "ws";

const ENTRIES = 20;
const PATIENCE_MS = 3000;

async function serve(syncs: boolean) {
  const file = await open("entries.log", "a+");
  // A loss of power can leave half a line at the end.
  const text = await file.readFile("utf8");
  const whole = text.slice(0, text.lastIndexOf("\n") + 1);
  await file.truncate(whole.length);
  const stored = new Set(whole.split("\n").slice(0, -1));

  new WebSocketServer({ port: 8080 }).on("connection", (socket) => {
    socket.on("error", ({ message }) => console.log(message));
    socket.on("message", async (entry) => {
      await file.appendFile(`${entry}\n`);
      if (syncs) await file.sync();
      stored.add(String(entry));
      socket.send(String(entry));
    });
  });
  return () => ({ stored: [...stored], acknowledged: [] as string[] });
}

function write(id: number) {
  const acknowledged: string[] = [];
  const connect = () => {
    const socket = new WebSocket("ws://node-0:8080");
    // A server that has lost power does not close its connections, so only a timeout finds that.
    const timeout = setTimeout(() => {
      socket.onopen = socket.onmessage = null;
      socket.close();
      if (acknowledged.length < ENTRIES) connect();
    }, PATIENCE_MS);
    const send = () => socket.send(`${id}.${acknowledged.length}`);
    socket.onopen = send;
    socket.onmessage = ({ data }) => {
      timeout.refresh();
      if (acknowledged.push(data) < ENTRIES) setTimeout(send, 500);
    };
  };
  connect();
  return () => ({ stored: [] as string[], acknowledged });
}

export default defineNode({
  nodes: 4,
  within: 30,
  excludedFaults: ["wipe"],
  start: ({ id, setting }) => {
    const syncs = setting("fsync", 1) === 1;
    return id === 0 ? serve(syncs) : write(id);
  },
  always: {
    "each acknowledged entry is stored": (views, ids) =>
      ids[0] !== 0 ||
      views.every(({ acknowledged }) =>
        acknowledged.every((entry) => views[0]!.stored.includes(entry)),
      ),
  },
  eventually: {
    "all entries are acknowledged": (views, ids) =>
      views.every(({ acknowledged }, index) => ids[index] === 0 || acknowledged.length === ENTRIES),
  },
});
