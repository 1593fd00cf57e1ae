// A Yjs text over TCP. The nodes form a ring, and each types a letter a second during its first 20 s.
import { connect, createServer, type Socket } from "node:net";
import { defineNode } from "hearsay/node";
import * as Y from "yjs";

const PORT = 7000;
const LETTERS = 20;
/** A frame has a kind, a length of four bytes, and a body. */
const STATE_VECTOR = 0;
const UPDATE = 1;
const HEAD_BYTES = 5;

function send(socket: Socket, kind: number, body: Uint8Array) {
  const head = Buffer.alloc(HEAD_BYTES, kind);
  head.writeUInt32LE(body.length, 1);
  socket.write(Buffer.concat([head, body]));
}

function onFrames(socket: Socket, listener: (kind: number, body: Uint8Array) => void) {
  let bytes = Buffer.alloc(0);
  socket.on("data", (more: Buffer) => {
    bytes = Buffer.concat([bytes, more]);
    while (bytes.length >= HEAD_BYTES && bytes.length >= HEAD_BYTES + bytes.readUInt32LE(1)) {
      const end = HEAD_BYTES + bytes.readUInt32LE(1);
      listener(bytes[0]!, bytes.subarray(HEAD_BYTES, end));
      bytes = bytes.subarray(end);
    }
  });
}

export default defineNode({
  nodes: 6,
  start({ id, nodes, addressOf, disk }) {
    const doc = new Y.Doc();
    const text = doc.getText();
    const stored = disk.get<Uint8Array>("doc");
    if (stored !== undefined) Y.applyUpdate(doc, stored);

    const sockets = new Set<Socket>();
    doc.on("update", (update, origin) => {
      disk.set("doc", Y.encodeStateAsUpdate(doc));
      for (const socket of sockets) if (socket !== origin) send(socket, UPDATE, update);
    });
    // On a new connection each end asks for what it lacks.
    const synchronize = (socket: Socket) => {
      sockets.add(socket);
      socket.on("error", ({ message }) => console.log(message));
      socket.on("close", () => sockets.delete(socket));
      onFrames(socket, (kind, body) => {
        if (kind === STATE_VECTOR) send(socket, UPDATE, Y.encodeStateAsUpdate(doc, body));
        else Y.applyUpdate(doc, body, socket);
      });
      send(socket, STATE_VECTOR, Y.encodeStateVector(doc));
    };
    const dial = () => {
      const socket = connect(PORT, addressOf((id + 1) % nodes));
      synchronize(socket);
      socket.on("close", () => setTimeout(dial, 1000));
    };
    createServer(synchronize).listen(PORT);
    dial();

    setInterval(() => {
      const typed = disk.get<number>("typed") ?? 0;
      if (typed === LETTERS) return;
      disk.set("typed", typed + 1);
      text.insert(Math.floor(Math.random() * text.length), String.fromCharCode(97 + (id % 26)));
    }, 1000);
    return () => ({ text: text.toString(), typed: disk.get<number>("typed") ?? 0 });
  },
  always: {
    "a text has all letters of its node": (views) =>
      views.every(({ text, typed }) => text.length >= typed),
  },
  eventually: {
    "all have the final text": (views) =>
      views.every(({ text, typed }) => typed === LETTERS && text === views[0]!.text),
  },
});
